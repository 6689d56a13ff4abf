/** The Avro types that contain no others: their columns, and how they are read. */

import { Buffer } from 'node:buffer';
import type {
  AvroSchema,
  EnumSchema,
  FixedSchema,
  PrimitiveSchema,
  RecordSchema,
} from '@odradek/schemas';
import { assert } from '@odradek/world/assert';
import type { Builder } from '../../columns/builder.ts';
import {
  type AppendBytes,
  type AppendInteger,
  fromBoolean,
  fromBytes,
  fromDecimal,
  fromDuration,
  fromFloat,
  fromInfinity,
  fromInteger,
  fromText,
  fromTimeCount,
  fromUuid,
} from '../../columns/conversions.ts';
import { avroTimeTypes, type TimeType } from '../../model/time-types.ts';
import { DECIMAL_DIGITS_MAX } from '../../model/types.ts';
import {
  CONNECT_DECIMAL,
  decimalType,
  fromCount,
  fromLogicalText,
  fromVariableScale,
  type LogicalType,
  logicalTypeOf,
} from '../connect/logical-types.ts';
import { Cursor } from '../cursor.ts';
import type { Scalar } from '../draft.ts';

export type Read = (cursor: Cursor) => void;

export type ScalarSchema = PrimitiveSchema | EnumSchema | FixedSchema;

const kinds = {
  null: 'json',
  boolean: 'boolean',
  int: 'integer',
  long: 'bigint',
  float: 'float',
  double: 'double',
  string: 'varchar',
  enum: 'varchar',
  bytes: 'blob',
  fixed: 'blob',
  uuid: 'uuid',
  duration: 'interval',
  'big-decimal': 'varchar',
} as const;

export function isScalar(schema: AvroSchema): schema is ScalarSchema {
  return Object.hasOwn(kinds, schema.type);
}

/** What Connect's converter writes for a decimal whose schema has no precision. */
const UNSTATED_PRECISION = 64;

/** The logical type of Connect that a schema names, if it has the form of that type. */
export function connectTypeOf(schema: AvroSchema): LogicalType | undefined {
  if (schema.type === 'record') {
    const isScaled = schema.fields.map((field) => field.schema.type).join() === 'int,bytes';
    const named = logicalTypeOf(schema.name);
    return isScaled && named?.form === 'variable scale' ? named : undefined;
  }
  // Avro's own logical type says how the value is written.
  if (!('connectName' in schema) || schema.logicalType !== undefined) return undefined;
  const named = logicalTypeOf(schema.connectName);
  const isCount = schema.type === 'int' || schema.type === 'long';
  return named?.form === (isCount ? 'count' : schema.type === 'string' && 'text')
    ? named
    : undefined;
}

/** `undefined` for a record that does not stand for a single value. */
export function scalarRecordReader(schema: RecordSchema, target: Builder): Read | undefined {
  if (connectTypeOf(schema) === undefined) return undefined;
  const append = fromVariableScale(target);
  return (cursor) => {
    const scale = cursor.zigzag32();
    append(cursor.bytes, cursor.take(cursor.zigzag32()), cursor.at, scale);
  };
}

/** A time of Connect is not one: it comes from a column whose type has changed, and its values with it. */
export function isAnnotatedInteger(schema: ScalarSchema): boolean {
  if (schema.type !== 'int' && schema.type !== 'long') return false;
  return schema.connectName === undefined && avroTimeTypes.has(schema.logicalType?.name);
}

export function scalarType(schema: ScalarSchema): Scalar {
  const logical = schema.type === 'enum' ? undefined : schema.logicalType;
  if (logical?.name === 'decimal') {
    const { precision, scale } = logical;
    const isConnect = 'connectName' in schema && schema.connectName === CONNECT_DECIMAL;
    const isUnstated = isConnect && precision === UNSTATED_PRECISION;
    return decimalType(isUnstated ? DECIMAL_DIGITS_MAX : precision, scale);
  }
  const name = logical?.name ?? schema.type;
  return { kind: avroTimeTypes.get(name)?.kind ?? kinds[name as keyof typeof kinds] };
}

export function scalarReader(schema: ScalarSchema, target: Builder): Read {
  const named = connectTypeOf(schema);
  switch (schema.type) {
    case 'null':
      return () => target.appendNull();
    case 'boolean': {
      const append = fromBoolean(target);
      return (cursor) => append(readBoolean(cursor));
    }
    case 'int':
    case 'long': {
      const time = avroTimeTypes.get(schema.logicalType?.name);
      const isInteger = target.type.kind === 'integer' || target.type.kind === 'bigint';
      const keepsCount = isInteger && isAnnotatedInteger(schema);
      const plain = time && !keepsCount ? timeAppender(target, time) : fromInteger(target);
      const append = named?.form === 'count' ? fromCount(target, named) : plain;
      if (schema.type === 'int') return (cursor) => append(cursor.zigzag32());
      return (cursor) => append(cursor.zigzag64());
    }
    case 'float':
    case 'double': {
      const append = fromFloat(target, schema.type);
      if (schema.type === 'float') return (cursor) => append(cursor.float());
      return (cursor) => append(cursor.double());
    }
    case 'enum': {
      const append = fromText(target);
      const symbols = schema.symbols.map((symbol) => Buffer.from(symbol));
      return (cursor) => {
        const symbol = readChoice(cursor, symbols);
        append(symbol, 0, symbol.length);
      };
    }
    case 'fixed': {
      const append = bytesAppender(schema, target);
      return (cursor) => append(cursor.bytes, cursor.take(schema.size), cursor.at);
    }
    default: {
      const fromString = () => (named ? fromLogicalText(target, named) : fromText(target));
      const append = schema.type === 'string' ? fromString() : bytesAppender(schema, target);
      return (cursor) => append(cursor.bytes, cursor.take(cursor.zigzag32()), cursor.at);
    }
  }
}

/** The largest count and its negative stand for infinity, as in DuckDB and so in the topics of views. */
function timeAppender(target: Builder, { of: kind, perSecond }: TimeType): AppendInteger {
  assert(kind !== 'duration', "Avro's durations are no integers");
  const append = fromTimeCount(target, kind, perSecond);
  const appendInfinity = kind === 'time' ? undefined : fromInfinity(target);
  if (appendInfinity === undefined) return append;
  const highest = kind === 'date' ? 2 ** 31 - 1 : 2n ** 63n - 1n;
  const lowest = -highest;
  return (count) =>
    count === highest || count === lowest ? appendInfinity(count === lowest) : append(count);
}

/** For the content of a `bytes` or a `fixed`. */
export function bytesAppender(
  { logicalType: logical }: PrimitiveSchema | FixedSchema,
  target: Builder,
): AppendBytes {
  if (logical === undefined || target.type.kind === 'blob') return fromBytes(target);
  if (logical.name === 'uuid') return fromUuid(target);
  if (logical.name === 'duration') {
    const append = fromDuration(target);
    return (bytes, start) => {
      const [months, days] = [bytes.readUInt32LE(start), bytes.readUInt32LE(start + 4)];
      append({ months, days, nanos: BigInt(bytes.readUInt32LE(start + 8)) * 1_000_000n });
    };
  }
  const append = fromDecimal(target);
  if (logical.name === 'decimal')
    return (bytes, start, end) => append(bytes, start, end, logical.scale);
  // A `big-decimal` has its digits as `bytes`, and then its scale as an `int`.
  const inner = new Cursor('Avro');
  return (bytes, start, end) => {
    inner.open(bytes, start, end);
    append(bytes, inner.take(inner.zigzag32()), inner.at, inner.zigzag32());
  };
}

export function readBoolean(cursor: Cursor): boolean {
  const byte = cursor.bytes[cursor.take(1)] ?? 0;
  if (byte > 1) throw cursor.malformed('a boolean is neither 0 nor 1');
  return byte === 1;
}

/** Reads the index of a union's branch or an enum's symbol. */
export function readChoice<Item>(cursor: Cursor, items: readonly Item[]): Item {
  const index = cursor.zigzag32();
  if (index < 0 || index >= items.length)
    throw cursor.malformed('a union or an enum has no such index', String(index));
  return items[index] as Item;
}
