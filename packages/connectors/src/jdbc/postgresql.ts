import { DataError, PermanentError, type Schema } from '@odradek/connect';
import type { FieldDef } from 'pg';
import { PostgresConnection } from '../postgresql/connection.ts';
import { arrayLiteral, textOf } from '../postgresql/literals.ts';
import { numericType } from '../postgresql/types.ts';
import { type ColumnType, doubleQuoted, plainTypes } from '../sql/columns.ts';
import type { Server } from '../sql/server.ts';
import { connectTimes } from '../sql/time.ts';
import {
  type ColumnChange,
  codeOf,
  type Database,
  FORMER_KEY_ADVICE,
  OWN_TABLE_COMMENT,
  type ResultColumn,
  type Table,
  type TableColumn,
  type TableName,
  type Write,
} from './database.ts';
import { type ExactKind, exactKindOf, type Kind, kindOf } from './kinds.ts';
import type { SqlType } from './sql-type.ts';
import { onConflict } from './statements.ts';

const sqlTypes: Readonly<Record<Kind, string>> = {
  int8: 'smallint',
  int16: 'smallint',
  int32: 'integer',
  int64: 'bigint',
  float32: 'real',
  float64: 'double precision',
  boolean: 'boolean',
  string: 'text',
  bytes: 'bytea',
  decimal: 'numeric',
  date: 'date',
  time: 'time',
  timestamp: 'timestamp',
  json: 'jsonb',
};

const exactTypes: Readonly<Partial<Record<ExactKind, string>>> = {
  instant: 'timestamptz',
  'zoned time': 'timetz',
  interval: 'interval',
  uuid: 'uuid',
  'json text': 'json',
  xml: 'xml',
  point: 'point',
};

/** By the names of `format_type`, and of the two tables above. */
const plainSqlTypes: ReadonlyMap<string, SqlType> = new Map<string, SqlType>([
  ['smallint', { kind: 'integer', bits: 16 }],
  ['integer', { kind: 'integer', bits: 32 }],
  ['bigint', { kind: 'integer', bits: 64 }],
  ['oid', { kind: 'integer', bits: 32 }],
  ['real', { kind: 'float', bits: 32 }],
  ['double precision', { kind: 'float', bits: 64 }],
  // In nearly all locales.
  ['money', { kind: 'money', scale: 2 }],
  ['text', { kind: 'text' }],
  ['bpchar', { kind: 'text', isPadded: true }],
  ['bytea', { kind: 'bytes' }],
  ['json', { kind: 'json', roundsNumbers: false }],
  ['jsonb', { kind: 'json', roundsNumbers: false }],
  ...(['boolean', 'date', 'interval', 'uuid', 'point', 'hstore'] as const).map(
    (kind) => [kind, { kind }] as const,
  ),
]);

const constraintsByCode: Readonly<Record<string, 'not null' | 'foreign key'>> = {
  23502: 'not null',
  23503: 'foreign key',
};
const OTHER_KEY = 'another row has the key ';
const NO_UNIQUE_INDEX = '42P10';
const MICRO_DIGITS = 6;
const NUMERIC_OID = 1700;
const TIMESTAMP_OID = 1114;
const BIT_LENGTH_UNKNOWN = 2 ** 31 - 1;
const typesByOid: Readonly<Record<number, ColumnType>> = {
  16: plainTypes.boolean,
  17: plainTypes.bytes,
  20: plainTypes.int64,
  21: plainTypes.int16,
  23: plainTypes.int32,
  700: plainTypes.float32,
  701: plainTypes.float64,
  1082: connectTimes.date,
  1083: connectTimes.time,
  1114: connectTimes.timestamp,
  1184: connectTimes.timestamp,
};

export async function openPostgres(
  server: Server,
  schema: string | null,
  signal: AbortSignal,
): Promise<Database> {
  const sql = await PostgresConnection.open(server, signal);
  if (schema !== null) await sql.query("SELECT set_config('search_path', $1, false)", [schema]);
  return {
    writesAtomically: true,
    hasCaseSensitiveColumns: true,
    quote: doubleQuoted,
    typeOf: (kind) => sqlTypes[kind],
    exactTypeOf,
    parseType,
    creation: (table, definitions) =>
      `CREATE TABLE ${table} (${definitions}); COMMENT ON TABLE ${table} IS '${OWN_TABLE_COMMENT}'`,
    alteration,
    literal: (value) => sql.client.escapeLiteral(textOf(value)),
    isPast: (column, delay) => `${column} < date_trunc('second', now()) - interval '${delay} s'`,
    // Equal keys, wrong values, constraints, values too large for an index, and triggers.
    isRefusal: (error) => /^(2[123]|54000|P0001)/.test(codeOf(error, 'code')),
    brokenConstraint: (error) => constraintsByCode[codeOf(error, 'code')],
    run: (text) => sql.query(text),
    write: (write) => writeRows(sql, write),
    async *select(text, rowsMax) {
      await sql.query('BEGIN READ ONLY');
      for await (const { fields, rows } of sql.cursor(text, rowsMax))
        yield { columns: fields.map(columnOf), rows };
      await sql.query('COMMIT');
    },
    describe: (table) => describe(sql, table),
    async hidesAllRows(table, mode) {
      const [[hides] = []] = await sql.query(
        `SELECT row_security_active(to_regclass($1)) AND (
           SELECT count(DISTINCT command) < 2 FROM pg_policy, unnest(ARRAY['r', $2]) command
           WHERE polrelid = to_regclass($1) AND polpermissive AND polcmd::text IN ('*', command)
           AND EXISTS (SELECT FROM unnest(polroles) id WHERE CASE id WHEN 0 THEN true ELSE pg_has_role(id, 'USAGE') END))`,
        [table.map(doubleQuoted).join('.'), mode === 'delete' ? 'd' : 'w'],
      );
      return hides === 't';
    },
    cascadesFrom: (table) => cascadesFrom(sql, table),
    async tables() {
      const rows = await sql.query<[string, string, string, string, string]>(
        `SELECT nspname, relname, relkind, pg_class.oid || '/' || relfilenode, pg_table_is_visible(pg_class.oid)
         FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
         WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND nspname NOT IN ('pg_catalog', 'information_schema')
         ORDER BY 1, 2`,
      );
      return rows.map(([schema, table, kind, identity, isVisible]) => ({
        name: [schema, table],
        isView: !/[rp]/.test(kind),
        needsSchema: isVisible !== 't',
        identity: /[rp]/.test(kind) ? identity : undefined,
      }));
    },
    [Symbol.dispose]: () => sql[Symbol.dispose](),
  };
}

async function writeRows(sql: PostgresConnection, write: Write): Promise<number> {
  const arrays = [...write.keys, ...write.others].map((_, index) =>
    arrayLiteral(write.rows.map((row) => row[index])),
  );
  const { rowCount } = await sql.client
    .query(statementOf(write), arrays)
    .catch((cause: unknown) => {
      if (String(cause).includes(OTHER_KEY))
        throw new DataError(
          'a row has another key that the type or collation of its column takes for the same, as in another case',
          { cause },
        );
      throw codeOf(cause, 'code') === NO_UNIQUE_INDEX ? lackOfKey(write, cause) : cause;
    });
  return rowCount ?? 0;
}

function lackOfKey({ table, keys }: Write, cause: unknown): PermanentError {
  const names = keys.map(({ name }) => name).join(', ');
  return new PermanentError(
    `the records have the key (${names}), which is not the primary key or a unique index of ${table.join('.')}. ${FORMER_KEY_ADVICE}. Otherwise make it one`,
    { cause },
  );
}

async function describe(sql: PostgresConnection, table: TableName): Promise<Table | undefined> {
  // Without lengths: a cast to varchar(3) would cut off what an assignment refuses.
  const rows = await sql.query<[string, string, string, string, ...string[]]>(
    `SELECT attrelid, obj_description(attrelid, 'pg_class') = '${OWN_TABLE_COMMENT}',
       attname, format_type(coalesce(nullif(typbasetype, 0), atttypid), -1),
       greatest(atttypmod, typtypmod), attidentity, coalesce(to_jsonb(a) ->> 'attgenerated', ''),
       attnotnull, atthasdef, typdefault IS NULL,
       EXISTS (SELECT FROM pg_collation c WHERE c.oid = attcollation AND to_jsonb(c) ->> 'collisdeterministic' = 'false'),
       EXISTS (SELECT FROM pg_constraint WHERE conrelid = attrelid AND contype = 'p' AND attnum = ANY (conkey))
     FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid
     WHERE attrelid = to_regclass($1) AND attnum > 0`,
    [table.map(doubleQuoted).join('.')],
  );
  const columns = rows.map(([, , name, typeName, modifier, ...facts]): TableColumn => {
    const [identity, computed, notNull, given, isPlain, isLoose, isPrimary] = facts;
    return {
      name,
      typeName,
      type: parseType(typeName, Number(modifier)),
      mergesText: isLoose === 't' || /\bcitext$/.test(typeName),
      generated: computed === '' ? (identity === 'a' ? 'identity' : undefined) : 'computed',
      isPrimary: isPrimary === 't',
      allowsNull: notNull !== 't',
      isRequired: notNull === 't' && given !== 't' && isPlain === 't' && identity === '',
      hasDefault: given === 't',
    };
  });
  return rows[0] && { id: rows[0][0], isOwn: rows[0][1] === 't', columns };
}

/** `modifier` is the catalog's form of a length or precision, and negative if there is none. */
export function parseType(name: string, modifier = -1): SqlType {
  if (name.endsWith('[]')) return { kind: 'array', item: parseType(name.slice(0, -2), modifier) };
  const given = modifier < 0 ? undefined : modifier;
  const time = /^time(stamp)?(?:(tz| with time zone)| without time zone)?$/.exec(name);
  if (time !== null) {
    const kind = time[1] === undefined ? 'time' : 'timestamp';
    return { kind, hasZone: time[2] !== undefined, secondDigits: given ?? MICRO_DIGITS };
  }
  if (name === 'numeric') {
    const scale = given && Number(numericType(given).schema.parameters?.['scale']);
    return { kind: 'decimal', scale };
  }
  if (name === 'character varying') return { kind: 'text', charsMax: given && given - 4 };
  if (name === 'bit varying') return { kind: 'bits', form: 'text', length: 0 };
  if (/^"?bit\b/.test(name))
    return { kind: 'bits', form: 'text', length: given ?? Number(/\d+/.exec(name) ?? 0) };
  return plainSqlTypes.get(name) ?? { kind: /\bcitext$/.test(name) ? 'text' : 'other' };
}

function alteration({ column, declaration, allowsNull, default: literal }: ColumnChange): string {
  const clauses = [
    'DROP DEFAULT',
    declaration !== undefined && `TYPE ${declaration}`,
    allowsNull && 'DROP NOT NULL',
    literal !== undefined && `SET DEFAULT ${literal}`,
  ];
  return clauses
    .flatMap((each) => (each ? `ALTER ${doubleQuoted(column.name)} ${each}` : []))
    .join();
}

function exactTypeOf(schema: Schema): string | undefined {
  const { items, parameters } = schema;
  if (items !== undefined && !['array', 'map'].includes(items.type))
    return `${exactTypeOf(items) ?? sqlTypes[kindOf(items)]}[]`;
  const kind = exactKindOf(schema);
  if (kind !== 'bits') return kind && exactTypes[kind];
  const length = Number(parameters?.['length']);
  return length < BIT_LENGTH_UNKNOWN ? `bit(${length})` : 'bit varying';
}

/** One array for each column, so that the statement is short for any number of rows. */
function statementOf(write: Write): string {
  const columns = [...write.keys, ...write.others];
  const table = write.table.map(doubleQuoted).join('.');
  const names = columns.map(({ name }) => doubleQuoted(name));
  const values = columns.map(({ typeName }, index) => `batch.${names[index]}::${typeName}`);
  const batch = `unnest(${columns.map((_, index) => `$${index + 1}::text[]`).join()}) AS batch (${names.join()})`;
  const pairs = names.map((name, index) => `${name} = ${values[index]}`);
  const match = pairs
    .splice(0, write.keys.length)
    .map((pair) => `target.${pair}`)
    .join(' AND ');
  if (write.mode === 'delete')
    return `DELETE FROM ${table} AS target USING ${batch} WHERE ${match}`;
  if (write.mode === 'update')
    return `UPDATE ${table} AS target SET ${pairs.join()} FROM ${batch} WHERE ${match}`;
  const identity = columns.some(({ generated }) => generated === 'identity')
    ? 'OVERRIDING SYSTEM VALUE'
    : '';
  return `INSERT INTO ${table} AS target (${names.join()}) ${identity} SELECT ${values.join()} FROM ${batch} ${onConflict(write)}${keyGuard(write)}`;
}

/** An expression cannot raise an error, so this one casts the message to a number. */
function keyGuard({ mode, keys, others }: Write): string {
  const loose = keys.filter(({ mergesText }) => mergesText).map(({ name }) => doubleQuoted(name));
  const updates = others.some(({ generated }) => generated === undefined);
  if (mode !== 'upsert' || !updates || loose.length === 0) return '';
  const isSame = loose.map((name) => `target.${name}::text COLLATE "C" = excluded.${name}::text`);
  return ` WHERE CASE WHEN ${isSame.join(' AND ')} THEN true ELSE ('${OTHER_KEY}' || target.${loose[0]})::int = 0 END`;
}

function columnOf({ name, dataTypeID: oid, dataTypeModifier: modifier }: FieldDef): ResultColumn {
  const isNumeric = oid === NUMERIC_OID && modifier >= 0;
  const type = isNumeric ? numericType(modifier) : typesByOid[oid];
  return {
    name,
    optional: true,
    isLocalTime: oid === TIMESTAMP_OID,
    isNumeric,
    ...(type ?? plainTypes.string),
  };
}

async function cascadesFrom(sql: PostgresConnection, table: TableName): Promise<string[]> {
  const rows = await sql.query<[string]>(
    `SELECT conrelid::regclass::text FROM pg_constraint
         WHERE confrelid = to_regclass($1) AND confdeltype IN ('c', 'n', 'd')`,
    [table.map(doubleQuoted).join('.')],
  );
  return rows.flat();
}
