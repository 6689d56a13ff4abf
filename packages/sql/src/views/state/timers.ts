/** The keys under which something expires, by time. */
import { decodeRow, encodeRow } from './row-format.ts';
import type { Budget, Table } from './tables.ts';

/** For state that is only forgotten, keys of similar times can share an entry, and expire with the last of them. */
const keysPerEntry = { exact: 1, lazy: 128 };

export class Timers {
  readonly #table: Table;
  readonly #keysPerEntry: number;
  readonly #added: (readonly [time: string, key: string])[] = [];

  constructor(table: Table, precision: keyof typeof keysPerEntry) {
    this.#table = table;
    this.#keysPerEntry = keysPerEntry[precision];
  }

  add(time: string, key: string): void {
    this.#added.push([time, key]);
  }

  flush(): void {
    const sorted = this.#added.splice(0).sort((a, b) => (a[0] < b[0] ? -1 : Number(a[0] > b[0])));
    for (let start = 0; start < sorted.length; start += this.#keysPerEntry) {
      const part = sorted.slice(start, start + this.#keysPerEntry);
      this.#table.append(part.at(-1)?.[0] ?? '', encodeRow(part.map((each) => each[1])));
    }
  }

  /** `forget` returns false if the budget has ended. It may then get the same keys again. */
  expire(end: string, budget: Budget, forget: (key: string) => boolean): boolean {
    return this.#table.deleteRange('', end, budget, (entry) => {
      const keys = decodeRow(this.#table.get(entry) ?? '') as readonly string[];
      const isDone = keys.every(forget);
      // Only now, so that an entry with many keys cannot use up each budget before any work.
      budget.left -= keys.length;
      return isDone;
    });
  }
}
