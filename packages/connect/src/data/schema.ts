/**
 * Connect's schemas, which are independent of any format. Their values are plain:
 *
 * - numbers for all numeric types, but a `bigint` for an int64 beyond 2^53;
 * - a `Buffer` for bytes, an object for a struct, a `Map` for a map;
 * - a `Date` for the logical types date, time and timestamp, and a `Decimal` for decimals.
 *
 * Data without a schema is what JSON has. Use one schema object for many records: converters and
 * transforms cache their work by it.
 */
export type SchemaType =
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float32'
  | 'float64'
  | 'boolean'
  | 'string'
  | 'bytes'
  | 'array'
  | 'map'
  | 'struct';

export interface Schema {
  readonly type: SchemaType;
  readonly optional?: boolean | undefined;
  readonly name?: string | undefined;
  readonly version?: number | undefined;
  readonly doc?: string | undefined;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  readonly default?: unknown;
  /** What the format calls a time that Connect has no exact type for, such as `timestamp-micros`. Converters do not write it. */
  readonly logicalType?: string | undefined;
  /** Of a struct. */
  readonly fields?: readonly Field[] | undefined;
  /** Of an array. */
  readonly items?: Schema | undefined;
  /** Of a map. */
  readonly keys?: Schema | undefined;
  readonly values?: Schema | undefined;
}

export interface Field {
  readonly name: string;
  readonly schema: Schema;
}

export interface Typed {
  readonly value: unknown;
  readonly schema?: Schema | undefined;
}

export const DATE = 'org.apache.kafka.connect.data.Date';
export const TIME = 'org.apache.kafka.connect.data.Time';
export const TIMESTAMP = 'org.apache.kafka.connect.data.Timestamp';
export const DECIMAL = 'org.apache.kafka.connect.data.Decimal';
export const DAY_MS = 86_400_000;

const plain = (type: SchemaType): Schema => ({ type });
const logical = (type: SchemaType, name: string): Schema => ({ type, name, version: 1 });

export const schemas = {
  int8: plain('int8'),
  int16: plain('int16'),
  int32: plain('int32'),
  int64: plain('int64'),
  float32: plain('float32'),
  float64: plain('float64'),
  boolean: plain('boolean'),
  string: plain('string'),
  bytes: plain('bytes'),
  /** Midnight in UTC. */
  date: logical('int32', DATE),
  /** A time of 1 January 1970. */
  time: logical('int32', TIME),
  timestamp: logical('int64', TIMESTAMP),
  decimal: (scale: number): Schema => ({
    ...logical('bytes', DECIMAL),
    parameters: { scale: String(scale) },
  }),
  array: (items: Schema): Schema => ({ type: 'array', items }),
  map: (keys: Schema, values: Schema): Schema => ({ type: 'map', keys, values }),
  struct: (fields: Readonly<Record<string, Schema>>, name?: string): Schema => ({
    type: 'struct',
    name,
    fields: Object.entries(fields).map(([field, schema]) => ({ name: field, schema })),
  }),
  optional: (schema: Schema): Schema => ({ ...schema, optional: true }),
} as const;

/** Calls `derive` once for each schema object. */
export function bySchema<Result>(derive: (schema: Schema) => Result): (schema: Schema) => Result {
  const results = new WeakMap<Schema, Result>();
  return (schema) => {
    let result = results.get(schema);
    if (result === undefined) results.set(schema, (result = derive(schema)));
    return result;
  };
}
