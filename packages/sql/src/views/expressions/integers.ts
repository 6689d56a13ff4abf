/** Exact arithmetic on an `Int`. It makes a bigint only beyond the safe integers. */
import { type SqlType, typeText } from '../../model/types.ts';
import { type Int, intOf } from '../values/value.ts';
import { fail } from './errors.ts';

const SAFE_MAX = Number.MAX_SAFE_INTEGER;

export function add(a: Int, b: Int): Int {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Math.abs(sum) <= SAFE_MAX) return sum;
  }
  return intOf(BigInt(a) + BigInt(b));
}

export function subtract(a: Int, b: Int): Int {
  if (typeof a === 'number' && typeof b === 'number') {
    const difference = a - b;
    if (Math.abs(difference) <= SAFE_MAX) return difference;
  }
  return intOf(BigInt(a) - BigInt(b));
}

/** Here and below, adding 0 turns `-0` into 0. */
export function multiply(a: Int, b: Int): Int {
  if (typeof a === 'number' && typeof b === 'number') {
    const product = a * b;
    if (Math.abs(product) <= SAFE_MAX) return product + 0;
  }
  return intOf(BigInt(a) * BigInt(b));
}

/** Rounds toward zero. */
export function divide(a: Int, b: Int): Int {
  if (typeof a === 'number' && typeof b === 'number') return Math.trunc(a / b) + 0;
  return intOf(BigInt(a) / BigInt(b));
}

/** Has the sign of `a`. */
export function remainder(a: Int, b: Int): Int {
  if (typeof a === 'number' && typeof b === 'number') return a - Math.trunc(a / b) * b + 0;
  return intOf(BigInt(a) % BigInt(b));
}

/** `b` is positive, here and below. */
export function divideDown(a: Int, b: Int): Int {
  if (typeof a === 'number' && typeof b === 'number') return Math.floor(a / b);
  return remainder(a, b) < 0 ? subtract(divide(a, b), 1) : divide(a, b);
}

/** Never negative. */
export function modulo(a: Int, b: Int): Int {
  const rest = remainder(a, b);
  return rest < 0 ? add(rest, b) : rest;
}

/** Rounds a half away from zero. */
export function divideRounding(a: Int, b: Int): Int {
  const half = divide(b, 2);
  return divide(a < 0 ? subtract(a, half) : add(a, half), b);
}

export function negate(a: Int): Int {
  return typeof a === 'number' ? 0 - a : -a;
}

export function powerOfTen(exponent: number): Int {
  return intOf(10n ** BigInt(exponent));
}

/** For a finite number without a fraction. */
export function intOfNumber(value: number): Int {
  return Math.abs(value) <= SAFE_MAX ? value + 0 : BigInt(value);
}

export function roundHalfAway(value: number): number {
  return value < 0 ? -Math.round(-value) : Math.round(value);
}

export function roundHalfEven(value: number): number {
  const rounded = Math.round(value);
  return rounded - value === 0.5 && rounded % 2 !== 0 ? rounded - 1 : rounded;
}

const bitCounts: Readonly<Record<string, number>> = {
  tinyint: 8,
  smallint: 16,
  integer: 32,
  hugeint: 128,
};

export function bitCountOf({ kind }: SqlType): number {
  return bitCounts[kind] ?? 64;
}

/** The lowest and the highest value of an integer or a decimal. */
function limitsOf(type: SqlType): readonly [bigint, bigint] {
  if (type.kind === 'ubigint') return [0n, 2n ** 64n - 1n];
  if (type.kind === 'decimal') {
    const highest = 10n ** BigInt(type.precision) - 1n;
    return [-highest, highest];
  }
  const half = 2n ** BigInt(bitCountOf(type) - 1);
  return [-half, half - 1n];
}

export function rangeTest(type: SqlType): (value: Int) => boolean {
  const [min, max] = limitsOf(type);
  const [low, high] = [Number(min), Number(max)];
  return (value) =>
    typeof value === 'number' ? value >= low && value <= high : value >= min && value <= max;
}

/** Passes on a value that fits the type. */
export function rangeCheck(type: SqlType, operation: string): (value: Int) => Int {
  const fits = rangeTest(type);
  const message = `The result of ${operation} is out of range for ${typeText(type)}.`;
  return (value) => (fits(value) ? value : fail(message));
}

export function scaleOf(type: SqlType): number {
  return type.kind === 'decimal' ? type.scale : 0;
}
