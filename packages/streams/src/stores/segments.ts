/**
 * A store that forgets: entries by key and time in a byte store for each stretch of time, which is
 * dropped as a whole once the time of the stream has left it behind by the retention.
 */
import type { ByteString } from '../records/bytes.ts';
import type { ByteStore, ByteStores, SavedNumber } from './byte-store.ts';
import type { Horizon } from './definition.ts';

/** As Java has it: half of the retention, and a minute at least. */
export const INTERVAL_MS_MIN = 60_000;

export interface Retention {
  readonly retentionMs: number;
  /**
   * Whether what leaves the retention at this moment can still be read: a window that is passed on when
   * it closes has just done so.
   */
  readonly showsLast?: boolean | undefined;
  /**
   * Whether its entries are emitted after they have closed. They then stay for two more intervals: one
   * by which the emission may be behind, and one by which a new version may shorten the retention.
   */
  readonly emitsOnClose?: boolean | undefined;
  readonly horizon?: Horizon | undefined;
}

interface Segment {
  readonly id: number;
  readonly bytes: ByteStore;
}

export class Segments {
  readonly #name: string;
  readonly #stores: ByteStores;
  readonly #horizon: Horizon | undefined;
  readonly #retentionMs: number;
  readonly #showsLast: boolean;
  readonly intervalMs: number;
  /** How long entries are there, even if they are no longer found. */
  readonly #keptMs: number;
  /** By time, without gaps being filled. */
  readonly #segments: Segment[] = [];
  /** The latest time that something was put at. */
  readonly #observedMs: SavedNumber;

  constructor(
    name: string,
    stores: ByteStores,
    { retentionMs, showsLast = false, emitsOnClose, horizon }: Retention,
  ) {
    this.#name = name;
    this.#stores = stores;
    this.#horizon = horizon;
    this.#observedMs = stores.number(`${name}.observedMs`, -1);
    this.#retentionMs = retentionMs;
    this.#showsLast = showsLast;
    this.intervalMs = Math.max(Math.floor(retentionMs / 2), INTERVAL_MS_MIN);
    this.#keptMs = retentionMs + (emitsOnClose === true ? 2 * this.intervalMs : 0);
    for (const saved of stores.names) {
      if (saved.startsWith(`${name}.`))
        this.#open(this.#idOf(Number(saved.slice(name.length + 1))));
    }
  }

  /** Nothing before it is to be found any more, though it may be there until its segment is dropped. */
  get oldestMs(): number {
    return this.#observedMs.value - this.#retentionMs + (this.#showsLast ? 0 : 1);
  }

  get size(): number {
    return this.#segments.reduce((sum, { bytes }) => sum + bytes.size, 0);
  }

  /** Where an entry of this time is put; undefined when it is too old to be kept. */
  toPutAt(timestamp: number): ByteStore | undefined {
    if (timestamp > this.#observedMs.value) {
      const limitMs = Math.max(this.#observedMs.value, this.#horizon?.timeMs ?? timestamp);
      this.#observedMs.value = Math.min(timestamp, limitMs);
      this.#forget();
    }
    const id = this.#idOf(timestamp);
    return id < this.#oldestId ? undefined : (this.#find(id) ?? this.#open(id));
  }

  /** Where an entry of this time is, if there is one. */
  at(timestamp: number): ByteStore | undefined {
    if (timestamp < this.oldestMs) return undefined;
    return this.#find(this.#idOf(timestamp));
  }

  /** Those that have entries of these times, in their order. */
  between(fromMs: number, toMs: number): readonly ByteStore[] {
    const first = this.#idOf(fromMs);
    const last = this.#idOf(toMs);
    const found: ByteStore[] = [];
    for (const { id, bytes } of this.#segments) if (id >= first && id <= last) found.push(bytes);
    return found;
  }

  #find(id: number): ByteStore | undefined {
    for (let index = this.#segments.length - 1; index >= 0; index--) {
      const segment = this.#segments[index];
      if (segment?.id === id) return segment.bytes;
    }
    return undefined;
  }

  #open(id: number): ByteStore {
    const bytes = this.#stores.open(this.#nameOf(id));
    const before = this.#segments.findLastIndex((segment) => segment.id < id);
    this.#segments.splice(before + 1, 0, { id, bytes });
    return bytes;
  }

  #forget(): void {
    const oldest = this.#oldestId;
    for (let first = this.#segments[0]; first !== undefined && first.id < oldest;) {
      this.#stores.drop(this.#nameOf(first.id));
      this.#segments.shift();
      first = this.#segments[0];
    }
  }

  get #oldestId(): number {
    return this.#idOf(this.#observedMs.value - this.#keptMs);
  }

  #idOf(timestamp: number): number {
    return Math.floor(timestamp / this.intervalMs);
  }

  #nameOf(id: number): string {
    return `${this.#name}.${id * this.intervalMs}`;
  }
}

/**
 * Visits the entries of a byte store whose keys have a prefix and a suffix of a certain size between
 * two others. Keys of other lengths may lie among them.
 */
export function forEachSuffix(
  bytes: ByteStore,
  prefix: ByteString,
  suffixes: { readonly first: ByteString; readonly last: ByteString },
  visit: (suffix: ByteString, value: ByteString) => void,
): void {
  const last = prefix + suffixes.last;
  let key = bytes.keyFrom(prefix + suffixes.first);
  while (key !== undefined && key <= last) {
    if (key.length === last.length && key.startsWith(prefix)) {
      const value = bytes.get(key);
      if (value !== undefined) visit(key.slice(prefix.length), value);
    }
    key = bytes.keyAfter(key);
  }
}
