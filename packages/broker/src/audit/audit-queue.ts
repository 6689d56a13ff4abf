/**
 * A bounded queue between the audit and an outlet, which may be slow or fail. Adding a line never waits:
 * if the queue is full the line is dropped and counted, and a later line says how many are missing.
 *
 * Batches are written one after the other. After a failure a batch is written again, so lines may be
 * duplicated.
 */
import type { Timer, World } from '@odradek/world';
import type { AuditLine } from './audit-line.ts';

/** A destination for audit lines. */
export interface AuditOutlet {
  /** The name in metrics, such as `file`. */
  readonly name: string;
  /** Failures that last for less time are routine, and are not logged. By default, all are logged. */
  readonly failureMsUsual?: number;
  /** Writes at least one of the first lines and returns how many. Rejects if it can write none. */
  write(lines: readonly AuditLine[]): Promise<number>;
  close(): void | Promise<void>;
}

interface AuditQueueOptions {
  readonly bytesMax: number;
  /** Creates the line about dropped lines. */
  readonly missing: (count: number, sinceMs: number) => AuditLine;
}

/** How long to collect lines for one batch. */
const GATHER_MS = 50;
const RETRY_MS = 1000;
/** The most lines in a batch. */
const BATCH_LINES_MAX = 1024;
/** How long the node waits at its end for an outlet that fails. */
const STOP_MS_MAX = 5000;
/** The shortest interval between log messages about dropped lines. */
const WARN_MS = 60_000;

export class AuditQueue {
  /** Counted since the start. */
  written = 0;
  dropped = 0;
  failures = 0;
  queuedBytes = 0;
  readonly #world: World;
  readonly #outlet: AuditOutlet;
  readonly #options: AuditQueueOptions;
  readonly #lines: AuditLine[] = [];
  #timer: Timer | undefined;
  #isWriting = false;
  #isStopping = false;
  #failing: { readonly sinceMs: number; isLogged: boolean } | undefined;
  /** The lines dropped since the last line about them. */
  #missing: { count: number; readonly sinceMs: number } | undefined;
  #warnedAtMs = Number.NEGATIVE_INFINITY;
  #whenIdle: (() => void) | undefined;

  constructor(world: World, outlet: AuditOutlet, options: AuditQueueOptions) {
    this.#world = world;
    this.#outlet = outlet;
    this.#options = options;
  }

  get name(): string {
    return this.#outlet.name;
  }

  add(line: AuditLine): void {
    if (this.#isStopping) return;
    if (this.queuedBytes + line.bytes.length > this.#options.bytesMax) {
      this.#drop(line);
      return;
    }
    this.#addMissingLine();
    this.#push(line);
    if (!this.#isWriting) this.#writeIn(GATHER_MS);
  }

  /** Tries to write the remaining lines, then closes the outlet. Accepts no further lines. */
  async stop(): Promise<void> {
    if (this.#isStopping) return;
    this.#isStopping = true;
    this.#timer?.cancel();
    const over = Promise.withResolvers<void>();
    const limit = this.#world.clock.after(STOP_MS_MAX, over.resolve);
    this.#whenIdle = () => {
      Promise.resolve(this.#outlet.close()).then(over.resolve, (error: unknown) => {
        this.#failed(error);
        over.resolve();
      });
    };
    if (!this.#isWriting) this.#begin();
    await over.promise;
    limit.cancel();
    if (this.#lines.length === 0) return;
    const { name: place } = this;
    const lines = this.#lines.length;
    this.#world.report.error('audit log lines were lost: they could not be written', {
      place,
      lines,
    });
  }

  /** The line is short, so there is always room for it. */
  #addMissingLine(): void {
    if (this.#missing === undefined) return;
    const { count, sinceMs } = this.#missing;
    this.#missing = undefined;
    this.#push(this.#options.missing(count, sinceMs));
  }

  #push(line: AuditLine): void {
    this.#lines.push(line);
    this.queuedBytes += line.bytes.length;
  }

  #drop({ timeMs }: AuditLine): void {
    this.dropped++;
    this.#missing ??= { count: 0, sinceMs: timeMs };
    this.#missing.count++;
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs - this.#warnedAtMs < WARN_MS) return;
    this.#warnedAtMs = nowMs;
    const { name: place, dropped } = this;
    this.#world.report.warn('dropping audit log lines: the queue is full', {
      place,
      dropped,
    });
  }

  #writeIn(delayMs: number): void {
    if (this.#timer !== undefined || this.#isStopping) return;
    this.#timer = this.#world.clock.after(delayMs, () => {
      this.#timer = undefined;
      this.#begin();
    });
  }

  #begin(): void {
    this.#isWriting = true;
    this.#writeAll().then(
      () => this.#ended(),
      (error: unknown) => {
        this.#failed(error);
        this.#ended();
        this.#writeIn(RETRY_MS);
      },
    );
  }

  async #writeAll(): Promise<void> {
    while (this.#lines.length > 0) {
      const count = await this.#outlet.write(this.#lines.slice(0, BATCH_LINES_MAX));
      for (const { bytes } of this.#lines.splice(0, count)) this.queuedBytes -= bytes.length;
      this.written += count;
      this.#addMissingLine();
      if (this.#failing?.isLogged === true)
        this.#world.report.info('writing the audit log works again', { place: this.name });
      this.#failing = undefined;
    }
  }

  #failed(error: unknown): void {
    this.failures++;
    const nowMs = this.#world.clock.monotonicMs();
    this.#failing ??= { sinceMs: nowMs, isLogged: false };
    const isUsual = nowMs - this.#failing.sinceMs < (this.#outlet.failureMsUsual ?? 0);
    if (this.#failing.isLogged || (isUsual && !this.#isStopping)) return;
    this.#failing.isLogged = true;
    const reason = error instanceof Error ? error.message : String(error);
    this.#world.report.error('cannot write the audit log', { place: this.name, reason });
  }

  #ended(): void {
    this.#isWriting = false;
    this.#whenIdle?.();
  }
}
