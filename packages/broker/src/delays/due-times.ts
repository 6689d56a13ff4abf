/** The due time of each waiting record of a partition, in eight bytes. The records stay on disk. */
import { assert } from '@odradek/world/assert';
import { isAfter, type Position } from './staged.ts';

/** Consecutive offsets. */
interface Page {
  readonly firstOffset: number;
  /** Infinity for an offset at which nothing waits. */
  readonly dues: Float64Array;
  count: number;
  /** No due time of the page is earlier. */
  dueMin: number;
  /** The earliest offset from which cancellations apply to one of its records, also to a finished one. */
  sinceMin: number;
}

const PAGE_SIZE = 1024;

export class DueTimes {
  count = 0;
  /** By the number of the page, and in that order. */
  readonly #pages = new Map<number, Page>();

  /** The first page in which a record waits. */
  get first(): Page | undefined {
    for (const [number, page] of this.#pages) {
      if (page.count > 0) return page;
      this.#pages.delete(number);
    }
    return undefined;
  }

  get firstOffset(): number {
    const { first } = this;
    return first === undefined
      ? Infinity
      : first.firstOffset + first.dues.findIndex((due) => due < Infinity);
  }

  get sinceMin(): number {
    let since = Infinity;
    if (this.first !== undefined)
      for (const page of this.#pages.values()) since = Math.min(since, page.sinceMin);
    return since;
  }

  get dueMin(): number {
    let dueMs = Infinity;
    for (const page of this.#pages.values()) dueMs = Math.min(dueMs, page.dueMin);
    return dueMs;
  }

  /** Offsets must be added in ascending order. */
  add(offset: number, dueMs: number, since: number): void {
    const number = Math.floor(offset / PAGE_SIZE);
    let page = this.#pages.get(number);
    if (page === undefined) {
      const dues = new Float64Array(PAGE_SIZE).fill(Infinity);
      page = {
        firstOffset: number * PAGE_SIZE,
        dues,
        count: 0,
        dueMin: Infinity,
        sinceMin: Infinity,
      };
      this.#pages.set(number, page);
    }
    page.sinceMin = Math.min(page.sinceMin, since);
    this.set(offset, dueMs);
  }

  dueOf(offset: number): number {
    return this.#pages.get(Math.floor(offset / PAGE_SIZE))?.dues[offset % PAGE_SIZE] ?? Infinity;
  }

  /** With Infinity, the record no longer waits. */
  set(offset: number, dueMs: number): void {
    const page = this.#pages.get(Math.floor(offset / PAGE_SIZE));
    assert(page !== undefined, 'a waiting record has a page');
    const change = Number(dueMs < Infinity) - Number(this.dueOf(offset) < Infinity);
    page.dues[offset % PAGE_SIZE] = dueMs;
    page.count += change;
    this.count += change;
    page.dueMin = page.count === 0 ? Infinity : Math.min(page.dueMin, dueMs);
  }

  /** The position up to which at most `countMax` records wait, and which is not after `timeMs`. */
  horizonOf(timeMs: number, countMax: number): Position {
    const pages = this.#pagesUpTo(timeMs);
    const found = new Float64Array(pages.reduce((sum, { count }) => sum + count, 0));
    let length = 0;
    for (const page of pages) {
      page.dueMin = Infinity;
      for (const due of page.dues) {
        if (due < page.dueMin) page.dueMin = due;
        if (due <= timeMs) found[length++] = due;
      }
    }
    if (length <= countMax) return { timeMs, offset: Infinity };
    const sorted = found.subarray(0, length).sort();
    const lastMs = sorted[countMax - 1] ?? timeMs;
    let tieCount = countMax - sorted.indexOf(lastMs);
    let offset = 0;
    for (const { dues, firstOffset } of pages)
      for (
        let at = dues.indexOf(lastMs);
        at >= 0 && tieCount > 0;
        at = dues.indexOf(lastMs, at + 1)
      ) {
        offset = firstOffset + at;
        tieCount--;
      }
    return { timeMs: lastMs, offset };
  }

  /** The offsets of the records up to this position, in ascending order. */
  offsetsUpTo(horizon: Position): number[] {
    const offsets: number[] = [];
    for (const { dues, firstOffset } of this.#pagesUpTo(horizon.timeMs))
      for (let index = 0; index < PAGE_SIZE; index++)
        if (!isAfter(dues[index] ?? Infinity, firstOffset + index, horizon))
          offsets.push(firstOffset + index);
    return offsets;
  }

  #pagesUpTo(timeMs: number): Page[] {
    return [...this.#pages.values()].filter(({ dueMin }) => dueMin <= timeMs);
  }
}
