import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type KafkaStreams, StreamsBuilder, TimeWindows } from '../../index.ts';
import { playApplication, texts, topologyOf } from '../../testing/application.ts';

const outcomesOf = async (streams: KafkaStreams): Promise<string[]> =>
  (await streams.check())
    .filter(({ type }) => type !== 'input')
    .map(({ name, outcome, isRefused }) => `${name} ${outcome}${isRefused ? '!' : ''}`);

test('a store that loses its changelog is refused', () =>
  playApplication(async (app) => {
    const counting = (isLogged: boolean) =>
      topologyOf((builder) =>
        builder.stream('in', texts).groupByKey().count({ store: 'counts', isLogged }),
      );
    await app.write('in', 'a=x');
    await app.runThrough(counting(true));
    await assert.rejects(app.create(counting(false)).run(), /counts .* would start empty/);
    await app.runThrough(counting(false), { acceptedLosses: ['counts'] });
    assert.deepEqual(await outcomesOf(app.create(counting(false))), []);
  }));

test('a table that was restored from its input cannot go back to a changelog that lacks rows', () =>
  playApplication(async (app) => {
    const table = (optimize: 'all' | 'none') => {
      const builder = new StreamsBuilder();
      builder.table('in', { ...texts, store: 'rows' });
      return builder.build({ optimize });
    };
    for (const optimize of ['none', 'all'] as const) {
      await app.write('in', `${optimize}=x`);
      await app.runThrough(table(optimize));
    }
    await assert.rejects(app.create(table('none')).run(), /restored from in, .* option optimize/);
  }));

test('a repartition that an earlier version has read is not called new', () =>
  playApplication(async (app) => {
    const through = (name: string) =>
      topologyOf((builder) => builder.stream('in', texts).repartition({ name }).to('out', texts));
    for (const name of ['one', 'two']) {
      await app.write('in', 'a=x');
      await app.runThrough(through(name));
    }
    assert.deepEqual(await outcomesOf(app.create(through('one'))), [
      'app-one-repartition resumed',
      'app-two-repartition orphaned',
    ]);
  }));

test('totals are not continued with a table whose input, and so its changelog, was recreated', () =>
  playApplication(async (app) => {
    const builder = new StreamsBuilder();
    builder
      .table('in', { ...texts, store: 'rows' })
      .groupBy((value, key) => [value, key], { ...texts, name: 'by-value' })
      .count({ store: 'totals' });
    const topology = builder.build({ optimize: 'all' });
    await app.write('in', 'a=x');
    await app.runThrough(topology);
    await app.client.admin().deleteTopics(['in']);
    await app.client.admin().createTopics([{ name: 'in' }]);
    await assert.rejects(
      app.create(topology, { onDeletedChangelog: 'fail' }).run(),
      /rows would be lost.* subtracted from totals/,
    );
  }));

test('a version that would empty the files of a store without a changelog is refused', () =>
  playApplication(async (app) => {
    const version = ({ graceMs = 0, isLogged = false, hasInputBefore = false }) =>
      topologyOf((builder) => {
        if (hasInputBefore) builder.stream('other', texts).to('out', texts);
        builder
          .stream('in', texts)
          .groupByKey()
          .windowedBy(new TimeWindows({ sizeMs: 1000, graceMs }))
          .count({ store: 'counts', isLogged });
      });
    const options = { stateDir: '/state' };
    await app.write('in', 'a=x');
    await app.runThrough(version({}), options);
    for (const [change, expected] of [
      [{}, 'counts kept'],
      [{ hasInputBefore: true }, 'counts orphaned!'],
      [{ graceMs: 5000 }, 'counts rebuilt!'],
      [{ isLogged: true }, 'counts new,counts orphaned!'],
    ] as const)
      assert.equal(String(await outcomesOf(app.create(version(change), options))), expected);
  }));

test('windows that an earlier version has left open are not emitted as final', () =>
  playApplication(async (app) => {
    const closing = topologyOf((builder) =>
      builder
        .stream('in', texts)
        .groupByKey()
        .windowedBy(new TimeWindows({ sizeMs: 1000, graceMs: 0 }))
        .emitStrategy('on-window-close')
        .count({ store: 'counts' }),
    );
    for (const topology of [
      closing,
      topologyOf((builder) => builder.stream('in', texts).to('out', texts)),
    ]) {
      await app.write('in', 'a=x@1');
      await app.runThrough(topology);
    }
    assert.deepEqual(await outcomesOf(app.create(closing)), ['counts resumed!']);
  }));

test('what derives from the changes of a table is not resumed after it has missed some', () =>
  playApplication(async (app) => {
    const version = (derives: boolean) =>
      topologyOf((builder) => {
        const rows = builder.table('in', { ...texts, store: 'rows' });
        const others = builder.table('other', { ...texts, store: 'others' });
        if (!derives) return;
        rows.groupBy((value, key) => [value, key], { ...texts, name: 'g' }).count({ store: 'n' });
        rows.joinByForeignKey(others, String, String, { ...texts, name: 'fk', store: 'joined' });
      });
    const refusals = async (derives: boolean) =>
      (await app.create(version(derives)).check()).filter(({ isRefused }) => isRefused);
    await app.write('in', 'a=x');
    {
      await using running = await app.start(version(true));
      await app.caughtUp(running);
      // Their topics do not feed the tables that stay.
      assert.deepEqual(await refusals(false), []);
    }
    await app.write('in', 'a=y');
    await app.runThrough(version(false));
    assert.deepEqual(
      (await refusals(true)).map(({ name, outcome }) => `${name} ${outcome}`).sort(),
      ['fk-subscription-store resumed', 'n resumed'],
    );
  }));

test('nor are those in front of a suppress, and a new store there is warned of', () =>
  playApplication(async (app) => {
    const suppressed = (store: string) =>
      topologyOf((builder) =>
        builder
          .stream('in', texts)
          .groupByKey()
          .windowedBy(new TimeWindows({ sizeMs: 1000, graceMs: 0 }))
          .count({ store })
          .suppress({ until: 'window-closes', name: 'final' }),
      );
    await app.write('in', 'a=x@1');
    await app.runThrough(suppressed('first'));
    const changes = await app.create(suppressed('second')).check();
    assert.match(`${changes.find(({ name }) => name === 'second')?.detail}`, /to be emitted again/);
    await app.runThrough(suppressed('second'));
    assert.ok((await outcomesOf(app.create(suppressed('first')))).includes('first kept'));
    await app.write('in', 'a=x@2');
    await app.runThrough(suppressed('second'));
    assert.ok((await outcomesOf(app.create(suppressed('first')))).includes('first resumed!'));
  }));

test('a recreated changelog is found also if the manifest lacks the id of its own topic', () =>
  playApplication(async (app) => {
    const counting = topologyOf((builder) =>
      builder.stream('in', texts).groupByKey().count({ store: 'counts' }),
    );
    await app.write('in', 'a=x');
    await app.runThrough(counting);
    const topic = 'app-odradek-version-changelog';
    const stored = JSON.parse((await app.read(topic)).replace('manifest=', ''));
    await using producer = app.client.producer();
    await producer.send({
      topic,
      key: 'manifest',
      value: JSON.stringify({ ...stored, topicId: '' }),
    });
    await app.client.admin().deleteTopics(['app-counts-changelog']);
    await app.client.admin().createTopics([{ name: 'app-counts-changelog' }]);
    assert.deepEqual(await outcomesOf(app.create(counting)), ['counts lost']);
  }));
