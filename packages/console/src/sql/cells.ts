/** The columns and values of a result, as the page shows them. */
import { type Cell, type Column, jsonTextOf, type SqlType, typeText } from '@odradek/sql';

export interface AnswerColumn {
  readonly name: string;
  readonly type: string;
  readonly role: 'number' | 'time' | 'label';
}

export type AnswerRow = readonly (string | null)[];

const TEXT_LENGTH_MAX = 2000;
const numbers = /^(?:tinyint|smallint|integer|u?bigint|hugeint|float|double|decimal)$/;

export function shownColumn({ name, type }: Column): AnswerColumn {
  return { name, type: typeText(type), role: roleOf(type) };
}

export function shownRow(cells: readonly Cell[], columns: readonly Column[]): AnswerRow {
  return columns.map(({ type }, index) => textOf(cells[index] ?? null, type));
}

export function lengthOf(row: AnswerRow): number {
  return row.reduce((sum, text) => sum + (text?.length ?? 0), 0);
}

function roleOf({ kind }: SqlType): AnswerColumn['role'] {
  if (numbers.test(kind)) return 'number';
  return kind === 'date' || kind.startsWith('timestamp') ? 'time' : 'label';
}

function textOf(cell: Cell, type: SqlType): string | null {
  if (cell === null) return null;
  const text = typeof cell === 'object' ? jsonTextOf(cell, type) : String(cell);
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text;
}
