/** Days and microseconds since 1970 in the proleptic Gregorian calendar, with DuckDB's limits. */
import { daysOf } from '@odradek/records';
import type { Int } from '../../values/value.ts';
import { fail } from '../errors.ts';
import { add, divideDown, modulo, multiply } from '../integers.ts';

export const SECOND_US = 1_000_000;
export const MINUTE_US = 60 * SECOND_US;
export const HOUR_US = 60 * MINUTE_US;
export const DAY_US = 24 * HOUR_US;

/** Minus infinity is the negative of each. */
export const INFINITE_DATE = 2 ** 31 - 1;
export const INFINITE_TIME = 2n ** 63n - 1n;
/** The first midnight that a timestamp can hold. */
const TIME_MIN = -106_751_991n * BigInt(DAY_US);

export interface Civil {
  readonly year: number;
  readonly month: number;
  readonly day: number;
}

export function isInfinite(time: Int): boolean {
  return typeof time === 'bigint' && (time === INFINITE_TIME || time === -INFINITE_TIME);
}

export function isInfiniteDate(days: number): boolean {
  return Math.abs(days) === INFINITE_DATE;
}

export function isTime(time: Int): boolean {
  return typeof time === 'number' || (time >= TIME_MIN && time < INFINITE_TIME);
}

export function checkedTime(time: Int): Int {
  return isTime(time) ? time : fail('The timestamp is out of range.');
}

export function checkedDate(days: number): number {
  return Math.abs(days) < INFINITE_DATE ? days : fail('The date is out of range.');
}

export function dayOf(time: Int): number {
  return Number(divideDown(time, DAY_US));
}

/** The microseconds since midnight. */
export function clockOf(time: Int): number {
  return Number(modulo(time, DAY_US));
}

export function timeOf(days: number, clock = 0): Int {
  return add(multiply(days, DAY_US), clock);
}

export function civilOf(days: number): Civil {
  // In years that start in March, the leap day comes last.
  const shifted = days + 719_468;
  const era = Math.floor(shifted / 146_097);
  const inEra = shifted - era * 146_097;
  const leapDays =
    Math.floor(inEra / 1460) - Math.floor(inEra / 36_524) + Math.floor(inEra / 146_096);
  const years = Math.floor((inEra - leapDays) / 365);
  const inYear = inEra - (365 * years + Math.floor(years / 4) - Math.floor(years / 100));
  const months = Math.floor((5 * inYear + 2) / 153);
  return {
    year: era * 400 + years + (months < 10 ? 0 : 1),
    month: months < 10 ? months + 3 : months - 9,
    day: inYear - Math.floor((153 * months + 2) / 5) + 1,
  };
}

/** The months since January of the year 0. */
export function monthOf(days: number): number {
  const { year, month } = civilOf(days);
  return 12 * year + month - 1;
}

export function firstDayOf(months: number): number {
  const year = Math.floor(months / 12);
  return daysOf(year, months - 12 * year + 1, 1);
}

/** A day that the month lacks becomes its last. */
export function plusMonths(days: number, count: number): number {
  const month = monthOf(days) + count;
  return Math.min(firstDayOf(month) + civilOf(days).day, firstDayOf(month + 1)) - 1;
}

/** Monday is 1, and Sunday 7. */
export function weekdayOf(days: number): number {
  return ((((days + 3) % 7) + 7) % 7) + 1;
}

export function dayOfYear(days: number): number {
  return days - daysOf(civilOf(days).year, 1, 1) + 1;
}

/** By ISO 8601, a week belongs to the year of its Thursday. */
export function isoWeekOf(days: number): { readonly year: number; readonly week: number } {
  const thursday = days + 4 - weekdayOf(days);
  return { year: civilOf(thursday).year, week: Math.ceil(dayOfYear(thursday) / 7) };
}
