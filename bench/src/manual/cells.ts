/** Tables and figures as the manual writes them. */
import { median } from '../measuring/measurements.ts';

export interface Column<Row> {
  readonly title: string;
  readonly isText?: true;
  /** Undefined if it was not measured. */
  readonly cell: (row: Row) => string | number | undefined;
}

export interface Spread {
  readonly median: number;
  readonly least: number;
  readonly most: number;
}

/** Leaves out columns in which nothing was measured. */
export function table<Row>(all: readonly Column<Row>[], rows: readonly Row[]): string[] {
  const columns = all.filter(({ cell }) => rows.some((row) => cell(row) !== undefined));
  const line = (cells: readonly (string | number)[]): string => `| ${cells.join(' | ')} |`;
  return [
    line(columns.map(({ title }) => title)),
    `|${columns.map(({ isText }) => (isText ? '---' : '--:')).join('|')}|`,
    ...rows.map((row) => line(columns.map(({ cell }) => cell(row) ?? '–'))),
  ];
}

export function spreadOfValues(values: readonly number[]): Spread {
  return { median: median(values), least: Math.min(...values), most: Math.max(...values) };
}

/** Without the range if it says nothing more than the median. */
export function ranged(spread: Spread): string {
  const [least, most] = [rounded(spread.least), rounded(spread.most)];
  return least === most ? least : `${rounded(spread.median)} (${least}–${most})`;
}

/** With two significant digits below 100, and three from there on. */
export function rounded(value: number): string {
  const short = Number(value.toPrecision(value < 100 ? 2 : 3));
  return short > 0 && short < 10 ? short.toPrecision(2) : short.toLocaleString('en-US');
}
