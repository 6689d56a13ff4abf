/** The values of one primitive column as Parquet has them: levels, and plain values for all but the nulls. */
import type { LeafColumn } from './layout.ts';

/** Where each row begins, and at the end where the last one ends. */
export interface RowStarts {
  readonly levels: Uint32Array;
  readonly bytes: Uint32Array;
}

const EMPTY = Buffer.alloc(0);
/** Up to this size, a loop copies faster than a call into Node. */
const LOOP_BYTES = 32;

export class Leaf {
  readonly column: LeafColumn;
  /** Of levels. The arrays may be longer. */
  count = 0;
  definitions: Uint8Array = EMPTY;
  repetitions: Uint8Array = EMPTY;
  /** Of the values, in bytes. */
  size = 0;
  values: Buffer = EMPTY;
  #starts: RowStarts | undefined;

  constructor(column: LeafColumn) {
    this.column = column;
  }

  /** Makes room for that many more levels and bytes. */
  reserve(levelCount: number, byteCount: number): void {
    this.#starts = undefined;
    if (this.count + levelCount > this.definitions.length) {
      this.definitions = grown(this.definitions, this.count, levelCount);
      this.repetitions = grown(this.repetitions, this.count, levelCount);
    }
    if (this.size + byteCount > this.values.length)
      this.values = grown(this.values, this.size, byteCount);
  }

  /** After `reserve`. Without repetitions, all are 0. */
  appendLevels(
    count: number,
    definitions: ArrayLike<number>,
    repetitions?: ArrayLike<number>,
  ): void {
    for (let index = 0; index < count; index++) {
      this.definitions[this.count + index] = definitions[index] ?? 0;
      this.repetitions[this.count + index] = repetitions?.[index] ?? 0;
    }
    this.count += count;
  }

  /** After `reserve`. The value gets its length, if the column has no fixed width. */
  appendValue(bytes: Uint8Array, start: number, end: number): void {
    if (this.column.width === 0) this.size = this.values.writeUInt32LE(end - start, this.size);
    this.size = copy(bytes, start, end, this.values, this.size);
  }

  /** `runs` has pairs of a first row and the row after the last. */
  appendRows(source: Leaf, runs: readonly number[]): void {
    const { levels, bytes } = source.starts;
    for (let index = 0; index < runs.length; index += 2) {
      const [from, to] = [runs[index] ?? 0, runs[index + 1] ?? 0];
      const [first, last] = [levels[from] ?? 0, levels[to] ?? 0];
      const [start, end] = [bytes[from] ?? 0, bytes[to] ?? 0];
      this.reserve(last - first, end - start);
      copy(source.repetitions, first, last, this.repetitions, this.count);
      this.count = copy(source.definitions, first, last, this.definitions, this.count);
      this.size = copy(source.values, start, end, this.values, this.size);
    }
  }

  appendAll(source: Leaf): void {
    this.reserve(source.count, source.size);
    copy(source.repetitions, 0, source.count, this.repetitions, this.count);
    this.count = copy(source.definitions, 0, source.count, this.definitions, this.count);
    this.size = copy(source.values, 0, source.size, this.values, this.size);
  }

  /** Where the value that begins at this byte ends. */
  endOf(at: number): number {
    const { width } = this.column;
    return at + (width === 0 ? 4 + this.values.readUInt32LE(at) : width);
  }

  get starts(): RowStarts {
    if (this.#starts !== undefined) return this.#starts;
    const { definitions, repetitions, count } = this;
    const { definitionMax } = this.column;
    const [levels, bytes] = [new Uint32Array(count + 1), new Uint32Array(count + 1)];
    let [row, at] = [0, 0];
    for (let level = 0; level < count; level++) {
      if (repetitions[level] === 0) {
        levels[row] = level;
        bytes[row++] = at;
      }
      if (definitions[level] === definitionMax) at = this.endOf(at);
    }
    levels[row] = count;
    bytes[row] = at;
    return (this.#starts = { levels, bytes });
  }
}

function grown(bytes: Uint8Array, usedCount: number, moreCount: number): Buffer {
  const larger = Buffer.allocUnsafe(Math.max(usedCount + moreCount, 2 * usedCount));
  larger.set(bytes.subarray(0, usedCount));
  return larger;
}

/** Returns the position after the copy. */
function copy(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
): number {
  if (end - start > LOOP_BYTES) target.set(source.subarray(start, end), at);
  else for (let from = start, to = at; from < end; from++, to++) target[to] = source[from] ?? 0;
  return at + end - start;
}
