/** Casts between booleans and numbers of all kinds. The result is `undefined` for a value that does not fit. */
import type { SqlType } from '../../../model/types.ts';
import type { Int } from '../../values/value.ts';
import { isOf } from '../definition.ts';
import {
  divideRounding,
  intOfNumber,
  multiply,
  powerOfTen,
  rangeTest,
  roundHalfAway,
  roundHalfEven,
  scaleOf,
} from '../integers.ts';
import type { Conversion } from './conversion.ts';

export function numberConversion(from: SqlType, to: SqlType): Conversion | undefined {
  if (![from, to].every((type) => isOf(type, 'boolean|int|decimal|real'))) return undefined;
  if (to.kind === 'boolean') return (value: Int) => value !== 0;
  if (from.kind === 'boolean') {
    const convert = isOf(to, 'real') ? Number : rescaling({ kind: 'tinyint' }, to);
    return (value: boolean) => convert(Number(value));
  }
  if (!isOf(from, 'real')) return isOf(to, 'real') ? toReal(from, to) : rescaling(from, to);
  if (to.kind === 'double') return (value: number) => value;
  return to.kind === 'float' ? toFloat : fromReal(to);
}

export function toReal(from: SqlType, to: SqlType): (value: Int) => number {
  const isFloat = to.kind === 'float';
  const round = isFloat ? Math.fround : Number;
  const scale = scaleOf(from);
  const nearest = (value: Int) => {
    const text = `${value}e-${scale}`;
    return isFloat ? nearestFloat(Number(text), text) : Number(text);
  };
  if (scale === 0) {
    const convert = isWide(from) ? (value: bigint) => round(wideToDouble(value)) : nearest;
    return (value) => (typeof value === 'number' ? round(value) : convert(value));
  }
  // A division gives the nearest number if both of its operands are exact.
  const [exactMax, scaleMax] = isFloat ? [2 ** 24, 10] : [2 ** 53, 22];
  const unit = Number(powerOfTen(scale));
  if (scale > scaleMax) return nearest;
  return (value) =>
    typeof value === 'number' && Math.abs(value) <= exactMax ? round(value / unit) : nearest(value);
}

/** Whether DuckDB keeps it in 128 bits. */
export function isWide(type: SqlType): boolean {
  return type.kind === 'hugeint' || (type.kind === 'decimal' && type.precision > 18);
}

/** `value` is the double that is nearest to the number in `text`. */
export function nearestFloat(value: number, text: string): number {
  const rounded = Math.fround(value);
  const other = 2 * value - rounded;
  if (!Number.isFinite(rounded) || rounded === value || Math.fround(other) !== other)
    return rounded;
  // The double is halfway between two floats, so the digits that it has lost decide.
  const significant = (digits: string) =>
    digits.replace(/e.*/i, '').replaceAll(/^\D*[0.]*|\D/g, '');
  const width = Math.max(text.length, 100);
  const [given, middle] = [text, value.toPrecision(100)].map((each) =>
    significant(each).padEnd(width, '0'),
  ) as [string, string];
  if (given === middle) return rounded;
  return given > middle === Math.abs(other) > Math.abs(rounded) ? other : rounded;
}

/** DuckDB rounds each half, which is not always the nearest number. */
function wideToDouble(value: bigint): number {
  const upper = value >> 64n;
  if (upper === -1n) return -Number(~value) - 1;
  return Number(BigInt.asUintN(64, value)) + Number(upper) * 2 ** 64;
}

function toFloat(value: number): number | undefined {
  const rounded = Math.fround(value);
  return Number.isFinite(value) && !Number.isFinite(rounded) ? undefined : rounded;
}

function rescaling(from: SqlType, to: SqlType): (value: Int) => Int | undefined {
  const fits = rangeTest(to);
  const shift = scaleOf(to) - scaleOf(from);
  if (shift === 0) return (value) => (fits(value) ? value : undefined);
  const factor = powerOfTen(Math.abs(shift));
  const scale = shift > 0 ? multiply : divideRounding;
  return (value) => {
    const scaled = scale(value, factor);
    return fits(scaled) ? scaled : undefined;
  };
}

function fromReal(to: SqlType): (value: number) => Int | undefined {
  const fits = rangeTest(to);
  const factor = Number(powerOfTen(scaleOf(to)));
  const limit = to.kind === 'decimal' ? Number(powerOfTen(to.precision)) : Infinity;

  const round = to.kind === 'decimal' ? roundHalfAway : roundHalfEven;
  return (value) => {
    const rounded = round(value * factor);
    if (!(Math.abs(rounded) < limit)) return undefined;
    const result = intOfNumber(rounded);
    return fits(result) ? result : undefined;
  };
}
