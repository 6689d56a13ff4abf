/** Tables and figures as the page writes them. */
import type { Spread } from './figures.ts';

export interface Column<Row> {
  readonly title: string;
  readonly isText?: true;
  /** Undefined if it was not measured. */
  readonly cell: (row: Row) => string | number | undefined;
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

export function ranged(spread: Spread | undefined): string {
  if (spread === undefined) return 'late';
  const short = (value: number): string => (value < 10 ? value.toFixed(1) : whole(value));
  return `${short(spread.median)} (${short(spread.least)}–${short(spread.most)})`;
}

/** With at most three significant digits. */
export function whole(value: number): string {
  return Math.round(Number(value.toPrecision(3))).toLocaleString('en-US');
}
