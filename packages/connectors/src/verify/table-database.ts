/** Compares an Iceberg table with the captured tables of its topic, in rounds, as a JDBC sink's copy is. */
import { DataError } from '@odradek/connect';
import type { InspectedConnector } from '@odradek/connect/inspection';
import {
  ABSENT,
  type Decoding,
  hasReached,
  isRecordColumn,
  nothingCompared,
  type RowDifference,
  recordColumns,
  sourceOf,
  type TableAccess,
  type TableComparison,
  TableView,
  topicOf,
  VALUE,
} from '@odradek/iceberg/verify';
import { foldCase } from '@odradek/records';
import { pause } from '@odradek/world/node';
import { jsonText } from './forms.ts';
import { Ledger, ROUNDS_MAX } from './ledger.ts';
import { CapturedRecords } from './table-records.ts';

export interface DatabaseOptions {
  readonly source: InspectedConnector;
  /** How many differences of each type are named. */
  readonly differencesMax: number;
  /** How long a change may take to reach the topic. */
  readonly waitMs: number;
  /** The sink's, between two commits. */
  readonly intervalMs: number;
  /** Called often, with what is being done. */
  onProgress(text: string): void;
}

/** The ledger has room for several copies. */
const COPY = 0;
const LOOK_MS = 500;
/** For the sink's commit, besides its interval. */
const COMMIT_MS_MAX = 30_000;

export async function compareWithDatabase(
  access: TableAccess,
  options: DatabaseOptions,
): Promise<TableComparison> {
  try {
    const { view, decoding } = await TableView.read(access, async (first) => ({
      view: first,
      decoding: await first.decoding('database'),
    }));
    if (view.progress.mode === 'append')
      throw new DataError('the table has a row for each record, and not the latest rows');
    using comparison = new DatabaseComparison(access, options, view, decoding);
    return await comparison.run();
  } catch (error) {
    if (!(error instanceof DataError)) throw error;
    return { ...nothingCompared, notCompared: [`any row, since ${error.message}`] };
  }
}

class DatabaseComparison implements Disposable {
  readonly #access: TableAccess;
  readonly #options: DatabaseOptions;
  readonly #first: Pick<TableView, 'shape' | 'leftOut'>;
  readonly #decoding: Decoding;
  readonly #records: CapturedRecords;
  readonly #ledger = new Ledger(
    (_, source, target) => this.#differing(source, target).length === 0,
  );
  /** The indexes of the columns that are compared. */
  #columns: readonly number[] = [];
  /** Of the database, in the first round. */
  #rowCount = 0;
  readonly #unfit = { count: 0, reason: '' };

  constructor(access: TableAccess, options: DatabaseOptions, view: TableView, decoding: Decoding) {
    this.#access = access;
    this.#options = options;
    this.#first = view;
    this.#decoding = decoding;
    this.#records = new CapturedRecords({
      ...{ source: options.source, topic: access.topic, signal: access.signal },
      hasEvents: view.progress.mode === 'changes',
      sample: decoding.sample,
    });
  }

  async run(): Promise<TableComparison> {
    for (let round = 1; ; round++) {
      await this.#readDatabase(round === 1);
      // If its snapshot expires, the reading begins again, and the ledger cannot take a row twice.
      await TableView.read(this.#access, (view) => this.#readTable(view));
      this.#ledger.endRound();
      const count = this.#ledger.count(COPY, 'open');
      if (count === 0 || round === ROUNDS_MAX) return this.#result();
      await this.#awaitChanges(count);
    }
  }

  [Symbol.dispose](): void {
    this.#ledger[Symbol.dispose]();
  }

  async #readDatabase(isFirst: boolean): Promise<void> {
    const { records, form } = this.#decoding;
    let count = 0;
    for await (const batch of this.#records.read()) {
      for (const column of this.#columnsOf(this.#records.jsonFields))
        form.normalize(column, normalJson);
      for (const { key, cells, fault, effect } of await records.entriesOf(batch, 0)) {
        if (effect !== 'write') continue;
        // Its key must not count as surplus, and a second entry makes the ledger leave it out.
        if (fault !== undefined) this.#ledger.add('source', COPY, key, '[]');
        this.#ledger.add('source', COPY, key, JSON.stringify(cells));
        if (isFirst) this.#rowCount++;
        if (isFirst && fault !== undefined && this.#unfit.count++ === 0) this.#unfit.reason = fault;
      }
      this.#report(`rows of the database read: ${(count += batch.length)}`);
    }
    if (this.#records.tables.size === 0)
      throw new DataError(`the source captures no table into ${this.#access.topic}`);
    const ofKey = [...records.unreadFields].find((path) => path.startsWith(recordColumns.key));
    if (ofKey !== undefined) throw new DataError(`the table has no column for ${ofKey}`);
    if (isFirst) this.#columns = this.#comparableColumns();
  }

  /** As with a JDBC sink's copy, columns that only the table has are ignored. */
  #comparableColumns(): number[] {
    const { fields, historicFields } = this.#records;
    const own = new Set(this.#columnsOf(fields.difference(historicFields)));
    return this.#decoding.form.fields.flatMap(({ name }, index) =>
      name === VALUE || own.has(index) ? index : [],
    );
  }

  /** The indexes of the columns that these fields of the rows go to. */
  #columnsOf(fields: ReadonlySet<string>): number[] {
    const names = new Set(Array.from(fields, foldCase));
    return this.#decoding.form.fields.flatMap((field, index) =>
      !isRecordColumn(field.name) && names.has(foldCase(sourceOf(field))) ? index : [],
    );
  }

  async #readTable(view: TableView): Promise<void> {
    if (view.shape !== this.#first.shape)
      throw new DataError('the columns of the table have changed meanwhile: verify again');
    this.#ledger.forgetTarget();
    let count = 0;
    for await (const { entries } of view.rows(this.#decoding.form)) {
      for (const { key, cells } of entries)
        this.#ledger.add('target', COPY, key, JSON.stringify(cells));
      this.#report(`rows of the table read: ${(count += entries.length)}`);
    }
    const [gap] = view.gaps;
    if (gap !== undefined) throw new DataError(`the table has ${gap}`);
  }

  /** The source's lag is unknown, but the sink's is not. */
  async #awaitChanges(keyCount: number): Promise<void> {
    const { waitMs, intervalMs } = this.#options;
    const { signal } = this.#access;
    const step = `keys that differ: ${keyCount}; waiting for the changes that are under way`;
    this.#report(step);
    await pause(waitMs, signal);
    const topic = await topicOf(this.#access);
    const limitMs = performance.now() + 2 * intervalMs + COMMIT_MS_MAX;
    while (!(await hasReached(this.#access, topic))) {
      if (performance.now() > limitMs)
        throw new DataError(
          `the table stays behind its topic, and differs in ${keyCount} keys. odradek iceberg status shows why`,
        );
      await pause(Math.min(LOOK_MS, intervalMs), signal);
      this.#report(step);
    }
  }

  #differing(source: string, target: string): string[] {
    const [wanted, found]: readonly string[][] = [JSON.parse(source), JSON.parse(target)];
    return this.#columns
      .filter((column) => wanted?.[column] !== (found?.[column] === ABSENT ? '' : found?.[column]))
      .map((column) => this.#decoding.form.names[column] ?? '');
  }

  #result(): TableComparison {
    const { form, notes, records } = this.#decoding;
    const counts = { missing: 0, surplus: 0, differing: 0 };
    const differences: RowDifference[] = [];
    for (const { key, source, target, targets } of this.#ledger.lasting(COPY)) {
      const isChanged = source !== null && target !== null && targets === 1;
      const type = isChanged ? 'differing' : target === null ? 'missing' : 'surplus';
      if (counts[type]++ >= this.#options.differencesMax) continue;
      const more = isChanged && { columns: this.#differing(source, target) };
      differences.push({ type, key: form.partsOf(key), ...more });
    }
    const [open, ambiguous] = [
      this.#ledger.count(COPY, 'open'),
      this.#ledger.count(COPY, 'ambiguous'),
    ];
    const unsettled = counts.missing + counts.differing + open + ambiguous;
    return {
      ...{ ...counts, differences, equal: Math.max(0, this.#rowCount - unsettled) },
      outside: notes,
      notCompared: [
        ...this.#records.notes,
        ...this.#gaps(open, ambiguous),
        ...Array.from(records.unreadFields, (path) => `column ${path}, which the table lacks`),
      ],
      withoutColumn: this.#first.leftOut,
    };
  }

  #gaps(open: number, ambiguous: number): string[] {
    const { count, reason } = this.#unfit;
    return [
      ...Array.from(
        this.#records.historicFields,
        (name) => `column ${name}: it depends on when and how a row was changed`,
      ),
      ...(count > 0 ? [`rows that do not fit the table (${reason}): ${count}`] : []),
      ...(ambiguous > count
        ? [`keys that several rows of the source have: ${ambiguous - count}`]
        : []),
      ...(open > 0 ? [`keys that differed in each reading, but kept changing: ${open}`] : []),
    ];
  }

  #report(text: string): void {
    this.#access.signal.throwIfAborted();
    this.#options.onProgress(text);
  }
}

/** MySQL's snapshots have other spaces and number forms than its log. Text that is not JSON equals only itself. */
function normalJson(text: string): string {
  try {
    return jsonText(text);
  } catch {
    return `not JSON: ${text}`;
  }
}
