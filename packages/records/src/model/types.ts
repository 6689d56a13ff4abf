/** `@odradek/records/types`: the types of columns. */

/** DuckDB's names. `timestamptz` is an instant, and `timestamp` a reading of some local clock. */
export const scalarKinds = [
  'boolean',
  'tinyint',
  'smallint',
  'integer',
  'bigint',
  'ubigint',
  'hugeint',
  'float',
  'double',
  'varchar',
  'json',
  'blob',
  'uuid',
  'date',
  'time',
  'timestamp',
  'timestamp_ns',
  'timestamptz',
  'timestamptz_ns',
  'interval',
] as const;

export type ScalarKind = (typeof scalarKinds)[number];

export const DECIMAL_DIGITS_MAX = 38;

interface Strictness {
  /** Its column takes no value whose meaning it would have to guess, such as `"007"` as a number, or a number as a time. */
  readonly isStrict?: boolean;
  /** Its field has only been null, so it is text for want of a type. If it is strict too, it takes only text. */
  readonly isUntyped?: boolean;
}

/** Every value can be null. */
export type SqlType =
  | ({ readonly kind: ScalarKind } & Strictness)
  | ({ readonly kind: 'decimal'; readonly precision: number; readonly scale: number } & Strictness)
  | { readonly kind: 'list'; readonly items: SqlType }
  | { readonly kind: 'map'; readonly keys: SqlType; readonly values: SqlType }
  | { readonly kind: 'struct'; readonly fields: readonly Column[] };

export interface Column {
  readonly name: string;
  readonly type: SqlType;
}

/** The type as it is written in a statement. */
export function typeText(type: SqlType): string {
  switch (type.kind) {
    case 'decimal':
      return `DECIMAL(${type.precision},${type.scale})`;
    case 'list':
      return `${typeText(type.items)}[]`;
    case 'map':
      return `MAP(${typeText(type.keys)}, ${typeText(type.values)})`;
    case 'struct':
      return `STRUCT(${columnsText(type.fields)})`;
    default:
      return type.kind.toUpperCase();
  }
}

export function columnsText(columns: readonly Column[]): string {
  return columns.map(({ name, type }) => `${quotedName(name)} ${typeText(type)}`).join(', ');
}

export function quotedName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
