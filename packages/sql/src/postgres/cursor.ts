/** Sends the rows of a result, as fast as the client reads them and as many as it asks for. */
import type { Result, Summary } from '../model/session.ts';
import type { Cell, Column } from '../model/types.ts';
import type { Channel } from './channel.ts';
import { type CopyFormat, linesIn } from './copy.ts';
import { type Direction, onlyForward } from './cursor-commands.ts';
import { columnCountOf } from './responses.ts';
import { cellWriterFor, type Format, textFormatFor } from './values/results.ts';

type Row = readonly Cell[];

type Rows = Pick<Result, 'columns' | 'batches'> & {
  readonly command: Result['command'] | 'SHOW' | 'FETCH';
};

export type Sent =
  | { readonly type: 'suspended' }
  | { readonly type: 'complete'; readonly tag: string; readonly warnings: readonly string[] };

/** `PGCOPY\n\377\r\n\0`, no flags, and no extension. */
const BINARY_HEADER = '5047434f50590aff0d0a000000000000000000';
const ENDING_MS_MAX = 500;
const noSummary: Summary = { rowCount: 0, recordCount: 0, skippedCount: 0, warnings: [] };

export class Cursor {
  readonly #rows: Rows;
  #batch: readonly Row[] = [];
  #index = 0;
  #isComplete = false;
  /** The number of rows that were passed. */
  #position = 0;
  /** From the summary. */
  #rowCount = 0;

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
    if (command === 'INSERT')
      return { type: 'complete', tag: `INSERT 0 ${this.#rowCount}`, warnings };
    const isCounted = command === 'SELECT' || command === 'FETCH';
    return { type: 'complete', tag: isCounted ? `${command} ${count}` : command, warnings };
  }

  /** The rows of a `FETCH`. Closing them leaves this cursor open. */
  fetch(direction: Direction): Cursor {
    const batches = this.#fetched(direction);
    return new Cursor({ command: 'FETCH', columns: this.columns, batches });
  }

  async move(direction: Direction): Promise<Sent> {
    const { type, count } = direction;
    if (count === (type === 'absolute' ? this.#position : 0) && !(count > 0 && this.#isComplete)) {
      const isOnRow = this.#position > 0 && !this.#isComplete;
      return { type: 'complete', tag: `MOVE ${Number(isOnRow)}`, warnings: [] };
    }
    const batches = this.#fetched(direction);
    for (let total = 0; ;) {
      const next = await batches.next();
      if (next.done)
        return { type: 'complete', tag: `MOVE ${total}`, warnings: next.value.warnings };
      total += next.value.length;
    }
  }

  async sendCopy(channel: Channel, format: CopyFormat): Promise<Sent> {
    if (format.name === 'binary') return this.#sendBinaryCopy(channel);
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

  /**
   * Frees the engine, unless it is busy: then the caller must cancel the statement. That ends the
   * engine's process, so a result whose rows were all sent gets a moment to end by itself. Drivers
   * close such results all the time, when they have asked for one row.
   */
  async close(): Promise<void> {
    const { command, batches } = this.#rows;
    const mayEnd = command === 'SELECT' && this.#position > 0 && this.#index >= this.#batch.length;
    if (mayEnd && !this.#isComplete) {
      const late = Promise.withResolvers<'late'>();
      using _timer = setTimeout(() => late.resolve('late'), ENDING_MS_MAX);
      // Nobody has asked for the rows in which it may fail.
      const next = batches.next().catch(() => undefined);
      if ((await Promise.race([next, late.promise])) === 'late') return;
    }
    await batches.return(noSummary);
  }

  async #sendBinaryCopy(channel: Channel): Promise<Sent> {
    const { out } = channel;
    const columnCount = columnCountOf(this.columns);
    const writers = this.columns.map(({ type }) => cellWriterFor(type, 'binary'));
    out.begin('H').byte(1).int16(columnCount);
    for (const _ of writers) out.int16(1);
    out.end();
    // Drivers expect the header in one message with what follows it, as PostgreSQL sends it.
    let header = BINARY_HEADER;
    const { count, warnings = [] } = await this.#send(channel, Infinity, (row) => {
      out.begin('d').text(header, 'hex').int16(columnCount);
      header = '';
      for (let index = 0; index < columnCount; index++) writers[index]?.(out, row[index] ?? null);
      out.end();
    });
    out.begin('d').text(header, 'hex').int16(-1).end();
    out.begin('c').end();
    return { type: 'complete', tag: `COPY ${count}`, warnings };
  }

  async *#fetched({ type, count }: Direction): Rows['batches'] {
    const distance = type === 'absolute' ? count - this.#position : count;
    if (distance < 0 || (distance === 0 && this.#position > 0)) throw onlyForward();
    const end = this.#position + distance;
    const start = type === 'forward' ? this.#position : end - 1;
    while (this.#position < end && !this.#isComplete) {
      if (this.#index >= this.#batch.length) {
        const summary = await this.#readBatch();
        if (summary !== undefined) return summary;
      }
      const length = Math.min(this.#batch.length - this.#index, end - this.#position);
      const first = this.#index + Math.max(0, start - this.#position);
      this.#index += length;
      this.#position += length;
      yield this.#batch.slice(first, this.#index);
    }
    return noSummary;
  }

  /** Returns the summary if no batch is left. */
  async #readBatch(): Promise<Summary | undefined> {
    const next = await this.#rows.batches.next();
    this.#isComplete = next.done === true;
    if (next.done) {
      this.#rowCount = next.value.rowCount;
      return next.value;
    }
    this.#batch = next.value;
    this.#index = 0;
    return undefined;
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
        this.#position++;
        if (channel.isFull) await channel.flush();
        continue;
      }
      // The next change may be hours away.
      const { command } = this.#rows;
      if (command === 'SUBSCRIBE' || (command === 'FETCH' && count > 0)) await channel.flush();
      const summary = await this.#readBatch();
      if (summary !== undefined) return { count, warnings: summary.warnings };
    }
    return { count };
  }
}
