/** The values of one primitive column as Parquet has them: levels, and plain values for all but the nulls. */
import type { LeafColumn } from './layout.ts';

/** Where each row begins, and at the end where the last one ends. */
interface RowStarts {
  readonly levels: Uint32Array;
  readonly bytes: Uint32Array;
}

const EMPTY = Buffer.alloc(0);
const NO_VIEW = viewOf(EMPTY);
/** Up to this size, a loop copies faster than a call into Node, which needs an object. */
const LOOP_BYTES = 128;

export class Leaf {
  readonly column: LeafColumn;
  /** Of levels. The arrays may be longer. */
  count = 0;
  definitions: Uint8Array = EMPTY;
  repetitions: Uint8Array = EMPTY;
  /** Of the values, in bytes. */
  size = 0;
  values: Buffer = EMPTY;
  /** Of `values`. It reads numbers several times faster than a `Buffer` does. */
  view: DataView = NO_VIEW;
  readonly #width: number;
  #starts: RowStarts | undefined;

  constructor(column: LeafColumn) {
    this.column = column;
    this.#width = column.width;
  }

  /** Makes room for that many more levels and bytes. */
  reserve(levelCount: number, byteCount: number): void {
    this.#starts = undefined;
    if (this.count + levelCount > this.definitions.length) {
      this.definitions = grown(this.definitions, this.count, levelCount);
      this.repetitions = grown(this.repetitions, this.count, levelCount);
    }
    if (this.size + byteCount > this.values.length) {
      this.values = grown(this.values, this.size, byteCount);
      this.view = viewOf(this.values);
    }
  }

  /** After `reserve`. Without repetitions, all are 0. */
  appendLevels(definitions: ArrayLike<number>, repetitions: ArrayLike<number> | undefined): void {
    const end = this.count + definitions.length;
    this.definitions.set(definitions, this.count);
    if (repetitions?.length) this.repetitions.set(repetitions, this.count);
    else this.repetitions.fill(0, this.count, end);
    this.count = end;
  }

  /** After `reserve`. The value gets its length, if the column has no fixed width. */
  appendValue(source: DataView, start: number, end: number): void {
    if (this.#width === 0) {
      this.view.setUint32(this.size, end - start, true);
      this.size += 4;
    }
    this.#appendBytes(source, start, end);
  }

  /** `runs` has pairs of a first row and the row after the last. */
  appendRows(source: Leaf, runs: readonly number[]): void {
    const { levels, bytes } = source.starts;
    for (let index = 0; index < runs.length; index += 2) {
      const from = runs[index] ?? 0;
      const to = runs[index + 1] ?? 0;
      const first = levels[from] ?? 0;
      const last = levels[to] ?? 0;
      this.reserve(last - first, (bytes[to] ?? 0) - (bytes[from] ?? 0));
      for (let level = first; level < last; level++) {
        this.repetitions[this.count] = source.repetitions[level] ?? 0;
        this.definitions[this.count++] = source.definitions[level] ?? 0;
      }
      this.#appendBytes(source.view, bytes[from] ?? 0, bytes[to] ?? 0);
    }
  }

  appendAll(source: Leaf): void {
    const { count, size, definitions, repetitions } = source;
    this.reserve(count, size);
    this.appendLevels(definitions.subarray(0, count), repetitions.subarray(0, count));
    this.#appendBytes(source.view, 0, size);
  }

  /** Where the value that begins at this byte ends. */
  endOf(at: number): number {
    return at + (this.#width === 0 ? 4 + this.view.getInt32(at, true) : this.#width);
  }

  get starts(): RowStarts {
    if (this.#starts !== undefined) return this.#starts;
    const { definitions, repetitions, count } = this;
    const { definitionMax } = this.column;
    const [levels, bytes] = [new Uint32Array(count + 1), new Uint32Array(count + 1)];
    let row = 0;
    let at = 0;
    for (let level = 0; level < count; level++) {
      if (repetitions[level] === 0) {
        levels[row] = level;
        bytes[row++] = at;
      }
      if (definitions[level] === definitionMax) at = this.endOf(at);
    }
    levels[row] = count;
    bytes[row] = at;
    this.#starts = { levels, bytes };
    return this.#starts;
  }

  #appendBytes(source: DataView, start: number, end: number): void {
    const { view, size } = this;
    this.size += end - start;
    if (end - start > LOOP_BYTES)
      return this.values.set(
        new Uint8Array(source.buffer, source.byteOffset + start, end - start),
        size,
      );
    let from = start;
    let to = size;
    for (; from + 4 <= end; from += 4, to += 4)
      view.setInt32(to, source.getInt32(from, true), true);
    for (; from < end; from++, to++) view.setUint8(to, source.getUint8(from));
  }
}

export function viewOf({ buffer, byteOffset, byteLength }: ArrayBufferView): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

function grown(bytes: Uint8Array, usedCount: number, moreCount: number): Buffer {
  const larger = Buffer.allocUnsafe(Math.max(usedCount + moreCount, 2 * usedCount));
  larger.set(bytes.subarray(0, usedCount));
  return larger;
}
