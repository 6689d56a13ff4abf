/** Casts from `VARCHAR` to the types that have no parts. */
import type { SqlType } from '../../../model/types.ts';
import { type Int, intOf } from '../../values/value.ts';
import { isOf } from '../definition.ts';
import { unsupported } from '../errors.ts';
import {
  add,
  divideRounding,
  multiply,
  negate,
  powerOfTen,
  rangeTest,
  scaleOf,
} from '../integers.ts';
import { parseJson } from '../json/document.ts';
import { blobOfText } from '../text/utf8.ts';
import { isInfinite } from '../time/calendar.ts';
import {
  instantOf,
  type Reading,
  readClock,
  readDate,
  readInterval,
  readTimestamp,
} from '../time/reading.ts';
import type { Zone } from '../time/zone.ts';
import type { Conversion } from './conversion.ts';
import { nearestFloat } from './numbers.ts';
import { nanosecondsWithin } from './times.ts';

const numeral = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/;
/** More digits than any exact type has. */
const DIGITS_MAX = 40;

export function textReader(to: SqlType, zone: Zone): Conversion | undefined {
  if (isOf(to, 'int|decimal')) return exactReader(to);
  switch (to.kind) {
    case 'boolean':
      return (text: string) =>
        /^(t|true|y|yes|1)$/i.test(text) || (/^(f|false|n|no|0)$/i.test(text) ? false : undefined);
    case 'double':
      return readDouble;
    case 'float':
      return (text: string) => {
        const value = readDouble(text);
        return value === undefined ? value : nearestFloat(value, text);
      };
    case 'json':
      return (text: string) => (parseJson(text) === undefined ? undefined : text);
    case 'blob':
      return blobOfText;
    case 'uuid':
      return readUuid;
    case 'date':
      return readDate;
    case 'time':
      return readClock;
    case 'interval':
      return readInterval;
    case 'timestamp':
      return (text: string) => readTimestamp(text)?.local;
    case 'timestamptz':
      return (text: string) => {
        const reading = readTimestamp(text);
        return reading && instantOf(reading, zone);
      };
    case 'timestamp_ns':
      return nanosecondReader((reading) => reading.local);
    case 'timestamptz_ns':
      return nanosecondReader((reading) => instantOf(reading, zone));
    default:
      return undefined;
  }
}

function nanosecondReader(timeOf: (reading: Reading) => Int | undefined): Conversion {
  return (text: string) => {
    const reading = readTimestamp(text);
    const time = reading && timeOf(reading);
    if (time === undefined || isInfinite(time)) return time;
    return nanosecondsWithin(add(multiply(time, 1000), reading?.nanos ?? 0));
  };
}

/** Without the space around it, and the underscores between its digits. */
function bare(text: string): string {
  let end = text.length;
  while (end > 0 && ' \t\n\v\f\r'.includes(text.charAt(end - 1))) end--;
  return text
    .slice(0, end)
    .replace(/^[\t-\r ]+/, '')
    .replaceAll(/(?<=\d)_(?=\d)/g, '');
}

function readDouble(text: string): number | undefined {
  const digits = bare(text).replace(/^\+-/, '-');
  if (/^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(digits)) return Number(digits);
  if (/^[+-]?nan(\(\w*\))?$/i.test(digits)) return Number.NaN;
  if (!/^[+-]?inf(inity)?$/i.test(digits)) return undefined;
  return digits.startsWith('-') ? -Infinity : Infinity;
}

function exactReader(to: SqlType): (text: string) => Int | undefined {
  const [fits, scale] = [rangeTest(to), scaleOf(to)];
  const unit = powerOfTen(scale);
  const hasRadixes = to.kind !== 'decimal';
  return (text) => {
    const value = /^-?\d{1,15}$/.test(text)
      ? multiply(Number(text), unit)
      : ((hasRadixes ? readRadix(text) : undefined) ?? readScaled(bare(text), scale));
    return value !== undefined && fits(value) ? value : undefined;
  };
}

function readRadix(text: string): Int | undefined {
  const [, digits] = /^[\t-\r ]*(0x[\da-f](?:_?[\da-f])*|0b[01](?:_?[01])*)$/i.exec(text) ?? [];
  return digits === undefined ? digits : intOf(BigInt(digits.replaceAll('_', '')));
}

function readScaled(text: string, scale: number): Int | undefined {
  const [, sign, whole = '', fraction = '', exponent] = numeral.exec(text) ?? [];
  if (whole === '' && fraction === '') return undefined;
  if (Math.abs(Number(exponent)) > 0x7fff) unsupported('a number from text with such an exponent');
  const digits = (whole + fraction).replace(/^0+/, '');
  const keptCount = digits.length - fraction.length + Number(exponent ?? 0) + scale;
  if (digits === '' || keptCount < 0) return 0;
  if (keptCount > DIGITS_MAX) return undefined;
  const tenths = BigInt(digits.slice(0, keptCount + 1).padEnd(keptCount + 1, '0'));
  const value = divideRounding(intOf(tenths), 10);
  return sign === '-' ? negate(value) : value;
}

function readUuid(text: string): string | undefined {
  const digits = text.replace(/^\{(.*)\}$/, '$1').replaceAll('-', '');
  if (!/^[\da-f]{32}$/i.test(digits)) return undefined;
  return digits.toLowerCase().replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
