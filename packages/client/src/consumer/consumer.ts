/**
 * The consumer's public interface: an endless sequence of records, or of blocks of records, from
 * assigned partitions.
 *
 * `reader.ts` produces the blocks.
 */
import type { AbortSignalLike } from '@odradek/world';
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
import type { RecordBlock } from './block.ts';
import { ConsumerOffsets } from './consumer-offsets.ts';
import type { GroupLeadership } from './group/participant.ts';
import { ConsumerLanes } from './lanes.ts';
import { type ConsumerOptions, type ConsumerSettings, consumerSettings } from './options.ts';
import type { AssignedPartition } from './partition.ts';
import { Reader, type TakenBlock } from './reader.ts';
import type { ReadRecord, RecordConverter } from './record.ts';
import { RecordStream } from './record-stream.ts';
import { readerWait, waitOf } from './waits.ts';

/** An aborted signal ends the iteration, which throws the signal's reason. */
export type ReadOptions = WaitOptions;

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
 * committed automatically. If you leave the loop early, its last record is not processed; `commit`
 * includes it.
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
    this.#checkOpen();
    this.#reader.subscribe(topics);
  }

  /** Reads exactly these partitions, without joining the group. */
  async assign(partitions: readonly TopicPartition[], options: WaitOptions = {}): Promise<void> {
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
    const { signal } = options;
    const records = new RecordStream(this.#reader, {
      begin: () => this.#begin(),
      next: () => this.#next(Number.POSITIVE_INFINITY, signal),
      doDueWork: () => this.#unlessClosed(() => this.#reader.doDueWork(signal)),
      end: () => {
        this.#isReading = false;
      },
    });
    return this.#convert(records, this);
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
    this.#begin();
    try {
      for (;;) {
        const reading = await this.#next(Number.POSITIVE_INFINITY, options.signal);
        if (reading === undefined) return;
        this.#reader.markReturned(reading);
        yield reading.block;
      }
    } finally {
      this.#isReading = false;
    }
  }

  /**
   * Returns a block, or the rest of it from an offset on, to the consumer, which will return it
   * again without a new fetch. Does nothing if the position or the assignment has changed since.
   */
  putBack(block: RecordBlock, offset: number = block.offset): void {
    const partition = this.#reader.assignment.find(block);
    if (partition === undefined || partition.position !== block.nextOffset) return;
    partition.putBack(block.from(offset));
    partition.advance(offset, -1);
    this.#reader.changed();
  }

  /** Returns at most one block of each partition. Waits up to `timeoutMs` for the first. */
  async poll(options: ReadOptions & { timeoutMs: number }): Promise<readonly RecordBlock[]> {
    this.#begin();
    const blocks: RecordBlock[] = [];
    const { clock } = this.#cluster.world;
    try {
      let untilMs = clock.monotonicMs() + options.timeoutMs;
      for (;;) {
        const reading = await this.#next(untilMs, options.signal);
        if (reading === undefined) return blocks;
        this.#reader.markReturned(reading);
        blocks.push(reading.block);
        if (blocks.length >= this.#reader.assignment.size) return blocks;
        untilMs = 0;
      }
    } finally {
      this.#isReading = false;
    }
  }

  /** The offset of the next record to return; undefined while it is being looked up. */
  position(partition: TopicPartition): number | undefined {
    const { position } = this.#assigned(partition);
    return position < 0 ? undefined : position;
  }

  /** Whether the partition is currently assigned. */
  isAssigned(partition: TopicPartition): boolean {
    return this.#reader.assignment.find(partition) !== undefined;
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
    if (!Number.isSafeInteger(offset) || offset < 0)
      throw new UsageError(`invalid offset: ${offset}`);
    this.#assigned(partition).seek(offset);
    this.#reader.changed();
  }

  /** Continues at the first record; for all assigned partitions by default. */
  seekToBeginning(partitions: readonly TopicPartition[] = this.assignment): void {
    for (const each of partitions) this.#assigned(each).lookUp('earliest');
    this.#reader.changed();
  }

  /** Continues after the last record; for all assigned partitions by default. */
  seekToEnd(partitions: readonly TopicPartition[] = this.assignment): void {
    for (const each of partitions) this.#assigned(each).lookUp('latest');
    this.#reader.changed();
  }

  /** Continues at the first record with this or a later timestamp. */
  seekToTime(timestamp: number, partitions: readonly TopicPartition[] = this.assignment): void {
    for (const each of partitions) this.#assigned(each).lookUp(timestamp);
    this.#reader.changed();
  }

  /**
   * Returns no records of these partitions until they are resumed. The consumer stays in its group.
   */
  pause(partitions: readonly TopicPartition[] = this.assignment): void {
    for (const each of partitions) this.#assigned(each).isPaused = true;
  }

  resume(partitions: readonly TopicPartition[] = this.assignment): void {
    for (const each of partitions) this.#assigned(each).isPaused = false;
    this.#reader.changed();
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
   * Commits processed records, if automatic commits are on, and leaves the group. An aborted signal
   * skips the wait for that.
   */
  close({ signal }: WaitOptions = {}): Promise<void> {
    this.#closing ??= this.#close();
    return orAborted(this.#closing, signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    try {
      await this.#lanes.close(() => this.#reader.close());
    } finally {
      this.#cluster.users.delete(this);
    }
  }

  #assigned(partition: TopicPartition): AssignedPartition {
    const found = this.#reader.assignment.find(partition);
    if (found !== undefined) return found;
    throw new UsageError(`${partition.topic}-${partition.partition} is not assigned`);
  }

  #begin(): void {
    this.#checkOpen();
    if (this.#isReading) throw new UsageError('a consumer has one reader at a time');
    if (this.#reader.subscription.type === 'nothing') {
      throw new UsageError('nothing to read: subscribe or assign first');
    }
    this.#isReading = true;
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

  /** Returns false instead of throwing if the consumer was closed in the meantime. */
  async #unlessClosed(task: () => Promise<void>): Promise<boolean> {
    try {
      await task();
      return true;
    } catch (error) {
      if (this.#closing !== undefined && error instanceof ClosedError) return false;
      throw error;
    }
  }
}
