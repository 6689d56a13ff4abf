import assert from 'node:assert/strict';
import test from 'node:test';
import { Delivery } from './delivery.ts';
import { EachResult } from './each-result.ts';
import { Refusal } from './refusal.ts';

test('results come in the order of the records, whichever batch is answered first', async () => {
  const [written, refused] = [new Delivery('a', 0), new Delivery('a', 1)];
  const [early, invalid] = [new Error('too large'), new Error('invalid')];
  const results = new EachResult();
  results.add(written, 1, 100);
  results.addLater(Promise.reject(early));
  results.add(refused, 0, 200);
  results.add(written, 2, 300);
  const all = results.all();
  const piece = { firstIndex: 0, appendTimeMs: -1, logStartOffset: 0 };
  refused.settle({ ...piece, recordCount: 1, baseOffset: -1, refusal: new Refusal(invalid) });
  written.settle({ ...piece, recordCount: 3, baseOffset: 10, refusal: undefined });
  const at = { topic: 'a', partition: 0 };
  assert.deepEqual(await all, [
    { ...at, offset: 11, timestamp: 100 },
    early,
    invalid,
    { ...at, offset: 12, timestamp: 300 },
  ]);
});
