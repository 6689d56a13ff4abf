/**
 * PostgreSQL's functions, as macros. They also hide those of DuckDB with the same names, which
 * would tell about the engine. Spec: PostgreSQL's manual, "System Information Functions".
 */
import { DATABASE } from '../../model/names.ts';
import { quotedText } from '../../model/types.ts';
import { reservedWords } from '../../model/words.ts';
import { pgProc } from '../reference/functions.ts';
import { pgKeywords } from '../reference/keywords.ts';
import { lazily, rowsIn } from '../reference/rows.ts';
import { pgType } from '../reference/types.ts';
import { allSettings, SERVER_VERSION, settingValue } from '../settings.ts';
import { postgresTypes } from '../values/types.ts';
import { type CatalogContext, schemaOids } from './context.ts';
import { systemTables } from './tables.ts';

/** What follows the name in `CREATE MACRO`. */
type Definition = string | ((context: CatalogContext) => Promise<string> | string);

type Pairs = readonly (readonly [string | number, string | number])[];

const NO_TEXT = 'NULL::VARCHAR';
/** As `format_type` writes them. */
const typeNames = lazily((): Pairs => {
  const types = rowsIn(pgType);
  const names = new Map(types.map(({ oid, typname }) => [Number(oid), String(typname)]));
  for (const [oid, name] of [
    [18, '"char"'],
    [1266, 'time with time zone'],
    [1562, 'bit varying'],
    [2276, '"any"'],
  ] as const)
    names.set(oid, name);
  for (const { oid, sqlName } of postgresTypes) names.set(oid, sqlName);
  for (const { oid, typarray } of types)
    if (typarray !== 0) names.set(Number(typarray), `${names.get(Number(oid))}[]`);
  return [...names];
});
const typeOids = (): Pairs => [...swapped(typeNames()), ...oidsIn(pgType, 'typname'), ['int', 23]];
const schemas = Object.entries(schemaOids);
const user: Definition = (context) => constant(quotedText(context.user), 0);

const definitions: Record<string, Definition> = {
  ...each('current_user session_user current_role user', user),
  ...each('current_database current_catalog', constant(quotedText(DATABASE), 0)),
  version: constant(`'PostgreSQL ${SERVER_VERSION} (Odradek SQL)'`, 0),
  current_schema: constant("'public'", 0),
  current_schemas:
    "(implicit) AS CASE WHEN implicit THEN ['pg_catalog', 'public'] ELSE ['public'] END",
  current_setting(context) {
    const value = settingOf(context);
    const failure = "error('There is no setting ' || name || '. See SHOW ALL.')";
    return `(name) AS coalesce(${value}, ${failure}), (name, missing_ok) AS ${value}`;
  },
  // An engine cannot change its session. Drivers call this to make sure of a value.
  set_config: (context) => `(name, value, is_local) AS CASE WHEN value = ${settingOf(context)}
    THEN value ELSE error('set_config cannot change ' || name || '. Use SET.') END`,
  pg_backend_pid: ({ processId }) => constant(`${processId ?? 'NULL'}::INTEGER`, 0),
  // There are no locks to release, and no temporary tables.
  pg_advisory_unlock_all: constant("''", 0),
  pg_my_temp_schema: constant('0::BIGINT', 0),
  pg_is_other_temp_schema: constant('false', 1),
  // DuckDB would answer about itself.
  ...each('pg_postmaster_start_time pg_conf_load_time', constant('NULL::TIMESTAMPTZ', 0)),
  txid_current: constant('NULL::BIGINT', 0),
  pg_tablespace_location: constant("''", 1),
  pg_get_userbyid: (context) => constant(quotedText(context.user), 1),
  pg_encoding_to_char: constant("'UTF8'", 1),
  pg_is_in_recovery: constant('false', 0),
  pg_relation_is_publishable: constant('false', 1),
  ...each(
    'pg_table_is_visible pg_type_is_visible pg_function_is_visible pg_collation_is_visible',
    constant('true', 1),
  ),
  // The catalog lists only what the user may read, and it does not know what the user may write.
  ...each(
    `has_table_privilege has_any_column_privilege has_schema_privilege has_database_privilege
    has_sequence_privilege has_type_privilege`,
    `(a, privilege) AS ${isReading()}, (a, b, privilege) AS ${isReading()}`,
  ),
  has_column_privilege: `(a, b, privilege) AS ${isReading()}, (a, b, c, privilege) AS ${isReading()}`,
  ...each(
    `obj_description col_description shobj_description pg_get_expr pg_get_indexdef pg_get_ruledef
    pg_get_constraintdef pg_get_partkeydef pg_get_serial_sequence pg_get_function_result
    pg_get_function_arguments pg_get_function_identity_arguments pg_get_functiondef
    pg_get_triggerdef pg_get_statisticsobjdef pg_get_statisticsobjdef_columns`,
    constant(NO_TEXT, 1, 2, 3),
  ),
  async pg_get_viewdef(context) {
    const pairs = (await context.relations()).flatMap(({ oid, definition }) =>
      definition === undefined ? [] : [[oid, definition] as const],
    );
    const text = `${lookUp(pairs, await relationOid(context))}::VARCHAR`;
    return `(name) AS ${text}, (name, is_pretty) AS ${text}`;
  },
  ...each(
    `pg_table_size pg_relation_size pg_total_relation_size pg_indexes_size pg_database_size
    pg_stat_get_numscans pg_stat_get_live_tuples`,
    constant('NULL::BIGINT', 1),
  ),
  format_type:
    () => `(type, modifier) AS regexp_replace(${lookUp(typeNames(), 'type::BIGINT')}, '^numeric',
    CASE WHEN modifier::INTEGER >= 4
      THEN 'numeric(' || ((modifier::INTEGER - 4) >> 16) || ',' || ((modifier::INTEGER - 4) & 65535) || ')'
      ELSE 'numeric' END)`,
  to_regtype: () =>
    `(name) AS coalesce(${lookUp(typeOids(), 'lower(name::VARCHAR)')}, try_cast(name AS INTEGER))`,
  regproc_oid: () => `(name) AS coalesce(${lookUp(oidsIn(pgProc, 'proname'), 'name')}, 0)`,
  to_regnamespace: `(name) AS ${lookUp(schemas, 'name::VARCHAR')}`,
  to_regclass: async (context) => `(name) AS ${await relationOid(context)}`,
  // The other direction, which is a cast in PostgreSQL.
  regtype_name: () => `(type) AS ${lookUp([[0, '-'], ...typeNames()], 'type::BIGINT')}`,
  regnamespace_name: `(id) AS ${lookUp(swapped(schemas), 'id::BIGINT')}`,
  async regclass_name(context) {
    const names = swapped(await relationOids(context));
    return `(name) AS ${lookUp(names, await relationOid(context))}::VARCHAR`;
  },
  array_lower: '(items, dimension) AS CASE WHEN len(items) > 0 AND dimension = 1 THEN 1 END',
  array_upper: '(items, dimension) AS CASE WHEN dimension = 1 THEN nullif(len(items), 0) END',
  _pg_expandarray: '(items) AS unnest(list_transform(items, lambda x, n: {x: x, n: n}))',
  quote_ident: () => `(name) AS ${quotedIdentifier('name')}`,
  quote_literal: `(text) AS ${quotedLiteral('text')}`,
  quote_nullable: `(text) AS coalesce(${quotedLiteral('text')}, 'NULL')`,
  parse_ident: `(path) AS list_transform(regexp_extract_all(path, '"(?:[^"]|"")*"|[^."\\s]+'),
    lambda part: CASE WHEN part[1] = '"' THEN replace(part[2:-2], '""', '"') ELSE lower(part) END)`,
};

export const systemFunctions: ReadonlyMap<string, Definition> = new Map(
  Object.entries(definitions),
);

/** An expression that quotes a name where either PostgreSQL or DuckDB needs it. */
export function quotedIdentifier(name: string): string {
  const keywords = rowsIn(pgKeywords).filter(({ catcode }) => catcode !== 'U');
  const words = new Set([...reservedWords, ...keywords.map(({ word }) => String(word))]);
  return `CASE WHEN regexp_full_match(${name}, '[a-z_][a-z0-9_]*')
    AND NOT contains(' ${[...words].join(' ')} ', ' ' || ${name} || ' ')
    THEN ${name} ELSE '"' || replace(${name}, '"', '""') || '"' END`;
}

export function quotedLiteral(value: string): string {
  const text = `(${value})::VARCHAR`;
  return `CASE WHEN contains(${text}, '\\') THEN 'E' ELSE '' END
    || '''' || replace(replace(${text}, '''', ''''''), '\\', '\\\\') || ''''`;
}

function settingOf({ settings }: CatalogContext): string {
  const pairs = allSettings().map(
    ({ name }) => [name.toLowerCase(), settingValue(settings, name)] as const,
  );
  return lookUp(pairs, 'lower(name)');
}

/** Of `name`, which may be an OID already. */
async function relationOid(context: CatalogContext): Promise<string> {
  const name = `regexp_replace(replace(name::VARCHAR, '"', ''), '^(public|pg_catalog)\\.', '')`;
  return `coalesce(${lookUp(await relationOids(context), name)}::BIGINT, try_cast(name AS BIGINT))`;
}

async function relationOids(context: CatalogContext): Promise<Pairs> {
  const all = [...systemTables().values(), ...(await context.relations())];
  return all.filter(({ oid }) => oid !== 0).map(({ name, oid }) => [name, oid]);
}

function oidsIn(reference: string, column: string): Pairs {
  return rowsIn(reference).map((row) => [String(row[column]), Number(row['oid'])]);
}

function swapped(pairs: Pairs): Pairs {
  return pairs.map(([first, second]) => [second, first]);
}

function each(names: string, definition: Definition): Record<string, Definition> {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, definition]));
}

/** A function that takes any of these numbers of arguments, and ignores them. */
function constant(value: string, ...counts: readonly number[]): string {
  return counts.map((count) => `(${['a', 'b', 'c'].slice(0, count).join()}) AS ${value}`).join();
}

/** The lists are JSON, since DuckDB is slow to parse and copy long ones. */
function lookUp(pairs: Pairs, key: string): string {
  if (pairs.length === 0) return 'NULL';
  const list = (side: 0 | 1): string => {
    const items = pairs.map((pair) => pair[side]);
    const type = typeof items[0] === 'number' ? 'INTEGER' : 'VARCHAR';
    return `from_json(${quotedText(JSON.stringify(items))}, '["${type}"]')`;
  };
  return `(${list(1)}[list_position(${list(0)}, ${key})])`;
}

function isReading(): string {
  return "regexp_matches(privilege, 'select|usage|connect', 'i')";
}
