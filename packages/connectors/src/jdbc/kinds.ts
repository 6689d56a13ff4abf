/** The kinds of Connect's schemas, which decide what column a sink creates, and what fits into one. */

import { Decimal, type Schema, type SchemaType, schemas } from '@odradek/connect';
import {
  connectTimeTypes,
  eventTimeTypes,
  type TimeType,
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

/** A `Date` counts milliseconds. */
const DATE_UNIT_NANOS = 1_000_000n;

type Time = readonly [name: string, readonly [Kind, bigint]];

/** With the nanoseconds in one unit. Their databases have at most microseconds, so times with nanoseconds stay integers. */
export const times: ReadonlyMap<string | undefined, readonly [Kind, bigint]> = new Map([
  ...Array.from(
    connectTimeTypes,
    ([name, { of }]): Time => [name, [timeKindOf(of), DATE_UNIT_NANOS]],
  ),
  ...[...eventTimeTypes]
    .filter(([, { of, perSecond }]) => of !== 'duration' && perSecond < 1e9)
    .map(([name, type]): Time => [name, [timeKindOf(type.of), unitNanosOf(type)]]),
]);

function timeKindOf(of: TimeType['of']): Kind {
  return of === 'date' || of === 'time' ? of : 'timestamp';
}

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

export function kindOf({ type, name }: Schema): Kind {
  if (name === schemas.decimal(0).name || name === debezium.variableScale) return 'decimal';
  if (type === 'array' || type === 'map' || type === 'struct') return 'json';
  return times.get(name)?.[0] ?? type;
}

export function fieldKindOf(schema: Schema): FieldKind {
  const { type, name } = schema;
  if (times.has(name)) return name?.startsWith('io.debezium.') === true ? 'event time' : 'time';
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
  const name = schema?.items?.name ?? '';
  return name === debezium.variableScale || (times.has(name) && name.startsWith('io.debezium.'));
}

export function exactKindOf({ name }: Schema): ExactKind | undefined {
  return exactKinds.get(name);
}

/** Change events give 1970 or zeros as the default of a column whose own is an expression, such as `now()`. */
export function hasStandInDefault(schema: Schema): boolean {
  const kind = exactKindOf(schema) ?? kindOf(schema);
  if (kind === 'date' || kind === 'timestamp') return Number(schema.default) === 0;
  const isText = kind === 'instant' || kind === 'uuid';
  return isText && /^(1970-01-01T00:00:00[.0]*Z|[-0]+)$/.test(`${schema.default}`);
}
