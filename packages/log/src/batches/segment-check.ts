/**
 * Goes through a segment's file and tells intact batches from damage. Behind damage it goes on with
 * the next intact batch. Recovery, readers, the background check and `storage verify` all use it.
 *
 * The checksum does not cover a batch's length, base offset and leader epoch. A wrong length makes
 * the checksum wrong; the other two are compared with the neighbouring batches.
 */
import {
  BATCH_HEADER_SIZE,
  BATCH_MAGIC_END,
  batchBaseOffset,
  batchMagic,
  batchRecordCount,
  batchSize,
  CURRENT_MAGIC,
  wholeBatchSize,
} from '@odradek/wire/records';
import { isIntact, lastOffsetOf, leaderEpochOf, RELATIVE_OFFSET_MAX } from './batch-walk.ts';
import type { Damage, Fault, OffsetRange } from './damage.ts';
import type { FileWindow } from './file-window.ts';

/** What the rest of the log says about a segment. */
export interface Expectation {
  readonly baseOffset: number;
  /** All its offsets are below; infinite if that is not known. */
  readonly endOffset: number;
  /** Checkpoints show that the log once reached this far; infinite if it has none. */
  readonly confirmedOffset: number;
  readonly isCompacted: boolean;
  /** False after a crash, when the checkpoint of leader epochs may be outdated. */
  readonly knowsEpochs: boolean;
  /** No leader had a higher epoch; infinite if that is not known. */
  readonly epochMax: number;
  /** The first batch of the next segment, if there is one. */
  nextSegment(): { readonly offset: number; readonly epoch: number } | undefined;
  /** −1 if it is not known. */
  epochOf(offset: number): number;
  /** Whether offsets without records are damage. */
  isMissing(gap: OffsetRange, place: 'inside' | 'end'): boolean;
}

export interface CheckStart {
  readonly position: number;
  /** The offset behind the batch before. */
  readonly offset: number;
  /** The epoch of the batch before. */
  readonly epoch?: number;
}

/** A larger batch is read only if another one follows it: a damaged length may claim a gigabyte. */
export const PLAUSIBLE_BYTES_MAX: number = 16 * 1024 * 1024;
const PRELOAD_BYTES = 256 * 1024;
const MAGIC_AT = BATCH_MAGIC_END - 1;

export class SegmentCheck {
  readonly window: FileWindow;
  readonly #expected: Expectation;
  readonly #known: readonly Damage[];
  /** The current batch is in `window.buffer` at `at`, unless `damage` is set. */
  at = 0;
  position: number;
  size = 0;
  damage: Damage | undefined;
  /** The offset behind the current batch or damage. */
  nextOffset: number;
  /** The leader epoch of the last intact batch. */
  epoch: number;
  /** The header that `#peek` has found. */
  readonly #following = { offset: 0, epoch: 0, size: 0 };

  /** `known` damage, in the order of positions, is reported without being read again. */
  constructor(
    window: FileWindow,
    expected: Expectation,
    start: CheckStart = { position: 0, offset: expected.baseOffset },
    known: readonly Damage[] = [],
  ) {
    this.window = window;
    this.#expected = expected;
    this.#known = known;
    this.position = start.position;
    this.nextOffset = start.offset;
    this.epoch = start.epoch ?? -1;
  }

  /** Goes to the next intact batch or the next damage. False at the end. */
  next(): boolean {
    this.position += this.size;
    this.size = 0;
    this.damage = (this.#known.length > 0 ? this.#knownHere() : undefined) ?? this.#examine();
    if (this.damage !== undefined) {
      this.size = this.damage.endPosition - this.position;
      this.nextOffset = this.damage.toOffset;
      return true;
    }
    if (this.position >= this.window.end) return false;
    const { buffer } = this.window;
    this.size = batchSize(buffer, this.at);
    this.nextOffset = lastOffsetOf(buffer, this.at) + 1;
    this.epoch = leaderEpochOf(buffer, this.at);
    return true;
  }

  /** Whether the next batch is in the window already. */
  get isLoaded(): boolean {
    const position = this.position + this.size;
    if (this.window.end - position < BATCH_MAGIC_END) return true;
    const size = this.#nextSize();
    return (
      size !== undefined && size <= PLAUSIBLE_BYTES_MAX && this.window.find(position, size) >= 0
    );
  }

  /** Reads the next batches without blocking the event loop. */
  preload(): Promise<void> {
    const wanted = Math.min(this.#nextSize() ?? this.size, PLAUSIBLE_BYTES_MAX) + BATCH_HEADER_SIZE;
    return this.window.preload(this.position + this.size, Math.max(wanted, PRELOAD_BYTES));
  }

  #nextSize(): number | undefined {
    const { window } = this;
    const position = this.position + this.size;
    const at = window.find(position, BATCH_MAGIC_END);
    return at < 0 ? undefined : wholeBatchSize(window.buffer, at, at + window.end - position);
  }

  #knownHere(): Damage | undefined {
    return this.#known.find(
      ({ position, endPosition, toOffset }) =>
        position === this.position && (endPosition > position || toOffset > this.nextOffset),
    );
  }

  #examine(): Damage | undefined {
    const { position, window } = this;
    if (position >= window.end) return this.#gapUpTo(this.#expected.endOffset, 'end');
    const fault = this.#faultAt(position);
    if (fault !== undefined) return this.#extentOf(fault);
    if (batchMagic(window.buffer, this.at) !== CURRENT_MAGIC) return undefined;
    return this.#gapUpTo(batchBaseOffset(window.buffer, this.at), 'inside');
  }

  #gapUpTo(toOffset: number, place: 'inside' | 'end'): Damage | undefined {
    const fromOffset = this.nextOffset;
    if (toOffset <= fromOffset || !Number.isFinite(toOffset)) return undefined;
    if (!this.#expected.isMissing({ fromOffset, toOffset }, place)) return undefined;
    return this.#damageUpTo('missing', this.position, toOffset);
  }

  /** Without a fault, the batch is in the window at `at`. */
  #faultAt(position: number): Fault | undefined {
    const { window } = this;
    const header = window.load(position, BATCH_MAGIC_END);
    if (header < 0) return 'length';
    const size = wholeBatchSize(window.buffer, header, header + window.end - position);
    if (size <= 0) return 'length';
    const end = position + size;
    if (size > PLAUSIBLE_BYTES_MAX && !this.#mayEndAt(end)) return 'length';
    this.at = window.load(position, size);
    if (this.at < 0) return 'length';
    if (!isIntact(window.buffer, this.at, size)) return 'checksum';
    if (!this.#hasRightOffsets(end)) return 'offset';
    return this.#hasRightEpoch(end) ? undefined : 'epoch';
  }

  /** Whether the end of the file, an offset of this segment or unwritten space follows. */
  #mayEndAt(position: number): boolean {
    const at = this.window.load(position, BATCH_MAGIC_END);
    if (at < 0) return true;
    const offset = batchBaseOffset(this.window.buffer, at);
    return offset === 0 || this.#isInRange(offset);
  }

  #isInRange(offset: number): boolean {
    const { baseOffset, endOffset } = this.#expected;
    if (offset < this.nextOffset || offset >= endOffset) return false;
    return offset - baseOffset <= RELATIVE_OFFSET_MAX;
  }

  #hasRightOffsets(end: number): boolean {
    const { buffer } = this.window;
    const first = batchBaseOffset(buffer, this.at);
    const last = lastOffsetOf(buffer, this.at);
    if (first < this.nextOffset || last < first || !this.#isInRange(last)) return false;
    if (first === this.nextOffset || batchMagic(buffer, this.at) !== CURRENT_MAGIC) return true;
    // Compaction leaves gaps, but an offset that is too large also overlaps the next batch.
    if (this.#peek(end)) {
      const { offset } = this.#following;
      return offset > last || offset < this.nextOffset;
    }
    const expected = this.#expected;
    if (Number.isFinite(expected.endOffset) || batchRecordCount(buffer, this.at) === 0) return true;
    // Nothing bounds the last batch of a log: it is wrong if the gap has no explanation.
    const gap = { fromOffset: this.nextOffset, toOffset: first };
    if (end - batchSize(buffer, this.at) > this.position) return true;
    // Compaction explains any gap, but a raised offset would make this the most complete replica.
    const isExplained = !expected.isMissing(gap, 'end') && last < expected.confirmedOffset;
    return isExplained || expected.isMissing(gap, 'inside');
  }

  #hasRightEpoch(end: number): boolean {
    const expected = this.#expected;
    const { buffer } = this.window;
    const epoch = leaderEpochOf(buffer, this.at);
    const recorded = expected.epochOf(batchBaseOffset(buffer, this.at));
    if (epoch === recorded || epoch === -1) return true;
    const following = this.#peek(end) ? this.#following : expected.nextSegment();
    if (!expected.knowsEpochs || recorded < 0) {
      // An outdated checkpoint is still right up to any batch that agrees with it.
      const isConfirmed =
        following !== undefined && expected.epochOf(following.offset) === following.epoch;
      return !(isConfirmed && recorded >= 0) && this.#isEpochInOrder(epoch, following?.epoch);
    }
    // If two neighbours contradict the checkpoint in the same way, the checkpoint is wrong.
    if (epoch === this.epoch && expected.epochOf(this.nextOffset - 1) !== epoch) return true;
    return following?.epoch === epoch && expected.epochOf(following.offset) !== epoch;
  }

  #isEpochInOrder(epoch: number, following: number | undefined): boolean {
    const before = this.epoch;
    // Two batches of one epoch outweigh the one before them.
    if (epoch === before || epoch === following) return true;
    if (epoch < before) return false;
    if (following !== undefined) return following > epoch || following < before;
    return epoch <= this.#expected.epochMax;
  }

  /** Whether a batch seems to begin at `position`. The window does not move. */
  #peek(position: number): boolean {
    const { window } = this;
    const left = window.end - position;
    if (left < BATCH_MAGIC_END) return false;
    let { buffer } = window;
    let at = window.find(position, BATCH_MAGIC_END);
    if (at < 0) {
      buffer = Buffer.alloc(BATCH_MAGIC_END);
      at = 0;
      window.file.readNow(buffer, position);
    }
    this.#following.offset = batchBaseOffset(buffer, at);
    this.#following.epoch = leaderEpochOf(buffer, at);
    this.#following.size = wholeBatchSize(buffer, at, at + left);
    return this.#following.size > 0;
  }

  #extentOf(fault: Fault): Damage {
    const known = this.#known.find(({ position }) => position > this.position);
    const limit = known?.position ?? this.window.end;
    const position = this.#nextIntact(fault, limit);
    if (position < limit) {
      return this.#damageUpTo(fault, position, batchBaseOffset(this.window.buffer, this.at));
    }
    return this.#damageUpTo(fault, limit, known?.fromOffset ?? this.#expected.endOffset);
  }

  /** The position of the first intact batch behind the faulty one; `limit` if there is none. */
  #nextIntact(fault: Fault, limit: number): number {
    if (fault === 'length') return this.#search(this.position + 1, limit);
    const { buffer } = this.window;
    const last = lastOffsetOf(buffer, this.at);
    let end = this.position + batchSize(buffer, this.at);
    if (fault === 'checksum') {
      // The length may be what is wrong: it counts only if the offsets go on where it points to.
      const goesOn = end < limit && this.#peek(end) && this.#following.offset === last + 1;
      if (goesOn && this.#faultAt(end) === undefined) return end;
      return this.#search(this.position + 1, limit);
    }
    // Between gaps, either of two overlapping batches may be the wrong one.
    const mayBeRight = fault === 'offset' && this.#expected.isCompacted && this.#isInRange(last);
    if (mayBeRight && this.#peek(end) && this.#following.offset <= last)
      end += this.#following.size;
    return this.#search(end, limit);
  }

  /** Tries every position that has the magic byte and a possible offset. */
  #search(from: number, limit: number): number {
    const { window } = this;
    for (let position = from; position < limit;) {
      const at = window.load(position, BATCH_HEADER_SIZE);
      if (at < 0) break;
      const magicAt = window.buffer.indexOf(CURRENT_MAGIC, at + MAGIC_AT);
      const distance = (magicAt < 0 ? window.buffer.length : magicAt) - at - MAGIC_AT;
      const isCandidate = distance === 0 && this.#isInRange(batchBaseOffset(window.buffer, at));
      if (isCandidate && this.#faultAt(position) === undefined) return position;
      position += Math.max(1, distance);
    }
    return limit;
  }

  #damageUpTo(fault: Fault, endPosition: number, toOffset: number): Damage {
    const { position, nextOffset: fromOffset } = this;
    return { fault, file: this.window.file.path, position, endPosition, fromOffset, toOffset };
  }
}
