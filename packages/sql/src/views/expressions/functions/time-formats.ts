/** Writes times in a format, and gives the names of days and months. */
import type { Int } from '../../values/value.ts';
import {
  type Functions,
  type Overload,
  prepared,
  type Site,
  strict,
  typeAt,
} from '../definition.ts';
import { refusal } from '../errors.ts';
import { add } from '../integers.ts';
import { bytesOf } from '../text/utf8.ts';
import {
  type Civil,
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
import { dayNames, monthNames } from '../time/names.ts';
import { infinityText, offsetText, padded } from '../time/writing.ts';
import { zoneOf } from '../time/zone.ts';

interface Moment {
  readonly days: number;
  readonly date: Civil;
  readonly clock: number;
  readonly offset: number;
}

type Field = (moment: Moment) => string;

const dayName: Field = ({ days }) => dayNames[weekdayOf(days) - 1] ?? '';
const monthName: Field = ({ date }) => monthNames[date.month - 1] ?? '';

/** With the digits that they are padded to, unless a `-` precedes their letter. */
const numbers: Readonly<Record<string, readonly [number, (moment: Moment) => number]>> = {
  d: [2, ({ date }) => date.day],
  m: [2, ({ date }) => date.month],
  y: [2, ({ date }) => Math.abs(date.year) % 100],
  j: [3, ({ days }) => dayOfYear(days)],
  H: [2, ({ clock }) => Math.floor(clock / HOUR_US)],
  I: [2, ({ clock }) => Math.floor(clock / HOUR_US) % 12 || 12],
  M: [2, ({ clock }) => Math.floor(clock / MINUTE_US) % 60],
  S: [2, ({ clock }) => Math.floor(clock / SECOND_US) % 60],
  g: [3, ({ clock }) => Math.floor(clock / 1000) % 1000],
  f: [6, ({ clock }) => clock % SECOND_US],

  u: [1, ({ days }) => weekdayOf(days)],
  w: [1, ({ days }) => weekdayOf(days) % 7],
  V: [2, ({ days }) => isoWeekOf(days).week],
  U: [2, ({ days }) => Math.floor((dayOfYear(days) + 6 - (weekdayOf(days) % 7)) / 7)],
  W: [2, ({ days }) => Math.floor((dayOfYear(days) + 7 - weekdayOf(days)) / 7)],
};

const texts: Readonly<Record<string, Field>> = {
  Y: ({ date }) => yearText(date.year),
  G: ({ days }) => yearText(isoWeekOf(days).year),
  A: dayName,
  a: (moment) => dayName(moment).slice(0, 3),
  B: monthName,
  b: (moment) => monthName(moment).slice(0, 3),
  h: (moment) => monthName(moment).slice(0, 3),
  p: ({ clock }) => (clock < 12 * HOUR_US ? 'AM' : 'PM'),
  z: ({ offset }) => offsetText(offset),
  '%': () => '%',
};

const abbreviations: Readonly<Record<string, string>> = {
  c: '%Y-%m-%d %H:%M:%S',
  x: '%Y-%m-%d',
  X: '%H:%M:%S',
  T: '%H:%M:%S',
};

export const timeFormatFunctions: Functions = {
  strftime: [formatting(0, 1), formatting(1, 0)],
  dayname: naming(dayName),
  monthname: naming(monthName),
};

function formatting(timeIndex: number, formatIndex: number): Overload {
  const kinds = ['date|timestamp|timestamptz', 'varchar'];
  return strict(`${kinds[timeIndex]} ${kinds[formatIndex]}`, (site) => {
    const [momentOf, fieldOf] = [
      momentReader(site, timeIndex),
      prepared(site, formatIndex, formatOf),
    ];
    const write = (time: Int, format: string) => {
      const moment = momentOf(time);
      return moment === undefined ? infinityText(time) : fieldOf(format)(moment);
    };
    return timeIndex === 0 ? write : (format: string, time: Int) => write(time, format);
  });
}

function naming(field: Field): Overload {
  return strict('date|timestamp|timestamptz', (site) => {
    const momentOf = momentReader(site, 0);
    return (time: Int) => {
      const moment = momentOf(time);
      return moment === undefined ? null : field(moment);
    };
  });
}

/** Gives `undefined` for an infinite time. */
function momentReader(site: Site, index: number): (time: Int) => Moment | undefined {
  const { kind } = typeAt(site, index);
  const zone = kind === 'timestamptz' ? site.zone : zoneOf('UTC');
  let last = { days: 0, date: civilOf(0) };
  const momentOf = (days: number, clock: number, offset: number) => {
    if (days !== last.days) last = { days, date: civilOf(days) };
    return { days, date: last.date, clock, offset };
  };
  if (kind === 'date')
    return (days) => (isInfiniteDate(Number(days)) ? undefined : momentOf(Number(days), 0, 0));
  return (time) => {
    if (isInfinite(time)) return undefined;
    const offset = zone.offsetAt(time);
    const local = add(time, offset);
    return momentOf(dayOf(local), clockOf(local), offset);
  };
}

function formatOf(format: string): Field {
  const fields = (format.match(/%-?.?|[^%]+/gs) ?? []).map(fieldOf);
  const hasFraction = /%[fg]/.test(format);
  // Neighbouring rows mostly have the same second.
  let last = { days: Number.NaN, second: 0, offset: 0, text: '' };
  return (moment) => {
    const { days, clock, offset } = moment;
    const second = hasFraction ? clock : Math.floor(clock / 1_000_000);
    if (days !== last.days || second !== last.second || offset !== last.offset)
      last = { days, second, offset, text: fields.map((field) => field(moment)).join('') };
    return last.text;
  };
}

function fieldOf(part: string): Field {
  if (!part.startsWith('%')) {
    const bytes = bytesOf(part);
    return () => bytes;
  }
  const letter = part.slice(1);
  const [width, read] = numbers[letter.replace(/^-(?=[dmyjHIMS])/, '')] ?? [];
  if (read !== undefined) return (moment) => padded(read(moment), letter.length > 1 ? 0 : width);
  const abbreviated = abbreviations[letter];
  const field = abbreviated === undefined ? texts[letter] : formatOf(abbreviated);
  if (field === undefined) throw refusal(`The specifier ${part} of strftime`);
  return field;
}

function yearText(year: number): string {
  return year < 0 ? String(year) : padded(year, 4);
}
