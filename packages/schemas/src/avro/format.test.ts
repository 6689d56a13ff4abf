import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { parseJson } from '../model/json-text.ts';
import { avro } from './format.ts';

const parse = (schema: unknown) => avro.parse(JSON.stringify(schema), { isNew: true });
const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields });
const hex = (text: string) => Buffer.from(text, 'hex');

test('the canonical text has the order of Java, and keeps all digits', () => {
  const schema = avro.parse(
    '\uFEFF// note\r\n{"z":1.0,"a":0,"fields":[{"default":9223372036854775807,' +
      '"type":{"type":"long"},"name":"n"}],"name":"shop.A","type":"record"}',
  );
  const start =
    '{"type":"record","name":"A","namespace":"shop",' +
    '"fields":[{"name":"n","type":"long","default":9223372036854775807}]';
  assert.equal(schema.text, `${start},"z":1.0,"a":0}`);
  assert.equal(schema.normalizedText(), `${start},"a":0,"z":1.0}`);
  assert.deepEqual(schema.codec().decode(schema.codec().encode({})), { n: 2n ** 63n - 1n });
});

test('referenced types stay names until they are resolved', () => {
  const [a, b] = [record('A'), record('B', { name: 'a', type: 'A' })];
  const references = new Map([a, b].map((each) => [each.name, JSON.stringify(each)]));
  const schema = avro.parse('["A", "B"]', { references });
  assert.equal(schema.text, '["A","B"]');
  assert.deepEqual(JSON.parse(schema.formatted('resolved')), [a, b]);
  assert.deepEqual(schema.recordNames(), ['A', 'B']);
  assert.deepEqual(schema.codec().encode({ B: { a: {} } }), hex('02'));
  assert.throws(() => schema.codec().encode({ a: {} }), /expected { "A": … } or { "B": … }/);
});

test('only new schemas need a valid namespace', () => {
  assert.throws(() => parse(record('my-db.A')), /my-db/);
  assert.equal(avro.parse(JSON.stringify(record('my-db.A'))).name, 'my-db.A');
});

test('every long is exact, as bytes and as JSON', async () => {
  const codec = parse('long').codec();
  assert.deepEqual(codec.encode(-(2n ** 63n)), hex('ffffffffffffffffff01'));
  await fc.assert(
    fc.property(fc.bigInt(), fc.integer({ min: 1, max: 64 }), (random, bits) => {
      const long = BigInt.asIntN(bits, random);
      const value = codec.decode(codec.encode(long));
      assert.equal(JSON.stringify(codec.toJson(value)), `${long}`);
      assert.deepEqual(codec.encode(codec.fromJson(parseJson(`${long}`))), codec.encode(long));
    }),
    { seed: 1, numRuns: 1000 },
  );
  assert.throws(() => codec.encode(2 ** 60), /safe integer/);
});

test('logical types have values of their own', () => {
  const decimal = { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 };
  for (const [type, value, bytes] of [
    [decimal, '1.28', '040080'],
    [decimal, '-1.28', '0280'],
    [{ ...decimal, type: 'fixed', name: 'F', size: 3 }, '-0.01', 'ffffff'],
    [{ type: 'int', logicalType: 'date' }, new Date('1969-12-31'), '01'],
    [{ type: 'long', logicalType: 'timestamp-millis' }, new Date(64), '8001'],
    [
      { type: 'fixed', name: 'U', size: 16, logicalType: 'uuid' },
      'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa',
      'aa'.repeat(16),
    ],
  ] as const) {
    const codec = parse(['null', type]).codec();
    assert.deepEqual(codec.encode(value), hex(`02${bytes}`));
    assert.deepEqual(codec.decode(hex(`02${bytes}`)), value);
    for (const style of ['plain', 'standard'] as const)
      assert.deepEqual(codec.fromJson(codec.toJson(value, style), style), value);
  }
  for (const value of ['1.234', '100'])
    assert.throws(() => parse(decimal).codec().encode(value), /does not fit/);
  assert.throws(
    () => parse({ type: 'int', logicalType: 'date' }).codec().fromJson('2026-02-30'),
    /a date such as/,
  );
});

test('a reader skips, renames, promotes and fills in fields', () => {
  const writer = parse(record('A', { name: 'gone', type: 'string' }, { name: 'old', type: 'int' }));
  const reader = parse(
    record(
      'A',
      { name: 'added', type: ['null', 'string'], default: 'x' },
      { name: 'now', aliases: ['old'], type: ['null', 'double'] },
    ),
  );
  const bytes = writer.codec().encode({ gone: 'ü'.repeat(50_000), old: 7 });
  assert.deepEqual(reader.codec({ writer }).decode(bytes), { added: 'x', now: 7 });
});

test('errors name the place, and __proto__ is an ordinary key', () => {
  const codec = parse({ type: 'map', values: { type: 'array', items: 'int' } }).codec();
  assert.throws(() => codec.encode({ a: [1, 1.5] }), {
    message: 'a[1]: expected an int, found 1.5',
  });
  const value = JSON.parse('{"__proto__":[1]}');
  assert.deepEqual(codec.decode(codec.encode(value)), value);
});

test('no payload or schema causes unbounded work', () => {
  assert.match(
    parse({ type: 'array', items: 'null' }).checkPayload(hex('feffffff0f'))!,
    /too many/,
  );
  assert.match(parse('string').checkPayload(hex('feffffff0f'))!, /ends too early/);
  assert.match(parse('string').checkPayload(hex('02ff'))!, /UTF-8/);
  assert.match(parse(record('A', { name: 'a', type: 'A' })).checkPayload(hex(''))!, /nested/);
  let doubling = record('R0');
  for (let level = 1; level < 60; level++)
    doubling = record(
      `R${level}`,
      { name: 'a', type: doubling },
      { name: 'b', type: doubling.name },
    );
  assert.match(parse(doubling).checkPayload(hex(''))!, /too many/);
});
