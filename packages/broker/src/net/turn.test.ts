import assert from 'node:assert/strict';
import test from 'node:test';
import { HandClock } from '../testing/metadata-node.ts';
import { Turn } from './turn.ts';

test('large requests are written and answered before the turn ends, small ones at its end', async () => {
  const turn = new Turn(new HandClock());
  const flushed: string[] = [];
  const handle = (name: string, bytes: number): void => {
    turn.count(bytes);
    turn.addConnection({ flush: () => flushed.push(`answer ${name}`) });
    turn.addLog({ flush: () => flushed.push(`write ${name}`) });
    turn.flushIfFull();
  };
  handle('a', 100_000);
  handle('b', 100_000);
  handle('c', 100);
  assert.deepEqual(flushed.splice(0), ['write a', 'write b', 'answer a', 'answer b']);
  await Promise.resolve();
  assert.deepEqual(flushed, ['write c', 'answer c']);
});
