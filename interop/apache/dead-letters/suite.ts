/**
 * The suite "dead-letters": a cluster with brokers of both kinds. Each leads a shared partition whose
 * dead-letter queue is on the other, and each finishes letters that the other has begun.
 */
import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { MixedCluster } from '../mixed-cluster/cluster.ts';
import { ARCHIVED, ARCHIVING, Jobs } from './jobs.ts';

export const deadLetters: Suite = {
  name: 'dead-letters',
  proves:
    'share groups write the same dead letters as in Apache Kafka, and each kind of node finishes the other’s',
  inputs: ['packages/broker'],
  run: runDeadLetters,
};

const [OURS, APACHE, SPARE] = [1, 2, 3];
const ENABLED = { 'errors.deadletterqueue.group.enable': 'true' };

async function runDeadLetters(score: Score, { target }: SuiteOptions): Promise<void> {
  const jars = await java();
  if (!jars.ok) return score.skip('dead-letters', jars.missing);
  await using cluster = await MixedCluster.start({
    members: [
      { id: OURS, kind: target },
      { id: APACHE, kind: 'apache', roles: 'broker' },
      { id: SPARE, kind: target, roles: 'broker' },
    ],
    properties: {
      'errors.deadletterqueue.auto.create.topics.enable': true,
      'log.message.timestamp.type': 'LogAppendTime',
    },
  });
  await using jobs = new Jobs(cluster.node(OURS).bootstrap);
  await eventually(async () => {
    const { brokers } = await jobs.admin.describeCluster();
    assert.equal(brokers.filter(({ isFenced }) => !isFenced).length, 3);
  });
  const compare = (name: string, run: (leader: number, other: number) => Promise<unknown>) =>
    score.check(name, async () => {
      const [ours, apaches] = await Promise.all([run(OURS, APACHE), run(APACHE, OURS)]);
      assert.deepEqual(ours, apaches);
    });
  await compare('copies, headers, partitions and stored states are the same', (leader, other) =>
    withCopies(jobs, leader, other),
  );
  await compare('created queues, and letters without copies, are the same', (leader) =>
    withoutQueue(jobs, leader),
  );
  // Apache Kafka gives a letter up after a few attempts, so it cannot wait for another one's start.
  if (target === 'apache') return;
  await score.check('each kind of node finishes the letters that the other has begun', () =>
    handOver(jobs, cluster),
  );
}

async function withCopies(jobs: Jobs, leader: number, other: number): Promise<unknown> {
  const name = `copies-${leader}`;
  const configs = { ...ENABLED, 'max.message.bytes': '2000' };
  await jobs.admin.createTopics([
    { name: `dlq.${name}`, assignments: [[other], [other]], configs },
  ]);
  const values = ['reject', 'release', null, 'fits'.padEnd(1600), 'too large'.padEnd(3000)];
  await jobs.prepare(name, [leader], values, { copies: true });
  await jobs.giveUp(name, values.length + 1);
  const letters = await jobs.letters(name, values.length);
  await jobs.untilStored(name, ARCHIVED, values.length);
  return { letters, states: await jobs.storedStates(name) };
}

async function withoutQueue(jobs: Jobs, leader: number): Promise<unknown> {
  const name = `created-${leader}`;
  await jobs.prepare(name, [leader], ['reject'], { copies: false });
  await jobs.giveUp(name, 1);
  await jobs.untilStored(name, ARCHIVED, 1);
  const letters = await jobs.letters(name, 1);
  const [queue] = await jobs.admin.describeConfigs([{ type: 'topic', name: `dlq.${name}` }]);
  const own = queue?.entries.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG');
  return { letters, settings: own?.map((each) => `${each.name}=${each.value}`).sort() };
}

/** The queues are on a broker that is down until the shared partitions have other leaders. */
async function handOver(jobs: Jobs, cluster: MixedCluster): Promise<void> {
  const [fromOurs, fromApache] = ['from-ours', 'from-apache'];
  for (const [name, replicas] of [
    [fromOurs, [OURS, APACHE]],
    [fromApache, [APACHE, OURS]],
  ] as const) {
    await jobs.admin.createTopics([
      { name: `dlq.${name}`, assignments: [[SPARE]], configs: ENABLED },
    ]);
    await jobs.prepare(name, replicas, ['reject'], { copies: true });
  }
  await cluster.node(SPARE).stop();
  await jobs.giveUp(fromOurs, 1);
  await jobs.giveUp(fromApache, 1);
  // Before it gives the letter up.
  await cluster.node(APACHE).kill9();
  await cluster.start(APACHE, 'apache');
  await jobs.moveTo(fromOurs, APACHE);
  await jobs.moveTo(fromApache, OURS);
  for (const name of [fromOurs, fromApache])
    assert.deepEqual(await jobs.storedStates(name), { 0: [`${ARCHIVING}×1`] }, name);
  await cluster.start(SPARE, 'odradek');
  const [first, second] = await Promise.all(
    [fromOurs, fromApache].map((name) => jobs.whileJoined(name, () => jobs.letters(name, 1))),
  );
  assert.deepEqual(first, second);
}
