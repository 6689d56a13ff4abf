/**
 * PostgreSQL's functions, as macros. They also hide those of DuckDB with the same names, which
 * would tell about the engine. Spec: PostgreSQL's manual, "System Information Functions".
 */
import { quotedText } from '../../model/types.ts';
import { reservedWords } from '../../model/words.ts';
import { SERVER_VERSION } from '../settings.ts';
import { postgresTypes } from '../values/types.ts';
import { type CatalogContext, DATABASE, schemaOids } from './context.ts';

/** What follows the name in `CREATE MACRO`. */
type Definition = string | ((context: CatalogContext) => Promise<string> | string);

type Pairs = readonly (readonly [string | number, string | number])[];

const NO_TEXT = 'NULL::VARCHAR';
const typeNames = postgresTypes.map(
  ({ oid, sqlName, isArray }) => [oid, isArray ? `${sqlName}[]` : sqlName] as const,
);
const typeOids: Pairs = [
  ...typeNames.map(([oid, name]) => [name, oid] as const),
  ...postgresTypes
    .filter(({ name, sqlName, isArray }) => !isArray && name !== sqlName)
    .map(({ name, oid }) => [name, oid] as const),
];
const schemas = Object.entries(schemaOids);
const user: Definition = (context) => constant(quotedText(context.user), 0);

const definitions: Record<string, Definition> = {
  ...each('current_user session_user current_role user', user),
  ...each('current_database current_catalog', constant(quotedText(DATABASE), 0)),
  version: constant(`'PostgreSQL ${SERVER_VERSION} (Odradek SQL)'`, 0),
  current_schema: constant("'public'", 0),
  current_schemas:
    "(implicit) AS CASE WHEN implicit THEN ['pg_catalog', 'public'] ELSE ['public'] END",
  current_setting({ settings }) {
    const pairs = settings.map(({ name, setting }) => [name.toLowerCase(), setting] as const);
    const value = lookUp(pairs, 'lower(name)');
    const failure = "error('current_setting does not have ' || name || '. Try SHOW.')";
    return `(name) AS coalesce(${value}, ${failure}), (name, missing_ok) AS ${value}`;
  },
  pg_get_userbyid: (context) => constant(quotedText(context.user), 1),
  pg_encoding_to_char: constant("'UTF8'", 1),
  pg_is_in_recovery: constant('false', 0),
  pg_relation_is_publishable: constant('false', 1),
  ...each(
    'pg_table_is_visible pg_type_is_visible pg_function_is_visible pg_collation_is_visible',
    constant('true', 1),
  ),
  // The catalog lists only what the user may read, and nothing can be written.
  ...each(
    `has_table_privilege has_any_column_privilege has_schema_privilege has_database_privilege`,
    `(a, privilege) AS ${isReading()}, (a, b, privilege) AS ${isReading()}`,
  ),
  ...each(
    `obj_description col_description shobj_description pg_get_expr pg_get_viewdef pg_get_indexdef
    pg_get_constraintdef pg_get_partkeydef pg_get_serial_sequence pg_get_function_result
    pg_get_function_arguments pg_get_statisticsobjdef_columns`,
    constant(NO_TEXT, 1, 2, 3),
  ),
  ...each(
    'pg_table_size pg_relation_size pg_total_relation_size pg_database_size',
    constant('NULL::BIGINT', 1),
  ),
  format_type: `(type, modifier) AS regexp_replace(${lookUp(typeNames, 'type::BIGINT')}, '^numeric',
    CASE WHEN modifier::INTEGER >= 4
      THEN 'numeric(' || ((modifier::INTEGER - 4) >> 16) || ',' || ((modifier::INTEGER - 4) & 65535) || ')'
      ELSE 'numeric' END)`,
  to_regtype: `(name) AS ${lookUp(typeOids, 'lower(name)')}`,
  to_regnamespace: `(name) AS ${lookUp(schemas, 'name::VARCHAR')}`,
  async to_regclass(context) {
    const pairs = (await context.topics()).map(({ name, oid }) => [name, oid] as const);
    const name = `regexp_replace(replace(name::VARCHAR, '"', ''), '^public\\.', '')`;
    return `(name) AS coalesce(${lookUp(pairs, name)}::BIGINT, try_cast(name AS BIGINT))`;
  },
  // The other direction, which is a cast in PostgreSQL.
  regtype_name: `(type) AS ${lookUp(typeNames, 'type::BIGINT')}`,
  regnamespace_name: `(id) AS ${lookUp(
    schemas.map(([name, oid]) => [oid, name]),
    'id::BIGINT',
  )}`,
  async regclass_name(context) {
    const pairs = (await context.topics()).map(({ name, oid }) => [oid, name] as const);
    return `(id) AS ${lookUp(pairs, 'id::BIGINT')}::VARCHAR`;
  },
  array_lower: '(items, dimension) AS CASE WHEN len(items) > 0 AND dimension = 1 THEN 1 END',
  array_upper: '(items, dimension) AS CASE WHEN dimension = 1 THEN nullif(len(items), 0) END',
  _pg_expandarray: '(items) AS unnest(list_transform(items, lambda x, n: {x: x, n: n}))',
  quote_ident: `(name) AS CASE WHEN regexp_full_match(name, '[a-z_][a-z0-9_]*')
      AND name NOT IN (${[...reservedWords].map(quotedText).join()})
    THEN name ELSE '"' || replace(name, '"', '""') || '"' END`,
  quote_literal: `(text) AS '''' || replace(text::VARCHAR, '''', '''''') || ''''`,
  parse_ident: `(path) AS list_transform(regexp_extract_all(path, '"(?:[^"]|"")*"|[^."\\s]+'),
    lambda part: CASE WHEN part[1] = '"' THEN replace(part[2:-2], '""', '"') ELSE lower(part) END)`,
};

export const systemFunctions: ReadonlyMap<string, Definition> = new Map(
  Object.entries(definitions),
);

export function literal(value: string | number | boolean | null): string {
  return typeof value === 'string' ? quotedText(value.replaceAll('\0', '\ufffd')) : String(value);
}

function each(names: string, definition: Definition): Record<string, Definition> {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, definition]));
}

/** A function that takes any of these numbers of arguments, and ignores them. */
function constant(value: string, ...counts: readonly number[]): string {
  return counts.map((count) => `(${['a', 'b', 'c'].slice(0, count).join()}) AS ${value}`).join();
}

function lookUp(pairs: Pairs, key: string): string {
  if (pairs.length === 0) return 'NULL';
  const list = (side: 0 | 1): string => `[${pairs.map((pair) => literal(pair[side])).join()}]`;
  return `(${list(1)}[list_position(${list(0)}, ${key})])`;
}

function isReading(): string {
  return "regexp_matches(privilege, 'select|usage|connect', 'i')";
}
