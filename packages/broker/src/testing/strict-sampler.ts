/** For tests in which no sample may fail. */
import assert from 'node:assert/strict';
import { Sampler } from '@odradek/world';

export const strictSampler: Sampler = new Sampler(
  { monotonicMs: () => 0 },
  { warn: (_, fields) => assert.fail(JSON.stringify(fields)) },
);
