import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { JoinWindows, type RestoreProgress, SessionWindows, TimeWindows } from '../index.ts';
import { playApplication, texts, topologyOf } from '../testing/application.ts';

const append = (all: string | null, next: string | null): string => `${all}${next}`;
const appending = topologyOf((builder) =>
  builder.stream('in', texts).groupByKey().reduce(append, { store: 'all' }).toStream().to('out'),
);

/** Options for state on disk, and the record counts of all finished restores. */
function onDisk() {
  const restored: number[] = [];
  const onRestore = ({ phase, restoredCount }: RestoreProgress): void => {
    if (phase === 'end') restored.push(restoredCount);
  };
  return { restored, options: { stateDir: '/state', onRestore } };
}

suite('state on disk', () => {
  test('is reused, and restored if it is damaged, cleaned up or kept in memory', () =>
    playApplication(async (app) => {
      const { restored, options } = onDisk();
      const add = async (words: string, more = {}): Promise<void> => {
        await app.write('in', words);
        await app.runThrough(appending, { ...options, ...more });
      };
      await add('a=1');
      await add('a=2');
      app.world.disk.replaceFile('/state/app/instance-0/0_0/all/snapshot.json', Buffer.from('?'));
      await add('a=3');
      app.create(appending, options).cleanUp();
      await add('a=4');
      await add('a=5', { inMemoryStores: ['all'] });
      await add('a=6');
      assert.deepEqual(restored, [0, 0, 2, 3, 4, 1]);
      assert.match(await app.read('out'), / a=123456$/);
    }));

  test('is not reused after the changelog was deleted', () =>
    playApplication(async (app) => {
      await app.write('in', 'a=1');
      await app.runThrough(appending, { stateDir: '/state' });
      await app.client.admin().deleteTopics(['app-all-changelog']);
      await app.write('in', 'b=1 b=2');
      await app.runThrough(appending);
      await app.write('in', 'a=2');
      await app.runThrough(appending, { stateDir: '/state' });
      assert.equal(await app.read('out'), 'a=1 b=1 b=12 a=2');
    }));

  test('gives the same results as state in memory, with each kind of store', () =>
    playApplication(async (app) => {
      const everything = (output: string) =>
        topologyOf((builder) => {
          const events = builder.stream('in', texts);
          const even = events.filter((value) => Number(value) % 2 === 0);
          const odd = events.filter((value) => Number(value) % 2 === 1);
          const history = builder.table('other', { ...texts, historyMs: 500_000 });
          const windows = new TimeWindows({ sizeMs: 50_000, graceMs: 50_000 });
          const sessions = new SessionWindows({ gapMs: 20_000, graceMs: 50_000 });
          even
            .outerJoin(
              odd,
              append,
              new JoinWindows({ beforeMs: 30_000, afterMs: 30_000, graceMs: 20_000 }),
            )
            .to(output, texts);
          events.joinTable(history, append, { graceMs: 30_000 }).to(output, texts);
          for (const windowed of [
            events.groupByKey().windowedBy(windows),
            events.groupByKey().windowedBy(sessions),
          ]) {
            windowed
              .reduce(append)
              .toStream()
              .selectKey((_, { key }) => key)
              .to(output, texts);
          }
        });
      await app.client.admin().createTopics([{ name: 'expected', partitions: 1 }]);
      for (let round = 0; round < 4; round++) {
        const numbers = Array.from({ length: 20 }, (_, index) => 20 * round + index);
        const words = (salt: number) =>
          numbers
            .map((n) => `${n % 3}=${n}@${4000 * n + ((n * salt) % 11) * 5000 + salt}`)
            .join(' ');
        await app.write('in', words(7));
        await app.write('other', words(5));
        await app.runThrough(everything('out'), { stateDir: '/state', stateBufferBytesMax: 0 });
        await app.runThrough(everything('expected'), { applicationId: 'in-memory' });
      }
      const expected = await app.read('expected');
      assert.ok(expected.split(' ').length > 300);
      assert.equal(await app.read('out'), expected);
    }));

  test('has global stores continue at their offsets', () =>
    playApplication(async (app) => {
      const { restored, options } = onDisk();
      const topology = topologyOf((builder) =>
        builder
          .stream('in', texts)
          .joinGlobalTable(builder.globalTable('other', texts), (_, key) => key, append)
          .to('out', texts),
      );
      await app.write('other', 'a=x b=y');
      await app.runThrough(topology, options);
      await app.write('other', 'b=z');
      await app.write('in', 'a=1 b=2');
      await app.runThrough(topology, options);
      assert.deepEqual([await app.read('out'), restored], ['a=1x b=2z', [2, 1]]);
    }));

  test('has a directory for each instance, and is deleted after its task has gone', () =>
    playApplication(async (app) => {
      const { disk } = app.world;
      const options = { stateDir: '/state', stateCleanupDelayMs: 2000 };
      disk.makeDirectory('/state/app/instance-0/7_0');
      await using first = await app.start(appending, options);
      await using _second = await app.start(appending, options);
      assert.throws(() => first.cleanUp(), /before run/);
      app.create(appending, options).cleanUp();
      await app.until(() => disk.status('/state/app/instance-0/7_0') === undefined);
      assert.ok(disk.status('/state/app/instance-0/0_0/all'));
      assert.ok(disk.status('/state/app/instance-1/process-id'));
    }));
});

test('a standby task follows the changelog, and takes over without a restore', () =>
  playApplication(async (app) => {
    const {
      restored,
      options: { onRestore },
    } = onDisk();
    const first = await app.start(appending, { applicationServer: 'one:80' });
    await using second = await app.start(appending, { applicationServer: '[::1]:81', onRestore });
    await app.write('in', 'a=1 a=2');
    await app.until(() =>
      second.metrics().some(({ name, value }) => name === 'update-total' && value === 2),
    );
    const input = { topic: 'in', partition: 0 };
    assert.deepEqual(second.endpoints, [
      { host: 'one', port: 80, activePartitions: [input], standbyPartitions: [] },
      { host: '::1', port: 81, activePartitions: [], standbyPartitions: [input] },
    ]);
    assert.deepEqual(first.localStores('all')[0]?.position, [{ ...input, offset: 2 }]);
    await first.close();
    await app.write('in', 'a=3');
    await app.until(async () => (await app.read('out')) === 'a=1 a=12 a=123');
    assert.deepEqual(restored, [0]);
  }));

test('a store is restored from its source topic up to the committed offset', () =>
  playApplication(async (app) => {
    const topology = topologyOf((builder) =>
      builder
        .stream('in', texts)
        .joinTable(builder.table('other', { ...texts, store: 'table' }), append)
        .to('out', texts),
    ).connectSourceStoreAndTopic('table', 'other');
    await app.write('other', 'a=x@1');
    await app.runThrough(topology);
    await app.write('other', 'a=y@3');
    await app.write('in', 'a=1@2 a=2@4');
    await app.runThrough(topology);
    assert.equal(await app.read('out'), 'a=1x a=2y');
    assert.ok(
      (await app.client.admin().listTopics()).every(({ name }) => !name.endsWith('changelog')),
    );
  }));

test('a closed window is not emitted again after a restart', () =>
  playApplication(async (app) => {
    const topology = topologyOf((builder) =>
      builder
        .stream('in', texts)
        .groupByKey()
        .windowedBy(new TimeWindows({ sizeMs: 10 }))
        .emitStrategy('on-window-close')
        .reduce(append, { retentionMs: 1000 })
        .toStream()
        .selectKey((_, { key }) => key)
        .to('out', texts),
    );
    for (const words of ['a=1@1', 'a=2@11', 'a=3@21']) {
      await app.write('in', words);
      await app.runThrough(topology, { stateDir: '/state' });
    }
    assert.equal(await app.read('out'), 'a=1 a=2');
  }));

suite('the record cache', () => {
  const options = { cacheBytesMax: 1000 };

  test('emits and logs the last update of each key at a commit, or when it is full', () =>
    playApplication(async (app) => {
      await app.write('in', 'a=1 b=1 a=2');
      await app.runThrough(appending, options);
      assert.equal(await app.read('out'), 'b=1 a=12');
      assert.equal(await app.read('app-all-changelog'), 'b=1 a=12');
      await using _ = await app.start(appending, { ...options, commitIntervalMs: 1e9 });
      await app.write('in', `c=${'x'.repeat(1000)}`);
      await app.until(async () => (await app.read('out')).includes('c='));
    }));

  test('leaves out the stores that are not cached', () =>
    playApplication(async (app) => {
      const topology = topologyOf((builder) =>
        builder
          .table('in', { ...texts, store: 'all' })
          .toStream()
          .to('out'),
      );
      await app.write('in', 'a=1 a=2');
      await app.runThrough(topology.configureStore('all', { isCached: false }), options);
      assert.equal(await app.read('out'), 'a=1 a=2');
    }));

  test('retracts the value that was emitted last', () =>
    playApplication(async (app) => {
      const topology = topologyOf((builder) =>
        builder
          .table('in', texts)
          .groupBy((value, key) => [value, key], texts)
          .count()
          .toStream()
          .mapValues(String)
          .to('out', texts),
      );
      await using _ = await app.start(topology, { ...options, commitIntervalMs: 1000 });
      await app.write('in', 'a=x');
      await app.until(async () => (await app.read('out')) === 'x=1');
      await app.write('in', 'a=y b=y b a=z');
      await app.until(async () => (await app.read('out')) === 'x=1 x=0 z=1');
    }));

  test('hides sessions that were merged before a flush', () =>
    playApplication(async (app) => {
      const topology = topologyOf((builder) =>
        builder
          .stream('in', texts)
          .groupByKey()
          .windowedBy(new SessionWindows({ gapMs: 10 }))
          .reduce(append)
          .toStream()
          .selectKey((_, { startMs, endMs }) => `${startMs}-${endMs}`)
          .to('out', texts),
      );
      for (const words of ['a=1@1 a=2@2', 'a=3@3 a=4@4']) {
        await app.write('in', words);
        await app.runThrough(topology, options);
      }
      assert.equal(await app.read('out'), '1-2=12 1-2=null 1-4=1234');
    }));
});
