/** The bits of offsets against sets. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { DirtyOffsets } from './dirty-offsets.ts';

suite('what is known of dirty offsets', () => {
  test('is what was said of them', async () => {
    const offset = fc.integer({ min: 990, max: 1310 });
    const offsets = fc.uniqueArray(offset, { size: 'max', maxLength: 200 });
    await fc.assert(
      fc.property(offsets, offsets, offset, offset, (outdated, special, one, other) => {
        const dirty = new DirtyOffsets({ from: 1000, to: 1300 }, 1000);
        for (const each of outdated) dirty.markOutdated(each);
        for (const each of special) dirty.markSpecial(each);
        const first = Math.min(one, other);
        const last = Math.max(one, other);
        assert.equal(dirty.covers(first, last), first >= 1000 && last < 1300);
        if (!dirty.covers(first, last)) return;
        const within = (each: number): boolean => each >= first && each <= last;
        assert.equal(dirty.countOutdated(first, last), outdated.filter(within).length);
        assert.equal(dirty.hasSpecial(first, last), special.some(within));
        assert.equal(dirty.isOutdated(first), outdated.includes(first));
      }),
    );
  });

  test('ends where the memory does', () => {
    const dirty = new DirtyOffsets({ from: 5, to: 1e12 }, 8);
    assert.equal(dirty.covers(5, 36), true);
    assert.equal(dirty.covers(5, 37), false);
    assert.equal(dirty.covers(4, 4), false);
    dirty.markOutdated(37);
    dirty.markOutdated(36);
    assert.equal(dirty.countOutdated(5, 36), 1);
  });

  test('may be nothing', () => {
    for (const part of [
      { from: 5, to: 5 },
      { from: 5, to: 4 },
    ]) {
      assert.equal(new DirtyOffsets(part, 8).covers(5, 5), false);
    }
    assert.equal(new DirtyOffsets({ from: 5, to: 9 }, 0.1).covers(5, 5), false);
  });
});
