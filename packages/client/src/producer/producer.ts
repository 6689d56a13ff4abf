/**
 * The producer's public interface.
 *
 * `accumulator.ts` and `partition-queue.ts` form batches in order; `sender.ts` sends them.
 */

import type { AbortSignalLike } from '@odradek/world';
import * as shapes from '../arguments/shapes.ts';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { ClientError, ClosedError, UsageError } from '../errors/errors.ts';
import type { ProducerMetrics } from '../metrics/producer-counters.ts';
import { Traffic } from '../metrics/traffic.ts';
import type { OffsetToCommit } from '../offsets/committed.ts';
import type { GroupMembership } from '../offsets/transactional-offsets.ts';
import { MetricsPush } from '../telemetry/metrics-push.ts';
import { producerReadings } from '../telemetry/readings.ts';
import { orAborted, throwIfAborted, type WaitOptions, within } from '../waiting/abort.ts';
import { Accumulator, MUST_WAIT } from './accumulator.ts';
import type { Acknowledgement, Delivery, RangeAcknowledgement } from './delivery.ts';
import { EachResult } from './each-result.ts';
import { type ProducerOptions, type ProducerSettings, producerSettings } from './options.ts';
import type { ProducerRecord } from './record.ts';
import { Runs } from './runs.ts';
import { Sender } from './sender.ts';
import { Transactions } from './transactions.ts';
import { Turns } from './turns.ts';

const membership = shapes.fields({
  groupId: shapes.text,
  generationId: shapes.optional(shapes.integer),
  memberId: shapes.optional(shapes.text),
  groupInstanceId: shapes.nullable(shapes.text),
});

/**
 * Sends records to topics, by default without duplicates and in order for each partition.
 *
 * ```ts
 * await using producer = client.producer({ compression: 'zstd' });
 * const { partition, offset } = await producer.send({ topic: 'orders', key: 'a', value: '1' });
 * ```
 */
export class Producer {
  /** For serializers and libraries, which prepare records before they send them. */
  readonly turns: Turns = new Turns(() => this.#transactions?.checkOpen());
  readonly #cluster: Cluster;
  readonly #settings: ProducerSettings;
  readonly #lane: string;
  readonly #accumulator: Accumulator;
  readonly #sender: Sender;
  readonly #transactions: Transactions | undefined;
  readonly #traffic: Traffic;
  readonly #push: MetricsPush;
  /** The first failure of an enqueued record, which `flush` will throw. */
  #failure: Error | undefined;
  #closing: Promise<void> | undefined;

  constructor(cluster: Cluster, options: ProducerOptions = {}) {
    this.#cluster = cluster;
    this.#settings = producerSettings(options, cluster.settings);
    this.#lane = cluster.newLane('producer');
    this.#push = new MetricsPush(cluster, this.#lane, () =>
      producerReadings(this.metrics(), cluster.metadata.topology.brokers),
    );
    this.#traffic = new Traffic(cluster.world.clock, () => this.#push.start());
    cluster.pool.count(this.#lane, this.#traffic);
    this.#accumulator = new Accumulator(cluster, this.#settings, () => this.#sender.wake());
    const { transactionalId, transactionTimeoutMs } = this.#settings;
    this.#transactions =
      transactionalId === undefined
        ? undefined
        : new Transactions(cluster, { transactionalId, transactionTimeoutMs }, this.#lane, () =>
            this.#sender.wake(),
          );
    this.#sender = new Sender(
      cluster,
      this.#settings,
      this.#accumulator,
      this.#lane,
      (error) => {
        this.#failure ??= error;
      },
      this.#transactions,
    );
    cluster.users.add(this);
  }

  /** The size of all unacknowledged records. */
  get bufferedBytes(): number {
    return this.#accumulator.usedBytes;
  }

  /** The current metrics. This is a cheap call. */
  metrics(): ProducerMetrics {
    return {
      ...this.#sender.counters.metrics(),
      bufferedBytes: this.#accumulator.usedBytes,
      bufferBytesMax: this.#settings.bufferBytesMax,
      recordsWaiting: this.#accumulator.waiterCount,
      traffic: this.#traffic.metrics(),
    };
  }

  /**
   * Sends one record. Resolves when it is written as `acks` requires. An aborted signal cancels a
   * record that is still waiting for buffer space; one that was accepted is sent anyway.
   */
  send(record: ProducerRecord, options?: WaitOptions): Promise<Acknowledgement> {
    const accumulator = this.#accumulator;
    const signal = options?.signal;
    try {
      if (options !== undefined) shapes.check(options, shapes.waitOptions, 'options');
      if (signal !== undefined) throwIfAborted(signal);
      this.#transactions?.checkOpen();
      const index = accumulator.tryAppend(record, true);
      if (index === MUST_WAIT) return this.#sendLater(record, signal);
      const { lastDelivery, lastTimestamp } = accumulator;
      return orAborted(lastDelivery.acknowledged(index, lastTimestamp), signal);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  #sendLater(
    record: ProducerRecord,
    signal: AbortSignalLike | undefined,
  ): Promise<Acknowledgement> {
    const accumulator = this.#accumulator;
    const { promise, resolve, reject } = Promise.withResolvers<Acknowledgement>();
    const leave = accumulator.wait(record, true, {
      appended: (index) =>
        resolve(accumulator.lastDelivery.acknowledged(index, accumulator.lastTimestamp)),
      failed: reject,
    });
    return orAborted(promise, signal, leave);
  }

  /**
   * Sends records in order. Resolves when all are written, with one entry for each consecutive
   * range. Rejects with the first failure, which names the record if the broker did.
   */
  async sendAll(
    records: Iterable<ProducerRecord>,
    options: WaitOptions = {},
  ): Promise<readonly RangeAcknowledgement[]> {
    shapes.check(records, shapes.iterable, 'records');
    shapes.check(options, shapes.waitOptions, 'options');
    const { signal } = options;
    throwIfAborted(signal);
    this.#transactions?.checkOpen();
    const runs = new Runs();
    let hasWaited = false;
    for (const record of records) {
      const index = this.#accumulator.tryAppend(record, true);
      if (index !== MUST_WAIT) {
        runs.add(this.#accumulator.lastDelivery, index);
        continue;
      }
      if (!hasWaited && Array.isArray(records)) this.#accumulator.prepareTopics(records);
      hasWaited = true;
      await this.#waitFor(record, signal, (delivery, place) => runs.add(delivery, place));
    }
    const ranges: RangeAcknowledgement[] = [];
    for (const run of runs.all) {
      const { delivery, first, count } = run;
      await orAborted(delivery.promise, signal);
      const failure = delivery.failure(first, count);
      if (failure !== undefined) throw runs.named(run, failure);
      for (const range of delivery.ranges(first, count)) ranges.push(range);
    }
    return ranges;
  }

  /** Sends records in order, and resolves with the result or the error of each. It is quicker than a `send` for each. */
  async sendEach(records: readonly ProducerRecord[]): Promise<(Acknowledgement | Error)[]> {
    shapes.check(records, shapes.iterable, 'records');
    this.#transactions?.checkOpen();
    const accumulator = this.#accumulator;
    const results = new EachResult(records.length);
    for (const record of records) {
      try {
        const index = accumulator.tryAppend(record, true);
        if (index === MUST_WAIT) results.addLater(this.#sendLater(record, undefined));
        else results.add(accumulator.lastDelivery, index, accumulator.lastTimestamp);
      } catch (error) {
        results.addLater(Promise.reject(error));
      }
    }
    return results.all();
  }

  /**
   * Accepts one record without a promise for its result, which is the most efficient way to send
   * many records. Returns undefined if the record was accepted, else a promise to await before the
   * next call. `flush` throws the failures.
   *
   * ```ts
   * for (const value of values) {
   *   const full = producer.enqueue({ topic: 'numbers', value });
   *   if (full !== undefined) await full;
   * }
   * await producer.flush();
   * ```
   */
  enqueue(record: ProducerRecord, options?: WaitOptions): Promise<void> | undefined {
    if (options !== undefined) shapes.check(options, shapes.waitOptions, 'options');
    this.#transactions?.checkOpen();
    if (this.#accumulator.tryAppend(record, false) !== MUST_WAIT) return undefined;
    return this.#waitFor(record, options?.signal);
  }

  /** Sends all records without lingering, and waits for the results. */
  async flush(options: WaitOptions = {}): Promise<void> {
    shapes.check(options, shapes.waitOptions, 'options');
    const { signal } = options;
    throwIfAborted(signal);
    if (this.turns.pending !== undefined) await orAborted(this.turns.pending, signal);
    this.#sender.beginFlush();
    try {
      await orAborted(this.#settled(), signal);
    } finally {
      this.#sender.endFlush();
    }
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
  }

  /**
   * Prepares a transactional producer. Must be called once. It fences the previous producer with
   * the same `transactionalId`, and aborts its open transaction.
   */
  async initTransactions(options: AskOptions = {}): Promise<void> {
    shapes.check(options, shapes.timedOptions, 'options');
    await this.#transactional().init(options);
  }

  /** Begins a transaction. All records sent from now on belong to it. */
  beginTransaction(): void {
    this.#transactional().begin();
  }

  /**
   * Adds a consumer's offsets to the transaction, so that reading and writing succeed or fail
   * together. The consumer must not commit by itself.
   *
   * ```ts
   * await producer.sendOffsets([{ topic, partition, offset: record.offset + 1 }], consumer.membership);
   * ```
   */
  async sendOffsets(
    offsets: readonly OffsetToCommit[],
    group: GroupMembership,
    options: AskOptions = {},
  ): Promise<void> {
    shapes.check(offsets, shapes.offsets, 'offsets');
    shapes.check(group, membership, 'group');
    shapes.check(options, shapes.timedOptions, 'options');
    await this.#transactional().sendOffsets(offsets, group, options);
  }

  /**
   * Commits the transaction. Rejects if some record could not be written; then abort the
   * transaction. After a `TimeoutError` the result is unknown; then call this again.
   */
  async commitTransaction(options: AskOptions = {}): Promise<void> {
    shapes.check(options, shapes.timedOptions, 'options');
    while (this.turns.pending !== undefined) await orAborted(this.turns.pending, options.signal);
    await this.#transactional().end('commit', () => this.#settleCommit(), options);
  }

  /** Aborts the transaction. After a `TimeoutError`, call this again. */
  async abortTransaction(options: AskOptions = {}): Promise<void> {
    shapes.check(options, shapes.timedOptions, 'options');
    while (this.turns.pending !== undefined) await orAborted(this.turns.pending, options.signal);
    await this.#transactional().end('abort', () => this.#settleAbort(), options);
  }

  /**
   * Runs `work` in a transaction: commits if it resolves, or aborts and throws its error if it
   * rejects. The first call also calls `initTransactions`.
   *
   * ```ts
   * await producer.transaction(async () => {
   *   await producer.send({ topic: 'debits', key: from, value: `${amount}` });
   *   await producer.send({ topic: 'credits', key: to, value: `${amount}` });
   * });
   * ```
   */
  async transaction<Result>(
    work: () => Promise<Result>,
    options: AskOptions = {},
  ): Promise<Result> {
    shapes.check(work, shapes.callback, 'work');
    shapes.check(options, shapes.timedOptions, 'options');
    const transactions = this.#transactional();
    if (transactions.isNew) await transactions.init(options);
    transactions.begin();
    let result: Result;
    try {
      result = await orAborted(work(), options.signal);
      await this.commitTransaction(options);
    } catch (error) {
      // There is nothing to abort if another producer has fenced this one, or if the coordinator
      // does not answer.
      if (transactions.isOpen) await this.abortTransaction();
      throw error;
    }
    return result;
  }

  /**
   * Sends all records, then closes the producer. Records that are not written within `timeoutMs`,
   * or before the signal is aborted, fail.
   */
  async close(options: WaitOptions & { timeoutMs?: number } = {}): Promise<void> {
    shapes.check(options, shapes.timedOptions, 'options');
    const { timeoutMs, signal } = options;
    this.#closing ??= this.#close(timeoutMs ?? this.#settings.deliveryTimeoutMs, signal);
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(timeoutMs: number, signal: AbortSignalLike | undefined): Promise<void> {
    // An open transaction can no longer be committed.
    const last = this.#transactions?.isOpen === true ? this.abortTransaction() : this.flush();
    try {
      const inTime = within(this.#cluster.world, last, timeoutMs, 'closing the producer');
      await orAborted(inTime, signal);
    } finally {
      await this.#push.stop();
      this.#accumulator.close();
      this.#sender.abandon(new ClosedError('the producer'));
      this.#cluster.pool.closeLane(this.#lane);
      this.#cluster.users.delete(this);
    }
  }

  #transactional(): Transactions {
    if (this.#transactions !== undefined) return this.#transactions;
    throw new UsageError('a producer needs a transactionalId for transactions');
  }

  async #settleCommit(): Promise<void> {
    // The callers of `send` get their own errors, and the transaction knows of all failures.
    await this.flush().catch(() => undefined);
  }

  async #settleAbort(): Promise<void> {
    const error = new ClientError('the transaction is aborted');
    this.#sender.beginAbort(error);
    this.#accumulator.rejectWaiting(error);
    try {
      await this.#settled();
    } finally {
      this.#sender.endAbort();
    }
    // The caller of `abortTransaction` knows that records failed.
    this.#failure = undefined;
  }

  async #settled(): Promise<void> {
    await this.#accumulator.whenAppended();
    const { incomplete } = this.#accumulator;
    await Promise.all(new Set([...incomplete].map((batch) => batch.delivery.promise)));
  }

  /** `placed` is called for records whose caller waits. */
  #waitFor(
    record: ProducerRecord,
    signal: AbortSignalLike | undefined,
    placed?: (delivery: Delivery, index: number) => void,
  ): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const leave = this.#accumulator.wait(record, placed !== undefined, {
      appended: (index) => {
        placed?.(this.#accumulator.lastDelivery, index);
        resolve();
      },
      failed: reject,
    });
    return orAborted(promise, signal, leave);
  }
}
