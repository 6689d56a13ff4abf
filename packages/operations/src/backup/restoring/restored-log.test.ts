import assert from 'node:assert/strict';
import test from 'node:test';
import {
  BatchBuilder,
  batchBaseOffset,
  batchRecordCount,
  isBatchCrcValid,
  readRecords,
} from '@odradek/wire/records';
import { endOffsetOf } from '@odradek/wire/stored-batches';
import * as fc from 'fast-check';
import type { Archive } from '../archive.ts';
import type { Chunk } from '../manifest.ts';
import { restoredLog } from './restored-log.ts';

const gap = fc.constantFrom(0, 0, 1, 70, 5000);
const some = <Item>(item: fc.Arbitrary<Item>) => fc.array(item, { minLength: 1, maxLength: 3 });
const shapes = some(
  some(fc.record({ before: gap, records: some(fc.tuple(gap, fc.nat(9))), after: gap })),
);
const recordsOf = (batches: readonly Buffer[]) =>
  Array.from(readRecords(Buffer.concat(batches)), ({ offset, timestamp }) => ({
    offset,
    timestamp,
  }));

test('a restored log has the chosen records, no gap and no empty batch, and continues from each batch', () =>
  fc.assert(
    fc.property(shapes, fc.nat(3), fc.nat(12), async (shape, startOffset, untilMs) => {
      let next = 0;
      const stored = shape.map((batches) =>
        batches.map(({ before, records, after }) => {
          const builder = new BatchBuilder({ baseOffset: (next += before) });
          for (const [skipped, timestamp] of records)
            builder.appendAt((next += skipped + 1) - 1, { timestamp, key: null, value: 'v' });
          builder.coverUpTo((next += after) - 1);
          return builder.build();
        }),
      );
      const chunks = stored.map(
        (batches, index) => ({ key: `${index}`, endOffset: endOffsetOf(batches.at(-1)!) }) as Chunk,
      );
      const archive = {
        readChunk: async ({ key }: Chunk): Promise<Buffer> => Buffer.concat(stored[Number(key)]!),
      } as Archive;
      const copy = { startOffset, endOffset: next + 3, chunks, anchor: null, fullSize: 0 };
      const from = async (offset: number) =>
        (await Array.fromAsync(restoredLog(archive, { copy, untilMs }, offset))).flat();

      const log = await from(0);
      const expected = recordsOf(stored.flat()).filter(
        ({ offset, timestamp }) => offset >= startOffset && timestamp <= untilMs,
      );
      assert.deepEqual(recordsOf(log), expected);
      assert.deepEqual(
        [0, ...log.map(endOffsetOf)],
        [...log.map((batch) => batchBaseOffset(batch, 0)), copy.endOffset],
      );
      for (const [index, batch] of log.entries()) {
        assert.ok(isBatchCrcValid(batch, 0));
        assert.ok(
          batchRecordCount(batch, 0) > 0 ||
            endOffsetOf(batch) <= startOffset ||
            expected.length === 0,
        );
        assert.deepEqual(await from(batchBaseOffset(batch, 0)), log.slice(index));
      }
    }),
    { seed: 1, numRuns: 500 },
  ));
