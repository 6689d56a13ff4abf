/** Adds intervals to times, and finds the interval between two. */
import type { Int } from '../../values/value.ts';
import { fail } from '../errors.ts';
import { add, divide, multiply, negate, remainder, subtract } from '../integers.ts';
import {
  checkedTime,
  clockOf,
  DAY_US,
  dayOf,
  INFINITE_TIME,
  isInfinite,
  monthOf,
  plusMonths,
  timeOf,
} from './calendar.ts';
import type { Zone } from './zone.ts';

export type Interval = readonly [months: number, days: number, micros: Int];

export function isInterval(months: Int, days: Int, micros: Int): boolean {
  const isLong =
    typeof micros === 'number' || (micros <= INFINITE_TIME && micros >= ~INFINITE_TIME);
  return isLong && months === (Number(months) | 0) && days === (Number(days) | 0);
}

export function intervalOf(months: Int, days: Int, micros: Int): Interval {
  if (!isInterval(months, days, micros)) fail('The interval is out of range.');
  return [Number(months), Number(days), micros];
}

export function negated([months, days, micros]: Interval): Interval {
  return intervalOf(negate(months), negate(days), negate(micros));
}

/** In microseconds, with months of 30 days. */
export function lengthOfInterval(interval: Interval): Int {
  return add(multiply(30 * interval[0] + interval[1], DAY_US), interval[2]);
}

/** For a timestamp without a time zone. */
export function plusInterval(time: Int, interval: Interval): Int {
  if (isInfinite(time)) return time;
  const moved =
    interval[0] === 0 ? time : timeOf(plusMonths(dayOf(time), interval[0]), clockOf(time));
  return checkedTime(add(add(moved, multiply(interval[1], DAY_US)), interval[2]));
}

/** Months and days keep the time on the zone's clock. */
export function plusIntervalIn(zone: Zone, instant: Int, interval: Interval): Int {
  if (isInfinite(instant)) return instant;
  if (interval[0] === 0 && interval[1] === 0) return checkedTime(add(instant, interval[2]));
  const [months, days, micros] = interval;
  const early = months < 0 || days < 0 || micros < 0 ? micros : 0;
  const moved = plusDaysIn(zone, plusMonthsIn(zone, add(instant, early), months), days);
  return checkedTime(add(moved, subtract(micros, early)));
}

export function plusMonthsIn(zone: Zone, instant: Int, count: number): Int {
  if (count === 0) return instant;
  const local = zone.toLocal(instant);
  return zone.toInstant(timeOf(plusMonths(dayOf(local), count), clockOf(local)));
}

export function plusDaysIn(zone: Zone, instant: Int, count: number): Int {
  const moved = add(instant, multiply(count, DAY_US));
  const shift = (zone.offsetAt(instant) - zone.offsetAt(moved)) % DAY_US;
  if (shift === 0) return moved;
  const adjusted = add(moved, shift);
  const isSkipped = clockOf(zone.toLocal(adjusted)) !== clockOf(zone.toLocal(instant));
  return isSkipped && shift < 0 ? moved : adjusted;
}

/** How many whole days lead from `start` toward `end`. */
export function daysBetween(zone: Zone, start: Int, end: Int): number {
  const estimate = Number(divide(subtract(end, start), DAY_US));
  return stepsBetween(start, end, estimate, (count) => plusDaysIn(zone, start, count));
}

export function monthsBetween(zone: Zone, start: Int, end: Int): number {
  const estimate = monthOf(dayOf(end)) - monthOf(dayOf(start));
  return stepsBetween(start, end, estimate, (count) => plusMonthsIn(zone, start, count));
}

/** Without a zone, all days have 24 hours. */
export function difference(end: Int, start: Int, zone?: Zone): Interval {
  if (isInfinite(end) || isInfinite(start)) fail('An infinite timestamp cannot be subtracted.');
  if (zone === undefined) {
    const [, , micros] = intervalOf(0, 0, subtract(end, start));
    return intervalOf(0, divide(micros, DAY_US), remainder(micros, DAY_US));
  }
  if (start > end) return negated(difference(start, end, zone));
  // Before 1970, DuckDB counts the days up to the next whole millisecond.
  const days = daysBetween(zone, start, end < 0 ? subtract(end, remainder(end, 1000)) : end);
  return [0, days, subtract(end, plusDaysIn(zone, start, days))];
}

function stepsBetween(start: Int, end: Int, estimate: number, after: (count: number) => Int) {
  const step = start <= end ? 1 : -1;
  const isBeyond = (count: number) => (step > 0 ? after(count) > end : after(count) < end);
  let count = estimate;
  while (count !== 0 && isBeyond(count)) count -= step;
  while (!isBeyond(count + step)) count += step;
  return count;
}
