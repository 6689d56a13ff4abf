/** The values of a column in DuckDB's memory layout, as plain data that can move between threads. */

export interface ColumnData {
  readonly layout: 'fixed' | 'bytes' | 'list' | 'struct';
  readonly count: number;
  /** A bit for each value, which is 0 for null. `undefined` if no value is null. */
  readonly validity: ArrayBuffer | undefined;
  /** The content of the vector. A struct has none. */
  readonly slots: ArrayBuffer | undefined;
  /** The strings that are too long for their slots, which have a position in here for a pointer. */
  readonly heap: ArrayBuffer | undefined;
  /** The fields of a struct, or the items of a list. */
  readonly children: readonly ColumnData[];
}

/** The slot of a string has its length, then either the string, or 4 bytes of it and a pointer. */
export const INLINE_BYTES_MAX = 12;

/** For the transfer list of a message. */
export function buffersOf({ validity, slots, heap, children }: ColumnData): ArrayBuffer[] {
  const own = [validity, slots, heap].filter((buffer) => buffer !== undefined);
  return [...own, ...children.flatMap(buffersOf)];
}
