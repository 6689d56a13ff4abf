import assert from 'node:assert/strict';
import test from 'node:test';
import type { RaftOptions } from '@odradek/raft';
import { BatchBuilder } from '@odradek/wire/records';
import { MemoryDisk } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import type { Peers } from '../../peers/peers.ts';
import { MetadataLog } from '../metadata-log.ts';
import { HistoryComparison } from './history-comparison.ts';
import { RaftSender, type Received } from './sender.ts';

const leader = { leaderId: 3, epoch: 3, address: { host: 'leader', port: 1 } };

function batchOf(baseOffset: number, leaderEpoch: number): Buffer {
  const builder = new BatchBuilder({ baseOffset, leaderEpoch });
  builder.append({ timestamp: 1, key: null, value: Buffer.from([leaderEpoch]) });
  return Buffer.from(builder.build());
}

test('a log that follows the leader during the comparison has no reused epoch', async (t) => {
  const world = { ...nodeWorld(), disk: new MemoryDisk({ nowMs: () => 0 }) };
  const limits = { segmentBytes: 1 << 20, segmentMs: 2 ** 50, fileDeleteDelayMs: 0 };
  const log = new MetadataLog(world, { directory: '/metadata', cleanShutdown: false, ...limits });
  const append = (batch: Buffer): Promise<unknown> => {
    assert.equal(log.appendFromLeader(batch, leader.epoch), undefined);
    return new Promise((resolve) => {
      log.onDurable = resolve;
      log.syncSoon();
    });
  };
  await append(batchOf(0, 1));
  await append(batchOf(1, 2));
  const leaders = [batchOf(0, 1), batchOf(1, leader.epoch)];
  const respond = async (fetchOffset: number): Promise<Received> => {
    if (fetchOffset === 0 && log.lastEpoch < leader.epoch) {
      await log.truncateTo(1);
      await append(batchOf(1, leader.epoch));
    }
    const answer = { type: 'fetch', error: 'none', highWatermark: 2 } as Received['answer'];
    return { answer, bytes: leaders[fetchOffset] ?? Buffer.alloc(0) };
  };
  const send: RaftSender['send'] = ({ request, done: deliver }) => {
    assert.ok(request.type === 'fetch');
    void respond(request.fetchOffset).then(deliver);
  };
  t.mock.method(RaftSender.prototype, 'send', send);
  const peers = { controller: () => undefined } as unknown as Peers;
  const comparison = new HistoryComparison({} as RaftOptions, peers, log);
  const own = { committedOffset: 1, epoch: leader.epoch };
  assert.equal(await comparison.compare(leader, own), 'unknown');
  assert.equal(await comparison.compare(leader, own), 'same');
  await log.close({ clean: true });
});
