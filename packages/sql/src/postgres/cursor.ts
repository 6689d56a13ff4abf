/** Sends the rows of a result, as fast as the client reads them and as many as it asks for. */
import type { Result, Summary } from '../model/session.ts';
import type { Cell, Column } from '../model/types.ts';
import type { Channel } from './channel.ts';
import { type CopyFormat, linesIn } from './copy.ts';
import { columnCountOf } from './responses.ts';
import { cellWriterFor, type Format, textFormatFor } from './values/results.ts';

type Row = readonly Cell[];

type Rows = Pick<Result, 'columns' | 'batches'> & {
  readonly command: Result['command'] | 'SHOW';
};

export type Sent =
  | { readonly type: 'suspended' }
  | { readonly type: 'complete'; readonly tag: string; readonly warnings: readonly string[] };

const noSummary: Summary = { rowCount: 0, recordCount: 0, skippedCount: 0, warnings: [] };

export class Cursor {
  readonly #rows: Rows;
  #batch: readonly Row[] = [];
  #index = 0;
  #isComplete = false;

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  static showing(columns: readonly Column[], rows: readonly Row[]): Cursor {
    async function* batches(): Rows['batches'] {
      yield rows;
      return noSummary;
    }
    return new Cursor({ command: 'SHOW', columns, batches: batches() });
  }

  get columns(): readonly Column[] {
    return this.#rows.columns;
  }

  async sendRows(channel: Channel, formats: readonly Format[], countMax: number): Promise<Sent> {
    const { out } = channel;
    const { command, columns } = this.#rows;
    const columnCount = columnCountOf(columns);
    const writers = columns.map(({ type }, index) => cellWriterFor(type, formats[index] ?? 'text'));
    const { count, warnings } = await this.#send(channel, countMax, (row) => {
      out.begin('D').int16(columnCount);
      for (let index = 0; index < columnCount; index++) writers[index]?.(out, row[index] ?? null);
      out.end();
    });
    if (warnings === undefined) return { type: 'suspended' };
    return { type: 'complete', tag: command === 'SELECT' ? `SELECT ${count}` : command, warnings };
  }

  async sendCopy(channel: Channel, format: CopyFormat): Promise<Sent> {
    const { out } = channel;
    const { columns } = this;
    const lineOf = linesIn(format);
    const texts = columns.map(({ type }) => textFormatFor(type));
    out.begin('H').byte(0).int16(columnCountOf(columns));
    for (const _ of columns) out.int16(0);
    out.end();
    const send = (values: readonly (string | null)[]): void =>
      out.begin('d').text(lineOf(values)).end();
    if (format.hasHeader) send(columns.map(({ name }) => name));
    const { count, warnings = [] } = await this.#send(channel, Infinity, (row) =>
      send(row.map((cell, index) => (cell === null ? null : (texts[index]?.(cell) ?? null)))),
    );
    out.begin('c').end();
    return { type: 'complete', tag: `COPY ${count}`, warnings };
  }

  /** Frees the engine. */
  async close(): Promise<void> {
    await this.#rows.batches.return(noSummary);
  }

  /** There are `warnings` once the last row is sent. */
  async #send(
    channel: Channel,
    countMax: number,
    write: (row: Row) => void,
  ): Promise<{ count: number; warnings?: readonly string[] }> {
    let count = 0;
    if (this.#isComplete) return { count, warnings: [] };
    while (count < countMax) {
      const row = this.#batch[this.#index++];
      if (row !== undefined) {
        write(row);
        count++;
        if (channel.isFull) await channel.flush();
        continue;
      }
      // The next change may be hours away.
      if (this.#rows.command === 'SUBSCRIBE') await channel.flush();
      const next = await this.#rows.batches.next();
      this.#isComplete = next.done === true;
      if (next.done) return { count, warnings: next.value.warnings };
      this.#batch = next.value;
      this.#index = 0;
    }
    return { count };
  }
}
