/** The claims in force. They follow from the order of the log alone, so all gateways find the same ones. */
import { SharedTask } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import type { Report } from '@odradek/world';
import { codes } from '../base/errors.ts';
import type { KeyLog, KeyPosition, KeyTimes } from '../base/options.ts';
import { type Claim, ownerOf, parseClaim } from './claim.ts';
import { KEY_TOPIC } from './key-topic.ts';

interface Entry {
  readonly offset: number;
  readonly atMs: number;
  /** As text, a claim takes less memory. */
  readonly line: string;
}

/** What an entry takes beside its line, roughly. */
const ENTRY_BYTES = 160;
/** A claim that has lost is in the log by then, so the winner is still there to beat it. */
const GRACE_MS = 120_000;
/** One user gets four fifths of the room that the others leave. */
const OWN_PER_FREE_MAX = 4;

export class KeyIndex {
  readonly #log: KeyLog;
  readonly #report: Report;
  readonly #bytesMax: number;
  /** The oldest first. */
  readonly #entries = new Map<string, Entry>();
  readonly #bytesByOwner = new Map<string, number>();
  readonly #reading = new SharedTask(() => this.#readToEnd());
  #bytes = 0;
  #position: KeyPosition = { source: '', offset: 0 };
  #times: KeyTimes = { keyMs: Infinity, producerMs: 0 };
  #readMs = -Infinity;

  constructor(log: KeyLog, report: Report, bytesMax: number) {
    this.#log = log;
    this.#report = report;
    this.#bytesMax = bytesMax;
  }

  get size(): number {
    return this.#entries.size;
  }

  get offset(): number {
    return this.#position.offset;
  }

  get times(): KeyTimes {
    return this.#times;
  }

  /** Since it last knew the whole log. */
  get ageMs(): number {
    return performance.now() - this.#readMs;
  }

  find(id: string): Claim | undefined {
    const entry = this.#entries.get(id);
    const isInForce = entry !== undefined && Date.now() - entry.atMs <= this.#times.keyMs;
    return isInForce ? parseClaim(entry.line) : undefined;
  }

  /** Throws 429. Forgetting a key early to make room could double its records. */
  checkRoom(id: string): void {
    const own = this.#bytesByOwner.get(ownerOf(id)) ?? 0;
    if (own < OWN_PER_FREE_MAX * (this.#bytesMax - this.#bytes)) return;
    throw new HttpError(
      codes.tooMany,
      `The gateways have no room for more idempotency keys of this user, and nothing was written. Try again later, or lower retention.ms of the topic ${KEY_TOPIC}.`,
    );
  }

  /** Rejects with 503, and the claim may still reach the log then. */
  async append(claim: Claim): Promise<void> {
    await this.#log.append(JSON.stringify(claim)).catch(unavailable);
  }

  /** Resolves when all that was appended before the call is known here. Rejects with 503. */
  catchUp(): Promise<void> {
    return this.#reading.run().catch(unavailable);
  }

  /** To be called about once a second. */
  sweep(): void {
    const oldestMs = Date.now() - this.#times.keyMs - GRACE_MS;
    for (const [id, { atMs }] of this.#entries) {
      if (atMs >= oldestMs) return;
      this.#delete(id);
    }
  }

  async #readToEnd(): Promise<void> {
    for (let isLast = false; !isLast;) {
      const startMs = performance.now();
      const page = await this.#log.read(this.#position);
      if (page.isRestart) {
        this.#readMs = -Infinity;
        for (const id of this.#entries.keys()) this.#delete(id);
      }
      for (const [offset, line] of page.lines) this.#apply(offset, line);
      this.#position = page.next;
      this.#times = page.times;
      this.sweep();
      isLast = page.isLast;
      if (isLast) this.#readMs = startMs;
    }
  }

  #apply(offset: number, line: string): void {
    const claim = parseClaim(line);
    if (claim === undefined)
      return this.#report.warn('skipped a record that no gateway has written', {
        topic: KEY_TOPIC,
        offset,
      });
    const { id, atMs, seen, written } = claim;
    const known = this.#entries.get(id);
    // An outcome may come so late that its key has expired, and has been claimed again.
    if (known !== undefined && (written ? known.atMs > atMs : known.offset >= seen)) return;
    this.#delete(id);
    this.#entries.set(id, { offset, atMs, line });
    this.#count(id, ENTRY_BYTES + line.length);
  }

  #delete(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#entries.delete(id);
    this.#count(id, -ENTRY_BYTES - entry.line.length);
  }

  #count(id: string, bytes: number): void {
    const owner = ownerOf(id);
    const own = (this.#bytesByOwner.get(owner) ?? 0) + bytes;
    this.#bytes += bytes;
    if (own > 0) this.#bytesByOwner.set(owner, own);
    else this.#bytesByOwner.delete(owner);
  }
}

function unavailable(error: unknown): never {
  const reason = error instanceof Error ? error.message : String(error);
  throw new HttpError(
    codes.unavailable,
    `The gateway cannot use the topic ${KEY_TOPIC}, which has the idempotency keys: ${reason}. Try again with the same key.`,
  );
}
