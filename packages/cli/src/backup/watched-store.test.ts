import assert from 'node:assert/strict';
import test from 'node:test';
import type { ObjectStore } from '@odradek/world';
import { captured } from '../testing/stage.ts';
import { watched } from './watched-store.ts';

test('a store is named while it hangs, and no longer', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const output = captured();
  const response = Promise.withResolvers<void>();
  const store = { url: 's3://b', delete: (_key: string) => response.promise } as ObjectStore;
  const call = watched(store, output.context).delete('key');
  t.mock.timers.tick(10_000);
  response.resolve();
  await call;
  t.mock.timers.tick(60_000);
  assert.equal(output.outcome(0).error, 'waiting: no response from s3://b\n');
});
