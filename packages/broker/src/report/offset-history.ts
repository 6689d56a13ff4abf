/**
 * When the end of a partition was where, to turn a lag in offsets into one in seconds. That takes
 * no read from disk, and does not depend on the clocks of producers.
 */
interface Point {
  readonly offset: number;
  readonly atMs: number;
}

const POINTS_MAX = 32;

export class OffsetHistory {
  #points: Point[] = [];

  get endOffset(): number {
    return this.#points.at(-1)?.offset ?? 0;
  }

  add(offset: number, atMs: number): void {
    // The topic was created again.
    if (offset < this.endOffset) this.#points = [];
    // Of a time without records, only its beginning and its end matter.
    if (this.#points.at(-2)?.offset === offset) this.#points.pop();
    if (this.#points.push({ offset, atMs }) > POINTS_MAX) this.#thin(atMs);
  }

  /** For how long the record at `offset` has waited; at most since the first point. */
  ageMs(offset: number, nowMs: number): number {
    const index = this.#points.findIndex((point) => point.offset > offset);
    const after = this.#points[index];
    const before = this.#points[index - 1];
    if (after === undefined) return 0;
    return nowMs - (before === undefined ? after.atMs : timeOf(offset + 1, before, after));
  }

  /** Removes the point that its neighbours predict best, in relation to its age. */
  #thin(nowMs: number): void {
    const errors = this.#points.map(({ offset, atMs }, index, all) => {
      const [before, after] = [all[index - 1], all[index + 1]];
      if (before === undefined || after === undefined) return Infinity;
      return Math.abs(timeOf(offset, before, after) - atMs) / (nowMs - atMs + 1);
    });
    this.#points.splice(errors.indexOf(Math.min(...errors)), 1);
  }
}

function timeOf(offset: number, before: Point, after: Point): number {
  const part = (offset - before.offset) / Math.max(1, after.offset - before.offset);
  return before.atMs + part * (after.atMs - before.atMs);
}
