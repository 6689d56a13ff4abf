/** Shows the values of a builder to a real DuckDB, through a table function. */
import { DuckDBInstance, DuckDBTableFunction, type Json } from '@duckdb/node-api';
import duckdb from '@duckdb/node-bindings';
import type { Builder, ColumnData } from '@odradek/records';
import type { SqlType } from '../model/types.ts';
import { duckTypeOf, fillVector } from '../scan/fill-vector.ts';

const connection = await (await DuckDBInstance.create(':memory:', { threads: '1' })).connect();
await connection.run("SET TimeZone = 'UTC'");

let pending: { type: SqlType; chunks: ColumnData[] } = { type: { kind: 'json' }, chunks: [] };

connection.registerTableFunction(
  DuckDBTableFunction.create({
    name: 'built',
    bindFunction: (info) => info.addResultColumn('v', duckTypeOf(pending.type)),
    initFunction: () => {},
    mainFunction: (_info, { chunk }) => {
      const data = pending.chunks.shift();
      if (data !== undefined) fillVector(duckdb.data_chunk_get_vector(chunk, 0), data);
      duckdb.data_chunk_set_size(chunk, data?.count ?? 0);
    },
  }),
);

export async function query(sql: string, values: string[] = []): Promise<Json[][]> {
  return (await connection.runAndReadAll(sql, values)).getRowsJson();
}

/** The value of `expression` for each value `v` of the chunks, which by default is all of `builder`. */
export async function select(
  builder: Builder,
  expression = 'v',
  chunks = [builder.take()],
): Promise<Json[]> {
  pending = { type: builder.type, chunks: structuredClone(chunks) };
  return (await query(`SELECT ${expression} FROM built()`)).map(([value = null]) => value);
}
