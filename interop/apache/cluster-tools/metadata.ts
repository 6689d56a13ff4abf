/** Runs kafka-cluster and kafka-metadata-shell. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { scripts } from '../../harness/brokers/nodes.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import type { Scene } from './scene.ts';

/** Lists brokers and controllers, and unregisters a broker. */
export async function listed({ cluster, tools }: Scene): Promise<void> {
  const at = `--bootstrap-server ${cluster.bootstrap}`;
  const id = await tools.print('cluster', `cluster-id ${at}`);
  assert.equal(id, `Cluster ID: ${cluster.clusterId}\n`);
  const lines = async (words: string): Promise<string[]> => {
    const [, ...rows] = (await tools.print('cluster', `list-endpoints ${words}`))
      .trim()
      .split('\n');
    return rows.map((row) => row.trim().replaceAll(/ +/g, ' ')).toSorted();
  };
  assert.deepEqual(
    await lines(at),
    cluster.ids.map((each) => `${each} 127.0.0.1 ${cluster.node(each).port} null unfenced broker`),
  );
  const controllers = await lines(`--bootstrap-controller ${cluster.controllers}`);
  assert.deepEqual(
    controllers,
    cluster.ids.map((each) => {
      return `${each} 127.0.0.1 ${cluster.node(each).controllerPort} null controller`;
    }),
  );
}

export async function forgotten({ cluster, tools }: Scene): Promise<void> {
  const { voters } = await cluster.admin.describeQuorum();
  const id = cluster.ids.find((each) => voters.every((voter) => voter.id !== each));
  assert.ok(id !== undefined);
  const others = cluster.ids.filter((each) => each !== id);
  const at = `--bootstrap-server ${others.map((each) => cluster.node(each).bootstrap).join(',')}`;
  await cluster.node(id).stop();
  const fenced = await tools.print('cluster', `list-endpoints ${at} --include-fenced-brokers`);
  assert.match(fenced, new RegExp(`^${id} .* fenced +broker *$`, 'm'));
  const printed = await tools.print('cluster', `unregister ${at} --id ${id}`);
  assert.match(printed, new RegExp(`Broker ${id} is no longer registered\\.`));
  const left = await tools.print('cluster', `list-endpoints ${at} --include-fenced-brokers`);
  assert.doesNotMatch(left, new RegExp(`^${id} `, 'm'));
  const gone = await tools.print('cluster', `unregister-controller ${at} --id ${id}`);
  assert.equal(gone, `Controller ${id} is no longer registered.\n`);
  const controllers = others.map((each) => `127.0.0.1:${cluster.node(each).controllerPort}`);
  const line = `api-versions --bootstrap-controller ${controllers.join(',')}`;
  await cluster.until('the controllers to forget it', async () => {
    const versions = await tools.print('cluster', line);
    const asked = Array.from(versions.matchAll(/\(id: (\d+) .* -> \($/gm), ([, each]) =>
      Number(each),
    );
    return asked.join() === others.join() && !versions.includes('ERROR');
  });
  const ours = await runOrThrow(join(scripts, 'kafka-cluster.sh'), line.split(' '));
  assert.equal(ours.stdout, await tools.print('cluster', line));
}

/**
 * Apache's metadata shell reads our snapshot: topics, features, and brokers with their directories.
 */
export async function snapshotRead({ cluster, tools }: Scene): Promise<void> {
  const { voters } = await cluster.admin.describeQuorum();
  const [voter] = voters;
  assert.ok(voter !== undefined);
  let snapshot: string | undefined;
  await cluster.until('a snapshot', () => {
    snapshot = cluster.snapshot(voter.id);
    return snapshot !== undefined;
  });
  const shell = (words: string): Promise<string> => tools.shell(snapshot ?? '', words);
  assert.equal(await shell('ls /image/features'), FEATURES);
  const broker = await shell(`cat /image/cluster/brokers/${voter.id}`);
  assert.match(broker, new RegExp(`id=${voter.id}, .*port=${cluster.node(voter.id).port}`));
  // Registrations with release 3.6 had no directories.
  assert.match(broker, new RegExp(`directories=\\[${cluster.directoryId(voter.id)}\\]`));
  const topics = (await shell('ls /image/topics/byName')).trim().split('\n');
  assert.deepEqual(topics, (await cluster.admin.listTopics()).map(({ name }) => name).toSorted());
}

const FEATURES = `${[
  'finalized_eligible.leader.replicas.version',
  'finalized_group.version',
  'finalized_share.version',
  'finalized_streams.version',
  'finalized_transaction.version',
  'metadataVersion',
].join('\n')}\n`;
