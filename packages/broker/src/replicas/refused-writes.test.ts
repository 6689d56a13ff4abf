import assert from 'node:assert/strict';
import test from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import type { World } from '@odradek/world';
import { RefusedWrites } from './refused-writes.ts';

test('only refusals that no retry helps are named, for a limited time and number of topics', () => {
  let nowMs = 0;
  const world = { clock: { monotonicMs: () => nowMs }, report: { warn: () => undefined } };
  const refused = new RefusedWrites(world as unknown as World);
  refused.note('t', 'c', { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER });
  refused.note('t', 'c', { errorCode: errorCode.NOT_ENOUGH_REPLICAS });
  assert.deepEqual(refused.recent(), []);
  for (let index = 0; index < 200; index++)
    refused.note(`t${index}`, 'c', { errorCode: errorCode.INVALID_RECORD });
  assert.deepEqual([refused.recent().length, refused.counts.get('invalid')], [100, 200]);
  nowMs += 600_000;
  assert.deepEqual(refused.recent(), []);
});
