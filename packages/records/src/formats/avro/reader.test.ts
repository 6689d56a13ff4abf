import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ParsedSchema } from '@odradek/schemas';
import avsc from 'avsc';
import * as fc from 'fast-check';
import { type SqlType, typeText } from '../../model/types.ts';
import type { Sample } from '../shape.ts';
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

function record(name: string, fields: Record<string, unknown>, more: object[] = []): object {
  const simple = Object.entries(fields).map(([field, type]) => ({ name: field, type }));
  return { type: 'record', name, fields: [...simple, ...more] };
}

/** avsc writes the values; it knows no logical types, and no longs beyond 53 bits. */
async function written(schema: unknown, values: unknown[]): Promise<[ParsedSchema, Sample[]]> {
  const writer = await schemaOf('AVRO', schema);
  const type = avsc.Type.forSchema(schema as avsc.Schema);
  return [writer, values.map((value) => ({ writer, payload: type.toBuffer(value) }))];
}

const order = record('Order', {
  id: 'long',
  count: ['null', 'int'],
  note: ['string', 'null'],
  price: 'double',
  paid: 'boolean',
  state: { type: 'enum', name: 'State', symbols: ['NEW', 'A_VERY_LONG_SYMBOL'] },
  lines: { type: 'array', items: record('Line', { sku: 'string', next: ['null', 'Line'] }) },
  labels: { type: 'map', values: { type: 'array', items: 'int' } },
});
const text = fc.string({ unit: 'binary' });
const { line } = fc.letrec((tie) => ({
  line: fc.record({ sku: text, next: fc.option(tie('line'), { maxDepth: 3 }) }),
}));
const orders = fc.record({
  id: fc.oneof(fc.integer(), fc.integer({ min: -(2 ** 51), max: 2 ** 51 })),
  count: fc.option(fc.integer()),
  note: fc.option(text),
  price: fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0),
  paid: fc.boolean(),
  state: fc.constantFrom('NEW', 'A_VERY_LONG_SYMBOL'),
  lines: fc.array(line, { maxLength: 3 }),
  labels: fc.dictionary(fc.stringMatching(/^[a-z]{0,20}$/), fc.array(fc.integer())),
});

test('what avsc writes has the same values as its JSON', async () => {
  const values = await fc.sample(orders, { numRuns: 500 });
  const [writer, samples] = await written(order, values);
  const shape = shapeOf(writer);
  assert.equal(
    typeText(shape.type),
    'STRUCT("id" BIGINT, "count" INTEGER, "note" VARCHAR, "price" DOUBLE, "paid" BOOLEAN, "state" VARCHAR, "lines" STRUCT("sku" VARCHAR, "next" JSON)[], "labels" MAP(VARCHAR, INTEGER[]))',
  );
  const texts = values.map((value) => JSON.stringify(value));
  assert.deepEqual(await read(shape, samples, 'v'), await read(shape, plain(...texts), 'v'));
  assert.deepEqual(await read({ type: { kind: 'json' } }, samples), texts);
  assertProjections(shape, samples);
});

test('a damaged record is good only if the registry takes it too', async () => {
  const [writer, good] = await written(order, await fc.sample(orders, { numRuns: 100 }));
  const payloads = await fc.sample(
    damaged(fc.constantFrom(...good.map(({ payload }) => payload))),
    { numRuns: 2000 },
  );
  const samples = payloads.map((payload) => ({ writer, payload }));
  await assertSurvives(shapeOf(writer), samples);
  const whole = decode(shapeOf(writer), samples).misfits;
  const skipped = decode({ type: struct({}) }, samples).misfits;
  for (const [index, payload] of payloads.entries()) {
    const fault = writer.checkPayload(payload);
    if (fault === undefined) assert.equal(skipped[index], undefined);
    else assert.ok(whole[index] && (skipped[index] || fault.includes('UTF-8')), fault);
  }
});

test('all longs arrive exactly', async () => {
  const writer = await schemaOf('AVRO', 'long');
  const edges = [27n, 28n, 31n, 32n, 52n, 53n, 62n].flatMap((bits) =>
    [-1n, 0n, 1n].flatMap((step) => [2n ** bits + step, step - 2n ** bits]),
  );
  const values = [
    ...edges,
    ...(await fc.sample(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), { numRuns: 200 })),
  ];
  const samples = values.map((value) => ({ writer, payload: writer.codec().encode(value) }));
  assert.deepEqual(await read(shapeOf(writer), samples), values.map(String));
});

const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more });
const fixed = (size: number, name: string, more = {}) =>
  logical('fixed', name, { name: 'F', size, ...more });
const hex = (digits: string): Buffer => Buffer.from(digits, 'hex');
const wide = { precision: 38, scale: 2 };

// biome-ignore format: a table
const scalars: [schema: unknown, value: unknown, type: string, printed: string, json: string][] = [
  ['float', 0.1, 'FLOAT', '0.1', '0.1'],
  ['double', Number.NaN, 'DOUBLE', 'nan', '"NaN"'],
  ['bytes', hex('00ff'), 'BLOB', '\\x00\\xFF', '"AP8="'],
  [logical('int', 'date'), -1, 'DATE', '1969-12-31', '"1969-12-31"'],
  [logical('int', 'time-millis'), 1500, 'TIME', '00:00:01.5', '"00:00:01.500"'],
  [logical('long', 'time-micros'), 1, 'TIME', '00:00:00.000001', '"00:00:00.000001"'],
  [logical('long', 'timestamp-millis'), 253402300799999, 'TIMESTAMPTZ', '9999-12-31 23:59:59.999+00', '"9999-12-31T23:59:59.999Z"'],
  [logical('long', 'timestamp-micros'), -1, 'TIMESTAMPTZ', '1969-12-31 23:59:59.999999+00', '"1969-12-31T23:59:59.999999Z"'],
  [logical('long', 'timestamp-nanos'), 1, 'TIMESTAMPTZ_NS', '1970-01-01 00:00:00.000000001+00', '"1970-01-01T00:00:00.000000001Z"'],
  [logical('long', 'local-timestamp-millis'), 1, 'TIMESTAMP', '1970-01-01 00:00:00.001', '"1970-01-01T00:00:00.001"'],
  [logical('long', 'local-timestamp-micros'), 0, 'TIMESTAMP', '1970-01-01 00:00:00', '"1970-01-01T00:00:00"'],
  [logical('long', 'local-timestamp-nanos'), -1, 'TIMESTAMP_NS', '1969-12-31 23:59:59.999999999', '"1969-12-31T23:59:59.999999999"'],
  [logical('bytes', 'decimal', { precision: 4, scale: 3 }), hex('ff85'), 'DECIMAL(4,3)', '-0.123', '-0.123'],
  [fixed(16, 'decimal', wide), hex('b4c4b357a5793b85f675ddc000000001'), 'DECIMAL(38,2)', `-${'9'.repeat(36)}.99`, `-${'9'.repeat(36)}.99`],
  [logical('bytes', 'decimal', { precision: 50, scale: 1 }), hex('0f'), 'VARCHAR', '1.5', '1.5'],
  [logical('bytes', 'big-decimal'), hex('020f04'), 'VARCHAR', '0.15', '0.15'],
  [logical('string', 'uuid'), 'F0000000-0000-4000-8000-00000000000a', 'UUID', 'f0000000-0000-4000-8000-00000000000a', '"F0000000-0000-4000-8000-00000000000a"'],
  [fixed(16, 'uuid'), hex('000102030405060708090a0b0c0d0e0f'), 'UUID', '00010203-0405-0607-0809-0a0b0c0d0e0f', '"00010203-0405-0607-0809-0a0b0c0d0e0f"'],
  [fixed(12, 'duration'), hex('0100000002000000dc050000'), 'INTERVAL', '1 month 2 days 00:00:01.5', '"P1M2DT1.500S"'],
  [['null', 'int', 'string'], 'a', 'VARCHAR', 'a', '"a"'],
  [['int', 'long'], { int: 1 }, 'BIGINT', '1', '1'],
  [[record('a.Card', { n: 'int' }), record('a.Cash', { n: 'int' })], { 'a.Cash': { n: 1 } }, 'STRUCT("Card" STRUCT("n" INTEGER), "Cash" STRUCT("n" INTEGER))', "{'Card': NULL, 'Cash': {'n': 1}}", '{"Cash":{"n":1}}'],
];

test('each type has its column, and a JSON form from which that column can be read', async () => {
  for (const [schema, value, type, printed, json] of scalars) {
    const [writer, samples] = await written(record('R', { f: schema }), [{ f: value }]);
    const shape = shapeOf(writer);
    assert.equal(typeText(shape.type), `STRUCT("f" ${type})`);
    assert.deepEqual(await read(shape, samples, 'v.f::VARCHAR'), [printed]);
    assert.deepEqual(await read({ type: struct({ f: { kind: 'json' } }) }, samples, 'v.f'), [json]);
    assert.deepEqual(await read(shape, plain(`{"f":${json}}`), 'v.f::VARCHAR'), [printed]);
  }
});

test('declared columns get a value exactly, or not at all', async () => {
  const decimal = logical('bytes', 'decimal', { precision: 9, scale: 2 });
  const cases: [schema: unknown, value: unknown, SqlType, string | RegExp][] = [
    ['long', 1000, { kind: 'timestamptz' }, '1970-01-01 00:00:01+00'],
    ['long', 2 ** 31, { kind: 'integer' }, /out of the range/],
    ['int', 2 ** 24 + 1, { kind: 'float' }, /rounded/],
    ['double', 0.1, { kind: 'float' }, /rounded/],
    ['double', 2 ** 62, { kind: 'bigint' }, '4611686018427387904'],
    ['double', 19.99, { kind: 'decimal', precision: 4, scale: 2 }, '19.99'],
    ['double', Number.NaN, { kind: 'bigint' }, /not finite/],
    [decimal, hex('64'), { kind: 'integer' }, '1'],
    [decimal, hex('65'), { kind: 'integer' }, /rounded/],
    [decimal, hex('65'), { kind: 'double' }, '1.01'],
    [logical('long', 'timestamp-nanos'), 1, { kind: 'timestamp' }, /rounded/],
    [logical('long', 'timestamp-micros'), 7, { kind: 'bigint' }, '7'],
    [logical('int', 'date'), 1, { kind: 'timestamp' }, '1970-01-02 00:00:00'],
    ['bytes', hex('ff'), { kind: 'varchar' }, /UTF-8/],
    [{ type: 'map', values: 'int' }, { a: 1 }, struct({ a: { kind: 'bigint' } }), "{'a': 1}"],
    [{ type: 'array', items: 'int' }, [1], { kind: 'bigint' }, /an array cannot/],
  ];
  for (const [schema, value, type, expected] of cases) {
    const [, samples] = await written(record('R', { f: schema }), [{ f: value }]);
    const shape = { type: struct({ f: type }) };
    if (typeof expected !== 'string')
      assert.match(decode(shape, samples).misfits[0]!.reason, expected);
    else assert.deepEqual(await read(shape, samples, 'v.f::VARCHAR'), [expected]);
  }
});

test('old records get new names, wider types and defaults', async () => {
  const [first, old] = await written(record('R', { id: 'int', town: 'string' }), [
    { id: 1, town: 'Prague' },
  ]);
  const [second, recent] = await written(
    record('R', { id: 'long' }, [
      { name: 'city', type: 'string', aliases: ['town'] },
      { name: 'day', type: logical('int', 'date'), default: 1 },
      { name: 'note', type: ['null', 'string'], default: null },
    ]),
    [{ id: 2, city: 'Brno', day: 2, note: 'x' }],
  );
  const shape = structuredClone(shapeOf(first, second));
  assert.deepEqual(await read(shape, [...old, ...recent]), [
    "{'id': 1, 'city': Prague, 'day': 1970-01-02, 'note': NULL}",
    "{'id': 2, 'city': Brno, 'day': 1970-01-03, 'note': x}",
  ]);
  assertProjections(shape, [...old, ...recent]);
  assert.deepEqual(await read(shapeOf(second, first), old, 'v.day'), [null]);
});

test('top-level bytes have no length', async () => {
  const writer = await schemaOf('AVRO', 'bytes');
  assert.deepEqual(await read(shapeOf(writer), [{ writer, payload: Buffer.from('ab') }]), ['ab']);
});

test('a few bytes or lines cannot cause endless work', async () => {
  let huge = record('T0', { n: 'null' });
  for (let n = 1; n < 40; n++) huge = record(`T${n}`, { a: huge, b: `T${n - 1}` });
  const cases: [unknown, string][] = [
    [{ type: 'array', items: 'null' }, 'feffffff0700'],
    [record('Loop', { next: ['null', 'Loop'] }), `${'02'.repeat(50_000)}00`],
    [huge, ''],
  ];
  for (const [schema, digits] of cases) {
    const writer = await schemaOf('AVRO', schema);
    for (const shape of [shapeOf(writer), { type: struct({}) }]) {
      const [misfit] = decode(shape, [{ writer, payload: hex(digits) }]).misfits;
      assert.match(misfit!.reason, /too many values|levels deep/);
    }
  }
});
