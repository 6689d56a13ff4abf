/** The operators on dates, times and intervals. */
import { multiplyAdd } from '../../aggregates/exact-sum.ts';
import type { Int } from '../../values/value.ts';
import { type Functions, named, type Overload, plain, type Site, strict } from '../definition.ts';
import { fail } from '../errors.ts';
import {
  add,
  divideDown,
  intOfNumber,
  modulo,
  multiply,
  roundHalfEven,
  subtract,
} from '../integers.ts';
import {
  checkedDate,
  checkedTime,
  DAY_US,
  INFINITE_TIME,
  isInfiniteDate,
  SECOND_US,
  timeOf,
} from '../time/calendar.ts';
import {
  difference,
  type Interval,
  intervalOf,
  lengthOfInterval,
  negated,
  plusInterval,
  plusIntervalIn,
} from '../time/intervals.ts';

type Shift = (time: number, interval: Interval) => Int;

const shifts: Readonly<Record<string, (site: Site) => Shift>> = {
  timestamptz:
    ({ zone }) =>
    (instant, interval) =>
      plusIntervalIn(zone, instant, interval),
  timestamp: () => plusInterval,
  date: () => (days, interval) => plusInterval(timestampOf(days, 0), interval),
  time: () => (clock, interval) => modulo(add(clock, interval[2]), DAY_US),
};

export const timeArithmeticFunctions: Functions = {
  ...named(
    '+ add',
    ...Object.entries(shifts).flatMap(([kind, shift]) => inBothOrders(kind, 'interval', shift)),
    ...inBothOrders('date', 'integer', () => plusDays),
    ...inBothOrders('date', 'time', () => timestampOf),
    plain('interval interval', (a: Interval, b: Interval) =>
      intervalOf(a[0] + b[0], a[1] + b[1], add(a[2], b[2])),
    ),
  ),
  ...named(
    '- subtract',
    ...Object.entries(shifts).map(([kind, shiftOf]) =>
      strict(`${kind} interval`, (site) => {
        const shift = shiftOf(site);
        return (time: number, interval: Interval) => shift(time, negated(interval));
      }),
    ),
    strict(
      'timestamptz timestamptz',
      ({ zone }) =>
        (a: Int, b: Int) =>
          difference(a, b, zone),
    ),
    plain('timestamp timestamp', difference),
    plain('date date', subtract),
    plain('date integer', (days: number, count: number) => plusDays(days, -count)),
    plain('interval interval', (a: Interval, b: Interval) =>
      intervalOf(a[0] - b[0], a[1] - b[1], subtract(a[2], b[2])),
    ),
    plain('interval', negated),
  ),
  ...named(
    '* multiply',
    ...inBothOrders('interval', 'bigint', () => times),
    ...inBothOrders('interval', 'double', () => scaled),
  ),
  // DuckDB compares and groups intervals in this form.
  normalized_interval: plain('interval', (interval: Interval) => {
    const length = lengthOfInterval(interval);
    const days = divideDown(length, DAY_US);
    return intervalOf(divideDown(days, 30), modulo(days, 30), modulo(length, DAY_US));
  }),
  '/': plain('interval double', (interval: Interval, divisor: number) =>
    divisor === 0 ? fail('Division by zero.') : scaled(interval, 1 / divisor),
  ),
};

function inBothOrders<A, B>(
  first: string,
  second: string,
  specialize: (site: Site) => (a: A, b: B) => Int | Interval,
): Overload[] {
  return [
    strict(`${first} ${second}`, specialize),
    strict(`${second} ${first}`, (site) => {
      const operation = specialize(site);
      return (b: B, a: A) => operation(a, b);
    }),
  ];
}

function timestampOf(days: number, clock: number): Int {
  if (isInfiniteDate(days)) return days > 0 ? INFINITE_TIME : -INFINITE_TIME;
  return checkedTime(timeOf(days, clock));
}

function plusDays(days: number, count: number): number {
  return isInfiniteDate(days) ? days : checkedDate(days + count);
}

function times([months, days, micros]: Interval, factor: Int): Interval {
  if (factor !== (Number(factor) | 0)) fail('The factor of an interval is out of range.');
  return intervalOf(multiply(months, factor), multiply(days, factor), multiply(micros, factor));
}

/** The fraction of a month becomes days, and that of a day microseconds. */
function scaled([months, days, micros]: Interval, factor: number): Interval {
  const toMicros = (value: number) => roundHalfEven(value * SECOND_US) / SECOND_US;
  const whole = (value: number) =>
    Number.isFinite(value) ? intOfNumber(Math.trunc(value)) : fail('The interval is out of range.');
  const fractionOf = (count: number) => multiplyAdd(count, factor, -Math.trunc(count * factor));
  const spilled = toMicros(fractionOf(months) * 30);
  const seconds = toMicros((fractionOf(days) + spilled - Math.trunc(spilled)) * 86_400);
  return intervalOf(
    whole(months * factor),
    add(whole(days * factor), add(whole(seconds / 86_400), whole(spilled))),
    whole(roundHalfEven(multiplyAdd(Number(micros), factor, (seconds % 86_400) * SECOND_US))),
  );
}
