/**
 * Rows by time alone, for a side of a join that is only read once for each window. Adding a row then reads
 * nothing, and the rows of a flush share a few entries, which expire as a whole.
 */
import type { Row } from '../values/value.ts';
import { AFTER } from './key-format.ts';
import type { Kept, KeyedRows } from './keyed-rows.ts';
import { encodeRow, RowReader } from './row-format.ts';
import type { Budget, Table } from './tables.ts';

/** The keys of the first and the last time that a row of the other side can match. */
interface Reach {
  startOf(row: Row): string;
  endOf(row: Row): string;
}

const ENTRY_BYTES = 32 * 1024;
/** Times share an entry if they differ only in their last two bytes, which is by less than 66 ms. */
const SLICE_END = AFTER + AFTER;

const reader = new RowReader();

/** An entry has `[key, row, weight]` for each of its rows, which have no notes and are never taken back. */
export class ScannedRows implements KeyedRows {
  readonly #table: Table;
  readonly #reach: Reach;
  /** By slice. */
  readonly #added = new Map<string, { bytes: string }>();
  /** The last that was added to, since neighbours have similar times. */
  #open: { readonly start: string; readonly entry: { bytes: string } } | undefined;

  constructor(table: Table, reach: Reach) {
    this.#table = table;
    this.#reach = reach;
  }

  add(key: string, time: string, { 0: row, 1: weight }: Kept): void {
    if (this.#open === undefined || !time.startsWith(this.#open.start)) {
      const start = sliceOf(time);
      const entry = this.#added.get(start) ?? { bytes: '' };
      this.#added.set(start, entry);
      this.#open = { start, entry };
    }
    const { entry } = this.#open;
    entry.bytes += encodeRow([key, row, weight]);
    if (entry.bytes.length >= ENTRY_BYTES) this.flush();
  }

  forEach(key: string, visit: (kept: Kept) => boolean, other: Row): void {
    this.flush();
    const table = this.#table;
    const end = sliceOf(this.#reach.endOf(other)) + SLICE_END + AFTER;
    let place = table.first(this.#reach.startOf(other), end);
    for (; place !== undefined; place = table.next(place, end))
      for (const kept of rowsIn(table.get(place) ?? '', key)) visit(kept);
  }

  flush(): void {
    for (const [start, { bytes }] of this.#added) this.#table.append(start + SLICE_END, bytes);
    this.#added.clear();
    this.#open = undefined;
  }

  expire(end: string, budget: Budget): boolean {
    return this.#table.deleteRange('', end, budget);
  }
}

/** The first byte of a time tells its length, and must stay. */
function sliceOf(time: string): string {
  return time.slice(0, Math.max(1, time.length - SLICE_END.length));
}

function rowsIn(bytes: string, key: string): Kept[] {
  const rows: Kept[] = [];
  // Searching the bytes is many times faster than decoding them.
  if (!bytes.includes(key)) return rows;
  for (reader.open(bytes); !reader.isAtEnd;) {
    const [own, row, weight] = reader.row() as [string, Row, number];
    if (own === key) rows.push([row, weight, 0]);
  }
  return rows;
}
