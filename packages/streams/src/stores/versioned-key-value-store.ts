/**
 * Values by keys, with their history: what a key had at an earlier time can be looked up, as far back
 * as the store was told to keep it. A record that comes late takes its place in the history.
 *
 * Last values are kept as in other stores, those before them by the time at which they ended, so that
 * they are forgotten together. In the changelog, all of them are records with their own time.
 */

import {
  type ByteString,
  byteString,
  contentOf,
  intBytes,
  longAt,
  longBytes,
} from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { NO_HEADERS } from '../records/headers.ts';
import { isAbsent } from '../records/results.ts';
import type { ByteStore, SavedNumber } from './byte-store.ts';
import { type Changelog, type Horizon, type StoreContext, StoreDefinition } from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { Segments } from './segments.ts';
import type { PutOutcome, TableValues } from './table-values.ts';
import type { KeyValueOptions, Timestamped } from './timestamped-key-value-store.ts';

const TIME_SIZE = 8;
/** Stands before the time of a version without a value. No time begins with it. */
const NO_VALUE = '\xff';

export interface VersionedKeyValueOptions<Key, Value> extends KeyValueOptions<Key, Value> {
  /** How far back values can be looked up, by the time of the stream. Older records are refused. */
  readonly historyMs: number;
}

export class VersionedKeyValueStore<Key, Value> implements TableValues<Key, Value> {
  readonly name: string;
  readonly hasHistory = true;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;
  readonly #historyMs: number;
  /** The time of a value, then the value. */
  readonly #last: ByteStore;
  /** The same for those that are not the last, by key and the time at which they ended. */
  readonly #ended: Segments;
  readonly #changelog: Changelog;
  readonly #observedMs: SavedNumber;
  /** The time from which the history is counted back. After a restore it can be before `#observedMs`. */
  readonly #reachedMs: SavedNumber;
  readonly #horizon: Horizon | undefined;
  foundTimestamp = -1;

  constructor(
    definition: StoreDefinition<VersionedKeyValueStore<Key, Value>>,
    { key, value, historyMs }: VersionedKeyValueOptions<Key, Value>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    this.#observedMs = context.bytes.number('observedMs', -1);
    this.#reachedMs = context.bytes.number('reachedMs', this.#observedMs.value);
    this.#horizon = context.horizon;
    this.#historyMs = historyMs;
    this.#last = context.bytes.open(definition.name);
    this.#ended = new Segments(definition.name, context.bytes, {
      retentionMs: historyMs,
      horizon: context.horizon,
    });
    this.#changelog = context.changelogOf(definition);
    this.#keys = new KeyCodec(key, this.#changelog.topic, this.#changelog.listener);
    this.#values = new Codec(
      value,
      { topic: this.#changelog.topic, part: 'value' },
      this.#changelog.listener,
    );
  }

  /** How many keys have a value. */
  get size(): number {
    return this.#last.size;
  }

  get(key: Key): Value | null {
    const found = this.#last.get(this.#keys.write(key));
    return found === undefined ? null : this.#read(found);
  }

  /** The value that a key had at a time. Beyond the history, only one that it still has is found. */
  getAsOf(key: Key, timestamp: number): Value | null {
    const bytes = this.#keys.write(key);
    const last = this.#last.get(bytes);
    if (last !== undefined && startOf(last) <= timestamp) return this.#read(last);
    if (timestamp < this.oldestMs) return null;
    const found = this.#endedAfter(bytes, timestamp)?.version;
    if (found === undefined || startOf(found) > timestamp || found.startsWith(NO_VALUE))
      return null;
    return this.#read(found);
  }

  /** The values that a key had between two times, oldest first. The current one has no `endMs`. */
  *versions(
    key: Key,
    fromMs: number,
    toMs: number,
  ): Generator<Timestamped<Value> & { readonly endMs?: number }, void, undefined> {
    const bytes = this.#keys.write(key);
    let ended = this.#endedAfter(bytes, Math.max(0, fromMs, this.oldestMs));
    while (ended !== undefined && startOf(ended.version) <= toMs) {
      const { version, endMs } = ended;
      if (!version.startsWith(NO_VALUE))
        yield { value: this.#read(version), timestamp: startOf(version), endMs };
      ended = this.#endedAfter(bytes, endMs);
    }
    const last = this.#last.get(bytes);
    if (last !== undefined && startOf(last) <= toMs)
      yield { value: this.#read(last), timestamp: startOf(last) };
  }

  put(key: Key, value: Value | null, timestamp: number): PutOutcome {
    const bytes = this.#keys.write(key);
    const written = isAbsent(value)
      ? null
      : (this.#changelog.inputValue?.() ?? this.#values.write(value));
    const version = versionOf(written === null ? null : byteString(written), timestamp);
    const outcome = this.#put(bytes, version, timestamp);
    // Compaction keeps a key's last record, so that must be its newest version. Java ignores this.
    if (outcome === 'expired') return outcome;
    this.#changelog.log(this.#keys.content, written, timestamp, NO_HEADERS);
    if (outcome === 'late') this.#logNewest(bytes, timestamp);
    return outcome;
  }

  restore(key: Buffer, value: Buffer | null, timestamp: number): void {
    const version = versionOf(value === null ? null : byteString(value), timestamp);
    this.#put(byteString(key), version, timestamp);
  }

  get oldestMs(): number {
    return this.#reachedMs.value - this.#historyMs;
  }

  #logNewest(key: ByteString, lateMs: number): void {
    const last = this.#last.get(key);
    let newestMs = last === undefined ? lateMs : startOf(last);
    // Without a value, the key was deleted when its last version ended.
    for (
      let ended = this.#endedAfter(key, newestMs);
      ended;
      ended = this.#endedAfter(key, newestMs)
    )
      newestMs = ended.endMs;
    const value = last === undefined ? null : contentOf(last.slice(TIME_SIZE));
    this.#changelog.log(this.#keys.content, value, newestMs, NO_HEADERS);
  }

  #put(key: ByteString, version: ByteString, timestamp: number): PutOutcome {
    if (timestamp < this.oldestMs) return 'expired';
    const reachedMs = Math.min(timestamp, this.#horizon?.timeMs ?? timestamp);
    if (reachedMs > this.#reachedMs.value) this.#reachedMs.value = reachedMs;
    const isNewest = timestamp >= this.#observedMs.value;
    if (isNewest) this.#observedMs.value = timestamp;
    const last = this.#last.get(key);
    if (last !== undefined && startOf(last) <= timestamp) {
      if (startOf(last) < timestamp) this.#end(key, last, timestamp);
      // A value that is removed by a record of its own time leaves no trace, as in Java.
      if (version.startsWith(NO_VALUE)) this.#last.delete(key);
      else this.#last.set(key, version);
      return 'last';
    }
    const next = isNewest ? undefined : this.#endedAfter(key, timestamp);
    if (next !== undefined && startOf(next.version) <= timestamp) {
      if (startOf(next.version) < timestamp) this.#end(key, next.version, timestamp);
      this.#end(key, version, next.endMs);
      return 'late';
    }
    if (next !== undefined || last !== undefined) {
      this.#end(key, version, startOf(next?.version ?? last ?? ''));
      return 'late';
    }
    if (!version.startsWith(NO_VALUE)) this.#last.set(key, version);
    else if (this.#ended.at(timestamp)?.get(endedKey(key, timestamp)) === undefined) {
      this.#end(key, version, timestamp);
    }
    return 'last';
  }

  #end(key: ByteString, version: ByteString, endMs: number): void {
    this.#ended.toPutAt(endMs)?.set(endedKey(key, endMs), version);
  }

  /** The first version of a key that ended after a time. It may have begun after it, too. */
  #endedAfter(
    key: ByteString,
    timestamp: number,
  ): { readonly version: ByteString; readonly endMs: number } | undefined {
    const first = endedKey(key, timestamp + 1);
    const prefix = first.slice(0, -TIME_SIZE);
    for (const bytes of this.#ended.between(timestamp + 1, this.#observedMs.value)) {
      const found = bytes.keyFrom(first);
      if (found?.startsWith(prefix) !== true) continue;
      return { version: bytes.get(found) ?? '', endMs: longAt(found, prefix.length) };
    }
    return undefined;
  }

  #read(version: ByteString): Value {
    this.foundTimestamp = startOf(version);
    return this.#values.readBytes(version.slice(TIME_SIZE));
  }
}

function versionOf(value: ByteString | null, timestamp: number): ByteString {
  return value === null ? NO_VALUE + longBytes(timestamp) : longBytes(timestamp) + value;
}

function startOf(version: ByteString): number {
  return longAt(version, version.startsWith(NO_VALUE) ? 1 : 0);
}

/** Its length before the key keeps keys apart that begin with another one. */
function endedKey(key: ByteString, endMs: number): ByteString {
  return intBytes(key.length) + key + longBytes(endMs);
}

/** For `StreamsBuilder.addStateStore`, `Topology.addStateStore` and `context.store`. */
export function versionedKeyValueStore<Key, Value>(
  options: VersionedKeyValueOptions<Key, Value>,
): StoreDefinition<VersionedKeyValueStore<Key, Value>> {
  const { name, isLogged = true, historyMs } = options;
  if (!Number.isSafeInteger(historyMs) || historyMs < 0) {
    throw new RangeError(`historyMs of ${name} is ${historyMs}; at least 0, and whole`);
  }
  const definition: StoreDefinition<VersionedKeyValueStore<Key, Value>> = new StoreDefinition({
    kind: { type: 'table' },
    needsHorizon: true,
    name,
    isLogged,
    changelog: { retentionMs: undefined, isCompacted: true, historyMs },
    isPersistent: true,
    keySerde: options.key,
    serdes: options,
    open: (context) => new VersionedKeyValueStore(definition, options, context),
  });
  return definition;
}
