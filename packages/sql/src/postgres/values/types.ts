/** PostgreSQL's types that columns and parameters have here. The numbers are those of its `pg_type`. */
import type { ScalarKind, SqlType } from '../../model/types.ts';

interface TypeFacts {
  readonly oid: number;
  readonly arrayOid: number;
  /** In bytes; -1 if it varies. */
  readonly size: number;
  /** As `format_type` writes it. */
  readonly sqlName: string;
  /** `typcategory` */
  readonly category: string;
  /** What a parameter of this type becomes. */
  readonly kind: ScalarKind | 'decimal';
}

function facts(
  [oid, arrayOid, size]: readonly [number, number, number],
  category: string,
  sqlName: string,
  kind: TypeFacts['kind'],
): TypeFacts {
  return { oid, arrayOid, size, sqlName, category, kind };
}

const table = {
  bool: facts([16, 1000, 1], 'B', 'boolean', 'boolean'),
  bytea: facts([17, 1001, -1], 'U', 'bytea', 'blob'),
  name: facts([19, 1003, 64], 'S', 'name', 'varchar'),
  int8: facts([20, 1016, 8], 'N', 'bigint', 'bigint'),
  int2: facts([21, 1005, 2], 'N', 'smallint', 'smallint'),
  int4: facts([23, 1007, 4], 'N', 'integer', 'integer'),
  text: facts([25, 1009, -1], 'S', 'text', 'varchar'),
  oid: facts([26, 1028, 4], 'N', 'oid', 'bigint'),
  json: facts([114, 199, -1], 'U', 'json', 'json'),
  float4: facts([700, 1021, 4], 'N', 'real', 'float'),
  float8: facts([701, 1022, 8], 'N', 'double precision', 'double'),
  bpchar: facts([1042, 1014, -1], 'S', 'character', 'varchar'),
  varchar: facts([1043, 1015, -1], 'S', 'character varying', 'varchar'),
  date: facts([1082, 1182, 4], 'D', 'date', 'date'),
  time: facts([1083, 1183, 8], 'D', 'time without time zone', 'time'),
  timestamp: facts([1114, 1115, 8], 'D', 'timestamp without time zone', 'timestamp'),
  timestamptz: facts([1184, 1185, 8], 'D', 'timestamp with time zone', 'timestamptz'),
  interval: facts([1186, 1187, 16], 'T', 'interval', 'interval'),
  numeric: facts([1700, 1231, -1], 'N', 'numeric', 'decimal'),
  uuid: facts([2950, 2951, 16], 'U', 'uuid', 'uuid'),
  jsonb: facts([3802, 3807, -1], 'U', 'jsonb', 'json'),
};

export type TypeName = keyof typeof table;

export interface PostgresType extends TypeFacts {
  /** Of an array, the name and the facts are those of its items, except for `oid` and `size`. */
  readonly name: TypeName;
  readonly isArray: boolean;
  readonly itemOid: number;
}

export const postgresTypes: readonly PostgresType[] = Object.keys(table).flatMap((key) => [
  typeNamed(key as TypeName),
  arrayOf(key as TypeName),
]);

const typesByOid = new Map(postgresTypes.map((type) => [type.oid, type]));

const namesByKind = {
  boolean: 'bool',
  tinyint: 'int2',
  smallint: 'int2',
  integer: 'int4',
  bigint: 'int8',
  ubigint: 'numeric',
  hugeint: 'numeric',
  decimal: 'numeric',
  float: 'float4',
  double: 'float8',
  varchar: 'text',
  json: 'json',
  blob: 'bytea',
  uuid: 'uuid',
  date: 'date',
  time: 'time',
  timestamp: 'timestamp',
  timestamp_ns: 'timestamp',
  timestamptz: 'timestamptz',
  timestamptz_ns: 'timestamptz',
  interval: 'interval',
  list: 'json',
  map: 'json',
  struct: 'json',
} as const satisfies Record<SqlType['kind'], TypeName>;

/** The types that results have. */
export type ResultTypeName = (typeof namesByKind)[SqlType['kind']] | 'oid';

/** This very object stands for `oid`. */
export const oidType: SqlType = { kind: 'bigint' };

export function resultNameOf(type: SqlType): ResultTypeName {
  return type === oidType ? 'oid' : namesByKind[type.kind];
}

export function typeWithOid(oid: number): PostgresType | undefined {
  return typesByOid.get(oid);
}

/** A list of lists is JSON, since PostgreSQL's arrays must be rectangular. */
export function postgresTypeOf(type: SqlType): PostgresType {
  return type.kind === 'list' && !isNested(type.items)
    ? arrayOf(resultNameOf(type.items))
    : typeNamed(resultNameOf(type));
}

export function isNested({ kind }: SqlType): boolean {
  return kind === 'list' || kind === 'map' || kind === 'struct';
}

/** `atttypmod`, which has the precision and scale of a decimal. */
export function modifierOf(type: SqlType): number {
  const item = type.kind === 'list' ? type.items : type;
  return item.kind === 'decimal' ? (item.precision << 16) + item.scale + 4 : -1;
}

function typeNamed(name: TypeName): PostgresType {
  return { ...table[name], name, isArray: false, itemOid: 0 };
}

function arrayOf(name: TypeName): PostgresType {
  const items = table[name];
  return { ...items, name, isArray: true, itemOid: items.oid, oid: items.arrayOid, size: -1 };
}
