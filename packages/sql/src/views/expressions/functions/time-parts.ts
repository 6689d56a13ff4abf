/** The parts of dates, times and intervals. */
import type { SqlType } from '../../../model/types.ts';
import type { Int, Value } from '../../values/value.ts';
import { type Functions, named, prepared, type Site, strict, typeAt } from '../definition.ts';
import { refusal } from '../errors.ts';
import { divide, divideDown, modulo, remainder } from '../integers.ts';
import {
  civilOf,
  clockOf,
  dayOf,
  dayOfYear,
  HOUR_US,
  isInfinite,
  isInfiniteDate,
  isoWeekOf,
  MINUTE_US,
  SECOND_US,
  weekdayOf,
} from '../time/calendar.ts';
import type { Interval } from '../time/intervals.ts';
import { monthsIn, type Unit, unitOf } from '../time/units.ts';
import { zoneOf } from '../time/zone.ts';

type Part = (value: never) => Value;

const KINDS = 'date|time|timestamp|timestamptz|interval';

const ofDay: Partial<Record<Unit, (days: number) => number>> = {
  millennium: (days) => ordinal(civilOf(days).year, 1000),
  century: (days) => ordinal(civilOf(days).year, 100),
  decade: (days) => Number(divide(civilOf(days).year, 10)),
  year: (days) => civilOf(days).year,
  quarter: (days) => Math.ceil(civilOf(days).month / 3),
  month: (days) => civilOf(days).month,
  day: (days) => civilOf(days).day,
  week: (days) => isoWeekOf(days).week,
  isoyear: (days) => isoWeekOf(days).year,
  yearweek: (days) => {
    const { year, week } = isoWeekOf(days);
    return 100 * year + (year > 0 ? week : -week);
  },
  dayofweek: (days) => weekdayOf(days) % 7,
  isodow: weekdayOf,
  dayofyear: dayOfYear,
};

/** With a time zone, DuckDB counts the years before Christ upward. */
const ofEra: typeof ofDay = {
  year: yearOfEra,
  decade: (days) => Math.floor(yearOfEra(days) / 10),
};

const ofClock: Partial<Record<Unit, (micros: Int) => Int>> = {
  hour: (micros) => divide(micros, HOUR_US),
  minute: (micros) => divide(remainder(micros, HOUR_US), MINUTE_US),
  second: (micros) => divide(remainder(micros, MINUTE_US), SECOND_US),
  millisecond: (micros) => divide(remainder(micros, MINUTE_US), 1000),
  microsecond: (micros) => remainder(micros, MINUTE_US),
};

export const timePartFunctions: Functions = {
  ...named(
    [...Object.keys(ofDay), ...Object.keys(ofClock), 'dayofmonth weekday weekofyear epoch'].join(
      ' ',
    ),
    strict(KINDS, (site) => partOf(site.name, typeAt(site, 0), site)),
  ),
  ...named(
    'date_part datepart',
    strict(`varchar ${KINDS}`, (site) => {
      const part = prepared(site, 0, (name) => partOf(name, typeAt(site, 1), site));
      if (site.type.kind !== 'double') return (name: string, time: never) => part(name)(time);
      return (name: string, time: never) => {
        const value = part(name)(time);
        return value === null ? null : Number(value);
      };
    }),
  ),
};

function partOf(name: string, type: SqlType, site: Site): Part {
  const unit = unitOf(name);
  const part = unit && (unit === 'epoch' ? epochOf(type) : fieldOf(unit, type, site));
  if (part === undefined) throw refusal(`The part '${name}' of a ${type.kind}`);
  return part;
}

function fieldOf(unit: Unit, { kind }: SqlType, site: Site): Part | undefined {
  const [day, clock] = [ofDay[unit], ofClock[unit]];
  if (kind === 'interval') return fieldOfInterval(unit);
  if (kind === 'time') return clock;
  if (kind === 'date') return (days: number) => (isInfiniteDate(days) ? null : (day?.(days) ?? 0));
  const zone = kind === 'timestamptz' ? site.zone : zoneOf('UTC');
  const read = (kind === 'timestamptz' ? ofEra[unit] : undefined) ?? day;
  if (clock) return (time: Int) => (isInfinite(time) ? null : clock(clockOf(zone.toLocal(time))));
  return read && ((time: Int) => (isInfinite(time) ? null : read(dayOf(zone.toLocal(time)))));
}

function fieldOfInterval(unit: Unit): ((interval: Interval) => Int) | undefined {
  const [months, clock] = [monthsIn[unit], ofClock[unit]];
  if (unit === 'day') return (interval) => interval[1];
  if (unit === 'month') return (interval) => remainder(interval[0], 12);
  if (unit === 'quarter') return (interval) => Math.trunc((interval[0] % 12) / 3) + 1;
  if (months !== undefined) return (interval) => divide(interval[0], months);
  return clock && ((interval) => clock(interval[2]));
}

function epochOf({ kind }: SqlType): Part {
  if (kind === 'date') return (days: number) => (isInfiniteDate(days) ? null : days * 86_400);
  if (kind === 'timestamptz')
    return (time: Int) =>
      isInfinite(time)
        ? null
        : Number(divideDown(time, 1000)) / 1000 + Number(modulo(time, 1000)) / SECOND_US;
  if (kind !== 'interval')
    return (time: Int) => (isInfinite(time) ? null : Number(time) / SECOND_US);
  // A year has 365.25 days.
  return ([months, days, micros]: Interval) =>
    (Math.trunc(months / 12) * 365.25 + (months % 12) * 30 + days) * 86_400 +
    Number(micros) / SECOND_US;
}

function yearOfEra(days: number): number {
  const { year } = civilOf(days);
  return year > 0 ? year : 1 - year;
}

/** There is no century 0. */
function ordinal(year: number, size: number): number {
  return year > 0 ? Math.ceil(year / size) : Math.trunc(year / size) - 1;
}
