/** Writes the values of a result in PostgreSQL's text and binary formats. */
import { Buffer } from 'node:buffer';
import { jsonTextOf } from '../../model/cell-json.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { Cell, SqlType } from '../../model/types.ts';
import type { Writer } from '../bytes.ts';
import { writeNumeric } from './numeric.ts';
import { daysOfDate, intervalText, microsOfTime, microsOfTimestamp } from './times.ts';
import { isNested, postgresTypeOf, type ResultTypeName, resultNameOf } from './types.ts';

export type Format = 'text' | 'binary';
type Value = NonNullable<Cell>;
type WriteValue = (out: Writer, value: Value) => void;
type WriteCell = (out: Writer, cell: Cell) => void;

/** What it returns writes the length too. */
export function cellWriterFor(type: SqlType, format: Format): WriteCell {
  const write = format === 'text' ? textWriterFor(type) : binaryWriterFor(type);
  return (out, cell) => {
    if (cell === null) return void out.int32(-1);
    const start = out.beginValue();
    write(out, cell);
    out.endValue(start);
  };
}

export function textFormatFor(type: SqlType): (value: Value) => string {
  if (type.kind === 'list' && !isNested(type.items)) {
    const itemText = textFormatFor(type.items);
    return (value) => {
      const items = itemsOf(value).map((item) => (item === null ? 'NULL' : quoted(itemText(item))));
      return `{${items.join(',')}}`;
    };
  }
  if (isNested(type)) return (value) => jsonTextOf(value, type);
  return textFormats[type.kind] ?? String;
}

const textFormats: Partial<Record<SqlType['kind'], (value: Value) => string>> = {
  boolean: (value) => (value === true ? 't' : 'f'),
  float: shortestFloat,
  blob: (value) => `\\x${Buffer.from(String(value), 'base64').toString('hex')}`,
  timestamp_ns: withoutNanoseconds,
  timestamptz_ns: withoutNanoseconds,
  interval: (value) => intervalText(...intervalParts(value)),
};

const binaryFormats: Record<Exclude<ResultTypeName, 'text' | 'json'>, WriteValue> = {
  bool: (out, value) => out.byte(Number(value)),
  int2: (out, value) => out.int16(Number(value)),
  int4: (out, value) => out.int32(Number(value)),
  int8: (out, value) => out.int64(BigInt(String(value))),
  oid(out, value) {
    if (Number(value) >>> 0 === Number(value)) return out.int32(Number(value));
    throw new SqlError(
      sqlStates.dataException,
      `${String(value)} is no OID. Cast the list to numeric[].`,
    );
  },
  numeric: (out, value) => writeNumeric(out, String(value)),
  float4: (out, value) => out.float32(Number(value)),
  float8: (out, value) => out.float64(Number(value)),
  bytea: (out, value) => out.text(String(value), 'base64'),
  uuid: (out, value) => out.text(String(value).replaceAll('-', ''), 'hex'),
  date: (out, value) => out.int32(daysOfDate(String(value))),
  time: (out, value) => out.int64(microsOfTime(String(value))),
  timestamp: (out, value) => out.int64(microsOfTimestamp(String(value))),
  timestamptz: (out, value) => out.int64(microsOfTimestamp(String(value))),
  interval(out, value) {
    const [months, days, micros] = intervalParts(value);
    out.int64(micros).int32(days).int32(months);
  },
};

function textWriterFor(type: SqlType): WriteValue {
  const text = textFormatFor(type);
  return (out, value) => out.text(text(value));
}

function binaryWriterFor(type: SqlType): WriteValue {
  if (type.kind !== 'list' || isNested(type.items)) {
    const name = resultNameOf(type);
    return name === 'text' || name === 'json' ? textWriterFor(type) : binaryFormats[name];
  }
  const writeItem = cellWriterFor(type.items, 'binary');
  const { oid } = postgresTypeOf(type.items);
  return (out, value) => {
    const items = itemsOf(value);
    const dimensionCount = Math.min(items.length, 1);
    out
      .int32(dimensionCount)
      .int32(Number(items.includes(null)))
      .int32(oid);
    if (dimensionCount > 0) out.int32(items.length).int32(1);
    for (const item of items) writeItem(out, item);
  };
}

function itemsOf(value: Value): readonly Cell[] {
  return value as readonly Cell[];
}

function intervalParts(value: Value): [months: number, days: number, micros: bigint] {
  const [months, days, micros] = itemsOf(value);
  return [Number(months), Number(days), BigInt(String(micros))];
}

function quoted(item: string): string {
  return /^$|^null$|[\s{},"\\]/i.test(item) ? `"${item.replace(/["\\]/g, '\\$&')}"` : item;
}

/** As a double, 0.1 of 32 bits would be written 0.10000000149011612. */
function shortestFloat(value: Value): string {
  if (typeof value !== 'number') return String(value);
  for (let precision = 1; precision < 9; precision++) {
    const rounded = Number(value.toPrecision(precision));
    if (Math.fround(rounded) === Math.fround(value)) return String(rounded);
  }
  return String(Number(value.toPrecision(9)));
}

/** PostgreSQL's timestamps end at microseconds, and drivers rely on it. */
function withoutNanoseconds(value: Value): string {
  return String(value).replace(/(\.\d{6})\d+/, '$1');
}
