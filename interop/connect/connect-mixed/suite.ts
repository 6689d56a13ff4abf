/** The suite "connect-mixed": a Java worker and ours in one group, with each of them as the leader. */
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { ConnectWorker } from '../../harness/brokers/connect-worker.ts';
import { startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite } from '../../harness/suite.ts';
import { counter } from '../../peers/connect-workers/counter.ts';

export const connectMixed: Suite = {
  name: 'connect-mixed',
  proves: 'Java workers and ours share configurations, tasks, offsets and session keys',
  inputs: ['packages/connect', 'packages/server/src/standalone', 'interop/peers/connect-workers'],
  run: async (score) => {
    const found = await java();
    if (!found.ok) return score.skip('connect-mixed', found.missing);
    await using node = await startNode({ kind: 'odradek' });
    const group = { bootstrap: node.bootstrap, group: 'mixed' };
    const properties = {
      'exactly.once.source.support': 'enabled',
      'scheduled.rebalance.max.delay.ms': '1000',
      'heartbeat.interval.ms': '300',
      'offset.flush.interval.ms': '200',
      'consumer.heartbeat.interval.ms': '300',
      'consumer.isolation.level': 'read_committed',
    };
    await using javas = await ConnectWorker.start({ ...group, kind: 'apache', properties });
    await using ours = await ConnectWorker.start({
      ...group,
      kind: 'odradek',
      properties: {
        ...properties,
        'plugin.path': join(import.meta.dirname, '../../peers/connect-workers/counter.ts'),
      },
    });
    await takeTurns(score, ours, javas);
  },
};

async function takeTurns(score: Score, ours: ConnectWorker, javas: ConnectWorker): Promise<void> {
  const folder = temporaryFolder('connect-mixed');
  const [input, output] = [join(folder, 'in'), join(folder, 'out')];
  appendFileSync(input, '');
  const configure = async (through: ConnectWorker): Promise<void> => {
    await through.put('in', {
      'connector.class': 'FileStreamSource',
      file: input,
      topic: 'lines',
      through: through.id,
    });
    await through.put('out', {
      'connector.class': 'FileStreamSink',
      file: output,
      topics: 'lines',
      'tasks.max': 3,
      through: through.id,
    });
  };
  const copiesOn = async (...workers: readonly ConnectWorker[]): Promise<void> => {
    for (const worker of workers) {
      await eventually(async () => {
        const running = [
          ...(await worker.runningTasks('in')),
          ...(await worker.runningTasks('out')),
        ];
        assert.deepEqual(
          [running.length, new Set(running)],
          [4, new Set(workers.map(({ id }) => id))],
        );
      });
    }
    appendFileSync(input, `${Date.now()}\n`);
    await eventually(() => assert.equal(readFileSync(output, 'utf8'), readFileSync(input, 'utf8')));
  };
  await score.check('Java leads: ours forwards requests, and both run tasks', async () => {
    await configure(ours);
    await copiesOn(ours, javas);
  });
  await score.check('Java leaves: ours takes over, and no line is repeated', async () => {
    await javas.stop();
    await copiesOn(ours);
  });
  await score.check('ours leads: Java forwards requests, and both run tasks', async () => {
    await javas.start();
    await copiesOn(ours, javas);
    await configure(javas);
    for (const name of ['in', 'out'])
      await eventually(async () =>
        assert.ok(
          JSON.stringify(await ours.ask(`GET /connectors/${name}/tasks`)).includes(javas.id),
        ),
      );
    await copiesOn(ours, javas);
  });
  await checkPlugins(score, ours, javas);
  await score.check('ours leaves: Java takes over, and no line is repeated', async () => {
    await ours.stop();
    await copiesOn(javas);
  });
}

async function checkPlugins(
  score: Score,
  ours: ConnectWorker,
  javas: ConnectWorker,
): Promise<void> {
  await score.check('a plugin that Java lacks runs only on ours', async () => {
    // Java would validate the configuration itself, before it forwards the request.
    await ours.put('counter', {
      'connector.class': counter.name,
      topic: 'counts',
      'tasks.max': 2,
    });
    await eventually(async () =>
      assert.deepEqual(await ours.runningTasks('counter'), [ours.id, ours.id]),
    );
    await ours.ask('DELETE /connectors/counter');
  });
  await score.check('a plugin that ours lacks runs only on Java', async () => {
    await ours.put('verifiable', {
      'connector.class': 'org.apache.kafka.connect.tools.VerifiableSinkConnector',
      topics: 'none',
      'tasks.max': 2,
    });
    await eventually(async () =>
      assert.deepEqual(await ours.runningTasks('verifiable'), [javas.id, javas.id]),
    );
  });
}
