/** The sorted rows of one partition of window functions, during one flush. */
import { AFTER } from '../state/key-format.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
import type { Table } from '../state/tables.ts';
import type { Row, Value } from '../values/value.ts';

/** What one call has computed for a row: the state of its aggregate, and its result unless that failed. */
export type Computed = readonly [state: Value, result?: Value];

export interface Entry {
  /** The partition, the order, the row, and a number that tells equal rows apart. */
  readonly key: string;
  /** Where the row begins in the key. */
  readonly start: number;
  readonly row: Row;
  /** For each call. It is null for a new row. */
  readonly stored: readonly Computed[] | null;
  /** Set once a call has computed the row again. */
  computed: Computed[] | undefined;
}

type Stored = readonly [start: number, computed: readonly Computed[] | null];

export function storedEntryOf(start: number, computed: readonly Computed[] | null): string {
  return encodeRow([start, computed as Value]);
}

export function entryIn(table: Table, key: string): Entry {
  const { 0: start, 1: stored } = decodeRow(table.get(key) ?? '') as Stored;
  return { key, start, row: decodeRow(key, start), stored, computed: undefined };
}

export class PartitionRows {
  /** All keys are from the one up to the other. */
  readonly start: string;
  readonly end: string;
  readonly #table: Table;
  readonly #entries = new Map<string, Entry>();

  constructor(table: Table, partition: string) {
    this.start = partition;
    this.end = partition + AFTER;
    this.#table = table;
  }

  /** All that were read. */
  get entries(): Iterable<Entry> {
    return this.#entries.values();
  }

  entryAt(key: string): Entry {
    let entry = this.#entries.get(key);
    if (entry === undefined) this.#entries.set(key, (entry = entryIn(this.#table, key)));
    return entry;
  }

  from(key: string): string | undefined {
    return this.#table.first(key, this.end);
  }

  after(key: string): string | undefined {
    return this.#table.next(key, this.end);
  }

  before(key: string): string | undefined {
    return this.#table.last(this.start, key);
  }

  /** `undefined` beyond either end. */
  moved(key: string, offset: number): string | undefined {
    let found: string | undefined = key;
    for (let count = Math.abs(offset); count > 0 && found !== undefined; count--)
      found = offset < 0 ? this.before(found) : this.after(found);
    return found;
  }

  *between(start: string, end: string): Generator<Entry, void> {
    for (let key = this.from(start); key !== undefined && key < end; key = this.after(key))
      yield this.entryAt(key);
  }
}
