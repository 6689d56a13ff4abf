/** MySQL's types as Debezium maps them. */
import { asInt64, Decimal, schemas } from '@odradek/connect';
import { sourceSchema } from '../capture/envelope.ts';
import { TableEvents } from '../capture/table-events.ts';
import {
  binaryType,
  dateType,
  decimalType,
  enumType,
  pointType,
  semantic,
  timestampType,
  timeType,
  zonedTimestampType,
} from '../capture/types.ts';
import { type ColumnType, exactDecimal, plainTypes } from '../sql/columns.ts';
import { isZeroDate } from '../sql/time.ts';
import type { MysqlConfig } from './settings.ts';
import type { MysqlColumn, MysqlTable } from './type-codes.ts';

const { string, int32, int64, optional } = schemas;
export const source = sourceSchema('mysql', {
  table: optional(string),
  server_id: int64,
  gtid: optional(string),
  file: string,
  pos: int64,
  row: int32,
  thread: optional(int64),
  query: optional(string),
});

const geometry = semantic(
  'data.geometry.Geometry',
  'struct',
  shapeOf,
  schemas.struct({ wkb: schemas.bytes, srid: optional(int32) }),
);

const point = pointType((text) => {
  const { wkb, srid } = shapeOf(text);
  return { x: wkb.readDoubleLE(5), y: wkb.readDoubleLE(13), wkb, srid };
});

const wrappingInt64: ColumnType = {
  schema: int64,
  parse: (text) => asInt64(BigInt.asIntN(64, BigInt(text))),
};

const unsignedAsInt64: ColumnType = {
  ...wrappingInt64,
  // The length spares most values a second parse. It does not decide alone, because ZEROFILL pads.
  lossIn: (text) =>
    text.length >= 19 && BigInt(text) >= 2n ** 63n
      ? 'values from 2^63 on, which are negative in events. To keep them, set bigint.unsigned.handling.mode=precise and take a snapshot'
      : undefined,
};

export function eventsOf(
  { db, table, columns, key }: MysqlTable,
  config: MysqlConfig,
): TableEvents {
  const typed = columns.map((column) =>
    column.isHidden
      ? undefined
      : {
          name: column.name,
          optional: column.optional,
          default: column.default,
          length: column.length,
          ...typeOf(column, config),
        },
  );
  return new TableEvents({ name: `${db}.${table}`, columns: typed, key }, config, source);
}

function typeOf(column: MysqlColumn, config: MysqlConfig): ColumnType {
  const { isUnsigned, size, scale, labels } = column;
  switch (column.type) {
    case 'tinyint':
      return plainTypes.int16;
    case 'smallint':
      return isUnsigned ? plainTypes.int32 : plainTypes.int16;
    case 'mediumint':
      return plainTypes.int32;
    case 'int':
      return isUnsigned ? plainTypes.int64 : plainTypes.int32;
    case 'bigint':
      if (!isUnsigned) return wrappingInt64;
      return config['bigint.unsigned.handling.mode'] === 'precise'
        ? { schema: schemas.decimal(0), parse: Decimal.parse }
        : unsignedAsInt64;
    case 'float':
      return { schema: schemas.float32, parse: shortestFloat };
    case 'double':
      return plainTypes.float64;
    case 'decimal':
      return decimalType(config, exactDecimal(size, scale));
    case 'year':
      return semantic('time.Year', 'int32', Number);
    case 'date':
      return withZeroDates(dateType(config), column);
    case 'datetime':
      return withZeroDates(timestampType(config, scale), column);
    case 'timestamp':
      return withZeroDates(zonedTimestampType(scale), column);
    // Up to 838 hours, which would not fit in 32 bits of milliseconds.
    case 'time':
      return timeType(config, 6);
    case 'bit':
      if (size === 1) return plainTypes.boolean;
      return semantic('data.Bits', 'bytes', (text) => Buffer.from(text, 'hex').reverse(), {
        parameters: { length: String(size) },
      });
    case 'json':
      return semantic('data.Json', 'string');
    case 'enum':
      return enumType(labels);
    case 'set':
      return enumType(labels, 'data.EnumSet');
    case 'geometry':
      return column.isPoint ? point : geometry;
    default:
      return column.charset === 'binary' ? binaryType(config) : plainTypes.string;
  }
}

function shapeOf(text: string): { wkb: Buffer; srid: number | null } {
  const bytes = Buffer.from(text, 'hex');
  return { wkb: bytes.subarray(4), srid: bytes.readUInt32LE() || null };
}

function withZeroDates({ schema, parse }: ColumnType, column: MysqlColumn): ColumnType {
  const zero = column.optional ? null : parse('1970-01-01');
  return { schema, parse: (text) => (isZeroDate(text) ? zero : parse(text)) };
}

/** 0.1 rather than 0.10000000149011612. */
export function shortestFloat(text: string): number {
  const exact = Math.fround(Number(text));
  return (
    [6, 7, 8, 9]
      .map((digits) => Number(exact.toPrecision(digits)))
      .find((short) => Math.fround(short) === exact) ?? exact
  );
}
