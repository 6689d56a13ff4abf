/** Comparisons, which DuckDB has given arguments of one type. */
import type { Int, Row, Value } from '../../values/value.ts';
import {
  type Evaluate,
  type Functions,
  inputAt,
  inputsOf,
  lenient,
  type Overload,
  type Site,
  strict,
  typeAt,
  when,
} from '../definition.ts';
import { comparatorOf, hasNativeOrder } from '../order.ts';

export const comparisonFunctions: Functions = {
  '=': comparison((a, b) => a === b),
  '<>': comparison((a, b) => a !== b),
  '<': comparison((a, b) => a < b),
  '<=': comparison((a, b) => a <= b),
  '>': comparison((a, b) => a > b),
  '>=': comparison((a, b) => a >= b),
  'is not distinct from': when('any any', (site) => {
    const [left, right] = [inputAt(site, 0), inputAt(site, 1)];
    if (hasNativeOrder(typeAt(site, 0))) return (row) => left(row) === right(row);
    const compare = comparatorOf(typeAt(site, 0));
    return (row) => compare(left(row), right(row)) === 0;
  }),
  in: [inConstants, inAny],
  greatest: extreme(1),
  least: extreme(-1),
};

function comparison(holds: (a: Int, b: Int) => boolean): Overload {
  return strict('any any', (site) => {
    if (hasNativeOrder(typeAt(site, 0))) return holds;
    const compare = comparatorOf(typeAt(site, 0));
    return (a: Value, b: Value) => holds(compare(a, b), 0);
  });
}

function inConstants(site: Site): Evaluate | undefined {
  const items = site.arguments
    .slice(1)
    .map((each) => (each.op === 'constant' ? each.value : undefined));
  if (items.includes(undefined) || !hasNativeOrder(typeAt(site, 0))) return undefined;
  const input = inputAt(site, 0);
  const set = new Set(items);
  const otherwise = set.has(null) ? null : false;
  return (row) => {
    const value = input(row);
    return value === null ? null : set.has(value) || otherwise;
  };
}

function inAny(site: Site): Evaluate | undefined {
  const input = inputAt(site, 0);
  const items = inputsOf({ ...site, arguments: site.arguments.slice(1) });
  const compare = comparatorOf(typeAt(site, 0));
  return (row) => {
    const value = input(row);
    let result: boolean | null = false;
    for (const item of items) {
      const other = item(row);
      if (value === null || other === null) result = null;
      else if (compare(value, other) === 0) return true;
    }
    return result;
  };
}

function extreme(sign: number): Overload {
  return lenient('any*', ({ type }) => {
    const compare = comparatorOf(type);
    const better = (best: Value, value: Value) =>
      best === null || (value !== null && sign * compare(value, best) > 0) ? value : best;
    return (values: Row) => values.reduce(better, null);
  });
}
