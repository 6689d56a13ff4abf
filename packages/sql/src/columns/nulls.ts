/** Which values of a builder are null. It costs nothing for those that are not. */

export class Nulls {
  /** Ascending. */
  readonly #rows: number[] = [];

  add(row: number): void {
    this.#rows.push(row);
  }

  truncate(count: number): void {
    while ((this.#rows.at(-1) ?? -1) >= count) this.#rows.pop();
  }

  /** Returns DuckDB's validity mask, and starts again. */
  take(count: number): ArrayBuffer | undefined {
    if (this.#rows.length === 0) return undefined;
    const mask = new Uint8Array(8 * Math.ceil(count / 64)).fill(0xff);
    for (const row of this.#rows) mask[row >> 3] = (mask[row >> 3] ?? 0) & ~(1 << (row & 7));
    this.#rows.length = 0;
    return mask.buffer;
  }
}
