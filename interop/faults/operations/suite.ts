/**
 * The suite "operations": random actions of an operator on three or four nodes, under Java and
 * librdkafka clients. `--actions` sets their number. `--seed` repeats the choices, but not the timing.
 */
import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import { MixedCluster } from '../../apache/mixed-cluster/cluster.ts';
import { mustBeEqual, storedLog } from '../../apache/mixed-cluster/logs.ts';
import { Operator } from '../../apache/mixed-cluster/operations.ts';
import type { Scene } from '../../apache/mixed-cluster/partitions.ts';
import { NodeCluster } from '../../harness/brokers/cluster.ts';
import { randomOf } from '../../harness/programs/random.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { backUp, roundOfActions, VOTERS } from './actions.ts';
import { assertSameRecords, Load, loadCommands, PARTITIONS, TOPIC } from './load.ts';

const ACTIONS_ALL = 200;

export const operations: Suite = {
  name: 'operations',
  proves: 'nothing acknowledged is lost when disks, nodes and the size of a cluster change',
  inputs: ['packages/broker', 'packages/operations', 'packages/cli/src/commands', 'interop/peers'],
  ciParts: [],
  hasLongRun: true,
  run: runOperations,
};

async function runOperations(
  score: Score,
  { target, all, actions, seed = 1 }: SuiteOptions,
): Promise<void> {
  if (target === 'apache') return score.skip('operations', 'Apache Kafka repairs no damage');
  const commands = await loadCommands();
  if (!commands.ok) return score.skip('operations', commands.missing);
  await using cluster = await MixedCluster.start({
    members: VOTERS.map((id) => ({ id, kind: 'odradek' })),
    properties: { 'min.insync.replicas': 2, 'log.check.interval.ms': 2000 },
  });
  await using operator = new Operator(cluster);
  const scene = { cluster, operator };
  await operator.brokers(VOTERS);
  await operator.createTopic(TOPIC, { partitions: PARTITIONS }, { 'segment.ms': '5000' });
  using java = new Load('Java', commands.value.java, cluster.bootstrap);
  using librdkafka = new Load('librdkafka', commands.value.librdkafka, cluster.bootstrap);
  const loads = [java, librdkafka];
  const settle = () => Promise.all([untilHealthy(scene), ...loads.map((load) => load.advances())]);
  await settle();
  for (const id of VOTERS) backUp(scene, id);
  await settle();

  const random = randomOf(seed);
  const plan = roundOfActions(random);
  const count = actions ?? (all ? ACTIONS_ALL : plan.length);
  await score.check(`the cluster recovers from ${count} actions of seed ${seed}`, async () => {
    const startMs = performance.now();
    for (let number = 1; number <= count; number++) {
      if (plan.length === 0) plan.push(...roundOfActions(random));
      const seconds = Math.round((performance.now() - startMs) / 1000);
      const say = (what: string): void => score.say(`${number} at ${seconds} s: ${what}`);
      await plan.shift()?.({ ...scene, random, number, say });
      await settle();
    }
  });
  await Promise.all(loads.map((load) => load.finishWriting()));
  await checkRecords(score, scene, loads);
}

/** Waits until all replicas are in sync, and hold the same bytes beyond the present end of the log. */
async function untilHealthy({ cluster, operator }: Scene): Promise<void> {
  await operator.brokers(cluster.brokerIds);
  const sizes: number[] = [];
  await eventually(
    async () => {
      for (const topic of await operator.topics()) {
        for (const {
          partition,
          replicas,
          inSyncReplicas,
          offlineReplicas,
        } of await operator.partitions(topic)) {
          const name = `${topic}-${partition}`;
          assert.ok(
            inSyncReplicas.length === replicas.length,
            `${name} is in sync only on ${inSyncReplicas.join()}`,
          );
          assert.ok(
            offlineReplicas.length === 0,
            `${name} is offline on ${offlineReplicas.join()}`,
          );
          if (topic !== TOPIC) continue;
          const logs = replicas.map((id) => storedLog(cluster.node(id), name));
          const size = (sizes[partition] ??= Math.max(...logs.map(({ length }) => length)));
          const isSame = (log: Buffer): boolean =>
            log.length > size && logs[0]?.compare(log, 0, size, 0, size) === 0;
          assert.ok(logs.every(isSame), `the replicas of ${name} differ, or do not grow`);
        }
      }
    },
    { pauseMs: 200 },
  );
}

async function checkRecords(
  score: Score,
  { cluster, operator }: Scene,
  loads: readonly Load[],
): Promise<void> {
  const acknowledged = loads.flatMap((load) => load.acknowledged);
  score.say(`${acknowledged.length} records were acknowledged`);
  for (const load of loads) {
    await score.check(`the group of ${load.name} has read them in order`, () =>
      eventually(() => assertSameRecords(load.read, acknowledged)),
    );
    score.say(`${load.redeliveredCount} were delivered to it again`);
  }
  await score.check('the topic has exactly these, once and in order', async () => {
    await using reader = new NodeCluster('odradek', [], cluster.bootstrap);
    const read: string[] = [];
    await reader.readCommitted(TOPIC, (value) => read.push(value));
    assertSameRecords(read, acknowledged);
  });
  await score.check('its replicas are equal byte for byte', async () => {
    for (const { partition, replicas } of await operator.partitions(TOPIC)) {
      await mustBeEqual(
        replicas.map((id) => cluster.node(id)),
        `${TOPIC}-${partition}`,
      );
    }
  });
  await score.check('cluster verify finds nothing in any topic', () =>
    operator.run('cluster verify'),
  );
}
