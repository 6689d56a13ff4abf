/** The operators that store nothing. */
import type { Filter, Project, Unnest } from '../plan/relation.ts';
import { Changes } from '../state/changes.ts';
import { extended, type Row, widened } from '../values/value.ts';
import { type Context, type Emit, type Operator, testOf, valuesOf } from './operator.ts';

export function project({ columns }: Project, context: Context, emit: Emit): Emit {
  const evaluate = valuesOf(columns, context);
  return (row, weight) => {
    const values = evaluate(row, weight);
    if (values !== undefined) emit(values, weight);
  };
}

export function filter({ conditions }: Filter, context: Context, emit: Emit): Emit {
  const holds = testOf(conditions, context);
  return (row, weight) => {
    if (holds(row, weight)) emit(row, weight);
  };
}

/** A constant list, as that of a hopping window, multiplies each row. So equal rows are first added up. */
export function unnestOperator(relation: Unnest, context: Context, emit: Emit): Operator {
  const add = (relation.outerConditions ? outerUnnest : unnest)(relation, context, emit);
  if (relation.lists.some(({ op }) => op !== 'constant')) return { inputs: [add] };
  const changes = new Changes();
  return { inputs: [(row, weight) => changes.add(row, weight)], flush: () => changes.drain(add) };
}

function outerUnnest(relation: Unnest, context: Context, emit: Emit): Emit {
  const holds = testOf(relation.outerConditions ?? [], context);
  let matchCount = 0;
  const addItems = unnest(relation, context, (row, weight) => {
    if (!holds(row, weight)) return;
    matchCount++;
    emit(extended(row, true), weight);
  });
  return (row, weight) => {
    matchCount = 0;
    if (addItems(row, weight) && matchCount === 0)
      emit(widened(row, relation.lists.length + 1), weight);
  };
}

/** The result returns false for a row that is skipped. */
function unnest({ lists }: Unnest, context: Context, emit: Emit) {
  const evaluate = valuesOf(lists, context);
  return (row: Row, weight: number): boolean => {
    const all = evaluate(row, weight) as readonly (Row | null)[] | undefined;
    if (all === undefined) return false;
    let count = 0;
    for (const list of all) count = Math.max(count, list?.length ?? 0);
    for (let index = 0; index < count; index++) {
      const longer = widened(row, all.length);
      for (let at = 0; at < all.length; at++) longer[row.length + at] = all[at]?.[index] ?? null;
      emit(longer, weight);
    }
    return true;
  };
}
