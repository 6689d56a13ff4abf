/** Under load, the records of several requests share one exchange with each follower. */
import assert from 'node:assert/strict';
import { BatchBuilder } from '@odradek/wire/records';
import { Asker } from './cluster/asker.ts';
import { createTopic, produceBytes } from './requests/questions.ts';
import { ALL, type Stage, scenario } from './stage.ts';

const PARTITIONS = 12;
const PRODUCERS = 3;
/** The node measures the load first. */
const WARM_UP_REQUESTS = 300;
const REQUESTS = 500;

async function write(stage: Stage, producer: Asker, partition: number): Promise<void> {
  const batch = new BatchBuilder();
  batch.append({ timestamp: stage.site.timestamp, key: null, value: Buffer.from('v') });
  await produceBytes(producer, { topic: 't', partition }, batch.build());
}

/** Sends a request each millisecond, without waiting for the responses. Fetches are for one request. */
async function load(stage: Stage): Promise<{ fetches: number; lingering: number }> {
  const { cluster, site } = stage;
  await createTopic(site.connect(), { name: 't', partitionCount: PARTITIONS, replicas: ALL });
  await site.until('all followers fetch', () => (areFollowed(stage) ? undefined : 'not yet'));
  const producers = Array.from(
    { length: PRODUCERS },
    (_, index) => new Asker(cluster.client(`producer-${index}`), cluster.bootstrap[0]!),
  );
  const writes: Promise<void>[] = [];
  const send = async (count: number): Promise<void> => {
    for (let index = 0; index < count; index++) {
      writes.push(write(stage, producers[index % PRODUCERS]!, index % PARTITIONS));
      await site.sleep(1);
    }
  };
  await send(WARM_UP_REQUESTS);
  const before = followerFetches(stage);
  await send(REQUESTS);
  const lingering = metric(stage, /^odradek_append_lingering (\d+)/m);
  await Promise.all(writes);
  return { fetches: (followerFetches(stage) - before) / REQUESTS, lingering };
}

function areFollowed({ cluster }: Stage): boolean {
  const { replicas } = cluster.node(1).insides!;
  return Array.from({ length: PARTITIONS }).every((_, partition) => {
    const leader = replicas.byName('t', partition)?.leadership?.leader;
    return leader?.followers.every(({ endOffset }) => endOffset >= 0) === true;
  });
}

function followerFetches(stage: Stage): number {
  return metric(stage, /requestmetrics_totaltimems_count\{request="FetchFollower"\} (\d+)/);
}

function metric({ cluster }: Stage, line: RegExp): number {
  return Number(line.exec([...cluster.node(1).insides!.metrics.text()].join(''))?.[1]);
}

scenario('a thousand requests a second cost two followers few fetches', 1, async (stage) => {
  const { fetches, lingering } = await load(stage);
  assert.equal(lingering, 1);
  assert.ok(fetches <= 0.6, `${fetches} fetches for each request`);
});

scenario(
  'with log.append.linger.ms=0, each request is replicated at once',
  1,
  async (stage) => {
    const { fetches, lingering } = await load(stage);
    assert.equal(lingering, 0);
    assert.ok(fetches >= 1.2, `${fetches} fetches for each request`);
  },
  { 'log.append.linger.ms': '0' },
);
