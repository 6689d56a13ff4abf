/** The operators on numbers. DuckDB has cast both sides to the type that it computes in. */
import { type Int, intOf } from '../../values/value.ts';
import {
  type Functions,
  named,
  type Overload,
  plain,
  type Site,
  strict,
  typeAt,
} from '../definition.ts';
import { fail } from '../errors.ts';
import {
  add,
  bitCountOf,
  divide,
  multiply,
  negate,
  rangeCheck,
  remainder,
  subtract,
} from '../integers.ts';

const divisionByZero = () => fail('Division by zero. Use NULLIF or TRY to get null instead.');

export const arithmeticFunctions: Functions = {
  ...named(
    '+ add',
    exact((check) => (a, b) => check(add(a, b))),
    real((a, b) => a + b),
    plain('int|decimal|real', (a: Int) => a),
  ),
  ...named(
    '- subtract',
    exact((check) => (a, b) => check(subtract(a, b))),
    real((a, b) => a - b),
    plain('real', (a: number) => -a),
    strict('int|decimal', (site) => {
      const check = checkOf(site);
      return (a: Int) => check(negate(a));
    }),
  ),
  ...named(
    '* multiply',
    exact((check) => (a, b) => check(multiply(a, b))),
    real((a, b) => a * b),
  ),
  '/': real((a, b) => a / b),
  ...named(
    '// divide',
    exact((check) => (a, b) => (b === 0 ? divisionByZero() : check(divide(a, b)))),
    real((a, b) => (b === 0 ? divisionByZero() : a / b)),
  ),
  ...named(
    '% mod',
    exact((check) => (a, b) => {
      if (b === 0) divisionByZero();
      if (b === -1) check(negate(a));
      return remainder(a, b);
    }),
    real((a, b) => a % b),
  ),
  '&': bitwise(
    (a, b) => a & b,
    (a, b) => a & b,
  ),
  '|': bitwise(
    (a, b) => a | b,
    (a, b) => a | b,
  ),
  xor: bitwise(
    (a, b) => a ^ b,
    (a, b) => a ^ b,
  ),
  '~': strict('int', ({ type }) => {
    const ones = type.kind === 'ubigint' ? 2n ** 64n - 1n : -1;
    return (a: Int) => subtract(ones, a);
  }),
  '<<': strict('int int', (site) => {
    const check = checkOf(site);
    return (a: Int, count: Int) => {
      if (a < 0 || count < 0) fail('A shift to the left takes no negative numbers.');
      return check(intOf(BigInt(a) << BigInt(count > 128 ? 128 : count)));
    };
  }),
  '>>': strict('int int', (site) => {
    const bitCount = bitCountOf(typeAt(site, 0));
    return (a: Int, count: Int) =>
      count < 0 || count >= bitCount ? 0 : intOf(BigInt(a) >> BigInt(count));
  }),
};

function checkOf(site: Site): (value: Int) => Int {
  return rangeCheck(site.type, site.name);
}

function exact(specialize: (check: (value: Int) => Int) => (a: Int, b: Int) => Int): Overload {
  return strict('int|decimal int|decimal', (site) => specialize(checkOf(site)));
}

function real(operation: (a: number, b: number) => number): Overload {
  return strict('real real', ({ type }) =>
    type.kind === 'float' ? (a: number, b: number) => Math.fround(operation(a, b)) : operation,
  );
}

function bitwise(
  small: (a: number, b: number) => number,
  large: (a: bigint, b: bigint) => bigint,
): Overload {
  return plain('int int', (a: Int, b: Int) =>
    typeof a === 'number' && typeof b === 'number' && (a | 0) === a && (b | 0) === b
      ? small(a, b)
      : intOf(large(BigInt(a), BigInt(b))),
  );
}
