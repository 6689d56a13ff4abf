/** The forms in which a result is printed. Spec: RFC 4180 (CSV). */
import { extname } from 'node:path';
import { type Cell, type Column, jsonTextOf, type SqlType, uniqueNames } from '@odradek/sql';
import { UsageMistake } from '../process/failure.ts';

const formats = ['table', 'csv', 'json', 'parquet'] as const;
export type Format = (typeof formats)[number];

const byEnding: Readonly<Record<string, Format>> = {
  '.txt': 'table',
  '.csv': 'csv',
  '.json': 'json',
  '.jsonl': 'json',
  '.ndjson': 'json',
  '.parquet': 'parquet',
};

/** Both return whole lines, or nothing. After `end`, no row is held back any more. */
export interface RowPrinter {
  add(rows: readonly (readonly Cell[])[]): string;
  end(): string;
}

/** Throws a `UsageMistake`. */
export function formatOf(name: string | undefined, file: string | undefined): Format {
  if (name === undefined && file === undefined) return 'table';
  const format =
    name === undefined
      ? byEnding[extname(file ?? '').toLowerCase()]
      : formats.find((each) => each === name.toLowerCase());
  if (format !== undefined) return format;
  throw new UsageMistake(
    name === undefined
      ? `--output ${file}: add --format, or end the name with ${Object.keys(byEnding).join(', ')}`
      : `--format ${name}: must be one of ${formats.join(', ')}`,
  );
}

/** Null is an empty field, and an empty text is `""`. */
export function csvPrinter(columns: readonly Column[]): RowPrinter {
  const field = (text: string): string =>
    /^$|[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  const line = (row: readonly Cell[]): string => {
    const fields = columns.map(({ type }, index) => {
      const cell = row[index] ?? null;
      return cell === null ? '' : field(textOf(cell, type));
    });
    return `${fields.join(',')}\n`;
  };
  let header = `${uniqueNames(columns).map(field).join(',')}\n`;
  const add: RowPrinter['add'] = (rows) => {
    const text = header + rows.map(line).join('');
    header = '';
    return text;
  };
  return { add, end: () => add([]) };
}

export function jsonPrinter(columns: readonly Column[]): RowPrinter {
  const names = uniqueNames(columns);
  const fields = columns.map(({ type }, index) => ({ name: names[index] ?? '', type }));
  const type = { kind: 'struct', fields } as const;
  return { add: (rows) => rows.map((row) => `${jsonTextOf(row, type)}\n`).join(''), end: () => '' };
}

/** Nested values are JSON. */
export function textOf(cell: NonNullable<Cell>, type: SqlType): string {
  if (typeof cell !== 'object') return String(cell);
  const json = jsonTextOf(cell, type);
  return type.kind === 'interval' ? json.slice(1, -1) : json;
}
