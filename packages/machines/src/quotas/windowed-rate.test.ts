import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { WindowedRate } from './windowed-rate.ts';

const windows = { count: 11, sizeMs: 1000 };

suite('a rate over windows', () => {
  test('takes the windows that have not begun for empty ones', () => {
    const rate = new WindowedRate(windows);
    rate.record(1000, 0);
    assert.equal(rate.rate(0), 100);
    assert.equal(rate.rate(500), 1000 / 10.5);
  });

  test('says how long it takes to come down to a bound', () => {
    const rate = new WindowedRate(windows);
    rate.record(1000, 0);
    assert.equal(rate.throttleMs(100, 0), 0, 'at the bound is not over it');
    // Twice the bound over ten seconds: another ten seconds of silence.
    assert.equal(rate.throttleMs(50, 0), 10_000);
  });

  test('forgets what is older than its windows', () => {
    const rate = new WindowedRate(windows);
    rate.record(1000, 0);
    assert.ok(rate.rate(10_999) > 0);
    assert.equal(rate.rate(11_000), 0);
  });

  test('is what it was when something is taken back', () => {
    const rate = new WindowedRate(windows);
    rate.record(10, 0);
    const before = rate.rate(100);
    rate.record(500, 100);
    rate.record(-500, 100);
    assert.equal(rate.rate(100), before);
  });

  test('asks for silence exactly when it is over its bound, and counts no more than there was', async () => {
    const amounts = fc.array(fc.tuple(fc.nat(5000), fc.integer({ min: 1, max: 3000 })), {
      minLength: 1,
      maxLength: 60,
    });
    await fc.assert(
      fc.property(amounts, fc.integer({ min: 1, max: 1000 }), (recorded, bound) => {
        const rate = new WindowedRate(windows);
        let nowMs = 0;
        let sum = 0;
        for (const [amount, passedMs] of recorded) {
          nowMs += passedMs;
          sum += amount;
          rate.record(amount, nowMs);
        }
        const perSecond = rate.rate(nowMs);
        assert.ok(perSecond <= sum / 10, 'ten whole windows are the least that counts');
        if (perSecond <= bound) assert.equal(rate.throttleMs(bound, nowMs), 0);
        if (perSecond > bound * 1.001) assert.ok(rate.throttleMs(bound, nowMs) > 0);
        assert.equal(rate.rate(nowMs + 11_000), 0);
      }),
    );
  });

  test('of one window counts from its beginning', () => {
    const rate = new WindowedRate({ count: 1, sizeMs: 1000 });
    rate.record(5, 0);
    assert.equal(rate.rate(0), 5000, 'the shortest time is a millisecond');
    assert.equal(rate.rate(500), 10);
  });
});
