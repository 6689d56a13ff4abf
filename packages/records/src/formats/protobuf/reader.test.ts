import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ParsedSchema } from '@odradek/schemas';
import * as fc from 'fast-check';
import protobuf from 'protobufjs';
import { typeText } from '../../model/types.ts';
import { withOtherNames } from '../hints.ts';
import { type Sample, valueShape } from '../shape.ts';
import {
  assertProjections,
  assertSurvives,
  damaged,
  decode,
  plain,
  read,
  schemaOf,
  shapeOf,
  struct,
} from '../testing/decoding.ts';

const signed = (bits: bigint) => fc.bigInt(-(2n ** (bits - 1n)), 2n ** (bits - 1n) - 1n);
const unsigned = (bits: bigint) => fc.bigInt(0n, 2n ** bits - 1n);
const text = fc.string({ unit: 'binary' });
const scalars = {
  double: fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0),
  float: fc.integer({ min: -9999, max: 9999 }).map((value) => value / 8),
  int32: signed(32n).map(Number),
  sint32: signed(32n).map(Number),
  sfixed32: signed(32n).map(Number),
  uint32: unsigned(32n).map(Number),
  fixed32: unsigned(32n).map(Number),
  int64: signed(64n).map(String),
  sint64: signed(64n).map(String),
  sfixed64: signed(64n).map(String),
  uint64: unsigned(64n).map(String),
  fixed64: unsigned(64n).map(String),
  bool: fc.boolean(),
  string: text,
  bytes: fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('base64')),
};
const source = `syntax = "proto3";
  message All {
    ${Object.keys(scalars)
      .map((type, n) => `${type} one${type} = ${n + 1}; repeated ${type} many${type} = ${n + 101};`)
      .join('\n')}
    optional int32 maybe = 20;
    State state = 21;
    Line line = 22;
    repeated Line lines = 23;
    map<int32, string> labels = 24;
    oneof payment { string card = 25; int32 cash = 500000000; }
  }
  message Line { string sku = 1; repeated int32 sizes = 2 [packed = false]; }
  enum State { NEW = 0; DONE = 1; }`;
const line = fc.record({ sku: text, sizes: fc.array(fc.integer()) }, { requiredKeys: [] });
const fields = fc.record<Record<string, unknown>>(
  {
    ...Object.fromEntries(
      Object.entries(scalars).flatMap(([type, values]: [string, fc.Arbitrary<unknown>]) => [
        [`one${type}`, values],
        [`many${type}`, fc.array(values, { maxLength: 3 })],
      ]),
    ),
    maybe: fc.constantFrom(0, -1),
    state: fc.constantFrom('NEW', 'DONE'),
    line,
    lines: fc.array(line, { maxLength: 3 }),
  },
  { requiredKeys: [] },
);
const payments = fc.constantFrom<object>({}, { card: '' }, { card: 'visa' }, { cash: 0 });
const All = protobuf.parse(source).root.lookupType('All');
const encode = (value: object): Buffer => Buffer.from(All.encode(All.fromObject(value)).finish());
const halves = fc.tuple(fields, payments).map(([some, payment]) => encode({ ...some, ...payment }));
/** Two messages in a row are one, in which fields repeat. */
const messages = fc
  .tuple(halves, fc.dictionary(fc.integer().map(String), text), fc.option(halves, { freq: 2 }))
  .map(([first, labels, second]) =>
    Buffer.concat([Buffer.of(0), first, encode({ labels }), second ?? Buffer.of()]),
  );
const writer = await schemaOf('PROTOBUF', source);

test('what protobufjs writes has the values that Protobuf-ES reads', async () => {
  const samples = (await fc.sample(messages, { numRuns: 300 })).map((payload) => ({
    writer,
    payload,
  }));
  const shape = shapeOf(writer);
  const json = await read({ type: { kind: 'json' } }, samples);
  assert.deepEqual(
    await read(shape, samples, 'v'),
    await read(shape, plain(...json.map(String)), 'v'),
  );
  assertProjections(shape, samples);
  const lists = await read(
    { type: struct({ manyint32: { kind: 'json' } }) },
    samples,
    'v.manyint32',
  );
  assert.deepEqual(
    lists,
    json.map((each) => JSON.stringify(JSON.parse(String(each)).manyint32)),
  );
});

test('a damaged record is good only if the registry takes it too', async () => {
  const payloads = await fc.sample(
    damaged(fc.constantFrom(...(await fc.sample(messages, { numRuns: 50 })))),
    { numRuns: 1500 },
  );
  const samples = payloads.map((payload) => ({ writer, payload }));
  await assertSurvives(shapeOf(writer), samples);
  const { misfits } = decode(shapeOf(writer), samples);
  for (const [index, payload] of payloads.entries())
    if (misfits[index] === undefined) assert.equal(writer.checkPayload(payload), undefined);
});

function fromJson(schema: ParsedSchema, json: unknown, message?: string): Sample {
  const codec = schema.codec({ message });
  return { writer: schema, payload: codec.encode(codec.fromJson(json), codec.messageIndexes) };
}

const imports = ['timestamp', 'duration', 'wrappers', 'struct', 'any']
  .map((name) => `google/protobuf/${name}`)
  .concat('google/type/date', 'google/type/timeofday', 'confluent/type/decimal')
  .map((path) => `import "${path}.proto";`)
  .join('');
const scale =
  '[(confluent.field_meta) = { params: [{ key: "precision", value: "6" }, { key: "scale", value: "2" }] }]';

// biome-ignore format: a table
const known: [field: string, json: unknown, type: string, printed: string | null][] = [
  ['google.protobuf.Timestamp f = 1', '0001-01-01T00:00:00.000001Z', 'TIMESTAMPTZ', '0001-01-01 00:00:00.000001+00'],
  ['google.protobuf.Timestamp f = 1', '2026-01-01T00:00:00.000000001Z', 'TIMESTAMPTZ_NS', '2026-01-01 00:00:00.000000001+00'],
  ['google.protobuf.Timestamp f = 1', undefined, 'TIMESTAMPTZ', null],
  ['google.protobuf.Duration f = 1', '-1.5s', 'INTERVAL', '-00:00:01.5'],
  ['google.protobuf.Duration f = 1', '0.000000001s', 'VARCHAR', 'PT0.000000001S'],
  ['google.protobuf.Int64Value f = 1', '0', 'BIGINT', '0'],
  ['google.protobuf.StringValue f = 1', 'a', 'VARCHAR', 'a'],
  ['google.protobuf.BoolValue f = 1', undefined, 'BOOLEAN', null],
  ['google.protobuf.Struct f = 1', { a: [1, null] }, 'JSON', '{"a":[1,null]}'],
  ['google.protobuf.Any f = 1', { '@type': 'type.googleapis.com/M' }, 'JSON', '{"@type":"type.googleapis.com/M"}'],
  ['google.protobuf.Any f = 1', { '@type': 'x/Unknown', value: 'CAE=' }, 'JSON', '{"value":"CAE=","@type":"type.googleapis.com/Unknown"}'],
  ['google.type.Date f = 1', { year: 2024, month: 2, day: 29 }, 'DATE', '2024-02-29'],
  ['google.type.TimeOfDay f = 1', { hours: 23, nanos: 1000 }, 'TIME', '23:00:00.000001'],
  [`confluent.type.Decimal f = 1 ${scale}`, { value: '/4U=', scale: 1 }, 'DECIMAL(6,2)', '-12.30'],
  ['confluent.type.Decimal f = 1', { value: 'AQ==', scale: -2 }, 'DECIMAL(38,9)', '100.000000000'],
  ['M f = 1', { f: {} }, 'JSON', '{"f":{}}'],
  ['map<bool, google.protobuf.Int32Value> f = 1', { false: 0 }, 'MAP(BOOLEAN, INTEGER)', '{false=0}'],
  ['enum E { A = 0; } E f = 1', 7, 'VARCHAR', '7'],
];

test('well-known messages are single values', async () => {
  for (const [field, f, type, printed] of known) {
    const schema = await schemaOf(
      'PROTOBUF',
      `syntax = "proto3"; ${imports} message M { ${field}; }`,
    );
    const samples = [fromJson(schema, f === undefined ? {} : { f })];
    const shape = valueShape({ versions: [schema], samples });
    assert.equal(typeText(shape.type), `STRUCT("f" ${type})`);
    assert.deepEqual(await read(shape, samples, 'v.f::VARCHAR'), [printed]);
  }
});

test('proto2 has groups, required fields, and null for what is not set', async () => {
  const schema = await schemaOf(
    'PROTOBUF',
    'message M { required int32 id = 1; optional int32 n = 2; optional group G = 3 { optional int32 a = 1; optional int32 b = 2; } }',
  );
  const sample = (hex: string) => [{ writer: schema, payload: Buffer.from(hex, 'hex') }];
  assert.deepEqual(await read(shapeOf(schema), sample('001b08051c08011b10061c')), [
    "{'id': 1, 'n': NULL, 'g': {'a': 5, 'b': 6}}",
  ]);
  assert.match(decode(shapeOf(schema), sample('00')).misfits[0]!.message, /^id: .*required/);
});

test('a field keeps its column when it is renamed, and old records get its default', async () => {
  const first = await schemaOf('PROTOBUF', 'syntax = "proto3"; message M { string town = 1; }');
  const second = await schemaOf(
    'PROTOBUF',
    'syntax = "proto3"; message M { string city = 1; int32 n = 2; repeated int32 all = 3; }',
  );
  const samples = [fromJson(first, { town: 'Prague' }), fromJson(second, { city: 'Brno', n: 1 })];
  assert.deepEqual(await read(shapeOf(first, second), samples), [
    "{'city': Prague, 'n': 0, 'all': []}",
    "{'city': Brno, 'n': 1, 'all': []}",
  ]);
});

test('a field is known by its number, whatever happens to its name and its type', async () => {
  const types = ['int32', 'int64', 'uint32', 'uint64'];
  for (const [from, to] of types.flatMap((from) => types.map((to) => [from, to]))) {
    const first = await schemaOf('PROTOBUF', `syntax = "proto3"; message M { ${from} a = 1; }`);
    const second = await schemaOf('PROTOBUF', `syntax = "proto3"; message M { ${to} b = 1; }`);
    const samples = [fromJson(first, { a: 60 }), fromJson(second, { b: 80 })];
    assert.deepEqual(await read(shapeOf(first, second), samples), ["{'b': 60}", "{'b': 80}"]);
  }
});

test('the columns are those of the messages that records have', async () => {
  const schema = await schemaOf(
    'PROTOBUF',
    `syntax = "proto3"; package p; message Unused { int32 x = 1; }
     message Paid { int32 id = 1; int32 total = 2; message Undone { int32 id = 1; string why = 2; } }`,
  );
  const samples = [fromJson(schema, { id: 1 }, 'Paid'), fromJson(schema, { id: 2 }, 'Paid.Undone')];
  const shape = valueShape({ versions: [schema], samples });
  assert.deepEqual(await read(shape, samples), [
    "{'id': 1, 'total': 0, 'why': NULL}",
    "{'id': 2, 'total': NULL, 'why': ''}",
  ]);
  const [misfit] = decode(shape, [{ writer: schema, payload: Buffer.of(2, 10) }]).misfits;
  assert.match(misfit!.reason, /a message that its schema does not have/);
});

test('a field has all of its names, for declared columns and for masks', async () => {
  const schema = await schemaOf('PROTOBUF', 'syntax = "proto3"; message M { int32 card_no = 1; }');
  const { hints } = shapeOf(schema);
  for (const name of ['card_no', 'CARD_NO', 'cardNo', 'cardno']) {
    const type = struct({ [name]: { kind: 'integer' } });
    const samples = [fromJson(schema, { card_no: 7 }), ...plain('{"cardNo":8}')];
    assert.deepEqual(await read({ type, hints }, samples, `v.${name}`), [7, 8]);
  }
  assert.deepEqual(withOtherNames(['cardno', 'pin'], hints), ['cardno', 'pin', 'card_no']);
});
