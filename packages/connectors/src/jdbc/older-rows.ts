/**
 * Columns that the sink has added, and for which the source has a value in every row. The older rows
 * of the copy have null there until a backfill or a snapshot reaches them, which only a query can tell.
 * The same goes for older rows with the former name of a field in their JSON, or of an enum's value in their key.
 */
import type { ProblemReporter } from '@odradek/connect';
import type { Database, TableName } from './database.ts';
import { hasStandInDefault } from './kinds.ts';
import { findOutdatedName, outdatedNamesIn } from './nested-names.ts';
import { keyValueRenamed, nestedFieldSplit, olderRowsLackValues } from './problems.ts';
import { findFormerSymbol, formerSymbolsIn } from './renamed-symbols.ts';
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

/** For rows with an outdated name. */
interface Search {
  readonly table: TableName;
  readonly column: string;
  readonly problem: Parameters<ProblemReporter['setProblem']>[0];
  /** The outdated ones, as one text. */
  readonly names: string;
  /** Returns the problem's message. */
  readonly find: (database: Database) => Promise<string | undefined>;
  state: 'due' | 'found' | 'clean';
}

export class OlderRows {
  readonly #task: ProblemReporter;
  readonly #watched = new Map<string, Watched>();
  /** By the use of the names, table and column. */
  readonly #searches = new Map<string, Search>();
  #dueMs = 0;

  constructor(task: ProblemReporter) {
    this.#task = task;
  }

  /** Undefined if there is nothing to check. */
  get untilDueMs(): number | undefined {
    const isDue =
      this.#watched.values().some((each) => each.isDue) ||
      this.#searches.values().some(({ state }) => state === 'due');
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
      const { history } = field;
      if (history === undefined) continue;
      const symbols = isKey ? formerSymbolsIn(history) : [];
      if (history.inner.length === 0 && symbols.length === 0) continue;
      const where = { table, column: column.name };
      const place = [...table, column.name].join('.');
      const use = isKey ? 'key' : 'value';
      this.#search(`fields ${place}`, {
        ...where,
        problem: nestedFieldSplit(place),
        names: outdatedNamesIn(history.inner, use).join(),
        find: async (database) => {
          const found = await findOutdatedName(database, where, history.inner, use);
          return found && `the JSON of some rows in ${place} has ${found}`;
        },
      });
      this.#search(`symbols ${place}`, {
        ...where,
        problem: keyValueRenamed(place),
        names: symbols.join(),
        find: async (database) => {
          const found = await findFormerSymbol(database, where, symbols);
          return found && `some rows have ${found} in ${place}, and newer keys another name for it`;
        },
      });
    }
  }

  #search(key: string, search: Omit<Search, 'state'>): void {
    const known = this.#searches.get(key);
    if (search.names === '' || (known?.names === search.names && known.state === 'clean')) return;
    this.#searches.set(key, { ...search, state: 'due' });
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
    for (const search of this.#searches.values()) {
      if (search.state !== 'due') continue;
      const { columns = [] } = (await database.describe(search.table)) ?? {};
      const exists = columns.some(({ name }) => name === search.column);
      const message = exists ? await search.find(database) : undefined;
      search.state = message === undefined ? 'clean' : 'found';
      this.#task.setProblem(search.problem, message);
    }
  }
}

async function hasNull(database: Database, table: TableName, column: string): Promise<boolean> {
  const sql = `SELECT 1 FROM ${table.map(database.quote).join('.')} WHERE ${database.quote(column)} IS NULL LIMIT 1`;
  return (await Array.fromAsync(database.select(sql, 1))).some(({ rows }) => rows.length > 0);
}
