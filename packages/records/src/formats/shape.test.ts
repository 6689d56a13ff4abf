import assert from 'node:assert/strict';
import { test } from 'node:test';
import { typeText } from '../model/types.ts';
import { keyShape, type Shape, valueShape } from './shape.ts';
import { decode, plain, read, schemaOf, shapeOf } from './testing/decoding.ts';

const textOf = ({ type }: Shape): string => typeText(type).replaceAll('"', '');
const inferred = (...texts: (string | Buffer)[]): string =>
  textOf(valueShape({ versions: [], samples: plain(...texts) }));

test('a field of plain JSON gets the narrowest type for all of its values', () => {
  const cases: [string, ...string[]][] = [
    ['BIGINT', '1', 'null', '-9223372036854775808'],
    ['HUGEINT', '1', '9223372036854775808'],
    ['DOUBLE', '1', '1.0'],
    ['DATE', '"2026-01-01"'],
    ['TIMESTAMP', '"2026-01-01"', '"2026-01-01 10:00:00"'],
    ['TIMESTAMPTZ', '"2026-01-01T10:00:00.123456000+01:00"'],
    ['TIMESTAMPTZ_NS[]', '[]', '["2026-01-01T10:00:00Z", "2026-01-01T10:00:00.123456789Z"]'],
    ['VARCHAR', '"2026-01-01T10:00:00Z"', '"2026-01-01T10:00:00"'],
    ['VARCHAR', '"2026-01-01"', '"2026-02-30"'],
    ['VARCHAR', '"12:30"', '"1"'],
    ['VARCHAR', 'null'],
    ['JSON', '{}'],
    ['BIGINT', '6955', '"6955"', '"-1"'],
    ['DOUBLE', '1', '"19.90"'],
    ['VARCHAR', '"1"', '"2"'],
    ['VARCHAR', '7', '"007"'],
    ['VARCHAR', '1.5', '"0.12345678901234567890"'],
    ['VARCHAR', '1', '"1"', '"one"'],
    ['VARCHAR', '1', 'true'],
    ['JSON', '1', '"one"', '[1]'],
    ['VARCHAR[]', '[]'],
    ['STRUCT(a BOOLEAN, b VARCHAR)', '{}', '{"a":true}', '{"b":null}'],
    ['MAP(VARCHAR, BIGINT)', ...Array.from({ length: 201 }, (_, n) => `{"user${n}":${n}}`)],
    [`JSON${'[]'.repeat(11)}`, `${'['.repeat(900)}${']'.repeat(900)}`],
  ];
  for (const [type, ...values] of cases)
    assert.equal(inferred(...values.map((value) => `{"f":${value}}`)), `STRUCT(f ${type})`);
});

test('a few bad samples do not change the type', () => {
  const binary = Buffer.of(0xff, 0);
  assert.equal(inferred('{"a":1}', '{"a":2}', '{"a":3}', '{"a":', binary, '7'), 'STRUCT(a BIGINT)');
  assert.equal(inferred('{"schema":null,"payload":{"a":1}}', 'null', 'null'), 'STRUCT(a BIGINT)');
  assert.equal(inferred('started', '404', '{"a":1}'), 'VARCHAR');
  assert.equal(inferred('1', '2'), 'BIGINT');
  assert.equal(inferred(binary), 'BLOB');
  assert.equal(inferred(), 'VARCHAR');
});

test('names that DuckDB cannot tell apart get a suffix', async () => {
  const samples = plain('{"id":1,"ID":2,"id_1":3,"":4}', '{"ID":5}');
  assert.deepEqual(await read(valueShape({ versions: [], samples }), samples), [
    "{'id': 1, 'ID_2': 2, 'id_1': 3, '_': 4}",
    "{'id': NULL, 'ID_2': 5, 'id_1': NULL, '_': NULL}",
  ]);
});

test("keys without a schema are text, Java's integers, or bytes", () => {
  const keys = (...hex: string[]): string =>
    textOf(
      keyShape({ versions: [], samples: plain(...hex.map((each) => Buffer.from(each, 'hex'))) }),
    );
  assert.equal(keys('31323334', '7b7d'), 'VARCHAR');
  assert.equal(keys('00000001', '31323334'), 'INTEGER');
  assert.equal(keys('0000000000000001'), 'BIGINT');
  assert.equal(keys('00000001', '00'), 'BLOB');
});

test('a JSON schema gives its types, through references and alternatives', async () => {
  const writer = await schemaOf('JSON', {
    type: 'object',
    properties: {
      id: { type: 'string', format: 'uuid' },
      at: { type: ['string', 'null'], format: 'date-time' },
      day: { $ref: '#/definitions/day' },
      total: { oneOf: [{ type: 'null' }, { type: 'integer' }, { type: 'number' }] },
      state: { enum: ['new', null] },
      payment: {
        oneOf: [
          { properties: { card: { type: 'string' } } },
          { properties: { cash: { const: true } } },
        ],
      },
      stock: { type: 'object', additionalProperties: { type: 'integer' } },
      parts: { type: 'array', items: { $ref: '#' } },
      any: {},
    },
    definitions: { day: { type: 'string', format: 'date' } },
  });
  assert.equal(
    textOf(shapeOf(writer)),
    'STRUCT(id UUID, at TIMESTAMPTZ, day DATE, total DOUBLE, state VARCHAR, payment STRUCT(card VARCHAR, cash BOOLEAN), stock MAP(VARCHAR, BIGINT), parts JSON[], any JSON)',
  );
  const open = await schemaOf('JSON', { type: 'object' });
  const samples = [{ writer: open, payload: Buffer.from('{"a":1}') }];
  assert.equal(textOf(valueShape({ versions: [open], samples })), 'STRUCT(a BIGINT)');
});

test('versions are widened where they differ, and text or JSON where they conflict', async () => {
  const decimal = (precision: number, scale: number) => ({
    type: 'bytes',
    logicalType: 'decimal',
    precision,
    scale,
  });
  const cases: [unknown, unknown, string][] = [
    ['int', 'long', 'BIGINT'],
    ['long', 'float', 'DOUBLE'],
    ['string', 'bytes', 'BLOB'],
    [decimal(5, 2), decimal(5, 4), 'DECIMAL(7,4)'],
    ['int', decimal(5, 2), 'DECIMAL(12,2)'],
    ['boolean', 'string', 'VARCHAR'],
    ['long', 'string', 'VARCHAR'],
    ['double', decimal(5, 2), 'DOUBLE'],
    ['long', 'bytes', 'JSON'],
    [{ type: 'array', items: 'int' }, 'int', 'JSON'],
  ];
  for (const [first, second, type] of cases) {
    const versions = [await schemaOf('AVRO', first), await schemaOf('AVRO', second)];
    assert.equal(textOf(shapeOf(...versions)), type);
    assert.equal(textOf(shapeOf(...versions.reverse())), type);
  }
});

test('records without a schema add their fields to those of the subject', async () => {
  const fields = [{ name: 'a', type: 'int' }];
  const writer = await schemaOf('AVRO', { type: 'record', name: 'R', fields });
  const samples = [{ writer, payload: Buffer.of(2) }, ...plain('{"a":2,"b":true}')];
  const shape = valueShape({ versions: [writer], samples: [...samples, ...plain('oops')] });
  assert.deepEqual(await read(shape, samples), ["{'a': 1, 'b': NULL}", "{'a': 2, 'b': true}"]);
});

test('a record without a schema does not change the type of a field that has one', async () => {
  const fields = [
    { name: 'total', type: { type: 'bytes', logicalType: 'decimal', precision: 10, scale: 2 } },
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
  ];
  const writer = await schemaOf('AVRO', { type: 'record', name: 'R', fields });
  const samples = plain(
    '{"total":1.5}',
    '{"Total":1.555}',
    '{"total":{}}',
    '{"at":"2026-01-01T00:00:00.123456789Z"}',
  );
  const shape = valueShape({ versions: [writer], samples });
  assert.equal(textOf(shape), 'STRUCT(total DECIMAL(10,2), at TIMESTAMPTZ)');
  assert.deepEqual(decode(shape, samples).misfits.map(Boolean), [false, true, true, true]);
});

test('a number and its text are the same value', async () => {
  for (const other of ['1', '"x"']) {
    const samples = plain('{"a":6955}', '{"a":"6955"}', `{"a":${other}}`);
    const values = await read(valueShape({ versions: [], samples }), samples, 'v.a::VARCHAR');
    assert.deepEqual(values.slice(0, 2), ['6955', '6955']);
  }
});
