/** Holds rows back until no change can take them back. */
import type { Close } from '../plan/relation.ts';
import { Bag } from '../state/bag.ts';
import { type Context, Deadlines, type Emit, type Operator } from './operator.ts';

export function closeOperator({ expiry }: Close, context: Context, emit: Emit): Operator {
  const deadlines = new Deadlines(expiry, context);
  const rows = new Bag(context.openTable('waiting rows'));
  const release = (key: string): boolean => {
    const { row, weight } = rows.entryAt(key);
    emit(row, weight);
    return true;
  };
  return {
    inputs: [(row, weight) => rows.add(deadlines.keyOf(row), row, weight)],
    expire: (watermarkMs, budget) =>
      rows.table.deleteRange('', deadlines.endAt(watermarkMs), budget, release),
  };
}
