/** Which values of a builder are null. It costs nothing for those that are not. */

export class Nulls {
  /** Ascending. */
  readonly #rows: number[] = [];

  add(row: number): void {
    this.#rows.push(row);
  }

  has(row: number): boolean {
    const rows = this.#rows;
    for (let low = 0, high = rows.length; low < high;) {
      const middle = (low + high) >>> 1;
      const found = rows[middle] ?? 0;
      if (found === row) return true;
      if (found < row) low = middle + 1;
      else high = middle;
    }
    return false;
  }

  truncate(count: number): void {
    const rows = this.#rows;
    while (rows.length > 0 && (rows[rows.length - 1] ?? 0) >= count) rows.pop();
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
