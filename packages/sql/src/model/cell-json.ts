/** The values of a result as plain JSON: numbers with all their digits, and times as in ISO 8601. */
import type { Cell, SqlType } from './types.ts';

/** One line. A map is an object, a blob is Base64, and what JSON has no number for is a string. */
export function jsonTextOf(cell: Cell, type: SqlType): string {
  if (cell === null) return 'null';
  if (typeof cell === 'string') return scalarJson(cell, type);
  if (typeof cell !== 'object') return String(cell);
  switch (type.kind) {
    case 'list':
      return `[${cell.map((item) => jsonTextOf(item, type.items)).join(',')}]`;
    case 'struct': {
      const members = type.fields.map(
        (field, index) =>
          `${JSON.stringify(field.name)}:${jsonTextOf(cell[index] ?? null, field.type)}`,
      );
      return `{${members.join(',')}}`;
    }
    case 'map': {
      const members = cell.map((pair) => {
        const [key = null, value = null] = pair as readonly Cell[];
        const name = jsonTextOf(key, type.keys);
        return `${name.startsWith('"') ? name : JSON.stringify(name)}:${jsonTextOf(value, type.values)}`;
      });
      return `{${members.join(',')}}`;
    }
    default:
      return `"${isoDuration(cell)}"`;
  }
}

function scalarJson(text: string, type: SqlType): string {
  switch (type.kind) {
    case 'bigint':
    case 'ubigint':
    case 'hugeint':
    case 'decimal':
      return text;
    case 'json':
      // Inside its strings they are escaped, so these are white space.
      return text.replace(/[\n\r]/g, ' ');
    case 'date':
    case 'timestamp':
    case 'timestamp_ns':
    case 'timestamptz':
    case 'timestamptz_ns':
      return `"${isoTime(text)}"`;
    default:
      return JSON.stringify(text);
  }
}

const timePattern = /^(\d+)(-\d\d-\d\d)(?: ([\d:.]+)([+-][\d:]+)?)?( BC)?$/;

export function isoTime(text: string): string {
  const match = timePattern.exec(text);
  if (match === null) return text;
  const [, digits, day, time, offset = '', era] = match;
  const year = era === undefined ? Number(digits) : 1 - Number(digits);
  const yearText =
    year >= 0 && year <= 9999
      ? String(year).padStart(4, '0')
      : `${year < 0 ? '-' : '+'}${String(Math.abs(year)).padStart(6, '0')}`;
  if (time === undefined) return `${yearText}${day}`;
  const zone = offset === '+00' ? 'Z' : offset.length === 3 ? `${offset}:00` : offset;
  return `${yearText}${day}T${time}${zone}`;
}

/** Each part has its own sign, as with PostgreSQL's `IntervalStyle = iso_8601`. */
function isoDuration([monthCount, dayCount, microseconds]: readonly Cell[]): string {
  const part = (count: number | bigint, unit: string): string =>
    Number(count) === 0 ? '' : `${count}${unit}`;
  const months = Number(monthCount);
  const micros = BigInt(String(microseconds));
  const date =
    part(Math.trunc(months / 12), 'Y') + part(months % 12, 'M') + part(Number(dayCount), 'D');
  const rest = micros % 60_000_000n;
  const time =
    part(micros / 3_600_000_000n, 'H') +
    part((micros / 60_000_000n) % 60n, 'M') +
    part(Number(rest) / 1e6, 'S');
  if (time !== '') return `P${date}T${time}`;
  return date === '' ? 'PT0S' : `P${date}`;
}
