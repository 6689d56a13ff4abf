/**
 * Columns as bytes that sort and compare as SQL does. No key is the beginning of another, so keys can be
 * joined, and a range of a store is one group. Stores and partitions depend on these bytes, so they never change.
 */
import type { SqlType } from '../../model/types.ts';
import type { SortKey } from '../plan/expression.ts';
import { at } from '../plan/relation.ts';
import type { Row, Value } from '../values/value.ts';
import { ByteWriter } from './byte-writer.ts';

const END = 0;
const NULL_FIRST = 1;
const PRESENT = 2;
const NULL_LAST = 3;
const DAY_MICROS = 86_400_000_000n;
/** Sorts after every key that begins with what stands before it. */
export const AFTER = '\xff';

const scratch = new ByteWriter();

export class KeyFormat {
  readonly #columns: readonly (SortKey & { readonly type: SqlType })[];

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
    this.#write(row);
    return scratch.takeText();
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

  #write(row: Row): void {
    for (const { index, type, isDescending, hasNullsFirst } of this.#columns) {
      const value = row[index] ?? null;
      const start = scratch.size + 1;
      if (value === null) scratch.byte(hasNullsFirst ? NULL_FIRST : NULL_LAST);
      else write(value, type);
      if (isDescending) invert(start);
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
  scratch.byte(PRESENT);
  if (typeof value === 'number' || typeof value === 'bigint') writeNumber(value);
  else if (typeof value === 'string') {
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
    writeNumber((30n * months + days) * DAY_MICROS + micros);
  }
  scratch.byte(END);
}

/** The nearest double, and for a large integer how far it is from that. */
function writeNumber(value: number | bigint): void {
  const nearest = Number(value) + 0;
  const position = scratch.extend(8);
  const { view } = scratch;
  if (Number.isNaN(nearest)) view.setBigInt64(position, -1n);
  else {
    view.setFloat64(position, nearest);
    if (nearest < 0) invert(position);
    else view.setUint8(position, view.getUint8(position) | 0x80);
  }
  if (Math.abs(nearest) <= Number.MAX_SAFE_INTEGER) return;
  const rest = (typeof value === 'bigint' ? value - BigInt(nearest) : 0n) + 2n ** 79n;
  const restPosition = scratch.extend(10);
  scratch.view.setUint16(restPosition, Number(rest >> 64n));
  scratch.view.setBigUint64(restPosition + 2, rest);
}

function invert(start: number): void {
  const { bytes, size } = scratch;
  for (let index = start; index < size; index++) bytes[index] = ~(bytes[index] ?? 0);
}
