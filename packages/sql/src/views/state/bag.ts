/** Rows with their weights in a table, each under a key that places it, followed by the row itself. */
import type { Row } from '../values/value.ts';
import { decodeRow, encodeRow } from './row-format.ts';
import type { Table } from './tables.ts';

interface BagEntry {
  readonly key: string;
  /** Where the row begins in the key. */
  readonly start: number;
  readonly row: Row;
  readonly weight: number;
  /** A number of the owner's, such as how many rows of another bag match this one. */
  readonly note: number;
}

type Stored = readonly [start: number, weight: number, note: number];

export class Bag {
  readonly table: Table;

  constructor(table: Table) {
    this.table = table;
  }

  /** A row that has expired may still be taken back, which does nothing. */
  add(place: string, row: Row, weight: number, note = 0): void {
    const key = place + encodeRow(row);
    const stored = this.table.get(key);
    const sum = weight + (stored === undefined ? 0 : (decodeRow(stored) as Stored)[1]);
    this.table.put(key, sum > 0 ? encodeRow([place.length, sum, note]) : undefined);
  }

  setNote({ key, start, weight }: BagEntry, note: number): void {
    this.table.put(key, encodeRow([start, weight, note]));
  }

  /** The key must exist. */
  entryAt(key: string): BagEntry {
    const [start, weight, note] = decodeRow(this.table.get(key) ?? '') as Stored;
    return { key, start, row: decodeRow(key, start), weight, note };
  }

  /** The bag may change meanwhile. */
  *entries(start: string, end: string): Generator<BagEntry, void> {
    const { table } = this;
    for (let key = table.first(start, end); key !== undefined; key = table.next(key, end))
      yield this.entryAt(key);
  }
}
