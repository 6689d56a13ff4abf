/** The operators that keep nothing. */
import type { Filter, Project, Unnest } from '../plan/relation.ts';
import type { Row } from '../values/value.ts';
import { type Context, type Emit, testOf, valuesOf } from './operator.ts';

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

export function unnest({ lists }: Unnest, context: Context, emit: Emit): Emit {
  const evaluate = valuesOf(lists, context);
  return (row, weight) => {
    const all = (evaluate(row, weight) ?? []) as readonly (Row | null)[];
    let count = 0;
    for (const list of all) count = Math.max(count, list?.length ?? 0);
    for (let index = 0; index < count; index++) {
      const longer = row.slice();
      for (const list of all) longer.push(list?.[index] ?? null);
      emit(longer, weight);
    }
  };
}
