/** Values by keys, for processors: without a time of their own. */

import { shown } from '../errors.ts';
import { type ByteString, bufferOf, byteString } from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { NO_HEADERS } from '../records/headers.ts';
import { isAbsent } from '../records/results.ts';
import type { ByteStore } from './byte-store.ts';
import { type Changelog, type Store, type StoreContext, StoreDefinition } from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { type KeyRange, scanRange } from './key-range.ts';
import { RecentKeys } from './recent-keys.ts';
import type { KeyValueOptions } from './timestamped-key-value-store.ts';

export interface KeyValueStoreOptions<Key, Value> extends KeyValueOptions<Key, Value> {
  /** Makes it an LRU store in memory: beyond this size, the least recently used key is deleted. */
  readonly entriesMax?: number;
}

export class KeyValueStore<Key, Value> implements Store {
  readonly name: string;
  readonly #context: StoreContext;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;
  readonly #bytes: ByteStore;
  readonly #changelog: Changelog;
  readonly #recent: RecentKeys | undefined;

  constructor(
    definition: StoreDefinition<KeyValueStore<Key, Value>>,
    { key, value, entriesMax }: KeyValueStoreOptions<Key, Value>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    this.#context = context;
    this.#recent = entriesMax === undefined ? undefined : new RecentKeys(entriesMax);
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

  get(key: Key): Value | null {
    const bytes = this.#keys.write(key);
    const found = this.#bytes.get(bytes);
    if (found === undefined) return null;
    this.#recent?.use(bytes);
    return this.#values.readBytes(found);
  }

  /** Null removes the key. */
  put(key: Key, value: Value | null): void {
    const bytes = this.#keys.write(key);
    const written = isAbsent(value) ? null : this.#values.write(value);
    const { timestamp } = this.#context.current;
    this.#write(bytes, written === null ? undefined : byteString(written));
    this.#changelog.log(this.#keys.content, written, timestamp, NO_HEADERS);
    for (let oldest = this.#recent?.surplus; oldest !== undefined; oldest = this.#recent?.surplus) {
      this.#write(oldest, undefined);
      this.#changelog.log(bufferOf(oldest), null, timestamp, NO_HEADERS);
    }
  }

  /** Tells what was there before, and changes nothing if something was. */
  putIfAbsent(key: Key, value: Value): Value | null {
    const before = this.get(key);
    if (before === null) this.put(key, value);
    return before;
  }

  delete(key: Key): Value | null {
    const before = this.get(key);
    this.put(key, null);
    return before;
  }

  /** Entries in the order of their keys' bytes. The store may change meanwhile. */
  *entries(range: KeyRange<Key> = {}): Generator<readonly [Key, Value], void, undefined> {
    for (const [key, value] of scanRange(this.#bytes, this.#keys, range)) {
      yield [this.#keys.read(key), this.#values.readBytes(value)];
    }
  }

  /** Evicts nothing: the changelog has a tombstone for each evicted key. */
  restore(key: Buffer, value: Buffer | null): void {
    this.#write(byteString(key), value === null ? undefined : byteString(value));
  }

  #write(key: ByteString, value: ByteString | undefined): void {
    if (value === undefined) {
      this.#bytes.delete(key);
      this.#recent?.remove(key);
    } else {
      this.#bytes.set(key, value);
      this.#recent?.use(key);
    }
  }
}

/** For `StreamsBuilder.addStateStore`, `Topology.addStateStore` and `context.store`. */
export function keyValueStore<Key, Value>(
  options: KeyValueStoreOptions<Key, Value>,
): StoreDefinition<KeyValueStore<Key, Value>> {
  const { name, isLogged = true, entriesMax } = options;
  if (entriesMax !== undefined && !(Number.isSafeInteger(entriesMax) && entriesMax >= 1)) {
    throw new RangeError(
      `entriesMax of ${name} is ${shown(entriesMax)}; it must be an integer of at least 1`,
    );
  }
  const definition: StoreDefinition<KeyValueStore<Key, Value>> = new StoreDefinition({
    kind: { type: 'key-value' },
    name,
    isLogged,
    isPersistent: entriesMax === undefined,
    keySerde: options.key,
    serdes: options,
    open: (context) => new KeyValueStore(definition, options, context),
  });
  return definition;
}
