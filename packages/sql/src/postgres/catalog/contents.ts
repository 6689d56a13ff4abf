/**
 * The rows of the system tables. Those of things that topics lack, such as indexes, are empty.
 * Spec: PostgreSQL's manual, "System Catalogs" and "The Information Schema".
 */
import { DATABASE } from '../../model/names.ts';
import { pgProc } from '../reference/functions.ts';
import { pgKeywords } from '../reference/keywords.ts';
import { type Row, rowsIn } from '../reference/rows.ts';
import { pgAm, pgCollation, pgLanguage, pgRange, pgType } from '../reference/types.ts';
import { allSettings, settingValue } from '../settings.ts';
import { modifierOf, postgresTypeOf } from '../values/types.ts';
import {
  type CatalogContext,
  DATABASE_OID,
  type NumberedRelation,
  type RelationColumn,
  type Scope,
  schemaOids,
  USER_OID,
} from './context.ts';
import { KEYWORDS, type SystemTable, systemTable } from './tables.ts';

type Rows = (context: CatalogContext, scope: Scope) => Promise<Row[]> | Row[];

const TABLESPACE_OID = 1663;
const HEAP_OID = 2;
const DEFAULT_COLLATION_OID = 100;
const UTF8 = 6;
const relationKinds = { table: 'r', view: 'v', 'materialized view': 'm' } as const;
const keywordKinds: Row = {
  U: 'unreserved',
  C: 'unreserved (cannot be function or type name)',
  T: 'reserved (can be function or type name)',
  R: 'reserved',
};
/** In bits. */
const precisions: Row = { int2: 16, int4: 32, int8: 64, float4: 24, float8: 53 };
const inPublic = { table_catalog: DATABASE, table_schema: 'public' };

const tableStatistics = ofRelations(['table', 'materialized view'], ({ oid, name }) => ({
  relid: oid,
  schemaname: 'public',
  relname: name,
}));

const pgCatalog: Readonly<Record<string, Rows>> = {
  pg_am: () => rowsIn(pgAm),
  pg_collation: () => rowsIn(pgCollation),
  pg_language: () => rowsIn(pgLanguage),
  pg_proc: () => rowsIn(pgProc),
  pg_range: () => rowsIn(pgRange),
  pg_type: () => rowsIn(pgType),
  [KEYWORDS]: () =>
    rowsIn(pgKeywords).map((row) => ({
      ...row,
      catdesc: keywordKinds[String(row['catcode'])] ?? null,
      baredesc: row['barelabel'] === true ? 'can be bare label' : 'requires AS',
    })),
  pg_namespace: () =>
    Object.entries(schemaOids).map(([nspname, oid]) => ({ oid, nspname, nspowner: USER_OID })),
  pg_class: ofRelations(['table', 'view', 'materialized view'], ({ oid, name, kind }) => ({
    ...{ oid, relname: name, relnamespace: schemaOids.public, relowner: USER_OID },
    ...{ relkind: relationKinds[kind], relpersistence: 'p', reltuples: -1, relispopulated: true },
    ...{ relreplident: kind === 'view' ? 'n' : 'd', relam: kind === 'view' ? 0 : HEAP_OID },
    ...{ relhasrules: kind !== 'table', relnatts: null },
  })),
  pg_attribute: async (context, scope) => (await context.columns(scope)).map(attributeRow),
  pg_tables: ofRelations(['table'], ({ name }, { user }) => ({
    schemaname: 'public',
    tablename: name,
    tableowner: user,
  })),
  pg_views: ofRelations(['view'], ({ name, definition = null }, { user }) => ({
    ...{ schemaname: 'public', viewname: name, viewowner: user, definition },
  })),
  pg_matviews: ofRelations(['materialized view'], ({ name, definition = null }, { user }) => ({
    ...{ schemaname: 'public', matviewname: name, matviewowner: user },
    ...{ ispopulated: true, definition },
  })),
  // A view has one rule, and that rule depends on what the view reads. It has the view's OID here.
  pg_rewrite: ofRelations(['view', 'materialized view'], ({ oid }) => ({
    ...{ oid, rulename: '_RETURN', ev_class: oid },
    ...{ ev_type: '1', ev_enabled: 'O', is_instead: true },
  })),
  pg_depend: dependencyRows,
  pg_stat_all_tables: tableStatistics,
  pg_stat_user_tables: tableStatistics,
  pg_statio_all_tables: tableStatistics,
  pg_statio_user_tables: tableStatistics,
  pg_database: () => [
    {
      ...{ oid: DATABASE_OID, datname: DATABASE, datdba: USER_OID, encoding: UTF8 },
      ...{ datlocprovider: 'c', datcollate: 'C', datctype: 'C', dattablespace: TABLESPACE_OID },
      ...{ datallowconn: true, datconnlimit: -1 },
    },
  ],
  pg_tablespace: () => [{ oid: TABLESPACE_OID, spcname: 'pg_default', spcowner: USER_OID }],
  pg_roles: ({ user }) => [
    { oid: USER_OID, rolname: user, rolinherit: true, rolcanlogin: true, rolconnlimit: -1 },
  ],
  pg_user: ({ user }) => [{ usesysid: USER_OID, usename: user }],
  pg_settings: ({ settings }) =>
    allSettings().map(({ name, facts }) => ({
      ...facts,
      name,
      setting: settings.get(name) ?? facts?.['setting'] ?? settingValue(settings, name),
      source: settings.has(name) ? 'session' : 'default',
    })),
};

const informationSchema: Readonly<Record<string, Rows>> = {
  information_schema_catalog_name: () => [{ catalog_name: DATABASE }],
  schemata: ({ user }) =>
    Object.keys(schemaOids).map((name) => ({
      catalog_name: DATABASE,
      schema_name: name,
      schema_owner: user,
    })),
  tables: async (context) =>
    (await context.relations())
      .filter((relation) => context.isInInformationSchema(relation))
      .map(({ name, kind }) => ({
        ...{ ...inPublic, table_name: name, table_type: kind === 'view' ? 'VIEW' : 'BASE TABLE' },
        ...{ is_insertable_into: kind === 'table' ? 'YES' : 'NO', is_typed: 'NO' },
      })),
  views: ofRelations(['view'], ({ name, definition = null }) => ({
    ...{ ...inPublic, table_name: name, view_definition: definition },
    ...{ check_option: 'NONE', is_updatable: 'NO', is_insertable_into: 'NO' },
  })),
  columns: async (context, scope) =>
    (await context.columns(scope))
      .filter(({ relation }) => context.isInInformationSchema(relation))
      .map(columnRow),
};

export async function rowsOf(
  { schema, name }: SystemTable,
  context: CatalogContext,
  scope: Scope,
): Promise<Row[]> {
  return (
    (await (schema === 'pg_catalog' ? pgCatalog : informationSchema)[name]?.(context, scope)) ?? []
  );
}

function ofRelations(
  kinds: readonly NumberedRelation['kind'][],
  rowOf: (relation: NumberedRelation, context: CatalogContext) => Row,
): Rows {
  return async (context) =>
    (await context.relations())
      .filter(({ kind }) => kinds.includes(kind))
      .map((relation) => rowOf(relation, context));
}

async function dependencyRows(context: CatalogContext): Promise<Row[]> {
  const relations = await context.relations();
  const oids = new Map(relations.map(({ name, oid }) => [name, oid]));
  const oidOf = (table: string): number => systemTable('pg_catalog', table)?.oid ?? 0;
  const classes = { classid: oidOf('pg_rewrite'), refclassid: oidOf('pg_class') };
  return relations
    .filter(({ kind }) => kind !== 'table')
    .flatMap(({ oid, inputs = [] }) => [
      { ...classes, objid: oid, refobjid: oid, deptype: 'i' },
      ...inputs
        .flatMap((input) => oids.get(input) ?? [])
        .map((refobjid) => ({ ...classes, objid: oid, refobjid, deptype: 'n' })),
    ]);
}

function attributeRow({ relation, name, type, position }: RelationColumn): Row {
  const { oid, size, isArray, category } = postgresTypeOf(type);
  return {
    ...{ attrelid: relation.oid, attname: name, attnum: position, attndims: Number(isArray) },
    ...{ atttypid: oid, attlen: size, atttypmod: modifierOf(type), attstorage: 'p' },
    ...{ attcompression: '', attidentity: '', attgenerated: '' },
    ...{ attstattarget: -1, attislocal: true },
    attcollation: category === 'S' ? DEFAULT_COLLATION_OID : 0,
  };
}

function columnRow({ relation, name, type, position }: RelationColumn): Row {
  const postgres = postgresTypeOf(type);
  const udtName = postgres.isArray ? `_${postgres.name}` : postgres.name;
  const bits = precisions[udtName] ?? null;
  const digits = /^(time|interval)/.test(udtName) ? 6 : null;
  return {
    ...{ ...inPublic, table_name: relation.name, column_name: name, ordinal_position: position },
    ...{ is_nullable: 'YES', is_identity: 'NO', is_generated: 'NEVER', is_updatable: 'NO' },
    data_type: postgres.isArray ? 'ARRAY' : postgres.sqlName,
    ...{ udt_catalog: DATABASE, udt_schema: 'pg_catalog', udt_name: udtName },
    numeric_precision: type.kind === 'decimal' ? type.precision : bits,
    numeric_precision_radix: udtName === 'numeric' ? 10 : bits && 2,
    numeric_scale: type.kind === 'decimal' ? type.scale : /^int\d/.test(udtName) ? 0 : null,
    datetime_precision: udtName === 'date' ? 0 : digits,
  };
}
