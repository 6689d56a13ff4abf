/**
 * Finds where records are in the files, and how many of the read bytes may be shown. The caller
 * reads them, straight into its own buffer.
 *
 * A read ends before damage, and one that begins in it gets CORRUPT_MESSAGE. Of trusted bytes
 * (`trusted-bytes.ts`) only headers are looked at; all others go through `segment-check.ts`.
 */

import { BATCH_HEADER_SIZE, batchBaseOffset, wholeBatchSize } from '@odradek/wire/records';
import type { World } from '@odradek/world';
import { checkedPosition } from './batch-search.ts';
import { lastOffsetOf, leaderEpochOf } from './batches/batch-walk.ts';
import { PLAUSIBLE_BYTES_MAX } from './batches/segment-check.ts';
import type { LeaderEpochs } from './epochs.ts';
import { ErrorCode } from './errors.ts';
import type { LocatedRecords, LogBounds, ReadOptions, ReadResult } from './options.ts';
import { PositionCache } from './position-cache.ts';
import { RecentWrites } from './recent-writes.ts';
import type { Segment } from './segment.ts';
import type { Segments } from './segments.ts';
import type { AbortedTransaction } from './transaction-index.ts';
import type { WriteQueue } from './write-queue.ts';

/** With `minOneBatch`, at least this much is read, to see the size of the first batch. */
const FIRST_READ_BYTES_MIN = 4096;
const NO_BYTES: Buffer = Buffer.alloc(0);

export class LogReader {
  readonly #world: World;
  readonly #segments: Segments;
  readonly #bounds: LogBounds;
  readonly #queue: WriteQueue;
  readonly #epochs: LeaderEpochs;
  readonly #cache = new PositionCache();
  readonly #recent = new RecentWrites();
  /** Changes when positions that were found before may be wrong now. */
  #generation = 0;
  /** Asked before a file is opened. True if another segment has taken the place of this one. */
  replaceIfLost: ((segment: Segment) => boolean) | undefined;

  constructor(
    world: World,
    parts: {
      readonly segments: Segments;
      readonly bounds: LogBounds;
      readonly queue: WriteQueue;
      readonly epochs: LeaderEpochs;
    },
  ) {
    this.#world = world;
    this.#segments = parts.segments;
    this.#bounds = parts.bounds;
    this.#queue = parts.queue;
    this.#epochs = parts.epochs;
    parts.queue.onRun = ({ target, position, chunks, bytes }) =>
      this.#recent.add(target, position, chunks, bytes);
  }

  locate(offset: number, options: ReadOptions): LocatedRecords {
    if (offset < this.#bounds.start || offset > this.#bounds.end) {
      return nothing(ErrorCode.OFFSET_OUT_OF_RANGE, options);
    }
    const upTo = Math.min(options.upTo, this.#queue.writtenEndOffset);
    if (offset >= upTo) return nothing(ErrorCode.NONE, options);
    const nowMs = this.#world.clock.nowMs();
    for (let index = this.#segments.indexOf(offset); ; index++) {
      const segment = this.#segments.at(index);
      if (segment === undefined || segment.baseOffset >= upTo) break;
      if (!segment.hasFile) continue;
      if (!segment.isOpen && this.replaceIfLost?.(segment)) return this.locate(offset, options);
      this.#segments.use(segment, nowMs);
      const cached = segment.damage.list.length > 0 ? -1 : this.#cache.positionOf(offset, segment);
      let position = cached >= 0 ? cached : segment.positionOf(offset, segment.writtenSize);
      if (position === undefined || position >= segment.writtenSize) {
        position = checkedPosition(segment, offset) ?? segment.writtenSize;
      }
      const damage = segment.damage.from(offset);
      if (damage !== undefined && damage.position <= position) {
        return nothing(ErrorCode.CORRUPT_MESSAGE, options);
      }
      const end = damage?.position ?? segment.writtenSize;
      if (position >= end) continue;
      segment.trusted.read(position, segment.size, nowMs);
      const wanted = options.minOneBatch
        ? Math.max(options.bytesMax, FIRST_READ_BYTES_MIN)
        : options.bytesMax;
      const size = Math.min(wanted, end - position);
      return {
        errorCode: ErrorCode.NONE,
        file: segment.file,
        position,
        size,
        bytesMax: options.bytesMax,
        upTo,
        segment,
        minOneBatch: options.minOneBatch,
        generation: this.#generation,
        nextOffset: position === cached ? offset : -1,
        isTrusted:
          options.checksAll !== true &&
          segment.damage.list.length === 0 &&
          segment.trusted.covers(position, position + size),
        firstBatchSize: 0,
        isDamaged: false,
      };
    }
    return nothing(ErrorCode.NONE, options);
  }

  recentBytes(
    { segment, position, size, isTrusted }: LocatedRecords,
    memory?: (size: number) => Buffer,
  ): Buffer | undefined {
    return isTrusted && segment !== undefined
      ? this.#recent.read(segment, position, size, memory)
      : undefined;
  }

  trim(located: LocatedRecords, buffer: Buffer, size: number): number {
    const { segment, position, minOneBatch } = located;
    if (segment === undefined) return 0;
    const left = segment.writtenSize - position;
    const isShort = size < Math.max(located.size, located.firstBatchSize);
    if (!isShort && size < Math.min(BATCH_HEADER_SIZE, left) && !minOneBatch) return 0;
    const first = wholeBatchSize(buffer, 0, left);
    if (first > size && minOneBatch) located.firstBatchSize = first;
    if (first > size && !isShort && (first <= PLAUSIBLE_BYTES_MAX || !minOneBatch)) return 0;
    // The first batch alone, even if it is larger than the limit.
    const end = Math.min(size, Math.max(located.bytesMax, minOneBatch ? first : 0));
    const isPlain = located.isTrusted && first > 0 && first <= size;
    const whole = isPlain ? this.#regularBatches(located, buffer, end) : -1;
    return whole >= 0 ? whole : this.#intactBatches(located, segment, buffer.subarray(0, end));
  }

  /** The bytes of the batches that may be shown; −1 if their headers leave a doubt. */
  #regularBatches(located: LocatedRecords, buffer: Buffer, end: number): number {
    let at = 0;
    let next = firstOffsetOf(located, buffer);
    let size = wholeBatchSize(buffer, at, end);
    for (; size > 0; size = wholeBatchSize(buffer, at, end)) {
      if (!this.#isRegular(buffer, at, next)) return -1;
      const lastOffset = lastOffsetOf(buffer, at);
      if (lastOffset >= located.upTo) break;
      next = lastOffset + 1;
      at += size;
    }
    // The header behind the last batch confirms its length and its number of records.
    if (end - at >= BATCH_HEADER_SIZE && batchBaseOffset(buffer, at) !== next) return -1;
    this.#endedAt(located, next, located.position + at);
    return at;
  }

  #isRegular(buffer: Buffer, at: number, offset: number): boolean {
    if (batchBaseOffset(buffer, at) !== offset) return false;
    return leaderEpochOf(buffer, at) === this.#epochs.epochOf(offset);
  }

  #intactBatches(located: LocatedRecords, segment: Segment, bytes: Buffer): number {
    // Bytes that were read during a truncation may be anything. The reader asks again.
    const isOutdated = located.generation !== this.#generation;
    const { position } = located;
    let next = firstOffsetOf(located, bytes);
    const check = segment.damage.check({ position, offset: next }, located.file);
    check.window.show(bytes, position);
    let at = 0;
    while ((at === 0 || wholeBatchSize(bytes, at, bytes.length) > 0) && check.next()) {
      if (check.damage !== undefined) {
        if (isOutdated) return at;
        // Only the search from an indexed batch knows for sure where the damage begins.
        checkedPosition(segment, next);
        located.isDamaged = at === 0;
        return at;
      }
      if (check.nextOffset > located.upTo || at + check.size > bytes.length) break;
      next = check.nextOffset;
      at += check.size;
    }
    if (!isOutdated) segment.trusted.checked(position, position + at);
    this.#endedAt(located, next, position + at);
    return at;
  }

  #endedAt(located: LocatedRecords, offset: number, position: number): void {
    const { segment, generation } = located;
    if (segment === undefined || generation !== this.#generation) return;
    if (position > located.position) this.#cache.put(offset, segment, position);
  }

  measure(located: LocatedRecords): number {
    const { segment, position, upTo } = located;
    if (segment === undefined || !located.isTrusted) return 0;
    const end = position + Math.min(located.size, located.bytesMax);
    const known = this.#knownEntry(located, end);
    const from = known < 0 ? position : segment.offsetIndex.positionAt(known);
    const walk = segment.walk(from, segment.writtenSize);
    let next = known < 0 ? located.nextOffset : -1;
    let isRegular = true;
    while (walk.next()) {
      const { buffer, at } = walk;
      const lastOffset = lastOffsetOf(buffer, at);
      if (next < 0 && known >= 0) isRegular = lastOffset === segment.offsetIndex.offsetAt(known);
      if (next < 0) next = batchBaseOffset(buffer, at);
      isRegular &&= this.#isRegular(buffer, at, next);
      const isAllowed = walk.position + walk.size <= end;
      const isNeeded = located.minOneBatch && walk.position === position;
      if (!isRegular || lastOffset >= upTo || !(isAllowed || isNeeded)) break;
      next = lastOffset + 1;
    }
    walk.end();
    const isBroken = walk.size === 0 && walk.position < segment.writtenSize;
    if (!isRegular || isBroken) return 0;
    this.#endedAt(located, next, walk.position);
    return walk.position - position;
  }

  /** The last entry of the index for a batch below `upTo` that begins behind the position; −1 if none. */
  #knownEntry({ segment, position, upTo }: LocatedRecords, end: number): number {
    if (segment === undefined) return -1;
    const index = segment.offsetIndex;
    const entry = Math.min(
      index.entryAtOrBefore(end - BATCH_HEADER_SIZE),
      index.entryBefore(upTo - 1),
    );
    return entry >= 0 && index.positionAt(entry) > position ? entry : -1;
  }

  readNow(located: LocatedRecords): ReadResult {
    const { errorCode, file, position } = located;
    if (file === undefined || located.size === 0) return { errorCode, records: NO_BYTES };
    let buffer = Buffer.allocUnsafe(located.size);
    let read = file.readNow(buffer, position);
    let whole = this.trim(located, buffer, read);
    if (whole === 0 && !located.isDamaged && located.firstBatchSize > 0) {
      buffer = Buffer.allocUnsafe(located.firstBatchSize);
      read = file.readNow(buffer, position);
      whole = this.trim(located, buffer, read);
    }
    if (located.isDamaged) return { errorCode: ErrorCode.CORRUPT_MESSAGE, records: NO_BYTES };
    return { errorCode, records: buffer.subarray(0, whole) };
  }

  abortedTransactions(from: number, to: number): AbortedTransaction[] {
    const found: AbortedTransaction[] = [];
    for (let index = Math.max(0, this.#segments.indexOf(from)); ; index++) {
      const segment = this.#segments.at(index);
      if (segment === undefined) break;
      if (segment.transactionIndex.collect(from, to, found)) break;
    }
    return found;
  }

  /** Cached positions may be wrong from now on. */
  forget(): void {
    this.#cache.clear();
    this.#recent.clear();
    this.#generation++;
  }
}

function firstOffsetOf({ nextOffset }: LocatedRecords, buffer: Buffer): number {
  return nextOffset >= 0 ? nextOffset : batchBaseOffset(buffer, 0);
}

function nothing(errorCode: number, options: ReadOptions): LocatedRecords {
  return {
    errorCode,
    file: undefined,
    position: 0,
    size: 0,
    bytesMax: options.bytesMax,
    upTo: options.upTo,
    segment: undefined,
    minOneBatch: options.minOneBatch,
    generation: 0,
    nextOffset: -1,
    isTrusted: false,
    firstBatchSize: 0,
    isDamaged: false,
  };
}
