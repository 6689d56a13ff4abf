/**
 * Columns that the sink has added, and for which the source has a value in every row. The older rows
 * of the copy have null there until a backfill or a snapshot reaches them, which only a query can tell.
 * The same goes for older rows whose JSON has the former name of a field.
 */
import type { ProblemReporter } from '@odradek/connect';
import type { FieldHistory } from '@odradek/records/field-history';
import type { Database, TableName } from './database.ts';
import { hasStandInDefault } from './kinds.ts';
import { findOutdatedName, outdatedNamesIn } from './nested-names.ts';
import { nestedFieldSplit, olderRowsLackValues } from './problems.ts';
import type { RowField, RowShape } from './row-shape.ts';
import type { Placed } from './table-design.ts';

/** The query may read a whole table, so it gets a tenth of the time at most. */
const PAUSE_FACTOR = 9;
const PAUSE_MS_MIN = 1000;

interface Watched {
  readonly table: TableName;
  /** With whether each may still have nulls. */
  readonly columns: Map<string, boolean>;
  isDue: boolean;
}

interface WatchedJson {
  readonly table: TableName;
  readonly column: string;
  readonly use: 'key' | 'value';
  readonly histories: readonly FieldHistory[];
  /** The outdated ones, as one text. */
  readonly names: string;
  state: 'due' | 'found' | 'clean';
}

export class OlderRows {
  readonly #task: ProblemReporter;
  readonly #watched = new Map<string, Watched>();
  /** By table and column. */
  readonly #json = new Map<string, WatchedJson>();
  #dueMs = 0;

  constructor(task: ProblemReporter) {
    this.#task = task;
  }

  /** Undefined if there is nothing to check. */
  get untilDueMs(): number | undefined {
    const isDue =
      this.#watched.values().some((each) => each.isDue) ||
      this.#json.values().some(({ state }) => state === 'due');
    return isDue ? Math.max(0, this.#dueMs - performance.now()) : undefined;
  }

  /** For the layout of whole rows. The columns of `suspects` may have been added, by this task or an earlier one. */
  watch({ table }: RowShape, placed: readonly Placed[], suspects: readonly RowField[]): void {
    const before = this.#watched.get(table.join('.'));
    // Nulls say nothing once the source has dropped the column, or allows them.
    const columns = new Map<string, boolean>();
    for (const { field, column } of placed) {
      const { schema } = field;
      if (schema === undefined || !column.allowsNull || column.hasDefault) continue;
      if (field.history?.isGone === true) continue;
      const mayBeNull = schema.optional === true || field.history?.mayBeNull === true;
      if (mayBeNull && !hasStandInDefault(schema)) continue;
      columns.set(column.name, before?.columns.get(column.name) ?? suspects.includes(field));
    }
    // The first check of a task ends the problem of an earlier one.
    const isDue =
      before === undefined
        ? suspects.length > 0
        : before.isDue || before.columns.values().some(Boolean);
    this.#watched.set(table.join('.'), { table, columns, isDue });
  }

  /** Before each write. The query runs once for each rename, and again after writes while it finds a row. */
  watchNames({ table }: RowShape, placed: readonly Placed[]): void {
    for (const { field, column, isKey } of placed) {
      const histories = field.history?.inner;
      if (histories === undefined || histories.length === 0) continue;
      const use = isKey ? 'key' : 'value';
      const names = outdatedNamesIn(histories, use).join();
      const place = [...table, column.name].join('.');
      const known = this.#json.get(place);
      if (names === '' || (known?.names === names && known.state === 'clean')) continue;
      this.#json.set(place, { table, column: column.name, use, histories, names, state: 'due' });
    }
  }

  noteWrite({ table }: RowShape): void {
    const watched = this.#watched.get(table.join('.'));
    if (watched?.columns.values().some(Boolean) === true) watched.isDue = true;
  }

  async check(database: Database): Promise<void> {
    if (this.untilDueMs !== 0) return;
    const startMs = performance.now();
    for (const [name, watched] of this.#watched) {
      if (!watched.isDue) continue;
      const lacking: string[] = [];
      const isOpen = watched.columns.values().some(Boolean);
      const { columns = [] } = (isOpen && (await database.describe(watched.table))) || {};
      for (const [column, mayHaveNull] of watched.columns) {
        const exists = columns.some((each) => each.name === column);
        if (mayHaveNull && exists && (await hasNull(database, watched.table, column)))
          lacking.push(column);
        else watched.columns.set(column, false);
      }
      watched.isDue = false;
      this.#task.setProblem(
        olderRowsLackValues(name),
        lacking.length === 0
          ? undefined
          : `${lacking.join(', ')} was added to ${name}, where older rows have null and differ from the source's`,
      );
    }
    await this.#checkNames(database);
    const endMs = performance.now();
    this.#dueMs = endMs + Math.max(PAUSE_MS_MIN, PAUSE_FACTOR * (endMs - startMs));
  }

  async #checkNames(database: Database): Promise<void> {
    for (const [place, watched] of this.#json) {
      if (watched.state !== 'due') continue;
      const { columns = [] } = (await database.describe(watched.table)) ?? {};
      const found = columns.some(({ name }) => name === watched.column)
        ? await findOutdatedName(database, watched, watched.histories, watched.use)
        : undefined;
      watched.state = found === undefined ? 'clean' : 'found';
      this.#task.setProblem(
        nestedFieldSplit(place),
        found && `the JSON of some rows in ${place} has ${found}`,
      );
    }
  }
}

async function hasNull(database: Database, table: TableName, column: string): Promise<boolean> {
  const sql = `SELECT 1 FROM ${table.map(database.quote).join('.')} WHERE ${database.quote(column)} IS NULL LIMIT 1`;
  return (await Array.fromAsync(database.select(sql, 1))).some(({ rows }) => rows.length > 0);
}
