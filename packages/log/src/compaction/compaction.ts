/**
 * One compaction of one log: 1. the keys of the dirty part are put into a table with their last
 * offsets, as many as fit · 2. the segments up to there are copied, group by group, without the
 * records that are outdated by the table · 3. each copy replaces its group.
 *
 * Meanwhile the log is read and appended to. A truncation, or a deletion of segments, aborts the
 * compaction first, and an unfinished copy is removed. `bounds.ts` decides when a compaction is
 * due, `filter.ts` what remains of a batch.
 * Spec: Kafka's log compaction; KIP-98, KIP-534.
 */
import {
  batchBaseOffset,
  batchLastOffset,
  batchMagic,
  batchSize,
  CompressionError,
  CURRENT_MAGIC,
  isControlBatch,
  laidOut,
  RecordsError,
  RecordsFault,
  readLegacyRecords,
} from '@odradek/wire/records';
import { indexedBatch } from '../batch-search.ts';
import { isIntact, lastOffsetOf } from '../batches/batch-walk.ts';
import { segmentOptions } from '../recovery.ts';
import { Segment } from '../segment.ts';
import { Segments } from '../segments.ts';
import type { AbortedTransaction } from '../transaction-index.ts';
import { Chunks } from './chunks.ts';
import { CleanedSegment } from './cleaned-segment.ts';
import { DirtyOffsets } from './dirty-offsets.ts';
import { BatchFilter } from './filter.ts';
import { type GroupedSegment, groupSegments } from './groups.ts';
import { KeyOffsets, STAGED_MAX } from './key-offsets.ts';
import type { CompactionResult, CompactionStats } from './options.ts';
import { PlainRecords } from './plain-records.ts';
import { Slices } from './slices.ts';
import type { BeginCompaction, CompactionOwner, CompactionTask, CompactionWorld } from './task.ts';
import { PassedTransactions } from './transactions.ts';

interface Grouped extends GroupedSegment {
  readonly segment: Segment;
}

/** The share of the memory that is used to remember which records are outdated. */
const DIRTY_SHARE = 1 / 32;
/** Entries of the table that are moved before the clock is looked at again. */
const GROWTH_STEP = 2048;

/** The compaction was aborted. */
class Aborted extends Error {}

/** A base offset is damaged. */
class OutOfOrder extends Error {}

export const compactHere: BeginCompaction = (world, task, owner) => {
  const compaction = new Compaction(world, task, owner);
  return { ended: compaction.run(), abort: () => compaction.abort() };
};

class Compaction {
  readonly #world: CompactionWorld;
  readonly #task: CompactionTask;
  readonly #owner: CompactionOwner;
  /** It opens the files itself: the log may close its own when no reader uses them. */
  readonly #segments: Segments;
  readonly #keys: KeyOffsets;
  readonly #dirty: DirtyOffsets;
  readonly #records = new PlainRecords();
  /** The offsets of the staged keys. */
  readonly #offsets = new Float64Array(STAGED_MAX);
  readonly #chunks: Chunks;
  readonly #slices: Slices;
  readonly #stats: CompactionStats;
  readonly #startedMs: number;
  #isAborted = false;
  #endWaiting: () => void = () => undefined;

  constructor(world: CompactionWorld, task: CompactionTask, owner: CompactionOwner) {
    this.#world = world;
    this.#task = task;
    this.#owner = owner;
    this.#segments = new Segments(
      task.baseOffsets.map((base) => Segment.adopt(world.disk, segmentOptions(world, task, base))),
    );
    const { firstDirtyOffset: from, firstUncleanableOffset: to } = task.bounds;
    const { dedupeBytesMax: bytesMax, loadFactor } = task;
    this.#keys = new KeyOffsets(world.random, { bytesMax, loadFactor, keysMax: to - from });
    this.#dirty = new DirtyOffsets({ from, to }, bytesMax * DIRTY_SHARE);
    this.#chunks = new Chunks(task.chunkBytes);
    this.#slices = new Slices(world.clock);
    this.#startedMs = world.clock.monotonicMs();
    this.#stats = {
      bytesIndexed: 0,
      bytesRead: 0,
      bytesWritten: 0,
      recordsRead: 0,
      recordsKept: 0,
      recordsInvalid: 0,
      indexingMs: 0,
      elapsedMs: 0,
      bufferUtilization: 0,
    };
  }

  /** It ends soon, and changes nothing from now on. */
  abort(): void {
    this.#isAborted = true;
    this.#endWaiting();
  }

  /** Throws a `DiskError`. Records that cannot be read are a result, not an error. */
  async run(): Promise<CompactionResult> {
    try {
      const { sizes = [] } = this.#task;
      const cut = this.#segments.all.find(({ size }, index) => size < (sizes[index] ?? 0));
      if (cut !== undefined) return { type: 'uncleanable', reason: `${cut.path} was shortened` };
      await this.#indexKeys();
      this.#stats.indexingMs = this.#world.clock.monotonicMs() - this.#startedMs;
      const firstHorizonMs = await this.#copySegments();
      this.#stats.elapsedMs = this.#world.clock.monotonicMs() - this.#startedMs;
      this.#stats.bufferUtilization = this.#keys.utilization;
      const endOffset = this.#keys.latestOffset + 1;
      return { type: 'done', endOffset, firstHorizonMs, stats: this.#stats };
    } catch (error) {
      // Reads during a truncation may give anything.
      if (error instanceof Aborted || this.#isAborted) return { type: 'aborted' };
      if (
        error instanceof RecordsError ||
        error instanceof CompressionError ||
        error instanceof OutOfOrder
      ) {
        return { type: 'uncleanable', reason: error.message };
      }
      throw error;
    } finally {
      for (const segment of this.#segments.all) segment.release();
    }
  }

  // 1. Keys and their last offsets.

  async #indexKeys(): Promise<void> {
    const { firstDirtyOffset, firstUncleanableOffset } = this.#task.bounds;
    const transactions = new PassedTransactions();
    transactions.add(this.#abortedBetween(firstDirtyOffset, firstUncleanableOffset));
    const dirty = segmentsBetween(this.#segments, firstDirtyOffset, firstUncleanableOffset);
    // Without new records, only tombstones are removed.
    if (dirty.length === 0) this.#keys.latestOffset = firstDirtyOffset - 1;
    for (const [index, segment] of dirty.entries()) {
      const nextBase = dirty[index + 1]?.baseOffset ?? firstUncleanableOffset;
      if (!(await this.#indexSegment(segment, transactions))) return;
      // The last records of the segment may be gone, and it is complete all the same.
      this.#keys.latestOffset = nextBase - 1;
    }
  }

  /** False when the table was full before the segment was at its end. */
  async #indexSegment(segment: Segment, transactions: PassedTransactions): Promise<boolean> {
    const { firstDirtyOffset } = this.#task.bounds;
    const from =
      firstDirtyOffset > segment.baseOffset ? indexedBatch(segment, firstDirtyOffset).position : 0;
    return this.#pass(segment, from, (buffer, at, size) => {
      this.#stats.bytesIndexed += size;
      if (!this.#indexBatch(buffer, at, size, transactions)) return false;
      const lastOffset = lastOffsetOf(buffer, at);
      if (lastOffset >= firstDirtyOffset) this.#keys.latestOffset = lastOffset;
      return true;
    });
  }

  #indexBatch(buffer: Buffer, at: number, size: number, transactions: PassedTransactions): boolean {
    if (batchMagic(buffer, at) !== CURRENT_MAGIC) return this.#indexLegacy(buffer, at, size);
    if (isControlBatch(buffer, at)) {
      transactions.passControlBatch(buffer, at);
      return true;
    }
    const isAborted = transactions.passBatch(buffer, at);
    if (isAborted || batchLastOffset(buffer, at) < this.#task.bounds.firstDirtyOffset) return true;
    this.#records.show(buffer, at, size);
    return this.#indexRecords(this.#records, batchBaseOffset(buffer, at));
  }

  #indexRecords(records: PlainRecords, baseOffset: number): boolean {
    const keys = this.#keys;
    const { firstDirtyOffset } = this.#task.bounds;
    const { count, view } = records;
    const offsets = this.#offsets;
    let staged = 0;
    let position = records.start;
    for (let index = 0; index < count; index++) {
      position = records.next(position);
      const offset = baseOffset + laidOut.offsetDelta;
      if (laidOut.keySize < 0 || laidOut.valueSize < 0) this.#dirty.markSpecial(offset);
      if (laidOut.keySize < 0 || offset < firstDirtyOffset) continue;
      keys.stage(staged, view, laidOut.keyAt, laidOut.keySize);
      offsets[staged++] = offset;
      if (staged < STAGED_MAX) continue;
      if (!keys.putStaged(staged, offsets, this.#dirty)) return false;
      staged = 0;
    }
    records.ended(position);
    return keys.putStaged(staged, offsets, this.#dirty);
  }

  #indexLegacy(buffer: Buffer, at: number, size: number): boolean {
    const keys = this.#keys;
    for (const { key, offset } of readLegacyRecords(buffer.subarray(at, at + size), 0)) {
      if (key === null || offset < this.#task.bounds.firstDirtyOffset) continue;
      keys.stage(0, new DataView(key.buffer, key.byteOffset, key.byteLength), 0, key.byteLength);
      this.#offsets[0] = offset;
      if (!keys.putStaged(1, this.#offsets, this.#dirty)) return false;
    }
    return true;
  }

  // 2. Copies without what is outdated.

  /** Returns the first horizon of the tombstones that remain. */
  async #copySegments(): Promise<number> {
    const { config } = this.#task;
    const segments = this.#segments.all;
    const { firstUncleanableOffset, firstDirtyOffset } = this.#task.bounds;
    const nowMs = this.#world.clock.nowMs();
    const transactions = new PassedTransactions();
    const known = { keys: this.#keys, dirty: this.#dirty };
    const filter = new BatchFilter(known, transactions, {
      nowMs,
      deleteRetentionMs: config.deleteRetentionMs,
      endOffset: firstUncleanableOffset,
      producers: this.#task.producers,
    });
    const lastClean = segments.findLast(({ baseOffset }) => baseOffset < firstDirtyOffset);
    const legacyHorizonMs =
      lastClean === undefined ? 0 : lastClean.modifiedMs() - config.deleteRetentionMs;
    const list = segments
      .filter(({ baseOffset }) => baseOffset <= this.#keys.latestOffset)
      .map(toGrouped);
    for (const group of groupSegments(list, config, firstUncleanableOffset)) {
      await this.#copyGroup(
        group.map(({ segment }) => segment),
        { filter, transactions, legacyHorizonMs },
      );
    }
    const { recordsRead, recordsKept, recordsInvalid } = filter.counts;
    Object.assign(this.#stats, { recordsRead, recordsKept, recordsInvalid });
    return filter.firstHorizonMs;
  }

  async #copyGroup(
    group: readonly Segment[],
    passing: {
      readonly filter: BatchFilter;
      readonly transactions: PassedTransactions;
      readonly legacyHorizonMs: number;
    },
  ): Promise<void> {
    const { filter, transactions, legacyHorizonMs } = passing;
    const baseOffset = group[0]?.baseOffset ?? 0;
    const options = {
      ...segmentOptions(this.#world, this.#task, baseOffset),
      preallocatedBytes: 0,
    };
    this.#check();
    const cleaned = new CleanedSegment(this.#world.disk, options);
    transactions.onAbortKept = (each) => cleaned.segment.transactionIndex.append(each);
    try {
      let modifiedMs = 0;
      for (const [index, segment] of group.entries()) {
        this.#check();
        const upTo = group[index + 1]?.baseOffset ?? segment.readNextOffset();
        transactions.add(this.#abortedBetween(segment.baseOffset, upTo));
        modifiedMs = segment.modifiedMs();
        filter.keepsLegacyTombstones = modifiedMs > legacyHorizonMs;
        await this.#copySegment(segment, filter, cleaned);
      }
      this.#check();
      await cleaned.finish(modifiedMs);
      this.#check();
    } catch (error) {
      cleaned.segment.remove();
      throw error;
    }

    // 3. The copy takes the place of the group, at once.
    const replaced = group.map((segment) => segment.baseOffset);
    if (!(await this.#owner.replace(replaced, baseOffset))) {
      cleaned.segment.remove();
      throw new Aborted();
    }
    this.#stats.bytesWritten += cleaned.segment.size;
  }

  async #copySegment(
    segment: Segment,
    filter: BatchFilter,
    cleaned: CleanedSegment,
  ): Promise<void> {
    await this.#pass(
      segment,
      0,
      (buffer, at, size) => {
        this.#stats.bytesRead += size;
        const left = filter.filter(buffer, at, size);
        if (left === 'same') cleaned.add(buffer, at, size);
        else if (left !== undefined) cleaned.add(left, 0, left.length);
        return true;
      },
      async () => {
        const bytes = cleaned.pendingBytes;
        await cleaned.flush();
        await this.#throttle(bytes);
      },
    );
  }

  /** Shows each batch from the position `from` on, until `each` answers false, or to the end. */
  async #pass(
    segment: Segment,
    from: number,
    each: (buffer: Buffer, at: number, size: number) => boolean,
    afterChunk?: () => Promise<void>,
  ): Promise<boolean> {
    const chunks = this.#chunks;
    const slices = this.#slices;
    this.#check();
    const file = this.#world.disk.open(segment.path, { readOnly: true });
    const following = this.#segments.at(this.#segments.indexOf(segment.baseOffset) + 1);
    const endOffset = following?.baseOffset ?? this.#task.endOffset;
    let nextOffset = segment.baseOffset;
    try {
      chunks.begin(file, { from, to: segment.size });
      while (await chunks.next()) {
        await this.#throttle(chunks.end);
        for (let at = 0; at < chunks.end;) {
          if (slices.isOver) await slices.rest();
          if (this.#keys.isCrowded) await this.#growKeys();
          this.#check();
          const size = batchSize(chunks.buffer, at);
          // A damaged key or offset would make intact records look outdated.
          if (!isIntact(chunks.buffer, at, size)) throw new RecordsError(RecordsFault.crc);
          const isInOrder = batchBaseOffset(chunks.buffer, at) >= nextOffset;
          nextOffset = lastOffsetOf(chunks.buffer, at) + 1;
          if (!isInOrder || nextOffset > endOffset)
            throw new OutOfOrder(`a batch in ${segment.path} is out of order`);
          if (!each(chunks.buffer, at, size)) return false;
          at += size;
        }
        await afterChunk?.();
        this.#check();
      }
      return true;
    } finally {
      await chunks.ended();
      file.close();
    }
  }

  async #growKeys(): Promise<void> {
    while (!this.#keys.grow(GROWTH_STEP)) {
      if (this.#slices.isOver) await this.#slices.rest();
    }
  }

  /** Waits for the throttle, unless the compaction was aborted. */
  async #throttle(bytes: number): Promise<void> {
    const waited = this.#owner.throttle(bytes);
    if (waited === undefined || this.#isAborted) return;
    const aborted = new Promise<void>((resolve) => {
      this.#endWaiting = resolve;
    });
    await Promise.race([waited, aborted]);
  }

  #abortedBetween(from: number, to: number): AbortedTransaction[] {
    return this.#task.aborted.filter(
      ({ firstOffset, lastOffset }) => lastOffset >= from && firstOffset < to,
    );
  }

  #check(): void {
    if (this.#isAborted) throw new Aborted();
  }
}

function toGrouped(segment: Segment): Grouped {
  const { offsets, times } = segment.indexBytes();
  const { baseOffset, size } = segment;
  return { segment, baseOffset, size, offsetIndexBytes: offsets, timeIndexBytes: times };
}

/** Those that hold offsets from `from` up to `to`. */
function segmentsBetween(segments: Segments, from: number, to: number): Segment[] {
  if (from >= to) return [];
  const first = Math.max(0, segments.indexOf(from));
  return segments.all.slice(first).filter(({ baseOffset }) => baseOffset < to);
}
