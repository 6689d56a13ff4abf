/** The kinds of Connect's schemas, which decide what column a sink creates, and what fits into one. */

import { bySchema, Decimal, type Schema, type SchemaType, schemas } from '@odradek/connect';
import {
  avroTimeTypes,
  connectTimeTypes,
  countedTimeOf,
  eventTimeTypes,
  unitNanosOf,
} from '@odradek/records/time-types';

export type Kind =
  | Exclude<SchemaType, 'array' | 'map' | 'struct'>
  | 'decimal'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'json';

/** What only Debezium's sink tells from text, numbers and JSON. */
export type ExactKind =
  | 'instant'
  | 'zoned time'
  | 'interval'
  | 'uuid'
  | 'json text'
  | 'xml'
  | 'bits'
  | 'point'
  | 'shape'
  | 'year';

/** The rows of the matrix in `fit.ts`. An `event time` is a date or time that a change event has as a number. */
export type FieldKind =
  | 'integer'
  | 'float'
  | 'decimal'
  | 'boolean'
  | 'text'
  | 'bytes'
  | 'bits'
  | 'time'
  | 'event time'
  | 'interval'
  | 'array'
  | 'struct';

export const debezium = {
  variableScale: 'io.debezium.data.VariableScaleDecimal',
  zonedTimestamp: 'io.debezium.time.ZonedTimestamp',
  duration: 'io.debezium.time.MicroDuration',
  bits: 'io.debezium.data.Bits',
  json: 'io.debezium.data.Json',
} as const;

const exactKinds: ReadonlyMap<string | undefined, ExactKind> = new Map([
  [debezium.zonedTimestamp, 'instant'],
  ['io.debezium.time.ZonedTime', 'zoned time'],
  [debezium.duration, 'interval'],
  ['io.debezium.time.Interval', 'interval'],
  ['io.debezium.time.Year', 'year'],
  ['io.debezium.data.Uuid', 'uuid'],
  [debezium.json, 'json text'],
  ['io.debezium.data.Xml', 'xml'],
  [debezium.bits, 'bits'],
  ['io.debezium.data.geometry.Point', 'point'],
  ['io.debezium.data.geometry.Geometry', 'shape'],
]);

const fieldKindsByType: Readonly<Record<SchemaType, FieldKind>> = {
  ...({ int8: 'integer', int16: 'integer', int32: 'integer', int64: 'integer' } as const),
  ...({ float32: 'float', float64: 'float', boolean: 'boolean', string: 'text' } as const),
  ...({ bytes: 'bytes', array: 'array', map: 'struct', struct: 'struct' } as const),
};

/** A `Date` counts milliseconds. */
const DATE_UNIT_NANOS = 1_000_000n;

interface Time {
  readonly kind: 'date' | 'time' | 'timestamp';
  readonly unitNanos: bigint;
  /** Otherwise it is the reading of some local clock, which no zone changes. */
  readonly isInstant: boolean;
}

/** Undefined unless the schema is of a date, a time of day or a timestamp that is a `Date` or an integer. */
export const timeOf = (schema: Schema | undefined): Time | undefined =>
  (schema && timeOrNullOf(schema)) ?? undefined;

const timeOrNullOf = bySchema((schema): Time | null => {
  const ofDates = connectTimeTypes.get(schema.name ?? '');
  const type = ofDates ?? countedTimeOf(schema);
  if (type === undefined || type.of === 'duration') return null;
  return {
    kind: type.of === 'timestamptz' ? 'timestamp' : type.of,
    unitNanos: ofDates === undefined ? unitNanosOf(type) : DATE_UNIT_NANOS,
    isInstant: type.of === 'timestamptz',
  };
});

/** Whether a column that is not for times gets its integer without a warning, as in the tables that 0.4.0 has created. */
export function isAlsoInteger(schema: Schema): boolean {
  return timeOf(schema) !== undefined && (isOfAvro(schema) || hasNanos(schema));
}

/** No database but SQLite stores them in a time. */
export function hasNanos(schema: Schema): boolean {
  return timeOf(schema)?.unitNanos === 1n;
}

export function kindOf(schema: Schema): Kind {
  const { type, name } = schema;
  if (name === schemas.decimal(0).name || name === debezium.variableScale) return 'decimal';
  if (type === 'array' || type === 'map' || type === 'struct') return 'json';
  return timeOf(schema)?.kind ?? type;
}

export function fieldKindOf(schema: Schema): FieldKind {
  const { type, name } = schema;
  if (timeOf(schema) !== undefined && !isAlsoInteger(schema))
    return connectTimeTypes.has(name ?? '') ? 'time' : 'event time';
  if (name === debezium.duration) return 'interval';
  if (kindOf(schema) === 'decimal') return 'decimal';
  const exact = exactKindOf(schema);
  if (exact === 'instant' || exact === 'zoned time') return 'time';
  return exact === 'bits' ? exact : fieldKindsByType[type];
}

/** For a record without a schema. */
export function fieldKindOfValue(value: unknown): FieldKind {
  if (typeof value === 'string') return 'text';
  if (typeof value === 'boolean') return 'boolean';
  if (typeof value !== 'object')
    return typeof value === 'bigint' || Number.isInteger(value) ? 'integer' : 'float';
  if (value instanceof Decimal) return 'decimal';
  if (value instanceof Date) return 'time';
  if (value instanceof Uint8Array) return 'bytes';
  return Array.isArray(value) ? 'array' : 'struct';
}

/** Whether the items of this array are in a form that means nothing without their schema. */
export function hasEncodedItems(schema: Schema | undefined): boolean {
  const items = schema?.items;
  if (items === undefined) return false;
  return items.name === debezium.variableScale || fieldKindOf(items) === 'event time';
}

function isOfAvro({ name, logicalType }: Schema): boolean {
  return avroTimeTypes.has(logicalType) && !eventTimeTypes.has(name ?? '');
}

export function exactKindOf({ name }: Schema): ExactKind | undefined {
  return exactKinds.get(name);
}

/** Change events give 1970 or zeros as the default of a column whose own is an expression, such as `now()`. */
export function hasStandInDefault(schema: Schema): boolean {
  if (isOfAvro(schema)) return false;
  const kind = exactKindOf(schema) ?? kindOf(schema);
  if (kind === 'date' || kind === 'timestamp') return Number(schema.default) === 0;
  const isText = kind === 'instant' || kind === 'uuid';
  return isText && /^(1970-01-01T00:00:00[.0]*Z|[-0]+)$/.test(`${schema.default}`);
}
