/**
 * The log `__cluster_metadata-0` on this node's disk. It appends batches and reports when they are
 * durable. The batches of one turn of the event loop are written and synced together; those that arrive
 * during a sync are part of the next one.
 *
 * Entries and leadership are handled in `quorum.ts`.
 * Spec: KIP-595, KIP-630; the files are those of any partition's log.
 */

import {
  DamagedLog,
  defaultLogConfig,
  describeDamage,
  describeOffsets,
  type EpochEnd,
  ErrorCode,
  Log,
  type LogOptions,
  NEVER,
} from '@odradek/log';
import { METADATA_TOPIC_UUID } from '@odradek/wire';
import {
  batchBaseOffset,
  batchLastOffset,
  batchMaxTimestamp,
  batchPositions,
  batchSize,
} from '@odradek/wire/records';
import type { World } from '@odradek/world';
import { AssertionError } from '@odradek/world/assert';
import { DamagedMetadata } from './damaged-metadata.ts';
import { CommittedMark } from './quorum/committed-mark.ts';

export const METADATA_LOG_NAME = '__cluster_metadata-0';

/** The number of bytes to read at once while loading; a batch may be larger. */
const READ_BYTES = 1024 * 1024;

const nothing: Buffer = Buffer.alloc(0);

export interface MetadataLogOptions {
  /** The log's own directory. */
  readonly directory: string;
  /** [metadata.log.segment.bytes] and [metadata.log.segment.ms] */
  readonly segmentBytes: number;
  readonly segmentMs: number;
  /** [internal.metadata.delete.delay.millis] */
  readonly fileDeleteDelayMs: number;
  readonly cleanShutdown: boolean;
}

export class MetadataLog {
  readonly #world: World;
  readonly #log: Log;
  /** Below it, what looks like a torn write after a crash is damage. */
  readonly #synced: CommittedMark;
  /** The leader epoch for new batches, set by raft. */
  epoch = 0;
  /** The timestamp of the newest batch; −1 if there is none. */
  lastTimestampMs = -1;
  /** The number of bytes read or appended since the log was opened. */
  bytesSeen = 0;
  #countedBefore = 0;
  /** Changes whenever records are removed from the end, so that others can get their offsets. */
  truncationCount = 0;
  #isFlushQueued = false;
  /** The start of the sync that is under way. */
  #syncStartMs: number | undefined;
  #failed = false;

  /** Called when everything below `endOffset` is durable. */
  onDurable: ((endOffset: number) => void) | undefined;
  /** Called when more appended records can be read. */
  get onWritten(): (() => void) | undefined {
    return this.#log.onWritten;
  }

  set onWritten(task: (() => void) | undefined) {
    this.#log.onWritten = task;
  }

  /** Called once, when the disk has failed. */
  onFailure: ((cause: unknown) => void) | undefined;

  constructor(world: World, options: MetadataLogOptions) {
    this.#world = world;
    this.#synced = new CommittedMark(world.disk, options.directory, 'synced-offset');
    this.#log = openWhole(world, {
      directory: options.directory,
      topic: '__cluster_metadata',
      partition: 0,
      topicId: METADATA_TOPIC_UUID,
      config: {
        ...defaultLogConfig,
        segmentBytes: options.segmentBytes,
        segmentMs: options.segmentMs,
        fileDeleteDelayMs: options.fileDeleteDelayMs,
        // Records are deleted only when snapshots cover them, not because of their age or size.
        retentionMs: NEVER,
        retentionBytes: -1,
        maxMessageBytes: options.segmentBytes,
      },
      recoveryPoint: options.cleanShutdown ? 0 : this.#synced.offset,
      logStartOffset: 0,
      cleanShutdown: options.cleanShutdown,
    });
  }

  /** Throws `DamagedMetadata` if the log and its snapshot end before what was synced. */
  checkEnd(snapshotOffset: number): void {
    const lost = {
      fromOffset: Math.max(this.endOffset, snapshotOffset),
      toOffset: this.#synced.offset,
    };
    if (lost.fromOffset >= lost.toOffset) return;
    const what = `${describeOffsets(lost)}: its last records are missing`;
    throw new DamagedMetadata(this.#log.directory, what);
  }

  /** Whether to wait when the disk is full, instead of failing. */
  set waitsForRoom(waitsForRoom: () => boolean) {
    this.#log.waitsForRoom = waitsForRoom;
  }

  get startOffset(): number {
    return this.#log.logStartOffset;
  }

  get endOffset(): number {
    return this.#log.endOffset;
  }

  get size(): number {
    return this.#log.size;
  }

  /** The epoch of the newest batch; 0 if there is none. */
  get lastEpoch(): number {
    return Math.max(0, this.#log.latestEpoch);
  }

  /** Records below this offset can be read. */
  get writtenEndOffset(): number {
    return this.#log.writtenEndOffset;
  }

  /** Records below this offset survive a power failure. */
  get durableEndOffset(): number {
    return this.#log.recoveryPoint;
  }

  /** For how long a sync has been under way; 0 if none is. */
  get syncingMs(): number {
    const startMs = this.#syncStartMs;
    return startMs === undefined ? 0 : this.#world.clock.monotonicMs() - startMs;
  }

  /** The end offset of `epoch`, or of the newest epoch before it. */
  endOfEpoch(epoch: number): EpochEnd {
    return this.#log.offsetForLeaderEpoch(epoch);
  }

  /** The epoch of the record at `offset`; −1 if it is not known. */
  epochOf(offset: number): number {
    return this.#log.epochs.epochOf(offset);
  }

  /** Appends one batch, whose buffer then belongs to the log. Returns a reason if it fails. */
  append(batch: Buffer): string | undefined {
    const result = this.#log.append(batch, { origin: 'coordinator', leaderEpoch: this.epoch });
    if (result.errorCode !== 0) return result.errorMessage ?? `error ${result.errorCode}`;
    this.#appended(batch, 0);
    return undefined;
  }

  /** Small writes are in the system's cache on return, and so survive the end of this process. */
  flushWrites(): void {
    this.#log.flushWrites();
  }

  /**
   * Appends batches from the leader of `epoch`, without an incomplete one at the end. The buffer then
   * belongs to the log. Returns a reason if it fails.
   */
  appendFromLeader(batches: Buffer, epoch: number): string | undefined {
    const before = this.endOffset;
    const result = this.#log.append(batches, { origin: 'replication', leaderEpoch: epoch });
    if (result.errorCode !== 0) return result.errorMessage ?? `error ${result.errorCode}`;
    if (this.endOffset === before) return undefined;
    for (const at of batchPositions(batches)) {
      if (batchLastOffset(batches, at) < this.endOffset) this.#appended(batches, at);
    }
    return undefined;
  }

  /** Complete batches from `offset` on, for other nodes; the first one may exceed `bytesMax`. */
  read(offset: number, bytesMax: number): Buffer {
    if (offset >= this.#log.writtenEndOffset) return nothing;
    const upTo = this.#log.writtenEndOffset;
    const { errorCode, records } = this.#log.read(offset, { bytesMax, upTo, minOneBatch: true });
    if (errorCode === ErrorCode.CORRUPT_MESSAGE) this.#fail(this.#cannotRead(offset, errorCode));
    else if (errorCode !== 0) throw this.#cannotRead(offset, errorCode);
    return records;
  }

  /** Removes all records from `offset` on. Durable when the promise resolves. */
  async truncateTo(offset: number, onSetAside?: (path: string) => void): Promise<void> {
    this.#synced.lowerTo(offset);
    this.truncationCount += 1;
    await this.#log.truncateTo(offset, onSetAside);
    this.truncationCount += 1;
  }

  /** Calls `take` for each batch with records between `offset` and `to`. Throws `DamagedMetadata`. */
  readBatches(
    offset: number,
    take: (buffer: Buffer, at: number) => void,
    to: number = this.endOffset,
  ): void {
    if (offset < this.startOffset) throw this.#missing(offset, this.startOffset);
    let at = offset;
    while (at < to) {
      const { errorCode, records } = this.#log.read(at, {
        bytesMax: READ_BYTES,
        upTo: to,
        minOneBatch: true,
      });
      if (errorCode !== 0 || records.length === 0) {
        throw this.#cannotRead(at, errorCode);
      }
      for (const position of batchPositions(records)) {
        const baseOffset = batchBaseOffset(records, position);
        if (baseOffset > at) throw this.#missing(at, baseOffset);
        this.lastTimestampMs = batchMaxTimestamp(records, position);
        this.#count(records, position);
        take(records, position);
        at = batchLastOffset(records, position) + 1;
      }
    }
  }

  /** Syncs the log at the end of the turn. */
  syncSoon(): void {
    if (this.#isFlushQueued) return;
    this.#isFlushQueued = true;
    this.#world.clock.atEndOfTurn(() => this.#flush());
  }

  /** Deletes all records because a newer snapshot replaces them. The next record gets `offset`. */
  async startAt(offset: number): Promise<void> {
    this.#synced.lowerTo(offset);
    this.truncationCount += 1;
    await this.#log.truncateFullyAndStartAt(offset);
    this.truncationCount += 1;
  }

  /** Records before `offset` are in a snapshot and may be deleted. */
  deleteBefore(offset: number): void {
    this.#log.deleteRecordsBefore(offset);
  }

  /** Damage does no harm before a snapshot at `offset`, which other nodes then get instead. */
  deleteDamageBefore(offset: number): void {
    if (!this.#log.integrity.isDamagedBefore(offset)) return;
    this.#world.mark?.('quorum: snapshot replaces damage');
    this.#world.report.warn('a snapshot replaces damaged records of the metadata log', { offset });
    this.deleteBefore(offset);
  }

  async close(options: { clean: boolean }): Promise<void> {
    this.#failed = true;
    this.#synced.close();
    await this.#log.close(options);
  }

  #appended(batches: Buffer, at: number): void {
    this.lastTimestampMs = batchMaxTimestamp(batches, at);
    this.#count(batches, at);
    this.syncSoon();
  }

  /** With several voters, a batch is appended first, and read once it is committed. */
  #count(batches: Buffer, at: number): void {
    if (batchBaseOffset(batches, at) < this.#countedBefore) return;
    this.#countedBefore = batchLastOffset(batches, at) + 1;
    this.bytesSeen += batchSize(batches, at);
  }

  #flush(): void {
    this.#isFlushQueued = false;
    if (this.#syncStartMs !== undefined || this.#failed) return;
    void this.#sync();
  }

  /** Repeats until everything is durable. */
  async #sync(): Promise<void> {
    try {
      while (!this.#failed && this.#log.recoveryPoint < this.#log.endOffset) {
        this.#syncStartMs = this.#world.clock.monotonicMs();
        this.#log.flushWrites();
        await this.#log.sync();
        if (!this.#failed) this.#synced.raiseTo(this.#log.recoveryPoint);
        this.onDurable?.(this.#log.recoveryPoint);
      }
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      this.#fail(error);
    } finally {
      this.#syncStartMs = undefined;
    }
  }

  #fail(cause: unknown): void {
    if (this.#failed) return;
    this.#failed = true;
    this.onFailure?.(cause);
  }

  #cannotRead(offset: number, code: number): Error {
    const damage = this.#log.integrity.damageFrom(offset);
    if (damage !== undefined)
      return new DamagedMetadata(this.#log.directory, describeDamage(damage));
    return new Error(`cannot read the metadata log at offset ${offset}: error ${code}`);
  }

  #missing(fromOffset: number, toOffset: number): Error {
    const what = `${describeOffsets({ fromOffset, toOffset })}: no segment and no snapshot has them`;
    return new DamagedMetadata(this.#log.directory, what);
  }
}

function openWhole(world: World, options: LogOptions): Log {
  try {
    return Log.open(world, { ...options, mustBeWhole: true });
  } catch (error) {
    if (!(error instanceof DamagedLog)) throw error;
    throw new DamagedMetadata(options.directory, describeDamage(error.damage));
  }
}
