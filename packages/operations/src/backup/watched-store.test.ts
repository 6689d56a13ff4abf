import assert from 'node:assert/strict';
import test from 'node:test';
import type { ObjectStore } from '@odradek/world';
import type { Context } from '../context/context.ts';
import type { OperationEvent } from '../context/events.ts';
import { watched } from './watched-store.ts';

test('a store is named while it hangs, and no longer', async () => {
  const timers = new Set<() => void>();
  const after = (_: number, task: () => void) => {
    timers.add(task);
    return { cancel: () => timers.delete(task) };
  };
  const events: OperationEvent[] = [];
  const context = { world: { clock: { after } }, onEvent: events.push.bind(events) };
  const response = Promise.withResolvers<void>();
  const store = { url: 's3://b', delete: (_key: string) => response.promise } as ObjectStore;
  const call = watched(store, context as unknown as Context).delete('key');
  for (const task of [...timers]) task();
  assert.equal(timers.size, 1);
  response.resolve();
  await call;
  assert.equal(timers.size, 0);
  assert.deepEqual(events, [{ type: 'waiting', reason: 'no response from s3://b' }]);
});
