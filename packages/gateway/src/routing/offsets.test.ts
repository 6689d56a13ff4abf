import assert from 'node:assert/strict';
import test from 'node:test';
import { HttpError } from '@odradek/rest';
import * as fc from 'fast-check';
import { offsetsReply } from './offsets.ts';

test('the response is the JSON of any partitions and offsets', async () => {
  const offset = fc.oneof(fc.maxSafeNat(), fc.constantFrom(-1, 0, 9, 10, 1e9 - 1, 1e9, 1e15));
  const places = fc.array(fc.record({ partition: fc.nat(), offset }));
  await fc.assert(
    fc.property(places, (given) => {
      const outcomes = given.map((each) => ({ ...each, topic: 'a', timestamp: 0 }));
      const { body } = offsetsReply(outcomes, { needs: 'any', more: ',"id":1' });
      const offsets = given.map((each) => ({ ...each, error_code: null, error: null }));
      assert.equal(String(body), JSON.stringify({ offsets, id: 1 }));
    }),
  );
});

test("a failed record has one of Confluent's codes", () => {
  const written = { topic: 'a', partition: 0, offset: 0, timestamp: 0 };
  const errors = [50301, 42901, 41301, 40002, 40301, 40101].map((code) => new HttpError(code, ''));
  const { status, body } = offsetsReply([written, ...errors], { needs: 'any' });
  assert.equal(status, 200);
  assert.deepEqual(
    JSON.parse(String(body)).offsets.map((each: { error_code: unknown }) => each.error_code),
    [null, 50003, 50003, 50002, 50002, 40301, 40101],
  );
  assert.equal(offsetsReply([written, ...errors], { needs: 'all' }).status, 503);
});
