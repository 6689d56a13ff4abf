/** Adds up the weights of equal rows, so that a row which comes and goes is no change. */
import type { Row } from '../values/value.ts';
import { encodeRow } from './row-format.ts';

export class Changes {
  readonly #rows = new Map<string, { readonly row: Row; weight: number }>();

  add(row: Row, weight: number): void {
    const bytes = encodeRow(row);
    const known = this.#rows.get(bytes);
    if (known === undefined) this.#rows.set(bytes, { row, weight });
    else known.weight += weight;
  }

  /** What is taken back comes first. */
  drain(emit: (row: Row, weight: number) => void): void {
    for (const { row, weight } of this.#rows.values()) if (weight < 0) emit(row, weight);
    for (const { row, weight } of this.#rows.values()) if (weight > 0) emit(row, weight);
    this.#rows.clear();
  }
}
