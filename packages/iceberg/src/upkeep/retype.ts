/**
 * Makes a column of integers one of doubles. JSON has one kind of number, so a sample cannot tell them apart.
 * Iceberg has no such promotion: the column gets a new id, and every data file is written again.
 */
import { Content } from '../format/manifests.ts';
import type { Field } from '../format/schema.ts';
import { integerAt } from '../format/transforms.ts';
import { layoutOf } from '../parquet/layout.ts';
import { Leaf } from '../parquet/leaf.ts';
import { Rows } from '../parquet/rows.ts';
import { canRewrite, type Rewritten, replacement, rewritten, type Upkeep } from './rewrite.ts';

export interface Retyping {
  readonly oldId: number;
  readonly newId: number;
}

class Inexact extends Error {}

/** Returns false, with the table unchanged, if a value would change or a file cannot be rewritten. */
export async function retype(
  upkeep: Upkeep,
  retyping: Retyping,
  fields: readonly Field[],
  onProgress: (doneCount: number, count: number) => void,
): Promise<boolean> {
  const { table } = upkeep;
  const before = table.metadata;
  const base = await table.refresh();
  const sources = base.files.filter(({ content }) => content === Content.data);
  if (!sources.every(canRewrite(base))) return false;
  const done: Rewritten[] = [];
  try {
    for (const source of sources) {
      onProgress(done.length, sources.length);
      const steps = rewritten(upkeep, base, [source], (rows) => converted(rows, retyping));
      let step = await steps.next();
      while (!step.done) step = await steps.next();
      done.push(step.value);
    }
  } catch (error) {
    if (error instanceof Inexact) return false;
    throw error;
  }
  return table.commit(async (newest) => {
    const change = await replacement(upkeep, newest, done);
    const count = newest.files.filter(({ content }) => content === Content.data).length;
    const isSameSchema = newest.metadata['current-schema-id'] === before['current-schema-id'];
    if (change === undefined || count !== sources.length || !isSameSchema)
      throw new Error('another writer has changed the table while a column got a new type');
    return { ...change, fields };
  });
}

function converted(rows: Rows, { oldId, newId }: Retyping): Rows {
  if (rows.layout.columns.some(({ id, element }) => id < 0 || element.type === 'INT96'))
    throw new Inexact();
  const layout = layoutOf(
    rows.layout.elements.map((element) => {
      const { name, repetition_type = 'OPTIONAL', field_id } = element;
      return field_id === oldId
        ? { name, repetition_type, field_id: newId, type: 'DOUBLE' }
        : element;
    }),
  );
  const leaves = layout.columns.map((column, index) => {
    const old = rows.leaves[index] as Leaf;
    if (column.id !== newId) return old;
    const { width } = old.column;
    const leaf = new Leaf(column);
    leaf.reserve(old.count, (8 * old.size) / width);
    leaf.appendLevels(
      old.definitions.subarray(0, old.count),
      old.repetitions.subarray(0, old.count),
    );
    for (let at = 0; at < old.size; at += width) {
      const value = integerAt(old.values, at, at + width);
      if (typeof value === 'bigint' && BigInt(Number(value)) !== value) throw new Inexact();
      leaf.size = leaf.values.writeDoubleLE(Number(value), leaf.size);
    }
    return leaf;
  });
  return new Rows(layout, leaves, rows.count);
}
