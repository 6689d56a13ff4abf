import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { combineBatches, type StateBatch } from './state-batches.ts';

function batch(firstOffset: number, lastOffset: number, state: number, count: number): StateBatch {
  return { firstOffset, lastOffset, deliveryState: state, deliveryCount: count };
}

/** `0-9:2×1`: offsets, state and count. */
function show(batches: readonly StateBatch[]): string {
  return batches
    .map((b) => `${b.firstOffset}-${b.lastOffset}:${b.deliveryState}×${b.deliveryCount}`)
    .join(' ');
}

suite('combining stored states', () => {
  const cases: [string, StateBatch[], StateBatch[], number, string][] = [
    ['neighbours of one state become one', [batch(0, 4, 2, 1)], [batch(5, 9, 2, 1)], -1, '0-9:2×1'],
    [
      'neighbours that differ stay',
      [batch(0, 4, 2, 1)],
      [batch(5, 9, 2, 2)],
      -1,
      '0-4:2×1 5-9:2×2',
    ],
    [
      'more deliveries win',
      [batch(0, 9, 0, 1)],
      [batch(3, 5, 0, 2)],
      -1,
      '0-2:0×1 3-5:0×2 6-9:0×1',
    ],
    [
      'fewer deliveries lose',
      [batch(3, 5, 0, 2)],
      [batch(0, 9, 2, 1)],
      -1,
      '0-2:2×1 3-5:0×2 6-9:2×1',
    ],
    ['the later state wins', [batch(0, 9, 0, 1)], [batch(0, 9, 4, 1)], -1, '0-9:4×1'],
    [
      'what lies before the start goes',
      [batch(0, 9, 0, 1)],
      [batch(20, 29, 2, 1)],
      5,
      '5-9:0×1 20-29:2×1',
    ],
    ['all may go', [batch(0, 9, 0, 1)], [], 10, ''],
    ['gaps stay', [batch(0, 1, 2, 1)], [batch(5, 6, 2, 1)], -1, '0-1:2×1 5-6:2×1'],
  ];
  for (const [name, soFar, added, startOffset, expected] of cases) {
    test(name, () => assert.equal(show(combineBatches(soFar, added, startOffset)), expected));
  }

  test('it is the greatest of each offset, in any order, and as short as can be', async () => {
    const arbitrary = fc
      .tuple(fc.nat(30), fc.nat(8), fc.constantFrom(0, 2, 4), fc.integer({ min: 1, max: 3 }))
      .map(([first, length, state, count]) => batch(first, first + length, state, count));
    const lists = fc.array(arbitrary, { maxLength: 8 });
    await fc.assert(
      fc.property(lists, lists, fc.integer({ min: -1, max: 40 }), (soFar, added, start) => {
        const combined = combineBatches(soFar, added, start);
        for (let offset = 0; offset < 40; offset++) {
          const ranks = [...soFar, ...added]
            .filter((b) => b.firstOffset <= offset && offset <= b.lastOffset && offset >= start)
            .map((b) => b.deliveryCount * 10 + b.deliveryState);
          const found = combined.filter((b) => b.firstOffset <= offset && offset <= b.lastOffset);
          assert.equal(found.length, ranks.length === 0 ? 0 : 1);
          for (const b of found) {
            assert.equal(b.deliveryCount * 10 + b.deliveryState, Math.max(...ranks));
          }
        }
        for (const [index, b] of combined.entries()) {
          const before = combined[index - 1];
          if (before?.lastOffset !== b.firstOffset - 1) continue;
          const same = before.deliveryCount === b.deliveryCount;
          assert.ok(!same || before.deliveryState !== b.deliveryState);
        }
      }),
    );
  });
});
