/** Reads times and intervals as DuckDB's casts do. The result is `undefined` where those fail. */
import { daysOf } from '@odradek/records';
import { SqlError } from '../../../model/sql-error.ts';
import { type Int, intOf } from '../../values/value.ts';
import { unsupported } from '../errors.ts';
import { add, intOfNumber, multiply, negate, roundHalfAway, subtract } from '../integers.ts';
import {
  clockOf,
  DAY_US,
  HOUR_US,
  INFINITE_DATE,
  INFINITE_TIME,
  isInfinite,
  isInfiniteDate,
  isTime,
  MINUTE_US,
  SECOND_US,
  timeOf,
} from './calendar.ts';
import { type Interval, isInterval } from './intervals.ts';
import { microsIn, monthsIn, unitOf } from './units.ts';
import { type Zone, zoneOf } from './zone.ts';

export interface Reading {
  /** What the clock shows. */
  readonly local: Int;
  readonly nanos: number;
  /** In microseconds. */
  readonly offset?: number | undefined;
  readonly zoneName?: string | undefined;
}

const datePattern = /^[\t-\r ]*(-?\d+)([-/\\ ])(\d\d?)\2(\d\d?)(?!\d)([\t-\r ]\([bB][cC]\))?/;
const specialPattern = /^[\t-\r ]*(-?)(inf(?:inity)?|epoch)[\t-\r ]*$/i;
const clockPattern = /^[\t-\r ]*(\d{1,9}):(?:$|(\d\d?)(?:$|:(?:$|(\d\d?)(?:\.(\d*))?)))/;
const zonePattern = /^(?:(Z)|([+-])(\d\d)(?:(\d\d)|:(\d\d)(?::(\d\d))?)?| ([\w/+:-]*))?[\t-\r ]*$/;

export function readDate(text: string): number | undefined {
  const date = dateAtStart(text);
  if (date === undefined || /^[\t-\r ]*$/.test(date.rest)) return date?.days;
  return timeAfter(0, date.rest) && date.days;
}

export function readTimestamp(text: string): Reading | undefined {
  const date = dateAtStart(text);
  if (date === undefined) return undefined;
  if (isInfiniteDate(date.days))
    return { local: date.days > 0 ? INFINITE_TIME : -INFINITE_TIME, nanos: 0, offset: 0 };
  const reading =
    date.rest === ''
      ? { local: timeOf(date.days), nanos: 0, offset: date.isSpecial ? 0 : undefined }
      : timeAfter(date.days, date.rest);
  return reading && isTime(reading.local) ? reading : undefined;
}

export function instantOf({ local, offset, zoneName }: Reading, zone: Zone): Int | undefined {
  const instant =
    offset === undefined
      ? (zoneName === undefined ? zone : namedZone(zoneName)).toInstant(local)
      : subtract(local, offset);
  return isInfinite(local) || isTime(instant) ? instant : undefined;
}

export function readClock(text: string): Int | undefined {
  const clock = clockAtStart(text);
  if (clock !== undefined) return clock.micros <= DAY_US ? clock.micros : undefined;
  const local = readTimestamp(text)?.local;
  return local === undefined || isInfinite(local) ? undefined : clockOf(local);
}

export function readInterval(text: string): Interval | undefined {
  if (/^p/i.test(text)) unsupported('an interval from text in the form of ISO 8601');
  let rest = text.replace(/^@/, '');
  let sum: readonly [Int, Int, Int] | undefined;
  for (;;) {
    const [term, sign, whole = '', fraction = '', word = ''] =
      /^[ \t\n]*(-?)(\d+)(?![\d:])(\.\d*)?[ \t\n]*([a-zA-Z]*)/.exec(rest) ?? [];
    if (term === undefined) return endOfInterval(sum, rest);
    rest = rest.slice(term.length);
    if (word === '' && (sum !== undefined || /[^ \t\n]/.test(rest))) return undefined;
    const parts = termOf(intOf(BigInt(whole)), Number(`0${fraction}`), word || 'second');
    if (parts === undefined) return undefined;
    const plus = sign === '' ? add : subtract;
    const [months, days, micros] = sum ?? [0, 0, 0];
    sum = [plus(months, parts[0]), plus(days, parts[1]), plus(micros, parts[2])];
    if (!isInterval(...sum)) return undefined;
  }
}

/** An interval may end with a time or with `ago`. */
function endOfInterval(sum: readonly [Int, Int, Int] | undefined, rest: string) {
  const [months, days, micros] = sum ?? [0, 0, 0];
  const checked = (...parts: [Int, Int, Int]) =>
    isInterval(...parts) ? (parts as unknown as Interval) : undefined;
  if (/^[ \t\n]*$/.test(rest)) return sum && checked(months, days, micros);
  if (/^[ \t\n]*ago[ \t\n]*$/i.test(rest))
    return sum && checked(negate(months), negate(days), negate(micros));
  const [, sign, time = ''] = /^[ \t\n]*(-?)(\d+:.*)/s.exec(rest) ?? [];
  const clock = clockAtStart(time);
  if (clock === undefined) return undefined;
  if (/[^ \t\n]/.test(time.slice(clock.size)) || (sign === '-' && micros !== 0))
    unsupported('an interval from text that has a time and other hours or words');
  return checked(months, days, sign === '' ? add(micros, clock.micros) : negate(clock.micros));
}

function termOf(count: Int, fraction: number, word: string): [Int, Int, Int] | undefined {
  const unit = unitOf(word);
  if (unit === undefined) return undefined;
  const [months, micros = 0] = [monthsIn[unit], microsIn[unit]];
  if (months === undefined && micros === 0) return undefined;
  if (fraction !== 0 && (months !== undefined || micros > DAY_US || micros === 1))
    unsupported(`an interval from text with a fraction of a ${unit}`);
  if (months !== undefined) return [multiply(count, months), 0, 0];
  const rest = intOfNumber(roundHalfAway(fraction * micros));
  if (micros >= DAY_US) return [0, multiply(count, micros / DAY_US), rest];
  return [0, 0, add(multiply(count, micros), rest)];
}

function dateAtStart(text: string) {
  const match = datePattern.exec(text);
  if (match === null) {
    const [, sign, word] = specialPattern.exec(text) ?? [];
    if (word === undefined) return undefined;
    const days = /^e/i.test(word) ? 0 : sign === '' ? INFINITE_DATE : -INFINITE_DATE;
    return { days, rest: '', isSpecial: true };
  }
  const [year, isBeforeChrist] = [Number(match[1]), match[5] !== undefined];
  if (isBeforeChrist && year <= 0) return undefined;
  const days = daysOf(isBeforeChrist ? 1 - year : year, Number(match[3]), Number(match[4]));
  if (!(Math.abs(days) < INFINITE_DATE)) return undefined;
  return { days, rest: text.slice(match[0].length), isSpecial: false };
}

function clockAtStart(text: string) {
  const [all, hours, minutes = '0', seconds = '0', fraction = ''] = clockPattern.exec(text) ?? [];
  if (all === undefined || Number(minutes) > 59 || Number(seconds) > 59) return undefined;
  const nanos = Number(fraction.slice(0, 9).padEnd(9, '0'));
  const rest = Number(minutes) * MINUTE_US + Number(seconds) * SECOND_US + Math.floor(nanos / 1000);
  const micros = add(multiply(Number(hours), HOUR_US), rest);
  return { micros, nanos: nanos % 1000, size: all.length };
}

function timeAfter(days: number, rest: string): Reading | undefined {
  const [all = '', time = ''] = /^[ T]?([\t-\r ]*[\d:.]*)/.exec(rest) ?? [];
  const clock = clockAtStart(time);
  const zone = zonePattern.exec(rest.slice(all.length));
  if (clock?.size !== time.length || clock.micros > DAY_US || zone === null) return undefined;
  const [, zulu, sign, hours = 0, compact = 0, minutes = compact, seconds = 0, name] = zone;
  const size = Number(hours) * HOUR_US + Number(minutes) * MINUTE_US + Number(seconds) * SECOND_US;
  return {
    local: timeOf(days, Number(clock.micros)),
    nanos: clock.nanos,
    offset: (zulu ?? sign) === undefined ? undefined : sign === '-' ? -size : size,
    zoneName: name || undefined,
  };
}

function namedZone(name: string): Zone {
  try {
    return zoneOf(name);
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    return unsupported('a timestamp from text with an unknown time zone');
  }
}
