/** Decides on the key of a view's records, and on what is left to its output. */
import { foldCase } from '@odradek/records';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { Column } from '../../model/types.ts';
import type { Output, PlanOptions } from '../../views/plan/plan.ts';
import { isUniqueIn, keepsState, uniqueKeysOf } from '../../views/plan/properties.ts';
import type { Relation } from '../../views/plan/relation.ts';
import { columnsOf } from './terms.ts';

export function withOutput(
  whole: Relation,
  columns: readonly Column[],
  options: PlanOptions,
): { relation: Relation; output: Output } {
  const kind = options.kind === 'stream' ? 'stream' : 'table';
  const declared = options.key.map((name) => indexOf(name, columns));
  const [unique] = uniqueKeysOf(whole);
  const isDerived = kind === 'table' && declared.length === 0;
  const key = isDerived ? (unique ?? [...columns.keys()]).toSorted((a, b) => a - b) : declared;
  const numbersCopies = kind === 'table' && !isUniqueIn(whole, key);
  const output = { kind, columns, key, numbersCopies } as const;

  // What is computed last can change without a change of state. A table then stores the rows before it, so it needs no more of them.
  const filtered = whole.op === 'project' ? whole.input : whole;
  const last = filtered.op === 'filter' ? filtered.input : filtered;
  const isSplit =
    kind === 'stream' ? keepsState(last) : isDerived && !numbersCopies && last.op === 'aggregate';
  if (!isSplit)
    return { relation: whole, output: { ...output, conditions: [], values: columnsOf(whole) } };
  const conditions = filtered.op === 'filter' ? filtered.conditions : [];
  const values = whole.op === 'project' ? whole.columns : columnsOf(last);
  return { relation: last, output: { ...output, conditions, values } };
}

function indexOf(name: string, columns: readonly Column[]): number {
  const index = columns.findIndex((column) => foldCase(column.name) === foldCase(name));
  if (index >= 0) return index;
  throw new SqlError(
    sqlStates.unknownColumn,
    `The key names ${name}, but the columns are ${columns.map((column) => column.name).join(', ')}.`,
  );
}
