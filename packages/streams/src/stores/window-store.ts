/** Aggregates of windows: by key and start, with the time of the latest record that is in them. */

import {
  type ByteString,
  bufferOf,
  byteString,
  contentOf,
  longAt,
  longBytes,
} from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { type Headers, NO_HEADERS } from '../records/headers.ts';
import { isAbsent } from '../records/results.ts';
import type { Serde } from '../records/serde.ts';
import type { WindowBounds } from '../time/window-bounds.ts';
import type { Windowed } from '../time/windowed.ts';
import { type Changelog, type Store, type StoreContext, StoreDefinition } from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import type { CacheOptions, CacheOwner, RecordCache } from './record-cache.ts';
import type { StoreKind } from './store-kind.ts';
import { partsOf, WindowBytes, type WindowEntry, windowKey } from './window-bytes.ts';

const TIME_SIZE = 8;

export interface WindowStoreOptions<Key, Value> {
  readonly name: string;
  readonly key: Serde<Key>;
  readonly value: Serde<Value>;
  /** How long windows are kept, by the time of the stream. */
  readonly retentionMs: number;
  readonly isLogged?: boolean;
  /** Whether windows can be read in the moment in which they are over. */
  readonly showsLast?: boolean;
  /** See `Retention`. */
  readonly emitsOnClose?: boolean;
  /** Names the size of the windows, which their keys leave out. */
  readonly layout?: string;
}

/** What a store has of one window. */
export interface StoredWindow<Key, Value> {
  readonly key: Key;
  readonly startMs: number;
  readonly value: Value;
  readonly timestamp: number;
}

export class WindowStore<Key, Value> implements Store {
  readonly name: string;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;
  readonly #bytes: WindowBytes;
  readonly #context: StoreContext;
  readonly #changelog: Changelog;
  #cache: RecordCache | undefined;
  /** Of the value that `get` found last. */
  foundTimestamp = -1;

  constructor(
    definition: StoreDefinition<WindowStore<Key, Value>>,
    { key, value, retentionMs, showsLast, emitsOnClose }: WindowStoreOptions<Key, Value>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    this.#context = context;
    this.#bytes = new WindowBytes(definition.name, context.bytes, {
      retentionMs,
      showsLast,
      emitsOnClose,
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

  get isCached(): boolean {
    return this.#cache !== undefined;
  }

  get size(): number {
    return this.#bytes.size;
  }

  /** How far the emission of closed windows may be behind. */
  get intervalMs(): number {
    return this.#bytes.intervalMs;
  }

  /** What lies before it has left the retention. */
  get oldestMs(): number {
    return this.#bytes.oldestMs;
  }

  get(key: Key, startMs: number): Value | null {
    const found = this.#bytes.get(this.#keys.write(key), startMs);
    return found === undefined ? null : this.#read(found);
  }

  /** Null removes the window. */
  put(key: Key, startMs: number, value: Value | null, timestamp: number, headers?: Headers): void {
    const stored = windowKey(this.#keys.write(key), startMs, 0);
    const written = isAbsent(value) ? null : this.#values.writeBytes(value);
    const bytes = written === null ? undefined : longBytes(timestamp) + written;
    this.#cache?.add(this.#bytes.segmentFor(startMs), stored, bytes, timestamp, headers);
    const isKept = this.#bytes.put(stored, startMs, bytes);
    if (!isKept && bytes !== undefined) this.#context.dropExpired?.(startMs);
    if (this.#cache !== undefined) return;
    this.#changelog.log(
      bufferOf(stored),
      written === null ? null : contentOf(written),
      timestamp,
      NO_HEADERS,
    );
  }

  /** Sends updates through the record cache, if the application has one. */
  useCache(
    owner: CacheOwner<Windowed<Key>, Value>,
    { sendsOldValues }: CacheOptions,
    bounds: WindowBounds,
  ): void {
    this.#cache = owner.openCache(({ key, value, old, timestamp, headers }) => {
      const logged = value === undefined ? null : contentOf(value.slice(TIME_SIZE));
      this.#changelog.log(bufferOf(key), logged, timestamp, NO_HEADERS);
      const before = sendsOldValues && old !== undefined ? this.#read(old) : null;
      const now = value === undefined ? null : this.#read(value);
      const { key: inner, startMs } = partsOf(key);
      const window = { key: this.#keys.read(inner), startMs, endMs: bounds.endMsOf(startMs) };
      owner.forward(window, now, timestamp, headers, before);
    });
  }

  /** The windows of a key that start at these times, both included, by their start. */
  fetch(key: Key, fromMs: number, toMs: number): StoredWindow<Key, Value>[] {
    const found = this.#bytes.fetch(this.#keys.write(key), fromMs, toMs);
    return found.map(({ startMs, value }) => {
      return { key, startMs, value: this.#read(value), timestamp: this.foundTimestamp };
    });
  }

  /** The windows of all keys that start at these times, by their start and then by key. */
  fetchAll(fromMs: number, toMs: number): StoredWindow<Key, Value>[] {
    return this.scan(fromMs, toMs, Infinity);
  }

  /** Like `fetchAll`, with the windows that have left the retention and wait to be emitted. */
  fetchClosed(fromMs: number, toMs: number): StoredWindow<Key, Value>[] {
    return this.#windowsOf(this.#bytes.fetchKept(fromMs, toMs));
  }

  /** Like `fetchAll`, but it may leave out all except the `limit` windows with the lowest keys. */
  scan(fromMs: number, toMs: number, limit: number): StoredWindow<Key, Value>[] {
    return this.#windowsOf(this.#bytes.fetchAll(fromMs, toMs, limit));
  }

  #windowsOf(entries: readonly WindowEntry[]): StoredWindow<Key, Value>[] {
    return entries.map((entry) => {
      const value = this.#read(entry.value);
      const key = this.#keys.read(entry.key);
      return { key, startMs: entry.startMs, value, timestamp: this.foundTimestamp };
    });
  }

  restore(key: Buffer, value: Buffer | null, timestamp: number): void {
    const stored = byteString(key);
    const bytes = value === null ? undefined : longBytes(timestamp) + byteString(value);
    this.#bytes.put(stored, partsOf(stored).startMs, bytes);
  }

  #read(found: ByteString): Value {
    this.foundTimestamp = longAt(found, 0);
    return this.#values.readBytes(found, TIME_SIZE);
  }
}

export function windowStore<Key, Value>(
  options: WindowStoreOptions<Key, Value>,
): StoreDefinition<WindowStore<Key, Value>> {
  return windowStoreOfKind({ type: 'windows', label: options.layout }, options);
}

export function windowStoreOfKind<Key, Value>(
  kind: StoreKind,
  options: WindowStoreOptions<Key, Value>,
): StoreDefinition<WindowStore<Key, Value>> {
  const { name, isLogged = true, retentionMs } = options;
  const definition: StoreDefinition<WindowStore<Key, Value>> = new StoreDefinition({
    emitsOnClose: options.emitsOnClose,
    kind,
    needsHorizon: true,
    name,
    isLogged,
    changelog: { retentionMs, isCompacted: true },
    isPersistent: true,
    keySerde: options.key,
    serdes: options,
    open: (context) => new WindowStore(definition, options, context),
  });
  return definition;
}
