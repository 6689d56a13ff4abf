/** An object that is cut off or damaged must not pass for one with fewer values. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import * as fc from 'fast-check';
import { order } from '../../testing/examples.ts';
import { formats } from './all.ts';

const { files }: { files: Record<string, string> } = JSON.parse(
  readFileSync(new URL('../../../../../vectors/schema-payloads.json', import.meta.url), 'utf8'),
).AVRO;

async function read(name: keyof typeof formats, bytes: Buffer): Promise<unknown[]> {
  return Array.fromAsync((await (await formats[name]()).read(bytes)).values);
}

for (const [codec, hex] of Object.entries(files)) {
  const bytes = Buffer.from(hex, 'hex');

  test(`a file of Apache Avro with the codec ${codec} is read, and cut only between blocks`, async () => {
    const values = (await read('avro', bytes)) as { note: unknown; price: unknown }[];
    assert.deepEqual(
      values.map(({ note, price }) => [note, String(price)]),
      [
        ['cívka 🧵', '-1234567.89'],
        [null, '1.28'],
      ],
    );
    const counts: number[] = [];
    for (let length = 0; length < bytes.length; length++)
      counts.push(
        await read('avro', bytes.subarray(0, length)).then(
          (some) => some.length,
          () => -1,
        ),
      );
    // After the header and after the first block, it is a complete file by the format's rules.
    assert.deepEqual(
      counts.filter((count) => count >= 0),
      [0, 1],
    );
  });
}

for (const [name, compression] of [
  ['avro', 'null'],
  ['avro', 'deflate'],
  ['json', 'gzip'],
] as const) {
  test(`a damaged object of ${name} (${compression}) is refused, or has all its values`, async () => {
    const writer = (await formats[name]()).create(order.valueSchema, compression);
    for (let count = 0; count < 3; count++) writer.add(order.value);
    const whole = await writer.finish();
    await fc.assert(
      fc.property(fc.noBias(fc.nat(whole.length - 1)), fc.nat(7), async (at, bit) => {
        const damaged = Buffer.from(whole.with(at, whole[at]! ^ (1 << bit)));
        assert.equal(
          await read(name, damaged).then(
            ({ length }) => length,
            () => 3,
          ),
          3,
        );
      }),
      { numRuns: 150 },
    );
  });
}

// Not with flipped bits: Parquet's library follows a damaged run length without a limit.
test('a Parquet file that is cut off anywhere is refused', async () => {
  const writer = (await formats.parquet()).create(order.valueSchema, 'zstd');
  writer.add(order.value);
  const whole = await writer.finish();
  for (let length = 0; length < whole.length; length++)
    await assert.rejects(read('parquet', whole.subarray(0, length)));
});
