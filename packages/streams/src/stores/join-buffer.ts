/**
 * The records of a stream that wait until the table that they are joined with has had the time to
 * catch up: by their time, and all of them, also those with the same key and time.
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
import { NO_HEADERS } from '../records/headers.ts';
import type { Serde } from '../records/serde.ts';
import type { ByteStore, SavedNumber } from './byte-store.ts';
import {
  type Changelog,
  type CurrentRecord,
  type FailedRecord,
  type Horizon,
  type Store,
  type StoreContext,
  StoreDefinition,
} from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { Removals } from './removals.ts';
import { readHeldBack, writeHeldBack } from './suppress-format.ts';

/** Java's keys begin with a byte that says that the time comes first; then the key, and a number. */
const TIME_FIRST = '\0';
const KEY_AT = 9;
const NUMBER_SIZE = 4;
const NUMBER_MAX = 0x7fffffff;

interface JoinBufferOptions<Key, Value> {
  readonly name: string;
  readonly key: Serde<Key>;
  readonly value: Serde<Value>;
  readonly graceMs: number;
}

export class JoinBuffer<Key, Value> implements Store {
  readonly name: string;
  readonly #graceMs: number;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;
  readonly #bytes: ByteStore;
  readonly #changelog: Changelog;
  readonly #number: SavedNumber;
  readonly #observedMs: SavedNumber;
  readonly #horizon: Horizon | undefined;
  readonly #removals: Removals;

  constructor(
    definition: StoreDefinition<JoinBuffer<Key, Value>>,
    { key, value, graceMs }: JoinBufferOptions<Key, Value>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    this.#observedMs = context.bytes.number('observedMs', -1);
    this.#number = context.bytes.number('sequence', 0);
    this.#graceMs = graceMs;
    this.#bytes = context.bytes.open(definition.name);
    this.#changelog = context.changelogOf(definition);
    this.#horizon = context.horizon;
    this.#removals = new Removals(this.#bytes, this.#changelog, context);
    this.#keys = new KeyCodec(key, this.#changelog.topic, this.#changelog.listener);
    this.#values = new Codec(
      value,
      { topic: this.#changelog.topic, part: 'value' },
      this.#changelog.listener,
    );
  }

  /** Says whether it waits now: one that comes later than the grace does not. */
  put(key: Key, value: Value, record: CurrentRecord): boolean {
    const { timestamp } = record;
    if (timestamp < this.#observedMs.value - this.#graceMs) return false;
    this.#observedMs.value = Math.max(this.#observedMs.value, timestamp);
    this.#number.value = (this.#number.value + 1) & NUMBER_MAX;
    const written = this.#values.writeBytes(value);
    const stored =
      TIME_FIRST + longBytes(timestamp) + this.#keys.write(key) + intBytes(this.#number.value);
    const held = writeHeldBack({ timeMs: 0, prior: null, old: null, value: written, record });
    this.#bytes.set(stored, byteString(held));
    this.#removals.noteAdded(timestamp);
    this.#changelog.log(bufferOf(stored), held, undefined, NO_HEADERS);
    return true;
  }

  /** Returns the time up to which records are due. */
  advanceTime(timeMs: number): number {
    this.#observedMs.value = Math.max(this.#observedMs.value, timeMs);
    return this.#observedMs.value - this.#graceMs;
  }

  /** Hands out those that have waited long enough, the earliest first. */
  takeDue(take: (key: Key, value: Value, record: FailedRecord) => void): void {
    const dueMs = this.#observedMs.value - this.#graceMs;
    for (
      let stored = this.#bytes.keyFrom('');
      stored !== undefined && longAt(stored, 1) <= dueMs;
      stored = this.#bytes.keyFrom('')
    ) {
      const { value, record } = readHeldBack(bufferOf(this.#bytes.get(stored) ?? ''));
      const key = stored.slice(KEY_AT, -NUMBER_SIZE);
      const whole = { ...record, key: bufferOf(key), value: bufferOf(value ?? '') };
      take(this.#keys.read(key), this.#values.readBytes(value ?? ''), whole);
      this.#removals.remove(stored, longAt(stored, 1));
    }
  }

  flush(): void {
    this.#removals.flush();
  }

  restore(key: Buffer, value: Buffer | null): void {
    const stored: ByteString = byteString(key);
    const timeMs = longAt(stored, 1);
    this.advanceTime(Math.min(timeMs, this.#horizon?.timeMs ?? timeMs));
    this.#removals.noteRestored(timeMs);
    // Records that are still to come must not get the number of one that waits.
    this.#number.value = Math.max(this.#number.value, intAt(stored, stored.length - NUMBER_SIZE));
    if (value === null) this.#bytes.delete(stored);
    else this.#bytes.set(stored, byteString(value));
  }
}

export function joinBuffer<Key, Value>(
  options: JoinBufferOptions<Key, Value>,
): StoreDefinition<JoinBuffer<Key, Value>> {
  const { name } = options;
  const definition: StoreDefinition<JoinBuffer<Key, Value>> = new StoreDefinition({
    kind: { type: 'join-buffer' },
    needsHorizon: true,
    name,
    isLogged: true,
    isPersistent: true,
    serdes: options,
    open: (context) => new JoinBuffer(definition, options, context),
  });
  return definition;
}
