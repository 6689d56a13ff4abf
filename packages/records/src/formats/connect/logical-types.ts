/** What the logical types of Kafka Connect and of Debezium's events mean, whichever format names them. */

import type { Builder } from '../../columns/builder.ts';
import {
  type AppendBytes,
  type AppendDecimal,
  type AppendInteger,
  fromDecimal,
  fromDuration,
  fromInfinity,
  fromInteger,
  fromText,
  fromTimeCount,
  isText,
} from '../../columns/conversions.ts';
import { Misfit, quotation } from '../../columns/misfit.ts';
import { connectTimeTypes, eventTimeTypes, type TimeType } from '../../model/time-types.ts';
import { DECIMAL_DIGITS_MAX, type ScalarKind } from '../../model/types.ts';
import type { Scalar } from '../draft.ts';
import { isJson } from '../json/scanner.ts';

/** `form` says how a value is written, and `type` is that of its column. */
export type LogicalType =
  | CountType
  | { readonly form: 'text'; readonly type: Scalar }
  | { readonly form: 'decimal'; readonly type: Scalar; readonly scale: number }
  /** A struct of `scale` and `value`. */
  | { readonly form: 'variable scale'; readonly type: Scalar };

/** An integer that counts `1 / perSecond` seconds, or days for a date. */
interface CountType {
  readonly form: 'count';
  readonly type: Scalar;
  readonly of: TimeType['of'];
  readonly perSecond: number;
}

export const CONNECT_DECIMAL = 'org.apache.kafka.connect.data.Decimal';

/** The name that views give to a string that is JSON, for which Avro and Connect have no type. */
export const JSON_TEXT = 'odradek.sql.Json';

/** A column has the first, unless a sample needs more. PostgreSQL's quotients often have the second. */
const VARIABLE_SCALE_MIN = 9;
const VARIABLE_SCALE_MAX = 20;

const count = ({ kind, of, perSecond }: TimeType): LogicalType => ({
  form: 'count',
  type: { kind },
  of,
  perSecond,
});
const text = (kind: ScalarKind): LogicalType => ({ form: 'text', type: { kind } });

/** `io.debezium.data.Json` stays text, since it may hold the placeholder for an unavailable value. */
const logicalTypes = new Map<unknown, LogicalType>([
  ...[...connectTimeTypes, ...eventTimeTypes].map(([name, type]) => [name, count(type)] as const),
  ['io.debezium.time.ZonedTimestamp', text('timestamptz')],
  ['io.debezium.time.Interval', text('interval')],
  ['io.debezium.data.Uuid', text('uuid')],
  [JSON_TEXT, text('json')],
  [
    'io.debezium.data.VariableScaleDecimal',
    { form: 'variable scale', type: decimalType(DECIMAL_DIGITS_MAX, VARIABLE_SCALE_MIN) },
  ],
]);

/** `parameters` are those of the schema that has the name. */
export function logicalTypeOf(name: unknown, parameters?: unknown): LogicalType | undefined {
  if (name !== CONNECT_DECIMAL) return logicalTypes.get(name);
  const given = Object(parameters) as Record<string, unknown>;
  const scale = Number(given['scale']);
  const precision = Number(given['connect.decimal.precision']);
  if (!Number.isInteger(scale)) return undefined;
  // A negative scale stands for zeros before the point.
  const digits =
    Number.isInteger(precision) && precision > 0
      ? precision + Math.max(0, -scale)
      : DECIMAL_DIGITS_MAX;
  return { form: 'decimal', type: decimalType(digits, Math.max(0, scale)), scale };
}

export function decimalType(digits: number, scale: number): Scalar {
  const precision = Math.max(digits, scale);
  return precision > DECIMAL_DIGITS_MAX
    ? { kind: 'varchar' }
    : { kind: 'decimal', precision, scale };
}

/** What change events have for PostgreSQL's `-infinity` and `infinity`. */
const infinities: Partial<Record<CountType['of'], readonly [number | bigint, number | bigint]>> = {
  date: [-(2 ** 31), 2 ** 31 - 1],
  timestamp: [-9_223_372_036_832_400_000n, 9_223_372_036_825_200_000n],
};

/** Numeric columns get the count. */
export function fromCount(target: Builder, { type, of, perSecond }: CountType): AppendInteger {
  // MySQL's times can be negative, or longer than a day.
  if (of === 'duration' || (of === 'time' && target.type.kind === 'interval')) {
    if (target.type.kind !== 'interval' && !isText(target)) return fromInteger(target);
    const append = fromDuration(target);
    const unit = BigInt(1e9 / perSecond);
    return (value) => append({ months: 0, days: 0, nanos: BigInt(value) * unit });
  }
  const append = fromTimeCount(target, of, perSecond);
  const appendInfinity = fromInfinity(target);
  const limits = type.kind === 'timestamp_ns' ? undefined : infinities[of];
  if (limits === undefined || appendInfinity === undefined) return append;
  const [lowest, highest] = limits;
  return (value) =>
    value === lowest || value === highest ? appendInfinity(value === lowest) : append(value);
}

export function fromLogicalText(target: Builder, { type }: LogicalType): AppendBytes {
  if (type.kind === 'json' && isText(target)) {
    return (bytes, start, end) => {
      if (!isJson(bytes, start, end))
        throw new Misfit('the text is not valid JSON', quotation(bytes, start, end));
      target.appendBytes(bytes, start, end);
    };
  }
  const append = fromText(target);
  const appendInfinity = fromInfinity(target);
  if (appendInfinity === undefined) return append;
  return (bytes, start, end) => {
    const word = end - start <= 9 ? bytes.toString('latin1', start, end) : '';
    if (word === 'infinity' || word === '-infinity') appendInfinity(word !== 'infinity');
    else append(bytes, start, end);
  };
}

/** Its misfits say which scale a column would need, so that samples can widen it. */
export function fromVariableScale(target: Builder): AppendDecimal {
  const append = fromDecimal(target);
  const { type } = target;
  if (type.kind !== 'decimal') return append;
  return (bytes, start, end, scale) => {
    try {
      append(bytes, start, end, scale);
    } catch (error) {
      const needed = Math.min(scale, VARIABLE_SCALE_MAX);
      if (error instanceof Misfit && needed > type.scale) {
        error.tooCoarse = type;
        error.finer = decimalType(DECIMAL_DIGITS_MAX, needed);
      }
      throw error;
    }
  };
}
