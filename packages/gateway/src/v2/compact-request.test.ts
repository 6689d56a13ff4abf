import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { readCompactRecords } from './compact-request.ts';
import { readProduceRequest } from './produce-request.ts';

test('what the quick reader takes, the general one reads as the same records', async () => {
  const json = fc.oneof(
    fc.jsonValue({ maxDepth: 3 }),
    fc.integer(),
    fc.constant([{ a: [1.5, {}] }]),
  );
  const record = fc.record({ key: json, value: json }, { requiredKeys: ['value'] });
  const noise = fc.constantFrom(...'{}[]",:\\/ 019.e-untfé\u0001', '', '"key":1,', '"value":1,');
  let takenCount = 0;
  await fc.assert(
    fc.property(
      fc.array(record, { maxLength: 2 }),
      fc.nat(),
      fc.nat(2),
      noise,
      (records, at, count, added) => {
        const text = JSON.stringify({ records });
        const damaged = [...text].toSpliced(at % (text.length + 1), count, added).join('');
        for (const body of [text, damaged]) {
          const quick = readCompactRecords(Buffer.from(body), 'a');
          if (quick === undefined) continue;
          takenCount++;
          // The space keeps it from the quick reader.
          assert.deepEqual(quick, readProduceRequest(Buffer.from(` ${body}`), 'a').records);
        }
      },
    ),
    { numRuns: 3000 },
  );
  assert.ok(takenCount > 1000, `${takenCount}`);
});

test('deep nesting is left to the general reader', () => {
  const bodyOf = (depth: number) =>
    Buffer.from(`{"records":[{"value":${'[{"a":'.repeat(depth)}1${'}]'.repeat(depth)}}]}`);
  assert.equal(readCompactRecords(bodyOf(14), 'a')?.length, 1);
  assert.equal(readCompactRecords(bodyOf(15), 'a'), undefined);
  assert.equal(readProduceRequest(bodyOf(15), 'a').records.length, 1);
});
