/** What happens to nodes, disks, certificates and settings. Each incident ends with its cure. */
import { copyFileSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { createAuthority, createCertificate, type Incidents, type Scene } from './scene.ts';

const majorityAlerts = {
  alerts: ['BrokerUnreachable', 'NoController'],
  // If the remaining node coordinates a group that had lag, which it can no longer commit.
  possibleAlerts: ['GroupStuck'],
};

async function followerId({ cluster }: Scene): Promise<number> {
  return ((await cluster.activeController()) % 3) + 1;
}

/** Restarts a node with these lines after its settings, and returns the function that undoes it. */
async function restartWith(scene: Scene, id: number, lines: string): Promise<() => Promise<void>> {
  const node = scene.cluster.node(id);
  const file = join(node.folder, 'server.properties');
  const before = readFileSync(file, 'utf8');
  writeFileSync(file, `${before}\n${lines}\n`);
  await node.restart();
  return () => {
    writeFileSync(file, before);
    return node.restart();
  };
}

export const nodeIncidents: Incidents = {
  async 'one voter is dead'(scene) {
    const id = await followerId(scene);
    await scene.cluster.node(id).kill9();
    await scene.expect({ cause: 'BrokerDown', affected: new RegExp(`^broker ${id}$`) });
    await scene.cluster.start();
  },

  async 'the active controller is dead'(scene) {
    const id = await scene.cluster.activeController();
    await scene.cluster.node(id).kill9();
    await scene.expect({ cause: 'BrokerDown', affected: new RegExp(`^broker ${id}$`) });
    await scene.cluster.start();
  },

  async 'a broker is frozen'(scene) {
    const id = await followerId(scene);
    const affected = new RegExp(`^broker ${id}\\b`);
    scene.cluster.node(id).freeze();
    await scene.expect({ cause: 'BrokerUnreachable', affected, alerts: ['BrokerDown'] });
    await scene.expect({ cause: 'BrokerDown', affected });
    scene.cluster.node(id).thaw();
  },

  async 'the majority is dead'(scene) {
    await Promise.all([2, 3].map((id) => scene.cluster.node(id).kill9()));
    const affected = /^broker 2 at .*\nbroker 3 at /;
    await scene.expect({ cause: 'MajorityLost', affected, ...majorityAlerts });
    await scene.cluster.start();
  },

  async 'the majority is frozen'(scene) {
    for (const id of [1, 2]) scene.cluster.node(id).freeze();
    const affected = /^broker 1 at .*\nbroker 2 at /;
    await scene.expect({ cause: 'MajorityLost', affected, ...majorityAlerts });
    for (const id of [1, 2]) scene.cluster.node(id).thaw();
  },

  async 'the leader is frozen, and another voter is lost'(scene) {
    const [leader, other] = [await scene.cluster.activeController(), await followerId(scene)];
    scene.cluster.node(leader).freeze();
    await scene.cluster.node(other).kill9();
    await scene.expect({ cause: 'MajorityLost', affected: /^broker /, ...majorityAlerts });
    scene.cluster.node(leader).thaw();
    await scene.cluster.start();
  },

  async 'a partition has lost its only replica'(scene) {
    const id = await followerId(scene);
    await scene.cluster.createTopic('lone', { assignments: [[id]] });
    await scene.cluster.node(id).kill9();
    const alerts = ['BrokerDown', 'PartitionsOffline'];
    await scene.expect({ cause: 'BrokerDown', affected: /^broker/, alerts });
    await scene.cluster.start();
    await scene.admin.deleteTopics(['lone']);
  },

  async 'a topic needs all its replicas, and one is down'(scene) {
    await scene.cluster.createTopic('strict', { configs: { 'min.insync.replicas': '3' } });
    await scene.cluster.node(await followerId(scene)).stop();
    const alerts = ['BrokerDown', 'TooFewReplicasInSync'];
    await scene.expect({ cause: 'BrokerDown', affected: /^broker/, alerts });
    await scene.cluster.start();
    await scene.admin.deleteTopics(['strict']);
  },

  async 'a disk is almost full'(scene) {
    const [disk = ''] = scene.disks;
    const { bavail, bsize } = statfsSync(disk);
    writeFileSync(join(disk, 'ballast'), Buffer.alloc(Math.floor(bavail * bsize * 0.95)));
    await scene.expect({ cause: 'DiskAlmostFull', affected: /data on broker 1 \(\d+ MB usable/ });
    rmSync(join(disk, 'ballast'));
  },

  async 'one of two disks fails'(scene) {
    const id = await followerId(scene);
    const node = scene.cluster.node(id);
    const disk = scene.disks[id - 1];
    await node.stop();
    const file = join(node.folder, 'server.properties');
    const before = readFileSync(file, 'utf8');
    writeFileSync(file, `${before}\nlog.dirs=${disk}/data,${disk}/second\n`);
    await node.format('--ignore-formatted');
    await node.start();
    await scene.expectWell();
    rmSync(`${disk}/second`, { recursive: true });
    await scene.expect({ cause: 'DiskFailed', affected: /second on broker/ });
    writeFileSync(file, before);
    await node.restart();
  },

  async 'a disk is replaced that had the only replica of a partition'(scene) {
    const id = await followerId(scene);
    await scene.cluster.createTopic('gone', { assignments: [[id]] });
    await scene.client.producer().send({ topic: 'gone', value: 'lost' });
    const node = scene.cluster.node(id);
    await node.kill9();
    rmSync(`${scene.disks[id - 1]}/data`, { recursive: true });
    await node.format();
    await node.start();
    const alerts = ['PartitionsOffline'];
    const finding = await scene.expect({
      cause: 'ReplicasOffline',
      affected: /^gone-0 on/,
      alerts,
    });
    await scene.follow(finding, /cluster recover --execute/);
    await scene.expectWell();
    await scene.admin.deleteTopics(['gone']);
  },

  async 'the only replica is damaged'(scene) {
    const id = await followerId(scene);
    await scene.cluster.createTopic('frail', { assignments: [[id]] });
    const producer = scene.client.producer();
    for (const value of ['first', 'second', 'third'])
      await producer.send({ topic: 'frail', value });
    await scene.cluster.node(id).stop();
    const segment = `${scene.disks[id - 1]}/data/frail-0/${'0'.repeat(20)}.log`;
    writeFileSync(segment, readFileSync(segment, 'latin1').replace('second', 'SECOND'), 'latin1');
    await scene.cluster.start();
    await scene.cluster.whenComplete();
    await scene.odradek('cluster verify frail');
    await scene.expect({ cause: 'LogDamaged', affected: /^frail-0 on broker \d, offsets 1 to 1/ });
    await scene.admin.deleteTopics(['frail']);
  },

  async 'a broker advertises a wrong address'(scene) {
    const id = await followerId(scene);
    const port = await freePort();
    const settings = readFileSync(join(scene.cluster.node(id).folder, 'server.properties'), 'utf8');
    const [peers] = /PEERS:\/\/[\d.:]+/.exec(settings) ?? [];
    const wrong = `advertised.listeners=CLIENTS://127.0.0.1:${port},${peers}`;
    const undo = await restartWith(scene, id, wrong);
    const affected = new RegExp(`^broker ${id} at 127.0.0.1:${port}: `);
    await scene.expect({ cause: 'BrokerUnreachable', affected, alerts: [] });
    await undo();
  },

  async 'a broker advertises the address of another one'(scene) {
    const id = await followerId(scene);
    const { brokers } = await scene.admin.describeCluster();
    const port = brokers.find((each) => each.id !== id)?.port;
    const settings = readFileSync(join(scene.cluster.node(id).folder, 'server.properties'), 'utf8');
    const [peers] = /PEERS:\/\/[\d.:]+/.exec(settings) ?? [];
    const wrong = `advertised.listeners=CLIENTS://127.0.0.1:${port},${peers}`;
    const undo = await restartWith(scene, id, wrong);
    const affected = new RegExp(`^broker ${id} advertises 127.0.0.1:${port}, the address of`);
    await scene.expect({ cause: 'BrokerUnreachable', affected, alerts: [] });
    await undo();
  },

  async 'a renewed certificate is from an unknown authority'(scene) {
    const other = temporaryFolder('authority');
    await createAuthority(other);
    await createCertificate(other, 365);
    const store = join(scene.certificates, 'node.store.pem');
    copyFileSync(store, `${store}.good`);
    copyFileSync(join(other, 'node.store.pem'), store);
    await scene.expect({ cause: 'KeysRefused', affected: /^PEERS on broker 1/ });
    copyFileSync(`${store}.good`, store);
  },

  async 'a certificate is about to expire'(scene) {
    await createCertificate(scene.certificates, 3);
    await scene.expect({ cause: 'CertificateExpires', affected: /^PEERS on broker 1, at 2/ });
    await createCertificate(scene.certificates, 365);
  },

  async 'a renewed key store is invalid'(scene) {
    const store = join(scene.certificates, 'node.store.pem');
    copyFileSync(store, `${store}.good`);
    writeFileSync(store, 'no keys');
    await scene.expect({ cause: 'KeysRefused', affected: /^PEERS on broker 1/ });
    copyFileSync(`${store}.good`, store);
  },

  async 'an internal topic has one replica, since the other brokers are cordoned'(scene) {
    await scene.odradek('configs alter broker --set auto.replica.rebalance.enable=false');
    for (const id of [2, 3])
      await scene.odradek(`configs alter broker ${id} --set cordoned.log.dirs=*`);
    const configs = { 'cleanup.policy': 'compact' };
    await scene.cluster.createTopic('_schemas', { assignments: [[1]], configs });
    await scene.expect({
      cause: 'InternalTopicBelowFactor',
      affected: /^_schemas \(1 of 3/,
    });
    for (const id of [2, 3]) await scene.odradek(`cluster drain --broker ${id} --undo`);
    await scene.odradek('configs alter broker --delete auto.replica.rebalance.enable');
  },

  async 'an internal topic deletes old records'(scene) {
    await scene.odradek('configs alter topic __consumer_offsets --set cleanup.policy=delete');
    const affected = /^__consumer_offsets$/;
    const finding = await scene.expect({ cause: 'InternalTopicExpires', affected, alerts: [] });
    await scene.follow(finding, /configs alter/);
  },

  async 'a throttle is left over'(scene) {
    await scene.odradek('configs alter broker 2 --set leader.replication.throttled.rate=100');
    const finding = await scene.expect({
      cause: 'ThrottleLeftOver',
      affected: /^broker 2/,
      alerts: [],
    });
    await scene.follow(finding, /configs alter broker 2 --delete/);
  },
};
