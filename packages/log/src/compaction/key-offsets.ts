/**
 * The last offset of every key in the part of a log that is to be compacted, in memory of a fixed
 * size. Keys are known by a fingerprint of 128 bits: two keys that share one would lose a record,
 * which for a thousand million keys happens once in 10^20 compactions.
 *
 * The fingerprint is the whole state of HalfSipHash-1-3, under a key that is drawn anew for every
 * compaction: nobody can choose names of records so that they meet. Nothing of it is stored.
 * Spec: Kafka's `log.cleaner.dedupe.buffer.size`, 24 bytes an entry; SipHash (Aumasson, Bernstein).
 */
import type { Random } from '@odradek/world';
import type { DirtyOffsets } from './dirty-offsets.ts';

/** Four words of the fingerprint, then how far the offset is from the first one that was put. */
const ENTRY_WORDS = 5;
const OFFSET_AT = 4;
/** What Kafka counts for a key, of a table that is then full to the load factor. */
export const KEY_BYTES = 24;
/** What a key takes here at most: its entry, slots of the index, bits in `DirtyOffsets`. */
const KEY_BYTES_MAX = 26.5;
const TWO_32 = 0x1_0000_0000;
const FINAL_ROUNDS = 3;
const INDEX_SLOTS_MIN = 16_384;
/** Fuller than this the index grows: by then every other key is found in the second step. */
const INDEX_LOAD = 0.5;
/** The largest index for all keys that there may be. */
const INDEX_LOAD_MAX = 0.75;
/** So many keys are looked for at a time: memory then fetches for all of them at once. */
export const STAGED_MAX = 64;

interface KeyOffsetsOptions {
  /** The memory that may be used. */
  readonly bytesMax: number;
  /** How full the table may become, from 0 to 1. */
  readonly loadFactor: number;
  /** More keys will not come: the table need not be larger than they need. */
  readonly keysMax: number;
}

/**
 * Entries lie one behind the other, as they came, which needs no more memory than there are keys;
 * beside them an index from fingerprints to entries, which grows with them. Most logs that are
 * compacted have few keys for their records: both then stay where the processor has them at hand.
 */
export class KeyOffsets {
  readonly #entries: Int32Array;
  readonly #keysMax: number;
  readonly #keysOfMemory: number;
  readonly #slotsMax: number;
  readonly #key0: number;
  readonly #key1: number;
  /** Fingerprints of the keys that are staged, four words each. */
  readonly #prints = new Int32Array(STAGED_MAX * 4);
  /** What was read ahead for them. Nobody needs it, but no compiler may leave it out. */
  readonly #seen = new Int32Array(STAGED_MAX);
  /** The number of an entry, from 1 on, in each slot that is used; one is always unused. */
  #index: Int32Array;
  /** How many entries are in the index: all, but while it grows. */
  #indexed = 0;
  #growsAt: number;
  #count = 0;
  #firstOffset = -1;
  /** All records up to here are in the table; −1 when there are none. */
  latestOffset = -1;

  constructor(random: Random, options: KeyOffsetsOptions) {
    const { bytesMax, loadFactor, keysMax } = options;
    this.#keysOfMemory = Math.max(2, Math.floor(bytesMax / KEY_BYTES));
    const filled = Math.min(this.#keysOfMemory * loadFactor, bytesMax / KEY_BYTES_MAX);
    this.#keysMax = Math.max(1, Math.min(keysMax, Math.floor(filled)));
    this.#entries = new Int32Array(this.#keysMax * ENTRY_WORDS);
    this.#slotsMax = Math.ceil(this.#keysMax / INDEX_LOAD_MAX) + 1;
    this.#index = new Int32Array(Math.min(INDEX_SLOTS_MIN, this.#slotsMax));
    this.#growsAt = this.#sizeToGrowAt();
    const drawn = random.bytes(8);
    const key = new DataView(drawn.buffer, drawn.byteOffset, drawn.byteLength);
    this.#key0 = key.getInt32(0);
    this.#key1 = key.getInt32(4);
  }

  get count(): number {
    return this.#count;
  }

  /** Whether a key with this offset may be put: the first one always may. */
  hasRoomFor(offset: number): boolean {
    return this.#count < this.#keysMax && (this.#count === 0 || this.#isNear(offset));
  }

  /** From 0 to 1, of all the memory that may be used. */
  get utilization(): number {
    return this.#count / this.#keysOfMemory;
  }

  /** Takes the key at `at` as number `place` of those that are looked for together. */
  stage(place: number, bytes: DataView, at: number, size: number): void {
    fingerprint(bytes, at, size, this.#key0, this.#key1, this.#prints, place * 4);
  }

  /**
   * Notes the offset of each of `count` staged keys, as far as there is room, and which offsets
   * that makes outdated. Answers whether there was room for all; they are in ascending order.
   */
  putStaged(count: number, offsets: Float64Array, dirty: DirtyOffsets | undefined): boolean {
    const entries = this.#entries;
    this.#readStagedAhead(count);
    for (let place = 0; place < count; place++) {
      const offset = offsets[place] ?? 0;
      if (!this.hasRoomFor(offset)) return false;
      const slot = this.#find(place);
      this.latestOffset = offset;
      const number = this.#index[slot] ?? 0;
      if (number === 0) {
        this.#add(place, slot, offset);
        continue;
      }
      const at = (number - 1) * ENTRY_WORDS + OFFSET_AT;
      dirty?.markOutdated(this.#firstOffset + ((entries[at] ?? 0) >>> 0));
      entries[at] = offset - this.#firstOffset;
    }
    return true;
  }

  /** Finds the offset of each of `count` staged keys; −1 for one that was not put. */
  findStaged(count: number, offsets: Float64Array): void {
    this.#readStagedAhead(count);
    for (let place = 0; place < count; place++) {
      const number = this.#index[this.#find(place)] ?? 0;
      const at = (number - 1) * ENTRY_WORDS + OFFSET_AT;
      offsets[place] = number === 0 ? -1 : this.#firstOffset + ((this.#entries[at] ?? 0) >>> 0);
    }
  }

  /** Whether `grow` should be called before more is put, so that `put` need not do it at once. */
  get isCrowded(): boolean {
    return this.#count >= this.#growsAt;
  }

  /**
   * Makes the index larger, by so many entries; true when done. Until then nothing may be asked.
   */
  grow(entries: number): boolean {
    if (this.#indexed === this.#count) {
      this.#index = new Int32Array(Math.min(this.#index.length * 2, this.#slotsMax));
      this.#growsAt = this.#sizeToGrowAt();
      this.#indexed = 0;
    }
    const index = this.#index;
    const words = this.#entries;
    const to = Math.min(this.#count, this.#indexed + entries);
    for (let entry = this.#indexed; entry < to; entry++) {
      let slot = slotOf(words[entry * ENTRY_WORDS] ?? 0, index.length);
      while (index[slot] !== 0) slot = slot + 1 === index.length ? 0 : slot + 1;
      index[slot] = entry + 1;
    }
    this.#indexed = to;
    return to === this.#count;
  }

  /** What the table knows a key by. */
  fingerprintOf(key: Uint8Array): Int32Array {
    const view = new DataView(key.buffer, key.byteOffset, key.byteLength);
    const print = new Int32Array(4);
    fingerprint(view, 0, key.byteLength, this.#key0, this.#key1, print, 0);
    return print;
  }

  #isNear(offset: number): boolean {
    return offset - this.#firstOffset < TWO_32;
  }

  #sizeToGrowAt(): number {
    const slots = this.#index.length;
    return slots < this.#slotsMax ? slots * INDEX_LOAD : Number.POSITIVE_INFINITY;
  }

  #add(place: number, slot: number, offset: number): void {
    const entry = this.#count++;
    if (entry === 0) this.#firstOffset = offset;
    const words = this.#entries;
    const prints = this.#prints;
    const at = entry * ENTRY_WORDS;
    for (let word = 0; word < 4; word++) words[at + word] = prints[place * 4 + word] ?? 0;
    words[at + OFFSET_AT] = offset - this.#firstOffset;
    this.#index[slot] = this.#count;
    this.#indexed = this.#count;
    // A batch of so many keys that nobody could call `grow` in between.
    if (this.#count < this.#index.length * INDEX_LOAD_MAX || !this.isCrowded) return;
    this.grow(this.#count);
  }

  /** Reads what `#find` will: one key after the other it would wait for memory each time. */
  #readStagedAhead(count: number): void {
    const index = this.#index;
    const seen = this.#seen;
    for (let place = 0; place < count; place++) {
      seen[place] = index[slotOf(this.#prints[place * 4] ?? 0, index.length)] ?? 0;
    }
    for (let place = 0; place < count; place++) {
      const number = seen[place] ?? 0;
      if (number > 0) seen[place] = this.#entries[(number - 1) * ENTRY_WORDS] ?? 0;
    }
  }

  /** The slot of the staged key's entry, or the unused one that it would get. */
  #find(place: number): number {
    const prints = this.#prints;
    const words = this.#entries;
    const index = this.#index;
    const at = place * 4;
    const first = prints[at] ?? 0;
    for (let slot = slotOf(first, index.length); ;) {
      const number = index[slot] ?? 0;
      if (number === 0) return slot;
      const entry = (number - 1) * ENTRY_WORDS;
      if (
        words[entry] === first &&
        words[entry + 1] === prints[at + 1] &&
        words[entry + 2] === prints[at + 2] &&
        words[entry + 3] === prints[at + 3]
      ) {
        return slot;
      }
      slot = slot + 1 === index.length ? 0 : slot + 1;
    }
  }
}

/** The first place to look at, of so many: equally often each. */
function slotOf(print: number, slots: number): number {
  return Math.floor(((print >>> 0) * slots) / TWO_32);
}

/** The state of HalfSipHash-1-3 after the bytes of a key. */
function fingerprint(
  bytes: DataView,
  at: number,
  size: number,
  key0: number,
  key1: number,
  prints: Int32Array,
  to: number,
): void {
  let v0 = key0;
  let v1 = key1;
  let v2 = 0x6c79_6765 ^ key0;
  let v3 = 0x7465_6462 ^ key1;
  const wordsEnd = at + (size & ~3);
  for (let position = at, rounds = 0; rounds < FINAL_ROUNDS; position += 4) {
    let word = 0;
    if (position < wordsEnd) word = bytes.getInt32(position, true);
    else if (position === wordsEnd) word = lastWord(bytes, wordsEnd, size);
    else rounds++;
    v3 ^= word;
    v0 = (v0 + v1) | 0;
    v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
    v0 = (v0 << 16) | (v0 >>> 16);
    v2 = (v2 + v3) | 0;
    v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
    v2 = (v2 << 16) | (v2 >>> 16);
    v0 ^= word;
    if (position === wordsEnd) v2 ^= 0xee;
  }
  prints[to] = v0;
  prints[to + 1] = v1;
  prints[to + 2] = v2;
  prints[to + 3] = v3;
}

/** The bytes that fill no word, and above them the size. */
function lastWord(bytes: DataView, at: number, size: number): number {
  const left = size & 3;
  let word = size << 24;
  if (left > 0) word |= bytes.getUint8(at);
  if (left > 1) word |= bytes.getUint8(at + 1) << 8;
  if (left > 2) word |= bytes.getUint8(at + 2) << 16;
  return word;
}
