/**
 * Columns as bytes that sort and compare as SQL does. No key is the beginning of another, so keys can be
 * joined, and a range of a store is one group. Stores and partitions depend on these bytes, so they never change.
 */
import type { SqlType } from '../../model/types.ts';
import type { SortKey } from '../plan/expression.ts';
import { at } from '../plan/relation.ts';
import { intOf, type Row, type Value } from '../values/value.ts';
import { ByteWriter } from './byte-writer.ts';

const END = 0;
const NULL_FIRST = 1;
/** Begins a value. An integer adds the number of its bytes, or takes that away if it is negative. */
const PRESENT = 0x80;
const NULL_LAST = 0xfe;
const WORD = 2 ** 32;
const DAY_MICROS = 86_400_000_000n;
/** Sorts after every key that begins with what stands before it. */
export const AFTER = '\xff';

const scratch = new ByteWriter();

type Column = SortKey & { readonly type: SqlType };

export class KeyFormat {
  readonly #columns: readonly Column[];
  /** Neighbours often have the same key, and a map finds the very same text without reading it. */
  #lastRow: Row = [];
  #lastKey: string | undefined;

  /** A number is a column in ascending order. `types` are those of the whole row. */
  constructor(columns: readonly (number | SortKey)[], types: readonly SqlType[]) {
    this.#columns = columns.map((each) => {
      const { index, isDescending, hasNullsFirst } =
        typeof each === 'number'
          ? { index: each, isDescending: false, hasNullsFirst: false }
          : each;
      return { index, isDescending, hasNullsFirst, type: at(types, index) };
    });
  }

  keyOf(row: Row): string {
    if (this.#isAsBefore(row) && this.#lastKey !== undefined) return this.#lastKey;
    this.#write(row);
    return (this.#lastKey = scratch.takeText());
  }

  /** FNV-1a, with a last step that spreads it over the low bits. */
  partitionOf(row: Row, partitionCount: number): number {
    if (partitionCount === 1) return 0;
    this.#write(row);
    const { bytes, size } = scratch;
    scratch.size = 0;
    let hash = 0x811c9dc5;
    for (let index = 0; index < size; index++)
      hash = Math.imul(hash ^ (bytes[index] ?? 0), 0x01000193);
    hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
    return ((hash ^ (hash >>> 13)) >>> 0) % partitionCount;
  }

  #isAsBefore(row: Row): boolean {
    const columns = this.#columns;
    const last = this.#lastRow;
    this.#lastRow = row;
    for (let at = 0; at < columns.length; at++) {
      const { index } = columns[at] as Column;
      if (row[index] !== last[index]) return false;
    }
    return true;
  }

  #write(row: Row): void {
    const columns = this.#columns;
    for (let at = 0; at < columns.length; at++) {
      const { index, type, isDescending, hasNullsFirst } = columns[at] as Column;
      const value = row[index] ?? null;
      const start = scratch.size;
      if (value === null) scratch.byte(hasNullsFirst ? NULL_FIRST : NULL_LAST);
      else write(value, type);
      if (isDescending && value !== null) invert(start);
    }
  }
}

/** One value in ascending order. */
export function valueKey(value: Value, type: SqlType): string {
  write(value, type);
  return scratch.takeText();
}

function write(value: Value, type: SqlType): void {
  if (value === null) return scratch.byte(NULL_LAST);
  if (typeof value === 'number')
    return type.kind === 'double' || type.kind === 'float'
      ? writeFloat(value)
      : writeInteger(value);
  if (typeof value === 'bigint') return writeLargeInteger(value);
  scratch.byte(PRESENT);
  if (typeof value === 'string') {
    scratch.text(value.includes('\0') ? value.replaceAll('\0', '\0\xff') : value);
    scratch.byte(END);
    scratch.byte(END);
  } else if (typeof value === 'boolean') scratch.byte(Number(value));
  else writeParts(value, type);
}

function writeParts(parts: readonly Value[], type: SqlType): void {
  if (type.kind === 'struct')
    for (const [index, field] of type.fields.entries()) write(parts[index] ?? null, field.type);
  else if (type.kind === 'list') for (const item of parts) write(item, type.items);
  else if (type.kind === 'map')
    for (const [key = null, value = null] of parts as readonly Row[]) {
      write(key, type.keys);
      write(value, type.values);
    }
  else {
    const [months = 0n, days = 0n, micros = 0n] = parts.map((part) => BigInt(part as number));
    write(intOf((30n * months + days) * DAY_MICROS + micros), { kind: 'hugeint' });
  }
  scratch.byte(END);
}

/** The fewest bytes of the integer, or of its complement if it is negative. */
function writeInteger(value: number): void {
  const magnitude = value < 0 ? -value - 1 : value;
  const high = magnitude < WORD ? 0 : Math.floor(magnitude / WORD);
  const low = magnitude >>> 0;
  const size = ((high === 0 ? 32 - Math.clz32(low) : 64 - Math.clz32(high)) + 7) >> 3;
  const start = scratch.extend(1 + size);
  const { bytes } = scratch;
  bytes[start] = PRESENT + size;
  for (let index = 0; index < size; index++)
    bytes[start + size - index] = (index < 4 ? low : high) >>> (8 * (index & 3));
  if (value < 0) invert(start);
}

function writeLargeInteger(value: bigint): void {
  const digits = (value < 0n ? ~value : value).toString(16);
  const size = Math.ceil(digits.length / 2);
  const start = scratch.extend(1 + size);
  scratch.bytes[start] = PRESENT + size;
  scratch.bytes.write(digits.padStart(2 * size, '0'), start + 1, 'hex');
  if (value < 0n) invert(start);
}

function writeFloat(value: number): void {
  scratch.byte(PRESENT);
  const position = scratch.extend(8);
  const { view } = scratch;
  if (Number.isNaN(value)) return view.setBigInt64(position, -1n);
  view.setFloat64(position, value + 0);
  if (value < 0) invert(position);
  else view.setUint8(position, view.getUint8(position) | 0x80);
}

function invert(start: number): void {
  const { bytes, size } = scratch;
  for (let index = start; index < size; index++) bytes[index] = ~(bytes[index] ?? 0);
}
