/**
 * One partition's log: batches of records in the order of their offsets, in segments on a disk.
 *
 * An append gives offsets to records and queues their bytes; `flushWrites` hands them to the
 * operating system, and readers see what was written. Only methods that return a promise wait.
 *
 * It does not know of replicas: methods that need the high watermark take it as an argument.
 * Spec: Kafka's log; see FORMAT.md for the files.
 */

import type { RemotePartState } from '@odradek/wire/records';
import type { DiskError, Timer, World } from '@odradek/world';
import { Appender } from '../appender.ts';
import { Compactor } from '../compaction/compactor.ts';
import { Completeness } from '../completeness.ts';
import type { CleanupConfig, LogConfig } from '../config.ts';
import { Deletions } from '../deletions.ts';
import { Durability } from '../durability.ts';
import type { EpochEnd, LeaderEpochs } from '../epochs.ts';
import type { LogError } from '../errors.ts';
import { Integrity } from '../integrity/integrity.ts';
import type {
  AppendOptions,
  AppendResult,
  LocatedRecords,
  LogBounds,
  LogOptions,
  ReadOptions,
  ReadResult,
  TimestampOffset,
} from '../options.ts';
import type { ProducerSnapshots } from '../producer-snapshots.ts';
import type { Producers, VerificationGuard } from '../producers.ts';
import { LogReader } from '../reader.ts';
import { loadLog } from '../recovery.ts';
import { RemotePart } from '../remote-part.ts';
import type { RetainedSegment } from '../retention.ts';
import { writeSegmentList } from '../segment-list.ts';
import type { Segments } from '../segments.ts';
import { bytesFrom, setAside } from '../set-aside.ts';
import { findByTimestamp, findMaxTimestamp } from '../time-search.ts';
import type { AbortedTransaction } from '../transaction-index.ts';
import { WriteQueue } from '../write-queue.ts';
import { Removal } from './removal.ts';

const SYNC_RETRY_MS = 5000;

export class Log {
  readonly directory: string;
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string | undefined;
  readonly compactor: Compactor;
  readonly integrity: Integrity;
  readonly completeness: Completeness;
  readonly remote: RemotePart;
  readonly #world: World;
  readonly #segments: Segments;
  readonly #epochs: LeaderEpochs;
  readonly #producers: Producers;
  readonly #snapshots: ProducerSnapshots;
  readonly #queue: WriteQueue;
  readonly #reader: LogReader;
  readonly #durability: Durability;
  readonly #deletions: Deletions;
  readonly #bounds: LogBounds;
  readonly #appender: Appender;
  readonly #removal: Removal;
  #syncedMs: number;
  #isClosed = false;
  #syncRetry: Timer | undefined;
  #backgroundSync: 'none' | 'under way' | 'again' = 'none';
  #hasSyncFailed = false;
  /** Whether the log is as the last clean stop has left it, if its end is still `#endAsLeft`. */
  #isAsLeft: boolean;
  readonly #endAsLeft: number;

  private constructor(world: World, options: LogOptions) {
    const loaded = loadLog(world, options);
    this.directory = options.directory;
    this.topic = options.topic;
    this.partition = options.partition;
    this.topicId = options.topicId;
    this.#world = world;
    this.#segments = loaded.segments;
    this.#epochs = loaded.epochs;
    this.#producers = loaded.producers;
    this.#snapshots = loaded.snapshots;
    this.#bounds = { start: loaded.logStartOffset, end: loaded.endOffset, remoteStart: undefined };
    this.#syncedMs = world.clock.nowMs();
    this.#isAsLeft = options.cleanShutdown && !loaded.namesDiffer;
    this.#endAsLeft = loaded.endOffset;
    this.#queue = new WriteQueue(loaded.endOffset, options.config.flushMessages, world.clock);
    this.#queue.times = options.writeTimes;
    this.#queue.onShortage = ({ message }) => {
      const { topic, partition } = options;
      const fields = { topic, partition, reason: message };
      world.report.error(
        'out of disk space or file handles; new records are refused for now',
        fields,
      );
      this.onShortage?.();
    };
    this.#deletions = new Deletions(world);
    const parts = {
      disk: world.disk,
      directory: options.directory,
      bounds: this.#bounds,
      segments: this.#segments,
      epochs: this.#epochs,
      producers: this.#producers,
      snapshots: this.#snapshots,
      queue: this.#queue,
      onRoll: (): void => this.#onSegmentsChanged(),
    };
    this.#durability = new Durability({ ...parts, rolls: loaded.rolls }, loaded);
    this.#appender = new Appender(
      world,
      { ...parts, durability: this.#durability },
      options.config,
    );
    this.#reader = new LogReader(world, parts);
    const changed = {
      ...parts,
      reader: this.#reader,
      deletions: this.#deletions,
      durability: this.#durability,
      known: loaded.known,
      roll: (): void => void this.#appender.roll(this.#bounds.end),
      config: (): LogConfig => this.#appender.config,
    };
    this.compactor = new Compactor(world, changed, options.cleanedOffset ?? -1);
    this.integrity = new Integrity(world, { ...changed, compactor: this.compactor, log: this });
    this.completeness = new Completeness(world, changed);
    this.remote = new RemotePart(world, parts, loaded.snapshots.remote);
    this.#removal = new Removal(world, {
      ...changed,
      remote: this.remote,
      compactor: this.compactor,
      onStartDeleted: () => this.#onSegmentsChanged(),
      onRemoved: () => {
        this.#isAsLeft = false;
      },
    });
  }

  /** Reads what the directory holds, and repairs it after a crash. Throws a `DiskError`. */
  static open(world: World, options: LogOptions): Log {
    return new Log(world, options);
  }

  /** The first offset that may be read here. A tiered log has earlier ones in `remote`. */
  get logStartOffset(): number {
    return this.#bounds.start;
  }

  /** The offset that the next record gets. */
  get endOffset(): number {
    return this.#bounds.end;
  }

  /** Everything below is handed to the operating system, and survives the death of the process. */
  get writtenEndOffset(): number {
    return this.#queue.writtenEndOffset;
  }

  /** Everything below survives a loss of power. */
  get recoveryPoint(): number {
    return this.#durability.recoveryPoint;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Why the log takes no more appends. */
  get failure(): DiskError | undefined {
    return this.#queue.failure;
  }

  /** Called whenever `writtenEndOffset` has advanced, or a write has failed. */
  get onWritten(): (() => void) | undefined {
    return this.#queue.onWritten;
  }

  set onWritten(task: (() => void) | undefined) {
    this.#queue.onWritten = task;
  }

  /** Called when the disk is full and appended records must wait, perhaps for long. */
  onShortage: (() => void) | undefined;

  get config(): LogConfig {
    return this.#appender.config;
  }

  set config(config: LogConfig) {
    this.#appender.config = config;
    this.#queue.syncEvery = config.flushMessages;
  }

  /** Bytes of records in all segments. */
  get size(): number {
    return this.#segments.size;
  }

  get segmentCount(): number {
    return this.#segments.count;
  }

  get segments(): Segments {
    return this.#segments;
  }

  /** To be read only: the log changes them. */
  get producers(): Producers {
    return this.#producers;
  }

  get epochs(): LeaderEpochs {
    return this.#epochs;
  }

  /** −1 when no epoch is known. */
  get latestEpoch(): number {
    const { latestEpoch } = this.#epochs;
    return latestEpoch >= 0 ? latestEpoch : (this.remote.state?.epochs.at(-1)?.epoch ?? -1);
  }

  /**
   * Gives offsets to `records` and queues them, as they are: the buffer belongs to the log until
   * it is written. When it answers an error, nothing was appended, but the buffer may have changed.
   */
  append(records: Buffer, options: AppendOptions): AppendResult {
    try {
      return this.#appender.append(records, options);
    } catch (error) {
      // A new segment could not be created: the disk has failed, and the second try says so.
      this.#queue.failed(error);
      return this.#appender.append(records, options);
    }
  }

  /** Whether other nodes wait for writes: as followers of this replica, or as its leader. */
  set isReplicated(isReplicated: boolean) {
    this.#queue.isAwaited = isReplicated;
  }

  /** Whether to wait when the disk is full; by default, a log that is not replicated does. */
  set waitsForRoom(waitsForRoom: () => boolean) {
    this.#queue.waitsForRoom = waitsForRoom;
  }

  /** Begins to write what is queued: small writes are done on return, large ones later. */
  flushWrites(): void {
    this.#queue.flush();
  }

  /** Done when all that was appended is written, or the disk has failed. */
  written(): Promise<void> {
    return this.#queue.writtenTo(this.#bounds.end);
  }

  /**
   * Finds the records from `offset` on in the files. The caller reads them, and then calls `trim`.
   */
  locate(offset: number, options: ReadOptions): LocatedRecords {
    return this.#reader.locate(offset, options);
  }

  /** The located bytes, if they were written a moment ago and are still in memory. To be trimmed. */
  recentBytes(located: LocatedRecords, memory?: (size: number) => Buffer): Buffer | undefined {
    return this.#reader.recentBytes(located, memory);
  }

  /**
   * How many of the `size` bytes that were read at `located.position` are whole batches that the
   * reader may see. 0 with `firstBatchSize` set: read so many bytes, and trim again.
   */
  trim(located: LocatedRecords, buffer: Buffer, size: number): number {
    return this.#reader.trim(located, buffer, size);
  }

  /**
   * What `trim` would leave of the bytes, for a caller who does not read them; 0 where only reading
   * tells. More than `located.size` when the first batch is larger and has to be shown.
   */
  measure(located: LocatedRecords): number {
    return this.#reader.measure(located);
  }

  /** Reads at once into a new buffer, and checks every batch: for loading, not for fetching. */
  read(offset: number, options: ReadOptions): ReadResult {
    return this.#reader.readNow(this.locate(offset, { ...options, checksAll: true }));
  }

  /** How far records are decided: no open transaction, and none whose end is not yet replicated. */
  lastStableOffset(highWatermark: number): number {
    const unstable = this.#producers.transactions.firstUnstableOffset(highWatermark);
    if (unstable === undefined) return highWatermark;
    return Math.min(Math.max(unstable, this.#bounds.start), highWatermark);
  }

  /** The aborted transactions that touch the offsets from `from` up to `to`. */
  abortedTransactions(from: number, to: number): AbortedTransaction[] {
    return this.#reader.abortedTransactions(from, to);
  }

  /** The first record with this timestamp or a later one; `undefined` when there is none. */
  offsetForTimestamp(timestamp: number): TimestampOffset | undefined {
    return findByTimestamp(this.#segments, timestamp, this.#bounds.start);
  }

  /** The first record with the largest timestamp; `undefined` for an empty log. */
  maxTimestampOffset(): TimestampOffset | undefined {
    return findMaxTimestamp(this.#segments);
  }

  offsetForLeaderEpoch(epoch: number): EpochEnd {
    const epochs = epoch === this.#epochs.latestEpoch ? this.#epochs : this.remote.epochs;
    return epochs.endOf(epoch, this.#bounds.end);
  }

  /** Records that are appended from now on belong to `epoch`. */
  beginEpoch(epoch: number): void {
    this.#epochs.assign(epoch, this.#bounds.end);
  }

  /** Called before the coordinator is asked about a transaction; `append` takes the guard. */
  startTransactionVerification(
    producerId: number,
    batch: { sequence: number; epoch: number; supportsEpochBump: boolean },
  ): VerificationGuard | LogError {
    return this.#producers.startVerification(producerId, batch, this.#world.clock.nowMs());
  }

  /** Closes the files that nobody has written to or read from for a while. */
  closeIdleFile(idleMs: number): void {
    this.#segments.releaseIdle(this.#world.clock.nowMs());
    const { active } = this.#segments;
    if (!this.#queue.isIdle || this.#world.clock.nowMs() - active.usedMs < idleMs) return;
    active.closeFile();
  }

  /** Forgets producers that have been silent for too long. */
  forgetExpiredProducers(): void {
    this.#producers.forgetExpired(this.#world.clock.nowMs());
  }

  /** Begins a new segment, unless the active one is empty. */
  roll(): void {
    if (this.#segments.active.size > 0) this.#appender.roll(this.#bounds.end);
  }

  /** After a crash, a complete segment need not be scanned, and deleted ones are not missed. */
  #onSegmentsChanged(): void {
    this.#durability.namesDiffer = true;
    this.#isAsLeft = false;
    this.#world.clock.atEndOfTurn(() => this.#syncInBackground());
  }

  /** One at a time: a follower can roll hundreds of segments during a sync, and each list reads all. */
  #syncInBackground(): void {
    if (this.#isClosed) return;
    const isUnderWay = this.#backgroundSync !== 'none';
    this.#backgroundSync = isUnderWay ? 'again' : 'under way';
    if (isUnderWay) return;
    this.sync()
      .then(() => {
        if (!this.#isClosed) writeSegmentList(this.#world, this.directory, this.config);
        this.#hasSyncFailed = false;
      })
      .catch((error: unknown) => {
        // Only a small file could not be written, and the recovery point has stayed where it was.
        if (this.#queue.failure === undefined && this.#queue.waitsOut(error))
          this.#syncLater(error);
        else this.#queue.failed(error);
      })
      .finally(() => {
        const isWanted = this.#backgroundSync === 'again' && this.#queue.failure === undefined;
        this.#backgroundSync = 'none';
        if (isWanted) this.#syncInBackground();
      });
  }

  #syncLater({ message: reason }: DiskError): void {
    if (!this.#hasSyncFailed) {
      const { topic, partition } = this;
      const message = 'a log cannot be synced for lack of space or file handles; retrying';
      this.#world.report.warn(message, { topic, partition, reason });
    }
    this.#hasSyncFailed = true;
    this.#syncRetry ??= this.#world.clock.after(SYNC_RETRY_MS, () => {
      this.#syncRetry = undefined;
      this.#syncInBackground();
    });
  }

  /**
   * Records below `offset` may not be read any more; segments that hold nothing else are deleted.
   */
  deleteRecordsBefore(offset: number): void {
    this.#removal.deleteRecordsBefore(offset);
  }

  /** The records below `offset`, where a segment begins, are in remote storage. False if the log has changed. */
  async deleteLocalBefore(offset: number): Promise<boolean> {
    if (offset <= this.#bounds.start) return false;
    const state = this.remote.stateAt(offset);
    const isSaved = await this.remote.replaceInBackground(state, () => !this.#isClosed);
    if (isSaved) this.#removal.deleteLocalBefore(offset);
    return isSaved;
  }

  /** Not at the same time as `deleteLocalBefore`. */
  async saveRemoteStart(): Promise<void> {
    const { state } = this.remote;
    if (state !== undefined) await this.remote.replaceInBackground(state, () => !this.#isClosed);
  }

  /** Empties the local log, which goes on after these remote records. Done when `truncateTo` would be. */
  startAfterRemote(state: RemotePartState): Promise<void> {
    return this.#removal.startAfterRemote(state);
  }

  /** For a copy of `source` that has reached its local start. */
  startLike(source: Log): void {
    this.remote.replace(source.remote.state);
    this.#removal.deleteLocalBefore(source.logStartOffset);
  }

  /** Deletes the segments that are beyond the topic's retention. Answers how many were local. */
  applyRetention(
    highWatermark: number,
    config: CleanupConfig = this.config,
    remote?: readonly RetainedSegment[],
  ): number {
    return this.#removal.applyRetention(
      highWatermark,
      config,
      remote ?? this.remote.summaryFrom(0),
    );
  }

  hasExpiredSegments(highWatermark: number, remote?: readonly RetainedSegment[]): boolean {
    return (
      this.#removal.countExpired(highWatermark, this.config, remote ?? this.remote.summaryFrom(0)) >
      0
    );
  }

  /**
   * Removes all records from `offset` on. The log is truncated on return, unless a write is under
   * way; it is durably so when the promise resolves, and nothing may be appended before. With
   * `onSetAside` the removed records are kept (`set-aside.ts`), or else nothing is removed.
   */
  truncateTo(offset: number, onSetAside?: (path: string) => void): void | Promise<void> {
    return this.#removal.truncateTo(offset, () =>
      onSetAside?.(setAside(this.#world, this, bytesFrom(this.#segments, offset))),
    );
  }

  /** Empties the log; the next record gets `offset`. Done when `truncateTo` would be. */
  truncateFullyAndStartAt(offset: number, logStartOffset: number = offset): Promise<void> {
    return this.#removal.truncateFullyAndStartAt(offset, logStartOffset);
  }

  /** Empties the log at its start offset, and keeps its segments (`set-aside.ts`). */
  setAllAside(onSetAside: (path: string) => void): Promise<void> {
    const { start } = this.#bounds;
    this.compactor.abort();
    return this.#removal.truncateFullyAndStartAt(start, start, () =>
      onSetAside(setAside(this.#world, this, bytesFrom(this.#segments, -1))),
    );
  }

  /** How often the log was emptied since it was opened. */
  get emptiedCount(): number {
    return this.#removal.emptiedCount;
  }

  /** Whether records have not been synced for `flush.ms`. */
  isSyncDue(nowMs: number): boolean {
    if (this.#durability.recoveryPoint >= this.#bounds.end) return false;
    return nowMs - this.#syncedMs >= this.#appender.config.flushMs;
  }

  /**
   * Makes all that was appended durable, and moves the recovery point. Rejects with a `DiskError`.
   */
  async sync(): Promise<void> {
    this.#syncedMs = this.#world.clock.nowMs();
    await this.written();
    if (this.#queue.failure !== undefined) throw this.#queue.failure;
    await this.#durability.sync();
  }

  /** Whether it can be closed cleanly without a sync. */
  get isSynced(): boolean {
    const { end } = this.#bounds;
    return this.#durability.recoveryPoint >= end && !this.#epochs.isBehind(end);
  }

  /**
   * With `clean`, the next start need not read any record. What that takes is synced here, unless
   * the owner syncs many logs at once (`syncedByOwner`).
   */
  async close(options: {
    clean: boolean;
    syncedByOwner?: boolean;
    brokerEpoch?: number;
  }): Promise<void> {
    this.#isClosed = true;
    this.#syncRetry?.cancel();
    this.compactor.abort();
    await this.compactor.settled();
    this.#queue.giveUpWaiting();
    await this.#queue.settled();
    try {
      this.#deletions.finish();
      if (options.clean && this.#queue.failure === undefined) {
        const hasChanged = !this.#isAsLeft || this.#bounds.end !== this.#endAsLeft;
        this.remote.save();
        if (hasChanged) this.#leaveInOrder();
        if (options.syncedByOwner === true) this.#durability.writeAll();
        else if (this.#bounds.end > 0) await this.sync();
        const mayHaveGaps = this.config.cleanupCompact && this.segmentCount > 1;
        if (mayHaveGaps || (hasChanged && this.size > 0))
          writeSegmentList(this.#world, this.directory, this.config, {
            stopEpoch: options.brokerEpoch,
          });
      }
    } finally {
      await this.#durability.settled();
      for (const segment of this.#segments.all) segment.closeFile();
    }
  }

  /** Writes what the next start would otherwise have to read from the records. */
  #leaveInOrder(): void {
    // An empty log leaves nothing to be found.
    if (this.#bounds.end > this.#bounds.start) this.#snapshots.take(this.#producers);
    this.#segments.active.seal();
    this.#segments.active.writeIndexes({ create: this.#segments.active.size > 0 });
  }
}
