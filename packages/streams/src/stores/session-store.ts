/** Aggregates of sessions: by key, end and start. Their time is the end of the session. */

import { type Content } from '@odradek/wire/records';
import { type ByteString, bufferOf, byteString, longAt, longBytes } from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { NO_HEADERS } from '../records/headers.ts';
import { isAbsent } from '../records/results.ts';
import type { Serde } from '../records/serde.ts';
import type { Windowed } from '../time/windowed.ts';
import { type Changelog, type Store, type StoreContext, StoreDefinition } from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { scanSegments } from './key-range.ts';
import type { CacheOptions, CacheOwner, RecordCache } from './record-cache.ts';
import { forEachSuffix, Segments } from './segments.ts';
import type { WindowStoreOptions } from './window-store.ts';

const TIME_SIZE = 8;
const FIRST_TIME = longBytes(0);
const LAST_TIME = `\x7f${'\xff'.repeat(TIME_SIZE - 1)}`;

export interface Session<Key, Value> {
  readonly window: Windowed<Key>;
  readonly value: Value;
}

export class SessionStore<Key, Value> implements Store {
  readonly name: string;
  readonly #context: StoreContext;
  readonly #keys: KeyCodec<Key>;
  readonly #values: Codec<Value>;
  readonly #segments: Segments;
  readonly #changelog: Changelog;
  #cache: RecordCache | undefined;

  constructor(
    definition: StoreDefinition<SessionStore<Key, Value>>,
    { key, value, retentionMs, showsLast, emitsOnClose }: WindowStoreOptions<Key, Value>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    this.#context = context;
    this.#segments = new Segments(definition.name, context.bytes, {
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
    return this.#segments.size;
  }

  /** How far the emission of closed sessions may be behind. */
  get intervalMs(): number {
    return this.#segments.intervalMs;
  }

  /** What lies before it has left the retention. */
  get oldestMs(): number {
    return this.#segments.oldestMs;
  }

  get({ key, startMs, endMs }: Windowed<Key>): Value | null {
    const stored = sessionKey(this.#keys.write(key), startMs, endMs);
    const found = this.#segments.at(endMs)?.get(stored);
    return found === undefined ? null : this.#values.readBytes(found);
  }

  /** Null removes the session. The changelog has the time of the record that is processed. */
  put(
    window: Windowed<Key>,
    value: Value | null,
    timestamp: number = this.#context.current.timestamp,
  ): void {
    this.putSerialized(window, isAbsent(value) ? null : this.serialize(value), timestamp);
  }

  serialize(value: Value): Content {
    return this.#values.write(value);
  }

  putSerialized(
    { key, startMs, endMs }: Windowed<Key>,
    written: Content | null,
    timestamp: number,
  ): void {
    const stored = sessionKey(this.#keys.write(key), startMs, endMs);
    const bytes = this.#segments.toPutAt(endMs);
    const content = written === null ? undefined : byteString(written);
    this.#cache?.add(bytes, stored, content, timestamp);
    if (content === undefined) bytes?.delete(stored);
    else if (bytes === undefined) this.#context.dropExpired?.(endMs);
    else bytes.set(stored, content);
    if (this.#cache !== undefined) return;
    this.#changelog.log(bufferOf(stored), written, timestamp, NO_HEADERS);
  }

  /** Sends updates through the record cache, if the application has one. */
  useCache(owner: CacheOwner<Windowed<Key>, Value>, { sendsOldValues }: CacheOptions): void {
    this.#cache = owner.openCache(({ key, value, old, timestamp, headers }) => {
      const logged = value === undefined ? null : bufferOf(value);
      this.#changelog.log(bufferOf(key), logged, timestamp, NO_HEADERS);
      const before = sendsOldValues && old !== undefined ? this.#values.readBytes(old) : null;
      const now = value === undefined ? null : this.#values.readBytes(value);
      const { key: inner, startMs, endMs } = partsOf(key);
      owner.forward({ key: this.#keys.read(inner), startMs, endMs }, now, endMs, headers, before);
    });
  }

  /** Those of a key that end at this time or later, and start at that time or earlier. */
  find(key: Key, earliestEndMs: number, latestStartMs: number): Session<Key, Value>[] {
    const prefix = this.#keys.write(key);
    const first = Math.max(0, earliestEndMs, this.#segments.oldestMs);
    const suffixes = { first: longBytes(first) + FIRST_TIME, last: LAST_TIME + LAST_TIME };
    const found: Session<Key, Value>[] = [];
    for (const bytes of this.#segments.between(first, Number.MAX_SAFE_INTEGER)) {
      forEachSuffix(bytes, prefix, suffixes, (suffix, value) => {
        const window = { key, startMs: longAt(suffix, TIME_SIZE), endMs: longAt(suffix, 0) };
        if (window.startMs > latestStartMs) return;
        found.push({ window, value: this.#values.readBytes(value) });
      });
    }
    return found;
  }

  /**
   * Those of all keys that end within these times, both included, by end, start and key. They are
   * there until they are dropped, also beyond the retention.
   */
  findAll(earliestEndMs: number, latestEndMs: number): Session<Key, Value>[] {
    const first = Math.max(0, earliestEndMs);
    const found: Session<Key, Value>[] = [];
    for (const bytes of latestEndMs < first ? [] : this.#segments.between(first, latestEndMs)) {
      for (let stored = bytes.keyFrom(''); stored !== undefined; stored = bytes.keyAfter(stored)) {
        const { key, startMs, endMs } = partsOf(stored);
        if (endMs < first || endMs > latestEndMs) continue;
        const window = { key: this.#keys.read(key), startMs, endMs };
        found.push({ window, value: this.#values.readBytes(bytes.get(stored) ?? '') });
      }
    }
    return found.sort(({ window: a }, { window: b }) => a.endMs - b.endMs || a.startMs - b.startMs);
  }

  /** Like `find`, for all keys. It may leave out all except the `limit` sessions with the lowest keys. */
  scan(earliestEndMs: number, latestStartMs: number, limit: number): Session<Key, Value>[] {
    const first = Math.max(0, earliestEndMs, this.#segments.oldestMs);
    const isWanted = (stored: ByteString): boolean => {
      const { startMs, endMs } = partsOf(stored);
      return endMs >= first && startMs <= latestStartMs;
    };
    const found = scanSegments(
      this.#segments.between(first, Number.MAX_SAFE_INTEGER),
      isWanted,
      limit,
    );
    return Array.from(found, ([stored, value]) => {
      const { key, startMs, endMs } = partsOf(stored);
      return {
        window: { key: this.#keys.read(key), startMs, endMs },
        value: this.#values.readBytes(value),
      };
    });
  }

  restore(key: Buffer, value: Buffer | null): void {
    const stored = byteString(key);
    const bytes = this.#segments.toPutAt(partsOf(stored).endMs);
    if (value === null) bytes?.delete(stored);
    else bytes?.set(stored, byteString(value));
  }
}

function sessionKey(key: ByteString, startMs: number, endMs: number): ByteString {
  return key + longBytes(endMs) + longBytes(startMs);
}

function partsOf(stored: ByteString): Windowed<ByteString> {
  const at = stored.length - 2 * TIME_SIZE;
  return {
    key: stored.slice(0, at),
    startMs: longAt(stored, at + TIME_SIZE),
    endMs: longAt(stored, at),
  };
}

export function sessionStore<Key, Value>(options: {
  readonly name: string;
  readonly key: Serde<Key>;
  readonly value: Serde<Value>;
  readonly retentionMs: number;
  readonly isLogged?: boolean;
  /** Whether sessions can be read in the moment in which they are over. */
  readonly showsLast?: boolean;
  /** See `Retention`. */
  readonly emitsOnClose?: boolean;
}): StoreDefinition<SessionStore<Key, Value>> {
  const { name, isLogged = true, retentionMs } = options;
  const definition: StoreDefinition<SessionStore<Key, Value>> = new StoreDefinition({
    kind: { type: 'sessions' },
    needsHorizon: true,
    emitsOnClose: options.emitsOnClose,
    name,
    isLogged,
    changelog: { retentionMs, isCompacted: true },
    isPersistent: true,
    keySerde: options.key,
    serdes: options,
    open: (context) => new SessionStore(definition, options, context),
  });
  return definition;
}
