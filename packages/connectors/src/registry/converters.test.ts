import assert from 'node:assert/strict';
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import {
  DataError,
  Decimal,
  parseConfig,
  SchemaRefusedError,
  schemas,
  toJsonText,
} from '@odradek/connect';
import { startRegistry } from '@odradek/schema-registry/server';
import { order } from '../testing/examples.ts';
import { registryConverters } from './converters.ts';

const stack = new AsyncDisposableStack();
test.after(() => stack.disposeAsync());
const { bootstrapServers } = stack.use(await startBroker());
const { url } = stack.use(await startRegistry({ bootstrapServers }));
const [AVRO, JSON_SCHEMA, PROTOBUF] = await Promise.all(
  registryConverters.map(async (each) =>
    each.create(parseConfig(each.settings, { 'schema.registry.url': url }), 'value'),
  ),
);
const conversions = { AVRO: AVRO!, JSON: JSON_SCHEMA!, PROTOBUF: PROTOBUF! };
const { value, valueSchema } = order;

for (const [topic, conversion] of Object.entries(conversions)) {
  test(`${topic} keeps a value of every type, takes a new field, and refuses wrong data`, async () => {
    const bytes = (await conversion.encode(value, valueSchema, topic)) as Buffer;
    const read = await conversion.decode(bytes, topic);
    assert.deepEqual(read.value, value);
    assert.equal(toJsonText(read.value, read.schema), toJsonText(value, valueSchema));
    assert.deepEqual(
      [conversion.encode(value, valueSchema, topic), conversion.decode(bytes, topic)],
      [bytes, read],
      'synchronous now',
    );
    await conversion.encode(
      value,
      {
        ...valueSchema,
        fields: [
          ...valueSchema.fields!,
          { name: 'new one', schema: schemas.optional(schemas.int8) },
        ],
      },
      topic,
    );
    assert.throws(() => conversion.encode({ ...value, count: 'x' }, valueSchema, topic), DataError);
    assert.throws(() => conversion.decode(Buffer.from('text'), topic), DataError);
  });
}

test('fields whose names are beyond ASCII stay apart', async () => {
  const text = schemas.string;
  const schema = schemas.struct({ 名前: text, 住所: text, größe: text });
  for (const type of ['AVRO', 'PROTOBUF'] as const) {
    const topic = `names-${type}`;
    const bytes = await conversions[type].encode(
      { 名前: 'a', 住所: 'b', größe: 'c' },
      schema,
      topic,
    );
    const read = await conversions[type].decode(bytes as Buffer, topic);
    assert.deepEqual(read.value, { _u540d_u524d: 'a', _u4f4f_u6240: 'b', gr__e: 'c' });
    const alone = await conversions[type].encode(
      { 住所: 'b' },
      schemas.struct({ 住所: text }),
      `${topic}-alone`,
    );
    assert.deepEqual((await conversions[type].decode(alone as Buffer, topic)).value, {
      _u4f4f_u6240: 'b',
    });
    const alike = schemas.struct({ 'a-b': text, a_b: text });
    assert.throws(
      () => conversions[type].encode({}, alike, topic),
      /a-b and a_b would both be called a_b/,
    );
  }
});

test('unions, enums and references of other writers', async () => {
  for (const [schemaType, schema, written, expected] of [
    [
      'AVRO',
      ['null', 'int', { type: 'enum', name: 'E', symbols: ['A'] }],
      'A',
      { int: null, E: 'A' },
    ],
    [
      'JSON',
      {
        properties: { a: { $ref: '#/definitions/n' } },
        definitions: { n: { type: ['null', 'integer'] } },
      },
      {},
      { a: null },
    ],
    ['JSON', { properties: { a: { $ref: '#' } } }, { a: {} }, { a: {} }],
    [
      'PROTOBUF',
      'syntax = "proto3"; message M { enum E { A = 0; } E e = 1; oneof o { int32 a_b = 2; string c = 3; } }',
      { aB: 0 },
      { e: 'A', a_b: 0, c: null },
    ],
  ] as const) {
    const topic = crypto.randomUUID();
    const bytes = await new RegistrySerde(new RegistryClient({ url }), {
      schemaType,
      schema,
      json: true,
    }).serialize(written, { topic, part: 'value' });
    assert.deepEqual((await conversions[schemaType].decode(bytes, topic)).value, expected);
  }
});

test('a decimal with a negative scale keeps its value', async () => {
  const schema = schemas.struct({ sum: schemas.decimal(-2) });
  for (const [topic, conversion] of Object.entries(conversions)) {
    const bytes = await conversion.encode({ sum: new Decimal(123n, -2) }, schema, `round-${topic}`);
    const read = await conversion.decode(bytes as Buffer, `round-${topic}`);
    assert.equal(String(Object(read.value).sum), '12300', topic);
  }
});

test('a schema that the registry refuses comes with the way out', async () => {
  await conversions.AVRO.encode('a', schemas.string, 'changed');
  await assert.rejects(
    async () => conversions.AVRO.encode(true, schemas.boolean, 'changed'),
    /set the compatibility of the subject to NONE/,
  );
});

test('a refusal names its subject, and stays short however many fields differ', async () => {
  const names = [...'abcdefghijklmnop'];
  const each = <Value>(one: Value) => Object.fromEntries(names.map((name) => [name, one]));
  await conversions.AVRO.encode(each('a'), schemas.struct(each(schemas.string), 'Wide'), 'wide');
  const changed = schemas.struct(each(schemas.boolean), 'Wide');
  await assert.rejects(
    async () => conversions.AVRO.encode(each(true), changed, 'wide'),
    (error) => {
      assert.ok(error instanceof SchemaRefusedError);
      assert.match(error.reason, /^the registry refuses .* subject wide-value \(.{241}\)$/);
      return true;
    },
  );
});

test('the latest version is refused if it would change a number, or lose a field', async () => {
  const time = (name: string) => ({ ...schemas.int64, name: `io.debezium.time.${name}` });
  const fields = { price: schemas.decimal(2), at: time('Timestamp') };
  const row = { price: Decimal.parse('3.50'), at: 1n, note: 'new' };
  for (const [index, type] of (['AVRO', 'JSON'] as const).entries()) {
    const topic = `latest-${type}`;
    await conversions[type].encode(row, schemas.struct(fields), topic);
    const encode = async (changes: object, more = {}) => {
      const { create, settings } = registryConverters[index]!;
      const properties = { 'schema.registry.url': url, 'use.latest.version': 'true', ...more };
      const latest = await create(parseConfig(settings, properties), 'value');
      return latest.encode(row, schemas.struct({ ...fields, ...changes }), topic);
    };
    const same = await encode({});
    await assert.rejects(encode({ price: schemas.decimal(3) }), /price is in .* scale 3, but .* 2/);
    await assert.rejects(
      encode({ at: time('MicroTimestamp') }),
      /at is in microseconds, but in milli/,
    );
    // A JSON schema refuses an undeclared field by itself.
    if (type === 'JSON') continue;
    await assert.rejects(encode({ note: schemas.string }), /lacks the field note/);
    const lenient = await encode(
      { note: schemas.string },
      { 'latest.compatibility.strict': 'false' },
    );
    assert.deepEqual(lenient, same);
  }
});

test('a URL that is empty or has no scheme is refused with the settings', () => {
  for (const { settings } of registryConverters)
    for (const text of ['', 'localhost:8081'])
      assert.throws(() => parseConfig(settings, { 'schema.registry.url': text }), /http:\/\//);
});
