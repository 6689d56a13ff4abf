/** From Connect's values to the parameters of statements. */
import {
  asBuffer,
  DataError,
  Decimal,
  isNull,
  isStruct,
  type Schema,
  type SchemaType,
  schemas,
  toJsonText,
} from '@odradek/connect';
import { isoText } from '../sql/time.ts';

export type Kind =
  | Exclude<SchemaType, 'array' | 'map' | 'struct'>
  | 'decimal'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'json';

const VARIABLE_SCALE = 'io.debezium.data.VariableScaleDecimal';
const ZONED = 'io.debezium.time.ZonedTimestamp';
/** Beyond the range of `Date`, a time stands for infinity. */
const MICROS_MAX = 8_640_000_000_000_000_000n;

/** With the microseconds in one unit. */
const times = new Map<string | undefined, readonly [Kind, bigint]>([
  [schemas.date.name, ['date', 1000n]],
  [schemas.time.name, ['time', 1000n]],
  [schemas.timestamp.name, ['timestamp', 1000n]],
  ['io.debezium.time.Date', ['date', 86_400_000_000n]],
  ['io.debezium.time.Time', ['time', 1000n]],
  ['io.debezium.time.MicroTime', ['time', 1n]],
  ['io.debezium.time.Timestamp', ['timestamp', 1000n]],
  ['io.debezium.time.MicroTimestamp', ['timestamp', 1n]],
]);

export function kindOf({ type, name }: Schema): Kind {
  if (name === schemas.decimal(0).name || name === VARIABLE_SCALE) return 'decimal';
  if (type === 'array' || type === 'map' || type === 'struct') return 'json';
  return times.get(name)?.[0] ?? type;
}

/** The result is null, a boolean, a number, text, bytes, or a list of these for an array column. */
export function binderOf(
  schema: Schema | undefined,
  columnType: string,
): (value: unknown) => unknown {
  const [kind, unitMicros = 1n] = times.get(schema?.name) ?? [];
  const takesTimes = /date|time/i.test(columnType);
  const item = columnType.endsWith('[]')
    ? binderOf(schema?.items, columnType.slice(0, -2))
    : undefined;
  return (value) => {
    if (isNull(value)) return null;
    if (typeof value === 'string')
      return takesTimes && schema?.name === ZONED ? value.replace(/Z$/, '') : value;
    if (typeof value === 'number' || typeof value === 'bigint')
      return takesTimes && kind !== undefined ? timeText(BigInt(value) * unitMicros, kind) : value;
    if (typeof value === 'boolean') return value;
    if (value instanceof Uint8Array) return asBuffer(value);
    if (value instanceof Decimal) return String(value);
    if (value instanceof Date) {
      if (Number.isNaN(value.getTime())) throw new DataError('a date is out of range');
      return timeText(BigInt(value.getTime()) * 1000n, kind);
    }
    if (item !== undefined && Array.isArray(value)) return value.map(item);
    if (schema?.name === VARIABLE_SCALE && isStruct(value) && Buffer.isBuffer(value['value']))
      return String(Decimal.fromBytes(value['value'], Number(value['scale'])));
    return toJsonText(value, schema);
  };
}

function timeText(micros: bigint, kind: Kind | undefined): string {
  const [sign, size] = micros < 0n ? ['-', -micros] : ['', micros];
  if (size >= MICROS_MAX) return `${sign}infinity`;
  if (kind === 'time')
    return sign + String(size / 3_600_000_000n).padStart(2, '0') + isoText(size).slice(-13);
  const [, year, date, time] = /^([+-]?\d+)(.*)T(.*)$/.exec(isoText(micros)) ?? [];
  const [count, era] = Number(year) > 0 ? [Number(year), ''] : [1 - Number(year), ' BC'];
  return `${String(count).padStart(4, '0')}${date}${kind === 'date' ? '' : ` ${time}`}${era}`;
}
