/** The tables that a sink writes to. Creates them and adds columns if it may, and lets its own follow the records. */
import { DataError, PermanentError } from '@odradek/connect';
import {
  type Database,
  FORMER_KEY_ADVICE,
  findColumn,
  type Table,
  type TableColumn,
} from './database.ts';
import { rowsLeftOver, rowsMissing } from './problems.ts';
import type { RowField, RowShape } from './row-shape.ts';
import type { SinkConfig } from './sink-settings.ts';
import { type Placed, TableDesign } from './table-design.ts';
import type { Records, TableHistory } from './table-history.ts';

/** A column that has become narrower would round values without an error. */
const COLUMNS_AGE_MS_MAX = 1000;

interface Layout {
  /** The one that was asked for, as it fits the table. */
  readonly shape: RowShape;
  /** Each field with its column, keys first. */
  readonly placed: readonly Placed[];
  /** The columns that the records have no field for. */
  readonly unfilled: readonly TableColumn[];
}

interface Known extends Table {
  readonly loadedMs: number;
  /** Policies and foreign keys are checked as often as columns are loaded. */
  readonly checkedModes: Set<string>;
}

interface Fitted {
  readonly known: Known;
  readonly shape: RowShape;
}

/** In each form that a name can have in a statement. */
export async function tableNamesIn(database: Database): Promise<readonly string[]> {
  return (await database.tables())
    .flatMap(({ name, needsSchema }) => (needsSchema === true ? [name] : [name, name.slice(-1)]))
    .map((name) => name.map(database.quote).join('.'));
}

export class Tables {
  readonly #database: Database;
  readonly #config: SinkConfig;
  readonly #history: TableHistory;
  readonly #design: TableDesign;
  readonly #known = new Map<string, Known>();
  /** Tables with the keys for which an index was looked for. */
  readonly #checkedKeys = new Set<string>();
  /** Each is made once, since two topics of one table may disagree about which name is the newer. */
  readonly #renames = new Set<string>();

  constructor(database: Database, config: SinkConfig, history: TableHistory) {
    this.#history = history;
    this.#database = database;
    this.#config = config;
    this.#design = new TableDesign(database, config);
  }

  /** A renamed column makes the earlier layouts of its table wrong. */
  get renameCount(): number {
    return this.#renames.size;
  }

  /** Undefined if there is no table to delete from. Throws `DataError`, or `PermanentError` if no later record would fit either. */
  async layoutFor(given: RowShape, records: Records): Promise<Layout | undefined> {
    const table = this.#quoted(given);
    const found = await this.#find(given, records);
    if (found === undefined) return undefined;
    this.#history.noteFound(table, given, found.known.id);
    const follows = found.known.isOwn && this.#config['auto.evolve'];
    const renamed = follows ? await this.#rename(found, given, records) : found;
    const { shape } = renamed;
    let { known } = renamed;
    const added = lackingIn(renamed);
    known = await this.#alter(known, shape, this.#additions(table, added, shape));
    if (follows) known = await this.#follow(known, shape, records);
    const layout = layoutOf(table, known, shape);
    const { olderRows } = this.#history;
    if (hasWholeRows(shape, records)) {
      this.#history.noteFilled(shape, records, layout.placed);
      if (!follows) this.#history.noteUnfilled(shape, records, layout.unfilled);
      if (added.length > 0 || this.#history.areNewest(shape, records))
        olderRows.watch(shape, layout.placed, follows ? shape.others : added);
    }
    olderRows.watchNames(shape, layout.placed);
    olderRows.noteWrite(shape);
    if (shape.mode === 'upsert') await this.#checkKeys(shape, layout.placed);
    await this.#checkRules(known, shape);
    return layout;
  }

  async #find(given: RowShape, records: Records): Promise<Fitted | undefined> {
    const cached = this.#known.get(this.#quoted(given));
    if (cached !== undefined && performance.now() - cached.loadedMs <= COLUMNS_AGE_MS_MAX) {
      const fitted = await this.#fit(cached, given, records);
      if (lackingIn(fitted).length === 0) return fitted;
    }
    const known = await this.#load(given);
    if (known === undefined && given.mode === 'delete') return undefined;
    return this.#fit(known ?? (await this.#create(given, records)), given, records);
  }

  async #fit(known: Known, given: RowShape, [sample]: Records): Promise<Fitted> {
    return { known, shape: await this.#history.fieldVersions.fitted(given, sample, known) };
  }

  async #rename(fitted: Fitted, given: RowShape, records: Records): Promise<Fitted> {
    const { known, shape } = fitted;
    const table = this.#quoted(shape);
    const clauses = [...shape.keys, ...shape.others]
      .flatMap(({ name, newName }) =>
        newName === undefined ? [] : this.#design.renaming(name, newName),
      )
      .filter((clause) => !this.#renames.has(table + clause));
    if (clauses.length === 0) return fitted;
    const renamed = await this.#alter(known, shape, clauses);
    for (const clause of clauses) this.#renames.add(table + clause);
    return this.#fit(renamed, given, records);
  }

  async #load(shape: RowShape): Promise<Known | undefined> {
    const table = await this.#database.describe(shape.table);
    const known = table && {
      ...table,
      loadedMs: performance.now(),
      checkedModes: new Set<string>(),
    };
    if (known === undefined) this.#known.delete(this.#quoted(shape));
    else this.#known.set(this.#quoted(shape), known);
    return known;
  }

  async #reload(shape: RowShape): Promise<Known> {
    const known = await this.#load(shape);
    if (known === undefined) throw new Error(`${this.#quoted(shape)} was dropped meanwhile`);
    return known;
  }

  async #create(shape: RowShape, records: Records): Promise<Known> {
    const table = this.#quoted(shape);
    if (shape.unchanged.length > 0)
      throw new DataError(
        `the table ${table} does not exist, and the event lacks unchanged values: pass over it with errors.tolerance=all, then run odradek connect snapshot for its table`,
      );
    if (!this.#config['auto.create'])
      throw new DataError(
        `the table ${table} does not exist: create it, or set ${this.#settingFor('auto.create')}`,
      );
    // Not IF NOT EXISTS, which would mark a table that a user has just created as the sink's own.
    await this.#database.run(this.#design.creation(table, shape)).catch(async (error: unknown) => {
      if ((await this.#load(shape)) === undefined) throw error;
    });
    this.#history.noteCreated(table, shape, records);
    return this.#reload(shape);
  }

  #additions(table: string, missing: readonly RowField[], { keys }: RowShape): string[] {
    if (missing.length === 0) return [];
    const lack = `the table ${table} has no column ${missing.map(({ name }) => name).join(', ')}`;
    const ofKey = missing.filter((field) => keys.includes(field));
    if (ofKey.length > 0)
      throw new PermanentError(`${lack}, which is part of the key: ${keyAdviceFor(ofKey)}`);
    if (!this.#config['auto.evolve'])
      throw new DataError(`${lack}: add it, or set ${this.#settingFor('auto.evolve')}`);
    return missing.map((field) => this.#design.addition(field));
  }

  /** Relaxes and widens columns. */
  async #follow(cached: Known, shape: RowShape, records: Records): Promise<Known> {
    const changesOf = (known: Known): string[] => {
      const { placed, unfilled } = layoutOf(this.#quoted(shape), known, shape);
      const isRetired = (column: TableColumn): boolean =>
        hasWholeRows(shape, records) &&
        (column.isRequired ||
          (column.hasDefault && this.#history.isDropped(shape, records, column)));
      return [
        ...placed.map((each) => this.#design.widening(each)),
        ...unfilled.filter(isRetired).map((column) => this.#design.retirement(column)),
      ].filter((clause) => clause !== undefined);
    };
    if (changesOf(cached).length === 0) return cached;
    // Another task may have made a column wider still.
    const known = await this.#reload(shape);
    return known.isOwn ? this.#alter(known, shape, changesOf(known)) : known;
  }

  async #alter(known: Known, shape: RowShape, clauses: readonly string[]): Promise<Known> {
    if (clauses.length === 0) return known;
    for (const clause of clauses) {
      const statement = `ALTER TABLE ${this.#quoted(shape)} ${clause}`;
      await this.#database.run(statement);
      this.#history.task.log.info('a table was altered', { statement });
    }
    return this.#reload(shape);
  }

  /** For what a database does to a delete or an update without an error. */
  async #checkRules({ checkedModes }: Known, shape: RowShape): Promise<void> {
    const { mode, table: name } = shape;
    if ((mode !== 'delete' && mode !== 'update') || checkedModes.has(mode)) return;
    if ((await this.#database.hidesAllRows?.(name, mode)) === true)
      throw new PermanentError(
        `row security lets this user ${mode} no row of ${this.#quoted(shape)}: add policies for SELECT and ${mode.toUpperCase()}`,
      );
    const children = new Set(mode === 'delete' ? await this.#database.cascadesFrom(name) : []);
    for (const child of children)
      this.#history.task.setProblem(
        rowsMissing(child),
        `a delete in ${name.join('.')}, which a changed key is too, also deletes or changes rows of ${child} by a foreign key, although the source may still have them: drop the foreign keys of the copy`,
      );
    checkedModes.add(mode);
  }

  /** MySQL would insert each change as another row. */
  async #checkKeys({ table }: RowShape, placed: readonly Placed[]): Promise<void> {
    const keys = placed.filter(({ isKey }) => isKey).map(({ column }) => column.name);
    const place = `${table.join('.')} (${keys.join(', ')})`;
    if (this.#checkedKeys.has(place)) return;
    this.#checkedKeys.add(place);
    if ((await this.#database.hasUniqueIndex?.(table, keys)) === false)
      this.#history.task.setProblem(
        rowsLeftOver(table.join('.')),
        `${place} has no primary key or unique index, so a changed row may be there twice. ${FORMER_KEY_ADVICE}. Otherwise remove the older ones, and add the key`,
      );
  }

  #quoted({ table }: RowShape): string {
    return table.map(this.#database.quote).join('.');
  }

  #settingFor(name: 'auto.create' | 'auto.evolve'): string {
    return this.#config.asDebezium === undefined ? `${name}=true` : 'schema.evolution=basic';
  }
}

/** Whether a column without a field is one that the source does not have. */
export function hasWholeRows({ mode }: RowShape, [first]: Records): boolean {
  return (mode === 'insert' || mode === 'upsert') && first.valueSchema !== undefined;
}

function lackingIn({ known, shape }: Fitted): RowField[] {
  return [...shape.keys, ...shape.others].filter(({ name }) => !findColumn(known.columns, name));
}

/** The rows can stay if the older keys have a default for each new field. */
function keyAdviceFor(added: readonly RowField[]): string {
  const defaults = added.map(({ history }) => history?.absent ?? null);
  if (defaults.includes(null))
    return 'empty the table, add it, and change the primary key. All keys must then have a value for it';
  return `add it with the value ${defaults.map((each) => JSON.stringify(each)).join(', ')} in all rows, and in the same statement make it part of the primary key`;
}

function layoutOf(table: string, { columns }: Table, shape: RowShape): Layout {
  const { keys, others } = shape;
  const fields = new Map<TableColumn, RowField>();
  const placed = [...keys, ...others].map((field, index) => {
    const column = findColumn(columns, field.name);
    if (column === undefined) throw new Error(`${table} was changed by another task`);
    const twin = fields.get(column);
    if (twin !== undefined)
      throw new DataError(
        `the fields ${twin.name} and ${field.name} belong in the same column of ${table}: rename or exclude one`,
      );
    fields.set(column, field);
    return { field, column, isKey: index < keys.length };
  });
  return { shape, placed, unfilled: columns.filter((column) => !fields.has(column)) };
}
