import assert from 'node:assert/strict';
import test from 'node:test';
import { maskedFieldsOf } from './masks.ts';

test('the masks of a topic also hide its records that wait for their time', () => {
  const rules = ['orders:card', 'ord*:Name', 'other:price'];
  for (const topic of ['orders', '__delayed.orders'])
    assert.deepEqual(maskedFieldsOf(topic, rules), ['card', 'name']);
});
