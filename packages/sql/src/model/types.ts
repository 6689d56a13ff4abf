/** The types of columns, and the form in which their values leave the engine. */
export {
  type Column,
  columnsText,
  DECIMAL_DIGITS_MAX,
  quotedName,
  type ScalarKind,
  type SqlType,
  scalarKinds,
  typeText,
} from '@odradek/records/types';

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

/** Stands for PostgreSQL's `numeric` where a result has no fixed number of decimal places, as a quotient does. */
export const numericType = { kind: 'decimal', precision: 38, scale: 20 } as const;

export function quotedText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
