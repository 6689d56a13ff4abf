/**
 * A hash table whose entries lie in one buffer, outside the JavaScript heap. A `Map` of strings takes
 * more memory, and the garbage collector has to copy each updated value.
 *
 * It uses linear probing. Entries are never removed, only marked as deleted, until `compact`.
 */
import { InfrastructureError } from '../errors.ts';
import type { ByteString } from '../records/bytes.ts';
import { hashOf, hashSeed } from '../records/key-hash.ts';
import {
  compareKey,
  entrySizeAt,
  HEADER_SIZE,
  isDeletedAt,
  keyAt,
  readInt,
  writeEntry,
  writeInt,
  writeValue,
} from './packed-entry.ts';

/** No entry has this position, because each follows its tag. */
export const ABSENT = 0;

const TAG_SIZE = 4;
const SLOTS_MIN = 16;
const BUFFER_BYTES_MIN = 256;
const BUFFER_BYTES_MAX = 2 ** 32 - 1;

export class PackedMap {
  /** Holds the entries. `set` and `compact` may replace it. */
  buffer: Buffer = Buffer.alloc(BUFFER_BYTES_MIN);
  /** The number of keys that have a value. */
  size = 0;
  readonly seed: number;
  /** A hash and a position for each slot. */
  #slots = new Uint32Array(2 * SLOTS_MIN);
  #slotsUsed = 0;
  #end = 0;
  #liveBytes = 0;
  /** The last lookup, because most writes follow a read of the same key. */
  #key: ByteString | undefined;
  #hash = 0;
  #slot = 0;

  constructor(seed: number = hashSeed()) {
    this.seed = seed;
  }

  /** Including deleted and replaced entries. */
  get entryBytes(): number {
    return this.#end;
  }

  get usedBytes(): number {
    return this.#end + this.#slots.byteLength;
  }

  /** Whether most of the buffer holds deleted and replaced entries. */
  get isSparse(): boolean {
    return this.#end > 2 * this.#liveBytes + 64 * BUFFER_BYTES_MIN;
  }

  /** The position of a key's entry, which may be a deleted one; else `ABSENT`. */
  find(key: ByteString): number {
    const slots = this.#slots;
    if (key === this.#key) return slots[this.#slot + 1] ?? ABSENT;
    const hash = hashOf(key, this.seed);
    const mask = slots.length - 2;
    for (let slot = (hash << 1) & mask; ; slot = (slot + 2) & mask) {
      const at = slots[slot + 1] ?? ABSENT;
      if (at !== ABSENT && (slots[slot] !== hash || compareKey(this.buffer, at, key) !== 0))
        continue;
      this.#key = key;
      this.#hash = hash;
      this.#slot = slot;
      return at;
    }
  }

  /** Undefined marks the key as deleted. Returns the position of the entry, which may have moved. */
  set(key: ByteString, value: ByteString | undefined): number {
    const old = this.find(key);
    const oldSize = old === ABSENT ? 0 : entrySizeAt(this.buffer, old);
    const size = HEADER_SIZE + key.length + (value?.length ?? 0);
    if (old !== ABSENT && !isDeletedAt(this.buffer, old)) this.#count(-1, oldSize);
    if (value !== undefined) this.#count(1, size);
    if (size <= oldSize) {
      writeValue(this.buffer, old, value);
      return old;
    }
    const at = this.#end + TAG_SIZE;
    if (at + size > this.buffer.length) this.#grow(at + size);
    this.setTag(at, old === ABSENT ? 0 : this.tagAt(old));
    this.#end = writeEntry(this.buffer, at, key, value);
    this.#slots[this.#slot] = this.#hash;
    this.#slots[this.#slot + 1] = at;
    // At most three quarters of the slots are used.
    if (old === ABSENT && 8 * ++this.#slotsUsed > 3 * this.#slots.length) this.#rehash();
    return at;
  }

  /** A number that the owner keeps with an entry; 0 at first. */
  tagAt(at: number): number {
    return readInt(this.buffer, at - TAG_SIZE);
  }

  setTag(at: number, tag: number): void {
    writeInt(this.buffer, at - TAG_SIZE, tag);
  }

  /** The keys that have a value, in no particular order. */
  *keys(): Generator<ByteString, void> {
    for (let index = 1; index < this.#slots.length; index += 2) {
      const at = this.#slots[index] ?? ABSENT;
      if (at !== ABSENT && !isDeletedAt(this.buffer, at)) yield keyAt(this.buffer, at);
    }
  }

  /** Visits the hashes of the keys that have a value. That is much faster than reading the keys. */
  forEachHash(visit: (hash: number) => void): void {
    const slots = this.#slots;
    const hasDeleted = this.size < this.#slotsUsed;
    for (let slot = 0; slot < slots.length; slot += 2) {
      const at = slots[slot + 1] ?? ABSENT;
      if (at !== ABSENT && !(hasDeleted && isDeletedAt(this.buffer, at))) visit(slots[slot] ?? 0);
    }
  }

  /** Drops deleted and replaced entries. All others move. */
  compact(): void {
    const { buffer } = this;
    const slots = this.#slots;
    this.buffer = Buffer.alloc(Math.min(BUFFER_BYTES_MAX, BUFFER_BYTES_MIN + 2 * this.#liveBytes));
    this.#end = 0;
    for (let index = 1; index < slots.length; index += 2) {
      const at = slots[index] ?? ABSENT;
      slots[index] = ABSENT;
      if (at === ABSENT || isDeletedAt(buffer, at)) continue;
      slots[index] = this.#end + TAG_SIZE;
      this.#end += buffer.copy(this.buffer, this.#end, at - TAG_SIZE, at + entrySizeAt(buffer, at));
    }
    this.#slotsUsed = this.size;
    this.#rehash();
  }

  #count(sign: 1 | -1, entrySize: number): void {
    this.size += sign;
    this.#liveBytes += sign * (TAG_SIZE + entrySize);
  }

  #grow(needed: number): void {
    if (needed > BUFFER_BYTES_MAX) {
      throw new InfrastructureError(
        'a partition of a store exceeds 4 GiB of memory',
        'set stateDir',
      );
    }
    const larger = Buffer.alloc(Math.min(BUFFER_BYTES_MAX, 2 * needed));
    this.buffer.copy(larger, 0, 0, this.#end);
    this.buffer = larger;
  }

  #rehash(): void {
    const old = this.#slots;
    let count = SLOTS_MIN;
    while (count < 2 * this.#slotsUsed) count *= 2;
    const slots = new Uint32Array(2 * count);
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      const hash = old[from] ?? 0;
      const at = old[from + 1] ?? ABSENT;
      if (at === ABSENT) continue;
      let slot = (hash << 1) & mask;
      while (slots[slot + 1] !== ABSENT) slot = (slot + 2) & mask;
      slots[slot] = hash;
      slots[slot + 1] = at;
    }
    this.#slots = slots;
    this.#key = undefined;
  }
}
