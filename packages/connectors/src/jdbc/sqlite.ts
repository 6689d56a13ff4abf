import { statSync } from 'node:fs';
import type { DatabaseSync, SQLInputValue } from 'node:sqlite';
import { asBuffer, DataError, RetriableError, unprotected } from '@odradek/connect';
import {
  type Cell,
  type Column,
  type ColumnType,
  doubleQuoted,
  plainTypes,
} from '../sql/columns.ts';
import {
  codeOf,
  type Database,
  OWN_TABLE_COMMENT,
  type ResultColumn,
  type Table,
  type TableColumn,
  type TableName,
} from './database.ts';
import type { Kind } from './kinds.ts';
import type { SqlType } from './sql-type.ts';
import { onConflict, statementsOf } from './statements.ts';

/** Short, because the wait for a lock blocks the thread. */
const BUSY_MS = 1000;
/** SQLITE_TOOBIG, SQLITE_CONSTRAINT and SQLITE_MISMATCH. */
const refusals = [18, 19, 20];
const constraintsByCode: Readonly<Record<string, 'not null' | 'foreign key'>> = {
  787: 'foreign key',
  1299: 'not null',
};
/** SQLite keeps the text of the statement that has created a table. */
const OWN_MARK = `/* ${OWN_TABLE_COMMENT} */`;

/** A decimal is text, because NUMERIC keeps only 15 digits. */
const sqlTypes: Readonly<Record<Kind, string>> = {
  int8: 'INTEGER',
  int16: 'INTEGER',
  int32: 'INTEGER',
  int64: 'INTEGER',
  float32: 'REAL',
  float64: 'REAL',
  boolean: 'BOOLEAN',
  string: 'TEXT',
  bytes: 'BLOB',
  decimal: 'TEXT',
  date: 'DATE',
  time: 'TIME',
  timestamp: 'DATETIME',
  json: 'TEXT',
};

export async function openSqlite(path: string, access: 'read' | 'write'): Promise<Database> {
  unprotected(path);
  const file = await openFile(path, access);
  const inodeOf = () => statSync(path, { throwIfNoEntry: false })?.ino;
  const opened = inodeOf();
  // The connection would go on with the file that has lost its name.
  const demandSameFile = (): void => {
    if (inodeOf() !== opened)
      throw new RetriableError(`${path} was replaced or deleted, and is opened again`);
  };
  const texts = (sql: string, ...values: string[]) =>
    file
      .prepare(sql)
      .all(...values)
      .map((row) => Object.values(row).map(String));
  return {
    keepsAnyValue: true,
    quote: doubleQuoted,
    typeOf: (kind) => sqlTypes[kind],
    exactTypeOf: () => undefined,
    parseType,
    creation: (table, definitions) => `CREATE TABLE ${table} (${OWN_MARK} ${definitions})`,
    literal: (value) => String(file.prepare('SELECT quote(?)').get(parameterOf(value))?.[0]),
    // A time is text, or seconds or milliseconds since 1970.
    isPast: (column, delay) =>
      `coalesce(unixepoch(${column}, 'auto'), ${column} / 1000) < unixepoch() - (${delay})`,
    isRefusal: (error) => refusals.includes(Number(codeOf(error, 'errcode')) & 0xff),
    brokenConstraint: (error) => constraintsByCode[codeOf(error, 'errcode')],
    async run(sql) {
      demandSameFile();
      file.exec(sql);
    },
    async write(write) {
      let count = 0;
      for (const [sql, values] of statementsOf(write, doubleQuoted, onConflict(write)))
        count += Number(file.prepare(sql).run(...values.map(parameterOf)).changes);
      return count;
    },
    select(sql, rowsMax) {
      demandSameFile();
      return select(file, sql, rowsMax);
    },
    cascadesFrom: async (table) =>
      texts(
        `SELECT child.name FROM pragma_table_list child, pragma_foreign_key_list(child.name, child.schema)
         WHERE child.schema = ?1 AND "table" = ?2 COLLATE NOCASE AND on_delete NOT IN ('NO ACTION', 'RESTRICT')`,
        ...['main', ...table].slice(-2),
      ).map(String),
    describe: async (table) => describe(texts, table),
    tables: async () =>
      texts(
        "SELECT name, type FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*' ORDER BY 1",
      ).map(([name = '', type]) => ({ name: [name], isView: type === 'view' })),
    [Symbol.dispose]: () => file[Symbol.dispose](),
  };
}

async function* select(
  file: DatabaseSync,
  sql: string,
  rowsMax: number,
): ReturnType<Database['select']> {
  const statement = file.prepare(sql);
  let columns: readonly ResultColumn[] = [];
  let rows: Cell[][] = [];
  for (const row of statement.iterate()) {
    // An expression has no declared type.
    if (columns.length === 0)
      columns = statement.columns().map(({ name, type }, index) => ({
        name,
        optional: true,
        isLocalTime: typeof row[index] === 'string' && /^[\d-]+[ T][\d:.]+$/.test(row[index]),
        ...typeOf(type ?? typeof (row[index] ?? '')),
      }));
    if (
      rows.push(Object.values(row).map((value, index) => cellOf(value, columns[index]))) < rowsMax
    )
      continue;
    yield { columns, rows };
    rows = [];
  }
  if (rows.length > 0) yield { columns, rows };
}

function describe(
  texts: (sql: string, ...values: string[]) => string[][],
  table: TableName,
): Table | undefined {
  const [schema = '', name = ''] = ['main', ...table].slice(-2);
  const columns = texts(
    `SELECT name, type, hidden > 1, "notnull" AND dflt_value IS NULL AND NOT pk AND NOT hidden,
       upper(dflt_value) <> 'NULL', "notnull", pk FROM pragma_table_xinfo(?2, ?1)`,
    schema,
    name,
  ).map(
    ([name = '', typeName = '', isComputed, isRequired, hasDefault, notNull, pk]): TableColumn => ({
      name,
      typeName,
      type: parseType(typeName),
      generated: isComputed === '1' ? 'computed' : undefined,
      isPrimary: pk !== '0',
      allowsNull: notNull === '0',
      isRequired: isRequired === '1',
      hasDefault: hasDefault === '1',
    }),
  );
  const creation = texts('SELECT sql FROM sqlite_schema WHERE name = ? COLLATE NOCASE', name);
  return columns.length === 0 ? undefined : { isOwn: creation.join().includes(OWN_MARK), columns };
}

/** A type may have any name, and only says what the column is meant for. */
function parseType(declaration: string): SqlType {
  const name = declaration.toLowerCase();
  const time = { hasZone: false, secondDigits: undefined };
  if (/datetime|timestamp/.test(name)) return { kind: 'timestamp', ...time };
  if (name.includes('time')) return { kind: 'time', ...time };
  if (name.includes('date')) return { kind: 'date' };
  if (name === 'interval') return { kind: 'interval' };
  if (/^bool(ean)?$/.test(name)) return { kind: 'boolean' };
  if (/^jsonb?$/.test(name)) return { kind: 'json', roundsNumbers: false };
  if (/bytea|blob|binary/.test(name)) return { kind: 'bytes' };
  // Even a column of integers keeps a fraction.
  if (
    /^((tiny|small|medium|big)?int(eger)?|numeric|decimal|real|float|double|money|year)\b/.test(
      name,
    )
  )
    return { kind: 'decimal', scale: undefined };
  return { kind: 'text', isPadded: /^char(acter)?$/.test(name) };
}

/** A number would be bound as REAL, which a text column stores as `1.0`. */
function parameterOf(value: unknown): SQLInputValue {
  if (Number.isNaN(value)) throw new DataError('SQLite has no NaN, and would store null');
  if (typeof value === 'bigint' && BigInt.asIntN(64, value) !== value) return String(value);
  return typeof value === 'boolean' || Number.isSafeInteger(value)
    ? BigInt(Number(value))
    : (value as SQLInputValue);
}

function typeOf(declared: string): ColumnType {
  if (/bool/i.test(declared)) return plainTypes.boolean;
  if (/int/i.test(declared)) return plainTypes.int64;
  if (/real|floa|doub|number/i.test(declared)) return plainTypes.float64;
  return /blob|object/i.test(declared) ? plainTypes.bytes : plainTypes.string;
}

/** Any column may hold any type. Imports of CSV leave empty text for missing numbers. */
function cellOf(value: unknown, column: Column | undefined): Cell {
  const type = column?.schema.type;
  if (value === null || (value === '' && type !== 'string')) return null;
  if (value instanceof Uint8Array)
    return asBuffer(value).toString(type === 'bytes' ? 'hex' : 'utf8');
  return type === 'bytes' ? Buffer.from(String(value)).toString('hex') : String(value);
}

function openFile(path: string, access: 'read' | 'write'): Promise<DatabaseSync> {
  return import('node:sqlite')
    .then(
      (sqlite) =>
        new sqlite.DatabaseSync(path, {
          readOnly: access === 'read',
          timeout: BUSY_MS,
          readBigInts: true,
          returnArrays: true,
        }),
    )
    .catch((cause: Error) => {
      throw new Error(`${path}: ${cause.message}`, { cause });
    });
}
