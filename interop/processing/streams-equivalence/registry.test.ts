/** Streams with the serdes of a real schema registry, and without a call of `prepare`. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Serde, serdes } from '@odradek/client';
import { RegistrySerde, type RegistrySerdeOptions } from '@odradek/client/schema-registry';
import { JoinWindows, KafkaStreams, StreamsBuilder, TopologyTestDriver } from '@odradek/streams';
import { until } from '@odradek/world/testing';
import { isLongRun } from '@odradek/world/testing/run-length';
import { wrapping } from '../../../packages/streams/src/records/preparable.ts';
import { inputsOf } from './inputs.ts';
import { type Pair, texts } from './pairs/pair.ts';
import {
  bootstrapServers,
  client,
  type Row,
  record,
  registry,
  rows,
  serdeOf,
} from './registry-scene.ts';
import { pairs } from './run.ts';
import { inputTopicsOf, topologyOf } from './twin.ts';

const bytes = { key: serdes.buffer, value: serdes.buffer };

/** Texts as the field of a record. */
function textSerde(options: RegistrySerdeOptions): Serde<string> {
  const inner = new RegistrySerde<{ text: string }>(registry, options);
  return {
    ...wrapping(inner),
    serialize: (text, where, headers) => inner.serialize({ text }, where, headers),
    deserialize(content, where, whole) {
      const read = inner.deserialize(content, where, whole);
      return read instanceof Promise ? read.then(({ text }) => text) : read.text;
    },
  };
}

/** The records of the output topics, with `serde` in the place of the text serde. */
async function outputOf(
  pair: Pair,
  serde: Serde<string>,
  applicationId: string,
): Promise<string[]> {
  Object.assign(texts, { key: serde, value: serde });
  const topology = topologyOf(pair);
  Object.assign(texts, { key: serdes.string, value: serdes.string });
  using driver = new TopologyTestDriver(topology, { applicationId });
  await driver.settle();
  const sources = [...topology.nodes.values()].filter((node) => node.type === 'source');
  for (const step of inputsOf(inputTopicsOf(topology), 100, 1)) {
    if ('clockMs' in step) driver.advanceWallClock(step.clockMs);
    else
      driver
        .createInputTopic(
          step.topic,
          sources.find(({ topics }) => topics.includes(step.topic)) as unknown as typeof texts,
        )

        // A foreign-key join takes the text serde's empty bytes for a missing row, as in Java.
        .pipeInput({ ...step, value: step.value === '' ? 'empty' : step.value });
    await driver.settle();
  }
  const sinks = [...topology.nodes.values()].filter((node) => node.type === 'sink');
  const lines: string[] = [];
  for (const topic of driver.producedTopics.filter(
    (name) => !name.startsWith(`${applicationId}-`),
  )) {
    const sink = (sinks.find((node) => node.topic === topic) ??
      sinks.find((node) => node.topic === undefined)) as unknown as typeof texts;
    for (const written of driver.createOutputTopic(topic, bytes).readAll()) {
      const whole = {
        ...written,
        topic,
        partition: 0,
        offset: 0,
        hasLogAppendTime: false,
        size: 0,
      };
      const parts = (['key', 'value'] as const).map(
        (part) => written[part] && sink[part].deserialize(written[part], { topic, part }, whole),
      );
      lines.push(JSON.stringify([topic, written.timestamp, await Promise.all(parts)]));
    }
  }
  // Stores are scanned in the order of the keys' bytes.
  return lines.sort();
}

for (const [schemaType, schema] of [
  ['AVRO', record('Text', 'text')],
  ['JSON', { type: 'object', properties: { text: { type: 'string' } } }],
  ['PROTOBUF', 'syntax = "proto3"; message Text { string text = 1; }'],
] as const) {
  if (schemaType !== 'AVRO' && !isLongRun) continue;
  test(`all topologies give the same results with ${schemaType} as with texts`, async () => {
    const differing: string[] = [];
    for (const pair of pairs) {
      const serde = textSerde({ schemaType, schema, subject: `text-${schemaType}` });
      const [expected, actual] = [
        await outputOf(pair, serdes.string, 'app'),
        await outputOf(pair, serde, 'app'),
      ];
      if (`${actual}` !== `${expected}`) differing.push(pair.name);
    }
    assert.deepEqual(differing, []);
  });
}

for (const [name, options] of Object.entries({
  'its own schema': (schema: object) => ({ schema }),
  'no schema': () => ({}),
  'the latest version': () => ({ version: 'latest' }),
  'no registration': (schema: object) => ({ schema, autoRegister: false }),
  'ids in headers': (schema: object) => ({ schema, idLocation: 'header' }),
} satisfies Record<string, (schema: object) => RegistrySerdeOptions>)) {
  test(`joins of two schemas work with a serde that has ${name}`, async () => {
    const id = name.replaceAll(' ', '-');
    const [order, product] = [record('Order', 'product'), record('Product', 'price')];
    await registry.register(`${id}-orders-value`, { schema: order });
    await registry.register(`${id}-products-value`, { schema: product });
    const [orders, products] = [rows(options(order)), rows(options(product))];
    const builder = new StreamsBuilder();
    const [left, right] = [
      builder.table(`${id}-orders`, orders),
      builder.table(`${id}-products`, products),
    ];
    const joined = (a: Row | null, b: Row | null): Row => ({
      both: `${a?.['product']} ${b?.['price']}`,
    });
    const output = rows({
      ...options({}),
      schema: record('Both', 'both'),
      version: undefined,
      autoRegister: true,
    });
    left
      .joinByForeignKey(right, (row) => `${row['product']}`, joined)
      .toStream()
      .to(`${id}-out`, output);
    left
      .toStream()
      .outerJoin(right.toStream(), joined, new JoinWindows({ beforeMs: 1 }))
      .to(() => `${id}-chosen`, output);
    using driver = new TopologyTestDriver(builder.build(), { applicationId: id });
    driver
      .createInputTopic(`${id}-orders`, orders)
      .pipeInput({ key: 'o', value: { product: 'tea' } });
    driver
      .createInputTopic(`${id}-products`, products)
      .pipeInput({ key: 'tea', value: { price: '4' }, timestamp: 9 });
    await driver.settle();
    await output.value.prepare(`${id}-chosen`);
    const read = (topic: string) =>
      driver
        .createOutputTopic(`${id}-${topic}`, output)
        .readAll()
        .map(({ value }) => value?.['both']);
    assert.deepEqual([read('out'), read('chosen')], [['tea 4'], ['tea undefined']]);
  });
}

test('a table without a schema keeps the fields of a new version', async () => {
  const builder = new StreamsBuilder();
  await registry.register('users-value', { schema: record('User', 'name') });
  builder.table('users', { ...rows(), store: 'users' });
  using driver = new TopologyTestDriver(builder.build());
  await driver.settle();
  const value = { name: 'Ann', city: 'Brno' };
  driver
    .createInputTopic('users', rows({ schema: record('User', 'name', 'city') }))
    .pipeInput({ key: 'a', value });
  await driver.settle();
  assert.deepEqual({ ...driver.getKeyValueStore<string, Row>('users').get('a') }, value);
});

test('internal topics keep the fields of an old version, and mask nothing twice', async () => {
  const mask = {
    name: 'mask',
    kind: 'TRANSFORM',
    mode: 'WRITE',
    type: 'CEL_FIELD',
    expr: 'name == "id" ; "x" + value',
  } as const;
  const old = record('Payment', 'id', 'cents');
  await registry.register('payments-value', { schema: old, ruleSet: { domainRules: [mask] } });
  await registry.register('payments-value', { schema: record('Payment', 'id', 'amount') });
  const builder = new StreamsBuilder();
  const results: unknown[] = [];
  builder
    .stream('payments', rows())
    .repartition()
    .toTable({ store: 'last' })
    .toStream()
    .foreach((value) => results.push({ ...value }));
  using driver = new TopologyTestDriver(builder.build());
  await driver.settle();
  const values = [
    { id: '1', cents: '500' },
    { id: '2', amount: '5' },
  ];
  for (const value of values) {
    driver
      .createInputTopic('payments', rows({ schema: record('Payment', ...Object.keys(value)) }))
      .pipeInput({ key: value.id, value: value as unknown as Row });
    await driver.settle();
  }
  const expected = values.map((value) => ({ ...value, id: `x${value.id}` }));
  assert.deepEqual(results, expected);
  const store = driver.getKeyValueStore<string, Row>('last');
  assert.deepEqual(
    values.map(({ id }) => ({ ...store.get(id) })),
    expected,
  );
});

for (const [schemaType, schemaOf] of Object.entries({
  AVRO: (field: string) => record('Sum', field),
  PROTOBUF: (field: string) =>
    `syntax = "proto3"; message Sum { string ${field} = ${field.length}; }`,
}) as ['AVRO' | 'PROTOBUF', (field: string) => string | object][]) {
  test(`${schemaType}: an old value keeps its field in an internal topic`, async () => {
    const topic = `sums-${schemaType}`;
    const where = { topic, part: 'value' } as const;
    const internal = { ...where, topic: `${topic}-changelog` };
    const written = await serdeOf({ schemaType, schema: schemaOf('cents') }).serialize(
      { cents: '5' },
      where,
    );
    await registry.register(`${topic}-value`, { schemaType, schema: schemaOf('amount') });
    const serde = serdeOf();
    await serde.prepare(internal.topic, 'value', { origin: topic });
    const stored = await serde.serialize(await serde.deserialize(written, where), internal);
    assert.equal((await serde.deserialize(stored, internal))['cents'], '5');
  });
}

const hiding = {
  name: 'mask',
  kind: 'TRANSFORM',
  mode: 'WRITE',
  type: 'CEL_FIELD',
  expr: 'name == "x" ; "*"',
} as const;

for (const [name, rules] of Object.entries({
  plain: {},
  ruled: { ruleSet: { domainRules: [hiding] } },
})) {
  test(`the second message of a ${name} Protobuf file keeps its version from the first record on`, async () => {
    const version = (fields: string) => ({
      schemaType: 'PROTOBUF' as const,
      schema: `syntax = "proto3"; message Meta { string x = 1; } message Reading { ${fields} }`,
    });
    const [topic, old] = [`readings-${name}`, version('string region = 1;')];
    await registry.register(`${topic}-value`, { ...old, ...rules });
    await registry.register(`${topic}-value`, version('int32 factor = 2;'));
    const builder = new StreamsBuilder();
    const results: unknown[] = [];
    builder
      .stream(topic, rows())
      .repartition()
      .toTable()
      .toStream()
      .foreach((value) => results.push({ ...value }));
    using driver = new TopologyTestDriver(builder.build());
    driver
      .createInputTopic(topic, rows({ version: 1, message: 'Reading' }))
      .pipeInput({ key: 'a', value: { region: 'north' } });
    await driver.settle();
    assert.deepEqual(results, [{ $typeName: 'Reading', region: 'north' }]);
  });
}

for (const [name, options] of Object.entries({
  none: {},
  latest: { version: 'latest' },
} as const)) {
  test(`a subject that an earlier version has left for a store drops no field: ${name}`, async () => {
    const [topic, newer] = [`players-${name}`, record('Player', 'guild', 'level')];
    for (const subject of [topic, `test-${topic}-changelog`])
      await registry.register(`${subject}-value`, { schema: record('Player', 'guild') });
    await registry.register(`${topic}-value`, { schema: newer });
    const builder = new StreamsBuilder();
    builder.table(topic, { ...rows(options), store: topic });
    using driver = new TopologyTestDriver(builder.build());
    const value = { guild: 'g', level: '5' };
    driver.createInputTopic(topic, rows({ schema: newer })).pipeInput({ key: 'a', value });
    await driver.settle();
    assert.deepEqual({ ...driver.getKeyValueStore<string, Row>(topic).get('a') }, value);
  });
}

test('a value with fields of two versions names the field that it loses', async () => {
  const where = { topic: 'mixed', part: 'value' } as const;
  const written = await serdeOf({ schema: record('Sum', 'cents') }).serialize({}, where);
  await registry.register('mixed-value', { schema: record('Sum', 'amount') });
  const dropped: string[] = [];
  const serde = serdeOf();
  await serde.prepare(
    'mixed-changelog',
    'value',
    { origin: 'mixed' },
    {
      onDropped: (topic, field) => dropped.push(`${topic} ${field}`),
    },
  );
  await serde.deserialize(written, where);
  for (const value of [{ cents: '5' }, {}, { cents: '5', amount: '1' }])
    await serde.serialize(value, { ...where, topic: 'mixed-changelog' });
  assert.deepEqual(dropped, ['mixed-changelog cents']);
});

test('an aggregate without a schema says what to register', async () => {
  const builder = new StreamsBuilder();
  builder
    .stream('in', texts)
    .groupByKey()
    .aggregate<Row>(
      () => ({}),
      (row) => row,
      { ...rows(), store: 'sums' },
    );
  await assert.rejects(
    new TopologyTestDriver(builder.build()).settle(),
    /test-sums-changelog-value.*Register one/s,
  );
});

test('an old instance waits for the schema of a new one, in a repartition topic and in a store', async () => {
  await client.admin().createTopics([{ name: 'people', partitions: 4 }, { name: 'dead' }]);
  const counts = new Map<unknown, unknown>();
  const start = (...fields: string[]) => {
    const people = rows({ schema: record('Person', ...fields) });
    const builder = new StreamsBuilder();
    builder
      .table('people', people)
      .groupBy((row) => [`${row['city']}`, row], people)
      .count()
      .toStream()
      .foreach((count, city) => counts.set(city, count));
    const app = new KafkaStreams(builder.build(), {
      applicationId: 'rolling',
      bootstrapServers,
      processingGuarantee: 'exactly_once_v2',
      deadLetterTopic: 'dead',
    });
    void app.run();
    return app;
  };
  const works = (app: KafkaStreams) =>
    app.state === 'running' &&
    app
      .metrics()
      .some(({ name, tags }) => name === 'process-total' && tags['task-id']?.startsWith('0_'));
  await using producer = client.producer(rows({ schema: record('Person', 'city') }));
  const move = async (prefix: string) => {
    await producer.sendAll(
      Array.from({ length: 80 }, (_, n) => ({
        topic: 'people',
        key: `${n}`,
        value: { city: `${prefix}${n % 8}` },
      })),
    );
    await until('all are counted', () =>
      Array.from({ length: 8 }, (_, n) => counts.get(`${prefix}${n}`)).every(
        (count) => count === 10,
      ),
    );
  };
  await using old = start('city');
  await until('the old one works', () => works(old));
  await using next = start('city', 'street');
  await until('both work', () => works(old) && works(next));
  await move('a');
  await next.close();
  await move('b');
  await until(
    'all have left',
    () => [...counts.values()].filter((count) => count === 0).length === 8,
  );
  const totals = old
    .metrics()
    .filter(({ name }) => ['recovery-total', 'dropped-records-total'].includes(name));
  assert.deepEqual(
    totals.filter(({ value }) => value > 0),
    [],
  );
});
