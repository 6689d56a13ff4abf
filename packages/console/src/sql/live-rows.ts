/** The rows of a subscription that the page shows: all of them, or else those that changed last. */
import { hash } from 'node:crypto';
import type { Cell, Column } from '@odradek/sql';
import { type AnswerRow, lengthOf, shownRow } from './cells.ts';

interface Held {
  readonly row: AnswerRow;
  /** One for each copy. Higher places are shown first. */
  readonly places: number[];
}

/** Lower than those of an answer, since they are sent several times a second. */
const ROWS_MAX = 500;
const LENGTH_MAX = 512 * 1024;
const IDENTITY_LENGTH_MAX = 256;

export class LiveRows {
  /** Of the whole result. */
  totalCount = 0;
  readonly #columns: readonly Column[];
  /** By identity, with the one that was added last at the end. */
  readonly #held = new Map<string, Held>();
  #heldCount = 0;
  #heldLength = 0;
  #nextPlace = 0;

  /** The columns are without `_diff`. */
  constructor(columns: readonly Column[]) {
    this.#columns = columns;
  }

  /** New rows come first, and an updated row stays where it was. */
  get rows(): AnswerRow[] {
    return [...this.#held.values()]
      .flatMap(({ row, places }) => places.map((place) => ({ row, place })))
      .sort((a, b) => b.place - a.place)
      .map(({ row }) => row);
  }

  apply(batch: readonly (readonly Cell[])[]): void {
    const freed: number[] = [];
    for (const [diff, ...cells] of batch) {
      const text = JSON.stringify(cells);
      const identity = text.length > IDENTITY_LENGTH_MAX ? hash('sha256', text) : text;
      this.totalCount += Number(diff);
      if (diff === 1) this.#add(identity, cells, freed.shift() ?? this.#nextPlace++);
      else freed.push(...this.#remove(identity));
    }
    for (const [identity, { places }] of this.#held) {
      while (places.length > 0 && this.#isOver) this.#remove(identity);
      if (!this.#isOver) return;
    }
  }

  get #isOver(): boolean {
    return this.#heldCount > ROWS_MAX || (this.#heldCount > 1 && this.#heldLength > LENGTH_MAX);
  }

  #add(identity: string, cells: readonly Cell[], place: number): void {
    const held = this.#held.get(identity) ?? { row: shownRow(cells, this.#columns), places: [] };
    held.places.push(place);
    this.#held.delete(identity);
    this.#held.set(identity, held);
    this.#heldCount++;
    this.#heldLength += lengthOf(held.row);
  }

  /** Returns the place of the row, if it was held. */
  #remove(identity: string): number[] {
    const held = this.#held.get(identity);
    if (held === undefined) return [];
    if (held.places.length === 1) this.#held.delete(identity);
    this.#heldCount--;
    this.#heldLength -= lengthOf(held.row);
    return held.places.splice(-1);
  }
}
