/** Casts between booleans and numbers of all kinds. The result is `undefined` for a value that does not fit. */
import type { SqlType } from '../../../model/types.ts';
import type { Int } from '../../values/value.ts';
import { isOf } from '../definition.ts';
import {
  divide,
  divideRounding,
  intOfNumber,
  multiply,
  powerOfTen,
  rangeTest,
  remainder,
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
  return to.kind === 'float' ? toFloat : fromReal(from, to);
}

/** DuckDB converts the whole part and the fraction separately, which is not always the nearest number. */
export function toReal(from: SqlType, to: SqlType): (value: Int) => number {
  const isFloat = to.kind === 'float';
  const round = isFloat ? Math.fround : Number;
  const isWide = from.kind === 'hugeint' || (from.kind === 'decimal' && from.precision > 18);
  const convert = (value: Int) => {
    if (typeof value === 'number') return round(value);
    return round(isWide ? wideToDouble(value) : isFloat ? roundedToOdd(value) : Number(value));
  };
  if (scaleOf(from) === 0) return convert;
  const unit = powerOfTen(scaleOf(from));
  const divisor = round(Number(unit));
  const exactMax = isFloat ? 2 ** 24 : 2 ** 53;
  return (value) => {
    if (value <= exactMax && value >= -exactMax) return round(Number(value) / divisor);
    return round(convert(divide(value, unit)) + round(convert(remainder(value, unit)) / divisor));
  };
}

function wideToDouble(value: bigint): number {
  const upper = value >> 64n;
  if (upper === -1n) return -Number(~value) - 1;
  return Number(BigInt.asUintN(64, value)) + Number(upper) * 2 ** 64;
}

/** Keeps a trace of the bits that a double drops, so that rounding it to a float is right. */
function roundedToOdd(value: bigint): number {
  return Number(value & 0xfffn ? (value & ~0xfffn) | 0x800n : value);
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

function fromReal(from: SqlType, to: SqlType): (value: number) => Int | undefined {
  const fits = rangeTest(to);
  const factor = Number(powerOfTen(scaleOf(to)));
  const narrow = from.kind === 'float' ? Math.fround : Number;
  const round =
    to.kind === 'decimal' ? (value: number) => narrow(roundHalfAway(value)) : roundHalfEven;
  return (value) => {
    const rounded = round(value * factor);
    if (!Number.isFinite(rounded)) return undefined;
    const result = intOfNumber(rounded);
    return fits(result) ? result : undefined;
  };
}
