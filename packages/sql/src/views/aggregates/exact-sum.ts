/**
 * Sums of doubles without rounding, so that they do not depend on the order, and a value can be taken back.
 * A sum takes two places of a state: an integer, and the power of two that it is multiplied by.
 */
import { type Int, intOf, type Value } from '../values/value.ts';

/** `integer * 2 ** exponent`. The exponent is a multiple of `STEP`. */
interface Exact {
  readonly integer: bigint;
  readonly exponent: number;
}

const STEP = 16;
const STEP_BITS = BigInt(STEP);

/** For a finite number. */
export function exactOf(value: number): Exact {
  let [scaled, exponent] = [value, 0];
  for (; !Number.isInteger(scaled); exponent -= STEP) scaled *= 2 ** STEP;
  return { integer: BigInt(scaled), exponent };
}

export function product(a: Exact, b: Exact): Exact {
  return { integer: a.integer * b.integer, exponent: a.exponent + b.exponent };
}

export function sum(a: Exact, b: Exact, weight: number): Exact {
  const exponent = Math.min(a.exponent, b.exponent);
  const term = weight === 1 ? b.integer : b.integer * BigInt(weight);
  const integer =
    (a.integer << BigInt(a.exponent - exponent)) + (term << BigInt(b.exponent - exponent));
  return { integer, exponent };
}

export function sumAt(state: readonly Value[], index: number): Exact {
  return { integer: BigInt(state[index] as Int), exponent: state[index + 1] as number };
}

/** Equal sums are stored alike: with the highest exponent, up to 0. */
export function addAt(state: Value[], index: number, term: Exact, weight: number): void {
  let { integer, exponent } = sum(sumAt(state, index), term, weight);
  for (; exponent < 0 && BigInt.asUintN(STEP, integer) === 0n; exponent += STEP)
    integer >>= STEP_BITS;
  state[index] = intOf(integer);
  state[index + 1] = exponent;
}

/** The double that is nearest to the quotient. The divisor is positive. */
export function quotient({ integer, exponent }: Exact, divisor: bigint): number {
  if (divisor === 1n && exponent > -900 && Number.isFinite(Number(integer)))
    return Number(integer) * 2 ** exponent;
  const size = integer < 0n ? -integer : integer;
  const shift = 72 - 4 * (size.toString(16).length - divisor.toString(16).length);
  const [above, below] =
    shift > 0 ? [size << BigInt(shift), divisor] : [size, divisor << BigInt(-shift)];
  // The last bit records a remainder, which decides a tie.
  const rounded = Number((above / below) | (above % below === 0n ? 0n : 1n));
  const half = Math.trunc((exponent - shift) / 2);
  return (integer < 0n ? -rounded : rounded) * 2 ** half * 2 ** (exponent - shift - half);
}

/** `a * b + c` with one rounding, as DuckDB's machine code has it. */
export function multiplyAdd(a: number, b: number, c: number): number {
  if (!Number.isFinite(a) || !Number.isFinite(b) || !Number.isFinite(c)) return a * b + c;
  return quotient(sum(product(exactOf(a), exactOf(b)), exactOf(c), 1), 1n);
}
