/** The aggregates that need only counts and sums. The first place of a state counts the values. */
import type { SqlType } from '../../model/types.ts';
import { fail } from '../expressions/errors.ts';
import { add, multiply, powerOfTen, rangeCheck, scaleOf } from '../expressions/integers.ts';
import type { Int, Value } from '../values/value.ts';
import type { Running } from './aggregate-function.ts';
import { addAt, exactOf, product, quotient, sum, sumAt } from './exact-sum.ts';

type State = readonly Value[];

/** The places of a state of doubles. */
const [NANS, INFINITIES, MINUS_INFINITIES, SUM, SQUARES] = [1, 2, 3, 4, 6];

export function countOfRows(): Running {
  return {
    type: 'running',
    initial: () => [0],
    add: (state, _row, weight) => increase(state, 0, weight),
    merge: addPlaces,
    result: (state) => countAt(state, 0),
  };
}

export function countOfValues(column: number): Running {
  return {
    ...countOfRows(),
    add(state, row, weight) {
      if (row[column] !== null) increase(state, 0, weight);
    },
  };
}

/** `finish` gets how many values are true, and how many there are. */
export function ofBooleans(
  column: number,
  finish: (trueCount: number, count: number) => Value,
): Running {
  return {
    type: 'running',
    initial: () => [0, 0],
    add(state, row, weight) {
      if (row[column] !== null) increase(state, 0, weight);
      if (row[column] === true) increase(state, 1, weight);
    },
    merge: addPlaces,
    result: (state) => (state[0] === 0 ? null : finish(countAt(state, 1), countAt(state, 0))),
  };
}

export function sumOfIntegers(column: number, type: SqlType): Running {
  return ofIntegers(column, rangeCheck(type, 'sum'));
}

export function averageOfIntegers(column: number, input: SqlType): Running {
  const unit = powerOfTen(scaleOf(input));
  return ofIntegers(column, (total, count) => {
    const divisor = multiply(count, unit);
    if (typeof total === 'number' && typeof divisor === 'number') return total / divisor;
    return quotient({ integer: BigInt(total), exponent: 0 }, BigInt(divisor));
  });
}

export function sumOfDoubles(column: number): Running {
  return ofDoubles(column, SUM, (state) => beyondNumbers(state) ?? quotient(sumAt(state, SUM), 1n));
}

export function averageOfDoubles(column: number): Running {
  return ofDoubles(
    column,
    SUM,
    (state) => (beyondNumbers(state) ?? quotient(sumAt(state, SUM), 1n)) / countAt(state, 0),
  );
}

export function variance(
  column: number,
  of: 'sample' | 'population',
  finish: (variance: number) => number,
): Running {
  return ofDoubles(column, SQUARES, (state) => {
    const count = countAt(state, 0);
    if (count === 1) return of === 'sample' ? null : 0;
    const total = sumAt(state, SUM);
    const spread = sum(product(sumAt(state, SQUARES), exactOf(count)), product(total, total), -1);
    const divisor = BigInt(count) * BigInt(of === 'sample' ? count - 1 : count);
    const result = beyondNumbers(state) ?? quotient(spread, divisor);
    return Number.isFinite(result) ? finish(result) : fail('The variance is out of range.');
  });
}

function ofIntegers(column: number, finish: (total: Int, count: number) => Value): Running {
  return {
    type: 'running',
    initial: () => [0, 0],
    add(state, row, weight) {
      const value = row[column] as Int | null;
      if (value === null) return;
      increase(state, 0, weight);
      state[1] = add(state[1] as Int, weight === 1 ? value : multiply(value, weight));
    },
    merge: addPlaces,
    result: (state) => (state[0] === 0 ? null : finish(state[1] as Int, countAt(state, 0))),
  };
}

function ofDoubles(column: number, lastSum: number, finish: (state: State) => Value): Running {
  return {
    type: 'running',
    initial: () => Array.from({ length: lastSum + 2 }, () => 0),
    add(state, row, weight) {
      const value = row[column] as number | null;
      if (value === null) return;
      increase(state, 0, weight);
      if (!Number.isFinite(value)) {
        increase(state, value > 0 ? INFINITIES : value < 0 ? MINUS_INFINITIES : NANS, weight);
        return;
      }
      const term = exactOf(value);
      addAt(state, SUM, term, weight);
      if (lastSum === SQUARES) addAt(state, SQUARES, product(term, term), weight);
    },
    merge(state, other) {
      addPlaces(state, other, SUM);
      for (let place = SUM; place <= lastSum; place += 2)
        addAt(state, place, sumAt(other, place), 1);
    },
    result: (state) => (state[0] === 0 ? null : finish(state)),
  };
}

/** The sum, if a value is not finite. */
function beyondNumbers(state: State): number | undefined {
  if (state[NANS] !== 0) return Number.NaN;
  if (state[INFINITIES] !== 0) return state[MINUS_INFINITIES] === 0 ? Infinity : Number.NaN;
  return state[MINUS_INFINITIES] === 0 ? undefined : -Infinity;
}

function addPlaces(state: Value[], other: State, count = state.length): void {
  for (let index = 0; index < count; index++)
    state[index] = add(state[index] as Int, other[index] as Int);
}

function countAt(state: State, index: number): number {
  return state[index] as number;
}

function increase(state: Value[], index: number, weight: number): void {
  state[index] = countAt(state, index) + weight;
}
