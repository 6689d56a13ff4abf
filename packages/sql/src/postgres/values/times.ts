/** Dates and times as text, and as the days and microseconds since 2000 of the binary format. */
import { assert } from '@odradek/world/assert';

const DAY_MICROS = 86_400_000_000n;
const DAY_MS = 86_400_000;
/** The calendar repeats after 400 years, which brings every year into the range of `Date`. */
const CYCLE_DAYS = 146_097;
const EPOCH_MS = Date.UTC(2000, 0, 1);
const DAYS_MAX = 2 ** 31 - 1;
const MICROS_MAX = 2n ** 63n - 1n;

const timestampPattern = /^(\d+)-(\d\d)-(\d\d)(?: ([\d:.]+)(?:([+-])([\d:]+))?)?( BC)?$/;

export function daysOfDate(text: string): number {
  if (text === 'infinity') return DAYS_MAX;
  if (text === '-infinity') return -DAYS_MAX - 1;
  return Number(microsOfTimestamp(text) / DAY_MICROS);
}

export function microsOfTimestamp(text: string): bigint {
  if (text === 'infinity') return MICROS_MAX;
  if (text === '-infinity') return -MICROS_MAX - 1n;
  const match = timestampPattern.exec(text);
  assert(match !== null, 'the engine writes times as PostgreSQL does');
  const [, digits, month, day, time = '0', sign, offset = '0', era] = match;
  const year = (era === undefined ? Number(digits) : 1 - Number(digits)) - 2000;
  const cycles = Math.floor(year / 400);
  const ms = Date.UTC(2000 + year - cycles * 400, Number(month) - 1, Number(day)) - EPOCH_MS;
  const local = BigInt(cycles * CYCLE_DAYS + ms / DAY_MS) * DAY_MICROS + microsOfTime(time);
  return sign === '-' ? local + microsOfTime(offset) : local - microsOfTime(offset);
}

export function microsOfTime(text: string): bigint {
  const [clock = '', fraction = ''] = text.split('.');
  const [hours = 0, minutes = 0, seconds = 0] = clock.split(':').map(Number);
  const micros = Number(fraction.slice(0, 6).padEnd(6, '0'));
  return BigInt(((hours * 60 + minutes) * 60 + seconds) * 1e6 + micros);
}

/** As DuckDB reads it. */
export function dateText(days: number): string {
  if (days === DAYS_MAX) return 'infinity';
  if (days === -DAYS_MAX - 1) return '-infinity';
  const cycles = Math.floor(days / CYCLE_DAYS);
  const date = new Date(EPOCH_MS + (days - cycles * CYCLE_DAYS) * DAY_MS);
  const year = date.getUTCFullYear() + cycles * 400;
  const digits = String(year > 0 ? year : 1 - year).padStart(4, '0');
  return `${digits}${date.toISOString().slice(4, 10)}${year > 0 ? '' : ' (BC)'}`;
}

/** As DuckDB reads it. */
export function timestampText(micros: bigint, offset: '' | '+00'): string {
  if (micros === MICROS_MAX) return 'infinity';
  if (micros === -MICROS_MAX - 1n) return '-infinity';
  const time = ((micros % DAY_MICROS) + DAY_MICROS) % DAY_MICROS;
  return `${dateText(Number((micros - time) / DAY_MICROS))} ${timeText(time)}${offset}`;
}

export function timeText(micros: bigint): string {
  if (micros < 0n) return `-${timeText(-micros)}`;
  const seconds = micros / 1_000_000n;
  const clock = [seconds / 3600n, (seconds / 60n) % 60n, seconds % 60n]
    .map((part) => String(part).padStart(2, '0'))
    .join(':');
  const fraction = String(micros % 1_000_000n).padStart(6, '0');
  return fraction === '000000' ? clock : `${clock}.${fraction.replace(/0+$/, '')}`;
}

/** With `IntervalStyle = postgres`, where a positive part after a negative one has its sign. */
export function intervalText(months: number, days: number, micros: bigint): string {
  const parts: string[] = [];
  let plus = '';
  const counts = { year: Math.trunc(months / 12), mon: months % 12, day: days };
  for (const [unit, count] of Object.entries(counts)) {
    if (count === 0) continue;
    parts.push(`${count > 0 ? plus : ''}${count} ${unit}${count === 1 ? '' : 's'}`);
    plus = count < 0 ? '+' : '';
  }
  if (micros !== 0n || parts.length === 0) parts.push((micros > 0n ? plus : '') + timeText(micros));
  return parts.join(' ');
}
