/** Reads times in a format. */
import { daysOf } from '@odradek/records';
import type { Int } from '../../values/value.ts';
import { constantAt, type Functions, type Overload, strict } from '../definition.ts';
import { fail, refusal, unsupported } from '../errors.ts';
import { HOUR_US, MINUTE_US, SECOND_US, timeOf } from '../time/calendar.ts';
import { dayNames, monthNames } from '../time/names.ts';

interface Fields {
  year: number;
  month: number;
  day: number;
  hour: number;
  minute: number;
  second: number;
  micros: number;
  offset: number;
  half: 'am' | 'pm' | undefined;
}

/** `pattern` is sticky. `take` is false for a value out of range. */
interface Step {
  readonly pattern: RegExp;
  take(fields: Fields, text: string): boolean;
}

const SPACES = '[\\t-\\r ]';

export const timeParsingFunctions: Functions = {
  strptime: parsing(() =>
    fail('The text does not have the format of strptime. Use try_strptime to get null instead.'),
  ),
  try_strptime: parsing(() => null),
};

function parsing(otherwise: () => null): Overload {
  return strict('text varchar', (site) => {
    const format = String(constantAt(site, 1));
    const steps = (format.match(/%-?.?|[\t-\r ]+|./gs) ?? []).map(stepOf);
    const [start, end] = [skipping(`${SPACES}*`), skipping(`${SPACES}*$`)];
    const all = [start, ...steps, end];
    return (text: string) => {
      if (/^\s*(-?inf|epoch)/i.test(text)) unsupported('strptime of infinity or epoch');
      return parsed(text, all) ?? otherwise();
    };
  });
}

function parsed(text: string, steps: readonly Step[]): Int | undefined {
  const fields: Fields = {
    year: 1900,
    month: 1,
    day: 1,
    hour: 0,
    minute: 0,
    second: 0,
    micros: 0,
    offset: 0,
    half: undefined,
  };
  let position = 0;
  for (const { pattern, take } of steps) {
    pattern.lastIndex = position;
    if (!pattern.test(text) || !take(fields, text.slice(position, pattern.lastIndex)))
      return undefined;
    position = pattern.lastIndex;
  }
  const { half, minute, second, micros, offset } = fields;
  const days = daysOf(fields.year, fields.month, fields.day);
  if (Number.isNaN(days) || (half !== undefined && fields.hour > 12)) return undefined;
  const hour = half === undefined ? fields.hour : (fields.hour % 12) + (half === 'pm' ? 12 : 0);
  return timeOf(days, hour * HOUR_US + minute * MINUTE_US + second * SECOND_US + micros - offset);
}

function stepOf(part: string): Step {
  if (/^[\t-\r ]/.test(part)) return skipping(`${SPACES}+`);
  if (!part.startsWith('%') || part === '%%')
    return skipping(`\\x${part.charCodeAt(0).toString(16).padStart(2, '0')}`);
  switch (part.replace(/^%-?/, '')) {
    case 'Y':
      return setting('year', /\d{1,4}/y, Number);
    case 'y':
      return setting('year', /\d\d?/y, (text) => Number(text) + (Number(text) < 69 ? 2000 : 1900));
    case 'm':
      return within('month', 1, 12);
    case 'd':
      return within('day', 1, 31);
    case 'H':
      return within('hour', 0, 23);
    case 'I':
      return within('hour', 1, 12);
    case 'M':
      return within('minute', 0, 59);
    case 'S':
      return within('second', 0, 59);
    case 'f':
      return setting('micros', /\d{1,6}/y, (text) => Number(text.padEnd(6, '0')));
    case 'g':
      return setting('micros', /\d{1,3}/y, (text) => Number(text.padEnd(6, '0')));
    case 'p':
      return setting('half', /[ap]m/iy, (text) => (/p/i.test(text) ? 'pm' : 'am'));
    case 'z':
      return setting('offset', /[+-]\d\d(?::\d\d(?::\d\d)?|\d\d)?/y, offsetOf);
    case 'b':
    case 'B':
      return setting(
        'month',
        namesOf(monthNames, part),
        (text) =>
          1 + monthNames.findIndex((name) => name.toLowerCase().startsWith(text.toLowerCase())),
      );
    case 'a':
    case 'A':
      return { pattern: namesOf(dayNames, part), take: () => true };
    default:
      throw refusal(`The specifier ${part} of strptime`);
  }
}

function skipping(source: string): Step {
  return { pattern: new RegExp(source, 'y'), take: () => true };
}

function setting<Name extends keyof Fields>(
  name: Name,
  pattern: RegExp,
  read: (text: string) => Fields[Name],
): Step {
  return {
    pattern,
    take(fields, text) {
      fields[name] = read(text);
      return true;
    },
  };
}

function within(name: Exclude<keyof Fields, 'half'>, min: number, max: number): Step {
  return {
    pattern: /\d\d?/y,
    take(fields, text) {
      fields[name] = Number(text);
      return fields[name] >= min && fields[name] <= max;
    },
  };
}

/** A specifier in lower case means the first three letters. */
function namesOf(names: readonly string[], specifier: string): RegExp {
  const length = specifier === specifier.toLowerCase() ? 3 : undefined;
  return new RegExp(names.map((name) => name.slice(0, length)).join('|'), 'iy');
}

function offsetOf(text: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = text.match(/\d\d?/g)?.map(Number) ?? [];
  const size = hours * HOUR_US + minutes * MINUTE_US + seconds * SECOND_US;
  return text.startsWith('-') ? -size : size;
}
