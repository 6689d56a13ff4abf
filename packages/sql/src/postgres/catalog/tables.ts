/**
 * The system tables, with the columns that clients ask for. Those of things that topics lack, such
 * as indexes, are empty. Spec: PostgreSQL's manual, "System Catalogs" and "The Information Schema".
 */
import { modifierOf, postgresTypeOf, postgresTypes } from '../values/types.ts';
import {
  type CatalogContext,
  DATABASE,
  DATABASE_OID,
  type Scope,
  schemaOids,
  type TopicColumn,
  USER_OID,
} from './context.ts';

export type Row = Readonly<Record<string, string | number | boolean | null>>;

export interface SystemTable {
  /** The names of the columns, by their type. What a row leaves out is 0, false, or else null. */
  readonly columns: {
    readonly BIGINT?: string;
    readonly INTEGER?: string;
    readonly VARCHAR?: string;
    readonly BOOLEAN?: string;
    readonly 'BIGINT[]'?: string;
    readonly 'VARCHAR[]'?: string;
  };
  readonly rows?: (context: CatalogContext, scope: Scope) => Promise<Row[]> | Row[];
  /** Whether its rows take samples of topics. */
  readonly listsColumns?: true;
}

const TABLESPACE_OID = 1663;
const UTF8 = 6;

const pgCatalog: Record<string, SystemTable> = {
  pg_namespace: {
    columns: { BIGINT: 'oid nspowner', VARCHAR: 'nspname', 'VARCHAR[]': 'nspacl' },
    rows: () =>
      Object.entries(schemaOids).map(([nspname, oid]) => ({ oid, nspname, nspowner: USER_OID })),
  },
  pg_class: {
    columns: {
      BIGINT:
        'oid relnamespace reltype reloftype relowner relam relfilenode reltablespace reltoastrelid',
      VARCHAR: 'relname relkind relpersistence relreplident relpartbound',
      INTEGER: 'relpages reltuples relchecks',
      BOOLEAN: `relhasindex relisshared relhasrules relhastriggers relhassubclass relrowsecurity
        relforcerowsecurity relispopulated relispartition`,
      'VARCHAR[]': 'relacl reloptions',
    },
    rows: async (context) =>
      (await context.topics()).map(({ oid, name }) => ({
        ...{ oid, relname: name, relnamespace: schemaOids.public, relowner: USER_OID },
        ...{ relkind: 'r', relpersistence: 'p', relreplident: 'd' },
        ...{ reltuples: -1, relispopulated: true },
      })),
  },
  pg_attribute: {
    columns: {
      BIGINT: 'attrelid atttypid attcollation',
      VARCHAR: 'attname attstorage attcompression attidentity attgenerated',
      INTEGER: 'attnum attlen atttypmod attndims attstattarget attinhcount',
      BOOLEAN: 'attnotnull atthasdef atthasmissing attisdropped attislocal',
      'VARCHAR[]': 'attacl attoptions attfdwoptions',
    },
    rows: async (context, scope) => (await context.columns(scope)).map(attributeRow),
    listsColumns: true,
  },
  pg_type: {
    columns: {
      BIGINT: 'oid typnamespace typowner typrelid typelem typarray typbasetype typcollation',
      VARCHAR: 'typname typtype typcategory typdelim typinput typreceive typdefault',
      INTEGER: 'typlen typtypmod typndims',
      BOOLEAN: 'typnotnull typisdefined',
      'VARCHAR[]': 'typacl',
    },
    rows: () =>
      postgresTypes.map(({ oid, name, size, isArray, arrayOid, itemOid, category }) => ({
        ...{ oid, typnamespace: schemaOids.pg_catalog, typowner: USER_OID, typlen: size },
        ...{ typtype: 'b', typdelim: ',', typtypmod: -1, typisdefined: true },
        typname: isArray ? `_${name}` : name,
        typcategory: isArray ? 'A' : category,
        typelem: itemOid,
        typarray: isArray ? 0 : arrayOid,
        typinput: isArray ? 'array_in' : `${name}in`,
        typreceive: isArray ? 'array_recv' : `${name}recv`,
      })),
  },
  pg_database: {
    columns: {
      BIGINT: 'oid datdba dattablespace',
      VARCHAR: 'datname datlocprovider datcollate datctype daticulocale',
      INTEGER: 'encoding datconnlimit',
      BOOLEAN: 'datistemplate datallowconn',
      'VARCHAR[]': 'datacl',
    },
    rows: () => [
      {
        ...{ oid: DATABASE_OID, datname: DATABASE, datdba: USER_OID, encoding: UTF8 },
        ...{ datlocprovider: 'c', datcollate: 'C', datctype: 'C', dattablespace: TABLESPACE_OID },
        ...{ datallowconn: true, datconnlimit: -1 },
      },
    ],
  },
  pg_tablespace: {
    columns: { BIGINT: 'oid spcowner', VARCHAR: 'spcname', 'VARCHAR[]': 'spcacl spcoptions' },
    rows: () => [{ oid: TABLESPACE_OID, spcname: 'pg_default', spcowner: USER_OID }],
  },
  pg_roles: {
    columns: {
      BIGINT: 'oid',
      VARCHAR: 'rolname rolvaliduntil',
      INTEGER: 'rolconnlimit',
      BOOLEAN:
        'rolsuper rolinherit rolcreaterole rolcreatedb rolcanlogin rolreplication rolbypassrls',
    },
    rows: ({ user }) => [
      { oid: USER_OID, rolname: user, rolinherit: true, rolcanlogin: true, rolconnlimit: -1 },
    ],
  },
  pg_user: {
    columns: { BIGINT: 'usesysid', VARCHAR: 'usename', BOOLEAN: 'usecreatedb usesuper userepl' },
    rows: ({ user }) => [{ usesysid: USER_OID, usename: user }],
  },
  pg_tables: {
    columns: {
      VARCHAR: 'schemaname tablename tableowner tablespace',
      BOOLEAN: 'hasindexes hasrules hastriggers rowsecurity',
    },
    rows: async (context) =>
      (await context.topics()).map(({ name }) => ({
        schemaname: 'public',
        tablename: name,
        tableowner: context.user,
      })),
  },
  pg_settings: { columns: { VARCHAR: 'name setting unit' }, rows: ({ settings }) => settings },
  pg_am: { columns: { BIGINT: 'oid', VARCHAR: 'amname amtype' } },
  pg_attrdef: { columns: { BIGINT: 'oid adrelid adnum', VARCHAR: 'adbin' } },
  pg_auth_members: { columns: { BIGINT: 'roleid member grantor', BOOLEAN: 'admin_option' } },
  pg_collation: { columns: { BIGINT: 'oid collnamespace', VARCHAR: 'collname' } },
  pg_constraint: {
    columns: {
      BIGINT: 'oid connamespace conrelid contypid conindid conparentid confrelid',
      VARCHAR: 'conname contype confupdtype confdeltype confmatchtype conbin',
      BOOLEAN: 'condeferrable condeferred convalidated',
      'BIGINT[]': 'conkey confkey',
    },
  },
  pg_depend: {
    columns: {
      BIGINT: 'classid objid objsubid refclassid refobjid refobjsubid',
      VARCHAR: 'deptype',
    },
  },
  pg_description: { columns: { BIGINT: 'objoid classoid objsubid', VARCHAR: 'description' } },
  pg_enum: { columns: { BIGINT: 'oid enumtypid enumsortorder', VARCHAR: 'enumlabel' } },
  pg_extension: { columns: { BIGINT: 'oid extnamespace', VARCHAR: 'extname extversion' } },
  pg_index: {
    columns: {
      BIGINT: 'indexrelid indrelid indnatts indnkeyatts',
      VARCHAR: 'indexprs indpred',
      BOOLEAN:
        'indisunique indisprimary indisclustered indisvalid indisreplident indnullsnotdistinct',
      'BIGINT[]': 'indkey indoption indclass',
    },
  },
  pg_indexes: { columns: { VARCHAR: 'schemaname tablename indexname tablespace indexdef' } },
  pg_inherits: { columns: { BIGINT: 'inhrelid inhparent inhseqno', BOOLEAN: 'inhdetachpending' } },
  pg_matviews: { columns: { VARCHAR: 'schemaname matviewname matviewowner definition' } },
  pg_opclass: { columns: { BIGINT: 'oid', VARCHAR: 'opcname', BOOLEAN: 'opcdefault' } },
  pg_policy: {
    columns: {
      BIGINT: 'oid polrelid',
      VARCHAR: 'polname polcmd polqual polwithcheck',
      BOOLEAN: 'polpermissive',
      'BIGINT[]': 'polroles',
    },
  },
  pg_proc: {
    columns: {
      BIGINT: 'oid pronamespace proowner prorettype',
      VARCHAR: 'proname prokind',
      'BIGINT[]': 'proargtypes proallargtypes',
      'VARCHAR[]': 'proargmodes proargnames',
    },
  },
  pg_publication: { columns: { BIGINT: 'oid', VARCHAR: 'pubname', BOOLEAN: 'puballtables' } },
  pg_publication_namespace: { columns: { BIGINT: 'oid pnpubid pnnspid' } },
  pg_publication_rel: {
    columns: { BIGINT: 'oid prpubid prrelid', VARCHAR: 'prqual', 'BIGINT[]': 'prattrs' },
  },
  pg_range: { columns: { BIGINT: 'rngtypid rngsubtype rngmultitypid' } },
  pg_sequence: {
    columns: {
      BIGINT: 'seqrelid seqtypid seqstart seqincrement seqmax seqmin seqcache',
      BOOLEAN: 'seqcycle',
    },
  },
  pg_statistic_ext: {
    columns: {
      BIGINT: 'oid stxrelid stxnamespace stxstattarget',
      VARCHAR: 'stxname',
      'VARCHAR[]': 'stxkind',
    },
  },
  pg_views: { columns: { VARCHAR: 'schemaname viewname viewowner definition' } },
};

const TABLE_PATH = 'table_catalog table_schema table_name';
const CONSTRAINT_PATH = 'constraint_catalog constraint_schema constraint_name';
const inPublic = { table_catalog: DATABASE, table_schema: 'public' };

const informationSchema: Record<string, SystemTable> = {
  schemata: {
    columns: { VARCHAR: 'catalog_name schema_name schema_owner' },
    rows: ({ user }) =>
      Object.keys(schemaOids).map((name) => ({
        catalog_name: DATABASE,
        schema_name: name,
        schema_owner: user,
      })),
  },
  tables: {
    columns: { VARCHAR: `${TABLE_PATH} table_type is_insertable_into` },
    rows: async (context) =>
      (await context.topics()).map(({ name }) => ({
        ...inPublic,
        ...{ table_name: name, table_type: 'BASE TABLE', is_insertable_into: 'NO' },
      })),
  },
  columns: {
    columns: {
      VARCHAR: `${TABLE_PATH} column_name column_default is_nullable data_type udt_schema udt_name
        collation_name is_identity is_generated is_updatable`,
      INTEGER: `ordinal_position character_maximum_length numeric_precision numeric_scale
        datetime_precision`,
    },
    rows: async (context, scope) => (await context.columns(scope)).map(columnRow),
    listsColumns: true,
  },
  views: { columns: { VARCHAR: `${TABLE_PATH} view_definition` } },
  routines: { columns: { VARCHAR: 'routine_catalog routine_schema routine_name routine_type' } },
  table_constraints: { columns: { VARCHAR: `${CONSTRAINT_PATH} ${TABLE_PATH} constraint_type` } },
  key_column_usage: {
    columns: {
      VARCHAR: `${CONSTRAINT_PATH} ${TABLE_PATH} column_name`,
      INTEGER: 'ordinal_position',
    },
  },
  constraint_column_usage: { columns: { VARCHAR: `${TABLE_PATH} column_name ${CONSTRAINT_PATH}` } },
  referential_constraints: {
    columns: {
      VARCHAR: `${CONSTRAINT_PATH} unique_constraint_schema unique_constraint_name update_rule delete_rule`,
    },
  },
};

/** By schema and name. */
export const systemTables: ReadonlyMap<string, ReadonlyMap<string, SystemTable>> = new Map([
  ['pg_catalog', new Map(Object.entries(pgCatalog))],
  ['information_schema', new Map(Object.entries(informationSchema))],
]);

/** DuckDB's own schemas cannot be changed, so the views have names of one part that no topic can have. */
export function viewName(schema: string, name: string, scope: Scope): string {
  return `${schema} ${name} ${scope}`;
}

/** Takes what `viewName` gives, or a name in `pg_catalog`, which needs no schema. */
export function viewNamed(view: string): { table: SystemTable; scope: Scope } | undefined {
  const [first = '', name, scope] = view.toLowerCase().split(' ');
  const table =
    name === undefined
      ? systemTables.get('pg_catalog')?.get(first)
      : systemTables.get(first)?.get(name);
  return table && { table, scope: scope === 'named' ? scope : 'all' };
}

function attributeRow({ topic, name, type, position }: TopicColumn): Row {
  const { oid, size, isArray } = postgresTypeOf(type);
  return {
    ...{ attrelid: topic.oid, attname: name, attnum: position, attndims: Number(isArray) },
    ...{ atttypid: oid, attlen: size, atttypmod: modifierOf(type), attstorage: 'p' },
    ...{ attcompression: '', attidentity: '', attgenerated: '' },
    ...{ attstattarget: -1, attislocal: true },
  };
}

function columnRow({ topic, name, type, position }: TopicColumn): Row {
  const postgres = postgresTypeOf(type);
  return {
    ...{ ...inPublic, table_name: topic.name, column_name: name, ordinal_position: position },
    ...{ is_nullable: 'YES', is_identity: 'NO', is_generated: 'NEVER', is_updatable: 'NO' },
    data_type: postgres.isArray ? 'ARRAY' : postgres.sqlName,
    udt_schema: 'pg_catalog',
    udt_name: postgres.isArray ? `_${postgres.name}` : postgres.name,
    character_maximum_length: null,
    numeric_precision: type.kind === 'decimal' ? type.precision : null,
    numeric_scale: type.kind === 'decimal' ? type.scale : null,
    datetime_precision: postgres.name.startsWith('time') && !postgres.isArray ? 6 : null,
  };
}
