/** Rows by key and then by time, for an operator that reads all rows of a key. */
import type { Row } from '../values/value.ts';
import { Bag } from './bag.ts';
import { AFTER } from './key-format.ts';
import { decodeRow, encodeRow } from './row-format.ts';
import type { Table } from './tables.ts';

/** The note is a number of the owner's. */
export type Kept = [row: Row, weight: number, note: number];

/** Each entry of the table begins with a key, and a time that none of its rows is later than. */
export interface KeyedRows {
  add(key: string, time: string, kept: Kept): void;
  /** `visit` returns true if it has changed the note. It must not add to these rows. */
  forEach(key: string, visit: (kept: Kept) => boolean): void;
  flush(): void;
}

/** `onStored` is told the key and the time of each entry. */
type OnStored = (key: string, time: string) => void;

/** One entry for each row, so that any can be taken back. */
export function singleRows(table: Table, onStored: OnStored): KeyedRows {
  const bag = new Bag(table);
  return {
    add(key, time, [row, weight, note]) {
      bag.add(key + time, row, weight, note);
      if (weight > 0) onStored(key, time);
    },
    forEach(key, visit) {
      for (const entry of bag.entries(key, key + AFTER)) {
        const kept: Kept = [entry.row, entry.weight, entry.note];
        if (visit(kept)) bag.setNote(entry, kept[2]);
      }
    },
    flush: () => undefined,
  };
}

interface Bundle {
  readonly place: string;
  readonly rows: readonly Kept[];
}

interface Recent {
  /** What the table has, if that was asked for and is little. */
  stored: readonly Bundle[] | undefined;
  added: Kept[];
  time: string;
}

const BUNDLE_ROWS_MAX = 64;
const CACHED_BUNDLES_MAX = 8;

/** For rows that are never taken back: those that a key gets between two flushes share an entry. */
export class BundledRows implements KeyedRows {
  readonly #table: Table;
  readonly #onStored: OnStored;
  readonly #recent = new Map<string, Recent>();

  constructor(table: Table, onStored: OnStored) {
    this.#table = table;
    this.#onStored = onStored;
  }

  add(key: string, time: string, kept: Kept): void {
    const recent = this.#recentOf(key);
    if (time > recent.time) recent.time = time;
    if (recent.added.push(kept) === BUNDLE_ROWS_MAX) this.#store(key, recent);
  }

  forEach(key: string, visit: (kept: Kept) => boolean): void {
    const recent = this.#recentOf(key);
    for (const { place, rows } of recent.stored ?? this.#read(key, recent)) {
      let isChanged = false;
      for (const kept of rows) if (visit(kept)) isChanged = true;
      if (isChanged) this.#table.put(place, encodeRow(rows));
    }
    for (const kept of recent.added) visit(kept);
  }

  flush(): void {
    for (const [key, recent] of this.#recent) if (recent.added.length > 0) this.#store(key, recent);
    this.#recent.clear();
  }

  #recentOf(key: string): Recent {
    let recent = this.#recent.get(key);
    if (recent === undefined)
      this.#recent.set(key, (recent = { stored: undefined, added: [], time: '' }));
    return recent;
  }

  *#read(key: string, recent: Recent): Generator<Bundle, void> {
    const table = this.#table;
    const end = key + AFTER;
    const all: Bundle[] = [];
    for (let place = table.first(key, end); place !== undefined; place = table.next(place, end)) {
      const bundle = { place, rows: decodeRow(table.get(place) ?? '') as readonly Kept[] };
      if (all.length <= CACHED_BUNDLES_MAX) all.push(bundle);
      yield bundle;
    }
    if (all.length <= CACHED_BUNDLES_MAX) recent.stored = all;
  }

  #store(key: string, recent: Recent): void {
    this.#table.append(key + recent.time, encodeRow(recent.added));
    this.#onStored(key, recent.time);
    recent.stored = undefined;
    recent.added = [];
    recent.time = '';
  }
}
