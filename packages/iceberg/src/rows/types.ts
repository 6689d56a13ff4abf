/** Between the types of SQL and those of Iceberg's format 2. */
import type { SqlType } from '@odradek/records';
import { holdsJson } from '../format/origin.ts';
import { decimalOf, type Field } from '../format/schema.ts';
import { TableError } from '../format/table-error.ts';

type Primitive = Exclude<SqlType, { kind: 'list' | 'map' | 'struct' }>;

/** Format 2 has no nanoseconds and no intervals, and Spark reads no table with a `time`. As text they lose nothing. */
const icebergTypes: Readonly<Record<Exclude<Primitive['kind'], 'decimal'>, string>> = {
  boolean: 'boolean',
  tinyint: 'int',
  smallint: 'int',
  integer: 'int',
  bigint: 'long',
  ubigint: 'decimal(20, 0)',
  hugeint: 'decimal(38, 0)',
  float: 'float',
  double: 'double',
  varchar: 'string',
  json: 'string',
  blob: 'binary',
  uuid: 'uuid',
  date: 'date',
  time: 'string',
  timestamp: 'timestamp',
  timestamp_ns: 'string',
  timestamptz: 'timestamptz',
  timestamptz_ns: 'string',
  interval: 'string',
};

const sqlKinds = new Map<string, Exclude<Primitive['kind'], 'decimal'>>([
  ['int', 'integer'],
  ['long', 'bigint'],
  ['string', 'varchar'],
  ['binary', 'blob'],
  ...(
    ['boolean', 'float', 'double', 'uuid', 'date', 'time', 'timestamp', 'timestamptz'] as const
  ).map((kind) => [kind, kind] as const),
]);

export function isPrimitive(type: SqlType): type is Primitive {
  return type.kind !== 'list' && type.kind !== 'map' && type.kind !== 'struct';
}

export function icebergTypeOf(type: Primitive): string {
  return type.kind === 'decimal'
    ? `decimal(${type.precision}, ${type.scale})`
    : icebergTypes[type.kind];
}

export function sqlTypeOf(field: Field & { readonly type: string }): Primitive {
  const { name, type } = field;
  const decimal = decimalOf(type);
  if (decimal !== undefined)
    return { kind: 'decimal', precision: decimal.precision, scale: decimal.scale };
  const kind = type === 'string' && holdsJson(field) ? 'json' : sqlKinds.get(type);
  if (kind !== undefined) return { kind };
  throw new TableError(`the column ${name} has the type ${type}, which cannot be written`);
}
