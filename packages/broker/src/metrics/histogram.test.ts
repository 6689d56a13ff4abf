import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { Histogram } from './histogram.ts';

suite('a histogram', () => {
  test('without values has quantiles of 0', () => {
    assert.equal(new Histogram().quantile(0.99, 0), 0);
  });

  test('is at most a step off, whatever the values', async () => {
    const values = fc.array(fc.double({ min: 0, max: 1e6, noNaN: true }), { minLength: 1 });
    await fc.assert(
      fc.property(values, fc.double({ min: 0, max: 1, noNaN: true }), (recorded, part) => {
        const histogram = new Histogram();
        for (const value of recorded) histogram.record(value, 10);
        const exact = recorded.toSorted((a, b) => a - b)[
          Math.max(1, Math.ceil(part * recorded.length)) - 1
        ]!;
        const told = histogram.quantile(part, 10);
        assert.ok(Math.abs(told - exact) <= exact * 0.0625 + 0.001, `${told} for ${exact}`);
        assert.equal(histogram.count, recorded.length);
      }),
    );
  });

  test('forgets what is older than two minutes, and keeps the count', () => {
    const histogram = new Histogram();
    histogram.record(100, 0);
    histogram.record(1, 61_000);
    assert.ok(histogram.quantile(1, 61_000) > 90);
    histogram.record(1, 125_000);
    assert.ok(histogram.quantile(1, 125_000) < 2);
    assert.equal(histogram.quantile(1, 10_000_000), 0);
    assert.equal(histogram.count, 3);
    assert.equal(histogram.sum, 102);
  });

  test('takes values beyond its last bucket', () => {
    const histogram = new Histogram();
    histogram.record(1e12, 0);
    histogram.record(-1, 0);
    assert.ok(histogram.quantile(1, 0) > 1e6);
    assert.equal(histogram.quantile(0.1, 0), 0);
  });
});
