import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  JoinWindows,
  type KafkaStreams,
  type KStream,
  type StreamsBuilder,
  TimeWindows,
} from '../../index.ts';
import { playApplication, texts, topologyOf } from '../../testing/application.ts';
import { quickClassicGroup } from '../../testing/ledger.ts';

type Words = KStream<string | null, string | null>;

const input = (builder: StreamsBuilder): Words => builder.stream('in', texts);
const counted = (words: Words, store?: string) =>
  words
    .groupByKey()
    .count(store === undefined ? {} : { store })
    .toStream()
    .mapValues(String)
    .to('out', texts);
const first = topologyOf((builder) => counted(input(builder), 'counts'));
const second = topologyOf((builder) => {
  builder.stream('other', texts).groupByKey().count({ store: 'others' });
  counted(input(builder), 'counts');
});
const windowed = (sizeMs: number, graceMs: number) =>
  topologyOf((builder) =>
    input(builder)
      .groupByKey()
      .windowedBy(new TimeWindows({ sizeMs, graceMs }))
      .count({ store: 'windows' }),
  );
const outcomesOf = async (streams: KafkaStreams): Promise<string[]> =>
  (await streams.check())
    .filter(({ type }) => type !== 'input')
    .map(({ name, outcome, isRefused }) => `${name} ${outcome}${isRefused ? '!' : ''}`);
const hasTasks = (streams: KafkaStreams): boolean =>
  streams.localStores('counts').some(({ role }) => role === 'active');

for (const groupProtocol of ['streams', 'classic'] as const) {
  const options = {
    groupProtocol,
    classicGroup: groupProtocol === 'classic' ? quickClassicGroup : {},
    stateDir: '/state',
  };

  test(`${groupProtocol}: a version with another input and store keeps the counts, and so does its rollback`, () =>
    playApplication(async (app) => {
      for (const [topology, expected] of [
        [first, ['counts new']],
        [second, ['others new', 'counts kept']],
        [first, ['counts kept', 'others orphaned']],
        [second, ['others resumed', 'counts kept']],
      ] as const) {
        await app.write('in', 'a=x');
        assert.deepEqual(await outcomesOf(app.create(topology, options)), expected);
        await app.runThrough(topology, options);
      }
      assert.equal(await app.read('out'), 'a=1 a=2 a=3 a=4');
    }));

  test(`${groupProtocol}: the tasks go to a version when it has more instances, and nothing is repeated`, () =>
    playApplication(async (app) => {
      const at = (port: number) => ({ ...options, applicationServer: `host:${port}` });
      await using old = await app.start(first, at(1));
      await app.write('in', 'a=x');
      await app.caughtUp(old);
      await using one = await app.start(second, at(2));
      await app.world.clock.sleep(10_000);
      assert.deepEqual([hasTasks(old), hasTasks(one)], [true, false]);
      assert.equal((await one.locate('counts', 'a'))[0]?.active?.port, 1);
      await using two = await app.start(second, at(3));
      await app.until(() => hasTasks(one) || hasTasks(two));
      assert.equal(hasTasks(old), false);
      await app.write('in', 'a=x');
      await app.until(async () => (await app.read('out')) === 'a=1 a=2');
      await Promise.all([one.close(), two.close()]);
      await app.write('in', 'a=x');
      await app.until(async () => (await app.read('out')) === 'a=1 a=2 a=3');
    }));

  test(`${groupProtocol}: an input with more partitions is refused, and the advice keeps the counts`, () =>
    playApplication(async (app) => {
      const keys = ['a', 'b', 'c', 'd', 'e'];
      const words = keys.map((key) => `${key}=x`).join(' ');
      await app.write('in', words);
      await app.runThrough(first, options);
      await app.client.admin().createPartitions([{ name: 'in', count: 3 }]);
      await assert.rejects(
        app.create(first, options).run(),
        /in 1 partitions, and the input now has 3/,
      );
      await app.client.admin().describeTopics(['in']);
      await using producer = app.client.producer();
      await producer.sendAll(
        keys.map((key, n) => ({ topic: 'in', key, value: 'x', partition: n % 3 })),
      );
      const pinned = topologyOf((builder) =>
        counted(input(builder).repartition({ name: 'by-key', partitions: 1 }), 'counts'),
      );
      await using _ = await app.start(pinned, options);
      await app.until(async () => (await app.read('out')).split(' ').length === 10);
      assert.deepEqual(
        (await app.read('out')).split(' ').slice(5).sort(),
        keys.map((key) => `${key}=2`),
      );
    }));
}

test('an instance follows the protocol of the running ones, and a stopped application can change it', () =>
  playApplication(async (app) => {
    const typeOfGroup = async () => (await app.client.admin().describeGroups(['app']))[0]?.type;
    await app.write('in', 'a=x');
    const classic = await app.start(first, { groupProtocol: 'classic' });
    const follower = await app.start(first);
    assert.equal(await typeOfGroup(), 'classic');
    await assert.rejects(app.create(first, { groupProtocol: 'streams' }).run(), /Stop all of them/);
    await app.until(async () => (await app.read('out')) === 'a=1');
    await Promise.all([classic.close(), follower.close()]);
    await app.write('in', 'a=x');
    await app.runThrough(first);
    assert.deepEqual([await typeOfGroup(), await app.read('out')], ['streams', 'a=1 a=2']);
  }));

test('a generated name that has shifted is refused, until it is pinned or its loss is accepted', () =>
  playApplication(async (app) => {
    const name = 'KSTREAM-AGGREGATE-STATE-STORE-0000000001';
    const filtered = (store?: string) =>
      topologyOf((builder) =>
        counted(
          input(builder).filter(() => true),
          store,
        ),
      );
    await app.write('in', 'a=x');
    await app.runThrough(topologyOf((builder) => counted(input(builder))));
    await assert.rejects(app.create(filtered()).run(), new RegExp(`option store: '${name}'`));
    const inFront = topologyOf((builder) => {
      const words = input(builder);
      words.groupByKey().count();
      counted(words);
    });
    assert.equal((await outcomesOf(app.create(inFront)))[0], `${name} misread!`);
    await app.write('in', 'a=x');
    await app.runThrough(filtered(name));
    await app.write('in', 'a=x');
    await app.runThrough(filtered(), { acceptedLosses: [name] });
    assert.equal(await app.read('out'), 'a=1 a=2 a=1');
  }));

test('another window size needs another name for the buffer of suppress too', () =>
  playApplication(async (app) => {
    const final = (sizeMs: number, name: string) =>
      topologyOf((builder) =>
        input(builder)
          .groupByKey()
          .windowedBy(new TimeWindows({ sizeMs }))
          .count({ store: `of-${sizeMs}` })
          .suppress({ until: 'window-closes', name })
          .toStream()
          .map((count, { key }) => [key, `${count}`])
          .to('out', texts),
      );
    await app.write('in', 'a=x');
    await app.runThrough(final(1000, 'final'));
    assert.deepEqual(await outcomesOf(app.create(final(5000, 'final'))), [
      'final-store misread!',
      'of-5000 new',
      'of-1000 orphaned',
    ]);
    assert.deepEqual(await outcomesOf(app.create(final(5000, 'later'))), [
      'later-store new',
      'of-5000 new',
      'final-store orphaned',
      'of-1000 orphaned',
    ]);
  }));

test('a version that stored no manifest is known by the topics of its group', () =>
  playApplication(async (app) => {
    await app.write('in', 'a=x');
    await app.runThrough(topologyOf((builder) => counted(input(builder))));
    await app.client.admin().deleteTopics(['app-odradek-version-changelog']);
    const shifted = topologyOf((builder) => counted(input(builder).filter(() => true)));
    await assert.rejects(app.create(shifted).run(), /generated name seems to have become/);
  }));

test('another window size is refused, and a longer grace period extends the changelog', () =>
  playApplication(async (app) => {
    await app.write('in', 'a=x');
    await app.runThrough(windowed(1000, 0));
    await assert.rejects(app.create(windowed(2000, 0)).run(), /has time windows of 1000 ms/);
    await app.runThrough(windowed(1000, 500_000_000));
    const [configs] = await app.client
      .admin()
      .describeConfigs([{ type: 'topic', name: 'app-windows-changelog' }]);
    assert.equal(configs?.entries.find(({ name }) => name === 'retention.ms')?.value, '586401000');
  }));

test('results that wait in a store are not left behind, dropped or emitted out of date', () =>
  playApplication(async (app) => {
    const final = (graceMs: number, buffer?: string) =>
      topologyOf((builder) => {
        const windows = input(builder)
          .groupByKey()
          .windowedBy(new TimeWindows({ sizeMs: 1000, graceMs }));
        const table = windows.emitStrategy('on-window-close').count({ store: 'windows' });
        if (buffer !== undefined) table.suppress({ until: 'window-closes', name: buffer });
      });
    await app.write('in', 'a=x');
    await app.runThrough(final(100_000, 'one'));
    await assert.rejects(app.create(final(0, 'one')).run(), /shorter than retentionMs: 101000/);
    await assert.rejects(app.create(final(100_000, 'two')).run(), /would never be emitted/);
    await app.write('in', 'a=y');
    await app.runThrough(final(50_000), { acceptedLosses: ['one-store'] });
    await assert.rejects(app.create(final(50_000, 'one')).run(), /outdated results/);
  }));

test('a store that stops emitting on close is refused', () =>
  playApplication(async (app) => {
    const emitting = (strategy: 'on-window-close' | 'on-window-update') =>
      topologyOf((builder) =>
        input(builder)
          .groupByKey()
          .windowedBy(new TimeWindows({ sizeMs: 1000, graceMs: 0 }))
          .emitStrategy(strategy)
          .count({ store: 'windows' }),
      );
    await app.write('in', 'a=x');
    await app.runThrough(emitting('on-window-close'));
    await assert.rejects(
      app.create(emitting('on-window-update')).run(),
      /no longer emits a result when a window closes/,
    );
  }));

test('a repartition topic can be renamed only when no record waits in it', () =>
  playApplication(async (app) => {
    const through = (name: string) =>
      topologyOf((builder) => counted(input(builder).repartition({ name }), 'counts'));
    await app.runThrough(through('old'));
    assert.equal(
      (await outcomesOf(app.create(through('new')))).at(-1),
      'app-old-repartition orphaned',
    );
    await app.write('app-old-repartition', 'a=x');
    await assert.rejects(app.create(through('new')).run(), /would never be processed/);
  }));

test('a deleted changelog can stop the start, and deleted offsets are reported', (t) =>
  playApplication(async (app) => {
    await app.write('other', 'b=x');
    await app.write('in', 'a=x');
    await app.runThrough(second);
    await app.client.admin().deleteTopics(['app-counts-changelog']);
    await assert.rejects(
      app.create(second, { onDeletedChangelog: 'fail' }).run(),
      /app-counts-changelog was deleted/,
    );
    await app.client.admin().deleteGroups(['app']);
    assert.deepEqual(await outcomesOf(app.create(second)), ['others repeated', 'counts new']);
    const warn = t.mock.method(app.world.report, 'warn');
    await app.runThrough(second);
    assert.match(JSON.stringify(warn.mock.calls.map((call) => call.arguments)), /again.*others/);
  }));

test('a store without records is not repeated', () =>
  playApplication(async (app) => {
    await app.runThrough(first);
    await app.client.admin().deleteGroups(['app']);
    assert.deepEqual(await outcomesOf(app.create(first)), ['counts kept']);
  }));

test('a table that gets another input says whose rows it has', () =>
  playApplication(async (app) => {
    const table = (topic: string) =>
      topologyOf((builder) => builder.table(topic, { ...texts, store: 'rows' }));
    await app.write('in', 'a=x');
    await app.runThrough(table('in'));
    const [change] = await app.create(table('other')).check();
    assert.match(`${change?.detail}`, /It still has the rows from in, .* those of other/);
  }));

test('the check says that another window of a join may give a record a second result', () =>
  playApplication(async (app) => {
    const joined = (graceMs: number) =>
      topologyOf((builder) => {
        const windows = new JoinWindows({ beforeMs: 1000, graceMs });
        input(builder).leftJoin(builder.stream('other', texts), (word) => word, windows);
      });
    await app.write('in', 'a=x');
    await app.runThrough(joined(0));
    const changes = await app.create(joined(5000)).check();
    assert.match(changes.map(({ detail }) => detail).join(), /has already emitted as unmatched/);
  }));

test('a missing topic of a global table is named by the check, and at the start', () =>
  playApplication(async (app) => {
    const topology = topologyOf((builder) => {
      builder.globalTable('absent', { ...texts, store: 'rows' });
      counted(input(builder), 'counts');
    });
    const missing = (await app.create(topology).check()).filter(
      ({ outcome }) => outcome === 'missing',
    );
    assert.deepEqual(
      missing.map(({ name }) => name),
      ['absent'],
    );
    await assert.rejects(
      app.create(topology).run(),
      /the topic absent of a global store does not exist/,
    );
  }));

test('a repartition that is removed is refused while it may feed a store through another one', () =>
  playApplication(async (app) => {
    const version = (hasFirst: boolean, hasStore = true) =>
      topologyOf((builder) => {
        const words = hasFirst ? input(builder).repartition({ name: 'first' }) : input(builder);
        const second = words.selectKey((word) => word).repartition({ ...texts, name: 'second' });
        if (hasStore) counted(second, 'counts');
      });
    await using _running = await app.start(version(true));
    assert.ok(
      (await outcomesOf(app.create(version(false)))).includes('app-first-repartition orphaned!'),
    );
    const changes = await app.create(version(false, false)).check();
    assert.match(
      changes.map(({ detail }) => detail).join(),
      /when the new version takes over are not processed/,
    );
  }));

test('a history that would drop rows of a table is refused', () =>
  playApplication(async (app) => {
    const table = (history: { historyMs?: number }) =>
      topologyOf((builder) => builder.table('in', { ...texts, store: 'rows', ...history }));
    const outcomeOf = async (history: { historyMs?: number }) =>
      (await outcomesOf(app.create(table(history)))).join();
    await app.write('in', 'a=x@9000 b=y@4000 c=z@9500');
    await app.runThrough(table({}));
    const [refusal] = await app.create(table({ historyMs: 4999 })).check();
    assert.equal(refusal?.isRefused, true);
    assert.match(refusal.detail, /One row is 5000 ms behind/);
    assert.equal(await outcomeOf({ historyMs: 5000 }), 'rows rebuilt');
    await app.runThrough(table({ historyMs: 5000 }));
    for (const [history, outcome] of [
      [{ historyMs: 4000 }, 'rebuilt!'],
      [{ historyMs: 5000 }, 'kept'],
      [{ historyMs: 6000 }, 'rebuilt'],
      [{}, 'rebuilt'],
    ] as const)
      assert.equal(await outcomeOf(history), `rows ${outcome}`);
  }));

test("the manual's steps for more partitions keep a join with a table at the stream's time", () =>
  playApplication(async (app) => {
    const joined = (isRepartitioned: boolean, history: { historyMs?: number } = {}) =>
      topologyOf((builder) => {
        const owners = builder.table('other', { ...texts, store: 'owners', ...history });
        const direct = input(builder);
        (isRepartitioned ? direct.repartition({ name: 'by-key', partitions: 1 }) : direct)
          .joinTable(owners, (trip, owner) => `${trip}${owner}`)
          .to('out', texts);
      });
    const options = { processingGuarantee: 'exactly_once_v2' } as const;
    await app.write('other', 'a=X@1000');
    await app.runThrough(joined(false), options);
    const [owners] = await app.create(joined(true)).check();
    assert.match(owners?.detail ?? '', /is joined with later versions/);
    await app.write('in', 'a=1@2000 a=2@4000');
    await app.write('other', 'a=Y@3000 a=Z@5000');
    await using _streams = await app.start(joined(true, { historyMs: 60_000 }), options);
    await app.until(async () => (await app.read('out')).split(' ').length === 2);
    assert.equal(await app.read('out'), 'a=1X a=2Y');
  }));

for (const onDeletedChangelog of ['fail', 'continue'] as const) {
  test(`${onDeletedChangelog}: a changelog that is deleted under a running instance is reported`, (t) =>
    playApplication(async (app) => {
      const warn = t.mock.method(app.world.report, 'warn');
      await app.write('in', 'a=x');
      await app.runThrough(first);
      const streams = await app.start(first, { onDeletedChangelog });
      await app.client.admin().deleteTopics(['app-counts-changelog']);
      await app.write('in', 'a=x');
      const cause = /app-counts-changelog was deleted/;
      if (onDeletedChangelog === 'fail') return assert.rejects(streams.run(), cause);
      await app.until(() =>
        warn.mock.calls.some((call) => cause.test(JSON.stringify(call.arguments))),
      );
      assert.notEqual(streams.state, 'failed');
      await streams.close();
    }));
}

test('a global table follows a partition that is added', () =>
  playApplication(async (app) => {
    await using streams = await app.start(
      topologyOf((builder) => builder.globalTable('other', { ...texts, store: 'rows' })),
    );
    await app.client.admin().createPartitions([{ name: 'other', count: 2 }]);
    await using producer = app.client.producer();
    await producer.send({ topic: 'other', partition: 1, key: 'a', value: 'x' });
    await app.until(() => streams.query({ store: 'rows', type: 'range' }).rows.length === 1);
  }));

for (const options of [
  {},
  { stateDir: '/state', processingGuarantee: 'exactly_once_v2' },
] as const) {
  test(`a global table ${'stateDir' in options ? 'on disk' : 'in memory'} forgets the rows of a recreated topic`, () =>
    playApplication(async (app) => {
      const topology = topologyOf((builder) => {
        const rows = builder.globalTable('other', { ...texts, store: 'rows' });
        builder
          .stream('in', texts)
          .leftJoinGlobalTable(
            rows,
            (_, key) => key,
            (_, row) => `${row}`,
          )
          .to('out', texts);
      });
      await app.write('other', 'a=1 b=1 c=1');
      await app.write('in', 'b=x');
      await using streams = await app.start(topology, options);
      await app.caughtUp(streams);
      await app.client.admin().deleteTopics(['other']);
      await app.client.admin().createTopics([{ name: 'other', partitions: 1 }]);
      await app.write('other', 'a=2');
      await app.world.clock.sleep(25_000);
      await app.write('in', 'a=x b=x');
      await app.caughtUp(streams);
      await streams.close();
      assert.equal(await app.read('out'), 'b=1 a=2 b=null');
    }));
}

test('the check shows a misspelled input as missing, and the right one as orphaned', () =>
  playApplication(async (app) => {
    await app.write('in', 'a=x');
    await app.runThrough(first);
    const misspelled = topologyOf((builder) => counted(builder.stream('inn', texts), 'counts'));
    const inputs = (await app.create(misspelled).check()).filter(({ type }) => type === 'input');
    assert.deepEqual(
      inputs.map(({ name, outcome }) => `${name} ${outcome}`),
      ['inn missing', 'in orphaned'],
    );
  }));

test('a new aggregate of an existing table says that it will subtract what it has not added', () =>
  playApplication(async (app) => {
    const version = (isRegrouped: boolean) =>
      topologyOf((builder) => {
        const rows = builder.table('in', { ...texts, store: 'rows' });
        if (isRegrouped) rows.groupBy((value) => [value, value], texts).count({ store: 'totals' });
      });
    await app.write('in', 'a=x');
    await app.runThrough(version(false));
    const changes = await app.create(version(true)).check();
    assert.deepEqual(
      changes.filter(({ detail }) => detail.includes('will subtract')).map(({ name }) => name),
      ['totals'],
    );
  }));

test("with offsetReset 'latest', an added partition is read from its start, or a warning says that it is not", (t) =>
  playApplication(async (app) => {
    const warn = t.mock.method(app.world.report, 'warn');
    const topology = topologyOf((builder) =>
      builder.stream('in', { ...texts, offsetReset: 'latest' }).to('out'),
    );
    const grow = async (count: number): Promise<void> => {
      await app.client.admin().createPartitions([{ name: 'in', count }]);
      await app.client.admin().describeTopics(['in']);
      await using producer = app.client.producer();
      await producer.send({ topic: 'in', partition: count - 1, key: 'k', value: `${count}` });
    };
    const streams = await app.start(topology);
    await app.write('in', 'k=1');
    await app.until(async () => (await app.read('out')) === 'k=1');
    await grow(2);
    await app.until(async () => (await app.read('out')) === 'k=1 k=2');
    await streams.close();
    await grow(3);
    await app.runThrough(topology);
    const skips = warn.mock.calls.filter(({ arguments: [text] }) => text.includes('skips records'));
    assert.deepEqual(
      skips.map(({ arguments: [, facts] }) => facts?.['partition']),
      [2],
    );
  }));

test('a deleted repartition topic is reported, also to a running instance', (t) =>
  playApplication(async (app) => {
    const regrouped = topologyOf((builder) => counted(input(builder).repartition({ name: 'r' })));
    const cause = /app-r-repartition was deleted with the records/;
    await app.write('in', 'a=x');
    await app.runThrough(regrouped);
    await app.client.admin().deleteTopics(['app-r-repartition']);
    await assert.rejects(app.create(regrouped, { onDeletedChangelog: 'fail' }).run(), cause);
    const warn = t.mock.method(app.world.report, 'warn');
    const warnings = () =>
      warn.mock.calls.filter((call) => cause.test(JSON.stringify(call.arguments))).length;
    await using streams = await app.start(regrouped);
    await app.until(() => warnings() === 1);
    await app.client.admin().deleteTopics(['app-r-repartition']);
    await app.write('in', 'a=x');
    await app.until(() => warnings() === 2);
    assert.notEqual(streams.state, 'failed');
  }));
