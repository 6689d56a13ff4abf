import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonText, parseJson } from './metadata.ts';
import { parsePartitionTerms } from './partition-terms.ts';
import { transformOf } from './transforms.ts';

const int = (value: number) => Buffer.from(Int32Array.of(value).buffer);
const long = (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer);
const apply = (transform: string, type: string, bytes: Buffer) =>
  transformOf(transform, type)!(bytes, 0, bytes.length);

test('buckets have the hashes of the specification', () => {
  const cases = [
    ['int', int(34), 2017239379],
    ['long', long(34n), 2017239379],
    ['date', int(17_486), -653330422],
    ['timestamp', long(1_510_871_468_000_000n), -2047944441],
    ['string', Buffer.from('iceberg'), 1210000089],
    ['uuid', Buffer.from('f79c3e09677c4bbda4793f349cb785e7', 'hex'), 1488055340],
    ['binary', Buffer.of(0, 1, 2, 3), -188683207],
  ] as const;
  for (const [type, bytes, hash] of cases)
    assert.equal(apply('bucket[999999937]', type, bytes), (hash & 0x7fffffff) % 999999937, type);
});

test('times before 1970 and far from it are rounded down', () => {
  const units = (micros: bigint) =>
    ['year', 'month', 'day', 'hour'].map((unit) => apply(unit, 'timestamptz', long(micros)));
  assert.deepEqual(units(-1n), [-1, -1, -1, -1]);
  assert.deepEqual(units(0n), [0, 0, 0, 0]);
  for (const year of [1, 1599, 1900, 2026, 2400, 9999]) {
    const ms = new Date(0).setUTCFullYear(year, 2, 1);
    const month = 12 * (year - 1970) + 2;
    assert.deepEqual(units(1000n * BigInt(ms)), [year - 1970, month, ms / 864e5, ms / 36e5]);
    assert.deepEqual(units(1000n * BigInt(ms) - 1n).slice(1), [
      month - 1,
      ms / 864e5 - 1,
      ms / 36e5 - 1,
    ]);
  }
});

test('truncation counts characters, and rounds numbers down', () => {
  assert.equal(apply('truncate[2]', 'string', Buffer.from('é😀x')), 'é😀');
  assert.equal(apply('truncate[10]', 'int', int(-1)), -10);
  assert.equal(apply('truncate[10]', 'long', long(2n ** 62n)), 4611686018427387900n);
});

test("partition terms are read as Apache's sink and Spark write them", () => {
  assert.deepEqual(parsePartitionTerms('Days(at), a.b,bucket(id, 16), truncate(4, name),'), [
    { column: 'at', transform: 'day' },
    { column: 'a.b', transform: 'identity' },
    { column: 'id', transform: 'bucket[16]' },
    { column: 'name', transform: 'truncate[4]' },
  ]);
  for (const text of ['week(at)', 'bucket(id)', 'bucket(id, 0)', 'day(at', 'day(at), hour(at)'])
    assert.throws(() => parsePartitionTerms(text), RangeError, text);
});

test('ids of 63 bits keep their digits', () => {
  const text = '{"a":9223372036854775807,"b":7,"c":"1234567890123456789"}';
  assert.equal(jsonText(parseJson(text)), text);
});
