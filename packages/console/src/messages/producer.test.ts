import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientError, TimeoutError } from '@odradek/client';
import { throwWithDoubt } from './producer.ts';

test('a send without a response warns against sending again, and a refusal does not', () => {
  assert.throws(() => throwWithDoubt(new TimeoutError('no response')), /may have been written/);
  const refusal = new ClientError('too large');
  assert.throws(() => throwWithDoubt(refusal), refusal);
});
