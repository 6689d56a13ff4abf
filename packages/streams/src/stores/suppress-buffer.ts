/**
 * The updates that a suppression holds back: the last one of each key, in the order in which they may
 * go on. It logs them when the task commits, each key once.
 */

import { type ByteString, bufferOf, byteString, longAt, longBytes } from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { NO_HEADERS } from '../records/headers.ts';
import type { Serde } from '../records/serde.ts';
import { type ByteStore, type SavedNumber } from './byte-store.ts';
import {
  type Changelog,
  type CurrentRecord,
  type Store,
  type StoreContext,
  StoreDefinition,
} from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { SortedKeys } from './sorted-keys.ts';
import {
  type HeldBack,
  readHeldBack,
  SUPPRESS_HEADERS,
  sizeOf,
  writeHeldBack,
} from './suppress-format.ts';

const TIME_SIZE = 8;

interface SuppressOptions<Key, Value> {
  readonly name: string;
  readonly key: Serde<Key>;
  readonly value: Serde<Value>;
  readonly isLogged: boolean;
  readonly isOnDisk: boolean;
}

/** An update of a table, with the record that it came with. */
export interface HeldUpdate<Key, Value> {
  readonly key: Key;
  readonly value: Value | null;
  readonly old: Value | null;
  readonly timeMs: number;
  readonly record: CurrentRecord;
}

type Updates = Pick<Map<ByteString, HeldBack>, 'get'> & {
  set(key: ByteString, held: HeldBack): void;
  delete(key: ByteString): void;
};
type Order = Pick<SortedKeys, 'add' | 'remove' | 'from'>;

export class SuppressBuffer<Key, Value> implements Store {
  readonly name: string;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;
  readonly #changelog: Changelog;
  readonly #held: Updates;
  /** The time, then the key. */
  readonly #order: Order;
  readonly #toLog = new Set<ByteString>();
  readonly #size: SavedNumber;
  readonly #bytes: SavedNumber;

  constructor(
    definition: StoreDefinition<SuppressBuffer<Key, Value>>,
    { key, value, isOnDisk }: SuppressOptions<Key, Value>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    const { bytes } = context;
    this.#held = isOnDisk ? updatesIn(bytes.open('updates')) : new Map();
    this.#order = isOnDisk ? orderIn(bytes.open('order')) : new SortedKeys([]);
    this.#size = bytes.number('size', 0);
    this.#bytes = bytes.number('bytes', 0);
    this.#changelog = context.changelogOf(definition);
    this.#keys = new KeyCodec(key, this.#changelog.topic, this.#changelog.listener);
    this.#values = new Codec(
      value,
      { topic: this.#changelog.topic, part: 'value' },
      this.#changelog.listener,
    );
  }

  get size(): number {
    return this.#size.value;
  }

  /** What Java would count. */
  get bytes(): number {
    return this.#bytes.value;
  }

  /** The time of the update that goes on next; Infinity if there is none. */
  get firstTimeMs(): number {
    const stored = this.#order.from('');
    return stored === undefined ? Infinity : longAt(stored, 0);
  }

  put({ key, value, old, timeMs, record }: HeldUpdate<Key, Value>): void {
    const bytes = this.#keys.write(key);
    const before = this.#held.get(bytes);
    const writtenOld = this.#write(old);
    const prior = before === undefined ? writtenOld : before.prior;
    // An update of one that waits already takes its place in the order.
    const held = {
      timeMs: before?.timeMs ?? timeMs,
      prior,
      old: writtenOld,
      value: this.#write(value),
      record,
    };
    this.#put(bytes, held, before);
    this.#toLog.add(bytes);
  }

  /** The update that goes on next. It stays until it is removed. */
  first(): HeldUpdate<Key, Value> | undefined {
    const held = this.#first();
    const stored = this.#order.from('');
    if (held === undefined || stored === undefined) return undefined;
    const key = this.#keys.read(stored.slice(TIME_SIZE));
    const { timeMs, record } = held;
    return { key, value: this.#read(held.value), old: this.#read(held.old), timeMs, record };
  }

  removeFirst(): void {
    const stored = this.#order.from('');
    if (stored === undefined) return;
    const key = stored.slice(TIME_SIZE);
    this.#remove(key);
    this.#toLog.add(key);
  }

  /** What was passed on last of a key that is held back; undefined when it is not. */
  passedOnBefore(key: Key): { readonly value: Value | null } | undefined {
    const held = this.#held.get(this.#keys.write(key));
    return held === undefined ? undefined : { value: this.#read(held.prior) };
  }

  flush(): void {
    for (const key of this.#toLog) {
      const held = this.#held.get(key);
      const value = held === undefined ? null : writeHeldBack(held);
      const headers = held === undefined ? NO_HEADERS : SUPPRESS_HEADERS;
      this.#changelog.log(bufferOf(key), value, undefined, headers);
    }
    this.#toLog.clear();
  }

  restore(key: Buffer, value: Buffer | null): void {
    // The key may have left the buffer and come back, with another time, between two commits.
    this.#remove(byteString(key));
    if (value !== null) this.#put(byteString(key), readHeldBack(value), undefined);
  }

  #first(): HeldBack | undefined {
    const stored = this.#order.from('');
    return stored === undefined ? undefined : this.#held.get(stored.slice(TIME_SIZE));
  }

  #put(key: ByteString, held: HeldBack, before: HeldBack | undefined): void {
    if (before === undefined) {
      this.#order.add(longBytes(held.timeMs) + key);
      this.#size.value++;
    } else this.#bytes.value -= sizeOf(key, before);
    this.#bytes.value += sizeOf(key, held);
    this.#held.set(key, held);
  }

  #remove(key: ByteString): void {
    const before = this.#held.get(key);
    if (before === undefined) return;
    this.#size.value--;
    this.#bytes.value -= sizeOf(key, before);
    this.#order.remove(longBytes(before.timeMs) + key);
    this.#held.delete(key);
  }

  #write(value: Value | null): ByteString | null {
    return value === null ? null : this.#values.writeBytes(value);
  }

  #read(value: ByteString | null): Value | null {
    return value === null ? null : this.#values.readBytes(value);
  }
}

export function suppressBuffer<Key, Value>(
  options: SuppressOptions<Key, Value>,
): StoreDefinition<SuppressBuffer<Key, Value>> {
  const { name, isLogged } = options;
  const definition: StoreDefinition<SuppressBuffer<Key, Value>> = new StoreDefinition({
    kind: { type: 'suppress-buffer' },
    name,
    isLogged,
    isPersistent: options.isOnDisk,
    serdes: options,
    open: (context) => new SuppressBuffer(definition, options, context),
  });
  return definition;
}

function updatesIn(store: ByteStore): Updates {
  return {
    get(key) {
      const found = store.get(key);
      return found === undefined ? undefined : readHeldBack(bufferOf(found));
    },
    set: (key, held) => store.set(key, byteString(writeHeldBack(held))),
    delete: (key) => store.delete(key),
  };
}

function orderIn(store: ByteStore): Order {
  return {
    add: (key) => store.set(key, ''),
    remove: (key) => store.delete(key),
    from: (key) => store.keyFrom(key),
  };
}
