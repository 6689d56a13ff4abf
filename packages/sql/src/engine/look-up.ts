/** Answers the reads of a materialized view from the state of its workers, if they only need a few keys. */
import { DuckDBTableFunction } from '@duckdb/node-api';
import duckdb from '@duckdb/node-bindings';
import { builderOf } from '@odradek/records';
import { fieldColumns } from '../catalog/relations.ts';
import type { Column } from '../model/types.ts';
import { plannedReads } from '../scan/bounds.ts';
import { duckTypeOf, fillVector } from '../scan/fill-vector.ts';
import { valueWriter } from '../views/records/fill-builder.ts';
import type { Row } from '../views/values/value.ts';
import { type BoundTopic, ROWS_SUFFIX } from './binder.ts';
import { keysOf } from './keys.ts';
import type { LookUp } from './messages.ts';
import { parsePlanJson } from './planner/bound-expression.ts';

type LookedUp =
  | {
      readonly type: 'found';
      readonly keyCount: number;
      readonly name: string;
      readonly rows: DuckDBTableFunction;
    }
  | { readonly type: 'no keys' | 'unavailable' };

/** The size of DuckDB's vectors. */
const ROWS_MAX = 2048;

/** `plan` is the text of the optimized plan. */
export async function lookedUp(
  { table, name }: BoundTopic,
  plan: string,
  lookUp: LookUp,
): Promise<LookedUp> {
  const columns = fieldColumns(table);
  const key = (table.view?.key ?? []).flatMap((field) =>
    columns.filter(({ source }) => typeof source === 'object' && source.field === field),
  );
  const reads = plannedReads(parsePlanJson(plan)) ?? [];
  const keys = keysOf(
    reads.filter((read) => read.table === name + ROWS_SUFFIX),
    key,
  );
  if (keys === undefined) return { type: 'no keys' };
  const rows = await lookUp(table.topic, keys);
  if (rows === undefined) return { type: 'unavailable' };
  const own = `${name}: lookup in ${table.topic}`;
  return { type: 'found', keyCount: keys.length, name: own, rows: functionOf(own, columns, rows) };
}

function functionOf(
  name: string,
  columns: readonly Column[],
  rows: readonly Row[],
): DuckDBTableFunction {
  return DuckDBTableFunction.create({
    name,
    bindFunction: (info) => {
      for (const column of columns) info.addResultColumn(column.name, duckTypeOf(column.type));
      info.setCardinality(rows.length, true);
    },
    initFunction: (info) => info.setInitData({ start: 0 }),
    mainFunction: (info, output) => {
      const place = info.initData as { start: number };
      const part = rows.slice(place.start, (place.start += ROWS_MAX));
      output.rowCount = part.length;
      for (const [index, { type }] of columns.entries()) {
        const builder = builderOf(type);
        const write = valueWriter(builder);
        for (const row of part) write(row[index] ?? null);
        fillVector(duckdb.data_chunk_get_vector(output.chunk, index), builder.take());
      }
    },
  });
}
