import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { Coverage } from './coverage.ts';
import type { RemoteSegment } from './layout.ts';

test('each offset is served by the last segment that has it', async () => {
  const ranges = fc.array(fc.tuple(fc.nat(30), fc.nat(10)));
  const property = fc.property(ranges, (all) => {
    const coverage = new Coverage();
    const expected = Array.from<RemoteSegment | undefined>({ length: 41 });
    for (const [startOffset, count] of all) {
      const segment = { startOffset, endOffset: startOffset + count } as RemoteSegment;
      coverage.add(segment);
      for (let offset = startOffset; offset < segment.endOffset; offset++)
        expected[offset] = segment;
    }
    for (const [offset, segment] of expected.entries()) {
      assert.equal(coverage.at(offset)?.segment, segment);
      assert.equal(coverage.endFrom(offset), expected.indexOf(undefined, offset));
    }
  });
  await fc.assert(property, { seed: 1 });
});
