/**
 * Defines in DuckDB the tables that one query names. Each topic begins as an empty table, for which
 * DuckDB can show its plan. The views that users see lie on top of that.
 */

import { foldCase, scanColumns } from '@odradek/records';
import { Limiter } from '@odradek/world';
import {
  cycleText,
  definitionOf,
  findPlainView,
  type PlainView,
  plainViewName,
} from '../catalog/plain-views.ts';
import {
  AS_OF,
  capturedRow,
  fieldColumns,
  keptColumns,
  keptQuery,
  latestQuery,
  rawQuery,
  recordsQuery,
  viewQuery,
} from '../catalog/relations.ts';
import { describeTable, type TableSources } from '../catalog/table.ts';
import { findTopic } from '../catalog/topics.ts';
import { namesOf } from '../model/names.ts';
import type { Description } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { type Column, columnsText, quotedName, type SqlType } from '../model/types.ts';
import {
  checkSearchPath,
  installCatalog,
  isSystemTable,
  rewriteForEngine,
} from '../postgres/catalog/index.ts';
import { hasHint } from '../postgres/hint.ts';
import type { Table } from '../scan/table.ts';
import { catalogSourceOf } from './catalog-source.ts';
import type { Database } from './database.ts';
import { checkReferences, type Defined, lastName } from './guard.ts';
import { withExactMembership } from './membership-tests.ts';
import type { CheckedView, Task } from './messages.ts';
import { expectedType, parameterCount, parameterEdits, probeOf } from './parameters.ts';
import type { PlainViewCreation } from './plain-view-commands.ts';
import { withPostgresFunctions } from './postgres-functions.ts';
import { type Path, type References, referencesOf, type TableCall } from './references.ts';
import { columnsOf } from './result-types.ts';
import { type Edit, Text } from './text.ts';
import { withWindows } from './windows.ts';

export interface BoundQuery extends Description {
  /** With its parameters as constants. */
  readonly text: Text;
  readonly topics: readonly BoundTopic[];
}

export interface BoundTopic {
  readonly table: Table;
  /** The name of the empty table, in `SCHEMA`. */
  readonly name: string;
  /** The forms in which the query asks for the topic's latest rows. */
  readonly latest: Set<'now' | 'as of'>;
  /** Whether the query names a materialized view, for which there is a second empty table. */
  hasRowsTable: boolean;
}

/** A `continuous` query is planned but never run, and has placeholders for what a view computes by itself. */
export type Mode = 'once' | 'continuous';

/** Where the text is from whose names are being defined: the statement, or a plain view within it. */
interface Scope {
  readonly database: string | undefined;
  /** The plain views that lead to it, the outermost first. */
  readonly views: readonly string[];
  /** Gets the topics and plain views that the text names. */
  readonly inputs: Set<string>;
}

/** No topic can have this name. */
export const SCHEMA = '"odradek sql"';
/** In a continuous query, the latest rows of a topic are a table whose name ends in this. */
export const LATEST_SUFFIX = '_latest';
/** In a one-off query, the present rows of a materialized view are a table whose name ends in this. */
export const ROWS_SUFFIX = '_rows';
const SAMPLED_AT_ONCE = 8;
const PROBES_MAX = 16;

export class Binder {
  readonly #database: Database;
  readonly #sources: TableSources;
  readonly #task: Task;
  readonly #onTopic: (topic: string) => void;
  readonly #topics = new Map<string, BoundTopic>();
  /** By the path that names them. */
  readonly #tables = new Map<string, Promise<Table>>();
  readonly #limiter = new Limiter(() => SAMPLED_AT_ONCE);
  readonly #defined: Defined = { tables: [], macros: [] };
  /** With their names in DuckDB. */
  readonly #plainViews = new Map<PlainView, string>();
  /** By the path that is defined in DuckDB, the topic or plain view that it means. */
  readonly #named = new Map<string, string>();
  /** Of all texts so far, since they share PostgreSQL's functions. */
  readonly #parsed: References[] = [];
  #mode: Mode = 'once';
  #scope: Scope;

  constructor(
    database: Database,
    sources: TableSources,
    task: Task,
    onTopic: (topic: string) => void,
  ) {
    this.#database = database;
    this.#sources = sources;
    this.#task = task;
    this.#onTopic = onTopic;
    this.#scope = { database: task.database, views: [], inputs: new Set() };
  }

  async bind(written: Text, mode: Mode = 'once'): Promise<BoundQuery> {
    this.#mode = mode;
    const { query, found, edits } = await this.#define(written);
    const expected = await this.#parameterTypes(query, edits, found);
    const constants = parameterEdits(found, this.#task.parameters, expected);
    const { text, columns } = await this.#translated(
      query.edited([...edits, ...unique(constants, ({ start }) => start)]),
      written,
    );
    const topics = [...this.#topics.values()];
    return { text: await this.#exact(text, found), columns, parameters: expected, topics };
  }

  /** Those that the bound query reads, directly or not. */
  get plainViews(): PlainView[] {
    return [...this.#plainViews.keys()];
  }

  /** For `CREATE VIEW`. */
  async checkView({ name, columnNames, query }: PlainViewCreation): Promise<CheckedView> {
    const scope = { database: this.#task.database, views: [name], inputs: new Set<string>() };
    const { columns } = await this.#defineView(scope, columnNames, query);
    return { columns, inputs: [...scope.inputs].sort() };
  }

  /** Defines all that the text names. It can be bound after `edits`, if it has no parameters. */
  async #define(written: Text): Promise<{ query: Text; found: References; edits: Edit[] }> {
    const mode = this.#mode;
    const called = await withPostgresFunctions(this.#database, written, this.#task.parameters);
    const query = withWindows(called.rewritten(rewriteForEngine(called.value)), mode);
    const found = await referencesOf(this.#database, query);
    // All topics get their ends now. An error is reported later, with its place.
    for (const path of topicPaths(found))
      if (!plainViewName(this.#task.plainViews, namesOf(path, this.#scope.database)))
        this.#table(path).catch(() => undefined);
    await this.#database.run(`CREATE SCHEMA IF NOT EXISTS ${SCHEMA}`);
    await this.#defineTables(query, found);
    const edits: Edit[] = [];
    for (const call of unique(found.tableCalls, ({ span }) => span.start))
      edits.push(...(await this.#defineCall(query, call)));
    await this.#defineSystemTables(found);
    return { query, found, edits };
  }

  /** The text in DuckDB's dialect, with the columns of its result. */
  async #translated(given: Text, written: Text): Promise<{ text: Text; columns: Column[] }> {
    let text = given;
    try {
      if (hasHint(written.value)) {
        const { inDuckDbDialect } = await import('./dialect/translation.ts');
        await this.#check(given);
        text = await inDuckDbDialect(this.#database, given);
      }
      return { text, columns: await this.#prepared(text, columnsOf) };
    } catch (error) {
      // Only an error in the user's own words has a position.
      const own =
        text === given
          ? error
          : await this.#prepared(given, () => error).catch((found: unknown) => found);
      throw this.#withAdvice(own);
    }
  }

  /** Comes before a text of a user reaches DuckDB's binder. */
  async #check(text: Text): Promise<void> {
    checkReferences(text, await referencesOf(this.#database, text), this.#defined);
  }

  async #prepared<Result>(text: Text, read: (statement: Prepared) => Result): Promise<Result> {
    await this.#check(text);
    const statement = await this.#database.prepare(text);
    try {
      return read(statement);
    } finally {
      statement.destroySync();
    }
  }

  #withAdvice(error: unknown): unknown {
    if (!(error instanceof SqlError && error.code === sqlStates.unknownColumn)) return error;
    const advice = new Set(Array.from(this.#topics.values(), adviceOnColumns));
    return new SqlError(
      error.code,
      [error.message, ...advice].filter(Boolean).join('\n'),
      error.position,
    );
  }

  async #parameterTypes(
    query: Text,
    edits: readonly Edit[],
    found: References,
  ): Promise<(SqlType | undefined)[]> {
    const { goal, parameters } = this.#task;
    const length = parameterCount(found);
    if (goal !== 'description' && parameters.length !== length)
      throw new SqlError(
        sqlStates.invalidParameter,
        `The statement has ${length} parameters, but ${parameters.length} were given.`,
      );
    const types = Array.from({ length }, (_, index) => parameters[index]?.type);
    const open = () => [...types.keys()].filter((index) => types[index] === undefined);
    const probe = async (indexes: readonly number[]): Promise<void> => {
      const { changes, lists } = probeOf(query, found, indexes, types);
      const text = query.edited([...edits, ...unique(changes, ({ start }) => start)]);
      await this.#prepared(text, (statement) => {
        for (const [at, index] of indexes.entries()) {
          const items = expectedType(statement, at + 1);
          types[index] = items && lists.has(index) ? { kind: 'list', items } : items;
        }
      }).catch((error: unknown) => {
        // The statement may only make sense with its constants. If not, it fails again with them.
        if (!(error instanceof SqlError)) throw error;
      });
    };
    // DuckDB stops at the first parameter whose type it cannot tell, so the rest are tried singly.
    if (open().length > 1) await probe(open());
    for (const index of open().slice(0, PROBES_MAX)) await probe([index]);
    return types;
  }

  async #defineTables(query: Text, { tables }: References): Promise<void> {
    const topics = tables.filter(({ path }) => !isSystemTable(path));
    for (const { path, span } of unique(topics, ({ path }) => JSON.stringify(path))) {
      if (this.#scope.views.length === 0) checkSearchPath(path, this.#task.connection);
      const { name, select } = await this.#relation(path, query.originalIndex(span.start));
      const view = path.map(quotedName).join('.');
      const earlier = this.#named.get(foldCase(view));
      if (earlier === name) continue;
      if (earlier !== undefined)
        throw new SqlError(
          sqlStates.notSupported,
          `One query cannot read both ${earlier} and ${name} as tables, since SQL ignores the case of names.`,
        );
      this.#named.set(foldCase(view), name);
      for (let length = 1; length < path.length; length++)
        await this.#database.run(
          `CREATE SCHEMA IF NOT EXISTS ${path.slice(0, length).map(quotedName).join('.')}`,
        );
      await this.#database.run(`CREATE VIEW ${view} AS ${select}`);
      this.#defined.tables.push(path);
    }
  }

  async #relation(path: Path, position: number | undefined) {
    const view = await this.#findView(path, position);
    if (view === undefined) {
      const topic = await this.#topic(path, position);
      return { name: topic.table.topic, select: await this.#tableQuery(topic) };
    }
    const { name, database, columnNames, query } = view;
    const { views, inputs } = this.#scope;
    this.#onTopic(name);
    inputs.add(name);
    if (views.includes(name))
      throw new SqlError(sqlStates.invalidStatement, cycleText(name), position);
    if (!this.#plainViews.has(view)) {
      const scope = { database, views: [...views, name], inputs: new Set<string>() };
      const { own } = await this.#defineView(scope, columnNames, Text.own(query)).catch(
        (error: unknown) => {
          throw placed(error, position, `In the view ${name}: `);
        },
      );
      this.#plainViews.set(view, own);
    }
    return { name, select: `FROM ${this.#plainViews.get(view)}` };
  }

  #findView(path: Path, position: number | undefined): Promise<PlainView | undefined> {
    const admin = this.#sources.client.admin();
    return findPlainView(admin, this.#task.plainViews, path, this.#scope.database).catch(
      (error: unknown) => {
        throw placed(error, position);
      },
    );
  }

  async #defineView(scope: Scope, columnNames: readonly string[], written: Text) {
    const outer = this.#scope;
    this.#scope = scope;
    const { query, found, edits } = await this.#define(written);
    this.#scope = outer;
    const { text, columns } = await this.#translated(query.edited(edits), written);
    // Not in `SCHEMA`, where DuckDB would first look for its names among the scans beneath the masks.
    const own = quotedName(`view ${this.#plainViews.size}`);
    const named = withNames(columns, columnNames);
    const body =
      this.#mode === 'once' ? await this.#exact(text, found) : await this.#withClock(text);
    const definition = definitionOf({
      columnNames: named.map(({ name }) => name),
      query: body.value,
    });
    await this.#database.run(`CREATE VIEW ${own} ${definition}`);
    return { own, columns: named };
  }

  /** The text must have been prepared. The result may have other names for its columns. */
  async #exact(text: Text, { hasMembership }: References): Promise<Text> {
    if (!hasMembership || this.#mode === 'continuous') return text;
    return withExactMembership(this.#database, text);
  }

  async #withClock(text: Text): Promise<Text> {
    const { withClockAsCall } = await import('./planner/clock-calls.ts');
    return withClockAsCall(this.#database, { text, topics: [...this.#topics.values()] });
  }

  async #tableQuery(topic: BoundTopic): Promise<string> {
    const { table, name } = topic;
    if (table.view?.kind !== 'table') return recordsQuery(table, `${SCHEMA}.${name}`);
    if (this.#mode === 'continuous') {
      topic.latest.add('now');
      return viewQuery(table, await this.#keptTable(topic));
    }
    topic.hasRowsTable = true;
    return viewQuery(table, await this.#emptyTable(name + ROWS_SUFFIX, fieldColumns(table)));
  }

  /** `latest(orders, time)` becomes a call of a macro for that topic, which has the topic's name as its alias. */
  async #defineCall(query: Text, call: TableCall): Promise<Edit[]> {
    const kind = kindOf(call);
    if (kind === undefined) return [];
    const [first, time, ...others] = call.arguments;
    if (first?.path === undefined || others.length > 0 || (kind === 'raw' && time !== undefined))
      throw new SqlError(
        sqlStates.syntaxError,
        `Write raw(orders), latest(orders) or latest(orders, TIMESTAMPTZ '2026-03-01 12:00'). A name with a dash needs quotes.`,
        query.originalIndex(call.span.start),
      );
    const position = query.originalIndex(first.span.start);
    const view = await this.#findView(first.path, position);
    if (view !== undefined)
      throw new SqlError(
        sqlStates.notSupported,
        `${kind}() reads the records of a topic, but ${view.name} is a plain view. Call it in the view's query.`,
        position,
      );
    const topic = await this.#topic(first.path, position);
    const scan = `${SCHEMA}.${topic.name}`;
    const when = time ? 'as of' : 'now';
    if (kind === 'latest') topic.latest.add(when);
    const body = kind === 'raw' ? rawQuery(topic.table, scan) : await this.#latest(topic, when);
    const macro = `${kind} ${this.#defined.macros.length}`;
    await this.#database.run(
      `CREATE MACRO "${macro}"("the topic"${time ? `, ${AS_OF}` : ''}) AS TABLE ${body}`,
    );
    this.#defined.macros.push([macro]);
    const { start, end } = call.span;
    const alias = { start: end, end, text: ` AS ${quotedName(first.path.at(-1) ?? kind)} ` };
    return [
      { start, end: first.span.end, text: ` "${macro}"(NULL` },
      ...(call.hasAlias ? [] : [alias]),
    ];
  }

  async #latest(topic: BoundTopic, when: 'now' | 'as of'): Promise<string> {
    const { table, name } = topic;
    if (this.#mode === 'once') return latestQuery(table, `${SCHEMA}.${name}`, when);
    if (when === 'as of')
      throw new SqlError(
        sqlStates.notSupported,
        'A view cannot use latest() with a time. An ASOF JOIN finds the row that held at the time of another.',
      );
    return keptQuery(table, await this.#keptTable(topic));
  }

  #keptTable({ table, name }: BoundTopic): Promise<string> {
    return this.#emptyTable(name + LATEST_SUFFIX, keptColumns(table));
  }

  /** Returns its whole name. */
  async #emptyTable(name: string, columns: readonly Column[]): Promise<string> {
    const path = `${SCHEMA}.${name}`;
    await this.#database.run(`CREATE TABLE IF NOT EXISTS ${path} (${columnsText(columns)})`);
    return path;
  }

  async #defineSystemTables(found: References): Promise<void> {
    const { parameters } = this.#task;
    const tables = found.tables.map(({ path }) => path).filter(isSystemTable);
    if (tables.length > 0 && this.#scope.views.length > 0)
      throw new SqlError(sqlStates.notSupported, "A view cannot read PostgreSQL's system catalog.");
    const parsed = this.#parsed;
    parsed.push(found);
    const source = catalogSourceOf(this.#sources, this.#task);
    await installCatalog(this.#database.connection, source, {
      tables,
      functions: [
        ...[...found.functions, ...found.tableCalls].map(({ path }) => lastName(path)),
        ...found.words,
      ],
      texts: [
        ...parsed.flatMap(({ constants }) => constants),
        ...parameters.flatMap(({ text }) => text ?? []),
      ],
    });
    this.#defined.tables.push(...tables);
  }

  async #topic(path: Path, position: number | undefined): Promise<BoundTopic> {
    const table = await this.#table(path).catch((error: unknown) => {
      this.#onTopic(path.join('.'));
      throw placed(error, position);
    });
    this.#scope.inputs.add(table.topic);
    const known = this.#topics.get(table.topic);
    if (known !== undefined) return known;
    this.#onTopic(table.topic);
    const name = `topic_${this.#topics.size + 1}`;
    const topic: BoundTopic = { table, name, latest: new Set(), hasRowsTable: false };
    await this.#emptyTable(name, scanColumns(table));
    this.#topics.set(table.topic, topic);
    return topic;
  }

  #table(path: Path): Promise<Table> {
    const { database } = this.#scope;
    const key = JSON.stringify(namesOf(path, database));
    const sources = this.#sources;
    const table =
      this.#tables.get(key) ??
      this.#limiter.run(async () =>
        describeTable(sources, await findTopic(sources.client.admin(), path, database)),
      );
    this.#tables.set(key, table);
    return table;
  }
}

type Prepared = Awaited<ReturnType<Database['prepare']>>;

function placed(error: unknown, position: number | undefined, prefix = ''): unknown {
  return error instanceof SqlError
    ? new SqlError(error.code, prefix + error.message, position)
    : error;
}

/** DuckDB would give another name to the second of two columns that have the same. */
function withNames(columns: readonly Column[], names: readonly string[]): Column[] {
  if (names.length > columns.length)
    throw new SqlError(
      sqlStates.invalidStatement,
      `The view names ${names.length} columns, but its query has ${columns.length}.`,
    );
  const named = columns.map(({ name, type }, index) => ({ name: names[index] ?? name, type }));
  const folded = named.map(({ name }) => foldCase(name));
  const repeated = named.find(({ name }, index) => folded.indexOf(foldCase(name)) < index);
  if (repeated === undefined) return named;
  throw new SqlError(
    sqlStates.invalidStatement,
    `The view would have two columns named ${repeated.name}. Rename one with AS.`,
  );
}

function adviceOnColumns({ table, latest }: BoundTopic): string | undefined {
  if (capturedRow(table) === undefined)
    return table.source === 'records'
      ? 'The columns come from sampled records. Declare a rare field with CREATE TABLE.'
      : undefined;
  if (latest.size > 0) return undefined;
  return `${table.topic} has change events. Their columns are in after, and latest(${quotedName(table.topic)}) is the captured table.`;
}

function kindOf({ path }: TableCall): 'latest' | 'raw' | undefined {
  const name = path.length === 1 ? lastName(path) : undefined;
  return name === 'latest' || name === 'raw' ? name : undefined;
}

function topicPaths({ tables, tableCalls }: References): Path[] {
  const called = tableCalls.map((call) => kindOf(call) && call.arguments[0]?.path);
  const named = tables.map(({ path }) => path).filter((path) => !isSystemTable(path));
  return [...named, ...called].filter((path) => path !== undefined);
}

/** DuckDB's parser copies some parts of a query. */
function unique<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): Item[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}
