import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serdes } from '@odradek/client';
import { JoinWindows, type KTable, type StreamsBuilder, TimeWindows } from '../../index.ts';
import { playApplication, texts, topologyOf } from '../../testing/application.ts';

type Build = (builder: StreamsBuilder) => unknown;
type Rows = KTable<string, string>;

/** The details of the refusals of each version, after the first one has run. */
function refusalsAfter(first: Build, versions: readonly (readonly [Build, RegExp])[], keys = 'a') {
  return playApplication(async (app) => {
    await app.client.admin().createPartitions(['in', 'other'].map((name) => ({ name, count: 3 })));
    await app.client.admin().describeTopics(['in', 'other']);
    await using producer = app.client.producer();
    for (const key of keys) await producer.send({ topic: 'in', key, value: 'x', partition: 0 });
    await app.runThrough(topologyOf(first));
    for (const [build, expected] of versions) {
      const changes = await app.create(topologyOf(build)).check();
      const refusals = changes.filter(({ isRefused }) => isRefused);
      assert.match(refusals.map(({ detail }) => detail).join(), expected);
    }
  });
}

test('other operators in front of the aggregate of a table are refused', () => {
  const totals =
    (derive: (left: Rows, right: Rows) => Rows, store = 'left'): Build =>
    (builder) =>
      derive(
        builder.table('in', { ...texts, store }),
        builder.table('other', { ...texts, store: 'right' }),
      )
        .groupBy((value) => [value, value], { ...texts, name: 'by-value' })
        .count({ store: 'totals' });
  const joined = (left: Rows, right: Rows): Rows => left.join(right, String);
  return refusalsAfter(totals(joined), [
    [totals((left, right) => joined(right, left)), /^$/],
    [
      totals((left, right) => left.leftJoin(right, String)),
      /of join\(left, right\), .* leftJoin\(/,
    ],
    [totals((left, right) => joined(left.filter(Boolean), right)), /join\(filter\(left\), right\)/],
    [totals(joined, 'renamed'), /join\(renamed, right\)/],
  ]);
});

test('a join of streams whose sides are swapped is refused, also behind repartitions', () => {
  const join =
    (left: string, right: string): Build =>
    (builder) => {
      const side = (topic: string) => builder.stream(topic, texts).selectKey(String);
      const windows = new JoinWindows({ beforeMs: 10, afterMs: 10, graceMs: 0 });
      return side(left).join(side(right), String, windows, { ...texts, name: 'j', store: 'j' });
    };
  return refusalsAfter(join('in', 'other'), [
    [join('other', 'in'), /records of in, and would be taken for those of other/],
    [join('in', 'other'), /^$/],
  ]);
});

test('a repartition that has moved keys can neither be removed nor get a partitioner', async () => {
  const counted =
    (options?: { partitioner?: () => number }): Build =>
    (builder) => {
      const words = builder.stream('in', texts);
      const placed = options === undefined ? words : words.repartition({ name: 'r', ...options });
      return placed.groupByKey().count({ store: 'counts' });
    };
  await refusalsAfter(
    counted({}),
    [
      [counted(), /use another hash or key schema than app-r-repartition/],
      [counted({ partitioner: () => 0 }), /with a new partitioner/],
    ],
    'abcdef',
  );
  await refusalsAfter(counted({}), [[counted(), /^$/]], '');
});

test('another kind of key serde is refused', () => {
  const counted =
    (key: typeof serdes.string): Build =>
    (builder) =>
      builder.stream('in', texts).groupBy(String, { key, name: 'by' }).count({ store: 'counts' });
  const registered = { ...serdes.string, prepare: async () => undefined };
  return refusalsAfter(counted(serdes.string), [
    [counted(serdes.json()), /as string, and would be written as json/],
    [counted(registered), /as string, and would be written as registry/],
  ]);
});

test('a value serde that cannot read the stored values is refused', () => {
  const summed =
    (value: typeof serdes.double): Build =>
    (builder) =>
      builder
        .stream('in', texts)
        .mapValues((text) => String(text).length)
        .groupByKey({ value })
        .reduce((sum, each) => sum + each, { store: 'sums', value });
  return refusalsAfter(summed(serdes.integer), [
    [summed(serdes.double), /values were written as integer, and would be read as double/],
    [summed(serdes.json()), /would be read as json/],
    [summed(serdes.integer), /^$/],
  ]);
});

test('emitting on close is refused behind a suppress, which has emitted those windows', () => {
  const finals =
    (emit: 'on-window-update' | 'on-window-close'): Build =>
    (builder) =>
      builder
        .stream('in', texts)
        .groupByKey()
        .windowedBy(new TimeWindows({ sizeMs: 1000 }))
        .emitStrategy(emit)
        .count({ store: 'windows' })
        .suppress({ until: 'window-closes', name: 'finals' })
        .toStream()
        .to('out');
  return refusalsAfter(finals('on-window-update'), [
    [finals('on-window-close'), /would be emitted twice/],
  ]);
});

test('inputs of a store with different partition counts are refused if they are new, and else logged', (t) =>
  playApplication(async (app) => {
    const warn = t.mock.method(app.world.report, 'warn');
    await app.client.admin().createPartitions([{ name: 'in', count: 3 }]);
    await app.client.admin().describeTopics(['in']);
    const counted = (topics: string[], store: string) =>
      topologyOf((builder) => builder.stream(topics, texts).groupByKey().count({ store }));
    await app.runThrough(counted(['in'], 'counts'));
    await assert.rejects(
      app.create(counted(['in', 'other'], 'counts')).run(),
      /different numbers of partitions: in \(3\), other \(1\)/,
    );
    await app.runThrough(counted(['in', 'other'], 'fresh'));
    assert(warn.mock.calls.some(({ arguments: [text] }) => text.includes('may be split')));
  }));

test('a join whose inputs differ in their partitions is refused beside a version that works, and else waits', () =>
  playApplication(async (app) => {
    const version = (partitions?: number) =>
      topologyOf((builder) => {
        const rows = builder.stream('other', texts);
        const table = (partitions ? rows.repartition({ name: 'rows', partitions }) : rows).toTable({
          store: 'rows',
        });
        builder.stream('in', texts).joinTable(table, (word) => word);
      });
    const notesOn = async (partitions?: number): Promise<string> =>
      (await app.create(version(partitions)).check())
        .map(
          ({ name, outcome, isRefused, detail }) =>
            `${name} ${outcome}${isRefused ? '!' : ''} ${detail}`,
        )
        .join('\n');
    await app.write('in', 'a=x');
    await app.runThrough(version());
    assert.match(await notesOn(1), /^rows kept .*graceMs/m);
    assert.match(await notesOn(2), /^in misread! .* no task would run/m);
    await app.client.admin().createPartitions([{ name: 'other', count: 3 }]);
    await app.client.admin().describeTopics(['other']);
    assert.match(await notesOn(), /^other missing .*other \(3\)/m);
  }));

test('an aggregated table keeps its history and its changelog', () => {
  const totals =
    (options: { historyMs?: number; isLogged?: boolean }): Build =>
    (builder) =>
      builder
        .table('in', { ...texts, store: 'rows', ...options })
        .groupBy((value) => [value, value], { ...texts, name: 'by-value' })
        .count({ store: 'totals' });
  return refusalsAfter(totals({ historyMs: 10 }), [
    [totals({}), /totals of rows with 10 ms of history, and would subtract the rows of rows from/],
    [totals({ historyMs: 20 }), /rows with 20 ms of history/],
    [totals({ historyMs: 10, isLogged: false }), /rows would no longer be restored from/],
    [totals({ historyMs: 10 }), /^$/],
  ]);
});

test('a suppress keeps what it waits for', () => {
  const held =
    (options: { forMs: number } | { until: 'window-closes' }): Build =>
    (builder) =>
      builder
        .stream('in', texts)
        .groupByKey()
        .windowedBy(new TimeWindows({ sizeMs: 1000 }))
        .count({ store: 'windows' })
        .suppress({ ...options, name: 'held' });
  return refusalsAfter(held({ forMs: 5 }), [
    [held({ until: 'window-closes' }), /wait for forMs/],
    [held({ forMs: 9 }), /^$/],
  ]);
});

test('the check notes another schema of an aggregated table', () =>
  playApplication(async (app) => {
    const version = (readsAs: string) =>
      topologyOf((builder) =>
        builder
          .table('in', {
            ...texts,
            value: Object.assign({ readsAs }, serdes.string),
            store: 'rows',
          })
          .groupBy((value) => [value, value], { ...texts, name: 'by-value' })
          .count({ store: 'totals' }),
      );
    await app.write('in', 'a=x');
    await app.runThrough(version('first'));
    const notes = async (readsAs: string) =>
      (await app.create(version(readsAs)).check()).map(({ detail }) => detail).join('');
    assert.equal(await notes('first'), '');
    assert.match(await notes('second'), /The rows of rows are read with another schema/);
  }));

test("another application's internal topic is refused", () =>
  playApplication(async (app) => {
    const counted = (store: string) =>
      topologyOf((builder) => builder.stream('in', texts).groupByKey().count({ store }));
    await app.write('in', 'a=x');
    await app.runThrough(counted('eu-spend'));
    await assert.rejects(
      app.create(counted('spend'), { applicationId: 'app-eu' }).run(),
      /app-eu-spend-changelog belongs to the application app\./,
    );
  }));

test('the advice for shifted names keeps the stores of a join and of a suppress', () =>
  playApplication(async (app) => {
    const version = (isFiltered: boolean, [join, buffer]: (string | undefined)[] = []) =>
      topologyOf((builder) => {
        const left = builder.stream('in', texts);
        const windows = new JoinWindows({ beforeMs: 10, afterMs: 10, graceMs: 0 });
        (isFiltered ? left.filter(Boolean) : left)
          .leftJoin(builder.stream('other', texts), String, windows, { store: join })
          .toTable({ ...texts, store: 'last' })
          .suppress({ forMs: 5, ...(buffer && { store: buffer }) })
          .toStream()
          .to('out');
      });
    const refusalsOf = async (names?: (string | undefined)[]) =>
      (await app.create(version(true, names)).check())
        .filter(({ isRefused }) => isRefused)
        .map(({ detail }) => detail)
        .join();
    await app.write('in', 'a=x');
    await app.runThrough(version(false));
    const advised = Array.from(
      (await refusalsOf()).matchAll(/store: '(.*?)'/g),
      ([, name = '']) => name,
    );
    const buffer = advised.find((name) => name.includes('SUPPRESS'));
    const ofJoin = advised.filter((name) => name !== buffer);
    assert.equal(ofJoin.length, 3);
    for (const join of ofJoin) assert.equal(await refusalsOf([join, buffer]), '');
  }));
