import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { bufferOf, byteString, longAt, longBytes } from './bytes.ts';
import { count } from './counts.ts';

test('numbers are eight bytes, as Java writes them', async () => {
  const whole = fc.maxSafeInteger();
  await fc.assert(
    fc.property(whole, fc.string(), (number, before) => {
      const bytes = longBytes(number);
      const java = Buffer.alloc(8);
      java.writeBigInt64BE(BigInt(number));
      assert.deepEqual(bufferOf(bytes), java);
      const prefix = byteString(before);
      assert.equal(longAt(prefix + bytes, prefix.length), number);
    }),
    { seed: 1 },
  );
});

test('texts are the bytes of their UTF-8, and compare as those do', async () => {
  const text = fc.string({ unit: 'binary' });
  await fc.assert(
    fc.property(text, text, (a, b) => {
      const [first, second] = [byteString(a), byteString(b)];
      assert.deepEqual(bufferOf(first), Buffer.from(a));
      const order = first < second ? -1 : first > second ? 1 : 0;
      assert.equal(order, Buffer.compare(Buffer.from(a), Buffer.from(b)));
    }),
    { seed: 1 },
  );
});

test('a count beyond what a number can be is refused on both sides', () => {
  const where = { topic: 't', part: 'value' } as const;
  assert.throws(() => count.serialize(2 ** 53, where), /below 2\^53/);
  assert.throws(() => count.serialize(0.5, where), /whole number/);
});
