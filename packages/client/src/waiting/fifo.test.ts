import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { Fifo } from './fifo.ts';

test('a queue returns its items in order', async () => {
  const steps = fc.array(fc.constantFrom('push', 'push', 'shift', 'unshift'), { maxLength: 200 });
  await fc.assert(
    fc.property(steps, (all) => {
      const fifo = new Fifo<number>();
      const plain: number[] = [];
      for (const [number, step] of all.entries()) {
        if (step === 'shift') assert.equal(fifo.shift(), plain.shift());
        else {
          fifo[step](number);
          plain[step](number);
        }
        assert.equal(fifo.first, plain[0]);
        assert.equal(fifo.length, plain.length);
      }
      assert.deepEqual([...fifo], plain);
    }),
  );
});

test('a long queue keeps its order when it is compacted', () => {
  const fifo = new Fifo<number>();
  const seen: number[] = [];
  for (let number = 0; number < 10_000; number++) {
    fifo.push(number);
    if (number % 3 === 0) seen.push(fifo.shift() ?? -1);
  }
  while (fifo.length > 0) seen.push(fifo.shift() ?? -1);
  assert.deepEqual(seen, [...seen.keys()]);
  assert.equal(seen.length, 10_000);
});
