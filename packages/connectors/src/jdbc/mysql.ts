import { Decimal, schemas } from '@odradek/connect';
import type { FieldPacket } from 'mysql2';
import { backQuoted, isBinary, MysqlConnection } from '../mysql/connection.ts';
import { oldTypeCodes, typeCodes } from '../mysql/type-codes.ts';
import { type ColumnType, plainTypes } from '../sql/columns.ts';
import type { Server } from '../sql/server.ts';
import { connectTimes } from '../sql/time.ts';
import { codeOf, type Database } from './database.ts';
import { statementsOf } from './statements.ts';
import type { Kind } from './values.ts';

const UNSIGNED_FLAG = 32;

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

/** Keys need a length, and must differ if their case does. */
const keyTypes = {
  ...sqlTypes,
  string: 'varchar(255) COLLATE utf8mb4_bin',
  bytes: 'varbinary(1024)',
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
  // Otherwise a value that does not fit may be cut off with only a warning.
  await sql.query("SET sql_mode = CONCAT(@@sql_mode, ',STRICT_ALL_TABLES')");
  return {
    quote: backQuoted,
    typeOf: (kind, { isKey, scale }) =>
      kind === 'decimal' ? `decimal(65, ${scale})` : (isKey ? keyTypes : sqlTypes)[kind],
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
    run: (text) => sql.query(text),
    async write(write) {
      const changes = (write.others.length > 0 ? write.others : write.keys).map(
        ({ name }) => `${backQuoted(name)} = VALUES(${backQuoted(name)})`,
      );
      const upsert = write.mode === 'upsert' ? `ON DUPLICATE KEY UPDATE ${changes.join()}` : '';
      for (const [text, values] of statementsOf(write, backQuoted, upsert)) {
        // As a number, 1 would equal the text keys '01' and '1a' too.
        await sql.query(
          text,
          values.map((value) =>
            typeof value === 'number' || typeof value === 'bigint' ? String(value) : value,
          ),
        );
      }
    },
    async *select(text, rowsMax) {
      for await (const { fields, rows } of sql.cursor(text, rowsMax))
        yield {
          columns: fields.map((field) => ({ name: field.name, optional: true, ...typeOf(field) })),
          rows,
        };
    },
    async columnsOf(table) {
      const rows = await sql.query<[string, string]>(
        `SELECT column_name, data_type FROM information_schema.columns
         WHERE table_schema = ? AND table_name = ?`,
        [server.database, ...table].slice(-2),
      );
      return rows.map(([name, type]) => ({ name, type }));
    },
    tables: () =>
      sql.query<[string, string]>(
        `SELECT table_schema, table_name FROM information_schema.tables
       WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE' ORDER BY 2`,
      ),
    [Symbol.dispose]: () => sql[Symbol.dispose](),
  };
}

function typeOf(field: FieldPacket): ColumnType {
  const { columnType: code = 0, decimals } = field;
  const isUnsigned = (Number(field.flags) & UNSIGNED_FLAG) !== 0;
  if (code === typeCodes.decimal || (code === typeCodes.bigint && isUnsigned))
    return { schema: schemas.decimal(decimals), parse: Decimal.parse };
  if (code === typeCodes.int && isUnsigned) return plainTypes.int64;
  return typesByCode[code] ?? (isBinary(field) ? plainTypes.bytes : plainTypes.string);
}
