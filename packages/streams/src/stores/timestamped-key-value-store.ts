/**
 * Values with the time of the record that they are from: what a table has. In the store, as in
 * Java's, a value follows its time; in the changelog, the time is that of the record.
 */

import { type ByteString, byteString, contentOf, longAt, longBytes } from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { type Headers, NO_HEADERS } from '../records/headers.ts';
import { isAbsent } from '../records/results.ts';
import type { Serde } from '../records/serde.ts';
import type { ByteStore } from './byte-store.ts';
import { type Changelog, type StoreContext, StoreDefinition } from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { type KeyRange, scanRange } from './key-range.ts';
import type { CacheOptions, CacheOwner, RecordCache } from './record-cache.ts';
import type { PutOutcome, TableValues } from './table-values.ts';

const TIME_SIZE = 8;

export interface KeyValueOptions<Key, Value> {
  readonly name: string;
  readonly key: Serde<Key>;
  readonly value: Serde<Value>;
  /** Whether changes go to a topic, from which the store can be made anew. They do unless set. */
  readonly isLogged?: boolean;
}

export interface Timestamped<Value> {
  readonly value: Value;
  readonly timestamp: number;
}

export class TimestampedKeyValueStore<Key, Value> implements TableValues<Key, Value> {
  readonly name: string;
  readonly hasHistory = false;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;
  readonly #bytes: ByteStore;
  readonly #changelog: Changelog;
  #cache: RecordCache | undefined;
  /** Of the value that `get` found last: an object for both would cost more than finding it. */
  foundTimestamp = -1;

  constructor(
    definition: StoreDefinition<TimestampedKeyValueStore<Key, Value>>,
    { key, value }: KeyValueOptions<Key, Value>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    this.#bytes = context.bytes.open(definition.name);
    this.#changelog = context.changelogOf(definition);
    this.#keys = new KeyCodec(key, this.#changelog.topic, this.#changelog.listener);
    this.#values = new Codec(
      value,
      { topic: this.#changelog.topic, part: 'value' },
      this.#changelog.listener,
    );
  }

  get size(): number {
    return this.#bytes.size;
  }

  get keepsWrittenBytes(): boolean {
    return this.#changelog.inputValue === undefined;
  }

  get(key: Key): Value | null {
    const found = this.#bytes.get(this.#keys.write(key));
    return found === undefined ? null : this.#read(found);
  }

  getSerialized(key: Key): ByteString | undefined {
    return this.#bytes.get(this.#keys.write(key))?.slice(TIME_SIZE);
  }

  /** Null removes the key. */
  put(key: Key, value: Value | null, timestamp: number, headers?: Headers): PutOutcome {
    const bytes = this.#keys.write(key);
    const written = isAbsent(value) ? null : this.#write(value);
    const stored = written === null ? undefined : longBytes(timestamp) + written;
    this.#cache?.add(this.#bytes, bytes, stored, timestamp, headers);
    if (stored === undefined) this.#bytes.delete(bytes);
    else this.#bytes.set(bytes, stored);
    if (this.#cache !== undefined) return 'cached';
    this.#changelog.log(
      this.#keys.content,
      written === null ? null : contentOf(written),
      timestamp,
      NO_HEADERS,
    );
    return 'last';
  }

  /** Sends updates through the record cache, if the application has one. */
  useCache(owner: CacheOwner<Key, Value>, { sendsOldValues }: CacheOptions): void {
    this.#cache = owner.openCache(({ key, value, old, timestamp, headers }) => {
      const logged = value === undefined ? null : contentOf(value.slice(TIME_SIZE));
      this.#changelog.log(contentOf(key), logged, timestamp, NO_HEADERS);
      const before = sendsOldValues && old !== undefined ? this.#read(old) : null;
      const now = value === undefined ? null : this.#read(value);
      owner.forward(this.#keys.read(key), now, timestamp, headers, before);
    });
  }

  /** Entries in the order of their keys' bytes. The store may change meanwhile. */
  *entries(
    range: KeyRange<Key> = {},
  ): Generator<readonly [Key, Timestamped<Value>], void, undefined> {
    for (const [key, found] of scanRange(this.#bytes, this.#keys, range)) {
      const value = this.#read(found);
      yield [this.#keys.read(key), { value, timestamp: this.foundTimestamp }];
    }
  }

  restore(key: Buffer, value: Buffer | null, timestamp: number): void {
    const bytes = byteString(key);
    if (value === null) this.#bytes.delete(bytes);
    else this.#bytes.set(bytes, longBytes(timestamp) + byteString(value));
  }

  #write(value: Value): ByteString {
    const input = this.#changelog.inputValue?.();
    return input === undefined ? this.#values.writeBytes(value) : byteString(input);
  }

  #read(found: ByteString): Value {
    this.foundTimestamp = longAt(found, 0);
    return this.#values.readBytes(found, TIME_SIZE);
  }
}

/** For `StreamsBuilder.addStateStore`, `Topology.addStateStore` and `context.store`. */
export function timestampedKeyValueStore<Key, Value>(
  options: KeyValueOptions<Key, Value>,
  { copiedTopic }: { readonly copiedTopic?: string } = {},
): StoreDefinition<TimestampedKeyValueStore<Key, Value>> {
  const { name, isLogged = true } = options;
  const definition: StoreDefinition<TimestampedKeyValueStore<Key, Value>> = new StoreDefinition({
    kind: { type: 'table' },
    name,
    isLogged,
    isPersistent: true,
    keySerde: options.key,
    serdes: options,
    copiedTopic,
    open: (context) => new TimestampedKeyValueStore(definition, options, context),
  });
  return definition;
}
