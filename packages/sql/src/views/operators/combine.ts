/**
 * Adds up the rows of each group before they are sent to its task, which then gets one row for each flush:
 * the key, followed by the change in the number of rows and the states of the aggregates.
 */
import { AssertionError } from '@odradek/world/assert';
import { aggregateFunctionOf, needsDistinct } from '../aggregates/functions.ts';
import { isAppendOnly } from '../plan/properties.ts';
import { type Aggregate, typesOf } from '../plan/relation.ts';
import { KeyFormat } from '../state/key-format.ts';
import { KeyMap } from '../state/key-map.ts';
import { extended, type Row, type Value } from '../values/value.ts';
import { accumulatorsOf, adderOf } from './accumulators.ts';
import type { Emit, Operator } from './operator.ts';

export type Combined = [rowCount: number, states: Value[]];

/** Whether all of its aggregates do without a table. */
export function canCombine({ input, calls }: Aggregate): boolean {
  return calls.every((call) => {
    const kept = aggregateFunctionOf(call, typesOf(input));
    if (needsDistinct(call, kept)) return false;
    return kept.type === 'extreme' ? isAppendOnly(input) : kept.type === 'running';
  });
}

export function combineOperator({ input, keyCount, calls }: Aggregate, emit: Emit): Operator {
  const types = typesOf(input);
  const format = new KeyFormat([...types.slice(0, keyCount).keys()], types);
  const accumulators = accumulatorsOf(calls, {
    types,
    isAppendOnly: isAppendOnly(input),
    openTable() {
      throw new AssertionError('a combined aggregate has no table');
    },
  });
  const accumulate = adderOf(accumulators);
  const groups = new KeyMap<{ readonly first: Row; readonly combined: Combined }>();
  const add: Emit = (row, weight) => {
    const key = format.keyOf(row);
    const { combined } =
      groups.get(key) ??
      groups.add(key, { first: row, combined: [0, accumulators.map((each) => each.initial())] });
    combined[0] += weight;
    accumulate(combined[1], row, weight, key);
  };
  return {
    inputs: [add],
    flush: () =>
      groups.drain((_, { first, combined }) =>
        emit(extended(first.slice(0, keyCount), combined), 1),
      ),
  };
}
