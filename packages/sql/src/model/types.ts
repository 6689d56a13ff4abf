/** The types of columns, and the form in which their values leave the engine. */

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

/**
 * A value of a result. It is exact, and survives `JSON.stringify`.
 *
 * | type | form |
 * |---|---|
 * | `tinyint`, `smallint`, `integer` | a number |
 * | `float`, `double` | a number, or `'NaN'`, `'Infinity'`, `'-Infinity'` |
 * | `bigint`, `ubigint`, `hugeint`, `decimal` | digits, as in `'-12.50'` |
 * | `json` | its text |
 * | `blob` | Base64 |
 * | dates and times | as PostgreSQL writes them, in the session's time zone: `'2026-03-01 09:30:00.25+01'`, `'infinity'` |
 * | `interval` | an array of months, days, and the digits of microseconds |
 * | `list` | an array |
 * | `map` | an array of pairs |
 * | `struct` | an array, in the order of its fields |
 */
export type Cell = null | boolean | number | string | readonly Cell[];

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

export function quotedText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
