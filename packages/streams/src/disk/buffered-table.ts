/**
 * A table on disk behind a buffer in memory, which collects writes and keeps what was read. A table
 * that has fitted into the buffer since it was empty is never read from disk.
 */
import type { ByteString } from '../records/bytes.ts';
import type { ByteStore } from '../stores/byte-store.ts';
import { isDeletedAt, valueAt } from '../stores/packed-entry.ts';
import { ABSENT, PackedMap } from '../stores/packed-map.ts';
import { SortedKeys } from '../stores/sorted-keys.ts';
import type { BlockTable } from './block-table.ts';
import { KeyFilter } from './key-filter.ts';
import { sortEntries } from './sort-entries.ts';

/** The estimated heap for a key in `SortedKeys`. */
const SORTED_KEY_BYTES = 64;
/** A scan that meets this many deleted keys in a row removes them from disk. */
const SKIPPED_MAX = 16;

export class BufferedTable implements ByteStore {
  readonly #table: BlockTable;
  /** The tag of a changed entry is its index in `#changes`, plus 1. */
  #map = new PackedMap();
  /** The positions of the entries that differ from the table. */
  #changes: number[] = [];
  /** The buffered keys that have a value. Built by the first scan. */
  #sorted: SortedKeys | undefined;
  /** Whether the buffer has all entries. */
  #isComplete: boolean;
  /** Of the keys on disk that the buffer has dropped. Only known for a table that was complete before. */
  #dropped: KeyFilter | undefined;
  /** The last key that a scan has found on disk. */
  #scanned: ByteString | undefined;

  constructor(table: BlockTable) {
    this.#table = table;
    this.#isComplete = table.size === 0;
  }

  get bufferBytes(): number {
    return (
      this.#map.usedBytes + (this.#sorted === undefined ? 0 : SORTED_KEY_BYTES * this.#map.size)
    );
  }

  get size(): number {
    if (this.#isComplete) return this.#map.size;
    this.writeOut();
    return this.#table.size;
  }

  get(key: ByteString): ByteString | undefined {
    const at = this.#map.find(key);
    if (at !== ABSENT) return valueAt(this.#map.buffer, at);
    if (this.#isComplete || this.#dropped?.lacks(key)) return undefined;
    const value = this.#table.get(key);
    // A scan must not pull the whole table into memory.
    if (key !== this.#scanned) this.#keep(key, value);
    return value;
  }

  set(key: ByteString, value: ByteString | undefined): void {
    const at = this.#keep(key, value);
    const tag = this.#map.tagAt(at);
    if (tag === 0) this.#map.setTag(at, this.#changes.push(at));
    else this.#changes[tag - 1] = at;
  }

  delete(key: ByteString): void {
    this.set(key, undefined);
  }

  keyFrom(key: ByteString): ByteString | undefined {
    const buffered = this.#order().from(key);
    if (this.#isComplete) return buffered;
    const saved = this.#skipDeleted(this.#table.keyFrom(key), (each) =>
      this.#table.keyFrom(`${each}\0`),
    );
    return saved === undefined || (buffered !== undefined && buffered < saved) ? buffered : saved;
  }

  keyAfter(key: ByteString): ByteString | undefined {
    return this.keyFrom(`${key}\0`);
  }

  keyBefore(key: ByteString | undefined): ByteString | undefined {
    const buffered = this.#order().before(key);
    if (this.#isComplete) return buffered;
    const saved = this.#skipDeleted(this.#table.keyBefore(key), (each) =>
      this.#table.keyBefore(each),
    );
    return saved === undefined || (buffered !== undefined && buffered > saved) ? buffered : saved;
  }

  /** Writes the changes into the database's open transaction. */
  writeOut(): void {
    if (this.#changes.length === 0) return;
    const positions = new Uint32Array(this.#changes);
    for (const at of positions) this.#map.setTag(at, 0);
    this.#changes = [];
    sortEntries(this.#map.buffer, positions);
    this.#table.write(this.#map.buffer, positions);
  }

  /** Frees the buffer, or only its garbage if that is most of it. */
  evict(): void {
    this.writeOut();
    if (this.#map.isSparse) return this.#map.compact();
    if (this.#isComplete) this.#dropped = new KeyFilter(this.#map.seed);
    this.#dropped?.add(this.#map);
    if (this.#dropped?.isFull || this.#table.size === 0) this.#dropped = undefined;
    this.#map = new PackedMap(this.#map.seed);
    this.#sorted = undefined;
    this.#isComplete = this.#table.size === 0;
  }

  #keep(key: ByteString, value: ByteString | undefined): number {
    const { size } = this.#map;
    const at = this.#map.set(key, value);
    this.#sorted?.follow(key, this.#map.size - size);
    return at;
  }

  #order(): SortedKeys {
    this.#sorted ??= new SortedKeys(this.#map.keys());
    return this.#sorted;
  }

  #skipDeleted(
    first: ByteString | undefined,
    next: (key: ByteString) => ByteString | undefined,
  ): ByteString | undefined {
    let key = first;
    for (let skipped = 0; key !== undefined; key = next(key)) {
      const at = this.#map.find(key);
      if (at === ABSENT || !isDeletedAt(this.#map.buffer, at)) break;
      if (++skipped === SKIPPED_MAX) this.writeOut();
    }
    this.#scanned = key;
    return key;
  }
}
