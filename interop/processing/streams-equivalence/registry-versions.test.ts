/** Values, keys and stores keep their meaning when a subject gets another version. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { serdes } from '@odradek/client';
import { RegistrySerde, type RegistrySerdeOptions } from '@odradek/client/schema-registry';
import { KafkaStreams, StreamsBuilder, TopologyTestDriver } from '@odradek/streams';
import { until } from '@odradek/world/testing';
import { texts } from './pairs/pair.ts';
import {
  bootstrapServers,
  client,
  type Row,
  record,
  registry,
  rows,
  serdeOf,
} from './registry-scene.ts';

/** Runs an application until it has had `count` results. */
async function resultsOf(
  applicationId: string,
  count: number,
  build: (builder: StreamsBuilder, emit: (result: unknown) => void) => void,
  {
    stateDir,
    meanwhile,
  }: { stateDir?: string; meanwhile?(results: unknown[]): Promise<unknown> } = {},
): Promise<unknown[]> {
  const results: unknown[] = [];
  const builder = new StreamsBuilder();
  build(builder, (result) => results.push(result));
  const topology = builder.build({ optimize: 'all' });
  await using app = new KafkaStreams(topology, { applicationId, bootstrapServers, stateDir });
  const work = async () => {
    await meanwhile?.(results);
    await until(`${count} results`, () => results.length >= count);
  };
  await Promise.race([app.run(), work()]);
  return results;
}

async function sendKey(topic: string, schema: object, key: Row): Promise<void> {
  await using producer = client.producer({ key: serdeOf({ schema }), value: serdes.string });
  await producer.send({ topic, key, value: 'x' });
}

const plate = record('Plate', 'text');
const [documented, regional] = [{ ...plate, doc: 'a plate' }, record('Plate', 'text', 'region')];

for (const [name, options] of Object.entries({
  none: {},
  latest: { version: 'latest' },
} as const)) {
  test(`counts continue when key versions are registered, and a new field tells keys apart: ${name}`, async () => {
    const topic = `plates-${name}`;
    await client.admin().createTopics([{ name: topic }]);
    const counting = (builder: StreamsBuilder, emit: (count: unknown) => void) =>
      builder
        .stream(topic, { key: serdeOf(options), value: serdes.string })
        .repartition()
        .groupByKey()
        .count({ store: 'counts' })
        .toStream()
        .foreach(emit);
    const sendOld = () => sendKey(topic, plate, { text: 'a' });
    await sendOld();
    assert.deepEqual(await resultsOf(topic, 1, counting), [1]);
    await registry.register(`${topic}-key`, { schema: documented });
    await sendOld();
    const meanwhile = async (results: unknown[]) => {
      await until('it counts', () => results.length > 0);
      for (const region of ['n', 's', 'n']) await sendKey(topic, regional, { text: 'a', region });
      await sendOld();
    };
    assert.deepEqual(await resultsOf(topic, 5, counting, { meanwhile }), [2, 1, 1, 2, 3]);
  });
}

test('state without a recorded key schema continues with the latest version', async () => {
  await client.admin().createTopics([{ name: 'gates' }]);
  const counting =
    (options: RegistrySerdeOptions) => (builder: StreamsBuilder, emit: (count: unknown) => void) =>
      builder
        .stream('gates', { key: serdeOf(options), value: serdes.string })
        .groupByKey()
        .count({ store: 'counts' })
        .toStream()
        .foreach(emit);
  await sendKey('gates', plate, { text: 'a' });
  await registry.register('gates-key', { schema: documented });
  assert.deepEqual(await resultsOf('gates', 1, counting({ version: 2 })), [1]);
  await sendKey('gates', plate, { text: 'a' });
  assert.deepEqual(await resultsOf('gates', 1, counting({})), [2]);
});

test('a table that is restored from its input finds keys of an earlier version', async () => {
  await client.admin().createTopics([{ name: 'owners' }]);
  await sendKey('owners', plate, { text: 'a' });
  await registry.register('owners-key', { schema: documented });
  const counting = (builder: StreamsBuilder, emit: (count: unknown) => void) =>
    builder
      .table('owners', { key: serdeOf(), value: serdes.string, store: 'owners' })
      .groupBy((value) => ['all', value], texts)
      .count()
      .toStream()
      .foreach(emit);
  assert.deepEqual(await resultsOf('owners', 1, counting), [1]);
  await sendKey('owners', plate, { text: 'a' });
  await sendKey('owners', plate, { text: 'b' });
  const meanwhile = (results: unknown[]) => until('both are counted', () => results.includes(2));
  const counts = await resultsOf('owners', 2, counting, { meanwhile });
  assert.deepEqual(counts.slice(-2), [1, 2]);
});

test('a global table on disk has the values of its topic after an upgrade of its schema', async (t) => {
  const stateDir = await mkdtemp(join(tmpdir(), 'odradek-'));
  t.after(() => rm(stateDir, { recursive: true }));
  await client.admin().createTopics([{ name: 'prices' }, { name: 'questions' }]);
  const [old, next] = [record('Price', 'cents'), record('Price', 'cents', 'tax')];
  await using prices = client.producer(rows({ schema: next }));
  await prices.send({ topic: 'prices', key: 'a', value: { cents: '3', tax: '5' } });
  await using producer = client.producer();
  const ask = async (schema: object) => {
    await producer.send({ topic: 'questions', key: 'a', value: '' });
    const joining = (builder: StreamsBuilder, emit: (row: unknown) => void) => {
      const table = builder.globalTable('prices', { ...rows({ schema }), store: 'prices' });
      builder
        .stream('questions', texts)
        .joinGlobalTable(
          table,
          (_value, key) => key,
          (_value, row) => row,
        )
        .foreach(emit);
    };
    return resultsOf('prices', 1, joining, { stateDir });
  };
  assert.deepEqual(await ask(old), [{ cents: '3' }]);
  assert.deepEqual(await ask(next), [{ cents: '3', tax: '5' }]);
});

test('a time keeps its meaning through branches, a store, a pattern and outputs', async () => {
  const passage = (unit: string) => ({
    type: 'record',
    name: 'Passage',
    fields: [{ name: 'at', type: { type: 'long', logicalType: `timestamp-${unit}` } }],
  });
  const outputs = ['copied', 'stored', 'matched'];
  for (const topic of ['passages', ...outputs])
    for (const unit of ['micros', 'nanos'])
      await registry.register(`${topic}-value`, { schema: passage(unit) });
  const builder = new StreamsBuilder();
  const stream = builder.stream('passages', rows());
  stream.filter(() => true).to('copied');
  stream.repartition().toTable({ store: 'last' }).toStream().to('stored');
  stream
    .match((pattern) => pattern('one'))
    .matches.mapValues(({ one }) => one)
    .to('matched', rows());
  using driver = new TopologyTestDriver(builder.build());
  const at = 1_798_436_340_000_001;
  driver.createInputTopic('passages', rows({ version: 1 })).pipeInput({ key: 'a', value: { at } });
  await driver.settle();
  assert.deepEqual(driver.getKeyValueStore('last').get('a'), { at });
  for (const topic of outputs) {
    const value = new RegistrySerde(registry);
    await value.prepare(topic);
    const written = driver.createOutputTopic(topic, { key: serdes.string, value }).readAll();
    assert.deepEqual(
      written.map((each) => each.value),
      [{ at: 1_798_436_340_000_001_000n }],
    );
  }
});

test('a new version that comes through a repartition first keeps its fields in a store', async () => {
  const [first, second] = [record('Sale', 'card'), record('Sale', 'card', 'grade')];
  await registry.register('fuel-value', { schema: first });
  const serde = serdeOf();
  const at = (topic: string) => ({ topic, part: 'value' }) as const;
  for (const topic of ['fuel-repartition', 'fuel-changelog'])
    await serde.prepare(topic, 'value', { origin: 'fuel' });
  const sale = { card: 'a', grade: 'diesel' };
  const bytes = await serdeOf({ schema: second }).serialize(sale, at('fuel'));
  const value = await serde.deserialize(bytes, at('fuel-repartition'));
  const stored = serde.serialize(value, at('fuel-changelog'));
  assert.deepEqual(stored, bytes);
  assert.deepEqual({ ...serde.deserialize(bytes, at('fuel-changelog')) }, sale);
});
