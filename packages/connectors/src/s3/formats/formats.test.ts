import assert from 'node:assert/strict';
import test from 'node:test';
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
