import assert from 'node:assert/strict';
import test from 'node:test';
import { loadFormat, parseJsonExactly } from '../../index.ts';

const schema = { type: 'bytes', logicalType: 'decimal', precision: 18, scale: 2 };
const codec = (await loadFormat('AVRO')).parse(JSON.stringify(schema)).codec();
const amountOf = (json: unknown) =>
  codec.decode(codec.encode(codec.fromJson(json, 'standard-exact')));

test("in Avro's own JSON, a decimal is a number or its bytes, and never text that may be either", () => {
  for (const text of ['12.50', '7', '-3', '1,5', '1e3'])
    assert.throws(() => amountOf(text), /Send the amount as a number/);
  assert.equal(amountOf(parseJsonExactly('1234567890123456.78')), '1234567890123456.78');
  assert.throws(() => amountOf(1.005), /does not fit/);
  for (let cents = -200; cents < 15_000; cents++) {
    const amount = (cents / 100).toFixed(2);
    assert.equal(amountOf(codec.toJson(amount, 'standard')), amount);
  }
});
