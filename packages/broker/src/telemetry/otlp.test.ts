import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { writeMetrics } from '../testing/otlp-writer.ts';
import { MalformedMetrics, readMetrics } from './otlp.ts';

suite('OTLP metrics', () => {
  test('are read as gauges and sums with attributes', () => {
    const bytes = writeMetrics([
      { name: 'a.gauge', value: 1.5, attributes: { 'node.id': '1', topic: 'ätsch' } },
      { name: 'a.count', value: 7n, kind: 'delta' },
      { name: 'a.total', value: -3n, kind: 'cumulative', isMonotonic: false },
    ]);
    assert.deepEqual(
      [...readMetrics(bytes)],
      [
        {
          name: 'a.gauge',
          kind: 'gauge',
          isDelta: false,
          isMonotonic: false,
          attributes: [
            ['node.id', '1'],
            ['topic', 'ätsch'],
          ],
          value: 1.5,
        },
        {
          name: 'a.count',
          kind: 'sum',
          isDelta: true,
          isMonotonic: true,
          attributes: [],
          value: 7,
        },
        {
          name: 'a.total',
          kind: 'sum',
          isDelta: false,
          isMonotonic: false,
          attributes: [],
          value: -3,
        },
      ],
    );
    assert.deepEqual([...readMetrics(Buffer.alloc(0))], []);
  });

  test('throw only MalformedMetrics if they are damaged', async () => {
    const good = writeMetrics([
      { name: 'a.gauge', value: 1.5, attributes: { topic: 'orders' } },
      { name: 'a.count', value: 7n, kind: 'delta' },
    ]);
    const read = (bytes: Buffer): void => {
      try {
        for (const point of readMetrics(bytes)) assert.equal(typeof point.value, 'number');
      } catch (error) {
        assert.ok(error instanceof MalformedMetrics, String(error));
      }
    };
    for (let length = 0; length < good.length; length++) read(good.subarray(0, length));
    assert.throws(() => [...readMetrics(good.subarray(0, 20))], MalformedMetrics);
    const damage = fc.array(fc.tuple(fc.nat(good.length - 1), fc.nat(255)), { minLength: 1 });
    await fc.assert(
      fc.property(damage, (changes) => {
        const bytes = Buffer.from(good);
        for (const [at, byte] of changes) bytes[at] = byte;
        read(bytes);
      }),
      { numRuns: 2000 },
    );
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => read(Buffer.from(bytes))),
    );
  });
});
