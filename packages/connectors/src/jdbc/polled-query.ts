/** Reads the rows of a table or query that come after its offset. */
import { DataError, type Position, type Schema, type SourceRecord } from '@odradek/connect';
import { type Cell, type Column, parseCell, structOf } from '../sql/columns.ts';
import type { Database } from './database.ts';
import type { SourceConfig } from './source-settings.ts';

export interface Origin {
  /** The name of the table, or empty. */
  readonly name: string;
  /** What comes after FROM. */
  readonly from: string;
  readonly partition: Position;
}

export class PolledQuery {
  readonly #database: Database;
  readonly #config: SourceConfig;
  readonly #origin: Origin;
  /** The expressions that rows are ordered by, under their names in the offset. */
  readonly #order = new Map<'timestamp' | 'incrementing', string>();
  #offset: Position | undefined;

  constructor(
    database: Database,
    config: SourceConfig,
    origin: Origin,
    offset: Position | undefined,
  ) {
    this.#database = database;
    this.#config = config;
    this.#origin = origin;
    this.#offset = offset;
    const column = (name: string): string => `polled.${database.quote(name)}`;
    const times = config['timestamp.column.name'].map(column);
    if (config.mode.includes('timestamp'))
      this.#order.set('timestamp', times.length === 1 ? times.join() : `COALESCE(${times.join()})`);
    if (config.mode.includes('incrementing'))
      this.#order.set('incrementing', column(config['incrementing.column.name']));
  }

  /**
   * Rows may share a time, and an offset counts only after the last of them. So each record is kept
   * back until the next row is known.
   */
  async *poll(): AsyncGenerator<readonly SourceRecord[]> {
    const { name, partition: sourcePartition } = this.#origin;
    const topic = this.#config['topic.prefix'] + name;
    const parts = [...this.#order.keys()];
    let valueSchema: Schema | undefined;
    let held: { record: SourceRecord; place: readonly Cell[] } | undefined;
    const release = (next: readonly Cell[]): SourceRecord[] => {
      if (held === undefined) return [];
      const { record, place } = held;
      if (place.every((cell, index) => cell === next[index])) return [record];
      this.#offset = Object.fromEntries(parts.map((part, index) => [part, place[index] ?? null]));
      return [{ ...record, sourcePartition, sourceOffset: this.#offset }];
    };
    for await (const batch of this.#database.select(this.#sql(), this.#config['batch.max.rows'])) {
      const columns = batch.columns.slice(0, batch.columns.length - parts.length);
      valueSchema ??= structOf(columns, name || undefined);
      yield batch.rows.flatMap((row) => {
        const place = row.slice(columns.length);
        const released = release(place);
        held = {
          record: { topic, value: valueOf(row, columns, name || 'the query'), valueSchema },
          place,
        };
        return released;
      });
    }
    yield release([]);
  }

  #sql(): string {
    const order = [...this.#order.values()];
    const select = `SELECT ${['polled.*', ...order].join()} FROM ${this.#origin.from} AS polled`;
    if (order.length === 0) return select;
    const conditions = order.map((part) => `${part} IS NOT NULL`);
    const time = this.#order.get('timestamp');
    if (time !== undefined)
      conditions.push(
        this.#database.isPast(time, Math.ceil(this.#config['timestamp.delay.interval.ms'] / 1000)),
      );
    if (this.#offset !== undefined) {
      const last = [...this.#order.keys()].map((part) => literalOf(this.#offset?.[part], part));
      // MySQL needs the first of the two to use an index.
      conditions.push(`${order[0]} >= ${last[0]}`, `(${order.join()}) > (${last.join()})`);
    }
    return `${select} WHERE ${conditions.join(' AND ')} ORDER BY ${order.join()}`;
  }
}

function valueOf(row: readonly Cell[], columns: readonly Column[], table: string): unknown {
  return Object.fromEntries(
    columns.map((column, index) => [column.name, parseCell(column, row[index] ?? null, table)]),
  );
}

function literalOf(stored: unknown, part: string): string {
  const text = String(stored);
  if (/^-?\d+(\.\d+)?$/.test(text)) return text;
  if (/^[\d :.TZ+-]+$/.test(text)) return `'${text}'`;
  throw new DataError(
    `the ${part} offset is neither a number nor a time: check ${part}.column.name, and reset the offsets after a change of mode`,
  );
}
