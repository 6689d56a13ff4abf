import assert from 'node:assert/strict';
import { isUtf8 } from 'node:buffer';
import { test } from 'node:test';
import { query, select } from '@odradek/sql/testing/in-duckdb';
import * as fc from 'fast-check';
import { type SqlType, typeText } from '../../model/types.ts';
import { valueShape } from '../shape.ts';
import {
  assertProjections,
  assertSurvives,
  damaged,
  decode,
  plain,
  read,
  struct,
} from '../testing/decoding.ts';

const bigint = { kind: 'bigint' } as const;
const varchar = { kind: 'varchar' } as const;
const text = fc.oneof(fc.string({ unit: 'binary' }), fc.string({ maxLength: 200, size: 'max' }));

const nullable = <Value>(values: fc.Arbitrary<Value>) => fc.option(values, { freq: 5 });
const orders = fc.record(
  {
    id: nullable(fc.maxSafeInteger()),
    note: nullable(text),
    price: nullable(fc.double({ noNaN: true, noDefaultInfinity: true })),
    paid: nullable(fc.boolean()),
    at: nullable(fc.date({ min: new Date(0), max: new Date('9999'), noInvalidDate: true })),
    lines: nullable(fc.array(nullable(fc.record({ sku: text, n: fc.array(fc.nat()) })))),
    labels: nullable(fc.dictionary(text, nullable(text))),
    unused: fc.jsonValue(),
  },
  { requiredKeys: [] },
);
const order = struct({
  id: bigint,
  note: varchar,
  price: { kind: 'double' },
  paid: { kind: 'boolean' },
  at: { kind: 'timestamptz' },
  lines: { kind: 'list', items: struct({ sku: varchar, n: { kind: 'list', items: bigint } }) },
  labels: { kind: 'map', keys: varchar, values: varchar },
});
const orderTexts = fc
  .tuple(orders, fc.constantFrom('', ' ', '\t\r'), fc.boolean())
  .map(([value, space, isReversed]) => {
    const entries = Object.entries(value);
    return JSON.stringify(
      Object.fromEntries(isReversed ? entries.reverse() : entries),
      null,
      space,
    );
  });

test("records have the values that DuckDB's own parser gives them", async () => {
  const texts = await fc.sample(orderTexts, { numRuns: 1000 });
  const expected = await query('SELECT unnest(from_json($1::JSON, $2))', [
    `[${texts.join()}]`,
    JSON.stringify([typeText(order)]),
  ]);
  assert.deepEqual(await read({ type: order }, plain(...texts), 'v'), expected.flat());
  assertProjections({ type: order }, plain(...texts));
});

test('a record is good exactly if JSON.parse takes it, whichever fields are used', async () => {
  const texts = fc.oneof(
    orderTexts,
    fc.dictionary(fc.string(), fc.jsonValue()).map((each) => JSON.stringify(each)),
  );
  const payloads = await fc.sample(damaged(texts.map((each) => Buffer.from(each))), {
    numRuns: 4000,
  });
  const { misfits } = decode({ type: struct({}) }, plain(...payloads));
  for (const [index, payload] of payloads.entries()) {
    let value: unknown;
    try {
      value = JSON.parse(payload.toString());
    } catch {}
    const isObject = typeof value === 'object' && !Array.isArray(value);
    assert.equal(misfits[index] === undefined, isObject, payload.toString());
  }
});

test('damaged records give a value or a misfit', async () => {
  const payloads = await fc.sample(damaged(orderTexts.map((each) => Buffer.from(each))), {
    numRuns: 2000,
  });
  await assertSurvives({ type: order }, plain(...payloads));
  const { builder, misfits } = decode({ type: { kind: 'json' } }, plain(...payloads));
  assert.ok(payloads.every((payload, index) => isUtf8(payload) || misfits[index]));
  assert.ok((await select(builder, 'json_valid(v)')).every((isValid) => isValid !== false));
});

test('any JSON fits the type that is inferred from it', async () => {
  const values = fc.dictionary(fc.constantFrom('a', 'A', 'b', '', '1', 'a_1'), fc.jsonValue());
  await fc.assert(
    fc.property(fc.array(values, { minLength: 1 }), (records) => {
      const samples = plain(...records.map((each) => JSON.stringify(each)));
      const shape = valueShape({ versions: [], samples });
      assert.ifError(decode(shape, samples).misfits.find(Boolean));
      if (shape.type.kind === 'struct') assertProjections(shape, samples);
    }),
  );
});

test('an exact name wins over another case, and the last of equal names wins', async () => {
  const type = struct({ id: { kind: 'list', items: varchar } });
  const samples = plain(
    '{"ID":["a"]}',
    '{"id":["a"],"ID":["b"]}',
    '{"ID":["b"],"id":["a"]}',
    '{"id":["a text that is long"],"\\u0069d" : ["a"]}',
  );
  assert.deepEqual(await read({ type }, samples, 'v.id'), [['a'], ['a'], ['a'], ['a']]);
});

test('objects with ever new keys are read correctly', async () => {
  const texts = Array.from({ length: 2000 }, (_, n) => `{"${'k'.repeat(200)}${n}":0,"id":${n}}`);
  const ids = await read({ type: struct({ id: bigint }) }, plain(...texts), 'v.id::INT');
  assert.deepEqual(ids, [...texts.keys()]);
});

test("Connect's envelope, a byte order mark and white space are removed", async () => {
  const samples = plain(
    '{"schema":{"type":"struct"},"payload":{"id":1}}',
    '{"schema":{"type":"struct"},"payload":{"id":2}}',
    ' { "payload" : {"id":3}, "schema" : null } ',
    '\uFEFF {"id":4}\r\n',
    '{"schema":"public","payload":{"id":0},"id":5}',
    '{"schema":{"type":"struct"},"payload":{"id":0},"id":6}',
    '{"schema":null,"payload":null}',
  );
  const ids = await read({ type: struct({ id: bigint }) }, samples, 'v.id::INT');
  assert.deepEqual(ids, [1, 2, 3, 4, 5, 6, null]);
});

test('a misfit names its field, and quotes the record only in `found`', () => {
  const cases: [string, string, RegExp][] = [
    ['{"lines":[{"n":[1,"secret"]}]}', 'lines[].n[]', /the text cannot be read as BIGINT/],
    ['{"ID":["secret"]}', 'id', /an array cannot be read as BIGINT/],
    ['{"note":"secret\\ud800"}', 'note', /surrogate/],
    ['{"id":1,secret}', '', /not valid JSON/],
    ['"secret"', '', /text cannot be read as STRUCT/],
  ];
  for (const [record, path, reason] of cases) {
    const misfit = decode({ type: order }, plain(record)).misfits[0]!;
    assert.equal(misfit.path, path);
    assert.match(misfit.reason, reason);
    assert.doesNotMatch(misfit.message, /secret/);
    assert.match(misfit.found!, /secret/);
  }
  const [twice, deep] = decode(
    { type: order },
    plain('{"labels":{"a":"1","a":"2"}}', `{"x":${'['.repeat(100_000)}`),
  ).misfits;
  assert.equal(twice?.message, 'labels: a map has the same key twice');
  assert.match(deep!.reason, /nested more than 1000/);
});

test("a whole value may be text, bytes, or a number of Java's serializers", async () => {
  const hex = (digits: string): Buffer => Buffer.from(digits, 'hex');
  const cases: [SqlType, (string | Buffer)[], string[]][] = [
    [varchar, ['"a"', '', '{'], ['"a"', '', '{']],
    [{ kind: 'blob' }, [hex('ff'.repeat(13))], ['\\xFF'.repeat(13)]],
    [{ kind: 'integer' }, ['1234', hex('fffffffe'), hex('0000000000000007')], ['1234', '-2', '7']],
    [bigint, ['12345678', hex('7fffffffffffffff')], ['12345678', '9223372036854775807']],
    [
      { kind: 'double' },
      ['1.25', hex('3ff8000000000000'), hex('bfc00000')],
      ['1.25', '1.5', '-1.5'],
    ],
  ];
  for (const [type, payloads, expected] of cases)
    assert.deepEqual(await read({ type }, plain(...payloads)), expected);
});
