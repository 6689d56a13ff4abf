/**
 * Sorted entries in a table of the database. Each row is a block of neighbouring entries under the
 * key of its last one, because a call into the database costs as much as copying a hundred entries.
 */
import type { ByteString } from '../records/bytes.ts';
import type { SavedNumber } from '../stores/byte-store.ts';
import {
  compareEntries,
  compareKey,
  entrySizeAt,
  isDeletedAt,
  keyAt,
  valueAt,
} from '../stores/packed-entry.ts';
import type { Table } from './database.ts';

/** With its key, a block of this size fits into a page of 4 KiB. */
const BLOCK_BYTES = 3900;
const NO_BLOCK: Buffer = Buffer.alloc(0);

export class BlockTable {
  readonly #table: Table;
  readonly #count: SavedNumber;
  /** The last block that was read, with the positions of its entries. Scans stay in it for a while. */
  #block = NO_BLOCK;
  #positions: readonly number[] = [];

  constructor(table: Table, count: SavedNumber) {
    this.#table = table;
    this.#count = count;
  }

  get size(): number {
    return this.#count.value;
  }

  get(key: ByteString): ByteString | undefined {
    const index = this.#seek(key);
    const at = this.#positions[index];
    return at !== undefined && compareKey(this.#block, at, key) === 0
      ? valueAt(this.#block, at)
      : undefined;
  }

  keyFrom(key: ByteString): ByteString | undefined {
    return this.#keyOf(this.#seek(key));
  }

  keyBefore(key: ByteString | undefined): ByteString | undefined {
    const index = key === undefined ? 0 : this.#seek(key);
    if (index > 0) return this.#keyOf(index - 1);
    this.#load(this.#table.before(key));
    return this.#keyOf(this.#positions.length - 1);
  }

  /** Applies packed entries, whose positions are sorted by key. Each block is rewritten once. */
  write(buffer: Buffer, changes: Uint32Array): void {
    for (let start = 0, end = 0; start < changes.length; start = end) {
      const block = this.#table.from(keyAt(buffer, changes[start] ?? 0));
      // Keys beyond all others extend the last block.
      this.#load(block ?? this.#table.before(undefined));
      const lastKey = this.#keyOf(this.#positions.length - 1);
      end = block === undefined ? changes.length : start + 1;
      while (end < changes.length && compareKey(buffer, changes[end] ?? 0, lastKey ?? '') <= 0)
        end++;
      this.#replace(lastKey, this.#merged(buffer, changes.subarray(start, end)));
    }
    this.#load(undefined);
  }

  /** Loads the block for a key. Returns the index of the first entry that is not before the key. */
  #seek(key: ByteString): number {
    if (this.size === 0) return 0;
    const last = this.#positions.at(-1);
    const isLoaded =
      last !== undefined &&
      compareKey(this.#block, 0, key) <= 0 &&
      compareKey(this.#block, last, key) >= 0;
    if (!isLoaded) this.#load(this.#table.from(key));
    let low = 0;
    for (let high = this.#positions.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (compareKey(this.#block, this.#positions[middle] ?? 0, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #load(block: Buffer = NO_BLOCK): void {
    const positions: number[] = [];
    for (let at = 0; at < block.length; at += entrySizeAt(block, at)) positions.push(at);
    this.#block = block;
    this.#positions = positions;
  }

  #keyOf(index: number): ByteString | undefined {
    const at = this.#positions[index];
    return at === undefined ? undefined : keyAt(this.#block, at);
  }

  /** The loaded block with the changes applied. */
  #merged(buffer: Buffer, changes: Uint32Array): Buffer {
    const block = this.#block;
    let sizeMax = block.length;
    for (const change of changes) sizeMax += entrySizeAt(buffer, change);
    const merged = sizeMax <= scratch.length ? scratch : Buffer.allocUnsafe(sizeMax);
    let size = 0;
    let at = 0;
    for (const change of changes) {
      const from = at;
      let order = -1;
      for (; at < block.length; at += entrySizeAt(block, at)) {
        order = compareEntries(block, at, buffer, change);
        if (order >= 0) break;
      }
      size += copy(block, from, at - from, merged, size);
      if (order === 0) {
        at += entrySizeAt(block, at);
        this.#count.value--;
      }
      if (isDeletedAt(buffer, change)) continue;
      size += copy(buffer, change, entrySizeAt(buffer, change), merged, size);
      this.#count.value++;
    }
    return merged.subarray(0, size + block.copy(merged, size, at));
  }

  /** Replaces a row by blocks of about equal size. */
  #replace(oldKey: ByteString | undefined, entries: Buffer): void {
    const blockBytes = entries.length / Math.ceil(entries.length / BLOCK_BYTES);
    let isOverwritten = false;
    for (let start = 0, at = 0, end = 0; at < entries.length; at = end) {
      end = at + entrySizeAt(entries, at);
      if (end - start < blockBytes && end < entries.length) continue;
      const key = keyAt(entries, at);
      this.#table.put(key, entries.subarray(start, end));
      isOverwritten ||= key === oldKey;
      start = end;
    }
    if (oldKey !== undefined && !isOverwritten) this.#table.delete(oldKey);
  }
}

const scratch = Buffer.allocUnsafe(16 * BLOCK_BYTES);

/** For a few bytes, a loop is faster than a call into the runtime. */
function copy(source: Buffer, from: number, size: number, target: Buffer, to: number): number {
  if (size > 48) return source.copy(target, to, from, from + size);
  for (let index = 0; index < size; index++) target[to + index] = source[from + index] ?? 0;
  return size;
}
