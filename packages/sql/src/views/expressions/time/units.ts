/** The names of the parts of a time, as `date_part`, `date_trunc` and the text of an interval take them. */
import { DAY_US, HOUR_US, MINUTE_US, SECOND_US } from './calendar.ts';

const spellings = {
  millennium: 'mil mils millenniums millennia millenium',
  century: 'cent c centuries',
  decade: 'dec decs decades',
  year: 'yr y years yrs',
  quarter: 'quarters',
  month: 'mon months mons',
  week: 'weeks w weekofyear',
  day: 'days d dayofmonth',
  hour: 'hr hours hrs h',
  minute: 'min minutes mins m',
  second: 'sec seconds secs s',
  millisecond: 'milliseconds ms msec msecs msecond mseconds',
  microsecond: 'microseconds us usec usecs usecond useconds',
  dayofweek: 'dow weekday',
  dayofyear: 'doy',
  isodow: 'isodow',
  isoyear: 'isoyear',
  yearweek: 'yearweek',
  epoch: 'epoch',
};

export type Unit = keyof typeof spellings;

export const monthsIn: Partial<Record<Unit, number>> = {
  millennium: 12_000,
  century: 1200,
  decade: 120,
  year: 12,
  quarter: 3,
  month: 1,
};

export const microsIn: Partial<Record<Unit, number>> = {
  week: 7 * DAY_US,
  day: DAY_US,
  hour: HOUR_US,
  minute: MINUTE_US,
  second: SECOND_US,
  millisecond: 1000,
  microsecond: 1,
};

export function unitOf(text: string): Unit | undefined {
  const word = text.toLowerCase();
  const units = Object.keys(spellings) as Unit[];
  return units.find((unit) => unit === word || spellings[unit].split(' ').includes(word));
}
