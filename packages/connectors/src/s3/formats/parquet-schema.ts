/** From Connect to Parquet: the elements of the schema, depth first, and values as the library takes them. */
import { DataError, Decimal, type Schema, schemas } from '@odradek/connect';
import { countedTimeOf } from '@odradek/records/time-types';
import type { SchemaElement } from 'hyparquet';
import {
  type Convert,
  eachField,
  eachItem,
  entriesOf,
  orNull,
  partOf,
  same,
  when,
} from '../../registry/mapping.ts';
import { PreciseDate, preciseTimestamp } from '../../registry/precise-date.ts';
import type { TimeFormat } from './format.ts';

/** `isCounted` marks a date or time that is an integer in the records. */
type Element = SchemaElement & { readonly isCounted?: boolean };

interface Column {
  readonly elements: Element[];
  readonly convert: Convert;
}

type Type = Omit<Element, 'name'>;

/** The most that Arrow reads, and the most that nearly all readers do. */
const PRECISION_MAX = 76;
const PRECISION_DEFAULT = 38;

const scalars = {
  int8: { type: 'INT32', converted_type: 'INT_8' },
  int16: { type: 'INT32', converted_type: 'INT_16' },
  int32: { type: 'INT32' },
  int64: { type: 'INT64' },
  float32: { type: 'FLOAT' },
  float64: { type: 'DOUBLE' },
  boolean: { type: 'BOOLEAN' },
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
  bytes: { type: 'BYTE_ARRAY' },
} satisfies Record<string, Type>;

export function columnOf(name: string, schema: Schema, times: TimeFormat): Column {
  const column = (type: Type, convert: Convert, ...children: Element[]): Column => ({
    elements: [
      { name, ...type, repetition_type: schema.optional === true ? 'OPTIONAL' : 'REQUIRED' },
      ...children,
    ],
    convert:
      schema.optional === true ? orNull(convert) : (value) => convert(value ?? schema.default),
  });
  if (schema.name === schemas.date.name)
    return column({ type: 'INT32', converted_type: 'DATE' }, same);
  if (schema.name === schemas.time.name)
    return column({ type: 'INT32', converted_type: 'TIME_MILLIS' }, (time) =>
      integerOf(name, 32)(Number(time)),
    );
  if (schema.logicalType === preciseTimestamp.logicalType && times === 'LOGICAL')
    return column({ type: 'INT64', converted_type: 'TIMESTAMP_MICROS' }, when(Date, microsOf));
  if (schema.name === schemas.timestamp.name)
    return column({ type: 'INT64', converted_type: 'TIMESTAMP_MILLIS' }, same);
  if (schema.name === schemas.decimal(0).name) return column(...decimalOf(name, schema));
  switch (schema.type) {
    case 'struct': {
      const fields = (schema.fields ?? []).map((field) => ({
        name: field.name,
        ...columnOf(field.name, field.schema, times),
      }));
      if (fields.length === 0) throw new DataError(`${name}: Parquet has no struct without fields`);
      return column(
        { num_children: fields.length },
        eachField(fields),
        ...fields.flatMap(({ elements }) => elements),
      );
    }
    case 'array': {
      const items = columnOf('element', partOf(schema, 'items'), times);
      return column(
        { converted_type: 'LIST', num_children: 1 },
        eachItem(items.convert),
        { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
        ...items.elements,
      );
    }
    case 'map': {
      const keys = columnOf('key', { ...partOf(schema, 'keys'), optional: false }, times);
      const values = columnOf('value', partOf(schema, 'values'), times);
      const convert: Convert = (map) => new Map(entriesOf(map, keys.convert, values.convert));
      return column(
        { converted_type: 'MAP', num_children: 1 },
        convert,
        { name: 'key_value', repetition_type: 'REPEATED', num_children: 2 },
        ...keys.elements,
        ...values.elements,
      );
    }
    case 'float32':
      return column(scalars.float32, (value) => {
        if (Number.isFinite(Math.fround(Number(value))) || !Number.isFinite(value)) return value;
        throw new DataError(`${name}: the number is too large for float32`);
      });
    default:
      return column(
        { ...scalars[schema.type], ...(times === 'LOGICAL' && timeAnnotationOf(schema)) },
        schema.type.startsWith('int') ? integerOf(name, Number(schema.type.slice(3))) : same,
      );
  }
}

/** The stored integer stays the same. Times of day and nanoseconds get none, since Spark would refuse the file. */
function timeAnnotationOf(schema: Schema): Type | undefined {
  const { of, perSecond } = countedTimeOf(schema) ?? {};
  if (of === 'date' && schema.type === 'int32') return { converted_type: 'DATE', isCounted: true };
  const isTimestamp = (of === 'timestamp' || of === 'timestamptz') && schema.type === 'int64';
  if (!isTimestamp || perSecond === 1e9) return undefined;
  const unit = perSecond === 1e3 ? 'MILLIS' : 'MICROS';
  return {
    converted_type: `TIMESTAMP_${unit}`,
    logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: of === 'timestamptz', unit },
    isCounted: true,
  };
}

function microsOf(date: Date): bigint {
  const nanos = PreciseDate.nanosOf(date);
  return nanos / 1000n - (nanos % 1000n < 0n ? 1n : 0n);
}

function integerOf(name: string, bits: number): Convert {
  const limit = 2 ** (bits - 1);
  return (value) => {
    const whole = value as number | bigint;
    if (whole < -limit || whole >= limit)
      throw new DataError(`${name}: the number is too large for int${bits}`);
    return bits === 64 ? BigInt(whole) : Number(whole);
  };
}

/** With a fixed length: otherwise the library writes zero as no bytes, which Arrow refuses. */
function decimalOf(name: string, { parameters = {} }: Schema): [Type, Convert] {
  const givenScale = Number(parameters['scale']);
  const given = parameters['connect.decimal.precision'];
  // Parquet has no negative scale, and none above the precision.
  const scale = Math.max(0, givenScale);
  const digits = given === undefined ? PRECISION_DEFAULT : Number(given) + scale - givenScale;
  const precision = Math.min(PRECISION_MAX, Math.max(digits, scale));
  if (scale > precision)
    throw new DataError(`${name}: readers of Parquet take no scale above ${PRECISION_MAX}`);
  const limit = 10n ** BigInt(precision);
  const length = new Decimal(limit - 1n, 0).toBytes().length;
  return [
    {
      type: 'FIXED_LEN_BYTE_ARRAY',
      type_length: length,
      converted_type: 'DECIMAL',
      scale,
      precision,
    },
    when(Decimal, (value) => {
      const { unscaled } = value.withScale(scale);
      if (unscaled < limit && unscaled > -limit) return unscaled;
      throw new DataError(
        `${name}: the decimal has more than ${precision} digits at scale ${scale}. Its schema can state up to ${PRECISION_MAX} in connect.decimal.precision`,
      );
    }),
  ];
}
