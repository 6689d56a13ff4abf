/**
 * A key-value store for processors that keeps a timestamp and headers with each value. In the
 * changelog they are the timestamp and the headers of the record. Spec: KIP-1271.
 */
import {
  type ByteString,
  bufferOf,
  byteString,
  intAt,
  intBytes,
  longAt,
  longBytes,
} from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { type Headers, NO_HEADERS } from '../records/headers.ts';
import type { ByteStore } from './byte-store.ts';
import { type Changelog, type Store, type StoreContext, StoreDefinition } from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { type KeyRange, scanRange } from './key-range.ts';
import type { KeyValueOptions, Timestamped } from './timestamped-key-value-store.ts';

/** A stored entry is the timestamp, the length of the value, the value, and the headers as JSON. */
const LENGTH_AT = 8;
const VALUE_AT = 12;

export interface ValueWithHeaders<Value> extends Timestamped<Value> {
  readonly headers: Headers;
}

export function keyValueStoreWithHeaders<Key, Value>(
  options: KeyValueOptions<Key, Value>,
): StoreDefinition<KeyValueStoreWithHeaders<Key, Value>> {
  const definition: StoreDefinition<KeyValueStoreWithHeaders<Key, Value>> = new StoreDefinition({
    kind: { type: 'key-value-with-headers' },
    name: options.name,
    isLogged: options.isLogged ?? true,
    isPersistent: true,
    serdes: options,
    open: (context) =>
      new KeyValueStoreWithHeaders(options, context, context.changelogOf(definition)),
  });
  return definition;
}

export class KeyValueStoreWithHeaders<Key, Value> implements Store {
  readonly name: string;
  readonly #current: StoreContext['current'];
  readonly #bytes: ByteStore;
  readonly #changelog: Changelog;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;

  constructor(
    { name, key, value }: KeyValueOptions<Key, Value>,
    context: StoreContext,
    changelog: Changelog,
  ) {
    this.name = name;
    this.#current = context.current;
    this.#bytes = context.bytes.open(name);
    this.#changelog = changelog;
    this.#keys = new KeyCodec(key, changelog.topic, changelog.listener);
    this.#values = new Codec(value, { topic: changelog.topic, part: 'value' }, changelog.listener);
  }

  get(key: Key): ValueWithHeaders<Value> | null {
    const stored = this.#bytes.get(this.#keys.write(key));
    return stored === undefined ? null : this.#decode(stored);
  }

  /** Null deletes the key. */
  put(key: Key, entry: ValueWithHeaders<Value> | null): void {
    const { timestamp, headers } = entry ?? this.#current;
    const value = entry === null ? null : this.#values.write(entry.value);
    this.#write(this.#keys.write(key), value, timestamp, headers);
    this.#changelog.log(this.#keys.content, value, timestamp, headers);
  }

  *entries(
    range: KeyRange<Key> = {},
  ): Generator<readonly [Key, ValueWithHeaders<Value>], void, undefined> {
    for (const [key, stored] of scanRange(this.#bytes, this.#keys, range))
      yield [this.#keys.read(key), this.#decode(stored)];
  }

  restore(
    key: Buffer,
    value: Buffer | null,
    timestamp: number,
    record?: { readonly headers: Headers },
  ): void {
    this.#write(byteString(key), value, timestamp, record?.headers ?? NO_HEADERS);
  }

  #write(
    key: ByteString,
    value: string | Uint8Array | null,
    timestamp: number,
    headers: Headers,
  ): void {
    if (value === null) {
      this.#bytes.delete(key);
      return;
    }
    const bytes = byteString(value);
    const pairs = headers.map((header) => [
      byteString(header.key),
      header.value && byteString(header.value),
    ]);
    this.#bytes.set(
      key,
      longBytes(timestamp) + intBytes(bytes.length) + bytes + JSON.stringify(pairs),
    );
  }

  #decode(stored: ByteString): ValueWithHeaders<Value> {
    const end = VALUE_AT + intAt(stored, LENGTH_AT);
    const pairs: readonly [ByteString, ByteString | null][] = JSON.parse(stored.slice(end));
    return {
      value: this.#values.readBytes(stored.slice(VALUE_AT, end)),
      timestamp: longAt(stored, 0),
      headers: pairs.map(([key, value]) => ({
        key: bufferOf(key).toString(),
        value: value === null ? null : bufferOf(value),
      })),
    };
  }
}
