import assert from 'node:assert/strict';
import test from 'node:test';
import { NodeReport } from '@odradek/world/node';
import type { KeyLog } from '../base/options.ts';
import type { Claim } from './claim.ts';
import { KeyIndex } from './key-index.ts';

const HOUR_MS = 3_600_000;

function indexOf(bytesMax: number): KeyIndex {
  const lines: [number, string][] = [];
  const log: KeyLog = {
    append: async (line) => void lines.push([lines.length, line]),
    read: async ({ source, offset }) => ({
      isRestart: false,
      lines: lines.slice(offset),
      next: { source, offset: lines.length },
      isLast: true,
      times: { keyMs: HOUR_MS, producerMs: HOUR_MS },
    }),
    close: () => Promise.resolve(),
  };
  return new KeyIndex(log, new NodeReport({ level: 'error' }), bytesMax);
}

async function add(index: KeyIndex, fields: Partial<Claim>): Promise<void> {
  const place = { term: 0, topicId: '', partitionCount: 1 };
  const identity = { producerId: 0, producerEpoch: 0 };
  const claim = { id: 'ann.k', seen: 0, atMs: Date.now(), request: '', ...place, ...identity };
  await index.append({ ...claim, ...fields });
  await index.catchUp();
}

test('the first claim wins, until one comes from a gateway that has seen it expire', async () => {
  const index = indexOf(Infinity);
  const expiredMs = Date.now() - HOUR_MS - 1000;
  await add(index, { producerId: 1, atMs: expiredMs });
  assert.equal(index.find('ann.k'), undefined);
  await add(index, { producerId: 2, seen: 1 });
  await add(index, { producerId: 3, seen: 1 });
  await add(index, { producerId: 1, atMs: expiredMs, written: [] });
  assert.equal(index.find('ann.k')?.producerId, 2);
});

test('expired keys free their room, and one user cannot take all of it', async () => {
  const index = indexOf(10_000);
  await add(index, { id: 'ann.old', atMs: Date.now() - 2 * HOUR_MS });
  assert.equal(index.size, 0);
  await assert.rejects(async () => {
    for (let count = 0; count < 100; count++) {
      index.checkRoom('ann.new');
      await add(index, { id: `ann.${count}` });
    }
  }, /no room for more idempotency keys/);
  index.checkRoom('bob.new');
  assert.ok(index.find('ann.0'));
});
