/** The form in which the rows of a table, and those that it should have, are compared. */
import { hash } from 'node:crypto';
import { recordColumns } from '../format/record-columns.ts';
import type { Field } from '../format/schema.ts';
import type { Rows } from '../parquet/rows.ts';
import { type Cell, type CellRules, cellReadersOf } from './cells.ts';

export interface RowEntry {
  /** The JSON of `_key`. */
  readonly key: string;
  /** These three are -1 in a row that does not say. */
  readonly partition: number;
  readonly offset: number;
  readonly timeMs: number;
  /** For each column; empty for null. */
  readonly cells: readonly string[];
}

/** The cell of a column that the row's file does not have. */
export const ABSENT = '?';
/** Longer values are kept as their hashes, which are longer than this. */
const PLAIN_CHARS_MAX = 20;
const HASH_CHARS = 22;
const DAY_MS = 86_400_000;

export class RowForm {
  /** As `schemaWithOrigins` has them. */
  readonly fields: readonly Field[];
  /** The names in the table. */
  readonly names: readonly string[];
  readonly #rules: CellRules;
  readonly #normalForms = new Map<number, (text: string) => string>();

  constructor(fields: readonly Field[], rules: CellRules) {
    this.fields = fields;
    this.names = fields.map(({ name, storedName }) => storedName ?? name);
    this.#rules = rules;
  }

  /** -1 if the table lacks that column of the record. */
  indexOf(part: keyof typeof recordColumns): number {
    return this.fields.findIndex(({ name }) => name === recordColumns[part]);
  }

  /** In the rows that are read from now on, texts of this column are equal if their normal forms are. */
  normalize(column: number, normalFormOf: (text: string) => string): void {
    this.#normalForms.set(column, normalFormOf);
  }

  *entriesOf(rows: Rows): Generator<RowEntry> {
    const readers = cellReadersOf(rows, this.fields, this.#rules);
    const parts = ['key', 'partition', 'offset', 'timestamp'] as const;
    const [key = -1, partition = -1, offset = -1, time = -1] = parts.map((each) =>
      this.indexOf(each),
    );
    for (let row = 0; row < rows.count; row++) {
      const cells = readers.map((read) => read?.());
      for (const [column, normalFormOf] of this.#normalForms) {
        const cell = cells[column];
        if (typeof cell === 'string') cells[column] = normalFormOf(cell);
      }
      yield {
        key: JSON.stringify(cells[key] ?? null),
        partition: Number(cells[partition] ?? -1),
        offset: Number(cells[offset] ?? -1),
        timeMs: Number(cells[time] ?? -1000) / 1000,
        cells: cells.map(shortened),
      };
    }
  }

  /** For people, by the names of its fields. */
  partsOf(key: string): Readonly<Record<string, string | null>> {
    const index = this.indexOf('key');
    const { type = 'string' } = this.fields[index] ?? {};
    const cell = JSON.parse(key) as Cell;
    if (cell === null || typeof type === 'string' || type.type !== 'struct')
      return { [this.names[index] ?? recordColumns.key]: shown(cell, type) };
    const members = new Map<string, Cell>(Object.entries(cell));
    return Object.fromEntries(
      type.fields.map(({ name, type: own }) => [name, shown(members.get(name) ?? null, own)]),
    );
  }
}

function shortened(cell: Cell | undefined): string {
  if (cell === undefined) return ABSENT;
  if (cell === null) return '';
  const text = typeof cell === 'string' ? `'${cell}` : JSON.stringify(cell);
  return text.length <= PLAIN_CHARS_MAX
    ? text
    : hash('sha256', text, 'base64').slice(0, HASH_CHARS);
}

function shown(cell: Cell, type: Field['type']): string | null {
  if (typeof cell !== 'string') return cell && JSON.stringify(cell);
  if (type === 'uuid') return cell.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  if (type === 'date') return new Date(Number(cell) * DAY_MS).toJSON()?.split('T')[0] ?? cell;
  const isTime = type === 'timestamp' || type === 'timestamptz';
  return isTime ? (new Date(Number(cell) / 1000).toJSON() ?? cell) : cell;
}
