/**
 * Upgrades the cluster and changes its voters: kafka-features upgrades from static voters, then
 * kafka-metadata-quorum adds a controller and removes the active one while records are sent.
 */
import assert from 'node:assert/strict';
import type { LoadReport } from './load.ts';
import { underLoad } from './load.ts';
import type { Scene } from './scene.ts';

interface Row {
  readonly id: number;
  readonly directory: string;
  readonly lag: number;
  readonly status: string;
}

export async function raised({ cluster, tools }: Scene): Promise<void> {
  const at = `--bootstrap-server ${cluster.bootstrap}`;
  const level = async (feature: string): Promise<string | undefined> => {
    const printed = await tools.print('features', `${at} describe`);
    const line = printed.split('\n').find((text) => text.includes(`${feature} `)) ?? '';
    return /FinalizedVersionLevel: (\S+)/.exec(line)?.[1];
  };
  assert.equal(await level('metadata.version'), '3.6-IV2');
  assert.equal(await level('kraft.version'), '0');
  const fixed = await tools.run(
    'metadata-quorum',
    `${at} remove-controller -i 1 -d ${'A'.repeat(21)}Q`,
  );
  assert.equal(fixed.status, 1);
  assert.match(
    fixed.stdout + fixed.stderr,
    /doesn't support removing voter because the kraft.version/,
  );
  const printed = await tools.print('features', `${at} upgrade --release-version 4.4`);
  assert.match(printed, /^kraft\.version was upgraded to 1\.$/m);
  assert.match(printed, /^metadata\.version was upgraded to 33\.$/m);
  await cluster.until('features to be seen', async () => (await level('kraft.version')) === '1');
  assert.equal(await level('metadata.version'), '4.4-IV2');
  const back = await tools.run('features', `${at} downgrade --feature kraft.version=0`);
  assert.equal(back.status, 1);
  assert.match(back.stdout, /Can't downgrade the version of this feature\./);
  const status = await tools.print('metadata-quorum', `${at} describe --status`);
  for (const id of cluster.ids) {
    const { controllerPort } = cluster.node(id);
    const endpoint = `CONTROLLER://127.0.0.1:${controllerPort}`;
    const directory = cluster.directoryId(id);
    const voter = `{"id": ${id}, "directoryId": "${directory}", "endpoints": ["${endpoint}"]}`;
    assert.ok(status.includes(voter), `${voter} is missing in ${status}`);
  }
}

/** Adds a fourth controller, and removes the leader. */
export async function votersChanged(scene: Scene): Promise<LoadReport> {
  const { cluster, tools } = scene;
  return underLoad(cluster, 'voters', async () => {
    await cluster.join(4);
    const at = `--bootstrap-server ${cluster.bootstrap}`;
    await cluster.until('node 4 to follow', async () => (await rowOf(scene, 4))?.lag === 0);
    assert.equal((await rowOf(scene, 4))?.status, 'Observer');
    const config = `--command-config ${cluster.configuration(4)}`;
    const added = await tools.print('metadata-quorum', `${at} ${config} add-controller`);
    const directory = cluster.directoryId(4);
    assert.match(added, new RegExp(`Added controller 4 with directory id ${directory}`));
    assert.equal((await rowOf(scene, 4))?.status, 'Follower');
    const again = await tools.run('metadata-quorum', `${at} ${config} add-controller`);
    assert.equal(again.status, 1);
    assert.match(
      again.stderr + again.stdout,
      /is already part of the set of voters \[ReplicaKey\(id=1/,
    );
    await removeLeader(scene);
  });
}

async function removeLeader(scene: Scene): Promise<void> {
  const { cluster, tools } = scene;
  const rows = await replication(scene);
  const leader = rows.find(({ status }) => status === 'Leader');
  assert.ok(leader !== undefined);
  const { id, directory } = leader;
  const at = `--bootstrap-controller ${cluster.controllers}`;
  const printed = await tools.print(
    'metadata-quorum',
    `${at} remove-controller --controller-id ${id} --controller-directory-id ${directory}`,
  );
  assert.match(
    printed,
    new RegExp(`Removed +KRaft controller ${id} with directory id ${directory}`),
  );
  await cluster.until('another controller to lead', async () => {
    const found = (await replication(scene)).find(({ status }) => status === 'Leader');
    return found !== undefined && found.id !== id;
  });
  assert.notEqual((await rowOf(scene, id))?.status, 'Follower');
  const others = (await replication(scene)).filter(({ status }) => status !== 'Observer');
  assert.deepEqual(
    others.map((row) => row.id).toSorted(),
    cluster.ids.filter((other) => other !== id),
  );
}

/** `odradek` does the same: it adds the removed voter again. */
export async function ourCommands(scene: Scene): Promise<void> {
  const { cluster } = scene;
  const rows = await replication(scene);
  const voters = new Set(rows.filter(({ status }) => status !== 'Observer').map(({ id }) => id));
  const id = cluster.ids.find((each) => !voters.has(each));
  assert.ok(id !== undefined);
  const { controllerPort } = cluster.node(id);
  const added = await cluster.odradek(`cluster add-voter ${id} --at 127.0.0.1:${controllerPort}`);
  assert.equal(added, `node ${id} is a voter now, with directory ${cluster.directoryId(id)}\n`);
  const { members } = JSON.parse(await cluster.odradek('quorum --json')) as {
    members: { id: number; role: string }[];
  };
  assert.equal(members.find((member) => member.id === id)?.role, 'voter');
  assert.equal(
    await cluster.odradek(`cluster remove-voter ${id}`),
    `node ${id} is no longer a voter\n`,
  );
  assert.match(await cluster.odradek('cluster status'), /: all is well\nbrokers: 4 of 4 running\n/);
}

/** A controller adds itself as a voter once it has caught up, and updates its address. */
export async function joinedByItself(scene: Scene): Promise<void> {
  const { cluster } = scene;
  await cluster.join(5, { 'controller.quorum.auto.join.enable': true });
  await cluster.until('node 5 to vote', async () => (await rowOf(scene, 5))?.status === 'Follower');
  const port = await cluster.moveController(5);
  await cluster.until('its new address to be known', async () => {
    const { nodes } = await cluster.admin.describeQuorum();
    return nodes.find(({ id }) => id === 5)?.listeners[0]?.port === port;
  });
  await cluster.until('it to be heard there', async () => (await rowOf(scene, 5))?.lag === 0);
}

async function rowOf(scene: Scene, id: number): Promise<Row | undefined> {
  return (await replication(scene)).find((row) => row.id === id);
}

async function replication({ cluster, tools }: Scene): Promise<readonly Row[]> {
  const at = `--bootstrap-server ${cluster.bootstrap}`;
  const printed = await tools.print('metadata-quorum', `${at} describe --replication`);
  const [, ...lines] = printed.trim().split('\n');
  return lines.map((line) => {
    const [id, directory = '', , lag, , , status = ''] = line
      .split('\t')
      .map((cell) => cell.trim());
    return { id: Number(id), directory, lag: Number(lag), status };
  });
}
