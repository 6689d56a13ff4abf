/** From DuckDB's types and values to those of a result. */
import {
  DuckDBBlobValue,
  DuckDBIntervalValue,
  DuckDBListValue,
  DuckDBMapValue,
  type DuckDBPreparedStatement,
  DuckDBStructValue,
  type DuckDBType,
  DuckDBTypeId,
  type DuckDBValue,
} from '@duckdb/node-api';
import type { Cell, Column, ScalarKind, SqlType } from '../model/types.ts';
import { withoutMacroNames } from '../postgres/functions/index.ts';

/** Types that we lack become one that holds all their values. */
const kinds: Partial<Record<DuckDBTypeId, ScalarKind>> = {
  [DuckDBTypeId.BOOLEAN]: 'boolean',
  [DuckDBTypeId.TINYINT]: 'tinyint',
  [DuckDBTypeId.UTINYINT]: 'smallint',
  [DuckDBTypeId.SMALLINT]: 'smallint',
  [DuckDBTypeId.USMALLINT]: 'integer',
  [DuckDBTypeId.INTEGER]: 'integer',
  [DuckDBTypeId.UINTEGER]: 'bigint',
  [DuckDBTypeId.BIGINT]: 'bigint',
  [DuckDBTypeId.UBIGINT]: 'ubigint',
  [DuckDBTypeId.HUGEINT]: 'hugeint',
  [DuckDBTypeId.FLOAT]: 'float',
  [DuckDBTypeId.DOUBLE]: 'double',
  [DuckDBTypeId.BLOB]: 'blob',
  [DuckDBTypeId.UUID]: 'uuid',
  [DuckDBTypeId.DATE]: 'date',
  [DuckDBTypeId.TIME]: 'time',
  [DuckDBTypeId.TIMESTAMP_S]: 'timestamp',
  [DuckDBTypeId.TIMESTAMP_MS]: 'timestamp',
  [DuckDBTypeId.TIMESTAMP]: 'timestamp',
  [DuckDBTypeId.TIMESTAMP_NS]: 'timestamp_ns',
  [DuckDBTypeId.TIMESTAMP_TZ]: 'timestamptz',
  [DuckDBTypeId.TIMESTAMP_TZ_NS]: 'timestamptz_ns',
  [DuckDBTypeId.INTERVAL]: 'interval',
  [DuckDBTypeId.UNION]: 'json',
  [DuckDBTypeId.VARIANT]: 'json',
};

export function columnsOf(statement: DuckDBPreparedStatement): Column[] {
  return Array.from({ length: statement.columnCount }, (_, index) => ({
    name: withoutMacroNames(statement.columnName(index)),
    type: sqlTypeOf(statement.columnType(index)),
  }));
}

export function sqlTypeOf(type: DuckDBType): SqlType {
  if (type.alias === 'JSON') return { kind: 'json' };
  if (type.typeId === DuckDBTypeId.DECIMAL)
    return { kind: 'decimal', precision: type.width, scale: type.scale };
  if (type.typeId === DuckDBTypeId.LIST || type.typeId === DuckDBTypeId.ARRAY)
    return { kind: 'list', items: sqlTypeOf(type.valueType) };
  if (type.typeId === DuckDBTypeId.MAP)
    return { kind: 'map', keys: sqlTypeOf(type.keyType), values: sqlTypeOf(type.valueType) };
  if (type.typeId !== DuckDBTypeId.STRUCT) return { kind: kinds[type.typeId] ?? 'varchar' };
  // A tuple, or a struct without fields.
  if (!('entryNames' in type) || type.entryNames.every((name) => name === ''))
    return { kind: 'json' };
  const fields = type.entryTypes.map((each, index) => ({
    name: type.entryNames[index] ?? '',
    type: sqlTypeOf(each),
  }));
  return { kind: 'struct', fields };
}

/** Replaces the types within a type that have no parts. */
export function withScalars(type: SqlType, replace: (scalar: SqlType) => SqlType): SqlType {
  switch (type.kind) {
    case 'list':
      return { ...type, items: withScalars(type.items, replace) };
    case 'map':
      return {
        ...type,
        keys: withScalars(type.keys, replace),
        values: withScalars(type.values, replace),
      };
    case 'struct': {
      const fields = type.fields.map(({ name, type }) => ({
        name,
        type: withScalars(type, replace),
      }));
      return { ...type, fields };
    }
    default:
      return replace(type);
  }
}

const readDirectly = [
  'boolean',
  'tinyint',
  'smallint',
  'integer',
  'double',
  'json',
  'blob',
  'interval',
];

/** What a value is cast to before `cellOf` reads it. DuckDB writes digits and times faster than JavaScript. */
export function readableType(type: SqlType): SqlType {
  return withScalars(type, (scalar) =>
    readDirectly.includes(scalar.kind) ? scalar : { kind: 'varchar' },
  );
}

/** `value` has the `readableType` of `type`. */
export function cellOf(value: DuckDBValue, type: SqlType): Cell {
  if (value === null || typeof value === 'boolean') return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  if (typeof value === 'string') return cellOfText(value, type);
  if (value instanceof DuckDBBlobValue) return Buffer.from(value.bytes).toString('base64');
  if (value instanceof DuckDBIntervalValue) return [value.months, value.days, String(value.micros)];
  if (value instanceof DuckDBListValue && type.kind === 'list')
    return value.items.map((item) => cellOf(item, type.items));
  if (value instanceof DuckDBMapValue && type.kind === 'map')
    return value.entries.map(({ key, value }) => [
      cellOf(key, type.keys),
      cellOf(value, type.values),
    ]);
  if (value instanceof DuckDBStructValue && type.kind === 'struct')
    return type.fields.map((field) => cellOf(value.entries[field.name] ?? null, field.type));
  throw new TypeError(`a value of the type ${type.kind} has an unexpected form`);
}

function cellOfText(text: string, { kind }: SqlType): Cell {
  if (kind === 'float') {
    const number = Number(text.replace('inf', 'Infinity'));
    return Number.isFinite(number) ? number : String(number);
  }
  const isDated = kind === 'date' || kind.startsWith('timestamp');
  return isDated && text.includes(' (BC)') ? `${text.replace(' (BC)', '')} BC` : text;
}
