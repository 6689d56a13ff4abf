import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { DuckDBInstance } from '@duckdb/node-api';
import * as fc from 'fast-check';
import { type Cell, quotedText, type SqlType, typeText } from '../../model/types.ts';
import { Writer } from '../bytes.ts';
import { parameterOf } from './parameters.ts';
import { cellWriterFor, type Format } from './results.ts';
import { postgresTypeOf, typeWithOid } from './types.ts';

const instance = await DuckDBInstance.create(':memory:', { threads: '1' });
const connection = await instance.connect();
after(() => instance.closeSync());

function written(cell: Cell, type: SqlType, format: Format): Buffer {
  const out = new Writer().begin('D');
  cellWriterFor(type, format)(out, cell);
  out.end();
  return out.take().subarray(9);
}

const decimal: SqlType = { kind: 'decimal', precision: 38, scale: 10 };
const texts: SqlType = { kind: 'list', items: { kind: 'varchar' } };

test('values are written as PostgreSQL writes them', () => {
  const cases: [SqlType, Cell, text: string, hex: string][] = [
    [decimal, '-12345.670', '-12345.670', '0003000140000003000109291a2c'],
    [decimal, '0.00001', '0.00001', '0001fffe0000000503e8'],
    [decimal, '0.00', '0.00', '0000000000000002'],
    [{ kind: 'float' }, Math.fround(0.1), '0.1', '3dcccccd'],
    [{ kind: 'date' }, '1999-12-31', '1999-12-31', 'ffffffff'],
    [{ kind: 'timestamp' }, '-infinity', '-infinity', '8000000000000000'],
    [
      { kind: 'timestamptz_ns' },
      '2000-01-01 05:30:00.000001999+05:30',
      '2000-01-01 05:30:00.000001+05:30',
      '0000000000000001',
    ],
    [
      { kind: 'interval' },
      [-13, 1, '-1'],
      '-1 years -1 mons +1 day -00:00:00.000001',
      'ffffffffffffffff00000001fffffff3',
    ],
    [texts, [], '{}', '000000000000000000000019'],
    [texts, [null, ''], '{NULL,""}', '0000000100000001000000190000000200000001ffffffff00000000'],
    [{ kind: 'list', items: texts }, [[]], '[[]]', '5b5b5d5d'],
  ];
  for (const [type, cell, text, hex] of cases) {
    assert.equal(String(written(cell, type, 'text')), text);
    assert.equal(written(cell, type, 'binary').toString('hex'), hex, text);
  }
});

type Sample = [type: SqlType, cell: Cell, expression: string];

const cast = (type: SqlType, text: string, cell: Cell = text): Sample => [
  type,
  cell,
  `${quotedText(text)}::${typeText(type)}`,
];
const padded = (min: number, max: number, length = 2) =>
  fc.integer({ min, max }).map((number) => String(number).padStart(length, '0'));
const time = fc
  .tuple(padded(0, 23), padded(0, 59), padded(0, 59), padded(0, 999_999, 6))
  .map(([hour, minute, second, micros]) => `${hour}:${minute}:${second}.${micros}`);
const dated = (kind: 'date' | 'timestamp' | 'timestamptz', rest: fc.Arbitrary<string>) =>
  fc
    .tuple(padded(1, 200_000, 4), padded(1, 12), padded(1, 28), rest, fc.boolean())
    .map(([year, month, day, after, isBc]) => {
      const date = `${year}-${month}-${day}`;
      return cast(
        { kind },
        `${date}${isBc ? ' (BC)' : ''}${after}`,
        `${date}${after}${isBc ? ' BC' : ''}`,
      );
    });
const scalar: fc.Arbitrary<Sample> = fc.oneof(
  fc.boolean().map((value) => cast({ kind: 'boolean' }, String(value), value)),
  fc.integer().map((value) => cast({ kind: 'integer' }, String(value), value)),
  fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map((value) => cast({ kind: 'bigint' }, String(value))),
  fc
    .tuple(fc.bigInt(-(10n ** 27n), 10n ** 27n), padded(0, 2e9, 10))
    .map(([whole, fraction]) => cast(decimal, `${whole}.${fraction}`)),
  fc
    .float()
    .map((value) =>
      cast({ kind: 'float' }, String(value), Number.isFinite(value) ? value : String(value)),
    ),
  fc
    .double()
    .map((value) =>
      cast({ kind: 'double' }, String(value), Number.isFinite(value) ? value : String(value)),
    ),
  fc
    .string({ unit: fc.constantFrom('NULL', ...' \n"\'\\{}[],ž') })
    .map((value) => cast({ kind: 'varchar' }, value)),
  fc.uint8Array().map((bytes): Sample => {
    const base64 = Buffer.from(bytes).toString('base64');
    return [{ kind: 'blob' }, base64, `from_base64('${base64}')`];
  }),
  fc.uuid().map((value) => cast({ kind: 'uuid' }, value)),
  time.map((value) => cast({ kind: 'time' }, value)),
  dated('date', fc.constant('')),
  dated(
    'timestamp',
    time.map((value) => ` ${value}`),
  ),
  dated(
    'timestamptz',
    fc
      .tuple(time, fc.constantFrom('+00', '-03:30', '+00:57:44'))
      .map((parts) => ` ${parts.join('')}`),
  ),
  fc
    .tuple(fc.integer(), fc.integer(), fc.bigInt(-(10n ** 14n), 10n ** 14n))
    .map(
      ([months, days, micros]): Sample => [
        { kind: 'interval' },
        [months, days, String(micros)],
        `to_months(${months}) + to_days(${days}) + to_microseconds(${micros})`,
      ],
    ),
);
const list = scalar.map(
  ([items, cell, expression]): Sample => [
    { kind: 'list', items },
    [cell, null],
    `[${expression}, NULL]`,
  ],
);

test('a value that comes back as a parameter is the same value to DuckDB', async () => {
  const format = fc.constantFrom('text', 'binary');
  const property = fc.property(
    fc.oneof(scalar, list),
    format,
    async ([type, cell, expression], format) => {
      const value = { bytes: written(cell, type, format), format };
      const parameter = parameterOf(value, postgresTypeOf(type));
      const result = await connection.runAndReadAll(
        `SELECT ${quotedText(parameter.text!)}::${typeText(parameter.type!)} = ${expression}`,
      );
      assert.deepEqual(result.getRows(), [[true]], parameter.text!);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

test('parameters are read as drivers write them, and are never rounded', () => {
  const read = (oid: number, text: string) =>
    parameterOf({ bytes: Buffer.from(text), format: 'text' }, typeWithOid(oid));
  assert.equal(read(1082, '2026-03-01 +01').text, '2026-03-01');
  assert.equal(read(1184, '2026-03-01 +01').text, '2026-03-01 00:00:00+01');
  assert.deepEqual(read(1700, '1.5E+3').type, { kind: 'decimal', precision: 4, scale: 0 });
  assert.deepEqual(read(1700, 'NaN').type, { kind: 'double' });
  assert.throws(() => read(1700, `0.${'1'.repeat(39)}`), /more than 38 digits/);
  assert.throws(() => read(1007, '{{1},{2}}'), /one dimension/);
});
