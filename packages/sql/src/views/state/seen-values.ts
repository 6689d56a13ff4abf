/** The values that each group has had, if none is ever taken back. Several filters share an entry, with a bit each. */
import type { Row } from '../values/value.ts';
import type { KeyFormat } from './key-format.ts';
import type { Table } from './tables.ts';

/** Whether the row passes its filter, and is the first of the group to do so with its value. */
export type IsNew = (row: Row, group: string) => boolean;

const FILTERS_MAX = 8;

export class SeenValues {
  readonly #format: KeyFormat;
  readonly #table: Table;
  readonly #filters: (number | undefined)[] = [];
  #newBits = 0;

  constructor(format: KeyFormat, table: Table) {
    this.#format = format;
    this.#table = table;
  }

  get isFull(): boolean {
    return this.#filters.length === FILTERS_MAX;
  }

  /** `filter` is a column. For each row, the first of these functions must be called first. */
  watch(filter: number | undefined): IsNew {
    const bit = 1 << (this.#filters.push(filter) - 1);
    return (row, group) => {
      if (bit === 1) this.#newBits = this.#note(row, group);
      return (this.#newBits & bit) !== 0;
    };
  }

  #note(row: Row, group: string): number {
    const filters = this.#filters;
    let bits = 0;
    for (let index = 0; index < filters.length; index++) {
      const filter = filters[index];
      if (filter === undefined || row[filter] === true) bits |= 1 << index;
    }
    if (bits === 0) return 0;
    const key = group + this.#format.keyOf(row);
    const before = this.#table.get(key)?.charCodeAt(0) ?? 0;
    if ((bits & ~before) !== 0) this.#table.put(key, String.fromCharCode(bits | before));
    return bits & ~before;
  }
}
