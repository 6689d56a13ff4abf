/** Casts to `VARCHAR`, which exist for all types. */
import { decimalText } from '@odradek/records';
import type { SqlType } from '../../../model/types.ts';
import { at } from '../../plan/relation.ts';
import type { Int, Row, Value } from '../../values/value.ts';
import { isOf } from '../definition.ts';
import { bytesOf, textOfBlob } from '../text/utf8.ts';
import {
  clockText,
  dateText,
  intervalText,
  nanosecondText,
  timestampText,
} from '../time/writing.ts';
import type { Zone } from '../time/zone.ts';

type Writer = (value: Value) => string;

/** It gets no null. */
export function textWriter(type: SqlType, zone: Zone): Writer {
  return (containerWriter(type, zone) ?? scalarWriter(type, zone)) as Writer;
}

/** The fewest digits that give the same float. Where choosing them meets a tie, DuckDB writes those of the double. */
export function shortenedFloat(value: number): number {
  if (value === 0 || !Number.isFinite(value)) return value;
  for (let precision = 1; ; precision++) {
    const shorter = Number(value.toPrecision(precision));
    const neighbor = 2 * shorter - value;
    const isAtBorder =
      [1 - 2 ** -50, 1 + 2 ** -50].filter((by) => Math.fround(shorter * by) === value).length === 1;
    if (isAtBorder && Math.fround(neighbor) === neighbor) return value;
    if (Math.fround(shorter) !== value) continue;
    const longer = value.toExponential(precision);
    return longer.includes('5e') && Number(longer) === value ? value : shorter;
  }
}

function doubleText(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  const size = Math.abs(value);
  if (size === 0) return Object.is(value, 0) ? '0.0' : '-0.0';
  if (size < 1e-4 || size >= 1e16) return value.toExponential().replace(/(?<=e.)\d$/, '0$&');
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

function scalarWriter(type: SqlType, zone: Zone): (value: never) => string {
  switch (type.kind) {
    case 'decimal':
      return (value: Int) => {
        const text = decimalText(value, type.scale);
        return type.scale === type.precision ? text.replace('0.', '.') : text;
      };
    case 'float':
      return (value: number) => doubleText(shortenedFloat(value));
    case 'double':
      return doubleText;
    case 'blob':
      return textOfBlob;
    case 'date':
      return dateText;
    case 'time':
      return (micros: Int) => clockText(micros);
    case 'timestamp':
      return (time: Int) => timestampText(time);
    case 'timestamptz':
      return (time: Int) => timestampText(time, zone);
    case 'timestamp_ns':
      return (time: Int) => nanosecondText(time);
    case 'timestamptz_ns':
      return (time: Int) => nanosecondText(time, zone);
    case 'interval':
      return intervalText;
    default:
      return String;
  }
}

function containerWriter(type: SqlType, zone: Zone): ((value: never) => string) | undefined {
  switch (type.kind) {
    case 'list': {
      const write = type.items.kind === 'json' ? bareJson : partWriter(type.items, zone);
      return (items: Row) => `[${items.map((item) => write(item)).join(', ')}]`;
    }
    case 'map': {
      const [key, value] = [partWriter(type.keys, zone), partWriter(type.values, zone)];
      const write = (entry: Row) => `${key(at(entry, 0))}=${value(at(entry, 1))}`;
      return (entries: readonly Row[]) => `{${entries.map(write).join(', ')}}`;
    }
    case 'struct': {
      const fields = type.fields.map((field, index) => {
        const [name, write] = [quoted(bytesOf(field.name)), partWriter(field.type, zone)];
        return (values: Row) => `${name}: ${write(at(values, index))}`;
      });
      return (values: Row) => `{${fields.map((field) => field(values)).join(', ')}}`;
    }
    default:
      return undefined;
  }
}

function bareJson(value: Value): string {
  return value === null ? 'NULL' : String(value);
}

function partWriter(type: SqlType, zone: Zone): Writer {
  const write = textWriter(type, zone);
  const isNested = isOf(type, 'list|map|struct');
  return (value) => {
    if (value === null) return 'NULL';
    const text = write(value);
    const isAmbiguous = !isNested && /^$|^[\t-\r ]|[\t-\r ]$|^null$|["'(),:=[\\\]{}]/i.test(text);
    return isAmbiguous ? quoted(text) : text;
  };
}

function quoted(text: string): string {
  return `'${text.replaceAll(/['\\]/g, '\\$&')}'`;
}
