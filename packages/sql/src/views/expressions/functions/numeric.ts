/**
 * The arithmetic of PostgreSQL's `numeric` that DuckDB lacks. Views and queries both compute it here.
 * Each result is of `numericType`, and is rounded once.
 */
import { numericType, type SqlType } from '../../../model/types.ts';
import type { Int } from '../../values/value.ts';
import { type Functions, strict, typeAt } from '../definition.ts';
import { fail } from '../errors.ts';
import { divideRounding, multiply, negate, powerOfTen, rangeTest, scaleOf } from '../integers.ts';

interface NumericFunction {
  readonly signature: string;
  /** Decimals are given as their digits without the point. */
  forTypes(this: void, types: readonly SqlType[]): (a: Int, b: Int) => Int;
}

const fits = rangeTest(numericType);
const powers: Int[] = [];

export const numericOperations = {
  numeric_quotient: {
    signature: 'decimal decimal',
    forTypes(types) {
      const [scaleA = 0, scaleB = 0] = types.map(scaleOf);
      const shift = numericType.scale + scaleB - scaleA;
      const [up, down] = [powerOfTen(Math.max(0, shift)), powerOfTen(Math.max(0, -shift))];
      return (a, b) => {
        if (b === 0) fail('Division by zero. Use NULLIF to get null instead.');
        const [dividend, divisor] = b < 0 ? [negate(a), negate(b)] : [a, b];
        return checked(divideRounding(multiply(dividend, up), multiply(divisor, down)));
      };
    },
  },
  numeric_product: {
    signature: 'decimal decimal',
    forTypes(types) {
      const [scaleA = 0, scaleB = 0] = types.map(scaleOf);
      return (a, b) => rescaled(multiply(a, b), scaleA + scaleB);
    },
  },
  /** As PostgreSQL, it keeps only the digits that are sure to be the writer's. */
  numeric_of: {
    signature: 'real',
    forTypes([type]) {
      const fractionCount = type?.kind === 'float' ? 5 : 14;
      return (value) => {
        if (!Number.isFinite(value)) fail(`A numeric cannot be ${value}.`);
        const [digits = '', exponent] = Number(value).toExponential(fractionCount).split('e');
        return rescaled(Number(digits.replace('.', '')), fractionCount - Number(exponent));
      };
    },
  },
} as const satisfies Record<string, NumericFunction>;

export const numericFunctions: Functions = Object.fromEntries(
  Object.entries<NumericFunction>(numericOperations).map(([name, { signature, forTypes }]) => [
    name,
    strict(signature, (site) => forTypes(site.arguments.map((_, index) => typeAt(site, index)))),
  ]),
);

function rescaled(digits: Int, scale: number): Int {
  const shift = numericType.scale - scale;
  const unit = (powers[Math.abs(shift)] ??= powerOfTen(Math.abs(shift)));
  return checked(shift < 0 ? divideRounding(digits, unit) : multiply(digits, unit));
}

function checked(value: Int): Int {
  if (fits(value)) return value;
  const digitCount = numericType.precision - numericType.scale;
  return fail(
    `A computed numeric has more than ${digitCount} digits before its point. Cast the operands to double precision.`,
  );
}
