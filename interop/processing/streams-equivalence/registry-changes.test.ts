/** Streams with the serdes of a real schema registry, while schemas change and stores are restored. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { serdes } from '@odradek/client';
import {
  RegistryClient,
  RegistrySerde,
  type RegistrySerdeOptions,
} from '@odradek/client/schema-registry';
import { startRegistry } from '@odradek/schema-registry/server';
import { KafkaStreams, StreamsBuilder, TopologyTestDriver } from '@odradek/streams';
import { KafkaStreams as AnyStreams } from '@odradek/streams/any-world';
import { nodeWorld } from '@odradek/world/node';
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

/** Runs an application whose tables are restored from their input topics. */
function optimized(applicationId: string, build: (builder: StreamsBuilder) => void): KafkaStreams {
  const builder = new StreamsBuilder();
  build(builder);
  const app = new KafkaStreams(builder.build({ optimize: 'all' }), {
    applicationId,
    bootstrapServers,
    onDeserializationError: 'continue',
  });
  void app.run();
  return app;
}

test('a table that moves to another subject or input reads its old rows without a recovery', async () => {
  await client.admin().createTopics(['pens', 'pens2', 'feed'].map((name) => ({ name })));
  const [first, second] = [record('Pen', 'site'), record('Pen', 'site', 'depth')];
  await using producer = client.producer(rows({ schema: first }));
  await producer.send({ topic: 'pens', key: 'old', value: { site: 'north' } });
  await registry.register('pens2-value', { schema: second });
  for (const [topic, options] of [
    ['pens', {}],
    ['pens', { schema: second }],
    ['pens2', {}],
  ] as const) {
    const sites: unknown[] = [];
    const builder = new StreamsBuilder();
    builder
      .stream('feed', texts)
      .joinTable(builder.table(topic, { ...rows(options), store: 'pens' }), (_, pen) => pen['site'])
      .foreach((site) => void sites.push(site));
    await client.producer().send({ topic: 'feed', key: 'old', value: '1' });
    await using app = new KafkaStreams(builder.build(), {
      applicationId: 'farm',
      bootstrapServers,
    });
    await Promise.race([app.run(), until('the feeding is joined', () => sites.length > 0)]);
    assert.deepEqual(sites, ['north']);
    assert.equal(app.metrics().find(({ name }) => name === 'recovery-total')?.value, 0);
  }
});

const [dish, tipped] = [record('Dish', 'cook'), record('Dish', 'cook', 'tip')];
for (const [name, first, second] of [
  ['upgraded', { schema: dish }, { schema: tipped }],
  ['rolled-back', { schema: tipped }, { schema: dish }],
  ['schemaless', {}, {}],
] as const) {
  test(`a foreign-key join follows rows that are restored from their input: ${name}`, async () => {
    const [dishes, cooks] = [`${name}-dishes`, `${name}-cooks`];
    await client.admin().createTopics([dishes, cooks].map((topic) => ({ name: topic })));
    const joined = new Map<unknown, unknown>();
    const start = (options: RegistrySerdeOptions) =>
      optimized(name, (builder) =>
        builder
          .table(dishes, rows(options))
          .joinByForeignKey(
            builder.table(cooks, texts),
            (row) => `${row['cook']}`,
            (_row, cook) => cook,
            texts,
          )
          .toStream()
          .foreach((cook, key) => joined.set(key, cook)),
      );
    const cookIs = async (value: string, ...keys: string[]) => {
      await using producer = client.producer();
      await producer.send({ topic: cooks, key: 'c', value });
      await until(`all have ${value}`, () => keys.every((key) => joined.get(key) === value));
    };
    await using before = client.producer(rows({ schema: dish }));
    await using after = client.producer(rows({ schema: tipped }));
    await before.send({ topic: dishes, key: 'old', value: { cook: 'c' } });
    {
      await using _app = start(first);
      await cookIs('Ann', 'old');
      await after.send({ topic: dishes, key: 'new', value: { cook: 'c', tip: '5' } });
      await cookIs('Bob', 'old', 'new');
    }
    await using _app = start(second);
    await cookIs('Cem', 'old', 'new');
  });
}

test('a table that is restored from its input keeps new fields, and leaves out skipped records', async () => {
  await client.admin().createTopics([{ name: 'menu' }, { name: 'wishes' }]);
  await registry.register('menu-value', { schema: dish });
  const tips: unknown[] = [];
  const start = () =>
    optimized('menus', (builder) =>
      builder
        .stream('wishes', texts)
        .joinTable(builder.table('menu', rows()), (_wish, row) => row['tip'])
        .foreach((tip) => tips.push(tip)),
    );
  await using producer = client.producer();
  const wish = async () => {
    const count = tips.length;
    await producer.send({ topic: 'wishes', key: 'a', value: '', timestamp: Date.now() + 1000 });
    await until('it is joined', () => tips.length > count);
  };
  {
    await using app = start();
    await until('it runs', () => app.state === 'running');
    await using dishes = client.producer(rows({ schema: tipped }));
    await dishes.send({ topic: 'menu', key: 'a', value: { cook: 'c', tip: '5' } });
    await producer.send({ topic: 'menu', key: 'a', value: 'junk' });
    await until('the junk is skipped', () =>
      app.metrics().some(({ name, value }) => name === 'dropped-records-total' && value > 0),
    );
    await wish();
  }
  await using _app = start();
  await wish();
  assert.deepEqual(tips, ['5', '5']);
});

const keepingDigits = (_key: string, value: unknown, context?: { source?: string }): unknown =>
  typeof value === 'number'
    ? (JSON as unknown as { rawJSON(text?: string): unknown }).rawJSON(context?.source)
    : value;

test('values in their JSON form keep their digits and their message in branches and stores', async () => {
  const proto = `syntax = "proto3";
    message CheckIn { string bag = 1; int64 place = 2; }
    message Load { string bag = 1; string place = 2; }`;
  const cases = [
    ['digits', { schemaType: 'JSON', schema: { type: 'object' } }, '{"tag":9007199254740993}'],
    ['loads', { schemaType: 'PROTOBUF', schema: proto }, '{"bag":"b","place":"007"}'],
  ] as const;
  for (const [topic, schema, text] of cases) {
    const json = rows({ ...schema, json: true });
    const builder = new StreamsBuilder();
    const stream = builder.stream(topic, json);
    const seen: string[] = [];
    for (const name of ['a', 'b'])
      stream
        .filter(() => true)
        .repartition({ name })
        .foreach((value) => seen.push(JSON.stringify(value)));
    using driver = new TopologyTestDriver(builder.build(), { applicationId: topic });
    await driver.settle();
    const written = rows({
      ...schema,
      json: true,
      message: topic === 'loads' ? 'Load' : undefined,
    });
    driver
      .createInputTopic(topic, written)
      .pipeInput({ key: 'k', value: JSON.parse(text, keepingDigits) });
    await driver.settle();
    assert.deepEqual(seen, [text, text]);
  }
});

/** Runs an application until its log has all these lines. */
async function untilLogged(
  applicationId: string,
  build: (builder: StreamsBuilder) => void,
  act: () => Promise<unknown>,
  ...lines: RegExp[]
): Promise<void> {
  const builder = new StreamsBuilder();
  build(builder);
  let log = '';
  const world = nodeWorld({ report: { level: 'warn', write: (text) => void (log += text) } });
  await using app = new AnyStreams(world, builder.build(), { applicationId, bootstrapServers });
  void app.run();
  await until('it runs', () => app.state === 'running');
  await act();
  await until(`${lines} in its log`, () => lines.every((line) => line.test(log)));
}

test('an output follows a new version at once, and a store with an old subject warns of its loss', async () => {
  await client.admin().createTopics([{ name: 'sales' }, { name: 'sold' }]);
  for (const topic of ['sales', 'sold', 'seller-last-changelog'])
    await registry.register(`${topic}-value`, { schema: dish });
  await untilLogged(
    'seller',
    (builder) => {
      const sales = builder.stream('sales', rows());
      sales.to('sold');
      sales.groupByKey().reduce((_, next) => next, { store: 'last', value: serdeOf() });
    },
    async () => {
      await registry.register('sold-value', { schema: tipped });
      await using producer = client.producer(rows({ schema: tipped }));
      await producer.send({ topic: 'sales', key: 'a', value: { cook: 'c', tip: '5' } });
    },
    /loses a field .* topic=seller-last-changelog field=tip/,
  );
  await using consumer = client.consumer({
    ...rows(),
    topics: 'sold',
    autoOffsetReset: 'earliest',
  });
  for await (const { value } of consumer)
    return assert.deepEqual({ ...value }, { cook: 'c', tip: '5' });
});

test('an output that inherits the version of its source warns of a field that it loses', async () => {
  await client.admin().createTopics([{ name: 'bills' }, { name: 'billed' }]);
  await registry.register('bills-value', { schema: tipped });
  await registry.register('billed-value', { schema: dish });
  await untilLogged(
    'biller',
    (builder) => builder.stream('bills', rows({ version: 1 })).to('billed'),
    async () => {
      await using producer = client.producer(rows({ schema: tipped }));
      await producer.send({ topic: 'bills', key: 'a', value: { cook: 'c', tip: '5' } });
    },
    /loses a field .* topic=billed field=tip/,
  );
});

test('keys that cannot meet in a join, and records that a repartition drops, are named in the log', async () => {
  await client.admin().createTopics([{ name: 'lots' }, { name: 'bids' }]);
  const lots = {
    key: serdeOf({ schema: record('Lot', 'id'), idLocation: 'header' }),
    value: serdes.string,
  };
  await untilLogged(
    'auction',
    (builder) =>
      builder
        .stream('bids', texts)
        .repartition({ name: 'grown' })
        .selectKey((id): Row => ({ id: `${id}` }))
        .joinTable(builder.table('lots', lots), (bid) => bid, { name: 'j', ...lots }),
    async () => {
      await using producer = client.producer(lots);
      await producer.send({ topic: 'lots', key: { id: '1' }, value: 'vase' });
      await using bids = client.producer();
      await bids.sendAll([null, 'ann'].map((key) => ({ topic: 'bids', key, value: '1' })));
    },
    /keys of a join name different schemas.*an id in a header in lots/,
    /dropped records without a key node=grown/,
  );
});

test('a count whose producer changes the schema of its keys says so', async () => {
  await client.admin().createTopics([{ name: 'laps' }]);
  await registry.register('laps-key', { schema: record('Bib', 'id') });
  await untilLogged(
    'race',
    (builder) =>
      builder
        .stream('laps', { key: serdeOf({}), value: serdes.string })
        .groupByKey()
        .count(),
    async () => {
      for (const doc of ['first', 'second']) {
        const key = serdeOf({ schema: { ...record('Bib', 'id'), doc } });
        await using producer = client.producer({ key, value: serdes.string });
        await producer.send({ topic: 'laps', key: { id: '1' }, value: 'lap' });
      }
    },
    /keys of an input name different schemas/,
  );
});

test("an output with another serde does not keep the header with its input's schema id", async () => {
  const tagged = rows({ schema: dish, idLocation: 'header' });
  const builder = new StreamsBuilder();
  builder
    .stream('tagged', tagged)
    .mapValues((row) => `${row?.['cook']}`)
    .to('cooks', texts);
  using driver = new TopologyTestDriver(builder.build());
  await tagged.value.prepare('tagged');
  await driver.settle();
  const headers = [{ key: 'trace', value: Buffer.from('1') }];
  driver.createInputTopic('tagged', tagged).pipeInput({ key: 'a', value: { cook: 'c' }, headers });
  await driver.settle();
  const [written] = driver.createOutputTopic('cooks', texts).readAll();
  assert.deepEqual([written?.value, written?.headers.map(({ key }) => key)], ['c', ['trace']]);
});

test('keys whose schema changed before the start are reported, for a table and a global table', async () => {
  await client.admin().createTopics([
    { name: 'trips', partitions: 1 },
    { name: 'timetable', partitions: 2 },
  ]);
  for (const [partition, doc] of ['winter', 'summer'].entries()) {
    const key = serdeOf({ schema: { ...record('Trip', 'id'), doc } });
    await using producer = client.producer({ key, value: serdes.string });
    await producer.send({ topic: 'trips', key: { id: '1' }, value: doc });
    await producer.send({ topic: 'timetable', partition, key: { id: '1' }, value: doc });
  }
  await untilLogged(
    'trams',
    (builder) => {
      builder.table('trips', { store: 'by-trip', key: serdeOf({}), value: serdes.string });
      builder.globalTable('timetable', { store: 'all', key: serdeOf({}), value: serdes.string });
    },
    () => Promise.resolve(),
    /keys of an input name different schemas/,
    /a key of a global store is in two partitions.* topic=timetable/,
  );
});

const meter = (type: string) => ({
  type: 'record',
  name: 'Meter',
  fields: [{ name: 'kwh', type }],
});
const [narrow, wide] = [meter('int'), meter('double')];
for (const [topic, first, second] of [
  ['own-meters', { schema: narrow }, { schema: wide }],
  ['numbered-meters', { version: 1 }, { version: 2 }],
] as const) {
  test(`a rollback that cannot read the stored values is refused: ${topic}`, async () => {
    await client.admin().createTopics([{ name: topic }]);
    for (const schema of [narrow, wide]) await registry.register(`${topic}-value`, { schema });
    await using producer = client.producer(rows({ schema: narrow }));
    let count = 0;
    const versionWith = (options: RegistrySerdeOptions) => {
      const builder = new StreamsBuilder();
      builder
        .table(topic, { ...rows(options), store: 'meters' })
        .toStream()
        .foreach(() => void count++);
      return new KafkaStreams(builder.build(), { applicationId: topic, bootstrapServers });
    };
    for (const [index, options] of [first, second].entries()) {
      await producer.send({ topic, key: 'a', value: { kwh: index } });
      await using app = versionWith(options);
      await Promise.race([app.run(), until('it has the row', () => count > index)]);
    }
    const [store] = await versionWith(first).check();
    assert.deepEqual([store?.outcome, store?.isRefused], ['misread', true]);
    await assert.rejects(versionWith(first).run(), /meters would be misread.*kwh/);
  });
}

test('so is one that cannot read what waits in a suppress or a pattern', async () => {
  const topic = 'waiting-meters';
  await client.admin().createTopics([{ name: topic }]);
  for (const schema of [narrow, wide]) await registry.register(`${topic}-value`, { schema });
  let count = 0;
  const versionWith = (schema: typeof wide) => {
    const builder = new StreamsBuilder();
    const input = builder.stream(topic, rows({ schema }));
    input.toTable({ store: 'meters' }).suppress({ forMs: 60_000, name: 'held' });
    input.match(
      (pattern) =>
        pattern('first')
          .where(() => true)
          .followedBy('second')
          .where(() => false)
          .within({ minutes: 1 }),
      { store: 'pairs' },
    );
    input.foreach(() => void count++);
    return new KafkaStreams(builder.build(), { applicationId: topic, bootstrapServers });
  };
  await using producer = client.producer(rows({ schema: narrow }));
  for (const [index, schema] of [narrow, wide].entries()) {
    await producer.send({ topic, key: 'a', value: { kwh: index } });
    await using app = versionWith(schema);
    await Promise.race([app.run(), until('it has the row', () => count > index)]);
  }
  const refused = (await versionWith(narrow).check()).filter(({ isRefused }) => isRefused);
  assert.deepEqual(refused.map(({ name }) => name).sort(), ['held-store', 'meters', 'pairs']);
});

test('a registry that has other schemas under the ids of a store is refused', async () => {
  await client.admin().createTopics([{ name: 'cranes' }]);
  await using otherBroker = await startBroker();
  await using staging = await startRegistry({ bootstrapServers: otherBroker.bootstrapServers });
  const other = new RegistryClient({ url: staging.url });
  const schema = record('Lift', 'crane');
  let count = 0;
  const versionWith = (value: RegistrySerde<Row>) => {
    const builder = new StreamsBuilder();
    builder
      .stream('cranes', texts)
      .groupByKey()
      .aggregate(
        (): Row => ({}),
        (_total, crane): Row => ({ crane }),
        { store: 'lifts', value },
      )
      .toStream()
      .foreach(() => void count++);
    return new KafkaStreams(builder.build(), { applicationId: 'cranes', bootstrapServers });
  };
  await using producer = client.producer(texts);
  await producer.send({ topic: 'cranes', key: 'a', value: 'north' });
  {
    await using app = versionWith(serdeOf({ schema }));
    await Promise.race([app.run(), until('it has the lift', () => count > 0)]);
  }
  assert.equal((await versionWith(serdeOf({ schema })).check())[0]?.outcome, 'kept');
  const inStaging = () => versionWith(new RegistrySerde<Row>(other, { schema })).run();
  await assert.rejects(inStaging(), /lifts would be misread.*the registry has none with that id/);
  assert.deepEqual(await other.subjects(), []);
  const { id } = await registry.version('cranes-lifts-changelog-value', 1);
  for (let n = 0; n < id; n++) await other.register(`s${n}`, { schema: record(`Other${n}`) });
  await assert.rejects(inStaging(), /the registry has another one with that id/);
});

test('keys of another message of the same schema are refused', async () => {
  await client.admin().createTopics([{ name: 'lorries' }]);
  const schema =
    'syntax = "proto3"; message Plate { string id = 1; } message Tag { string id = 1; }';
  let count = 0;
  const versionWith = (message: string) => {
    const builder = new StreamsBuilder();
    builder
      .stream('lorries', texts)
      .groupBy((id): Row => ({ id: `${id}` }), {
        name: 'by-id',
        key: serdeOf({ schema, message, schemaType: 'PROTOBUF' }),
      })
      .count({ store: 'loads' })
      .toStream()
      .foreach(() => void count++);
    return new KafkaStreams(builder.build(), { applicationId: 'lorries', bootstrapServers });
  };
  await client.producer().send({ topic: 'lorries', value: 'a' });
  {
    await using app = versionWith('Plate');
    await Promise.race([app.run(), until('it has counted', () => count > 0)]);
  }
  await assert.rejects(versionWith('Tag').run(), /as Plate, and would be written as Tag/);
});
