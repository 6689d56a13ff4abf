import assert from 'node:assert/strict';
import test from 'node:test';
import { OffsetTranslation } from './offset-translation.ts';

test('no record is skipped, and the nearer a group is to the end, the less it repeats', () => {
  const translation = new OffsetTranslation();
  const end = 10_000_000;
  for (let upstream = 500; upstream <= end; upstream += 100)
    translation.add({ upstream, downstream: upstream - 500 });
  assert.equal(translation.translate(499), undefined);
  assert.equal(translation.translate(end + 1), end - 499);
  for (let offset = 500; offset <= end; offset += 9973) {
    const repeated = offset - 500 - translation.translate(offset)!;
    assert.ok(repeated >= 0 && repeated <= 100 + (end - offset) / 2, `${repeated} at ${offset}`);
  }
});

test('records that are copied again get their new offsets', () => {
  const translation = new OffsetTranslation();
  for (const [upstream, downstream] of [
    [0, 0],
    [9, 9],
    [5, 10],
  ] as const)
    translation.add({ upstream, downstream });
  assert.deepEqual(
    [3, 5, 9].map((offset) => translation.translate(offset)),
    [1, 10, 11],
  );
});
