/** Writes records in their order, in one transaction. Neighbours of one shape share a statement. */
import { DataError, type SinkRecord, toJsonText } from '@odradek/connect';
import { convertEach } from '../tasks/each-record.ts';
import type { Database, Write } from './database.ts';
import { haveSameShape, shapeOf } from './row-shape.ts';
import type { SinkConfig } from './sink-settings.ts';
import { Tables } from './tables.ts';
import { binderOf } from './values.ts';

type Reject = (record: SinkRecord, error: unknown) => void;
type Run = [SinkRecord, ...SinkRecord[]];

interface Step {
  readonly target: Omit<Write, 'rows'>;
  readonly entries: readonly { readonly record: SinkRecord; readonly row: readonly unknown[] }[];
}

export class TableWriter implements Disposable {
  readonly #database: Database;
  readonly #config: SinkConfig;
  readonly #tables: Tables;

  constructor(database: Database, config: SinkConfig) {
    this.#database = database;
    this.#config = config;
    this.#tables = new Tables(database, config);
  }

  /** After an error, the writer has to be disposed of, which rolls the transaction back. */
  async write(records: readonly SinkRecord[], reject: Reject): Promise<void> {
    const database = this.#database;
    const steps: Step[] = [];
    // Tables are changed first, because that would commit a transaction of MySQL.
    for (const run of runsOf(records)) steps.push(...(await this.#prepare(run, reject)));
    const needsTransaction = steps.length > 1 || database.writesAtomically !== true;
    try {
      if (needsTransaction) await database.run('BEGIN');
      for (const step of steps) await database.write({ ...step.target, rows: latestRows(step) });
      if (!needsTransaction) return;
    } catch (error) {
      if (!database.isRefusal(error)) throw error;
      if (needsTransaction) await database.run('ROLLBACK');
      await database.run('BEGIN');
      for (const step of steps) await this.#writeSingly(step, reject);
    }
    await database.run('COMMIT');
  }

  [Symbol.dispose](): void {
    this.#database[Symbol.dispose]();
  }

  async #prepare(run: Run, reject: Reject): Promise<readonly Step[]> {
    const found = await this.#layout(run[0]).catch((error: unknown) => {
      if (!(error instanceof DataError)) throw error;
      for (const record of run) reject(record, error);
    });
    if (found === undefined) return [];
    const entries = convertEach({ reject }, run, (record) => ({
      record,
      row: found.cells.map((cell) => cell(record)),
    }));
    return [{ target: found.target, entries }];
  }

  async #layout(sample: SinkRecord) {
    const shape = shapeOf(sample, this.#config);
    const columns = await this.#tables.columnsFor(shape);
    if (columns.length === 0) return undefined;
    const keyCount = shape.keys.length;
    const cells = [...shape.keys, ...shape.others].map(({ name, schema, read }, index) => {
      const bind = binderOf(schema, columns[index]?.type ?? '');
      return (record: SinkRecord): unknown => {
        const value = bind(read(record));
        if (value === null && index < keyCount)
          throw new DataError(`${name} is part of the primary key, but null`);
        return value;
      };
    });
    return {
      cells,
      target: { ...shape, keys: columns.slice(0, keyCount), others: columns.slice(keyCount) },
    };
  }

  async #writeSingly({ target, entries }: Step, reject: Reject): Promise<void> {
    const database = this.#database;
    for (const { record, row } of entries) {
      await database.run('SAVEPOINT one_row');
      try {
        await database.write({ ...target, rows: [row] });
      } catch (cause) {
        if (!(cause instanceof Error && database.isRefusal(cause))) throw cause;
        await database.run('ROLLBACK TO SAVEPOINT one_row');
        reject(
          record,
          new DataError(`${target.table.join('.')} refuses the row: ${cause.message}`, { cause }),
        );
      }
      await database.run('RELEASE SAVEPOINT one_row');
    }
  }
}

function runsOf(records: readonly SinkRecord[]): readonly Run[] {
  const runs: Run[] = [];
  for (const record of records) {
    const run = runs.at(-1);
    if (run !== undefined && haveSameShape(run[0], record)) run.push(record);
    else runs.push([record]);
  }
  return runs;
}

/** One statement cannot change a row twice, so the last record of each key wins. */
function latestRows({ target: { mode, keys }, entries }: Step): Write['rows'] {
  if (mode === 'insert' || mode === 'delete') return entries.map(({ row }) => row);
  const rows = new Map<unknown, readonly unknown[]>();
  for (const { row } of entries) {
    const isPlain = keys.length === 1 && typeof row[0] !== 'object';
    rows.set(isPlain ? row[0] : toJsonText(row.slice(0, keys.length)), row);
  }
  return [...rows.values()];
}
