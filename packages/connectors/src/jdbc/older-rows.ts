/**
 * Columns that the sink has added, and for which the source has a value in every row. The older rows
 * of the copy have null there until a backfill or a snapshot reaches them, which only a query can tell.
 */
import type { ProblemReporter } from '@odradek/connect';
import type { Database, TableName } from './database.ts';
import { hasStandInDefault } from './kinds.ts';
import { olderRowsLackValues } from './problems.ts';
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

export class OlderRows {
  readonly #task: ProblemReporter;
  readonly #watched = new Map<string, Watched>();
  #dueMs = 0;

  constructor(task: ProblemReporter) {
    this.#task = task;
  }

  /** Undefined if there is nothing to check. */
  get untilDueMs(): number | undefined {
    const isDue = this.#watched.values().some((each) => each.isDue);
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
      if (schema.optional === true && !hasStandInDefault(schema)) continue;
      columns.set(column.name, before?.columns.get(column.name) ?? suspects.includes(field));
    }
    // The first check of a task ends the problem of an earlier one.
    const isDue =
      before === undefined
        ? suspects.length > 0
        : before.isDue || before.columns.values().some(Boolean);
    this.#watched.set(table.join('.'), { table, columns, isDue });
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
    const endMs = performance.now();
    this.#dueMs = endMs + Math.max(PAUSE_MS_MIN, PAUSE_FACTOR * (endMs - startMs));
  }
}

async function hasNull(database: Database, table: TableName, column: string): Promise<boolean> {
  const sql = `SELECT 1 FROM ${table.map(database.quote).join('.')} WHERE ${database.quote(column)} IS NULL LIMIT 1`;
  return (await Array.fromAsync(database.select(sql, 1))).some(({ rows }) => rows.length > 0);
}
