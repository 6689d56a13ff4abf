/** The id of its schema is a part of a key. Keys must stay with their state through new versions of an application. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { crc32 } from 'node:zlib';
import { serdes } from '@odradek/client';
import type { RegistrySerdeOptions } from '@odradek/client/schema-registry';
import { KafkaStreams, type KStream, StreamsBuilder } from '@odradek/streams';
import { serveQueries } from '@odradek/streams/http';
import { until } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { bootstrapServers, client, type Row, record, registry, serdeOf } from './registry-scene.ts';

const [first, second] = [record('Driver', 'id'), record('Driver', 'id', 'fleet')];
const drivers = Array.from('abcdefgh');

type Input = (topic: string, options?: RegistrySerdeOptions) => KStream<Row | null, string | null>;
type Version = (input: Input) => ReturnType<Input>;

/** An input with three partitions, whose producer stays with the first version of the key. */
async function sceneOf(name: string) {
  const topics = [name, `${name}-other`];
  await client.admin().createTopics(topics.map((topic) => ({ name: topic, partitions: 3 })));
  const register = async (schema: object): Promise<void> => {
    for (const topic of topics) await registry.register(`${topic}-key`, { schema });
  };
  await register(first);
  const create = (version: Version, store = 'trips', counts: unknown[] = []) => {
    const builder = new StreamsBuilder();
    version((topic, options) =>
      builder.stream(topic, { key: serdeOf(options), value: serdes.string }),
    )
      .groupByKey()
      .count({ store })
      .toStream()
      .foreach((count) => void counts.push(count));
    return new KafkaStreams(builder.build(), { applicationId: name, bootstrapServers });
  };
  const send = async (partition?: number): Promise<void> => {
    await using producer = client.producer({ key: serdeOf({ version: 1 }), value: serdes.string });
    for (const id of drivers)
      await producer.send({
        topic: name,
        key: { id },
        value: 'x',
        ...(partition && { partition }),
      });
  };
  const run = async (version: Version, store?: string): Promise<unknown[]> => {
    const counts: unknown[] = [];
    await using app = create(version, store, counts);
    await Promise.race([
      app.run(),
      until('all are counted', () => counts.length >= drivers.length),
    ]);
    return [...new Set(counts)];
  };
  return {
    register,
    send,
    run,
    /** The different counts after one more record of each driver. */
    count: async (version: Version, store?: string) => send().then(() => run(version, store)),
    async refusals(version: Version): Promise<string> {
      const changes = await create(version).check();
      return changes.flatMap(({ isRefused, detail }) => (isRefused ? detail : [])).join();
    },
  };
}

const plain =
  (topic: string, options?: RegistrySerdeOptions): Version =>
  (input) =>
    input(topic, options);
const repartitioned =
  (topic: string, options?: RegistrySerdeOptions): Version =>
  (input) =>
    input(topic, options).repartition({ name: 'by-driver', partitions: 3 });

test('a new repartition leaves keys in their partitions, although the subject has a later version', async () => {
  const scene = await sceneOf('detour');
  await scene.register(second);
  assert.deepEqual(await scene.count(plain('detour')), [1]);
  assert.equal(await scene.refusals(repartitioned('detour')), '');
  assert.deepEqual(await scene.count(repartitioned('detour')), [2]);
});

test("a new repartition that would write another id than the producer's is refused", async () => {
  const scene = await sceneOf('other-id');
  const options = { schema: { ...first, doc: 'a driver' } };
  assert.deepEqual(await scene.count(plain('other-id', options)), [1]);
  assert.match(await scene.refusals(repartitioned('other-id', options)), /would write another id/);
});

test('a new repartition is refused if the producer has another hash', async () => {
  const scene = await sceneOf('other-hash');
  await scene.send(1);
  await scene.run(plain('other-hash'));
  assert.match(
    await scene.refusals(repartitioned('other-hash')),
    /do not use Kafka's default hash/,
  );
});

test("a repartition with librdkafka's hash keeps the state of its keys", async () => {
  await client.admin().createTopics([{ name: 'kiosks', partitions: 3 }]);
  const countsAfter = async (isRepartitioned: boolean): Promise<unknown[]> => {
    await using producer = client.producer();
    for (const key of drivers)
      await producer.send({ topic: 'kiosks', key, value: 'x', partition: crc32(key) % 3 });
    const builder = new StreamsBuilder();
    const input = builder.stream('kiosks', { key: serdes.string, value: serdes.string });
    const placed = isRepartitioned
      ? input.repartition({
          name: 'by-kiosk',
          partitions: 3,
          partitioner: ({ key }, _topic, count) => crc32(key ?? '') % count,
        })
      : input;
    const counts: unknown[] = [];
    placed
      .groupByKey()
      .count({ store: 'sales' })
      .toStream()
      .foreach((count) => void counts.push(count));
    await using app = new KafkaStreams(builder.build(), {
      applicationId: 'kiosks',
      bootstrapServers,
    });
    await Promise.race([
      app.run(),
      until('all are counted', () => counts.length >= drivers.length),
    ]);
    return [...new Set(counts)];
  };
  assert.deepEqual([await countsAfter(false), await countsAfter(true)], [[1], [2]]);
});

test('keys keep their state when the store gets the serde of another input', async () => {
  const scene = await sceneOf('merged');
  assert.deepEqual(await scene.count(plain('merged')), [1]);
  await scene.register(second);
  assert.deepEqual(await scene.count((input) => input('merged-other').merge(input('merged'))), [2]);
});

test('keys keep their state through a version without the store, and without their fixed version', async () => {
  const scene = await sceneOf('back');
  await scene.register(second);
  assert.deepEqual(await scene.count(plain('back', { version: 2 })), [1]);
  await scene.register({ ...second, doc: 'a driver' });
  assert.deepEqual(await scene.count(plain('back'), 'others'), [1]);
  assert.deepEqual(await scene.count(plain('back')), [2]);
});

test('another fixed schema for keys is refused, and the check registers nothing', async () => {
  const scene = await sceneOf('fixed');
  await scene.count(plain('fixed', { schema: first }));
  assert.equal(await scene.refusals(plain('fixed', { schema: first })), '');
  const documented = plain('fixed', { schema: { ...first, doc: 'another' } });
  assert.match(await scene.refusals(documented), /no new key would match a stored key/);
  assert.deepEqual(await registry.versions('fixed-trips-changelog-key'), [1]);
  await assert.rejects(scene.count(documented), /trips would be misread/);
  const misfit = { ...first, fields: [{ name: 'id', type: 'int' }] };
  await assert.rejects(
    scene.refusals(plain('fixed', { schema: misfit })),
    /would refuse the schema/,
  );
});

test('the check fails for an internal topic that has no subject', async () => {
  const scene = await sceneOf('unnamed');
  const regrouped: Version = (input) => input('unnamed').repartition({ name: 'r', key: serdeOf() });
  await assert.rejects(scene.refusals(regrouped), /unnamed-r-repartition have no schema/);
});

test('a query finds keys that their producer has written with another version', async () => {
  const scene = await sceneOf('asked');
  await scene.register(second);
  await scene.send();
  const [port] = await freePorts(1);
  const builder = new StreamsBuilder();
  builder.table('asked', { key: serdeOf({ version: 2 }), value: serdes.string, store: 'drivers' });
  const options = {
    applicationId: 'asked',
    bootstrapServers,
    applicationServer: `127.0.0.1:${port}`,
  };
  await using app = new KafkaStreams(builder.build(), options);
  await serveQueries(app, { stores: ['drivers'] });
  const rowsOf = async (path: string): Promise<number> => {
    const answer = await fetch(`http://127.0.0.1:${port}/stores/drivers/${path}`);
    return ((await answer.json()) as { rows?: unknown[] }).rows?.length ?? 0;
  };
  await Promise.race([
    app.run(),
    until('all are stored', async () => (await rowsOf('range')) === drivers.length),
  ]);
  for (const id of drivers) assert.equal(await rowsOf(`key?key=${JSON.stringify({ id })}`), 1);
});

test('a version that is refused registers no schema', async () => {
  const name = 'refused-keys';
  const { count } = await sceneOf(name);
  const [last, refused] = [plain(name, { schema: first }), plain(name, { schema: second })];
  assert.deepEqual(await count(last), [1]);
  const subject = `${name}-trips-changelog-key`;
  const versions = await registry.versions(subject);
  await assert.rejects(count(refused), /does not fit the state/);
  assert.deepEqual(await registry.versions(subject), versions);
});

test('a key schema keeps its id when its internal subject was soft-deleted', async () => {
  const scene = await sceneOf('softly');
  const own = record('Driver', 'id');
  const version: Version = (input) =>
    input('softly').repartition({
      name: 'by-driver',
      partitions: 3,
      key: serdeOf({ schema: { ...own, doc: 'only in internal topics' } }),
    });
  assert.deepEqual(await scene.count(version), [1]);
  for (const topic of ['by-driver-repartition', 'trips-changelog'])
    await registry.delete(`softly-${topic}-key`);
  assert.equal(await scene.refusals(version), '');
});

test('the check fails for a version that the subject does not have', async () => {
  const scene = await sceneOf('unheard');
  await assert.rejects(
    scene.refusals(plain('unheard', { version: 9 })),
    /the keys of unheard has no version 9/,
  );
});

/** Each driver refers to the row `x` of a table. */
async function foreignKeyJoinOf(name: string, options?: RegistrySerdeOptions) {
  const texts = { key: serdes.string, value: serdes.string };
  await client.admin().createTopics([{ name: `${name}-rows`, partitions: 1 }]);
  await using producer = client.producer();
  await producer.send({ topic: `${name}-rows`, key: 'x', value: 'row' });
  const joined = new Set<unknown>();
  const builder = new StreamsBuilder();
  builder
    .table(name, { key: serdeOf(options), value: serdes.string })
    .joinByForeignKey(builder.table(`${name}-rows`, texts), String, (_, row) => row, {
      value: serdes.string,
    })
    .toStream()
    .foreach((_, key) => void joined.add(key['id']));
  const app = new KafkaStreams(builder.build(), { applicationId: name, bootstrapServers });
  return { app, joined };
}

test('a foreign-key join finds its rows, although the subject of their keys has a later version', async () => {
  const scene = await sceneOf('referring');
  await scene.register(second);
  await scene.send();
  const { app, joined } = await foreignKeyJoinOf('referring');
  await using _closing = app;
  await Promise.race([app.run(), until('all are joined', () => joined.size === drivers.length)]);
  assert.deepEqual([...joined].sort(), drivers);
});

test('the check of a foreign-key join registers nothing', async () => {
  await sceneOf('checked');
  await (await foreignKeyJoinOf('checked', { schema: first })).app.check();
  assert.deepEqual(await registry.subjects({ prefix: 'checked-' }), [
    'checked-key',
    'checked-other-key',
  ]);
});
