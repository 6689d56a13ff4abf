import assert from 'node:assert/strict';
import test from 'node:test';
import { BatchBuilder, Compression, sealBatch } from '@odradek/wire/records';
import { compareBatches } from './last-batch.ts';

const LAST_OFFSET_DELTA_AT = 23;

/** A batch of the offsets 0 to 2, of which compaction may have left only the first ones. */
function batchOf(values: readonly string[]): Buffer {
  const builder = new BatchBuilder({ compression: Compression.lz4 });
  for (const value of values) {
    builder.append({ timestamp: 1000, key: Buffer.from('k'), value: Buffer.from(value) });
  }
  const batch = Buffer.from(builder.build());
  batch.writeInt32BE(2, LAST_OFFSET_DELTA_AT);
  sealBatch(batch, 0);
  return batch;
}

test('a batch is recognised after compaction has removed some of its records', () => {
  const own = batchOf(['a', 'b', 'c']);
  const results = [
    ['a', 'b'],
    ['a', 'x'],
    ['a', 'b', 'x'],
  ].map((values) => compareBatches(own, batchOf(values), { cleanupCompact: true }));
  assert.deepEqual(results, ['same', 'compacted', 'different']);
  assert.equal(compareBatches(own, batchOf(['a', 'b']), { cleanupCompact: false }), 'different');
});
