/** Rows by key and then by time, for an operator that reads all rows of a key. */
import type { Row } from '../values/value.ts';
import { Bag } from './bag.ts';
import { AFTER } from './key-format.ts';
import { KeyMap } from './key-map.ts';
import { encodeRow, RowReader } from './row-format.ts';
import type { Budget, Table } from './tables.ts';
import type { Timers } from './timers.ts';

/** The note is a number of the owner's. */
export type Kept = [row: Row, weight: number, note: number];

export interface KeyedRows {
  add(key: string, time: string, kept: Kept): void;
  /** `visit` returns true if it has changed the note. It must not add to these rows. Some that cannot match `other` may be left out. */
  forEach(key: string, visit: (kept: Kept) => boolean, other: Row): void;
  flush(): void;
  /** Deletes rows whose time is below `end`, perhaps not all. Returns false if the budget ended first. */
  expire(end: string, budget: Budget): boolean;
}

/** One entry for each row, so that any can be taken back. Without timers, none expires. */
export function singleRows(table: Table, timers: Timers | undefined): KeyedRows {
  const bag = new Bag(table);
  return {
    add(key, time, [row, weight, note]) {
      bag.add(key + time, row, weight, note);
      if (weight > 0) timers?.add(time, key);
    },
    forEach(key, visit) {
      for (const entry of bag.entries(key, key + AFTER)) {
        const kept: Kept = [entry.row, entry.weight, entry.note];
        if (visit(kept)) bag.setNote(entry, kept[2]);
      }
    },
    flush: () => timers?.flush(),
    expire: (end, budget) =>
      timers?.expire(end, budget, (key) => table.deleteRange(key, key + end, budget)) ?? true,
  };
}

/** The newest rows of a key. It is stored as `[time, count, hasOlder]`, followed by `bytes`. */
interface Head {
  /** The latest of its rows. */
  time: string;
  count: number;
  hasOlder: boolean;
  /** The rows, one after the other, so that adding one reads none. */
  bytes: string;
  /** The same, once they were asked for. */
  rows: Kept[] | undefined;
  isChanged: boolean;
}

const HEAD_ROWS_MAX = 16;

/**
 * For rows that are never taken back. Most keys have one entry, which is read and written once for each flush
 * and needs no sorted table. When that is full, its rows move to a second table, under the key and their time.
 */
export class BundledRows implements KeyedRows {
  readonly #heads: Table;
  readonly #older: Table;
  readonly #timers: Timers | undefined;
  readonly #opened = new KeyMap<Head>();

  constructor(heads: Table, older: Table, timers: Timers | undefined) {
    this.#heads = heads;
    this.#older = older;
    this.#timers = timers;
  }

  add(key: string, time: string, kept: Kept): void {
    const head = this.#opened.get(key) ?? this.#open(key, this.#headOf(key) ?? emptyHead(false));
    if (head.count === HEAD_ROWS_MAX) {
      this.#older.append(key + head.time, head.bytes);
      this.#timers?.add(head.time, key);
      Object.assign(head, emptyHead(true));
    }
    if (time > head.time) head.time = time;
    head.count++;
    head.bytes += encodeRow(kept);
    head.rows?.push(kept);
    head.isChanged = true;
  }

  forEach(key: string, visit: (kept: Kept) => boolean): void {
    const head = this.#opened.get(key) ?? this.#open(key, this.#headOf(key));
    if (head === undefined) return;
    if (head.hasOlder) this.#visitOlder(key, visit);
    if (!visitAll((head.rows ??= rowsIn(head.bytes)), visit)) return;
    head.bytes = head.rows.map(encodeRow).join('');
    head.isChanged = true;
  }

  flush(): void {
    this.#opened.drain((key, head) => {
      if (!head.isChanged) return;
      this.#store(key, head);
      this.#timers?.add(head.time, key);
    });
    this.#timers?.flush();
  }

  expire(end: string, budget: Budget): boolean {
    return this.#timers?.expire(end, budget, (key) => this.#forget(key, end, budget)) ?? true;
  }

  #forget(key: string, end: string, budget: Budget): boolean {
    const head = this.#headOf(key);
    if (head === undefined) return true;
    if (head.hasOlder && !this.#older.deleteRange(key, key + end, budget)) return false;
    const hasOlder = head.hasOlder && this.#older.first(key, key + AFTER) !== undefined;
    if (head.time < end) this.#store(key, emptyHead(hasOlder));
    else if (hasOlder !== head.hasOlder) this.#store(key, { ...head, hasOlder });
    return true;
  }

  #headOf(key: string): Head | undefined {
    const stored = this.#heads.get(key);
    if (stored === undefined) return undefined;
    const own = reader.open(stored).row() as [string, number, boolean];
    return {
      time: own[0],
      count: own[1],
      hasOlder: own[2],
      bytes: reader.rest,
      rows: undefined,
      isChanged: false,
    };
  }

  #open<Found extends Head | undefined>(key: string, head: Found): Found {
    if (head !== undefined) this.#opened.add(key, head);
    return head;
  }

  #store(key: string, { time, count, hasOlder, bytes }: Head): void {
    const isEmpty = count === 0 && !hasOlder;
    this.#heads.put(key, isEmpty ? undefined : encodeRow([time, count, hasOlder]) + bytes);
  }

  #visitOlder(key: string, visit: (kept: Kept) => boolean): void {
    const table = this.#older;
    const end = key + AFTER;
    for (let place = table.first(key, end); place !== undefined; place = table.next(place, end)) {
      const rows = rowsIn(table.get(place) ?? '');
      if (visitAll(rows, visit)) table.put(place, rows.map(encodeRow).join(''));
    }
  }
}

const reader = new RowReader();

function emptyHead(hasOlder: boolean): Head {
  return { time: '', count: 0, hasOlder, bytes: '', rows: undefined, isChanged: false };
}

function rowsIn(bytes: string): Kept[] {
  const rows: Kept[] = [];
  for (reader.open(bytes); !reader.isAtEnd;) rows.push(reader.row() as Kept);
  return rows;
}

function visitAll(rows: readonly Kept[], visit: (kept: Kept) => boolean): boolean {
  let isChanged = false;
  for (const kept of rows) if (visit(kept)) isChanged = true;
  return isChanged;
}
