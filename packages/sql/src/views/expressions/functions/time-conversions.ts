/** Between times and numbers, and between time zones. */
import { daysOf } from '@odradek/records';
import type { Int } from '../../values/value.ts';
import { type Functions, type Overload, plain, prepared, strict, typeAt } from '../definition.ts';
import { fail, unsupported } from '../errors.ts';
import {
  add,
  divide,
  divideRounding,
  intOfNumber,
  multiply,
  rangeCheck,
  roundHalfAway,
  roundHalfEven,
} from '../integers.ts';
import {
  checkedDate,
  checkedTime,
  DAY_US,
  dayOf,
  firstDayOf,
  HOUR_US,
  isInfinite,
  isInfiniteDate,
  isTime,
  MINUTE_US,
  monthOf,
  SECOND_US,
  timeOf,
} from '../time/calendar.ts';
import { type Interval, intervalOf, lengthOfInterval } from '../time/intervals.ts';
import { zoneOf } from '../time/zone.ts';

export const timeConversionFunctions: Functions = {
  epoch_us: sinceEpoch((micros) => micros),
  epoch_ms: [
    plain('time', (clock: Int) => divide(clock, 1000)),
    plain('interval', ([months, days, micros]: Interval) =>
      add(divide(lengthOfInterval([months, days, 0]), 1000), divide(micros, 1000)),
    ),
    ...sinceEpoch((micros) => divideRounding(micros, 1000)),
    plain('bigint', ofMilliseconds),
  ],
  epoch_ns: [
    plain('timestamp_ns', (nanos: Int) => (isInfinite(nanos) ? null : nanos)),
    ...sinceEpoch((micros) => multiply(micros, 1000)),
  ],
  to_timestamp: plain('double', (seconds: number) => checkedTime(whole(seconds * SECOND_US))),
  make_timestamp_ms: plain('bigint', ofMilliseconds),
  make_date: [plain('bigint bigint bigint', dateOf), plain('integer', (days: number) => days)],
  make_time: plain('bigint bigint double', clockOf),
  make_timestamp: [
    plain('bigint', (micros: Int) =>
      isTime(micros) ? micros : unsupported('make_timestamp beyond 290,000 years'),
    ),
    plain(
      'bigint bigint bigint bigint bigint double',
      (year: Int, month: Int, day: Int, hours: Int, minutes: Int, seconds: number) =>
        checkedTime(timeOf(dateOf(year, month, day), clockOf(hours, minutes, seconds))),
    ),
  ],
  last_day: [
    plain('date', (days: number) => (isInfiniteDate(days) ? null : lastDayOf(days))),
    strict('timestamp|timestamptz', (site) => {
      const zone = typeAt(site, 0).kind === 'timestamp' ? zoneOf('UTC') : site.zone;
      return (time: Int) => (isInfinite(time) ? null : lastDayOf(dayOf(zone.toLocal(time))));
    }),
  ],
  timezone: strict('varchar timestamp|timestamptz', (site) => {
    const zone = prepared(site, 0, zoneOf);
    const convert = site.type.kind === 'timestamp' ? 'toLocal' : 'toInstant';
    return (name: string, time: Int) =>
      isInfinite(time) ? time : checkedTime(zone(name)[convert](time));
  }),
  to_millennia: ofUnit(12_000, 0, 0),
  to_centuries: ofUnit(1200, 0, 0),
  to_decades: ofUnit(120, 0, 0),
  to_years: ofUnit(12, 0, 0),
  to_quarters: ofUnit(3, 0, 0),
  to_months: ofUnit(1, 0, 0),
  to_weeks: ofUnit(0, 7, 0),
  to_days: ofUnit(0, 1, 0),
  to_hours: ofUnit(0, 0, HOUR_US),
  to_minutes: ofUnit(0, 0, MINUTE_US),
  to_seconds: plain('double', (count: number) => intervalOf(0, 0, whole(count * SECOND_US))),
  to_milliseconds: plain('double', (count: number) => intervalOf(0, 0, whole(count * 1000))),
  to_microseconds: ofUnit(0, 0, 1),
};

function sinceEpoch(convert: (micros: Int) => Int): Overload[] {
  const overload = <Time>(kinds: string, microsOf: (time: Time) => Int | null) =>
    strict(kinds, (site) => {
      const check = rangeCheck(site.type, site.name);
      return (time: Time) => {
        const micros = microsOf(time);
        return micros === null ? null : check(convert(micros));
      };
    });
  return [
    overload('timestamp|timestamptz|time', (time: Int) => (isInfinite(time) ? null : time)),
    overload('date', (days: number) => (isInfiniteDate(days) ? null : timeOf(days))),
    overload('interval', (interval: Interval) => lengthOfInterval(interval)),
  ];
}

function ofUnit(months: number, days: number, micros: number): Overload {
  return plain('int', (count: Int) =>
    intervalOf(multiply(count, months), multiply(count, days), multiply(count, micros)),
  );
}

function ofMilliseconds(count: Int): Int {
  return checkedTime(multiply(count, 1000));
}

function whole(micros: number): Int {
  return Number.isFinite(micros)
    ? intOfNumber(roundHalfEven(micros))
    : fail('The time is out of range.');
}

function dateOf(year: Int, month: Int, day: Int): number {
  return checkedDate(daysOf(Number(year), Number(month), Number(day)));
}

function lastDayOf(days: number): number {
  return checkedDate(firstDayOf(monthOf(days) + 1) - 1);
}

function clockOf(hours: Int, minutes: Int, seconds: number): number {
  const micros = Math.trunc(seconds) * SECOND_US + roundHalfAway((seconds % 1) * SECOND_US);
  const clock = Number(hours) * HOUR_US + Number(minutes) * MINUTE_US + micros;
  const isValid = hours >= 0 && minutes >= 0 && minutes < 60 && micros >= 0 && seconds <= 60.5;
  return isValid && (hours < 24 || clock === DAY_US) ? clock : fail('The time is out of range.');
}
