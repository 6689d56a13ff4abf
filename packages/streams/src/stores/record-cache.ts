/**
 * The record cache of a table (KIP-63). Of several updates of a key between two flushes, only the
 * last one goes to the changelog and to the next operators.
 *
 * The store itself is updated at once, so reads never need to look here.
 */
import type { ByteString } from '../records/bytes.ts';
import { type Headers, NO_HEADERS } from '../records/headers.ts';
import type { ByteStore } from './byte-store.ts';
import type { CurrentRecord } from './definition.ts';
import { keyAt, valueAt } from './packed-entry.ts';
import { ABSENT, PackedMap } from './packed-map.ts';

/** The last update of a key, and the input record that caused it. */
export interface CachedUpdate extends CurrentRecord {
  readonly key: ByteString;
  /** Undefined if the key was deleted. */
  readonly value: ByteString | undefined;
  /** The value at the last flush. */
  readonly old: ByteString | undefined;
}

/** The operator that writes to a cached store. */
export interface CacheOwner<Key, Value> {
  /** Undefined if the application has no record cache. */
  openCache(emit: (update: CachedUpdate) => void): RecordCache | undefined;
  forward(
    key: Key,
    value: Value | null,
    timestamp: number,
    headers: Headers,
    old: Value | null,
  ): void;
}

export interface CacheOptions {
  readonly sendsOldValues: boolean;
}

/** The numbers of an entry lie side by side, so that an update touches little memory. */
const POSITION = 0;
const ORDER = 1;
const OFFSET = 2;
const TIMESTAMP = 3;
const TOPIC = 4;
const FIELD_COUNT = 5;
const ENTRY_BYTES = FIELD_COUNT * Float64Array.BYTES_PER_ELEMENT;

export class RecordCache {
  readonly #current: CurrentRecord;
  readonly #partition: number;
  readonly #emit: (update: CachedUpdate) => void;
  /** The last values. The tag of each is the index of its entry. */
  #values = new PackedMap();
  #fields = new Float64Array(FIELD_COUNT);
  #old: (ByteString | undefined)[] = [];
  #headers = new Map<number, Headers>();
  readonly #topics: string[] = [];
  #updateCount = 0;
  #oldBytes = 0;

  constructor(current: CurrentRecord, partition: number, emit: (update: CachedUpdate) => void) {
    this.#current = current;
    this.#partition = partition;
    this.#emit = emit;
  }

  get sizeBytes(): number {
    return this.#values.entryBytes + this.#oldBytes + this.#old.length * ENTRY_BYTES;
  }

  /** Must be called before the update is written to `store`, which still has the old value. */
  add(
    store: ByteStore | undefined,
    key: ByteString,
    value: ByteString | undefined,
    timestamp: number,
    headers: Headers = this.#current.headers,
  ): void {
    const values = this.#values;
    const isNew = values.find(key) === ABSENT;
    const at = values.set(key, value);
    if (isNew) values.setTag(at, this.#addEntry(store?.get(key)));
    const index = values.tagAt(at);
    const { topic, offset } = this.#current;
    const topicIndex = this.#topics.indexOf(topic);
    const fields = this.#fields;
    const first = index * FIELD_COUNT;
    fields[first + POSITION] = at;
    fields[first + ORDER] = this.#updateCount++;
    fields[first + OFFSET] = offset;
    fields[first + TIMESTAMP] = timestamp;
    fields[first + TOPIC] = topicIndex < 0 ? this.#topics.push(topic) - 1 : topicIndex;
    if (headers.length > 0) this.#headers.set(index, headers.map(copyOf));
    else if (this.#headers.size > 0) this.#headers.delete(index);
  }

  /** Emits the keys in the order of their last updates, as Java does. */
  flush(): void {
    if (this.#old.length === 0) return;
    const { buffer } = this.#values;
    const fields = this.#fields;
    const olds = this.#old;
    const headers = this.#headers;
    // Emptied first, because a later processor may write to the same store.
    this.#values = new PackedMap();
    this.#fields = new Float64Array(FIELD_COUNT);
    this.#old = [];
    this.#headers = new Map();
    this.#updateCount = 0;
    this.#oldBytes = 0;
    const field = (index: number, which: number): number =>
      fields[index * FIELD_COUNT + which] ?? 0;
    const order = olds.map((_, index) => index).sort((a, b) => field(a, ORDER) - field(b, ORDER));
    for (const index of order) {
      const value = valueAt(buffer, field(index, POSITION));
      const old = olds[index];
      // Nobody has seen a key that was added and deleted since the last flush.
      if (value === undefined && old === undefined) continue;
      this.#emit({
        key: keyAt(buffer, field(index, POSITION)),
        value,
        old,
        topic: this.#topics[field(index, TOPIC)] ?? '',
        partition: this.#partition,
        offset: field(index, OFFSET),
        timestamp: field(index, TIMESTAMP),
        headers: headers.get(index) ?? NO_HEADERS,
      });
    }
  }

  /** Returns its index. */
  #addEntry(old: ByteString | undefined): number {
    const count = this.#old.push(old);
    this.#oldBytes += old?.length ?? 0;
    if (count * FIELD_COUNT > this.#fields.length) {
      const larger = new Float64Array(2 * count * FIELD_COUNT);
      larger.set(this.#fields);
      this.#fields = larger;
    }
    return count - 1;
  }
}

/** A header is a view of a whole fetched block, which must not stay in memory for it. */
function copyOf({ key, value }: Headers[number]): Headers[number] {
  return { key, value: value === null ? null : Buffer.from(value) };
}
