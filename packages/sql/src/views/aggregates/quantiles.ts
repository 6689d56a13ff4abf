/** Exact quantiles, with DuckDB's choice of the position and its interpolation. */
import type { SqlType } from '../../model/types.ts';
import { isWide, toReal } from '../expressions/casts/numbers.ts';
import { isOf } from '../expressions/definition.ts';
import {
  add,
  divide,
  intOfNumber,
  multiply,
  powerOfTen,
  subtract,
} from '../expressions/integers.ts';
import { type AggregateCall, at } from '../plan/relation.ts';
import type { Int, Row, Value } from '../values/value.ts';
import type { Collecting } from './aggregate-function.ts';
import { multiplyAdd } from './exact-sum.ts';

/** A decimal with its scale, or a double. */
export type Fraction = readonly [value: Int, scale: number | null];
type Pick = (sorted: Row) => Value;

export function quantile(
  call: AggregateCall,
  input: SqlType,
  method: 'continuous' | 'discrete',
): Collecting | undefined {
  const [isDescending, ...fractions] = call.parameters as readonly [boolean, ...Fraction[]];
  if (method === 'continuous' && !isOf(input, 'int|decimal|real')) return undefined;
  const picks = fractions.map((each) =>
    method === 'discrete' ? discrete(each) : continuous(each, input),
  );
  const isList = depthOf(call.type) > depthOf(input);
  const argument = at(call.arguments, 0);
  return {
    type: 'collecting',
    argument,
    order: [{ index: argument, isDescending, hasNullsFirst: false }],
    result(values) {
      const sorted = values.at(-1) === null ? values.slice(0, values.indexOf(null)) : values;
      if (sorted.length === 0) return null;
      return isList ? picks.map((pick) => pick(sorted)) : at(picks, 0)(sorted);
    },
  };
}

function depthOf(type: SqlType): number {
  return type.kind === 'list' ? 1 + depthOf(type.items) : 0;
}

function discrete(fraction: Fraction): Pick {
  return (sorted) => at(sorted, discreteIndexOf(fraction, sorted.length));
}

/** Which of so many sorted values is the quantile. */
export function discreteIndexOf([value, scale]: Fraction, count: number): number {
  const unit = powerOfTen(scale ?? 0);
  const after =
    scale === null
      ? Math.floor(count - count * Number(value))
      : Number(divide(multiply(count, subtract(unit, value)), unit));
  return Math.max(1, count - after) - 1;
}

function continuous([value, scale]: Fraction, input: SqlType): Pick {
  const fraction = Number(value) / Number(powerOfTen(scale ?? 0));
  const interpolate = interpolationOf(input);
  return (sorted) => {
    const position = (sorted.length - 1) * fraction;
    const [low, high] = [at(sorted, Math.floor(position)), at(sorted, Math.ceil(position))];
    return interpolate(low as Int, high as Int, position % 1);
  };
}

function interpolationOf(input: SqlType): (low: Int, high: Int, share: number) => Int {
  const read = isWide(input) ? toReal({ kind: 'hugeint' }, { kind: 'double' }) : Number;
  const whole = (value: number) => intOfNumber(Math.trunc(value));
  return (low, high, share) => {
    const [from, to] = [read(low), read(high)];
    if (share === 0) return input.kind === 'decimal' ? low : from;
    if (input.kind === 'float') return Math.fround(multiplyAdd(to - from, share, from));
    if (input.kind !== 'decimal') return multiplyAdd(from, 1 - share, to * share);
    if (isWide(input)) return add(low, whole((to - from) * share));
    return whole(multiplyAdd(to - from, share, from));
  };
}
