import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../log/src/testing/fixture.ts';
import { Confirmations } from './confirmations.ts';

function stage() {
  const clock = new ManualClock();
  const site = { pointMs: clock.monotonicMs() - 1000, writableMs: 8000 };
  const { signal } = new AbortController();
  const tenure = {
    signal,
    expired: signal,
    writableMs: () => site.writableMs,
    isAtStandby: (timeMs: number) => timeMs <= site.pointMs,
    clientOptions: () => ({}),
  };
  const confirmations = new Confirmations(tenure, clock, assert.ifError);
  const confirmed: string[] = [];
  const add = (name: string, bytes = 1) =>
    confirmations.add(
      () => confirmed.push(name),
      () => bytes,
    );
  return { clock, site, confirmed, add };
}

test('a confirmation waits until the standby has its records', () => {
  const { clock, site, confirmed, add } = stage();
  add('first');
  clock.pass(1000);
  add('second');
  assert.deepEqual(confirmed, []);
  site.pointMs = clock.monotonicMs() - 500;
  clock.pass(100);
  assert.deepEqual(confirmed, ['first']);
});

test('a standby that is far behind is not waited for', () => {
  const { clock, confirmed, add } = stage();
  add('old');
  clock.pass(15 * 60_000);
  add('new');
  assert.deepEqual(confirmed, ['old', 'new']);
});

test('the oldest confirmations make room', () => {
  const { confirmed, add } = stage();
  for (const name of ['first', 'second']) add(name, 20 * 1024 * 1024);
  assert.deepEqual(confirmed, ['first']);
});

test('nothing more is confirmed when the other site may have taken over', () => {
  const { clock, site, confirmed, add } = stage();
  add('lost');
  site.writableMs = 0;
  clock.pass(15 * 60_000);
  assert.deepEqual(confirmed, []);
});
