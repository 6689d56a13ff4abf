/** Where a link's cut leaves a compacted log whose gaps may rely on the records that go. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultLogConfig, LogDirectory } from '@odradek/log';
import { BatchBuilder } from '@odradek/wire/records';
import { firstEpochOf, SITE_LINK } from '@odradek/wire/sites';
import { MemoryDisk } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { Turn } from '../net/turn.ts';
import { setDivergedAside } from './linked-replicas.ts';
import { Replica } from './replica.ts';

const END_OFFSET = 10;
const CUT_OFFSET = 6;
const takeoverEpoch = firstEpochOf(2);
const cut = { offset: CUT_OFFSET, epoch: takeoverEpoch };
const takeover = { link: SITE_LINK, state: 'stopped', sinceEpoch: takeoverEpoch } as const;
const rejoin = { link: SITE_LINK, state: 'mirroring', sinceEpoch: 0 } as const;
const mirror = { link: 'east', state: 'mirroring', sinceEpoch: 0 } as const;
const epochOfStandby = firstEpochOf(1) + 3;

/** Cuts a log whose gaps were copied in this leader epoch, when all of its records were committed. */
async function cutWith(link: typeof takeover | typeof rejoin | typeof mirror, epoch: number) {
  const disk = new MemoryDisk({ nowMs: () => 0 });
  const world = { ...nodeWorld({ report: { level: 'error' } }), disk };
  const place = { topic: 'state', partition: 0, topicId: 'dGhpcyBpcyBhIHRvcGljIQ' };
  const config = { ...defaultLogConfig, cleanupCompact: true, fileDeleteDelayMs: 1 };
  const log = LogDirectory.open(world, 'data').openLog({ ...place, config });
  for (let offset = 0; offset < END_OFFSET; offset++) {
    const batch = new BatchBuilder();
    batch.append({ timestamp: 1, key: Buffer.from(`${offset}`), value: Buffer.from('a') });
    log.append(batch.build(), { origin: 'client', leaderEpoch: 0 });
  }
  log.compactor.basis.extend({ offset: END_OFFSET, epoch });
  const replica = new Replica(place, 0, log, new Turn(world.clock));
  replica.becomeFollower(takeoverEpoch);
  const { topicId } = place;
  replica.link = { ...link, cut, topicId, sourceTopicId: topicId, changedMs: 0 };
  await setDivergedAside(replica, world);
  return { endOffset: log.endOffset, basisOffset: log.compactor.basisOffset };
}

test('a takeover keeps the records before the recovery point', async () => {
  const expected = { endOffset: CUT_OFFSET, basisOffset: CUT_OFFSET };
  assert.deepEqual(await cutWith(takeover, epochOfStandby), expected);
});

test('any other log that may lack older values is emptied, to be copied again', async () => {
  const emptied = { endOffset: 0, basisOffset: 0 };
  assert.deepEqual(await cutWith(rejoin, epochOfStandby), emptied);
  assert.deepEqual(await cutWith(mirror, epochOfStandby), emptied);
  assert.deepEqual(await cutWith(takeover, 0), emptied, 'its site was active then');
  assert.deepEqual(await cutWith(takeover, -1), emptied, 'the records are known to be lost');
});
