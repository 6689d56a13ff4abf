import assert from 'node:assert/strict';
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { startRegistry } from '@odradek/schema-registry/server';
import { Client } from '../node/index.ts';
import { RegistryClient, RegistrySerde, type RegistrySerdeOptions, type Rule } from './index.ts';

const stack = new AsyncDisposableStack();
test.after(() => stack.disposeAsync());
const { bootstrapServers } = stack.use(await startBroker());
const registry = new RegistryClient({
  url: stack.use(await startRegistry({ bootstrapServers })).url,
});
const client = stack.use(new Client({ bootstrapServers }));

const record = (...names: string[]) => ({
  type: 'record',
  name: 'shop.Order',
  fields: names.map((name) => ({ name, type: 'int', default: 0 })),
});
const serde = (options?: RegistrySerdeOptions) => new RegistrySerde(registry, options);
const write = async (topic: string, options: RegistrySerdeOptions, value: unknown) =>
  serde(options).serialize(value, { topic, part: 'value' });
const read = async (topic: string, options: RegistrySerdeOptions, bytes: Buffer) =>
  serde(options).deserialize(bytes, { topic, part: 'value' });

test('each format is synchronous once prepared', async () => {
  for (const [schemaType, schema] of [
    ['AVRO', record('a')],
    ['JSON', { type: 'object' }],
    ['PROTOBUF', 'syntax = "proto3"; message M { int32 a = 1; }'],
  ] as const) {
    const prepared = serde({ schemaType, schema, json: true });
    const where = { topic: schemaType, part: 'value' } as const;
    await prepared.prepare(schemaType);
    const bytes = prepared.serialize({ a: 1 }, where) as Buffer;
    assert.equal(bytes.readInt32BE(1), (await registry.version(`${schemaType}-value`)).id);
    assert.deepEqual(prepared.deserialize(bytes, where), { a: 1 });
  }
});

test('records that wait for the same schema share one request', async (t) => {
  const requests = t.mock.method(registry, 'request');
  await client
    .producer({ value: serde({ schema: '"int"' }) })
    .sendAll([1, 2, 3].map((value) => ({ topic: 'shared', value })));
  assert.equal(requests.mock.callCount(), 1);
});

test('strategies name the subject, and registration can be turned off', async () => {
  const schema = record('a');
  for (const [subjectStrategy, subject] of [
    ['topic', 's-value'],
    ['record', 'shop.Order'],
    ['topic-record', 's-shop.Order'],
  ] as const) {
    const fixed = { schema, subjectStrategy, autoRegister: false };
    await assert.rejects(write('s', fixed, {}), { code: 40401 });
    assert.deepEqual(
      await write('s', { schema, subjectStrategy }, {}),
      await write('s', fixed, {}),
    );
    assert.deepEqual(await registry.versions(subject), [1]);
  }
});

test('a record is read as it was written, or as the reader’s schema or version', async () => {
  const bytes = await write('r', { schema: record('a') }, { a: 1 });
  const { id } = await registry.register('r-value', { schema: record('a', 'b') });
  assert.deepEqual(await read('r', {}, bytes), { a: 1 });
  assert.deepEqual(await read('r', { schema: record('c') }, bytes), { c: 0 });
  for (const version of ['latest', 2, { id }] as const)
    assert.deepEqual(await read('r', { version }, bytes), { a: 1, b: 0 });
  await assert.rejects(read('r', {}, Buffer.from('{"a":1}')), /no schema id/);
});

test('references and ids stay within the context of the subject', async () => {
  const options = {
    subject: ':.team:c',
    schema: { type: 'array', items: 'shop.Order' },
    references: [{ name: 'shop.Order', schema: record('inner') }],
  };
  assert.deepEqual(await read('c', { subject: options.subject }, await write('c', options, [{}])), [
    { inner: 0 },
  ]);
  assert.deepEqual(await registry.versions(':.team:shop.Order'), [1]);
});

test('a GUID header carries the message, and replaces that of a forwarded record', async () => {
  const options = {
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; message A {} message B { int32 n = 1; }',
    message: 'B',
  } as const;
  for (const idLocation of ['header', 'prefix'] as const) {
    await client.producer({ value: serde({ ...options, idLocation }) }).send({
      topic: 'h',
      partition: 0,
      value: {},
      headers: { __value_schema_id: 'stale', own: 'kept' },
    });
  }
  const seen = [];
  for await (const { value, headers } of client.consumer({
    topics: 'h',
    autoOffsetReset: 'earliest',
    value: serde(),
  })) {
    assert.deepEqual(value, { $typeName: 'B', n: 0 });
    if (seen.push(headers.map(({ key }) => key)) === 2) break;
  }
  assert.deepEqual(seen, [['own', '__value_schema_id'], ['own']]);
  await assert.rejects(
    read('h', { message: 'A' }, await write('h', options, {})),
    /expected the message A, found B/,
  );
});

test('migrations lead through all versions in both directions', async () => {
  const rule = (mode: Rule['mode'], expr: string): Rule => ({
    name: mode,
    kind: 'TRANSFORM',
    type: 'JSONATA',
    mode,
    expr,
  });
  for (const n of [1, 2, 3]) {
    const migrationRules = [
      rule('UPGRADE', `{"v${n}": v${n - 1} * 10}`),
      rule('DOWNGRADE', `{"v${n - 1}": v${n} / 10}`),
    ];
    await registry.register('m-value', {
      schema: record(`v${n}`),
      metadata: { properties: { major: `${n}` } },
      ruleSet: { migrationRules },
    });
  }
  const first = { version: { metadata: { major: '1' } } };
  assert.deepEqual(await read('m', { version: 3 }, await write('m', first, { v1: 2 })), {
    v3: 200,
  });
  assert.deepEqual(await read('m', first, await write('m', {}, { v3: 500 })), { v1: 5 });
});

test('rules run when writing and reading, with custom executors and actions', async () => {
  const domainRules: Rule[] = [
    {
      name: 'positive',
      kind: 'CONDITION',
      type: 'CEL',
      mode: 'WRITEREAD',
      expr: 'message.a > 0',
      onFailure: 'DLQ,ERROR',
    },
    { name: 'hide', kind: 'TRANSFORM', type: 'NEGATE', mode: 'WRITEREAD' },
  ];
  await registry.register('d-value', { schema: record('a'), ruleSet: { domainRules } });
  const refused: unknown[] = [];
  const options: RegistrySerdeOptions = {
    executors: { NEGATE: () => async (value) => ({ a: -(value as { a: number }).a }) },
    actions: { DLQ: (_, value) => void refused.push(value) },
  };
  const bytes = await write('d', options, { a: 1 });
  assert.equal(bytes.at(-1), 1, 'the zigzag encoding of -1');
  assert.deepEqual(await read('d', { ...options, schema: record('a', 'b') }, bytes), {
    a: 1,
    b: 0,
  });
  await assert.rejects(write('d', { ...options, schema: record('a') }, {}), /"positive" failed/);
  assert.deepEqual(refused, [{ a: 0 }]);
});

test('a value that fails while its key is still loading leaves no unhandled rejection', async () => {
  const [key, value] = [serde(), serde({ schema: '"int"' })];
  await value.prepare('u');
  const producer = client.producer({ key, value });
  await assert.rejects(
    producer.sendAll([1, 'text'].map((each) => ({ topic: 'u', key: 1, value: each }))),
    /expected an int/,
  );
  await assert.rejects(producer.send({ topic: 'u', key: 1 }), /not found/);
});

test('a Protobuf value that names its message is written as that one, or refused', async () => {
  const schema =
    'syntax = "proto3"; message Refund { string id = 1; } message Order { string id = 1; }';
  const options = { schemaType: 'PROTOBUF', schema } as const;
  const order = { $typeName: 'Order', id: '7' };
  const rule: Rule = { name: 'r', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true' };
  for (const each of [options, {}, { ...options, ruleSet: { domainRules: [rule] } }])
    assert.deepEqual(await read('named', {}, await write('named', each, order)), order);
  for (const each of [{ message: 'Refund' }, { subjectStrategy: 'record' }] as const)
    await assert.rejects(write('named', { ...options, ...each }, order), /Refund, found Order/);
});

test('a number that is too large for a float is refused', async () => {
  for (const [schemaType, schema] of [
    ['AVRO', { type: 'record', name: 'V', fields: [{ name: 'v', type: 'float' }] }],
    ['PROTOBUF', 'syntax = "proto3"; message V { float v = 1; }'],
  ] as const) {
    const writeFloat = (v: number) => write(`float-${schemaType}`, { schemaType, schema }, { v });
    for (const v of [1e40, -1e40]) await assert.rejects(writeFloat(v), /range of a 32-bit float/);
    for (const v of [3.4028235e38, Infinity, NaN]) await writeFloat(v);
  }
});
