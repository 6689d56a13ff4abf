/**
 * What a query may name. DuckDB's own settings keep it from files and from the network. This keeps
 * it from DuckDB's view of itself, and from the scans that lie beneath the masks.
 */
import { foldCase } from '@odradek/records';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { isSystemFunction } from '../postgres/catalog/index.ts';
import { type Path, type References } from './references.ts';
import type { Span, Text } from './text.ts';

/** They compute rows from their arguments alone. */
const tableFunctions = ['generate_series', 'json_each', 'json_tree', 'range', 'repeat', 'unnest'];

/** They read the engine's state, or bind a text that was not checked. */
const refusedFunctions = [
  'current_query',
  'getvariable',
  'json_serialize_plan',
  'pg_get_constraintdef',
  'pg_get_viewdef',
  'write_log',
];

/** What was defined for one query. A table and a table function may have the same name. */
export interface Defined {
  readonly tables: Path[];
  readonly macros: Path[];
}

/** Everything is refused that is not known to be harmless, or among `defined`. */
export function checkReferences(query: Text, found: References, defined: Defined): void {
  const keyOf = (path: Path) => JSON.stringify(path.map(foldCase));
  const [tables, macros] = [new Set(defined.tables.map(keyOf)), new Set(defined.macros.map(keyOf))];
  const refuse = ({ path, span }: { path: Path; span: Span }, what: string): never => {
    throw new SqlError(
      sqlStates.notPermitted,
      `The ${what} ${path.join('.')} is not available: a query reads topics, and no file or setting of the server.`,
      query.originalIndex(span.start),
    );
  };
  for (const table of found.tables) if (!tables.has(keyOf(table.path))) refuse(table, 'table');
  for (const call of found.tableCalls)
    if (!macros.has(keyOf(call.path)) && !tableFunctions.includes(lastName(call.path)))
      refuse(call, 'table function');
  for (const call of found.functions) {
    const name = lastName(call.path);
    // Without a schema, a name such as `current_setting` is a macro with PostgreSQL's answers.
    const isRefused = isSystemFunction(name)
      ? call.path.length > 1
      : refusedFunctions.includes(name);
    if (isRefused) refuse(call, 'function');
  }
}

export function lastName(path: Path): string {
  return foldCase(path.at(-1) ?? '');
}
