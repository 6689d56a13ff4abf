import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CatchUp } from './catch-up.ts';

const offsets = (input: readonly [number, number], internal: readonly [number, number]) =>
  Object.entries({ input, internal }).map(([topic, [offset, end]]) => ({
    topic,
    partition: 0,
    offset,
    end,
  }));

test('a version has caught up although its lag is never zero', () => {
  const catchUp = new CatchUp();
  assert.equal(catchUp.isReached(offsets([90, 100], [0, 10]), 0), false);
  assert.equal(catchUp.isReached(offsets([100, 110], [10, 20]), 500), false);
  assert.equal(catchUp.isReached(offsets([110, 120], [20, 30]), 1000), true);
});

test('after a long pass, what has arrived meanwhile must be passed too', () => {
  const catchUp = new CatchUp();
  assert.equal(catchUp.isReached(offsets([0, 100], [0, 0]), 0), false);
  assert.equal(catchUp.isReached(offsets([100, 500], [9, 9]), 60_000), false);
  assert.equal(catchUp.isReached(offsets([110, 500], [9, 9]), 60_500), false);
  assert.equal(catchUp.isReached(offsets([500, 501], [9, 9]), 61_000), true);
});
