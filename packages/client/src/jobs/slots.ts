/** The jobs that a worker holds: it runs them in its slots, and watches their time limits and locks. */
import type { Clock, Timer } from '@odradek/world';
import type { ShareRecord } from '../share-consumer/record.ts';
import type { ShareConsumer } from '../share-consumer/share-consumer.ts';
import { Fifo } from '../waiting/fifo.ts';
import { errorOf, JobAbortedError } from './errors.ts';
import { FetchAhead } from './fetch-ahead.ts';
import { treatmentOf } from './interruptions.ts';
import { type JobHandler, RunningJob } from './job.ts';
import type { WorkSettings } from './options.ts';
import type { Outcomes } from './outcomes.ts';

export interface SlotsParts {
  readonly consumer: Pick<ShareConsumer, 'commit' | 'lockDurationMs'>;
  readonly outcomes: Outcomes;
  readonly validate: ((data: unknown) => unknown) | undefined;
  readonly handler: JobHandler<unknown>;
  /** A job has left. */
  onChange(): void;
}

interface Held {
  readonly record: ShareRecord;
  readonly isSingle: boolean;
  /** `preparing` and `running` have a slot. `storing` writes the outcome. */
  state: 'waiting' | 'preparing' | 'running' | 'storing' | 'gone';
  /** When it began to wait or to run. */
  sinceMs: number;
  renewedMs: number;
  isLost: boolean;
  job: RunningJob<unknown> | undefined;
}

const CHECK_MS = 1000;
/** A job that was fetched ahead and waits this long goes to other workers. */
const WAIT_MS_MAX = 1000;
/** Leaves time for a second renewal. */
const RENEWAL_PART = 1 / 3;
/** No more jobs are fetched while so many outcomes are being written. */
const STORING_MAX = 1000;

export class Slots {
  readonly #clock: Clock;
  readonly #settings: WorkSettings;
  readonly #parts: SlotsParts;
  readonly #ahead: FetchAhead;
  /** Bounded by `room`, like the two lines. */
  readonly #waiting = new Fifo<Held>();
  readonly #singles = new Fifo<Held>();
  readonly #running = new Set<Held>();
  readonly #storing = new Map<Held, Promise<void>>();
  #isSingleRunning = false;
  #isStopping = false;
  #timer: Timer | undefined;

  constructor(clock: Clock, settings: WorkSettings, parts: SlotsParts) {
    this.#clock = clock;
    this.#settings = settings;
    this.#parts = parts;
    this.#ahead = new FetchAhead(settings.concurrency);
  }

  /** How many jobs to fetch now. */
  get room(): number {
    const ahead = this.#ahead.count;
    const waitingCount = this.#waiting.length;
    if (waitingCount > ahead / 2 || this.#singles.length > 0) return 0;
    if (this.#storing.size >= STORING_MAX) return 0;
    const free = this.#settings.concurrency - this.#running.size;
    // With all slots taken by jobs that turn out slow, a waiting fetch would take jobs from idle workers.
    return free === 0 && waitingCount === 0 ? 0 : free + ahead - waitingCount;
  }

  get runningCount(): number {
    return this.#running.size;
  }

  get isEmpty(): boolean {
    return this.#running.size + this.#storing.size === 0;
  }

  take(batches: readonly Iterable<ShareRecord>[]): void {
    const nowMs = this.#clock.monotonicMs();
    try {
      for (const batch of batches) for (const record of batch) this.#admit(record, nowMs);
    } finally {
      this.#timer ??= this.#checkAfter(this.#settings.timeoutMs);
      this.#fill(nowMs);
    }
  }

  /** Starts no more jobs, and gives back those that wait. */
  stopStarting(): void {
    this.#isStopping = true;
    for (const line of [this.#waiting, this.#singles])
      for (let held = line.shift(); held !== undefined; held = line.shift()) this.#giveBack(held);
  }

  /** Gives back the running jobs. Their handlers may go on, but their results no longer count. */
  abortRunning(): void {
    const reason = new JobAbortedError('stopped', 'the worker stopped before the job was finished');
    for (const held of this.#running) {
      this.#leaveSlot(held);
      held.job?.abort(reason);
      this.#giveBack(held);
    }
  }

  close(): void {
    this.#timer?.cancel();
  }

  #admit(record: ShareRecord, nowMs: number): void {
    const singleCount = this.#singles.length + (this.#isSingleRunning ? 1 : 0);
    const treatment = treatmentOf(record.deliveryCount, singleCount);
    const held: Held = {
      record,
      isSingle: treatment === 'single',
      state: 'waiting',
      sinceMs: nowMs,
      renewedMs: nowMs,
      isLost: false,
      job: undefined,
    };
    if (treatment === 'fail') {
      const error = new Error(
        `the job was interrupted ${record.deliveryCount - 1} times: it may crash its worker, or block the event loop until its lock expires`,
      );
      this.#store(held, this.#parts.outcomes.fail(record, 'interrupted', error));
    } else if (treatment === 'copy' || this.#isStopping)
      this.#giveBack(held, { isCopied: treatment === 'copy' });
    else (held.isSingle ? this.#singles : this.#waiting).push(held);
  }

  #fill(nowMs: number): void {
    while (this.#running.size < this.#settings.concurrency) {
      const held =
        (this.#isSingleRunning ? undefined : this.#singles.shift()) ?? this.#waiting.shift();
      if (held === undefined) return;
      if (held.isLost) {
        this.#forget(held);
        continue;
      }
      this.#running.add(held);
      held.state = 'preparing';
      held.sinceMs = nowMs;
      if (held.isSingle) void this.#startSingle(held);
      else this.#start(held);
    }
  }

  /** If this job kills the process, the broker must already know of all that happened before it. */
  async #startSingle(held: Held): Promise<void> {
    this.#isSingleRunning = true;
    await Promise.all(this.#storing.values());
    // What the broker refuses is delivered again, and the consumer has logged it.
    await this.#parts.consumer.commit().catch(() => undefined);
    if (held.state !== 'preparing') return;
    held.sinceMs = this.#clock.monotonicMs();
    this.#start(held);
    this.#goOn();
  }

  #start(held: Held): void {
    const { validate } = this.#parts;
    let data: unknown;
    try {
      data = JSON.parse(held.record.value?.toString() ?? '');
      if (validate !== undefined) data = validate(data);
    } catch (error) {
      return this.#refuse(held, error);
    }
    if (!(data instanceof Promise)) return this.#run(held, data);
    data.then(
      (valid: unknown) => held.state === 'preparing' && this.#run(held, valid),
      (error: unknown) => {
        if (held.state !== 'preparing') return;
        this.#refuse(held, error);
        this.#goOn();
      },
    );
  }

  #refuse(held: Held, error: unknown): void {
    this.#leaveSlot(held);
    this.#store(held, this.#parts.outcomes.fail(held.record, 'invalid', errorOf(error)));
  }

  #run(held: Held, data: unknown): void {
    const { handler } = this.#parts;
    const job = new RunningJob(held.record, data);
    held.job = job;
    held.state = 'running';
    let result: unknown;
    try {
      result = handler(job);
    } catch (error) {
      result = Promise.reject(error);
    }
    Promise.resolve(result).then(
      () => this.#end(held, undefined),
      (error: unknown) => this.#end(held, errorOf(error)),
    );
  }

  #end(held: Held, error: Error | undefined): void {
    // The time limit or a stop has come first.
    if (held.state !== 'running' && held.state !== 'preparing') return;
    const nowMs = this.#clock.monotonicMs();
    this.#ahead.note(nowMs - held.sinceMs);
    this.#leaveSlot(held);
    if (held.isLost) this.#forget(held);
    else if (error === undefined) held.record.accept();
    else this.#store(held, this.#parts.outcomes.failAttempt(held.record, error));
    this.#goOn(nowMs);
  }

  #goOn(nowMs = this.#clock.monotonicMs()): void {
    this.#fill(nowMs);
    this.#parts.onChange();
  }

  #leaveSlot(held: Held): void {
    this.#running.delete(held);
    held.state = 'gone';
    if (held.isSingle) this.#isSingleRunning = false;
  }

  /** The broker counts no delivery of a job that has not started. */
  #giveBack(held: Held, { isCopied = false } = {}): void {
    if (held.isLost) this.#forget(held);
    else if (held.job === undefined && !isCopied) {
      held.state = 'gone';
      held.record.giveBack();
    } else this.#store(held, this.#parts.outcomes.giveBack(held.record));
  }

  /** Its lock is lost, so the broker delivers it again. The consumer keeps it until it is acknowledged. */
  #forget(held: Held): void {
    held.state = 'gone';
    held.record.release();
  }

  #store(held: Held, writing: Promise<void>): void {
    held.state = 'storing';
    const stored = writing.then(() => {
      held.state = 'gone';
      this.#storing.delete(held);
      this.#parts.onChange();
    });
    this.#storing.set(held, stored);
  }

  /** No job that starts from now on can reach its time limit before the next check. */
  #checkAfter(delayMs: number): Timer {
    return this.#clock.after(Math.min(delayMs, CHECK_MS), () => this.#check());
  }

  #check(): void {
    const nowMs = this.#clock.monotonicMs();
    const { timeoutMs } = this.#settings;
    this.#giveBackStale(nowMs);
    let nextMs = timeoutMs;
    for (const held of [...this.#running]) {
      const leftMs = held.sinceMs + timeoutMs - nowMs;
      if (leftMs <= 0) this.#timeOut(held);
      else nextMs = Math.min(nextMs, leftMs);
    }
    const renewalMs = (this.#parts.consumer.lockDurationMs ?? 0) * RENEWAL_PART;
    const all = [...this.#running, ...this.#storing.keys(), ...this.#singles, ...this.#waiting];
    for (const held of all)
      if (nowMs - held.renewedMs >= renewalMs || !held.record.isHeld) this.#renew(held, nowMs);
    this.#timer = all.length === 0 ? undefined : this.#checkAfter(Math.min(nextMs, renewalMs));
    this.#parts.onChange();
  }

  #giveBackStale(nowMs: number): void {
    for (let count = this.#waiting.length; count > 0; count--) {
      const held = this.#waiting.shift();
      if (held === undefined) return;
      const isStale = nowMs - held.sinceMs >= WAIT_MS_MAX;
      if (isStale) this.#giveBack(held);
      else this.#waiting.push(held);
    }
  }

  #timeOut(held: Held): void {
    const { timeoutMs } = this.#settings;
    const error = new JobAbortedError('timeout', `the job did not finish within ${timeoutMs} ms`);
    held.job?.abort(error);
    this.#end(held, error);
  }

  #renew(held: Held, nowMs: number): void {
    if (held.isLost || held.record.isAcknowledged) return;
    held.renewedMs = nowMs;
    held.record.renew().catch((cause: unknown) => {
      held.isLost = true;
      if (held.state !== 'running') return;
      const message = `the job's lock is lost, so it will be delivered again: ${errorOf(cause).message}`;
      held.job?.abort(new JobAbortedError('lock-lost', message, cause));
    });
  }
}
