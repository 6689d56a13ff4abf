/**
 * The consumer's public interface: an endless sequence of records, or of blocks of records, from
 * assigned partitions.
 *
 * `reader.ts` produces the blocks.
 */

import type { AbortSignalLike } from '@odradek/world';
import * as shapes from '../arguments/shapes.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { Coordinators } from '../cluster/coordinators.ts';
import { type TopicPartition } from '../cluster/topic-partition.ts';
import { ClosedError, UsageError } from '../errors/errors.ts';
import type { ConsumerMetrics } from '../metrics/consumer-counters.ts';
import type { CommittedOffset, OffsetToCommit } from '../offsets/committed.ts';
import { type FoundOffset, SpecialTime } from '../offsets/find-offsets.ts';
import type { GroupMembership } from '../offsets/transactional-offsets.ts';
import { consumerReadings } from '../telemetry/readings.ts';
import { orAborted, throwIfAborted, type WaitOptions } from '../waiting/abort.ts';
import { BATCH_RECORDS_MAX, convertBatch, finishBatch } from './batches.ts';
import type { RecordBlock } from './block.ts';
import { ConsumerOffsets } from './consumer-offsets.ts';
import type { GroupLeadership } from './group/participant.ts';
import { ConsumerLanes } from './lanes.ts';
import { type ConsumerOptions, type ConsumerSettings, consumerSettings } from './options.ts';
import type { AssignedPartition } from './partition.ts';
import { isCalledByStream } from './read-ahead.ts';
import { Reader, type TakenBlock, type Unfinished } from './reader.ts';
import type { ReadRecord, RecordConverter } from './record.ts';
import { type Pace, RecordStream } from './record-stream.ts';
import { type RecordSink, type WriteOptions, writeBatches } from './sink.ts';
import { type Steering, steer } from './steering.ts';
import { topicsOrPattern } from './topic-pattern.ts';
import { readerWait, waitOf } from './waits.ts';

/** An aborted signal ends the iteration, which throws the signal's reason. */
export type ReadOptions = WaitOptions;

export interface BatchOptions extends ReadOptions {
  /** The maximum number of records in a batch; 500 by default. */
  readonly recordsMax?: number | undefined;
}

const batchOptions = shapes.fields({
  signal: shapes.signal,
  recordsMax: shapes.optional(shapes.count),
});

/**
 * Reads records from topics.
 *
 * ```ts
 * await using consumer = client.consumer({ groupId: 'billing', topics: ['orders'] });
 * for await (const record of consumer) {
 *   console.log(record.offset, record.value?.toString());
 * }
 * ```
 *
 * A record counts as processed when the next one is requested, and only processed records are
 * committed automatically. If the loop ends early, by an error or by `break`, its last record is
 * not processed: in a group, the next loop starts with it, unless you call `commit` or `seek` before.
 */
export class Consumer<Key = Buffer, Value = Buffer>
  implements AsyncIterable<ReadRecord<Key, Value>>
{
  readonly #cluster: Cluster;
  readonly #settings: ConsumerSettings;
  readonly #lanes: ConsumerLanes;
  readonly #reader: Reader;
  readonly #offsets: ConsumerOffsets;
  readonly #convert: RecordConverter<Key, Value>;
  #isReading = false;
  /** The result of the last `poll`, which is processed when more is requested. */
  #polled: readonly TakenBlock[] = [];
  #closing: Promise<void> | undefined;

  /** `convert` converts records before they are returned. */
  constructor(cluster: Cluster, options: ConsumerOptions, convert: RecordConverter<Key, Value>) {
    this.#cluster = cluster;
    this.#convert = convert;
    const coordinators = new Coordinators(cluster);
    this.#settings = consumerSettings(options, cluster.settings);
    this.#lanes = new ConsumerLanes(cluster, (brokers) =>
      consumerReadings(this.metrics(), brokers),
    );
    this.#reader = new Reader(cluster, coordinators, this.#settings, this.#lanes);
    this.#offsets = new ConsumerOffsets(
      cluster,
      coordinators,
      this.#settings,
      this.#lanes.group,
      this.#reader,
    );
    if (options.topics !== undefined) this.subscribe(options.topics);
    cluster.users.add(this);
  }

  /** Reads all partitions of these topics, or with a `groupId` those that the group assigns. */
  subscribe(topics: string | readonly string[] | RegExp): void {
    shapes.check(topics, topicsOrPattern, 'topics');
    this.#checkOpen();
    this.#reader.subscribe(topics);
  }

  /** Reads exactly these partitions, without joining the group. */
  async assign(partitions: readonly TopicPartition[], options: WaitOptions = {}): Promise<void> {
    shapes.check(partitions, shapes.partitions, 'partitions');
    shapes.check(options, shapes.waitOptions, 'options');
    this.#checkOpen();
    throwIfAborted(options.signal);
    await orAborted(this.#reader.assign(partitions), options.signal);
  }

  /** The partitions that are currently read. */
  get assignment(): readonly TopicPartition[] {
    return this.#reader.assignment.list();
  }

  [Symbol.asyncIterator](): AsyncGenerator<ReadRecord<Key, Value>, void, undefined> {
    return this.records();
  }

  /** All records, in order for each partition. Ends when the consumer is closed. */
  records(options: ReadOptions = {}): AsyncGenerator<ReadRecord<Key, Value>, void, undefined> {
    shapes.check(options, shapes.waitOptions, 'options');
    const records = this.#stream(options.signal, this.#unfinished, () => this.#beginLoop());
    return this.#convert(records, (record) => {
      this.#reader.assignment.find(record)?.stepBack(record.offset);
    });
  }

  /**
   * Arrays of the records that have arrived, of any partitions. A batch is processed as a whole,
   * when the next one is requested. If the loop ends before, the next loop starts with it.
   *
   * ```ts
   * for await (const batch of consumer.batches({ recordsMax: 100 })) await insertAll(batch);
   * ```
   */
  async *batches(
    options: BatchOptions = {},
  ): AsyncGenerator<ReadRecord<Key, Value>[], void, undefined> {
    shapes.check(options, batchOptions, 'options');
    const { signal, recordsMax = BATCH_RECORDS_MAX } = options;
    const { assignment } = this.#reader;
    const pace = this.#beginLoop();
    const stream = this.#stream(signal, 'repeat', () => 'ahead');
    for await (const first of stream) {
      const taken = [first];
      stream.takeMore(taken, recordsMax);
      const { records, failure } = await convertBatch(taken, this.#convert, assignment);
      if (this.#closing !== undefined) return;
      throwIfAborted(signal);
      if (records.length > 0) yield records;
      if (pace === 'one by one') finishBatch(taken, assignment);
      if (failure !== undefined) throw failure.error;
    }
  }

  /**
   * Writes all records to a writable stream. A record is processed only after the stream has
   * confirmed its write. Resolves when the consumer is closed, and leaves the stream open.
   *
   * ```ts
   * await consumer.writeTo(file, { chunkOf: ({ value }) => `${value}\n` });
   * ```
   */
  async writeTo(
    sink: RecordSink,
    options: WriteOptions<ReadRecord<Key, Value>> = {},
  ): Promise<void> {
    await writeBatches((reading) => this.batches(reading), sink, options);
  }

  /**
   * Blocks of records of one partition each: the fastest way to read. A block is processed as a
   * whole.
   *
   * ```ts
   * for await (const block of consumer.blocks()) {
   *   block.forEach((record) => sum(record.value));
   * }
   * ```
   */
  async *blocks(options: ReadOptions = {}): AsyncGenerator<RecordBlock, void, undefined> {
    shapes.check(options, shapes.waitOptions, 'options');
    const pace = this.#beginLoop();
    try {
      for (;;) {
        const reading = await this.#next(Number.POSITIVE_INFINITY, options.signal);
        if (reading === undefined) return;
        this.#reader.markReturned(reading);
        yield reading.block;
        if (pace === 'one by one') reading.partition.markProcessed();
      }
    } finally {
      this.#endLoop(this.#unfinished);
    }
  }

  /**
   * Returns a block, or the rest of it from an offset on, to the consumer, which will return it
   * again without a new fetch. Does nothing if the position or the assignment has changed since.
   */
  putBack(block: RecordBlock, from?: number): void {
    shapes.check(block, shapes.kindOf('a block of this consumer', 'from', 'cursor'), 'block');
    const offset = from === undefined ? block.offset : from;
    shapes.check(offset, shapes.index, 'offset');
    const partition = this.#reader.assignment.find(block);
    if (partition === undefined || partition.position !== block.nextOffset) return;
    partition.putBack(block.from(offset));
    partition.advance(offset, -1);
    if (partition.processed > offset) partition.markProcessed();
    this.#reader.changed();
  }

  /**
   * Returns at most one block of each partition. Waits up to `timeoutMs` for the first. The blocks
   * are processed when you request more, so use `putBack` or `seek` for those that failed.
   */
  async poll(options: ReadOptions & { timeoutMs: number }): Promise<readonly RecordBlock[]> {
    shapes.check(options, shapes.pollOptions, 'options');
    this.#begin();
    const { clock } = this.#cluster.world;
    try {
      const first = await this.#next(clock.monotonicMs() + options.timeoutMs, options.signal);
      if (first === undefined) return [];
      this.#polled = [first, ...this.#reader.takeBeside(first)];
      for (const reading of this.#polled) this.#reader.markReturned(reading);
      return this.#polled.map(({ block }) => block);
    } finally {
      this.#isReading = false;
    }
  }

  /** The offset after the records returned so far; undefined while it is being looked up. */
  position(partition: TopicPartition): number | undefined {
    const { position } = this.#assigned(partition);
    return position < 0 ? undefined : position;
  }

  /** Whether the partition is currently assigned. */
  isAssigned(partition: TopicPartition): boolean {
    return this.#find(partition) !== undefined;
  }

  /** The last committed offset that the consumer knows, without a request; else undefined. */
  lastCommitted(partition: TopicPartition): number | undefined {
    const { committed } = this.#assigned(partition);
    return committed < 0 ? undefined : committed;
  }

  /**
   * The number of committed records after the position, as of the last fetch; undefined before
   * that. With `read_committed`, it counts up to the first open transaction.
   */
  lag(partition: TopicPartition): number | undefined {
    const { position, readableEnd } = this.#assigned(partition);
    return position < 0 || readableEnd < 0 ? undefined : Math.max(0, readableEnd - position);
  }

  /** Whether records wait behind an open transaction, which `lag` leaves out under `read_committed`. */
  waitsForTransaction(partition: TopicPartition): boolean {
    const { highWatermark, readableEnd } = this.#assigned(partition);
    return readableEnd >= 0 && readableEnd < highWatermark;
  }

  /**
   * How old `lag` is: the time since the last successful fetch was sent. Infinite while the partition
   * is not fetched, as when it is paused or has no leader.
   */
  lagAgeMs(partition: TopicPartition): number {
    return this.#reader.lagAgeMs(this.#assigned(partition));
  }

  /** The current metrics, including what the consumer is waiting for. This is a cheap call. */
  metrics(): ConsumerMetrics {
    const { assignment, counters, isMember } = this.#reader;
    const partitions = Array.from(assignment, (each) => ({
      topic: each.topic,
      partition: each.partition,
      position: this.position(each),
      lag: this.lag(each),
      bufferedBytes: each.bufferedBytes,
      waitsFor: waitOf(each, this.#cluster, this.#lanes.fetch),
    }));
    const lags = partitions.flatMap(({ lag }) => lag ?? []);
    const waits = partitions.map(({ waitsFor }) => waitsFor);
    return {
      ...counters.metrics(),
      ...this.#lanes.metrics(),
      waitsFor: readerWait(waits, { isAsking: counters.isWaiting, isMember }),
      lagMax: lags.length === 0 ? undefined : Math.max(...lags),
      bufferedBytes: assignment.bufferedBytes,
      bufferBytesMax: this.#settings.bufferBytesMax,
      partitions,
    };
  }

  /** Continues at this offset. */
  seek(partition: TopicPartition, offset: number): void {
    shapes.check(offset, shapes.index, 'offset');
    this.#assigned(partition).seek(offset);
    this.#reader.changed();
  }

  /**
   * Continues at the first record. By default it applies to all assigned partitions; while there are
   * none yet, to those that are assigned next. So do the other seeks, `pause` and `resume`.
   */
  seekToBeginning(partitions?: readonly TopicPartition[]): void {
    this.#steer(partitions, { target: 'earliest' });
  }

  /** Continues after the last record. */
  seekToEnd(partitions?: readonly TopicPartition[]): void {
    this.#steer(partitions, { target: 'latest' });
  }

  /** Continues at the first record with this or a later timestamp. */
  seekToTime(timestamp: number, partitions?: readonly TopicPartition[]): void {
    shapes.check(timestamp, shapes.moment, 'timestamp');
    this.#steer(partitions, { target: Math.floor(timestamp) });
  }

  /**
   * Returns no records of these partitions until they are resumed, or revoked and assigned again.
   * The consumer stays in its group.
   */
  pause(partitions?: readonly TopicPartition[]): void {
    this.#steer(partitions, { isPaused: true });
  }

  resume(partitions?: readonly TopicPartition[]): void {
    this.#steer(partitions, { isPaused: false });
  }

  /** Commits these offsets, or by default all records returned so far, including the last. */
  commit(offsets?: readonly OffsetToCommit[], options: WaitOptions = {}): Promise<void> {
    return this.#offsets.commit(offsets, options);
  }

  /**
   * The group membership, which a transactional producer needs to commit this consumer's offsets.
   * Throws while there is none.
   */
  get membership(): GroupMembership {
    return this.#offsets.membership;
  }

  /**
   * The time since the coordinator last renewed the session; infinite without one. Beyond the
   * session timeout, other members may have this consumer's partitions.
   */
  get sessionAgeMs(): number {
    return this.#reader.sessionAgeMs;
  }

  /** The group's leader and assignor; empty without a group, or if not known. */
  get leadership(): GroupLeadership {
    return this.#reader.leadership;
  }

  /**
   * Whether the consumer needs another call soon, because of a rebalance, an error or a due commit.
   * Check it between records if processing a block takes long.
   */
  get isReaderWanted(): boolean {
    return this.#reader.hasDueWork;
  }

  /** Restarts `pollIntervalMsMax`, to show that the application is still busy with records. */
  keepAlive(): void {
    this.#reader.keepAlive();
  }

  /** The group's committed offsets of these partitions; those without one are left out. */
  committed(
    partitions: readonly TopicPartition[] = this.assignment,
    options: WaitOptions = {},
  ): Promise<readonly CommittedOffset[]> {
    return this.#offsets.committed(partitions, options);
  }

  /**
   * The first record of each partition with this or a later timestamp; `offset` is -1 if there is
   * none.
   */
  offsetsForTimes(
    questions: readonly (TopicPartition & { readonly timestamp: number })[],
    options: WaitOptions = {},
  ): Promise<readonly FoundOffset[]> {
    return this.#offsets.find(questions, options);
  }

  /** The offset of the first record. */
  beginningOffsets(
    partitions: readonly TopicPartition[],
    options: WaitOptions = {},
  ): Promise<readonly FoundOffset[]> {
    return this.#offsets.findAll(partitions, SpecialTime.earliest, options);
  }

  /** The offset after the last record that this consumer's isolation level can read. */
  endOffsets(
    partitions: readonly TopicPartition[],
    options: WaitOptions = {},
  ): Promise<readonly FoundOffset[]> {
    return this.#offsets.findAll(partitions, SpecialTime.latest, options);
  }

  /**
   * Ends the loop, commits processed records if automatic commits are on, and leaves the group. An
   * aborted signal skips the wait for that.
   */
  async close(options: WaitOptions = {}): Promise<void> {
    shapes.check(options, shapes.waitOptions, 'options');
    this.#closing ??= this.#close();
    return orAborted(this.#closing, options.signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    await this.#reader.stop();
    try {
      await this.#lanes.close(() => this.#reader.close());
    } finally {
      this.#cluster.users.delete(this);
    }
  }

  #steer(partitions: readonly TopicPartition[] | undefined, steering: Steering): void {
    if (partitions === undefined) this.#reader.steerAll(steering);
    else {
      shapes.check(partitions, shapes.partitions, 'partitions');
      // If one is not assigned, the call changes none.
      for (const each of partitions.map((one) => this.#assigned(one))) steer(each, steering);
    }
    if (steering.isPaused !== true) this.#reader.changed();
  }

  #assigned(partition: TopicPartition): AssignedPartition {
    const found = this.#find(partition);
    if (found !== undefined) return found;
    throw new UsageError(
      `${partition.topic}-${partition.partition} is not assigned: call assign first, or wait for onAssigned`,
    );
  }

  /** The shape is only checked after a miss, since some callers ask for each record. */
  #find(partition: TopicPartition): AssignedPartition | undefined {
    const found =
      typeof partition?.topic === 'string' && typeof partition.partition === 'number'
        ? this.#reader.assignment.find(partition)
        : undefined;
    if (found === undefined) shapes.check(partition, shapes.partition, 'partition');
    return found;
  }

  #begin(): void {
    this.#checkOpen();
    if (this.#isReading) throw new UsageError('a consumer has one reader at a time');
    if (this.#reader.subscription.type === 'nothing') {
      throw new UsageError('nothing to read: subscribe or assign first');
    }
    this.#isReading = true;
    for (const { partition } of this.#polled) partition.markProcessed();
    this.#polled = [];
  }

  #beginLoop(): Pace {
    this.#begin();
    const { autoCommit, groupId = '' } = this.#settings;
    if (!autoCommit || !isCalledByStream()) return 'one by one';
    this.#cluster.world.report.warn(
      'a stream reads ahead of what is handled, so its records are not committed automatically',
      {
        group: groupId,
        advice:
          'Use consumer.writeTo(stream) or consumer.batches(), or set autoCommit: false and commit yourself.',
      },
    );
    return 'ahead';
  }

  #endLoop(unfinished: Unfinished): void {
    this.#isReading = false;
    this.#reader.leave(unfinished);
  }

  /** Without a group nothing is committed, and there is no `commit` to move on after a `break`. */
  get #unfinished(): Unfinished {
    return this.#settings.groupId === undefined ? 'pass' : 'repeat';
  }

  #stream(
    signal: AbortSignalLike | undefined,
    unfinished: Unfinished,
    begin: () => Pace,
  ): RecordStream {
    return new RecordStream(this.#reader, {
      signal,
      begin,
      next: () => this.#next(Number.POSITIVE_INFINITY, signal),
      doDueWork: () => this.#unlessClosed(() => this.#reader.doDueWork(signal)),
      end: () => this.#endLoop(unfinished),
    });
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw new ClosedError('the consumer');
  }

  async #next(untilMs: number, signal?: AbortSignalLike): Promise<TakenBlock | undefined> {
    let reading: TakenBlock | undefined;
    await this.#unlessClosed(async () => {
      reading = await this.#reader.next(untilMs, signal);
    });
    return reading;
  }

  /** Returns false, and does not throw, if the consumer was closed in the meantime. */
  async #unlessClosed(task: () => Promise<void>): Promise<boolean> {
    try {
      await task();
      return this.#closing === undefined;
    } catch (error) {
      if (this.#closing !== undefined && error instanceof ClosedError) return false;
      throw error;
    }
  }
}
