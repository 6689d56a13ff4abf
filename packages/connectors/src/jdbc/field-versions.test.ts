import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test, { type TestContext } from 'node:test';
import { startBroker } from '@odradek/broker';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import { type Properties, parseConfig } from '@odradek/connect';
import { testSink } from '@odradek/connect/testing';
import { startRegistry } from '@odradek/schema-registry/server';
import { eventually } from '@odradek/world/testing';
import { registryConverters } from '../registry/converters.ts';
import { mockServer } from '../testing/mock-server.ts';
import { OWN_TABLE_COMMENT } from './database.ts';
import { jdbcSink } from './sink.ts';

const stack = new AsyncDisposableStack();
test.after(() => stack.disposeAsync());
const { bootstrapServers } = stack.use(await startBroker());
const { url } = stack.use(await startRegistry({ bootstrapServers }));
const registry = new RegistryClient({ url });

const avro = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Row', fields });
const proto = (fields: string) => `syntax = "proto3"; message Row { ${fields} }`;
const id = { name: 'id', type: 'int' };
const first = avro({ name: 'a', type: 'int' });
const renamed = avro({ name: 'b', type: 'int', aliases: ['a'] });

async function setUp(t: TestContext, more: Properties = {}, sql = '') {
  const topic = crypto.randomUUID();
  const folder = mkdtempDisposableSync(join(tmpdir(), 'sqlite-'));
  const path = join(folder.path, 'copy.db');
  const file = new DatabaseSync(path);
  file.exec(sql);
  const sink = await testSink(jdbcSink, {
    ...{ 'connection.url': `jdbc:sqlite:${path}`, topics: topic, 'table.name.format': 't' },
    ...{ 'insert.mode': 'upsert', 'pk.mode': 'record_key', 'delete.enabled': 'true' },
    ...{ 'auto.create': 'true', 'auto.evolve': 'true', ...more },
  });
  t.after(async () => {
    await sink[Symbol.asyncDispose]();
    file.close();
    folder.remove();
  });
  const converted = async (part: 'key' | 'value', schema: string, content: object) => {
    const schemaType = schema.startsWith('{') ? 'AVRO' : 'PROTOBUF';
    const { create, settings } = registryConverters[schemaType === 'AVRO' ? 0 : 2]!;
    const conversion = await create(parseConfig(settings, { 'schema.registry.url': url }), part);
    const serde = new RegistrySerde(registry, { schemaType, schema, json: true });
    return conversion.decode(await serde.serialize(content, { topic, part }), topic);
  };
  const record = async (key: object, value?: [string, object], keyText = avro(id)) => {
    const { value: ownKey, schema: keySchema } = await converted('key', keyText, key);
    const row = value && (await converted('value', ...value));
    return { topic, key: ownKey, keySchema, value: row?.value ?? null, valueSchema: row?.schema };
  };
  const rows = () =>
    file
      .prepare('SELECT * FROM t ORDER BY id')
      .all()
      .map((row) => ({ ...row }));
  return { sink, record, rows, run: (text: string) => file.exec(text) };
}

for (const [format, older, newer] of [
  ['an alias of Avro', first, renamed],
  ['a number of Protobuf', proto('int32 a = 1;'), proto('int32 b = 1;')],
] as const)
  test(`${format} renames a column, which older producers go on filling after a restart`, async (t) => {
    const { sink, record, rows } = await setUp(t);
    await sink.write([
      await record({ id: 1 }, [older, { a: 1 }]),
      await record({ id: 2 }, [newer, { b: 2 }]),
    ]);
    await sink.restart();
    await sink.write([await record({ id: 3 }, [older, { a: 3 }])]);
    assert.deepEqual(
      rows(),
      [1, 2, 3].map((n) => ({ id: n, b: n })),
    );
  });

test("a user's table keeps the name of its column", async (t) => {
  const { sink, record, rows } = await setUp(t, {}, 'CREATE TABLE t (id int PRIMARY KEY, a int)');
  await sink.write([await record({ id: 1 }, [renamed, { b: 2 }])]);
  assert.deepEqual(rows(), [{ id: 1, a: 2 }]);
});

test('a table with a column for each name goes on as it did, and is reported', async (t) => {
  const table = 'CREATE TABLE t (id int PRIMARY KEY, a int, b int)';
  const { sink, record, rows } = await setUp(t, {}, table);
  await sink.write([await record({ id: 1 }, [renamed, { b: 2 }])]);
  assert.deepEqual(rows(), [{ id: 1, a: null, b: 2 }]);
  assert.match([...sink.problems].join(), /field-split.*a and b of t are one field/);
});

test('a registry that refuses the versions is reported, and aliases still count', async (t) => {
  const { sink, record, rows } = await setUp(t, {}, 'CREATE TABLE t (id int PRIMARY KEY, a int)');
  const refusing = await mockServer(t, (request) =>
    request.url?.startsWith('/schemas/ids/')
      ? [200, JSON.stringify({ schema: renamed })]
      : [403, '{"error_code": 40301, "message": "denied"}'],
  );
  const { create, settings } = registryConverters[0]!;
  const config = parseConfig(settings, { 'schema.registry.url': refusing });
  const bytes = Buffer.from([0, 0, 0, 0, 1, 4]);
  const { value, schema } = await (await create(config, 'value')).decode(bytes, 't');
  await sink.write([{ ...(await record({ id: 1 })), value, valueSchema: schema }]);
  assert.deepEqual(rows(), [{ id: 1, a: 2 }]);
  assert.match([...sink.problems].join(), /versions-unread.*denied/);
});

test('older rows and the upserts of older producers have the default of a new field', async (t) => {
  const { sink, record, rows } = await setUp(t);
  const older = proto('int32 a = 1;');
  const newer = proto('int32 a = 1; string b = 2; optional int32 c = 3;');
  await sink.write([
    await record({ id: 1 }, [older, { a: 1 }]),
    await record({ id: 2 }, [newer, { a: 2, b: 'x', c: 2 }]),
    await record({ id: 2 }, [older, { a: 3 }]),
  ]);
  assert.deepEqual(rows(), [
    { id: 1, a: 1, b: '', c: null },
    { id: 2, a: 3, b: '', c: null },
  ]);
  assert.deepEqual([...sink.problems], []);
});

test('the nulls of a removed field are no problem, although an older producer still has it', async (t) => {
  const table = `CREATE TABLE t (/* ${OWN_TABLE_COMMENT} */ id int PRIMARY KEY, a int, b int)`;
  const { sink, record } = await setUp(t, {}, table);
  const older = await record({ id: 1 }, [proto('int32 a = 1; int32 b = 2;'), { a: 1, b: 1 }]);
  const newer = await record({ id: 2 }, [proto('int32 a = 1;'), { a: 2 }]);
  await sink.write([newer, older].map((each, timestamp) => ({ ...each, timestamp })));
  assert.deepEqual([...sink.problems], []);
});

test('a key without a newer field updates and deletes only the row with its default', async (t) => {
  const { sink, record, rows, run } = await setUp(t);
  const wider = avro(id, { name: 'tenant', type: 'string', default: 'eu' });
  await sink.write([await record({ id: 1 }, [first, { a: 1 }])]);
  const other = await record({ id: 1, tenant: 'us' }, [first, { a: 2 }], wider);
  await assert.rejects(sink.write([other]), /no column tenant.* add it with the value "eu"/);
  run('DROP TABLE t; CREATE TABLE t (id int, tenant text, a int, PRIMARY KEY (id, tenant))');
  await sink.write([other, await record({ id: 1 }, [first, { a: 3 }])]);
  assert.deepEqual(rows(), [
    { id: 1, tenant: 'eu', a: 3 },
    { id: 1, tenant: 'us', a: 2 },
  ]);
  await sink.write([await record({ id: 1 })]);
  assert.deepEqual(rows(), [{ id: 1, tenant: 'us', a: 2 }]);
});

test('with order.table, a late record of another partition neither replaces a row nor brings it back', async (t) => {
  const { sink, record, rows } = await setUp(t, { 'order.table': 'times' });
  const wider = avro({ name: 'id', type: 'long' });
  await record({ id: 1 });
  const newer = [
    await record({ id: 1 }, [first, { a: 2 }], wider),
    await record({ id: 2 }, undefined, wider),
  ];
  await sink.write(newer.map((each) => ({ ...each, partition: 1, timestamp: 20 })));
  await sink.restart();
  const older = await Promise.all([1, 2, 3].map((n) => record({ id: n }, [first, { a: 1 }])));
  await sink.write(older.map((each) => ({ ...each, partition: 0, timestamp: 10 })));
  await sink.write([{ ...(await record({ id: 3 }, [first, { a: 3 }])), timestamp: 5 }]);
  assert.deepEqual(rows(), [
    { id: 1, a: 2 },
    { id: 3, a: 3 },
  ]);
});

test('with order.table, a delete counts although its table does not exist yet', async (t) => {
  const { sink, record, rows } = await setUp(t, { 'order.table': 'times' });
  await sink.write([{ ...(await record({ id: 1 })), partition: 1, timestamp: 20 }]);
  await sink.write([{ ...(await record({ id: 1 }, [first, { a: 1 }])), timestamp: 10 }]);
  assert.deepEqual(rows(), []);
});

test('a field that only the value renames gets a column, which a replay fills', async (t) => {
  const { sink, record, rows, run } = await setUp(t);
  const older = await record({ id: 9 }, [proto('int32 id = 1; int32 x = 2;'), { id: 1, x: 1 }]);
  await sink.write([older]);
  const newer = await record({ id: 2 }, [proto('int32 vid = 1; int32 x = 2;'), { vid: 2, x: 2 }]);
  await sink.write([newer]);
  assert.match([...sink.problems].join(), /field-split.*id and vid/);
  run('ALTER TABLE t DROP vid');
  await sink.restart();
  await sink.write([older, newer]);
  assert.deepEqual(rows(), [
    { id: 2, x: 2, vid: 2 },
    { id: 9, x: 1, vid: 1 },
  ]);
});

test('a field that only the key renames keeps its column', async (t) => {
  const { sink, record, rows } = await setUp(t);
  const value = proto('int32 id = 1; int32 x = 2;');
  await sink.write([await record({ id: 1 }, [value, { id: 1, x: 1 }], proto('int32 id = 1;'))]);
  await sink.write([await record({ vid: 1 }, [value, { id: 1, x: 2 }], proto('int32 vid = 1;'))]);
  assert.deepEqual(rows(), [{ id: 1, x: 2 }]);
  assert.deepEqual([...sink.problems], []);
});

test('a timestamp that loses digits in JSON is reported', async (t) => {
  const { sink, record } = await setUp(t);
  const schema =
    'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message Row { repeated google.protobuf.Timestamp at = 1; }';
  await sink.write([await record({ id: 1 }, [schema, { at: ['2026-03-01T09:30:00.123Z'] }])]);
  assert.equal([...sink.problems].length, 0);
  await sink.write([await record({ id: 1 }, [schema, { at: ['2026-03-01T09:30:00.123456Z'] }])]);
  assert.match([...sink.problems].join(), /only the milliseconds/);
});

test('without the versions of a subject, what may be a rename is reported', async (t) => {
  const { sink, record } = await setUp(t);
  const elsewhere = async (fields: string, content: object) => {
    const own = await record({ id: 1 }, [proto(fields), content]);
    return { ...own, origin: { topic: 'without-subject', partition: 0, offset: 0 } };
  };
  await sink.write([await elsewhere('int32 a = 1;', { a: 1 })]);
  await sink.write([await elsewhere('int32 a = 1; int32 x = 2;', { a: 1 })]);
  assert.deepEqual([...sink.problems], []);
  await sink.write([await elsewhere('int32 b = 1; int32 x = 2;', { b: 1 })]);
  assert.match([...sink.problems].join(), /field-split.*for b from records that lack a\./);
});

const nested = (name: string) =>
  proto(`repeated Line lines = 1; message Line { int32 ${name} = 1; int32 unit_price = 2; }`);

test('a renamed field in JSON has its newest name, and older rows are reported until a replay', async (t) => {
  const { sink, record, rows } = await setUp(t);
  const older = await record({ id: 1 }, [nested('a'), { lines: [{ a: 1 }] }]);
  await sink.write([older]);
  assert.deepEqual([...sink.problems], []);
  const newer = await record({ id: 2 }, [nested('b'), { lines: [{ b: 2 }] }]);
  await sink.write([newer]);
  await eventually(() =>
    assert.match([...sink.problems].join(), /nested-field-split.*t.lines has a in place of b/),
  );
  await sink.restart();
  await sink.write([older, newer]);
  assert.deepEqual(
    rows(),
    [1, 2].map((n) => ({ id: n, lines: `[{"b":${n},"unit_price":0}]` })),
  );
  await eventually(() => assert.deepEqual([...sink.problems], []));
});

test('a renamed field in the JSON of a key keeps its first name, and so its row', async (t) => {
  const { sink, record, rows } = await setUp(t);
  const keyOf = (name: string) => proto(`Part id = 1; message Part { int32 ${name} = 1; }`);
  await sink.write([await record({ id: { a: 1 } }, [first, { a: 1 }], keyOf('a'))]);
  await sink.write([await record({ id: { b: 1 } }, [first, { a: 2 }], keyOf('b'))]);
  assert.deepEqual(rows(), [{ id: '{"a":1}', a: 2 }]);
  assert.deepEqual([...sink.problems], []);
});

test('the nulls of one version are no problem, although another version requires the field', async (t) => {
  const table = `CREATE TABLE t (/* ${OWN_TABLE_COMMENT} */ id int PRIMARY KEY, a int)`;
  for (const [required, optional] of [
    [first, avro({ name: 'a', type: ['null', 'int'] })],
    [proto('int32 a = 1;'), proto('optional int32 a = 1;')],
  ] as const) {
    const { sink, record, rows } = await setUp(t, {}, table);
    const older = await record({ id: 1 }, [required, { a: 1 }]);
    const newer = await record({ id: 2 }, [optional, { a: null }]);
    await sink.write([newer, older].map((each, timestamp) => ({ ...each, timestamp })));
    assert.deepEqual(rows(), [
      { id: 1, a: 1 },
      { id: 2, a: null },
    ]);
    assert.deepEqual([...sink.problems], []);
  }
});

test('rows whose key has the former name of an enum value are reported, until they have the new one', async (t) => {
  const { sink, record, run } = await setUp(t);
  const keyOf = (names: string) => proto(`Region id = 1; enum Region { NONE = 0; ${names} }`);
  const write = async (name: string, names: string) =>
    sink.write([await record({ id: name }, [first, { a: 1 }], keyOf(names))]);
  await write('EU', 'EU = 1;');
  await write('US', 'EU = 1; US = 2;');
  assert.deepEqual([...sink.problems], []);
  await write('EUROPE', 'EUROPE = 1; US = 2;');
  await eventually(() => assert.match([...sink.problems].join(), /key-value-renamed.*EU in t.id/));
  run("DELETE FROM t WHERE id = 'EU'");
  await write('US', 'EUROPE = 1; US = 2;');
  await eventually(() => assert.deepEqual([...sink.problems], []));
});

test('a time of day keeps its digits, and a key that loses them is reported', async (t) => {
  const { sink, record, rows } = await setUp(t);
  const timed = (name: string) =>
    `syntax = "proto3"; import "google/type/timeofday.proto"; message Row { google.type.TimeOfDay ${name} = 1; }`;
  const time = { hours: 9, nanos: 123_456_000 };
  await sink.write([await record({ id: time }, [timed('at'), { at: time }], timed('id'))]);
  assert.match(String(rows()[0]?.['at']), /^09:00:00.123456/);
  assert.match([...sink.problems].join(), /\bid\b.*only the milliseconds/);
});
