/** Writes records in their order, in one transaction. Neighbours of one shape share a statement. */
import { DataError, PermanentError, type SinkRecord, toJsonText } from '@odradek/connect';
import { FULL_IDENTITY } from '../sql/replica-identity.ts';
import { type Batch, isLasting } from './batch.ts';
import { type Database, OWN_TABLE_COMMENT, type Write } from './database.ts';
import { digitsCheckOf, fitCheckOf } from './fit.ts';
import type { MissingRows } from './missing-rows.ts';
import { OrderTable } from './order-table.ts';
import { recordsSkipped } from './problems.ts';
import {
  haveSameShape,
  type RowField,
  type RowRecord,
  type RowShape,
  shapeOf,
  tableOf,
  unchangedIn,
} from './row-shape.ts';
import type { SinkConfig } from './sink-settings.ts';
import type { Placed } from './table-design.ts';
import type { Records, TableHistory } from './table-history.ts';
import { hasWholeRows, Tables } from './tables.ts';
import { binderOf } from './values.ts';

interface Entry {
  readonly record: SinkRecord;
  readonly row: readonly unknown[];
}

interface Step {
  readonly target: Omit<Write, 'rows'>;
  readonly keyFields: readonly RowField[];
  /** Fields with a placeholder. */
  readonly unchanged: readonly string[];
  /** Required columns that the schema of the records lacks. */
  readonly lacking: readonly string[];
  readonly entries: readonly Entry[];
}

const ADVICE = 'If the source has changed, alter the table to match';
const ORDER_ADVICE =
  'Topics have no order among each other, so a copy can have no foreign keys: drop them';

class RowMissing extends DataError {}

export class TableWriter implements Disposable {
  readonly database: Database;
  readonly #config: SinkConfig;
  readonly #tables: Tables;
  readonly #history: TableHistory;
  readonly #missing: MissingRows | undefined;
  readonly #order: OrderTable | undefined;

  constructor(database: Database, history: TableHistory, missing: MissingRows | undefined) {
    this.database = database;
    this.#missing = missing;
    this.#history = history;
    this.#config = history.task.config;
    this.#tables = new Tables(database, this.#config, history);
    const name = this.#config['order.table'];
    this.#order = name === '' ? undefined : new OrderTable(database, name);
  }

  /** After an error, the writer has to be disposed of, which rolls the transaction back. */
  async write(records: readonly RowRecord[], batch: Batch): Promise<void> {
    const { database } = this;
    // Tables are changed first, because that would commit a transaction of MySQL.
    const all = await this.#stepsOf(runsOf(records, this.#config), batch);
    const steps = (await this.#order?.withoutOvertaken(all)) ?? all;
    const needsTransaction = steps.length > 1 || database.writesAtomically !== true;
    try {
      if (needsTransaction) await database.run('BEGIN');
      for (const step of steps) await this.#writeRows(step, step.entries);
      if (!needsTransaction) return;
    } catch (error) {
      if (!this.#isOfTable(error)) throw error;
      if (needsTransaction) await database.run('ROLLBACK');
      await database.run('BEGIN');
      for (const step of steps) await this.#writeWhatFits(step, step.entries, batch);
    }
    await database.run('COMMIT');
  }

  [Symbol.dispose](): void {
    this.database[Symbol.dispose]();
  }

  /** Starts again after a column was renamed, which happens once for each new name. */
  async #stepsOf(runs: readonly Records[], batch: Batch): Promise<Step[]> {
    const { renameCount } = this.#tables;
    const steps: Step[] = [];
    for (const run of runs) {
      const step = await this.#prepare(run, batch);
      if (step !== undefined && step.entries.length > 0) steps.push(step);
    }
    return this.#tables.renameCount === renameCount ? steps : this.#stepsOf(runs, batch);
  }

  async #prepare(all: readonly RowRecord[], batch: Batch): Promise<Step | undefined> {
    const run = batch.isWhole ? all : all.filter((record) => batch.has(record));
    if (!hasAny(run)) return undefined;
    const [sample] = run;
    const table = tableOf(sample, this.#config).join('.');
    try {
      this.#history.fieldLists.note(sample);
      const given = shapeOf(sample, this.#config);
      this.#history.noteShape(given, sample);
      const layout = await this.#tables.layoutFor(given, run);
      if (layout === undefined) return await this.#noteDeletes(given, run);
      const { shape } = layout;
      const { mode, unchanged } = shape;
      const written = layout.placed.filter(
        ({ column: { generated }, isKey }) =>
          isKey || generated === undefined || (generated === 'identity' && mode !== 'update'),
      );
      const cells = written.map((placed) => this.#cellOf(placed, shape));
      const others = written.map(({ column }) => column);
      const keys = others.splice(0, shape.keys.length);
      const unfilled = hasWholeRows(shape, run) ? layout.unfilled : [];
      return {
        target: { mode, table: shape.table, keys, others, isCounted: mode === 'update' },
        keyFields: shape.keys,
        unchanged,
        lacking: unfilled.filter(({ isRequired }) => isRequired).map(({ name }) => name),
        entries: batch.convert(run, table, (record) => ({
          record,
          row: cells.map((cell) => cell(record)),
        })),
      };
    } catch (error) {
      if (!this.#isOfTable(error)) throw error;
      for (const record of run) batch.refuse(record, table, error);
      // Events of one table share their shape, so the copy would silently get none of them.
      if (batch.skips(error) && sample.changedMs !== undefined)
        this.#history.task.setProblem(
          recordsSkipped(table),
          `the events for ${table} are skipped, since ${error.message}`,
        );
      return undefined;
    }
  }

  /** Their table does not exist yet, but an older record that comes later must not add their rows. */
  async #noteDeletes(shape: RowShape, run: Records): Promise<undefined> {
    if (this.#order === undefined) return;
    const none = { isOwn: false, columns: [] };
    const { keys: keyFields } = await this.#history.fieldVersions.fitted(shape, run[0], none);
    const entries = run.map((record) => ({ record }));
    await this.#order.withoutOvertaken([{ target: shape, keyFields, entries }]);
  }

  #cellOf({ field, column, isKey }: Placed, shape: RowShape): (record: SinkRecord) => unknown {
    const { name, schema, read } = field;
    const bind = binderOf(schema, { ...column, isKey }, this.#config['db.timezone']);
    const use = { isKey, isOfEvents: this.#config.asDebezium !== undefined };
    const check =
      this.database.keepsAnyValue === true ? undefined : fitCheckOf(schema, column, use);
    const checkDigits = digitsCheckOf(schema, column.type, use);
    const ofNull = column.fillsNull === true ? 'may store the current time for nulls' : undefined;
    let isReported = false;
    return (record) => {
      const given = read(record);
      const value = bind(given);
      if (value === null && isKey)
        throw new DataError(`${name} is part of the primary key, but null`);
      const effect =
        value === null ? ofNull : (check?.(value, given) ?? checkDigits?.(value, given));
      if (effect !== undefined && !isReported) {
        isReported = true;
        this.#history.noteLoss(shape, column, effect);
      }
      return value;
    };
  }

  async #writeRows({ target, unchanged }: Step, entries: readonly Entry[]): Promise<void> {
    const { database } = this;
    const rows =
      database.needsEveryRow === true ? entries.map(({ row }) => row) : latestRows(target, entries);
    // Not TRUNCATE, which would commit a transaction of MySQL.
    if (target.mode === 'delete' && target.keys.length === 0) {
      await database.run(`DELETE FROM ${target.table.map(database.quote).join('.')}`);
      return this.#missing?.noteWritten(target, rows);
    }
    // Nothing that is written has changed.
    if (target.mode === 'update' && target.others.length === 0) return;
    const count = await database.write({ ...target, rows });
    if (target.mode !== 'update' || count >= rows.length)
      return this.#missing?.noteWritten(target, rows);
    const table = target.table.join('.');
    if (unchanged.length === 0)
      return this.#history.task.setProblem(
        recordsSkipped(table),
        `records were skipped because ${table} has no row with their key. insert.mode=upsert would add such rows`,
      );
    throw new RowMissing(
      `it has no row with this key, and the event lacks the unchanged value of ${unchanged.join(', ')}. ` +
        `Pass over it with errors.tolerance=all, then run odradek connect snapshot for its table. ${FULL_IDENTITY} prevents this`,
    );
  }

  /** Halves the rows until it has found those that are refused, so that the others still share statements. */
  async #writeWhatFits(step: Step, all: readonly Entry[], batch: Batch): Promise<void> {
    const entries = all.filter(({ record }) => batch.has(record));
    const [first] = entries;
    if (first === undefined) return;
    const error = await this.#attempt(step, entries);
    if (error === undefined) return;
    if (entries.length > 1) {
      const rest = entries.splice(Math.ceil(entries.length / 2));
      for (const half of [entries, rest]) await this.#writeWhatFits(step, half, batch);
    } else if (
      !(error instanceof RowMissing && this.#missing?.hold(step.target, first.row, first.record))
    )
      batch.refuse(first.record, step.target.table.join('.'), this.#explained(step, error));
  }

  async #attempt(step: Step, entries: readonly Entry[]): Promise<Error | undefined> {
    await this.database.run('SAVEPOINT some_rows');
    const refusal = await this.#writeRows(step, entries).then(
      () => undefined,
      async (error: unknown) => {
        if (!this.#isOfTable(error)) throw error;
        await this.database.run('ROLLBACK TO SAVEPOINT some_rows');
        return error;
      },
    );
    await this.database.run('RELEASE SAVEPOINT some_rows');
    return refusal;
  }

  /** Whether other tables can still be written. */
  #isOfTable(error: unknown): error is Error {
    return error instanceof DataError || this.database.isRefusal(error) || isLasting(error);
  }

  #explained({ target, lacking }: Step, cause: Error): Error {
    const table = target.table.join('.');
    const constraint = this.database.brokenConstraint(cause);
    if (constraint === 'not null' && lacking.length > 0)
      return new PermanentError(
        `${table} requires the column ${lacking.join(', ')}, which the schema of the records does not have. ` +
          `Drop it, let it allow null or give it a default. A sink that may add columns does that itself if the table has the comment '${OWN_TABLE_COMMENT}'`,
        { cause },
      );
    if (cause instanceof PermanentError) return cause;
    if (isLasting(cause))
      return new PermanentError(`the database refuses: ${cause.message}`, { cause });
    const remedy = constraint === 'foreign key' ? ORDER_ADVICE : ADVICE;
    const advice = cause instanceof DataError ? '' : `. ${remedy}`;
    return new DataError(`${table} refuses the row: ${cause.message}${advice}`, { cause });
  }
}

function hasAny(records: readonly RowRecord[]): records is Records {
  return records.length > 0;
}

function runsOf(records: readonly RowRecord[], config: SinkConfig): readonly Records[] {
  const runs: [RowRecord, ...RowRecord[]][] = [];
  let unchangedOfRun = '';
  for (const record of records) {
    const run = runs.at(-1);
    const unchanged = unchangedIn(record, config).join('\0');
    if (run !== undefined && unchanged === unchangedOfRun && haveSameShape(run[0], record))
      run.push(record);
    else runs.push([record]);
    unchangedOfRun = unchanged;
  }
  return runs;
}

/** One statement cannot change a row twice, so the last record of each key wins. */
function latestRows({ mode, keys }: Step['target'], entries: readonly Entry[]): Write['rows'] {
  if (mode === 'insert' || mode === 'delete') return entries.map(({ row }) => row);
  const rows = new Map<unknown, readonly unknown[]>();
  for (const { row } of entries) {
    const isPlain = keys.length === 1 && typeof row[0] !== 'object';
    rows.set(isPlain ? row[0] : toJsonText(row.slice(0, keys.length)), row);
  }
  return [...rows.values()];
}
