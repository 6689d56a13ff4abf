import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '@odradek/client';
import { RunningTask } from './running-task.ts';

test('a task whose partition the consumer has just lost can be asked for its backlog', async () => {
  await using client = new Client({ bootstrapServers: '127.0.0.1:1' });
  await using unassigned = client.consumer();
  const consumer = {
    seek: () => undefined,
    resume: () => undefined,
    isAssigned: unassigned.isAssigned.bind(unassigned),
    lag: unassigned.lag.bind(unassigned),
  };
  const inputs = [{ topic: 'in', partition: 0, isEmpty: true }];
  const task = { state: { marks: new Map(), asyncCalls: [] }, inputs, addNodes: () => undefined };
  const restored = { task, inputs, subtopology: {} };
  const running = new RunningTask(
    { consumer, settings: {} } as never,
    restored as never,
    new Map(),
  );
  assert.equal(running.hasBacklog, true);
});
