import assert from 'node:assert/strict';
import test from 'node:test';
import { AssertionError } from './assert.ts';
import type { ReportFields } from './report.ts';
import { Sampler } from './sampler.ts';

test('a failing sample is left out and logged once a minute, but an assertion is thrown', async () => {
  let nowMs = 0;
  const logged: (ReportFields | undefined)[] = [];
  const sampler = new Sampler(
    { monotonicMs: () => nowMs },
    { warn: (_, fields) => void logged.push(fields) },
  );
  const fail = (): never => {
    throw new Error('no');
  };
  const half = function* () {
    yield 1;
    fail();
  };
  assert.equal(sampler.take('a', fail), undefined);
  assert.equal(await sampler.takeLater('a', fail), undefined);
  assert.deepEqual([...sampler.takeEach('b', half)], [1]);
  nowMs = 60_000;
  sampler.take('a', fail);
  const error = 'Error: no';
  assert.deepEqual(logged, [
    { source: 'a', error },
    { source: 'b', error },
    { source: 'a', error, omitted: 1 },
  ]);
  const broken = (): never => {
    throw new AssertionError('a rule');
  };
  assert.throws(() => sampler.take('a', broken), AssertionError);
});
