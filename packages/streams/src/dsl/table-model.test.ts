/** Random trees of table operators end with the rows that a computation from all input gives. Java shares some faults, so it is no oracle for this. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { serdes } from '@odradek/client';
import { isLongRun } from '@odradek/world/testing/run-length';
import * as fc from 'fast-check';
import { type KTable, StreamsBuilder, TopologyTestDriver } from '../index.ts';
import { playApplication } from '../testing/application.ts';

const numbers = { key: serdes.string, value: serdes.json<number>() };
const KEYS = ['0', '1', '2'];
const TOPICS = ['a', 'b', 'c'];

type Table = KTable<string, number>;
type Rows = ReadonlyMap<string, number>;
type Change = { readonly topic: string; readonly key: string; readonly value: number | null };
type Tree =
  | { readonly source: keyof typeof sources; readonly topic: string }
  | { readonly step: keyof typeof steps; readonly of: Tree }
  | { readonly join: keyof typeof joins; readonly left: Tree; readonly right: Tree };

const keyOf = (value: number): string => String(value % KEYS.length);
const pair = (left: number | null, right: number | null): number => 3 * (left ?? 7) + (right ?? 5);
const sum = (values: readonly (number | null)[]): number =>
  values.reduce<number>((total, each) => total + (each ?? 0), 0);
const rowsOf = (rowOf: (key: string) => number | null | undefined): Rows =>
  new Map(
    KEYS.flatMap((key) => {
      const row = rowOf(key);
      return row === null || row === undefined ? [] : [[key, row]];
    }),
  );

/** Each has the operator, and what it must make of the values of a key. */
const sources = {
  table: {
    build: (builder: StreamsBuilder, topic: string) => builder.table(topic, numbers),
    row: (values: (number | null)[]) => values.at(-1),
  },
  toTable: {
    build: (builder: StreamsBuilder, topic: string) => builder.stream(topic, numbers).toTable(),
    row: (values: (number | null)[]) => values.at(-1),
  },
  aggregate: {
    build: (builder: StreamsBuilder, topic: string) =>
      builder
        .stream(topic, numbers)
        .groupByKey()
        .aggregate(
          () => 1,
          (total, each) => total + each,
          numbers,
        ),
    row: (values: (number | null)[]) =>
      values.some((each) => each !== null) ? 1 + sum(values) : null,
  },
};

const steps = {
  filter: {
    build: (table: Table) => table.filter((value) => value % 3 > 0),
    row: (rows: Rows, key: string) => ((rows.get(key) ?? 0) % 3 > 0 ? rows.get(key) : null),
  },
  mapValues: {
    build: (table: Table) => table.mapValues((value) => value + 1),
    row: (rows: Rows, key: string) => (rows.has(key) ? (rows.get(key) ?? 0) + 1 : null),
  },
  stored: {
    build: (table: Table) => table.mapValues((value) => value, numbers),
    row: (rows: Rows, key: string) => rows.get(key),
  },
  // The filter removes groups that have become empty.
  regrouped: {
    build: (table: Table) =>
      table
        .groupBy((value) => [keyOf(value), value + 1], numbers)
        .aggregate(
          () => 0,
          (total, each) => total + each,
          (total, each) => total - each,
          numbers,
        )
        .filter((total) => total !== 0),
    row: (rows: Rows, key: string) =>
      sum([...rows.values()].filter((each) => keyOf(each) === key).map((each) => each + 1)) || null,
  },
};

const joins = {
  inner: {
    build: (left: Table, right: Table) => left.join(right, pair),
    needs: 'both',
  },
  left: { build: (left: Table, right: Table) => left.leftJoin(right, pair), needs: 'left' },
  outer: { build: (left: Table, right: Table) => left.outerJoin(right, pair), needs: 'one' },
  byForeignKey: {
    build: (left: Table, right: Table) =>
      steps.stored.build(left).joinByForeignKey(steps.stored.build(right), keyOf, pair, numbers),
    needs: 'both',
  },
  leftByForeignKey: {
    build: (left: Table, right: Table) =>
      steps.stored
        .build(left)
        .leftJoinByForeignKey(steps.stored.build(right), keyOf, pair, numbers),
    needs: 'left',
  },
};

function build(builder: StreamsBuilder, tree: Tree, built: Map<string, Table>): Table {
  const id = 'topic' in tree ? tree.topic : JSON.stringify(tree);
  let table = built.get(id);
  if (table !== undefined) return table;
  if ('source' in tree) table = sources[tree.source].build(builder, tree.topic);
  else if ('step' in tree) table = steps[tree.step].build(build(builder, tree.of, built));
  else
    table = joins[tree.join].build(
      build(builder, tree.left, built),
      build(builder, tree.right, built),
    );
  built.set(id, table);
  return table;
}

function expected(tree: Tree, changes: readonly Change[]): Rows {
  if ('source' in tree)
    return rowsOf((key) =>
      sources[tree.source].row(
        changes
          .filter((each) => each.topic === tree.topic && each.key === key)
          .map(({ value }) => value),
      ),
    );
  if ('step' in tree)
    return rowsOf(steps[tree.step].row.bind(undefined, expected(tree.of, changes)));
  const [lefts, rights] = [expected(tree.left, changes), expected(tree.right, changes)];
  const { needs } = joins[tree.join];
  return rowsOf((key) => {
    const left = lefts.get(key) ?? null;
    const right = rights.get(tree.join.endsWith('Key') ? keyOf(left ?? 0) : key) ?? null;
    const has = {
      both: left !== null && right !== null,
      left: left !== null,
      one: (left ?? right) !== null,
    };
    return has[needs as keyof typeof has] ? pair(left, right) : null;
  });
}

const namesOf = <Name extends string>(all: Record<Name, unknown>) =>
  fc.constantFrom(...(Object.keys(all) as Name[]));

const trees: fc.Arbitrary<Tree> = fc
  .tuple(
    ...TOPICS.map((topic) => fc.record({ source: namesOf(sources), topic: fc.constant(topic) })),
  )
  .chain((leaves) => {
    const of = (depth: number): fc.Arbitrary<Tree> =>
      depth === 0
        ? fc.constantFrom(...leaves)
        : fc.oneof(
            fc.constantFrom(...leaves),
            fc.record({ step: namesOf(steps), of: of(depth - 1) }),
            fc.record({ join: namesOf(joins), left: of(depth - 1), right: of(depth - 1) }),
          );
    return of(3);
  })
  .map((tree) => ({ step: 'regrouped', of: tree }));

const histories = fc.array(
  fc.record({
    topic: fc.constantFrom(...TOPICS),
    key: fc.constantFrom(...KEYS),
    value: fc.option(fc.nat(9)),
  }),
  { maxLength: 25, size: 'max' },
);

test('totals of any tree of tables are those of its final rows', async () => {
  await fc.assert(
    fc.property(trees, histories, (tree, changes) => {
      const builder = new StreamsBuilder();
      const built = new Map<string, Table>();
      build(builder, tree, built).toStream().to('out', numbers);
      using driver = new TopologyTestDriver(builder.build());
      for (const { topic, ...record } of changes)
        if (built.has(topic)) driver.createInputTopic(topic, numbers).pipeInput(record);
      const output = driver.createOutputTopic('out', numbers).readAll();
      const last = new Map(output.map(({ key, value }) => [key, value]));
      assert.deepEqual(
        rowsOf((key) => last.get(key)),
        expected(tree, changes),
      );
    }),
    { numRuns: 300 },
  );
});

const settings = fc.record({
  optimize: fc.constantFrom('all', 'none'),
  cacheBytesMax: fc.constantFrom(0, 400, 1_000_000),
  processingGuarantee: fc.constantFrom('at_least_once', 'exactly_once_v2'),
});

test('so they are with partitions, a cache and a restart', async () => {
  const property = fc.property(trees, histories, settings, (tree, changes, given) =>
    playApplication(async (app) => {
      const { optimize, ...options } = given;
      await app.client.admin().createTopics(TOPICS.map((name) => ({ name, partitions: 2 })));
      const last = new Map<string, number | null>();
      const builder = new StreamsBuilder();
      build(builder, tree, new Map())
        .toStream()
        .foreach((value, key) => void last.set(key, value));
      const topology = builder.build({ optimize });
      await using producer = app.client.producer(numbers);
      for (const half of [changes.slice(0, 12), changes.slice(12)]) {
        for (const change of half) await producer.send(change);
        await using _ = await app.start(topology, { ...options, commitIntervalMs: 100 });
        // Each repartition takes a commit, and the lag is 0 in between.
        await app.world.clock.sleep(10_000);
      }
      assert.deepEqual(
        rowsOf((key) => last.get(key)),
        expected(tree, changes),
      );
    }),
  );
  await fc.assert(property, { numRuns: isLongRun ? 10 : 3 });
});
