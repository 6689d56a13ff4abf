/** PostgreSQL's system catalog, made in the engine for the one statement that asks it. */
import type { DuckDBConnection } from '@duckdb/node-api';
import type { ConnectionFacts } from '../../model/session.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { quotedName } from '../../model/types.ts';
import { searchesPublic } from '../settings.ts';
import { CatalogContext, type CatalogSource } from './context.ts';
import { literal, systemFunctions } from './functions.ts';
import { type Row, type SystemTable, viewNamed } from './tables.ts';

export type { CatalogSource } from './context.ts';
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

/** Creates temporary views and macros for the names that are PostgreSQL's, and does nothing without any. */
export async function installCatalog(
  connection: DuckDBConnection,
  source: CatalogSource,
  used: UsedNames,
): Promise<void> {
  const context = new CatalogContext(source, used.texts);
  const statements: string[] = [];
  for (const name of new Set(used.functions.map((each) => each.toLowerCase()))) {
    const definition = systemFunctions.get(name);
    if (definition === undefined) continue;
    const text = typeof definition === 'string' ? definition : await definition(context);
    statements.push(`CREATE OR REPLACE TEMP MACRO ${quotedName(name)}${text}`);
  }
  for (const name of new Set(used.tables.filter(isSystemTable).flat())) {
    const view = viewNamed(name);
    if (view === undefined) continue;
    const query = queryOf(view.table, (await view.table.rows?.(context, view.scope)) ?? []);
    statements.push(`CREATE OR REPLACE TEMP VIEW ${quotedName(name)} AS ${query}`);
  }
  if (statements.length > 0) await connection.run(statements.join(';'));
}

const defaults: Row = { BIGINT: 0, INTEGER: 0, BOOLEAN: false };

/** All rows have the same keys. */
function queryOf({ columns }: SystemTable, rows: readonly Row[]): string {
  const given = Object.keys(rows[0] ?? {});
  const items = Object.entries(columns).flatMap(([type, names]) =>
    names.split(/\s+/).map((name) => {
      const value = given.includes(name) ? `given.${name}` : literal(defaults[type] ?? null);
      return `${value}::${type} AS "${name}"`;
    }),
  );
  if (rows.length === 0) return `SELECT ${items.join()} WHERE false`;
  const values = rows.map((row) => `(${given.map((name) => literal(row[name] ?? null)).join()})`);
  return `SELECT ${items.join()} FROM (VALUES ${values.join()}) given(${given.join()})`;
}
