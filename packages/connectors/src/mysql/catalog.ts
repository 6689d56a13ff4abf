/** What the server says about itself and its tables. */
import { ConfigError } from '@odradek/connect';
import type { Cell } from '../sql/columns.ts';
import { backQuoted, type MysqlConnection } from './connection.ts';
import { type MysqlColumn, type MysqlTable, type TypeName, typeNames } from './type-codes.ts';

export interface ServerTraits {
  readonly isMariadb: boolean;
  /** By the number of a collation. */
  readonly charsets: ReadonlyMap<number, string>;
}

const required = {
  log_bin: 'ON',
  binlog_format: 'ROW',
  binlog_row_image: 'FULL',
  binlog_row_metadata: 'FULL',
};

/** Throws `ConfigError` if the binary log lacks something. */
export async function examineServer(sql: MysqlConnection): Promise<ServerTraits> {
  const variables = new Map(await sql.query<[string, string]>('SHOW GLOBAL VARIABLES'));
  const wrong = Object.entries(required).filter(([name, value]) => variables.get(name) !== value);
  if (wrong.length > 0)
    throw new ConfigError(
      `change capture needs these settings on the server: ${wrong.map((pair) => pair.join('=')).join(', ')}`,
    );
  const collations = (table: string) =>
    sql.query<[string, string]>(`SELECT id, character_set_name FROM information_schema.${table}`);
  // Since MariaDB 10.10, only the first has all numbers. Elsewhere it has none.
  const rows = await collations('collation_character_set_applicability').catch(() =>
    collations('collations'),
  );
  return {
    isMariadb: /mariadb/i.test(variables.get('version') ?? ''),
    charsets: new Map(rows.map(([id, name]) => [Number(id), name])),
  };
}

export async function describeTable(
  sql: MysqlConnection,
  db: string,
  table: string,
): Promise<MysqlTable & { query: string }> {
  const from = `${backQuoted(db)}.${backQuoted(table)}`;
  const columns = (
    await sql.query<[string, string, Cell, string]>(`SHOW FULL COLUMNS FROM ${from}`)
  ).map(columnOf);
  // Without a primary key, the server takes the first unique index that has no nulls. It is listed first.
  const parts = (await sql.query(`SHOW KEYS FROM ${from} WHERE Non_unique = 0`)).map(
    ([, , index, , name = '']) => ({ index, name }),
  );
  const first = parts.filter(({ index }) => index === parts[0]?.index).map(({ name }) => name);
  const key = columns.some(({ name, optional }) => optional && first.includes(name)) ? [] : first;
  return { db, table, columns, key, query: `SELECT ${columns.map(selected).join()} FROM ${from}` };
}

function columnOf([name, definition, collation, nullable]: [
  string,
  string,
  Cell,
  string,
]): MysqlColumn {
  const [, word = '', size = 0, scale = size] =
    /^(\w+)(?:\((\d+)(?:,(\d+))?\))?/.exec(definition) ?? [];
  const other: TypeName = /point|linestring|polygon|collection/.test(word) ? 'geometry' : 'text';
  const labels = definition
    .matchAll(/'((?:[^']|'')*)'/g)
    .map(([, label = '']) => label.replaceAll(/(['\\])\1/g, '$1'));
  return {
    name,
    type: typeNames.values().find((known) => known === word) ?? other,
    optional: nullable === 'YES',
    isUnsigned: definition.includes(' unsigned'),
    isPoint: word === 'point',
    size: Number(size),
    scale: Number(scale),
    charset: collation?.split('_')[0] ?? 'binary',
    labels: [...labels],
  };
}

/** In the form that the log has: all digits of a float, and the bytes of MariaDB's UUID and INET6. */
function selected({ name, type, charset }: MysqlColumn): string {
  if (type === 'float' || type === 'decimal')
    return `${backQuoted(name)} + ${type === 'float' ? '0e0' : 0}`;
  return type === 'text' && charset === 'binary'
    ? `CAST(${backQuoted(name)} AS BINARY)`
    : backQuoted(name);
}
