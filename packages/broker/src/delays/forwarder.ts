/**
 * Delivers the records of one staging partition, for as long as this broker leads it in one epoch. Each step is a
 * transaction, so a record arrives once, also if the broker fails at any point.
 */
import {
  BrokerError,
  type Client,
  type Producer,
  type ProducerRecord,
} from '@odradek/client/any-world';
import { delayHeaders } from '@odradek/wire/delays';
import { exponentialMs, pauseOn, RepeatedWarnings, type World } from '@odradek/world';
import { STAGED_BYTES_MAX } from '../config/staging-topics.ts';
import type { Replica } from '../replicas/replica.ts';
import type { DelayReport } from '../report/delay-host.ts';
import { stagedLogOf } from './staged-log.ts';
import {
  BEHIND_MS_MAX,
  type Delivery,
  type Limits,
  ownRecordsOf,
  type Step,
  Timeline,
} from './timeline.ts';

interface ForwarderParts {
  readonly world: World;
  readonly client: () => Client;
  readonly target: string;
  /** Whether the target has as many partitions as the staging topic. */
  readonly keepsPartition: () => boolean;
}

const limits: Limits = {
  loaded: { recordsMax: 10_000, bytesMax: 8 * 1024 * 1024 },
  step: { recordsMax: 4000, bytesMax: 1024 * 1024 },
  finishedCountMin: 1000,
};
/** Timers do not follow the time of day when it is set. */
const SLEEP_MS_MAX = 1000;
/** Steps that follow each other more closely would each deliver few records, at the cost of a transaction. */
const STEP_PAUSE_MS = 10;
const DELETE_EVERY_MS = 30_000;
const RETRY_MS = 100;
const RETRY_MS_MAX = 5000;
const REFUSED_MS = 1000;
const REFUSED_ALONE_MS = 60_000;
/** An open transaction of a broker that has failed holds back the readers of the target. */
const TRANSACTION_MS_MAX = 20_000;
const refusals = [
  'INVALID_RECORD',
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'CORRUPT_MESSAGE',
];

export function transactionalIdOf({ topic, partition }: Replica): string {
  return `${topic}-${partition}`;
}

export class Forwarder {
  readonly leaderEpoch: number;
  readonly #replica: Replica;
  readonly #parts: ForwarderParts;
  readonly #warnings: RepeatedWarnings;
  readonly #stopping = new AbortController();
  /** Undefined while it is being restored. */
  #timeline: Timeline | undefined;
  /** Since when it has had work without finishing it, by the monotonic clock. */
  #behindSinceMs: number | undefined;
  #wake: (() => void) | undefined;
  #failureCount = 0;
  #deliveredCount = 0;
  #refusedCount = 0;
  /** The last one. By `untilMs`, all refused records have been tried again, or are cancelled. */
  #refusal: { readonly error: string; readonly untilMs: number } | undefined;

  constructor(replica: Replica, parts: ForwarderParts) {
    const { clock, report } = parts.world;
    this.leaderEpoch = replica.leaderEpoch;
    this.#replica = replica;
    this.#parts = parts;
    this.#warnings = new RepeatedWarnings(clock, report);
    replica.addListener(this);
    void this.#run();
  }

  get idCount(): number {
    return this.#timeline?.idCount ?? 0;
  }

  get report(): DelayReport {
    const nowMs = this.#parts.world.clock.monotonicMs();
    return {
      topic: this.#parts.target,
      waitingCount: this.#timeline?.waitingCount ?? Number.NaN,
      behindMs: nowMs - (this.#behindSinceMs ?? nowMs),
      deliveredCount: this.#deliveredCount,
      refusedCount: this.#refusedCount,
      refusal: this.#refusal?.error,
    };
  }

  readable(): void {
    this.#wake?.();
  }

  stop(): void {
    this.#replica.removeListener(this);
    this.#stopping.abort();
    this.#wake?.();
  }

  async #run(): Promise<void> {
    const { clock } = this.#parts.world;
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      this.#behindSinceMs ??= clock.monotonicMs();
      try {
        await this.#forward();
      } catch (error) {
        this.#timeline = undefined;
        // A single failure is what a change of some leader looks like.
        if (!signal.aborted && this.#failureCount > 2)
          this.#warn('delayed records cannot be delivered now, and wait', {
            reason: String(error),
          });
        await pauseOn(clock, exponentialMs(this.#failureCount++, RETRY_MS, RETRY_MS_MAX), signal);
      }
    }
  }

  async #forward(): Promise<void> {
    const { clock } = this.#parts.world;
    const { signal } = this.#stopping;
    const producer = this.#parts.client().producer({
      transactionalId: transactionalIdOf(this.#replica),
      transactionTimeoutMs: TRANSACTION_MS_MAX,
      deliveryTimeoutMs: TRANSACTION_MS_MAX,
      blockMsMax: TRANSACTION_MS_MAX,
      requestBytesMax: STAGED_BYTES_MAX,
      bufferBytesMax: STAGED_BYTES_MAX,
      createTopics: false,
    });
    try {
      await producer.initTransactions({ signal });
      const timeline = (this.#timeline = await this.#restore());
      let deletedMs = clock.monotonicMs();
      for (;;) {
        this.#checkLeading();
        if (this.#replica.logStartOffset > timeline.checkpoint.startOffset)
          throw new Error('waiting records have been deleted');
        if (clock.nowMs() < timeline.reachedMs - BEHIND_MS_MAX)
          this.#warn(
            'the clock has been set back, so a schedule may fire again for times that have passed',
            {},
          );
        const step = timeline.step(clock.nowMs());
        const deletes =
          clock.monotonicMs() - deletedMs >= DELETE_EVERY_MS && this.#isWorthDeleting(timeline);
        const hasOutput = deletes || step.deliveries.length + step.copies.length > 0;
        if (hasOutput) await this.#write(producer, timeline, step);
        if (deletes) {
          deletedMs = clock.monotonicMs();
          await this.#deleteFinished(timeline);
        }
        await this.#rest(timeline, hasOutput);
      }
    } finally {
      await producer.close({ timeoutMs: signal.aborted ? 0 : RETRY_MS_MAX }).catch(() => undefined);
    }
  }

  /** The last transaction of the forwarder before has ended by now, but an open one of a user may hide it. */
  async #restore(): Promise<Timeline> {
    const replica = this.#replica;
    const { endOffset } = replica;
    while (replica.lastStableOffset < endOffset) await this.#sleep(SLEEP_MS_MAX);
    const timeline = new Timeline(stagedLogOf(replica), limits, (offset, reason) =>
      this.#warn('a record of a staging topic is invalid, and is not delivered', {
        offset,
        reason,
      }),
    );
    for (const _ of timeline.restore(replica.logStartOffset, endOffset)) await this.#yield();
    return timeline;
  }

  async #write(producer: Producer, timeline: Timeline, step: Step): Promise<void> {
    const { topic, partition } = this.#replica;
    do producer.beginTransaction();
    while (!(await this.#sendDeliveries(producer, timeline, step)));
    // Only now, or a backup could have the checkpoint without the records that were delivered.
    const own = ownRecordsOf(step, timeline.checkpoint, this.leaderEpoch);
    const ranges = await producer.sendAll(own.map((record) => ({ ...record, topic, partition })));
    await producer.commitTransaction({ signal: this.#stopping.signal });
    const last = ranges.at(-1);
    timeline.written(last === undefined ? 0 : last.baseOffset + last.recordCount);
    this.#deliveredCount += step.deliveries.length;
    this.#failureCount = 0;
  }

  /** If the target refuses some, they are postponed, and the transaction is aborted. */
  async #sendDeliveries(producer: Producer, timeline: Timeline, step: Step): Promise<boolean> {
    const deliveries = [...step.deliveries];
    const partition = this.#parts.keepsPartition() ? this.#replica.partition : undefined;
    const results = await producer.sendEach(
      deliveries.map((each) => ({ ...this.#recordOf(each), partition, timestamp: step.nowMs })),
    );
    const failure = results.find((result) => result instanceof Error);
    if (failure === undefined) return true;
    const isRefusal = (result: unknown) =>
      result instanceof BrokerError && refusals.includes(result.error);
    const refused = deliveries.filter((_, index) => isRefusal(results[index]));
    if (refused.length === 0) throw failure;
    await producer.abortTransaction({ signal: this.#stopping.signal });
    // The others of its batch fail with a record, so only one that has failed alone is known to be at fault.
    const isAlone = deliveries.length === 1;
    const untilMs =
      Math.max(this.#parts.world.clock.nowMs(), timeline.reachedMs) +
      (isAlone ? REFUSED_ALONE_MS : REFUSED_MS);
    for (const delivery of refused) timeline.postpone(step, delivery, untilMs);
    if (!isAlone) return false;
    this.#refusedCount++;
    if (failure instanceof BrokerError) this.#refusal = { error: failure.error, untilMs };
    this.#warn('a topic refuses a delayed record, which is tried again each minute', {
      reason: String(failure),
    });
    return false;
  }

  #recordOf({ dueMs, content: { key, value, headers } }: Delivery): ProducerRecord {
    const due = { key: delayHeaders.due, value: String(dueMs) };
    return { topic: this.#parts.target, key, value, headers: [...headers, due] };
  }

  /** A deletion leaves a checkpoint and the end of its transaction, which must not lead to the next one. */
  #isWorthDeleting(timeline: Timeline): boolean {
    return timeline.neededOffset > this.#replica.logStartOffset + 2;
  }

  async #deleteFinished(timeline: Timeline): Promise<void> {
    const { topic, partition } = this.#replica;
    const beforeOffset = timeline.neededOffset;
    timeline.forgetBefore(beforeOffset);
    await this.#parts
      .client()
      .admin()
      .deleteRecords([{ topic, partition, beforeOffset }], {
        signal: this.#stopping.signal,
        timeoutMs: SLEEP_MS_MAX,
      })
      .catch((error: unknown) => {
        // It waits for all replicas, and is repeated later.
        if (!(error instanceof Error)) throw error;
      });
  }

  async #rest(timeline: Timeline, hasWritten: boolean): Promise<void> {
    const { clock } = this.#parts.world;
    const nowMs = clock.nowMs();
    this.#noteProgress(timeline.reachedMs, nowMs);
    if (hasWritten && nowMs - timeline.reachedMs < STEP_PAUSE_MS)
      await pauseOn(clock, STEP_PAUSE_MS, this.#stopping.signal);
    const waitMs = timeline.nextMs - clock.nowMs();
    if (waitMs <= 0) return this.#yield();
    const isIdle =
      waitMs === Infinity &&
      !this.#isWorthDeleting(timeline) &&
      timeline.reachedMs >= nowMs - SLEEP_MS_MAX;
    await this.#sleep(isIdle ? DELETE_EVERY_MS : Math.min(waitMs, SLEEP_MS_MAX));
    this.#behindSinceMs ??= clock.monotonicMs();
  }

  #noteProgress(reachedMs: number, nowMs: number): void {
    if (this.#refusal !== undefined && reachedMs > this.#refusal.untilMs) this.#refusal = undefined;
    const lagMs = nowMs - reachedMs;
    const monotonicMs = this.#parts.world.clock.monotonicMs();
    // Behind short transactions that overlap it never catches up, but is no later than they are long.
    this.#behindSinceMs =
      lagMs > SLEEP_MS_MAX
        ? Math.max(this.#behindSinceMs ?? monotonicMs, monotonicMs - lagMs)
        : undefined;
  }

  /** It ends early when the log has grown. */
  async #sleep(delayMs: number): Promise<void> {
    this.#checkLeading();
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#parts.world.clock.after(delayMs, resolve);
    this.#wake = resolve;
    await promise;
    timer.cancel();
    this.#checkLeading();
  }

  /** Lets the broker serve its clients. */
  async #yield(): Promise<void> {
    await new Promise<void>((resolve) => this.#parts.world.clock.atEndOfTurn(resolve));
    this.#checkLeading();
  }

  #checkLeading(): void {
    const { closed, isLeader, leaderEpoch } = this.#replica;
    if (closed || !isLeader || leaderEpoch !== this.leaderEpoch) this.stop();
    this.#stopping.signal.throwIfAborted();
  }

  #warn(message: string, fields: Record<string, string | number>): void {
    this.#warnings.warn(message, {
      topic: this.#parts.target,
      partition: this.#replica.partition,
      ...fields,
    });
  }
}
