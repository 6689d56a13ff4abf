/** A worker's life: it fetches jobs while it has room for them, and stops in order. */
import { exponentialMs, pauseOn, RepeatedWarnings } from '@odradek/world';
import type { Client } from '../client.ts';
import { asError, ClientError } from '../errors/errors.ts';
import type { ShareConsumer } from '../share-consumer/share-consumer.ts';
import { keepTrimming } from './history.ts';
import type { QueueNames } from './names.ts';
import { checkOptions, type StopOptions, type WorkSettings } from './options.ts';
import { Outcomes } from './outcomes.ts';
import { Slots, type SlotsParts } from './slots.ts';

interface WorkerParts extends Pick<SlotsParts, 'validate' | 'handler'> {
  readonly names: QueueNames;
  readonly partitionCount: number;
  onStopped(): void;
}

/** Below the 30 seconds after which Kubernetes kills a process. */
const STOP_MS = 25_000;
const LAST_WRITES_MS = 3000;
/** Acknowledgements wait behind a fetch. */
const FETCH_WAIT_MS = 200;
/** Brokers are asked in turn, so a job at one waits while the worker waits at another. */
const FETCH_WAIT_MS_OF_SEVERAL = 25;
/**
 * While jobs arrive singly and this close to each other, a fetch for each would cost more than the job.
 * So the worker pauses between fetches. An idle worker, and one with a backlog, never does.
 */
const TRICKLE_MS = 2;
const TRICKLE_JOBS = 32;
const POLL_MS = 60_000;
const TIMER_MS_MAX = 2 ** 31 - 1;
const FIRST_PAUSE_MS = 100;
const PAUSE_MS_MAX = 10_000;

/** Runs the jobs of one queue. `Queue.work` starts it. */
export class Worker {
  readonly #client: Client;
  readonly #parts: WorkerParts;
  readonly #consumer: ShareConsumer;
  readonly #outcomes: Outcomes;
  readonly #slots: Slots;
  readonly #ending = new AbortController();
  readonly #fetching: Promise<void>;
  readonly #detach: () => void;
  /** Whoever waits for the slots to change: the loop, and after it the stop. */
  #waiter: { readonly isOver: () => boolean; readonly resolve: () => void } | undefined;
  #stopping: Promise<void> | undefined;

  constructor(client: Client, settings: WorkSettings, parts: WorkerParts) {
    const { names, validate, handler } = parts;
    this.#client = client;
    this.#parts = parts;
    this.#consumer = client.shareConsumer({
      groupId: names.group,
      topics: names.topic,
      acknowledgement: 'explicit',
      acquireMode: 'record_limit',
      partitions: 'all',
      fetchWaitMsMax: parts.partitionCount === 1 ? FETCH_WAIT_MS : FETCH_WAIT_MS_OF_SEVERAL,
      // A worker whose slots are full does not poll, and each job has its own time limit.
      pollIntervalMsMax: TIMER_MS_MAX,
    });
    this.#outcomes = new Outcomes(client, names, settings);
    this.#slots = new Slots(client.world.clock, settings, {
      consumer: this.#consumer,
      outcomes: this.#outcomes,
      validate,
      handler,
      onChange: () => this.#wake(),
    });
    this.#detach = client.closeFirst((options) => this.stop(options));
    this.#fetching = this.#fetch();
    void keepTrimming(client, names, settings.historyMs, this.#ending.signal);
  }

  /** How many jobs it runs now. */
  get runningCount(): number {
    return this.#slots.runningCount;
  }

  /**
   * Takes no more jobs, and waits for those that run. After `timeoutMs` it aborts their signals, and
   * leaves them to other workers without using an attempt.
   */
  async stop(options: StopOptions = {}): Promise<void> {
    checkOptions('stop', options);
    const { timeoutMs = STOP_MS, signal } = options;
    this.#stopping ??= this.#stop();
    const abort = (): void => this.#slots.abortRunning();
    const timer = this.#client.world.clock.after(Math.min(timeoutMs, TIMER_MS_MAX), abort);
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
    try {
      await this.#stopping;
    } finally {
      timer.cancel();
      signal?.removeEventListener('abort', abort);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    const slots = this.#slots;
    this.#ending.abort();
    slots.stopStarting();
    this.#wake();
    try {
      await this.#fetching;
      await this.#until(() => slots.runningCount === 0);
      await this.#outcomes.close({ timeoutMs: LAST_WRITES_MS });
      await this.#until(() => slots.isEmpty);
      await this.#consumer.close();
    } finally {
      slots.close();
      this.#detach();
      this.#parts.onStopped();
    }
  }

  async #fetch(): Promise<void> {
    const { clock, report } = this.#client.world;
    const warnings = new RepeatedWarnings(clock, report);
    const { signal } = this.#ending;
    const slots = this.#slots;
    const mayGoOn = (): boolean => signal.aborted || slots.room > 0;
    let failureCount = 0;
    while (!signal.aborted) {
      const recordsMax = slots.room;
      if (recordsMax <= 0) {
        await this.#until(mayGoOn);
        continue;
      }
      try {
        const askedMs = clock.monotonicMs();
        const batches = await this.#consumer.poll({ timeoutMs: POLL_MS, recordsMax, signal });
        const count = batches.reduce((sum, { recordCount }) => sum + recordCount, 0);
        const isTrickle =
          count < Math.min(recordsMax, TRICKLE_JOBS) && clock.monotonicMs() - askedMs < TRICKLE_MS;
        if (batches.length > 0) slots.take(batches);
        failureCount = 0;
        if (isTrickle) await clock.sleep(TRICKLE_MS);
      } catch (error) {
        if (signal.aborted) return;
        warnings.warn('a worker cannot fetch jobs, and keeps trying', {
          topic: this.#parts.names.topic,
          error: asError(error).message,
          advice: error instanceof ClientError ? error.advice : undefined,
        });
        await pauseOn(clock, exponentialMs(failureCount++, FIRST_PAUSE_MS, PAUSE_MS_MAX), signal);
      }
    }
  }

  #until(isOver: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#waiter = { isOver, resolve };
      this.#wake();
    });
  }

  #wake(): void {
    const waiter = this.#waiter;
    if (waiter === undefined || !waiter.isOver()) return;
    this.#waiter = undefined;
    waiter.resolve();
  }
}
