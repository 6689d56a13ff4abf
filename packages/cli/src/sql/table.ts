/** A result as a table for people. Its first rows decide the layout, and the rest is not held back. */
import type { Cell, Column, SqlType } from '@odradek/sql';
import { displayWidth, oneLine } from './display-text.ts';
import { type RowPrinter, textOf } from './formats.ts';

const HELD_ROWS_MAX = 1000;
const HELD_LENGTH_MAX = 1_000_000;
/** A longer value is printed whole, but the other rows are not padded to it. */
const PADDED_WIDTH_MAX = 100;
const GAP = '  ';

const numberKinds: ReadonlySet<SqlType['kind']> = new Set([
  'tinyint',
  'smallint',
  'integer',
  'bigint',
  'ubigint',
  'hugeint',
  'float',
  'double',
  'decimal',
] as const);

type Texts = readonly string[];

export class TablePrinter implements RowPrinter {
  readonly #columns: readonly Column[];
  readonly #titles: Texts;
  readonly #terminalWidth: number;
  readonly #widths: number[];
  #held: Texts[] = [];
  #heldLength = 0;
  /** `stacked` has a line for each value, since a row is too wide for the terminal. */
  #layout: 'undecided' | 'rows' | 'stacked' = 'undecided';

  constructor(columns: readonly Column[], terminalWidth = Infinity) {
    this.#columns = columns;
    this.#titles = columns.map(({ name }) => oneLine(name));
    this.#terminalWidth = terminalWidth;
    this.#widths = this.#titles.map(displayWidth);
  }

  add(rows: readonly (readonly Cell[])[]): string {
    for (const row of rows) {
      const texts = this.#columns.map(({ type }, index) => cellText(row[index] ?? null, type));
      for (const [index, text] of texts.entries()) {
        const width = Math.min(displayWidth(text), PADDED_WIDTH_MAX);
        this.#widths[index] = Math.max(this.#widths[index] ?? 0, width);
        this.#heldLength += text.length;
      }
      this.#held.push(texts);
    }
    const hasRoom = this.#held.length < HELD_ROWS_MAX && this.#heldLength < HELD_LENGTH_MAX;
    return this.#layout === 'undecided' && hasRoom ? '' : this.end();
  }

  end(): string {
    const rows = this.#held;
    this.#held = [];
    if (this.#layout === 'rows') return rows.map((row) => this.#line(row)).join('');
    if (this.#layout === 'stacked') return rows.map((row) => `\n${this.#stacked(row)}`).join('');
    const width = this.#widths.reduce((sum, each) => sum + GAP.length + each, -GAP.length);
    if (width > this.#terminalWidth && rows.length > 0 && this.#columns.length > 1) {
      this.#layout = 'stacked';
      return rows.map((row) => this.#stacked(row)).join('\n');
    }
    this.#layout = 'rows';
    const rules = this.#widths.map((each) => '-'.repeat(Math.min(each, this.#terminalWidth)));
    return [this.#titles, rules, ...rows].map((row) => this.#line(row)).join('');
  }

  #line(texts: Texts): string {
    const cells = this.#columns.map(({ type }, index) => {
      const text = texts[index] ?? '';
      const padding = paddingOf(text, this.#widths[index] ?? 0);
      if (numberKinds.has(type.kind)) return padding + text;
      return index === texts.length - 1 ? text : text + padding;
    });
    return `${cells.join(GAP)}\n`;
  }

  #stacked(texts: Texts): string {
    const width = Math.max(...this.#titles.map(displayWidth));
    return this.#titles
      .map((title, index) => `${title}${paddingOf(title, width)}${GAP}${texts[index]}\n`)
      .join('');
  }
}

function paddingOf(text: string, width: number): string {
  return ' '.repeat(Math.max(0, width - displayWidth(text)));
}

function cellText(cell: Cell, type: SqlType): string {
  if (cell === null) return 'NULL';
  if (type.kind !== 'blob') return oneLine(textOf(cell, type));
  // As DuckDB shows bytes, so that a key which is text can be read.
  return Buffer.from(String(cell), 'base64')
    .toString('latin1')
    .replace(/[^ -[\]-~]/g, (byte) => `\\x${Buffer.from(byte, 'latin1').toString('hex')}`);
}
