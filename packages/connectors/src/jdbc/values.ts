/** From Connect's values to the parameters of statements. */
import {
  asBuffer,
  DataError,
  Decimal,
  isNull,
  isStruct,
  parseJson,
  type Schema,
  type Struct,
  toDisplayText,
  toJsonText,
} from '@odradek/connect';
import { withoutTrailingZeros } from '../capture/types.ts';
import { PreciseDate } from '../registry/precise-date.ts';
import { isoText, microsOf, microsOfTime } from '../sql/time.ts';
import { debezium, hasEncodedItems, type Kind, timeOf } from './kinds.ts';
import { isForTimes, type SqlType, scaleOf } from './sql-type.ts';
import type { TimeZone } from './time-zone.ts';

/** Beyond the range of `Date`, a time stands for infinity. */
const MICROS_MAX = 8_640_000_000_000_000_000n;

const WITH_OFFSET =
  /^(\d{4}-\d\d-\d\d[ T]\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:Z|([+-]\d\d):?(\d\d)?)$/;

type Binder = (value: unknown) => unknown;
type Target = { readonly type: SqlType; readonly name?: string; readonly isKey?: boolean };

const INSTANT: SqlType = { kind: 'timestamp', hasZone: true, secondDigits: undefined };

/** The result is null, a boolean, a number, text, bytes, or a list of these for an array column. */
export function binderOf(schema: Schema | undefined, column: Target, zone: TimeZone): Binder {
  const bind = ofColumnType(schema, column, zone) ?? ofValueType(schema, column, zone);
  return (value) => (isNull(value) ? null : bind(value));
}

/** For columns that would misread a value in its usual form. */
function ofColumnType(
  schema: Schema | undefined,
  column: Target,
  zone: TimeZone,
): Binder | undefined {
  const { type } = column;
  const usual = ofValueType(schema, column, zone);
  if (type.kind === 'array') {
    const item = binderOf(schema?.items, { ...column, type: type.item }, zone);
    return (value) => (Array.isArray(value) ? value.map(item) : usual(value));
  }
  if (hasEncodedItems(schema)) {
    const item = binderOf(schema?.items, { type: INSTANT }, zone);
    const isNumber = schema?.items?.name === debezium.variableScale;
    const text = (each: unknown): string =>
      isNumber ? String(item(each)) : JSON.stringify(item(each));
    return (value) => (Array.isArray(value) ? `[${value.map(text).join()}]` : usual(value));
  }
  switch (type.kind) {
    case 'bits':
      return type.form === 'bytes'
        ? (value) => bytesOfBits(bitsOf(value, schema)) ?? value
        : (value) => bitsOf(value, schema)?.toString(2).padStart(type.length, '0') ?? value;
    case 'shape':
      return (value) => (isShape(value) ? bytesOfShape(value) : usual(value));
    case 'point':
      return (value) => (isShape(value) ? `(${value['x']},${value['y']})` : usual(value));
    case 'year':
      // As text, 0 would be the year 2000.
      return (value) => (value === 0 ? '0000' : usual(value));
    case 'interval':
    case 'time':
      if (schema?.name !== debezium.duration) return undefined;
      return (value) => timeText(BigInt(String(value)), 'time');
    case 'hstore':
      return (value) => hstoreText(value, schema);
    default:
      return undefined;
  }
}

function ofValueType(schema: Schema | undefined, column: Target, zone: TimeZone): Binder {
  const { type } = column;
  const { kind, unitNanos = 1n, isInstant = false } = timeOf(schema) ?? {};
  const takesTimes = isForTimes(type) || (kind === 'time' && type.kind === 'interval');
  const isLocal = type.kind === 'timestamp' && !type.hasZone;
  const isShifted = !zone.isUtc && isLocal && (kind ?? 'timestamp') === 'timestamp';
  // PostgreSQL would drop the offset of a text. SQLite keeps the text.
  const dropsOffset = isLocal && type.secondDigits !== undefined;
  const scale = scaleOf(type);
  // 5.00 is the same key as 5, and PostgreSQL does not take it for an integer.
  const dropsZeros = column.isKey === true || type.kind === 'integer';
  const localText = (micros: bigint): string => {
    const instantMs = Number(micros / 1000n);
    const text = timeText(micros + BigInt(zone.offsetMsAt(instantMs)) * 1000n, 'timestamp');
    if (column.isKey !== true || !zone.isRepeatedAt(instantMs)) return text;
    throw new DataError(
      `the local time ${text} occurs twice when the clocks go back, so this key would be that of another row: store ${column.name} in UTC`,
    );
  };
  const countText = (nanos: bigint): string => {
    const rest = ((nanos % 1000n) + 1000n) % 1000n;
    const micros = (rest === 0n ? nanos : nanos - rest) / 1000n;
    const text = isShifted && isInstant ? localText(micros) : timeText(micros, kind);
    // With all digits, so that a column which rounds them is reported.
    return rest === 0n ? text : text + String(rest).padStart(3, '0');
  };
  const dateText = (date: Date): string => {
    if (Number.isNaN(date.getTime())) throw new DataError('a date is out of range');
    // A key with further digits would miss the row that 0.4.0 has written.
    if (date instanceof PreciseDate && (isInstant || kind === 'time') && column.isKey !== true)
      return countText(PreciseDate.nanosOf(date));
    const micros = BigInt(date.getTime()) * 1000n;
    return isShifted ? localText(micros) : timeText(micros, kind);
  };
  return (value) => {
    if (typeof value === 'string') {
      if (!takesTimes) return value;
      if (schema?.name !== debezium.zonedTimestamp) {
        const instant = dropsOffset ? instantOf(value) : undefined;
        return instant === undefined ? value : localText(instant);
      }
      const [, year, rest] = /^(0000|-\d+)(-.*)Z$/.exec(value) ?? [];
      // ISO 8601 has a year 0 and negative years, and SQL has an era.
      const text =
        year === undefined ? value : `${String(1 - Number(year)).padStart(4, '0')}${rest} BC`;
      return isShifted && value.endsWith('Z')
        ? localText(microsOf(text))
        : text.replace(/Z$/, '').replace(/^\+0*/, '');
    }
    if (typeof value === 'number' || typeof value === 'bigint') {
      if (!takesTimes || kind === undefined) return Object.is(value, -0) ? '-0' : value;
      return countText(BigInt(value) * unitNanos);
    }
    if (typeof value === 'boolean') return value;
    if (value instanceof Uint8Array) return asBuffer(value);
    if (value instanceof Decimal) return decimalText(value, scale);
    if (value instanceof Date) return dateText(value);
    if (
      schema?.name === debezium.variableScale &&
      isStruct(value) &&
      Buffer.isBuffer(value['value'])
    ) {
      const text = decimalText(Decimal.fromBytes(value['value'], Number(value['scale'])), scale);
      return dropsZeros ? withoutTrailingZeros(text) : text;
    }
    return toJsonText(value, schema);
  };
}

/** In microseconds. Undefined unless it is an ISO time with an offset. */
function instantOf(text: string): bigint | undefined {
  const [, local, hours = '0', minutes = '0'] = WITH_OFFSET.exec(text) ?? [];
  // The database refuses a month such as 13.
  if (local === undefined || Number.isNaN(Date.parse(local))) return undefined;
  return microsOf(local) - BigInt(microsOfTime(`${hours}:${minutes}`));
}

/** Without the zeros that are beyond the column's scale. */
function decimalText(decimal: Decimal, scale: number | undefined): string {
  if (scale === undefined || decimal.scale <= scale) return String(decimal);
  const fits = decimal.unscaled % 10n ** BigInt(decimal.scale - scale) === 0n;
  return String(fits ? decimal.withScale(scale) : decimal);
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

/** Debezium's bits are little-endian. */
function bitsOf(value: unknown, schema: Schema | undefined): bigint | undefined {
  if (value instanceof Uint8Array && schema?.name === debezium.bits)
    return BigInt(`0x0${Buffer.from(value).reverse().toString('hex')}`);
  if (typeof value === 'number' && Number.isInteger(value) && value >= 0) return BigInt(value);
  return typeof value === 'boolean' || typeof value === 'bigint' ? BigInt(value) : undefined;
}

function bytesOfBits(bits: bigint | undefined): Buffer | undefined {
  const hex = bits === undefined ? undefined : BigInt.asUintN(64, bits).toString(16);
  return hex === undefined ? undefined : Buffer.from(hex.padStart(16, '0'), 'hex');
}

function isShape(value: unknown): value is Struct & { readonly wkb: Uint8Array } {
  return isStruct(value) && value['wkb'] instanceof Uint8Array;
}

/** MySQL's own form: the id of the reference system, then the well-known binary. */
function bytesOfShape({ wkb, srid }: Struct & { readonly wkb: Uint8Array }): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), wkb]);
  bytes.writeUInt32LE(Number(srid ?? 0));
  return bytes;
}

function hstoreText(value: unknown, schema: Schema | undefined): unknown {
  const map: unknown = schema?.name === debezium.json ? parseJson(String(value)) : value;
  if (!(map instanceof Map || isStruct(map))) return value;
  const quoted = (text: unknown): string =>
    isNull(text) ? 'NULL' : `"${toDisplayText(text, undefined).replaceAll(/["\\]/g, '\\$&')}"`;
  const entries: [unknown, unknown][] = map instanceof Map ? [...map] : Object.entries(map);
  return entries.map(([key, each]) => `${quoted(key)}=>${quoted(each)}`).join();
}
