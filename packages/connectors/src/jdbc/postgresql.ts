import type { FieldDef } from 'pg';
import { PostgresConnection } from '../postgresql/connection.ts';
import { arrayLiteral, textOf } from '../postgresql/literals.ts';
import { numericType } from '../postgresql/types.ts';
import { type Column, type ColumnType, doubleQuoted, plainTypes } from '../sql/columns.ts';
import type { Server } from '../sql/server.ts';
import { connectTimes } from '../sql/time.ts';
import { codeOf, type Database, type Write } from './database.ts';
import { onConflict } from './statements.ts';
import type { Kind } from './values.ts';

const sqlTypes: Readonly<Record<Kind, string>> = {
  int8: 'smallint',
  int16: 'smallint',
  int32: 'integer',
  int64: 'bigint',
  float32: 'real',
  float64: 'double precision',
  boolean: 'boolean',
  string: 'text',
  bytes: 'bytea',
  decimal: 'numeric',
  date: 'date',
  time: 'time',
  timestamp: 'timestamp',
  json: 'jsonb',
};

const NUMERIC_OID = 1700;
const typesByOid: Readonly<Record<number, ColumnType>> = {
  16: plainTypes.boolean,
  17: plainTypes.bytes,
  20: plainTypes.int64,
  21: plainTypes.int16,
  23: plainTypes.int32,
  700: plainTypes.float32,
  701: plainTypes.float64,
  1082: connectTimes.date,
  1083: connectTimes.time,
  1114: connectTimes.timestamp,
  1184: connectTimes.timestamp,
};

export async function openPostgres(
  server: Server,
  schema: string | null,
  signal: AbortSignal,
): Promise<Database> {
  const sql = await PostgresConnection.open(server, signal);
  if (schema !== null) await sql.query("SELECT set_config('search_path', $1, false)", [schema]);
  return {
    writesAtomically: true,
    quote: doubleQuoted,
    typeOf: (kind) => sqlTypes[kind],
    literal: (value) => sql.client.escapeLiteral(textOf(value)),
    isPast: (column, delay) => `${column} < date_trunc('second', now()) - interval '${delay} s'`,
    // Equal keys, wrong values, constraints, values too large for an index, and triggers.
    isRefusal: (error) => /^(2[123]|54000|P0001)/.test(codeOf(error, 'code')),
    run: (text) => sql.query(text),
    async write(write) {
      const arrays = [...write.keys, ...write.others].map((_, index) =>
        arrayLiteral(write.rows.map((row) => row[index])),
      );
      await sql.query(statementOf(write), arrays);
    },
    async *select(text, rowsMax) {
      await sql.query('BEGIN READ ONLY');
      for await (const { fields, rows } of sql.cursor(text, rowsMax))
        yield { columns: fields.map(columnOf), rows };
      await sql.query('COMMIT');
    },
    async columnsOf(table) {
      // Without lengths: a cast to varchar(3) would cut off what an assignment refuses.
      const rows = await sql.query<[string, string]>(
        `SELECT attname, format_type(coalesce(nullif(typbasetype, 0), atttypid), -1)
         FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
         WHERE attrelid = to_regclass($1) AND attnum > 0`,
        [table.map(doubleQuoted).join('.')],
      );
      return rows.map(([name, type]) => ({ name, type }));
    },
    tables: () =>
      sql.query<string[]>(
        `SELECT schemaname, tablename FROM pg_tables
       WHERE schemaname NOT IN ('pg_catalog', 'information_schema') ORDER BY 1, 2`,
      ),
    [Symbol.dispose]: () => sql[Symbol.dispose](),
  };
}

/** One array for each column, so that the statement is short for any number of rows. */
function statementOf(write: Write): string {
  const columns = [...write.keys, ...write.others];
  const table = write.table.map(doubleQuoted).join('.');
  const names = columns.map(({ name }) => doubleQuoted(name));
  const values = columns.map(({ type }, index) => `batch.${names[index]}::${type}`);
  const batch = `unnest(${columns.map((_, index) => `$${index + 1}::text[]`).join()}) AS batch (${names.join()})`;
  const pairs = names.map((name, index) => `${name} = ${values[index]}`);
  const match = pairs
    .splice(0, write.keys.length)
    .map((pair) => `target.${pair}`)
    .join(' AND ');
  if (write.mode === 'delete')
    return `DELETE FROM ${table} AS target USING ${batch} WHERE ${match}`;
  if (write.mode === 'update')
    return `UPDATE ${table} AS target SET ${pairs.join()} FROM ${batch} WHERE ${match}`;
  return `INSERT INTO ${table} AS target (${names.join()}) SELECT ${values.join()} FROM ${batch} ${onConflict(write)}`;
}

function columnOf({ name, dataTypeID: oid, dataTypeModifier: modifier }: FieldDef): Column {
  const type = oid === NUMERIC_OID && modifier >= 0 ? numericType(modifier) : typesByOid[oid];
  return { name, optional: true, ...(type ?? plainTypes.string) };
}
