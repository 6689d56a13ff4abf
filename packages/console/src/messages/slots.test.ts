import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Slots } from './slots.ts';

test('a user cannot take the slots of others, and the total is bounded', () => {
  const slots = new Slots('searches', { perUser: 2, total: 3 });
  const [first] = [slots.take('ann'), slots.take('ann')];
  assert.throws(() => slots.take('ann'), /You are running 2 searches already/);
  slots.take('bob');
  assert.throws(() => slots.take('cleo'), /Too many searches/);
  first[Symbol.dispose]();
  slots.take('ann');
});

test('without a login, only the total applies', () => {
  const slots = new Slots('searches', { perUser: 1, total: 2 });
  slots.take(undefined);
  slots.take(undefined);
  assert.throws(() => slots.take(undefined), /Too many searches/);
});
