/**
 * Runs the tools for replicas and leaders: kafka-reassign-partitions with throttles, both types of
 * kafka-leader-election, kafka-log-dirs and kafka-replica-verification.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Tool } from '../apache-tools/tool.ts';
import type { Scene } from './scene.ts';

interface PlacedReplicas {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
}

const THROTTLE = 20_000_000;
const rates = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
const throttled = [
  'leader.replication.throttled.replicas',
  'follower.replication.throttled.replicas',
];

/** Generates a plan, executes it with a throttle, and verifies it, which removes the throttle. */
export async function reassigned(scene: Scene): Promise<void> {
  const { cluster, tools } = scene;
  await cluster.admin.createTopics([
    {
      name: 'moved',
      assignments: [
        [1, 2, 3],
        [2, 3, 1],
      ],
    },
  ]);
  await fill(scene, 'moved', 2000);
  const at = `--bootstrap-server ${cluster.bootstrap}`;
  const topics = file(scene, 'topics.json', { version: 1, topics: [{ topic: 'moved' }] });
  const generated = await tools.print(
    'reassign-partitions',
    `${at} --generate --topics-to-move-json-file ${topics} --broker-list 2,3,4`,
  );
  const [current = '', proposed = ''] = generated
    .split('\n')
    .filter((line) => line.startsWith('{'));
  assert.deepEqual(
    partitionsIn(current).map(({ replicas }) => replicas),
    [
      [1, 2, 3],
      [2, 3, 1],
    ],
  );
  const wanted = partitionsIn(proposed);
  for (const { replicas } of wanted) assert.deepEqual(replicas.toSorted(), [2, 3, 4]);
  const plan = file(scene, 'plan.json', JSON.parse(proposed));
  const which = `${at} --reassignment-json-file ${plan}`;
  const begun = await tools.print(
    'reassign-partitions',
    `${which} --execute --throttle ${THROTTLE}`,
  );
  assert.match(begun, new RegExp(`The inter-broker throttle limit was set to ${THROTTLE} B/s`));
  assert.match(begun, /Successfully started partition reassignments for moved-0,moved-1/);
  let verified = '';
  await cluster.until('partitions to be moved', async () => {
    verified = await tools.print('reassign-partitions', `${which} --verify`);
    return !verified.includes('is still in progress');
  });
  assert.match(verified, /^Reassignment of partition moved-0 is completed\.$/m);
  assert.match(verified, /^Clearing broker-level throttles on brokers 1,2,3,4$/m);
  for (const { partition, replicas } of wanted) {
    const found = await cluster.partition('moved', partition);
    assert.deepEqual(found.replicas, replicas);
    assert.deepEqual(found.inSyncReplicas.toSorted(), replicas.toSorted());
  }
  assert.deepEqual(await throttles(scene, 'moved'), []);
  assert.equal(await countOf(scene, 'moved'), 2000);
}

/** Lists a throttled reassignment, and cancels it. */
export async function cancelled(scene: Scene): Promise<void> {
  const { cluster, tools } = scene;
  await cluster.admin.createTopics([{ name: 'kept', assignments: [[2, 3]] }]);
  await fill(scene, 'kept', 4000, 500);
  const at = `--bootstrap-server ${cluster.bootstrap}`;
  const partitions = [{ topic: 'kept', partition: 0, replicas: [4, 3] }];
  const which = `${at} --reassignment-json-file ${file(scene, 'away.json', { version: 1, partitions })}`;
  // So slow that it cannot finish before it is cancelled.
  await tools.print('reassign-partitions', `${which} --execute --throttle 1000`);
  assert.deepEqual(
    (await throttles(scene, 'kept')).toSorted(),
    [...rates, ...throttled].toSorted(),
  );
  const list = await tools.print('reassign-partitions', `${at} --list`);
  assert.match(list, /kept-0: replicas: 4,3,2\. adding: 4\. removing: 2\./);
  const back = await tools.print('reassign-partitions', `${which} --cancel`);
  assert.match(back, /Successfully cancelled partition reassignment for: kept-0/);
  const { replicas } = await cluster.partition('kept');
  // The remaining replicas keep the plan's order, like in Apache Kafka.
  assert.deepEqual(replicas, [3, 2]);
  assert.deepEqual(await throttles(scene, 'kept'), []);
  assert.match(
    await tools.print('reassign-partitions', `${at} --list`),
    /No partition reassignments found/,
  );
}

/** Elects preferred leaders, and an unclean leader when no replica is in sync. */
export async function elected(scene: Scene): Promise<void> {
  const { cluster, tools } = scene;
  const [voter, ...observers] = await byVote(scene);
  const [observer] = observers.slice(-1);
  assert.ok(voter !== undefined && observer !== undefined);
  await cluster.admin.createTopics([
    { name: 'led', assignments: [[observer, voter]], configs: { 'min.insync.replicas': '1' } },
  ]);
  const at = `--bootstrap-server ${cluster.bootstrap}`;
  const which = `${at} --topic led --partition 0 --election-type`;
  const idle = await tools.print('leader-election', `${which} preferred`);
  assert.match(idle, /Valid replica already elected for partitions led-0/);
  await cluster.node(observer).stop();
  await leaderIs(scene, voter);
  await cluster.node(observer).restart();
  await cluster.until('both to be in sync', async () => {
    return (await cluster.partition('led')).inSyncReplicas.length === 2;
  });
  const preferred = await tools.print('leader-election', `${which} preferred`);
  assert.match(
    preferred,
    /Successfully completed leader election \(PREFERRED\) for partitions led-0/,
  );
  await leaderIs(scene, observer);
  await cluster.node(voter).kill9();
  await cluster.until('one replica to be left', async () => {
    return (await cluster.partition('led')).inSyncReplicas.join() === String(observer);
  });
  await cluster.node(observer).kill9();
  await leaderIs(scene, -1);
  await cluster.node(voter).restart();
  await cluster.until('the voter to serve', async () => {
    const { brokers } = await cluster.admin.describeCluster();
    return brokers.some(({ id }) => id === voter);
  });
  assert.equal((await cluster.partition('led')).leader, -1);
  const unclean = await tools.print('leader-election', `${which} unclean`);
  assert.match(unclean, /Successfully completed leader election \(UNCLEAN\) for partitions led-0/);
  await leaderIs(scene, voter);
  await cluster.node(observer).restart();
  await cluster.until('both to be in sync again', async () => {
    return (await cluster.partition('led')).inSyncReplicas.length === 2;
  });
}

/** Checks that replicas are where the metadata says, and complete. */
export async function compared(scene: Scene): Promise<void> {
  const { cluster, tools } = scene;
  const printed = await tools.print(
    'log-dirs',
    `--bootstrap-server ${cluster.bootstrap} --describe`,
  );
  const { brokers } = JSON.parse(printed.slice(printed.indexOf('{'))) as {
    brokers: {
      broker: number;
      logDirs: {
        error: unknown;
        logDir: string;
        partitions: { partition: string; size: number }[];
      }[];
    }[];
  };
  assert.deepEqual(brokers.map(({ broker }) => broker).toSorted(), cluster.ids);
  for (const { broker, logDirs } of brokers) {
    const [directory] = logDirs;
    assert.equal(directory?.error, null);
    assert.equal(directory?.logDir, cluster.node(broker).dataDirectory);
    for (const partition of [0, 1]) {
      const { replicas } = await cluster.partition('moved', partition);
      const names: readonly string[] = directory?.partitions.map((each) => each.partition) ?? [];
      assert.equal(
        names.includes(`moved-${partition}`),
        replicas.includes(broker),
        `moved-${partition} on ${broker}`,
      );
    }
  }
  await using tool = await Tool.start('ReplicaVerificationTool', [
    ...['--broker-list', cluster.bootstrap, '--topics-include', 'moved|voters', '--time', '-2'],
    ...['--report-interval-ms', '300'],
  ]);
  const verdict = /max lag is (\d+) for partition \S+ at offset (\d+) among 5 partitions/;
  await tool.until('it has compared all', () => {
    const [, lag, offset] = verdict.exec(tool.output.split('\n').at(-2) ?? '') ?? [];
    return lag === '0' && Number(offset) > 0;
  });
}

async function leaderIs({ cluster }: Scene, id: number): Promise<void> {
  await cluster.until(`${id} to lead`, async () => (await cluster.partition('led')).leader === id);
}

/** Voters that are not the leader, then observers. */
async function byVote({ cluster }: Scene): Promise<readonly number[]> {
  const { leaderId, voters } = await cluster.admin.describeQuorum();
  const voting = voters.map(({ id }) => id);
  const followers = voting.filter((id) => id !== leaderId);
  return [...followers, ...cluster.ids.filter((id) => !voting.includes(id))];
}

async function fill({ cluster }: Scene, topic: string, count: number, size = 100): Promise<void> {
  await cluster.send(topic, count, 'x'.repeat(size));
}

async function countOf({ cluster }: Scene, topic: string): Promise<number> {
  const printed = await cluster.odradek(`offsets ${topic}`);
  const rows = printed
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/ +/));
  return rows.reduce((sum, cells) => sum + (cells[0] === topic ? Number(cells[2]) : 0), 0);
}

/** All throttle configs that are set. */
async function throttles({ cluster }: Scene, topic: string): Promise<readonly string[]> {
  const described = await cluster.admin.describeConfigs([
    ...cluster.ids.map((id) => ({ type: 'broker' as const, name: String(id) })),
    { type: 'topic' as const, name: topic },
  ]);
  const set = described.flatMap(({ entries }) =>
    entries.filter(
      ({ name, value, source }) =>
        [...rates, ...throttled].includes(name) && source.startsWith('DYNAMIC') && value !== '',
    ),
  );
  return [...new Set(set.map(({ name }) => name))];
}

function partitionsIn(json: string): readonly PlacedReplicas[] {
  const { partitions } = JSON.parse(json) as { partitions: readonly PlacedReplicas[] };
  return partitions.toSorted((one, other) => one.partition - other.partition);
}

function file({ tools }: Scene, name: string, content: unknown): string {
  const path = join(tools.folder, name);
  writeFileSync(path, JSON.stringify(content));
  return path;
}
