/**
 * The records of one side of a join, by key and time: all of them, also those with the same key and
 * time. Their changelog has the headers of each record.
 */

import { type Content } from '@odradek/wire/records';
import { bufferOf, byteString } from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import type { Headers } from '../records/headers.ts';
import { isAbsent } from '../records/results.ts';
import type { Serde } from '../records/serde.ts';
import type { SavedNumber } from './byte-store.ts';
import { type Changelog, type Store, type StoreContext, StoreDefinition } from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { partsOf, WindowBytes, type WindowEntry, windowKey } from './window-bytes.ts';

const NUMBER_MAX = 0x7fffffff;

interface JoinWindowOptions<Key, Value> {
  readonly name: string;
  readonly key: Serde<Key>;
  readonly value: Serde<Value>;
  readonly retentionMs: number;
  /** Whether a record is still found in the millisecond in which its retention ends. */
  readonly showsLast: boolean;
}

export class JoinWindowStore<Key, Value> implements Store {
  readonly name: string;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;
  readonly #bytes: WindowBytes;
  readonly #changelog: Changelog;
  readonly #number: SavedNumber;
  readonly #showsLast: boolean;

  constructor(
    definition: StoreDefinition<JoinWindowStore<Key, Value>>,
    { key, value, retentionMs, showsLast }: JoinWindowOptions<Key, Value>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    this.#number = context.bytes.number('sequence', 0);
    this.#showsLast = showsLast;
    const retention = { retentionMs, showsLast, horizon: context.horizon };
    this.#bytes = new WindowBytes(definition.name, context.bytes, retention);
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

  /** Whether records from this time on may have left the retention. */
  hasExpired(fromMs: number): boolean {
    return Math.max(0, fromMs) + (this.#showsLast ? 0 : 1) < this.#bytes.oldestMs;
  }

  serialize(value: Value | null): Content | null {
    return isAbsent(value) ? null : this.#values.write(value);
  }

  /** A record without a value is logged and not kept, as in Java. */
  add(key: Key, written: Content | null, timestamp: number, headers: Headers): void {
    this.#number.value = (this.#number.value + 1) & NUMBER_MAX;
    const stored = windowKey(this.#keys.write(key), timestamp, this.#number.value);

    if (written !== null) this.#bytes.put(stored, timestamp, byteString(written));
    this.#changelog.log(bufferOf(stored), written, timestamp, headers);
  }

  /** The records of a key with these times, both included, in their order. */
  fetch(key: Key, fromMs: number, toMs: number): readonly WindowEntry[] {
    return this.#bytes.fetch(this.#keys.write(key), fromMs, toMs);
  }

  valueOf(entry: WindowEntry): Value {
    return this.#values.readBytes(entry.value);
  }

  restore(key: Buffer, value: Buffer | null): void {
    const stored = byteString(key);
    // Records of the same key and time that are still to come must not get the number of one before.
    this.#number.value = Math.max(this.#number.value, partsOf(stored).number);
    if (value !== null) this.#bytes.put(stored, partsOf(stored).startMs, byteString(value));
  }
}

export function joinWindowStore<Key, Value>(
  options: JoinWindowOptions<Key, Value>,
): StoreDefinition<JoinWindowStore<Key, Value>> {
  const { name, retentionMs } = options;
  const definition: StoreDefinition<JoinWindowStore<Key, Value>> = new StoreDefinition({
    kind: { type: 'join-windows' },
    needsHorizon: true,
    name,
    isLogged: true,
    changelog: { retentionMs, isCompacted: false },
    isPersistent: true,
    serdes: options,
    open: (context) => new JoinWindowStore(definition, options, context),
  });
  return definition;
}
