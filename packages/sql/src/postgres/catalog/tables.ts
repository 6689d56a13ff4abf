/** All tables and views of `pg_catalog` and `information_schema`, with PostgreSQL's columns. */
import { catalogColumns } from '../reference/columns.ts';
import { lazily } from '../reference/rows.ts';
import type { Scope } from './context.ts';

export interface SystemTable {
  readonly schema: string;
  readonly name: string;
  /** 0 for a view, whose OID differs between installations of PostgreSQL. */
  readonly oid: number;
  /** With the names of PostgreSQL's types. */
  readonly columns: readonly { readonly name: string; readonly type: string }[];
}

/** A function without arguments, which is a table here. */
export const KEYWORDS = 'pg_get_keywords';
const keywordColumns = 'word:text catcode:char barelabel:bool catdesc:text baredesc:text';

const engineTypes: Readonly<Record<string, string>> = {
  bool: 'BOOLEAN',
  bytea: 'BLOB',
  float4: 'FLOAT',
  float8: 'DOUBLE',
  numeric: 'DOUBLE',
  int2: 'SMALLINT',
  int4: 'INTEGER',
  int8: 'BIGINT',
  oid: 'BIGINT',
  xid: 'BIGINT',
  interval: 'INTERVAL',
  timestamptz: 'TIMESTAMPTZ',
  int2vector: 'SMALLINT[]',
  oidvector: 'BIGINT[]',
  anyarray: 'VARCHAR[]',
};

/** By schema and name, with a space between them. */
export const systemTables: () => ReadonlyMap<string, SystemTable> = lazily(() => {
  const lines = [...catalogColumns.split('\n'), `pg_catalog ${KEYWORDS} 0 ${keywordColumns}`];
  return new Map(lines.map(tableOf).map((table) => [`${table.schema} ${table.name}`, table]));
});

/** The columns that name a function, which PostgreSQL also compares with its OID. */
export const functionColumns: () => ReadonlySet<string> = lazily(() => {
  const all = [...systemTables().values()].flatMap(({ columns }) => columns);
  return new Set(all.filter(({ type }) => type === 'regproc').map(({ name }) => name));
});

export function systemTable(schema: string, name: string): SystemTable | undefined {
  const isPossible = schema === 'information_schema' || name.startsWith('pg_');
  return isPossible ? systemTables().get(`${schema} ${name}`) : undefined;
}

export function engineTypeOf(type: string): string {
  if (type.startsWith('_')) return `${engineTypeOf(type.slice(1))}[]`;
  return engineTypes[type] ?? 'VARCHAR';
}

/** Whether its rows take samples of topics. */
export function listsColumns({ name }: SystemTable): boolean {
  return name === 'pg_attribute' || name === 'columns';
}

/** DuckDB's own schemas cannot be changed, so the views have names of one part that no topic can have. */
export function viewName({ schema, name }: SystemTable, scope: Scope): string {
  return `${schema} ${name} ${scope}`;
}

/** Takes what `viewName` gives, or a name in `pg_catalog`, which needs no schema. */
export function viewNamed(view: string): { table: SystemTable; scope: Scope } | undefined {
  const [first = '', name, scope] = view.toLowerCase().split(' ');
  const table = name === undefined ? systemTable('pg_catalog', first) : systemTable(first, name);
  return table && { table, scope: scope === 'named' ? scope : 'all' };
}

function tableOf(line: string): SystemTable {
  const [schema = '', name = '', oid, ...pairs] = line.split(' ');
  const columns = pairs.map((pair) => {
    const [column = '', type = ''] = pair.split(':');
    return { name: column, type };
  });
  return { schema, name, oid: Number(oid), columns };
}
