/** PostgreSQL's system catalog, made in the engine for the one statement that asks it. */
import type { DuckDBConnection } from '@duckdb/node-api';
import type { ConnectionFacts } from '../../model/session.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { quotedName, quotedText } from '../../model/types.ts';
import type { Row } from '../reference/rows.ts';
import { searchesPublic } from '../settings.ts';
import { rowsOf } from './contents.ts';
import { CatalogContext, type CatalogSource } from './context.ts';
import { systemFunctions } from './functions.ts';
import { engineTypeOf, type SystemTable, viewNamed } from './tables.ts';

export type { CatalogSource, Relation } from './context.ts';
export { rewriteForEngine } from './rewrite.ts';

/** What a statement names after `rewriteForEngine`. */
interface UsedNames {
  readonly tables: readonly (readonly string[])[];
  /** With the names of columns, since `current_user` looks like one. */
  readonly functions: readonly string[];
  /** Its string and integer constants, with those of parameters. */
  readonly texts: readonly string[];
}

/**
 * Takes a path of a rewritten statement, in which system tables have no schema. One that still has
 * a schema would be DuckDB's own view.
 */
export function isSystemTable(path: readonly string[]): boolean {
  return path.length === 1 && viewNamed(path[0] ?? '') !== undefined;
}

/** Topics are in the schema `public`, which a session may have taken out of its `search_path`. */
export function checkSearchPath(path: readonly string[], connection?: ConnectionFacts): void {
  if (connection === undefined || path.length > 1 || searchesPublic(connection.settings)) return;
  throw new SqlError(
    sqlStates.unknownTable,
    `The table ${path[0]} is not in the search_path. Write public.${quotedName(path[0] ?? '')}, or SET search_path = public.`,
  );
}

/** With a schema, a call of such a function would be DuckDB's own. */
export function isSystemFunction(name: string): boolean {
  return systemFunctions.has(name.toLowerCase());
}

/** Creates temporary tables and macros for the names that are PostgreSQL's, and does nothing without any. */
export async function installCatalog(
  connection: DuckDBConnection,
  source: CatalogSource,
  used: UsedNames,
): Promise<void> {
  const names = new Set(used.tables.filter(isSystemTable).flat());
  const views = [...names].flatMap((name) => {
    const view = viewNamed(name);
    return view === undefined ? [] : [[name, view] as const];
  });
  const readsClasses = views.some(([, { table }]) => table.name === 'pg_class');
  const context = new CatalogContext(source, { texts: used.texts, readsClasses });
  const statements: string[] = [];
  for (const name of new Set(used.functions.map((each) => each.toLowerCase()))) {
    const definition = systemFunctions.get(name);
    if (definition === undefined) continue;
    const text = typeof definition === 'string' ? definition : await definition(context);
    statements.push(`CREATE OR REPLACE TEMP MACRO ${quotedName(name)}${text}`);
  }
  if (statements.length > 0) await connection.run(statements.join(';'));
  for (const [name, { table, scope }] of views)
    await createTable(connection, name, table, await rowsOf(table, context, scope));
}

/** The rows are one parameter in JSON, which DuckDB reads much faster than `VALUES`. */
async function createTable(
  connection: DuckDBConnection,
  name: string,
  table: SystemTable,
  rows: readonly Row[],
): Promise<void> {
  const given = new Set(rows.flatMap(Object.keys));
  const structure: Record<string, string> = {};
  const items = table.columns.map((column) => {
    const [alias, type] = [quotedName(column.name), engineTypeOf(column.type)];
    if (!given.has(column.name)) return `${fallbackOf(table, type)}::${type} AS ${alias}`;
    structure[column.name] = type;
    return `given.${alias} AS ${alias}`;
  });
  const create = `CREATE OR REPLACE TEMP TABLE ${quotedName(name)} AS`;
  if (table.name === 'pg_timezone_names')
    await connection.run(`${create} FROM system.main.pg_timezone_names()`);
  else if (rows.length === 0) await connection.run(`${create} SELECT ${items.join()} WHERE false`);
  else {
    const list = `from_json($1, ${quotedText(JSON.stringify([structure]))})`;
    const query = `SELECT ${items.join()} FROM (SELECT unnest(${list}) AS given)`;
    await connection.run(`${create} ${query}`, [JSON.stringify(rows)]);
  }
}

/** Flags and references that a row leaves out are off. Statistics are unknown. */
function fallbackOf({ oid }: SystemTable, type: string): string {
  if (type === 'BOOLEAN') return 'false';
  return oid !== 0 && /^(SMALLINT|INTEGER|BIGINT)$/.test(type) ? '0' : 'NULL';
}
