/** The aggregates that count how often each value occurs. A state has the values in order, each followed by its count. */
import type { SqlType } from '../../model/types.ts';
import { comparatorOf } from '../expressions/order.ts';
import { type AggregateCall, at } from '../plan/relation.ts';
import { type Int, intOf, type Row, type Value } from '../values/value.ts';
import type { Running } from './aggregate-function.ts';
import { discreteIndexOf, type Fraction } from './quantiles.ts';

/** A value that is cut to so many binary digits is less than 2 ** -7 of itself off. Stored states have such values. */
const DIGITS = 8;
const bits = new DataView(new ArrayBuffer(8));

export function histogram(column: number, input: SqlType): Running {
  return valueCounts(
    input,
    // -0 and 0 are one value, whichever comes first.
    (row) => (row[column] === 0 ? 0 : (row[column] ?? null)),
    (state) =>
      Array.from({ length: state.length / 2 }, (_, index) => state.slice(2 * index, 2 * index + 2)),
  );
}

/** `quantile_disc` of the values with only their first digits, of which there are at most 128 for each power of two. */
export function quantileSketch(call: AggregateCall & { readonly input: SqlType }): Running {
  const column = at(call.arguments, 0);
  const [, ...fractions] = call.parameters as readonly [boolean, ...Fraction[]];
  return valueCounts(
    call.input,
    (row) => shortened(row[column] as Int | null),
    (state) => {
      let total = 0;
      for (let index = 1; index < state.length; index += 2) total += state[index] as number;
      const values = fractions.map((each) => valueAt(state, discreteIndexOf(each, total)));
      return call.type.kind === 'list' ? values : at(values, 0);
    },
  );
}

/** Like DuckDB, it leaves out what is not finite. */
function shortened(value: Int | null): Int | null {
  if (typeof value === 'bigint') {
    const cut = BigInt((value < 0n ? -value : value).toString(2).length - DIGITS);
    return intOf((value / (1n << cut)) << cut);
  }
  if (value === null || !Number.isFinite(value)) return null;
  bits.setFloat64(0, value + 0);
  bits.setInt32(0, bits.getInt32(0) & (-1 << (21 - DIGITS)));
  bits.setInt32(4, 0);
  return bits.getFloat64(0) + 0;
}

function valueAt(state: Row, position: number): Value {
  let index = 0;
  for (let count = state[1] as number; count <= position; count += state[index + 1] as number)
    index += 2;
  return state[index] ?? null;
}

function valueCounts(
  type: SqlType,
  valueOf: (row: Row) => Value,
  finish: (state: Row) => Value,
): Running {
  const compare = comparatorOf(type);
  const add = (state: Value[], value: Value, weight: number): void => {
    let low = 0;
    for (let high = state.length / 2; low < high;) {
      const middle = (low + high) >>> 1;
      if (compare(state[2 * middle] ?? null, value) < 0) low = middle + 1;
      else high = middle;
    }
    const index = 2 * low;
    if (index === state.length || compare(state[index] ?? null, value) !== 0)
      state.splice(index, 0, value, 0);
    const count = (state[index + 1] as number) + weight;
    if (count === 0) state.splice(index, 2);
    else state[index + 1] = count;
  };
  return {
    type: 'running',
    initial: () => [],
    add(state, row, weight) {
      const value = valueOf(row);
      if (value !== null) add(state, value, weight);
    },
    merge(state, other) {
      for (let index = 0; index < other.length; index += 2)
        add(state, other[index] ?? null, other[index + 1] as number);
    },
    result: (state) => (state.length === 0 ? null : finish(state)),
  };
}
