import { DataError, Decimal, type Schema, schemas } from '@odradek/connect';
import type { FieldPacket } from 'mysql2';
import { backQuoted, isBinary, MysqlConnection } from '../mysql/connection.ts';
import { oldTypeCodes, typeCodes } from '../mysql/type-codes.ts';
import { shortestFloat } from '../mysql/types.ts';
import { type Column, type ColumnType, plainTypes } from '../sql/columns.ts';
import type { Server } from '../sql/server.ts';
import { connectTimes } from '../sql/time.ts';
import {
  type ColumnChange,
  codeOf,
  type Database,
  OWN_TABLE_COMMENT,
  type Table,
  type TableColumn,
  type TableName,
  type Write,
} from './database.ts';
import { type ExactKind, exactKindOf, type Kind } from './kinds.ts';
import type { SqlType } from './sql-type.ts';
import { statementsOf } from './statements.ts';

const UNSIGNED_FLAG = 32;
/** The decimals of a float that is not declared with a number of them. */
const ANY_DECIMALS = 31;
/** Marks the name of a float that is selected as a double. */
const WIDENED = 'float as double: ';
const BITS_MAX = 64;
const OUT_OF_RANGE = '1690';

const sqlTypes: Readonly<Record<Exclude<Kind, 'decimal'>, string>> = {
  int8: 'tinyint',
  int16: 'smallint',
  int32: 'int',
  int64: 'bigint',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'longtext CHARACTER SET utf8mb4',
  bytes: 'longblob',
  date: 'date',
  time: 'time(6)',
  timestamp: 'datetime(6)',
  json: 'json',
};

const exactTypes: Readonly<Partial<Record<ExactKind, string>>> = {
  instant: 'datetime(6)',
  uuid: 'char(36)',
  'json text': 'json',
  point: 'point',
  shape: 'geometry',
  year: 'year',
};

const plainSqlTypes: ReadonlyMap<string, SqlType> = new Map<string, SqlType>([
  ['tinyint', { kind: 'integer', bits: 8 }],
  // The sink's name for `tinyint(1)`.
  ['boolean', { kind: 'integer', bits: 8 }],
  ['smallint', { kind: 'integer', bits: 16 }],
  ['mediumint', { kind: 'integer', bits: 24 }],
  ['int', { kind: 'integer', bits: 32 }],
  ['bigint', { kind: 'integer', bits: 64 }],
  ['float', { kind: 'float', bits: 32 }],
  ['double', { kind: 'float', bits: 64 }],
  ['char', { kind: 'text', isPadded: true }],
  ['longtext', { kind: 'text', mayBeJson: true }],
  ['json', { kind: 'json', roundsNumbers: true }],
  ['date', { kind: 'date' }],
  ['year', { kind: 'year' }],
]);

const constraintsByNumber: Readonly<Record<string, 'not null' | 'foreign key'>> = {
  1364: 'not null',
  1451: 'foreign key',
  1452: 'foreign key',
};

const typesByCode: Readonly<Record<number, ColumnType>> = {
  [typeCodes.tinyint]: plainTypes.int16,
  [typeCodes.smallint]: plainTypes.int32,
  [typeCodes.mediumint]: plainTypes.int32,
  [typeCodes.year]: plainTypes.int32,
  [typeCodes.int]: plainTypes.int32,
  [typeCodes.bigint]: plainTypes.int64,
  [typeCodes.float]: plainTypes.float32,
  [typeCodes.double]: plainTypes.float64,
  [typeCodes.date]: connectTimes.date,
  [oldTypeCodes.time]: connectTimes.time,
  [oldTypeCodes.datetime]: connectTimes.timestamp,
  [oldTypeCodes.timestamp]: connectTimes.timestamp,
};

export async function openMysql(server: Server, signal: AbortSignal): Promise<Database> {
  const sql = await MysqlConnection.open(server, signal);
  // Otherwise a value that does not fit may be cut off with only a warning, and the id 0 is replaced.
  await sql.query("SET sql_mode = CONCAT(@@sql_mode, ',STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO')");
  const keyTypes = await keyTypesOf(sql);
  return {
    // A second unique column may pass from one row to another.
    needsEveryRow: true,
    truncatesUnseen: true,
    quote: backQuoted,
    typeOf: (kind, { isKey, scale }) =>
      kind === 'decimal' ? `decimal(65, ${scale})` : (isKey ? keyTypes : sqlTypes)[kind],
    exactTypeOf,
    parseType,
    creation: (table, definitions) =>
      `CREATE TABLE ${table} (${definitions}) COMMENT '${OWN_TABLE_COMMENT}'`,
    alteration,
    literal(value) {
      if (typeof value === 'string')
        return `(CONVERT(x'${Buffer.from(value).toString('hex')}' USING utf8mb4))`;
      return Buffer.isBuffer(value) ? `(x'${value.toString('hex')}')` : String(value);
    },
    isPast: (column, delay) => `${column} < NOW() - INTERVAL ${delay} SECOND`,
    // The numbers: a truncated value, a missing one, a wrong one, and a CHECK constraint.
    isRefusal: (error) =>
      /^(2[23]|45)/.test(codeOf(error, 'sqlState')) ||
      /^(1265|1364|1366|3819)$/.test(codeOf(error, 'errno')),
    brokenConstraint: (error) => constraintsByNumber[codeOf(error, 'errno')],
    run: (text) => sql.query(text),
    write: (write) => writeRows(sql, write),
    async exactColumns(from, alias) {
      const fields = await sql.fieldsOf(`SELECT * FROM ${from} AS ${alias} LIMIT 0`);
      return fields.map((field) => exactColumn(field, alias)).join();
    },
    async *select(text, rowsMax) {
      for await (const { fields, rows } of sql.cursor(text, rowsMax))
        yield {
          columns: fields.map((field) => ({
            name: field.name,
            optional: true,
            isLocalTime: field.columnType === oldTypeCodes.datetime,
            ...typeOf(field),
            ...narrowed(field),
          })),
          rows,
        };
    },
    describe: (table) => describe(sql, [server.database, ...table].slice(-2)),
    hasUniqueIndex: (table, columns) =>
      hasUniqueIndex(sql, [server.database, ...table].slice(-2), columns),
    async cascadesFrom(table) {
      const rows = await sql.query(
        `SELECT table_name FROM information_schema.referential_constraints
         WHERE unique_constraint_schema = ? AND referenced_table_name = ?
         AND delete_rule IN ('CASCADE', 'SET NULL')`,
        [server.database, ...table].slice(-2),
      );
      return rows.flat();
    },
    async tables() {
      const rows = await sql.query<[string, string, string, string]>(
        `SELECT table_schema, table_name, table_type, create_time FROM information_schema.tables
         WHERE table_schema = DATABASE() ORDER BY 2`,
      );
      return rows.map(([db, table, type, createdAt]) => ({
        name: [db, table],
        isView: type !== 'BASE TABLE',
        identity: type === 'BASE TABLE' ? createdAt : undefined,
      }));
    },
    [Symbol.dispose]: () => sql[Symbol.dispose](),
  };
}

/** Keys need a length, and must differ if their case or the spaces at their end do. */
async function keyTypesOf(sql: MysqlConnection): Promise<typeof sqlTypes> {
  // MariaDB's, MySQL's, and the one of old servers, which ignores those spaces.
  const [[collation] = []] = await sql.query(
    `SELECT collation_name FROM information_schema.collations
     WHERE collation_name IN ('utf8mb4_nopad_bin', 'utf8mb4_0900_bin', 'utf8mb4_bin')
     ORDER BY LENGTH(collation_name) DESC`,
  );
  const text = `varchar(255) COLLATE ${collation}`;
  return { ...sqlTypes, string: text, json: text, bytes: 'varbinary(1024)' };
}

async function writeRows(sql: MysqlConnection, write: Write): Promise<number> {
  let count = 0;
  for (const [text, values] of statementsOf(
    withStoredFloats(write),
    backQuoted,
    onDuplicateKey(write),
    keyParameter,
  )) {
    // As a number, 1 would equal the text keys '01' and '1a' too.
    const texts = values.map((value) =>
      typeof value === 'number' || typeof value === 'bigint' ? String(value) : value,
    );
    await sql.query(text, texts).catch((cause: unknown) => {
      if (codeOf(cause, 'errno') !== OUT_OF_RANGE || !/'exp\(/i.test(String(cause))) throw cause;
      throw new DataError(
        "a row with another key has the same value in a unique column, or a key that the collation of its column takes for the same. If the source's key has changed, change the table's",
        {
          cause,
        },
      );
    });
    if (write.isCounted === true) count += Number((await sql.query('SELECT ROW_COUNT()'))[0]);
  }
  return count;
}

/** Bits are compared as a number, and the server would read their bytes as its digits. */
function keyParameter({ type }: TableColumn): string {
  return type.kind === 'bits' ? 'CAST(CONV(HEX(?), 16, 10) AS UNSIGNED)' : '?';
}

/** A float is compared as a double, so the key 0.1 would not find the row that it has written. */
function withStoredFloats(write: Write): Write {
  const isFloat = write.keys.map(({ type }) => type.kind === 'float' && type.bits === 32);
  const findsRows = write.mode === 'delete' || write.mode === 'update';
  if (!findsRows || !isFloat.includes(true)) return write;
  const rows = write.rows.map((row) =>
    row.map((cell, at) => (isFloat[at] && cell !== null ? Math.fround(Number(cell)) : cell)),
  );
  return { ...write, rows };
}

/**
 * MySQL updates the row with which any unique index collides. If that has another key, the first
 * assignment fails with a number that is out of range, since an expression cannot raise an error.
 */
function onDuplicateKey({ mode, keys, others }: Write): string {
  if (mode !== 'upsert') return '';
  const names = keys.map(({ name }) => backQuoted(name));
  // Text is compared as bytes, since a collation may take 'x', 'X' and 'x ' for one key.
  const isSame = keys
    .map(({ name, type }) => {
      const exactly = type.kind === 'text' ? (text: string) => `CAST(${text} AS BINARY)` : String;
      return `${exactly(backQuoted(name))} <=> ${exactly(`VALUES(${backQuoted(name)})`)}`;
    })
    .join(' AND ');
  const changes = others.map(({ name }) => `${backQuoted(name)} = VALUES(${backQuoted(name)})`);
  const [first] = names;
  const guard = `${first} = IF(EXP(IF(${isSame}, 0, 710)), ${first}, ${first})`;
  return `ON DUPLICATE KEY UPDATE ${[guard, ...changes].join()}`;
}

async function describe(sql: MysqlConnection, table: TableName): Promise<Table | undefined> {
  const rows = await sql.query<[string, string, string, string, ...(string | null)[]]>(
    `SELECT column_name, data_type, column_type, extra, collation_name, is_nullable, column_default, column_key,
       (SELECT table_comment FROM information_schema.tables WHERE table_schema = ? AND table_name = ?)
     FROM information_schema.columns WHERE table_schema = ? AND table_name = ?`,
    [...table, ...table],
  );
  const columns = rows.map(
    ([name, typeName, whole, extra, collation, nullable, given, key]): TableColumn => ({
      name,
      typeName,
      type: parseType(whole),
      declaration: collation === null ? whole : `${whole} COLLATE ${collation}`,
      fillsNull: typeName === 'timestamp' && nullable === 'NO',
      generated: /(VIRTUAL|STORED) GENERATED/.test(extra) ? 'computed' : undefined,
      isPrimary: key === 'PRI',
      allowsNull: nullable !== 'NO',
      isRequired: nullable === 'NO' && given === null && !/GENERATED|auto_increment/.test(extra),
      // MariaDB has the word for none.
      hasDefault: given !== null && given !== 'NULL',
    }),
  );
  return rows[0] && { isOwn: rows[0].at(-1) === OWN_TABLE_COMMENT, columns };
}

export function parseType(declaration: string): SqlType {
  const [, name = '', first = 0, second = 0] =
    /^(\w+)(?:\((\d+)(?:, ?(\d+))?\))?/.exec(declaration) ?? [];
  const size = Number(first);
  switch (name) {
    case 'decimal':
      return { kind: 'decimal', scale: Number(second) };
    case 'varchar':
      return { kind: 'text', charsMax: size };
    case 'bit':
      return { kind: 'bits', form: 'bytes', length: size };
    case 'time':
      return { kind: 'time', hasZone: false, secondDigits: size, isDuration: true };
    case 'datetime':
    case 'timestamp':
      return { kind: 'timestamp', hasZone: name === 'timestamp', secondDigits: size };
  }
  if (/point|linestring|polygon|geom/.test(name)) return { kind: 'shape' };
  if (/blob|binary/.test(name)) return { kind: 'bytes' };
  return plainSqlTypes.get(name) ?? { kind: name.endsWith('text') ? 'text' : 'other' };
}

function alteration({ column, declaration, allowsNull, default: literal }: ColumnChange): string {
  const rest = `${allowsNull ? '' : 'NOT '}NULL${literal === undefined ? '' : ` DEFAULT ${literal}`}`;
  return `MODIFY ${backQuoted(column.name)} ${declaration ?? column.declaration} ${rest}`;
}

async function hasUniqueIndex(
  sql: MysqlConnection,
  table: TableName,
  columns: readonly string[],
): Promise<boolean> {
  const parts = await sql.query<[string, string | null]>(
    `SELECT index_name, column_name FROM information_schema.statistics
     WHERE table_schema = ? AND table_name = ? AND non_unique = 0`,
    table,
  );
  return Map.groupBy(parts, ([index]) => index)
    .values()
    .some((index) => index.every(([, column]) => columns.includes(String(column))));
}

function exactTypeOf(schema: Schema): string | undefined {
  const kind = exactKindOf(schema);
  if (kind !== 'bits') return kind && exactTypes[kind];
  const length = Number(schema.parameters?.['length']);
  return length <= BITS_MAX ? `bit(${length})` : undefined;
}

/** The server prints six digits of a float, but all of a double. */
function exactColumn({ name, columnType, decimals }: FieldPacket, alias: string): string {
  const column = `${alias}.${backQuoted(name)}`;
  if (columnType !== typeCodes.float || decimals < ANY_DECIMALS) return column;
  return `${column} + 0e0 AS ${backQuoted(WIDENED + name)}`;
}

function narrowed({ name }: FieldPacket): Partial<Column> {
  if (!name.startsWith(WIDENED)) return {};
  return { name: name.slice(WIDENED.length), schema: schemas.float32, parse: shortestFloat };
}

function typeOf(field: FieldPacket): ColumnType {
  const { columnType: code = 0, decimals } = field;
  const isUnsigned = (Number(field.flags) & UNSIGNED_FLAG) !== 0;
  if (code === typeCodes.decimal || (code === typeCodes.bigint && isUnsigned))
    return { schema: schemas.decimal(decimals), parse: Decimal.parse };
  if (code === typeCodes.int && isUnsigned) return plainTypes.int64;
  return typesByCode[code] ?? (isBinary(field) ? plainTypes.bytes : plainTypes.string);
}
