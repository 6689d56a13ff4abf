/** Adds up the weights of equal rows, so that a row which comes and goes is no change. */
import type { Row } from '../values/value.ts';
import { KeyMap } from './key-map.ts';
import { encodeRow } from './row-format.ts';

interface Change {
  readonly row: Row;
  weight: number;
}

export class Changes {
  readonly #rows = new KeyMap<Change>();

  add(row: Row, weight: number): void {
    const bytes = encodeRow(row);
    const known = this.#rows.get(bytes);
    if (known === undefined) this.#rows.add(bytes, { row, weight });
    else known.weight += weight;
  }

  /** What is taken back comes first. */
  drain(emit: (row: Row, weight: number) => void): void {
    const added: Change[] = [];
    this.#rows.drain((_, change) => {
      if (change.weight < 0) emit(change.row, change.weight);
      else if (change.weight > 0) added.push(change);
    });
    for (const { row, weight } of added) emit(row, weight);
  }
}
