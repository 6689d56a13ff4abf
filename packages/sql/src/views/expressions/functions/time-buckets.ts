/** Rounds times down to the start of a period, and counts the periods between two times. */
import type { Int } from '../../values/value.ts';
import { type Functions, named, plain, prepared, strict, typeAt } from '../definition.ts';
import { fail, refusal, unsupported } from '../errors.ts';
import { add, divide, divideDown, modulo, multiply, subtract } from '../integers.ts';
import {
  checkedTime,
  DAY_US,
  dayOf,
  firstDayOf,
  HOUR_US,
  INFINITE_TIME,
  isInfinite,
  isInfiniteDate,
  isTime,
  monthOf,
  timeOf,
  weekdayOf,
} from '../time/calendar.ts';
import {
  daysBetween,
  type Interval,
  monthsBetween,
  negated,
  plusDaysIn,
  plusInterval,
  plusIntervalIn,
  plusMonthsIn,
} from '../time/intervals.ts';
import { microsIn, monthsIn, type Unit, unitOf } from '../time/units.ts';
import { type Zone, zoneOf } from '../time/zone.ts';

/** Weeks count from Monday, 3 January 2000, and months from the start of that year. */
const WEEK_ORIGIN = 10_959 * DAY_US;
const MONTH_ORIGIN = 10_957 * DAY_US;

export const timeBucketFunctions: Functions = {
  time_bucket: [
    plain('interval timestamp', (width: Interval, time: Int) =>
      bucket(width, time, originOf(width)),
    ),
    plain('interval date', (width: Interval, days: number) => {
      const start = bucket(width, midnightOf(days), originOf(width));
      return isInfinite(start) ? days : dayOf(start);
    }),
    plain('interval timestamp timestamp', (width: Interval, time: Int, origin: Int) =>
      isInfinite(origin) ? null : bucket(width, time, origin),
    ),
    plain('interval timestamp interval', (width: Interval, time: Int, offset: Interval) =>
      plusInterval(bucket(width, plusInterval(time, negated(offset)), originOf(width)), offset),
    ),
    // Without the name of a zone, DuckDB uses UTC, whatever the session has.
    plain('interval timestamptz', (width: Interval, time: Int) =>
      bucket(unmixed(width), time, originOf(width)),
    ),
    plain('interval timestamptz timestamptz', (width: Interval, time: Int, origin: Int) =>
      isInfinite(origin) ? null : bucket(unmixed(width), time, origin),
    ),
    plain('interval timestamptz interval', (width: Interval, time: Int, offset: Interval) => {
      const utc = zoneOf('UTC');
      const shifted = plusIntervalIn(utc, time, negated(offset));
      return plusIntervalIn(utc, bucket(unmixed(width), shifted, originOf(width)), offset);
    }),
    strict('interval timestamptz varchar', (site) => {
      const zone = prepared(site, 2, zoneOf);
      return (width: Interval, time: Int, name: string) =>
        bucketIn(zone(name), unmixed(width), time);
    }),
  ],
  ...named(
    'date_trunc datetrunc',
    strict('varchar timestamp|timestamptz', (site) => {
      const zone = site.type.kind === 'timestamptz' ? site.zone : zoneOf('UTC');
      const truncation = prepared(site, 0, (name) => truncationTo(periodOf(name), zone));
      return (name: string, time: Int) =>
        isInfinite(time) ? time : checkedTime(truncation(name)(time));
    }),
    strict('varchar date', (site) => {
      const truncation = prepared(site, 0, (name) => truncationTo(periodOf(name), zoneOf('UTC')));
      return (name: string, days: number) =>
        isInfiniteDate(days) ? midnightOf(days) : checkedTime(truncation(name)(timeOf(days)));
    }),
  ),
  ...named(
    'date_diff datediff',
    strict('varchar timestamptz timestamptz', (site) => {
      const counter = prepared(site, 0, (name) => counterIn(site.zone, periodOf(name)));
      return (name: string, start: Int, end: Int) =>
        isInfinite(start) || isInfinite(end) ? null : counter(name)(start, end);
    }),
    strict('varchar timestamp|date timestamp|date', (site) => {
      const counter = prepared(site, 0, (name) => counterOf(periodOf(name)));
      if (typeAt(site, 1).kind === 'date')
        return (name: string, start: number, end: number) =>
          isInfiniteDate(start) || isInfiniteDate(end)
            ? null
            : counter(name)(midnightOf(start), midnightOf(end));
      return (name: string, start: Int, end: Int) =>
        isInfinite(start) || isInfinite(end) ? null : counter(name)(start, end);
    }),
  ),
};

function midnightOf(days: number): Int {
  if (isInfiniteDate(days)) return days > 0 ? INFINITE_TIME : -INFINITE_TIME;
  return isTime(timeOf(days))
    ? timeOf(days)
    : unsupported('the periods of a date beyond 290,000 years');
}

function originOf(width: Interval): number {
  return width[0] === 0 ? WEEK_ORIGIN : MONTH_ORIGIN;
}

function unmixed(width: Interval): Interval {
  const count = Number(width[0] !== 0) + Number(width[1] !== 0) + Number(width[2] !== 0);
  if (count > 1)
    fail('The width of a time bucket must have only months, only days or only a time.');
  if (count === 0 || width[0] < 0 || width[1] < 0 || width[2] < 0) notPositive();
  return width;
}

function notPositive(): never {
  return fail('The width of a time bucket must be positive, and less than 290,000 years.');
}

function bucket(width: Interval, time: Int, origin: Int): Int {
  if (width[0] === 0) {
    const micros = add(multiply(width[1], DAY_US), width[2]);
    if (micros <= 0 || micros > INFINITE_TIME) notPositive();
    if (isInfinite(time)) return time;
    return checkedTime(subtract(time, modulo(subtract(time, origin), micros)));
  }
  const [count] = unmixed(width);
  if (isInfinite(time)) return time;
  const month = monthOf(dayOf(time));
  const first = month - Number(modulo(month - monthOf(dayOf(origin)), count));
  return checkedTime(timeOf(firstDayOf(first)));
}

function bucketIn(zone: Zone, width: Interval, time: Int): Int {
  if (isInfinite(time)) return time;
  const origin = zone.toInstant(originOf(width));
  const [months, days] = width;
  if (days > 0) {
    const start = plusDaysIn(
      zone,
      origin,
      Math.trunc(daysBetween(zone, origin, time) / days) * days,
    );
    return checkedTime(time < start ? plusDaysIn(zone, start, -days) : start);
  }
  if (months === 0) return bucket(width, time, origin);
  const count = monthsBetween(zone, origin, truncationTo('month', zone)(time));
  return checkedTime(plusMonthsIn(zone, origin, Math.floor(count / months) * months));
}

function periodOf(name: string): Unit {
  const unit = unitOf(name);
  if (unit !== undefined && (unit in monthsIn || unit in microsIn)) return unit;
  throw refusal(`The period '${name}'`, 'Use one from microsecond to millennium.');
}

function truncationTo(unit: Unit, zone: Zone): (time: Int) => Int {
  const [months, micros = 1] = [monthsIn[unit], microsIn[unit]];
  if (months === undefined && micros < HOUR_US)
    return (time) => subtract(time, modulo(zone.toLocal(time), micros));
  return (time) => {
    const local = zone.toLocal(time);
    const days = dayOf(local);
    if (unit === 'week') return zone.toInstant(timeOf(days + 1 - weekdayOf(days)));
    if (months === undefined) return zone.toInstant(subtract(local, modulo(local, micros)));
    return zone.toInstant(timeOf(firstDayOf(periodsIn(days, months) * months)));
  };
}

/** Since the year 0. */
function periodsIn(days: number, months: number): number {
  const month = monthOf(days);
  if (month < 12 && months !== 1 && months !== 12)
    unsupported('quarters, decades and longer periods before the year 1');
  return Math.floor(month / months);
}

/** Counts the starts of periods, except that weeks are whole ones. */
function counterOf(unit: Unit): (start: Int, end: Int) => Int {
  const [months, micros = 1] = [monthsIn[unit], microsIn[unit]];
  if (months !== undefined)
    return (start, end) => periodsIn(dayOf(end), months) - periodsIn(dayOf(start), months);
  if (unit === 'week') return (start, end) => divide(dayOf(end) - dayOf(start), 7);
  return (start, end) => {
    const count = subtract(divideDown(end, micros), divideDown(start, micros));
    return typeof count === 'number' || BigInt.asIntN(64, count) === count
      ? count
      : fail('The result of date_diff is out of range for BIGINT.');
  };
}

function counterIn(zone: Zone, unit: Unit): (start: Int, end: Int) => Int {
  const [months, micros = 1] = [monthsIn[unit], microsIn[unit]];
  const truncate = truncationTo(unit === 'week' ? 'day' : unit, zone);
  return (start, end) => {
    const [from, to] = [truncate(start), truncate(end)];
    if (months !== undefined) return divide(monthsBetween(zone, from, to), months);
    if (micros >= DAY_US) return divide(daysBetween(zone, from, to), micros / DAY_US);
    return divide(subtract(to, from), micros);
  };
}
