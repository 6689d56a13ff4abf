/** The suite "connect-kills": workers and brokers are killed at random while a source and a sink run. */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '@odradek/world/testing';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { ConnectWorker } from '../../harness/brokers/connect-worker.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import type { Suite } from '../../harness/suite.ts';
import { counter } from '../../peers/connect-workers/counter.ts';

const TASK_COUNT = 3;
const SESSION_MS = 3000;
const topic = 'counts';
const properties = {
  'plugin.path': join(import.meta.dirname, '../../peers/connect-workers/counter.ts'),
  'exactly.once.source.support': 'enabled',
  'scheduled.rebalance.max.delay.ms': '0',
  'offset.flush.interval.ms': '300',
  'session.timeout.ms': String(SESSION_MS),
  'consumer.session.timeout.ms': String(SESSION_MS),
  'consumer.heartbeat.interval.ms': '500',
  'consumer.isolation.level': 'read_committed',
};

export const connectKills: Suite = {
  name: 'connect-kills',
  proves: 'with workers and brokers killed, a source writes each record once and a sink loses none',
  inputs: [
    'packages/broker',
    'packages/connect',
    'packages/server/src/standalone',
    'interop/peers/connect-workers',
  ],
  ciParts: [],
  hasLongRun: true,
  run: async (score, { all }) => {
    await using cluster = await startCluster({
      kind: 'odradek',
      properties: { 'group.min.session.timeout.ms': '1000' },
    });
    await cluster.createTopic(topic, { partitions: 3 });
    const options = {
      kind: 'odradek',
      bootstrap: cluster.bootstrap,
      group: 'kills',
      properties,
    } as const;
    await using first = await ConnectWorker.start(options);
    await using second = await ConnectWorker.start(options);
    const file = join(temporaryFolder('connect-kills'), 'out');
    // With intervals, nearly every kill meets an open transaction.
    await first.put('in', {
      'connector.class': counter.name,
      topic,
      'tasks.max': TASK_COUNT,
      'transaction.boundary': 'interval',
    });
    await first.put('out', {
      'connector.class': 'FileStreamSink',
      topics: topic,
      file,
      'tasks.max': 2,
    });
    await progress(first);
    for (let round = 0; round < (all ? 10 : 1); round++) {
      const [victim, other] = randomInt(2) === 0 ? [first, second] : [second, first];
      for (const [name, fault] of Object.entries(faults(cluster, victim, other))) {
        await delay(randomInt(1000));
        await score.check(`round ${round + 1}: all tasks go on after ${name}`, () =>
          fault().then(() => progress(other)),
        );
      }
    }
    await eventually(() => first.ask('PUT /connectors/in/stop'));
    const committed = await countsOf(first);
    const values: string[] = [];
    await score.check('the source has written each record once, in order', () =>
      eventually(async () => {
        values.length = 0;
        await cluster.readCommitted(topic, (value) => values.push(value));
        for (const [lane, count] of committed) {
          const own = values.filter((value) => value.startsWith(`${lane}:`));
          assert.ok(own.length >= count, `task ${lane} has ${own.length} of ${count} records`);
          assert.equal(
            own.find((value, index) => value !== `${lane}:${index + 1}`),
            undefined,
          );
        }
      }),
    );
    await score.check(`the sink has all ${values.length} records`, () =>
      eventually(() => {
        assert.equal(
          new Set(values).difference(new Set(readFileSync(file, 'utf8').split('\n'))).size,
          0,
        );
      }),
    );
  },
};

function faults(cluster: NodeCluster, victim: ConnectWorker, other: ConnectWorker) {
  return {
    'a worker is killed': async () => {
      await victim.stop('SIGKILL');
      await victim.start();
    },
    'a broker is killed': async () => {
      const node = cluster.node(1 + randomInt(cluster.nodes.length));
      await node.kill9();
      await node.start();
      await cluster.whenInSync(topic);
    },
    'a frozen worker wakes up as a zombie': async () => {
      process.kill(victim.pid, 'SIGSTOP');
      await eventually(async () =>
        assert.deepEqual(await other.runningTasks('in'), Array(TASK_COUNT).fill(other.id)),
      ).finally(() => process.kill(victim.pid, 'SIGCONT'));
    },
  };
}

async function progress(worker: ConnectWorker): Promise<void> {
  const before = await eventually(() => countsOf(worker));
  await eventually(async () => {
    const moved = [...(await countsOf(worker))].filter(
      ([lane, count]) => count > (before.get(lane) ?? 0),
    );
    assert.equal(
      moved.length,
      TASK_COUNT,
      JSON.stringify(await worker.ask('GET /connectors/in/status')),
    );
  });
}

async function countsOf(worker: ConnectWorker): Promise<ReadonlyMap<number, number>> {
  const { offsets } = await worker.ask<{
    offsets: { partition: { lane: number }; offset: { count: number } }[];
  }>('GET /connectors/in/offsets');
  return new Map(offsets.map(({ partition, offset }) => [partition.lane, offset.count]));
}
