/** A whole capture, between a model of a database and one of a worker. */
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  type Position,
  type Properties,
  SchemaRefusedError,
  type SourceRecord,
  type Struct,
  schemas,
} from '@odradek/connect';
import { problemRecorder } from '@odradek/connect/testing';
import * as fc from 'fast-check';
import { plainTypes } from '../sql/columns.ts';
import type { CapturedTable, CaptureTask, ChangeLog, ChunkRequest } from './change-log.ts';
import type { Feed } from './feed.ts';
import { capture } from './phases.ts';
import { captureSettings, resolved } from './settings.ts';
import { type Change, TableEvents } from './table-events.ts';
import type { ColumnModel, TableModel } from './table-model.ts';
import { TableStates } from './table-states.ts';

const LONGEST_PAUSE_MS = 600_000;
const SET_ASIDE = 'capture.table-set-aside db.a';

/** Only the schema of `db.a` changes. Its version is in the `source` of its events. */
class Database {
  readonly rows = { 'db.a': new Map([['0', '']]), 'db.b': new Map([['0', '']]) };
  readonly log: { table: string; change: Change; version: number }[] = [];
  listed: readonly Table[] = ['db.a', 'db.b'];
  key = ['id'];
  model: Partial<TableModel> = {};
  version = 0;
  isNullable = true;
  /** The position of the last reader. */
  readCount = 0;

  write(table: Table, id: string, n: string | undefined): void {
    if (n === undefined) this.rows[table].delete(id);
    else this.rows[table].set(id, n);
    const change: Change =
      n === undefined ? { op: 'd', before: [id] } : { op: 'u', after: [id, n] };
    this.log.push({ table, change, version: this.version });
  }

  open(task: CaptureTask): ChangeLog {
    const columns = () =>
      ['id', 'n'].map((name) => ({ name, optional: this.isNullable, ...plainTypes.string }));
    const eventsOf = (name: string) =>
      new TableEvents({ name, columns: columns(), key: this.key }, task.config, schemas.struct({}));
    const read = (table: string, rows: string[][]) => ({
      events: eventsOf(table),
      source: { version: this.version },
      batches: [{ rows }],
    });
    const modelOf = (id: string) =>
      [id, { id, columns: [], key: this.key, ...this.model }] as const;
    const log = {
      spaceKind: 'schema',
      states: new TableStates(task),
      resume: async ({ at }: Position) => ({ from: { at } }),
      begin: async () => ({ at: this.log.length }),
      snapshot: () => this.listed.map((table) => read(table, [...this.rows[table]])),
      refresh: async () => undefined,
      tables: async () => this.listed.map((name) => ({ space: 'db', name })),
      observe: async () => ({ models: new Map(this.listed.map(modelOf)), absent: [] }),
      describe: async ({ name }: CapturedTable) => eventsOf(name),
      markEnd: async () => () => this.readCount === this.log.length,
      changes: (from: Position, feed: Feed) => this.#changes(from, feed, eventsOf),
      chunk: async ({ table: { name }, range }: ChunkRequest) => {
        const left = [...this.rows[name as Table]].filter(([id]) => id > (range?.after[0] ?? ''));
        const rows = left.toSorted(([one], [other]) => one.localeCompare(other)).slice(0, 2);
        return { ...read(name, rows), rest: rows[1] && { after: rows[1] } };
      },
    };
    return log as unknown as ChangeLog;
  }

  /** A new `turn` makes the capture yield also when nothing has changed. */
  async *#changes({ at }: Position, feed: Feed, eventsOf: (table: string) => TableEvents) {
    this.readCount = Number(at);
    for (let turn = 0; ; turn++) {
      const next = this.log.slice(this.readCount, this.readCount + 3);
      for (const { table, change, version } of next)
        feed.change(eventsOf(table), change, { version }, String);
      this.readCount += next.length;
      yield { at: this.readCount, turn };
    }
  }
}

type Table = 'db.a' | 'db.b';
type Commit = 'whole' | 'torn' | 'none';

class Worker {
  readonly copies = { 'db.a': new Map<unknown, unknown>(), 'db.b': new Map<unknown, unknown>() };
  readonly problems = new Map<string, string>();
  readonly accepted = new Set([0]);
  /** For each event, whether its schema has the column `n` as optional. */
  readonly optionals: boolean[] = [];
  readonly #stored = new Map<string, Position>();
  readonly #reached = new Map<string, Position>();
  readonly #database: Database;
  readonly #properties: Properties;
  #batches: AsyncGenerator<readonly SourceRecord[]>;
  #onRefused: (records: readonly SourceRecord[], error: SchemaRefusedError) => boolean = () =>
    false;

  constructor(database: Database, more: Properties = {}) {
    this.#database = database;
    this.#properties = {
      'database.hostname': 'db',
      'database.user': '',
      'topic.prefix': 's',
      ...more,
    };
    this.#batches = this.#start();
  }

  async poll(count: number): Promise<void> {
    for (let left = count; left > 0; left--) this.#take((await this.#batches.next()).value);
  }

  /** A commit that is `torn` stores only the main offset. */
  async restart(commit: Commit): Promise<void> {
    await this.#batches.return(undefined);
    this.#commit(commit);
    this.#batches = this.#start();
  }

  /** Leaves the stored states as release 0.4.0 had them. */
  forgetKeySchemas(): void {
    for (const [partition, { state, ...rest }] of this.#stored) {
      if (state === undefined) continue;
      const earlier = JSON.stringify({ ...JSON.parse(String(state)), keys: undefined });
      this.#stored.set(partition, { ...rest, state: earlier });
    }
  }

  #commit(commit: Commit): void {
    for (const [partition, offset] of this.#reached)
      if (commit === 'whole' || (commit === 'torn' && !partition.includes('"part"')))
        this.#stored.set(partition, offset);
    this.#reached.clear();
  }

  #start(): AsyncGenerator<readonly SourceRecord[]> {
    const known: Partial<CaptureTask> = {
      ...resolved(captureSettings, this.#properties),
      ...problemRecorder(this.problems),
      signal: new AbortController().signal,
      offsetOf: async (partition) => this.#stored.get(JSON.stringify(partition)),
      storedOffsets: async () =>
        [...this.#stored].map(([key, offset]) => ({ partition: JSON.parse(key), offset })),
      advance: (partition, offset) => void this.#reached.set(JSON.stringify(partition), offset),
      storeOffsets: async () => this.#commit('whole'),
      onSchemaRefused: (listener) => void (this.#onRefused = listener),
    };
    const task = { ...known, log: { info: () => undefined } } as unknown as CaptureTask;
    return capture(task, this.#database.open(task));
  }

  #take(batch: readonly SourceRecord[]): void {
    const { sourcePartition, sourceOffset } = batch.at(-1) ?? {};
    if (sourceOffset) this.#reached.set(JSON.stringify(sourcePartition), sourceOffset);
    const own = batch.filter(({ topic }) => topic === 's.db.a');
    const first = own.findIndex(
      ({ value }) => value !== null && !this.accepted.has(Object(value).source.version),
    );
    const refused = first < 0 ? [] : own.slice(first);
    const error = new SchemaRefusedError('it does not fit', 'Allow it.');
    if (refused.length > 0 && !this.#onRefused(refused, error)) throw error;
    const written = batch.filter((each) => !refused.includes(each));
    for (const { topic, key, value, valueSchema } of written) {
      const row = valueSchema?.fields?.find(({ name }) => name === 'after')?.schema;
      if (row && topic === 's.db.a') this.optionals.push(row.fields?.[1]?.schema.optional === true);
      const copy = this.copies[topic.slice('s.'.length) as Table];
      const after: Struct | null | undefined = Object(value).after;
      if (after) copy.set(after['id'], after['n']);
      else copy.delete(Object(key).id);
    }
  }
}

const step = fc.record({
  kind: fc.constantFrom(...(['write', 'write', 'delete', 'retype', 'accept', 'wait'] as const)),
  table: fc.constantFrom<Table>('db.a', 'db.a', 'db.b'),
  id: fc.constantFrom(...'012345'),
  polls: fc.nat(3),
  restart: fc.option(fc.constantFrom(...(['whole', 'torn', 'none'] as const)), { freq: 2 }),
});

test('a refused table stops no other, and ends up right or named, whenever the restarts are', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const history = fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), async (steps) => {
    const database = new Database();
    const worker = new Worker(database);
    const settle = async (): Promise<void> => {
      await worker.poll(15);
      t.mock.timers.tick(LONGEST_PAUSE_MS);
      await worker.poll(15);
    };
    await worker.poll(5);
    await worker.restart('whole');
    for (const [at, { kind, table, id, polls, restart }] of steps.entries()) {
      if (kind === 'retype') database.version++;
      else if (kind === 'accept') worker.accepted.add(database.version);
      else if (kind === 'wait') t.mock.timers.tick(LONGEST_PAUSE_MS);
      else database.write(table, id, kind === 'write' ? String(at) : undefined);
      await worker.poll(polls);
      if (restart !== null && at % 3 === 0) await worker.restart(restart);
    }
    const isComplete = () =>
      [...database.rows['db.a']].every(([id, n]) => worker.copies['db.a'].get(id) === n);
    await settle();
    assert.deepEqual(worker.copies['db.b'], database.rows['db.b']);
    assert.ok(isComplete() || worker.problems.has(SET_ASIDE));
    worker.accepted.add(database.version);
    await settle();
    assert.ok(isComplete());
    const isNamed = worker.problems.delete('capture.surplus-rows db.a');
    assert.ok(isNamed || worker.copies['db.a'].size === database.rows['db.a'].size);
    assert.deepEqual([...worker.problems], []);
  });
  await fc.assert(history, { seed: 1, numRuns: 150 });
});

test('a column that was sent as optional stays optional, whenever the crashes are', async () => {
  const migration = fc.record({ isNullable: fc.boolean(), step });
  const history = fc.property(fc.array(migration, { minLength: 5 }), async (steps) => {
    const database = new Database();
    const worker = new Worker(database);
    for (const { isNullable, step: next } of steps) {
      database.isNullable = isNullable;
      database.write('db.a', next.id, 'new');
      await worker.poll(2 * next.polls);
      if (next.restart !== null) await worker.restart(next.restart);
    }
    assert.doesNotMatch(worker.optionals.join(), /true,false/);
  });
  await fc.assert(history);
});

async function refusedIn(database: Database, more: Properties = {}): Promise<Worker> {
  const worker = new Worker(database, more);
  await worker.poll(5);
  database.version++;
  database.write('db.a', '1', 'new');
  await worker.poll(2);
  return worker;
}

test('a table is set aside only if a snapshot can stand in for its changes', async () => {
  const { problems } = await refusedIn(new Database());
  assert.deepEqual([...problems.keys()], [SET_ASIDE]);
  assert.match(problems.get(SET_ASIDE) ?? '', /db.a are left out, because it does not fit.*NONE/);
  const keyless = Object.assign(new Database(), { key: [] });
  await assert.rejects(refusedIn(keyless), SchemaRefusedError);
  for (const more of [{ 'snapshot.mode': 'no_data' }, { 'transforms.route.type': 'EventRouter' }])
    await assert.rejects(refusedIn(new Database(), more), SchemaRefusedError);
});

test('a table that leaves the lists while it is set aside needs a snapshot', async () => {
  const database = new Database();
  const worker = await refusedIn(database);
  database.listed = ['db.b'];
  await worker.restart('whole');
  await worker.poll(5);
  assert.deepEqual([...worker.problems.keys()], ['capture.snapshot-needed db.a']);
});

test('a change of a key column that may give rows other keys is in the status', async () => {
  const [rewritten, surplus] = ['capture.keys-rewritten db.a', 'capture.surplus-rows db.a'];
  const cases: readonly [string, Partial<ColumnModel>, string, string, string][] = [
    ['id', { version: 'b' }, 'g', rewritten, surplus],
    ['id', { limits: [19] }, 'f', '', surplus],
    ['id', { labels: ['new'] }, 'f', '', surplus],
    ['id', { version: 'b' }, 'f', '', ''],
    ['id', {}, 'vacuumed', '', ''],
    ['n', { version: 'b' }, 'g', '', ''],
  ];
  const plain = { status: 'logged', type: 'integer', limits: [10], version: 'a' } as const;
  const before = ['id', 'n'].map((name) => ({ ...plain, id: name, name }));
  for (const [name, change, file, ...expected] of cases)
    for (const [index, release] of ['this', 'earlier'].entries()) {
      const database = new Database();
      database.listed = ['db.a'];
      database.model = { file: 'f', columns: before };
      const worker = new Worker(database);
      await worker.poll(5);
      await worker.restart('whole');
      if (release === 'earlier') worker.forgetKeySchemas();
      const after = before.map((each) => (each.name === name ? { ...each, ...change } : each));
      database.model = { file, columns: after };
      await worker.poll(5);
      assert.equal([...worker.problems.keys()].join(), expected[index], JSON.stringify(after));
    }
});
