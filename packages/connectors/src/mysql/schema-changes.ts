/** Debezium's schema change topic: the DDL statements of the captured tables. */
import { type SourceRecord, type Struct, schemas } from '@odradek/connect';
import type { MysqlConfig } from './settings.ts';
import type { TableName } from './statements.ts';
import { source as sourceSchema } from './types.ts';

const { array, int64, optional, string, struct } = schemas;
const versioned = (...args: Parameters<typeof struct>) => ({ ...struct(...args), version: 1 });
const keySchema = versioned(
  { databaseName: string },
  'io.debezium.connector.mysql.SchemaChangeKey',
);
const change = versioned({ type: string, id: string }, 'io.debezium.connector.schema.Change');
const valueSchema = versioned(
  {
    source: sourceSchema,
    ts_ms: int64,
    databaseName: optional(string),
    schemaName: optional(string),
    ddl: optional(string),
    tableChanges: array(change),
  },
  'io.debezium.connector.mysql.SchemaChangeValue',
);

/** One record for each database. `type` is `create`, `alter`, `drop` or `truncate`. */
export function schemaChanges(
  config: MysqlConfig,
  { type, tables }: { readonly type: string; readonly tables: readonly TableName[] },
  ddl: string,
  source: Struct,
): SourceRecord[] {
  if (!config['include.schema.changes']) return [];
  return [...Map.groupBy(tables, ({ db }) => db)].map(([db, own]) => ({
    topic: config['topic.prefix'],
    key: { databaseName: db },
    keySchema,
    value: {
      source: { ...source, db, table: own.map(({ table }) => table).join() },
      ts_ms: Date.now(),
      databaseName: db,
      schemaName: null,
      ddl,
      tableChanges:
        type === 'truncate'
          ? []
          : own.map(({ table }) => ({ type: type.toUpperCase(), id: `"${db}"."${table}"` })),
    },
    valueSchema,
  }));
}
