/**
 * The record cache of a table (KIP-63). Of several updates of a key between two flushes, only the
 * last one goes to the changelog and to the next operators.
 *
 * The store itself is updated at once, so reads never need to look here.
 */
import type { ByteString } from '../records/bytes.ts';
import type { Headers } from '../records/headers.ts';
import type { ByteStore } from './byte-store.ts';
import type { CurrentRecord } from './definition.ts';

/** The bytes counted for an entry in addition to its key and value. */
const ENTRY_BYTES = 64;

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

type Entry = { -readonly [Name in keyof CachedUpdate]: CachedUpdate[Name] } & { order: number };

export class RecordCache {
  readonly #current: CurrentRecord;
  readonly #emit: (update: CachedUpdate) => void;
  readonly #entries = new Map<ByteString, Entry>();
  #updateCount = 0;
  sizeBytes = 0;

  constructor(current: CurrentRecord, emit: (update: CachedUpdate) => void) {
    this.#current = current;
    this.#emit = emit;
  }

  /** Must be called before the update is written to `store`, which still has the old value. */
  add(
    store: ByteStore | undefined,
    key: ByteString,
    value: ByteString | undefined,
    timestamp: number,
    headers: Headers = this.#current.headers,
  ): void {
    const { topic, partition, offset } = this.#current;
    const order = this.#updateCount++;
    const entry = this.#entries.get(key);
    if (entry === undefined) {
      const old = store?.get(key);
      this.#entries.set(key, {
        key,
        value,
        old,
        topic,
        partition,
        offset,
        timestamp,
        headers,
        order,
      });
      this.sizeBytes += ENTRY_BYTES + key.length + (value?.length ?? 0);
      return;
    }
    this.sizeBytes += (value?.length ?? 0) - (entry.value?.length ?? 0);
    entry.value = value;
    entry.topic = topic;
    entry.partition = partition;
    entry.offset = offset;
    entry.timestamp = timestamp;
    entry.headers = headers;
    entry.order = order;
  }

  /** Emits the keys in the order of their last updates, as Java does. */
  flush(): void {
    if (this.#entries.size === 0) return;
    const entries = Array.from(this.#entries.values()).sort((a, b) => a.order - b.order);
    this.#entries.clear();
    this.#updateCount = 0;
    this.sizeBytes = 0;
    for (const entry of entries) {
      // Nobody has seen a key that was added and deleted since the last flush.
      if (entry.value !== undefined || entry.old !== undefined) this.#emit(entry);
    }
  }
}
