import assert from 'node:assert/strict';
import test from 'node:test';
import { DataError, Decimal, schemas } from '@odradek/connect';
import { parquetMetadata } from 'hyparquet';
import { avroReader } from '../../registry/avro-reader.ts';
import { order } from '../../testing/examples.ts';
import { formats } from './all.ts';

const { value, valueSchema } = order;
const withoutSchema = { ...value, time: 3_600_001, stock: { a: 1 }, sizes: { 1: 'S' } };

for (const [name, compression, expected] of [
  ['avro', 'deflate', value],
  ['parquet', 'zstd', withoutSchema],
] as const) {
  test(`${name} gives back every digit, and a wrong value spoils nothing`, async () => {
    const format = await formats[name]();
    const writer = format.create(valueSchema, compression);
    assert.throws(() => writer.add({ ...value, paid: 'no' }), /paid/);
    for (let count = 0; count < 1001; count++) writer.add(value);
    const bytes = await writer.finish();
    const read = async (some: Buffer) => Array.fromAsync((await format.read(some)).values);
    assert.deepEqual((await read(bytes)).slice(999), [expected, expected]);
    await assert.rejects(read(bytes.subarray(0, -20)));
  });
}

test('parquet marks integers that count dates and timestamps, and gives them back as integers', async () => {
  const format = await formats.parquet();
  const ofEvents = (name: string) => ({ name: `io.debezium.time.${name}` });
  const schema = schemas.struct({
    instant: avroReader('{"type": "long", "logicalType": "timestamp-micros"}').schema,
    local: { ...schemas.int64, ...ofEvents('MicroTimestamp') },
    day: { ...schemas.int32, ...ofEvents('Date') },
    clock: { ...schemas.int64, ...ofEvents('MicroTime') },
  });
  const row = { instant: 1_772_357_400_123_456, local: -1, day: 20_513, clock: 1 };
  for (const [times, marks] of [
    ['LOGICAL', ['TIMESTAMP_MICROS true', 'TIMESTAMP_MICROS false', 'DATE', '']],
    ['INTEGER', ['', '', '', '']],
  ] as const) {
    const writer = format.create(schema, 'none', 'NUMERIC', times);
    writer.add(row);
    const bytes = await writer.finish();
    const found = parquetMetadata(new Uint8Array(bytes).buffer).schema.map((each) =>
      [each.converted_type, Object(each.logical_type).isAdjustedToUTC].join(' ').trim(),
    );
    assert.deepEqual(found.slice(1), marks);
    assert.deepEqual(await Array.fromAsync((await format.read(bytes)).values), [row]);
  }
});

test('parquet refuses the value that its column cannot hold', async () => {
  const format = await formats.parquet();
  for (const [schema, wrong] of [
    [schemas.int8, 300],
    [schemas.int32, 3e9],
    [schemas.int64, 2n ** 63n],
    [schemas.float32, 1e300],
    [schemas.time, new Date(2 ** 31)],
    [schemas.decimal(30), Decimal.parse('999999999.5')],
    [schemas.struct({}), {}],
  ] as const)
    assert.throws(
      () => format.create(schemas.struct({ a: schema }), 'none').add({ a: wrong }),
      DataError,
    );
});
