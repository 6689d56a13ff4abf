/** Replicas that differ although each is intact: the background comparison names them, and changes nothing. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Client } from '@odradek/client/any-world';
import { crc32c } from '@odradek/wire/records';
import { filesOf, intactBatches } from './checkers/stored-batches.ts';
import { DATA, type SimulatedNode } from './cluster/node.ts';
import { Scene } from './scenarios/scene.ts';
import { TIER_SETTINGS } from './store/store.ts';

const COUNT = 20;
const COMPACTED = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' };
const COMPARISONS = 'odradek_log_comparisons_total';
/** Positions in a batch. */
const AT = { crc: 17, checked: 21 };

interface Setup {
  readonly configs?: Readonly<Record<string, string>>;
  readonly keyAt?: (offset: number) => string;
  /** Those without a value are tombstones. */
  readonly valueAt?: (offset: number) => string | null;
}

/** Runs `script` with a partition of one-record batches in four segments, led by the first of three nodes. */
async function play(
  { configs = {}, keyAt = String, valueAt = (offset) => `record ${offset}` }: Setup,
  script: (scene: Scene, client: Client) => Promise<void>,
): Promise<void> {
  const settings = {
    ...('remote.storage.enable' in configs && TIER_SETTINGS),
    'offsets.topic.num.partitions': '1',
    'log.check.interval.ms': '1000',
    'log.cleaner.enable': 'false',
    'log.cleaner.backoff.ms': '200',
    'log.retention.check.interval.ms': '1000',
  };
  const prepared = async (scene: Scene): Promise<void> => {
    await scene.createTopic({ name: 't', partitionCount: 1, replicas: [1, 2, 3], configs });
    const client = scene.client('shop');
    const producer = client.producer();
    for (let offset = 0; offset < COUNT; offset++) {
      await producer.send({ topic: 't', partition: 0, key: keyAt(offset), value: valueAt(offset) });
      if (offset % 5 !== 4 || offset === COUNT - 1) continue;
      for (const { insides } of scene.cluster.nodes) insides?.replicas.byName('t', 0)?.log.roll();
    }
    await script(scene, client);
  };
  await Scene.play('', settings, prepared, 1, { nodeCount: 3 });
}

/** Changes the last byte of a value, with a checksum that fits. */
function forge(node: SimulatedNode, index: number): void {
  const { file, position, bytes } = intactBatches(node.machine.drive.image, 't-0')[index]!;
  const forged = Buffer.from(bytes);
  forged.write('?', forged.length - 2);
  forged.writeUInt32BE(crc32c(forged.subarray(AT.checked)) >>> 0, AT.crc);
  file.write(forged, position);
}

async function whileStopped(scene: Scene, id: number, change: (node: SimulatedNode) => void) {
  const node = scene.cluster.node(id);
  await scene.cluster.stopNode(node);
  change(node);
  await scene.cluster.startNode(node);
}

function remove({ machine: { drive } }: SimulatedNode, pattern: RegExp): void {
  for (const name of [...filesOf(drive.image, 't-0').keys()]) {
    const path = `${DATA}/t-0/${name.split('/').at(-1)}`;
    if (pattern.test(path)) drive.apply({ type: 'remove', path });
  }
}

function contentOf({ machine }: SimulatedNode): string[] {
  return intactBatches(machine.drive.image, 't-0').map(({ bytes }) => bytes.toString('hex'));
}

/** As the doctor gets them, from all brokers that run. */
async function reported({ cluster }: Scene, client: Client): Promise<string[]> {
  const up = cluster.nodes.filter(({ state }) => state === 'up');
  const gauges = await Promise.all(up.map(({ id }) => client.admin().describeGauges(id)));
  const all = gauges
    .flatMap((own) => own ?? [])
    .filter(({ name }) => name === 'odradek_log_first_differing_offset')
    .map(({ subject, value }) => {
      const [topic, partition, type, broker, ...others] = subject.split(',');
      return `${topic}-${partition} @${value} ${broker} ${type} ${others.toSorted().join()}`;
    });
  return [...new Set(all)].toSorted();
}

async function firstReport(scene: Scene, client: Client): Promise<string[]> {
  await scene.until('a report', async () => (await reported(scene, client)).length > 0);
  return reported(scene, client);
}

const untilNoReport = (scene: Scene, client: Client): Promise<void> =>
  scene.until('no report', async () => (await reported(scene, client)).length === 0);

function metricOf({ insides }: SimulatedNode, name: string, label: string): number {
  const samples = [...insides!.metrics.named(new Set([name]))].flatMap((each) => [
    ...each.samples(),
  ]);
  return samples.find(({ labels = {} }) => Object.values(labels).includes(label))?.value ?? 0;
}

/** Waits until the leader has found the replicas equal a few more times. */
async function untilCompared(scene: Scene): Promise<void> {
  const count = (): number => metricOf(scene.node, COMPARISONS, 'equal');
  const before = count();
  await scene.until('comparisons', () => count() >= before + 3);
}

for (const id of [1, 3]) {
  test(`other records on broker ${id} are named, until its folder is copied anew`, () =>
    play({}, async (scene, client) => {
      const { nodes } = scene.cluster;
      forge(scene.cluster.node(id), 7);
      const contents = nodes.map(contentOf);
      const others = [1, 2, 3].filter((each) => each !== id).join();
      assert.deepEqual(await firstReport(scene, client), [`t-0 @7 ${id} differs ${others}`]);
      const warning = nodes
        .flatMap(({ lines }) => lines)
        .find(({ message }) => message.endsWith('partition differ'));
      assert.partialDeepStrictEqual(warning?.fields, { topic: 't', firstOffset: 7, broker: id });
      assert.deepEqual(nodes.map(contentOf), contents);
      await whileStopped(scene, id, (node) => {
        remove(node, /./);
        node.machine.drive.apply({ type: 'remove', path: `${DATA}/t-0` });
      });
      await scene.until('it is copied', () => contentOf(scene.cluster.node(id)).length === COUNT);
      await untilNoReport(scene, client);
      for (const node of nodes) assert.deepEqual(contentOf(node), contents[1]);
    }));
}

test('a report outlasts a broker that is down, and ends with its replica', () =>
  play({}, async (scene, client) => {
    forge(scene.cluster.node(3), 7);
    const report = await firstReport(scene, client);
    await scene.cluster.stopNode(scene.cluster.node(3));
    await untilCompared(scene);
    assert.deepEqual(await reported(scene, client), report);
    await client.admin().alterReassignments([{ topic: 't', partition: 0, replicas: [1, 2] }]);
    await untilNoReport(scene, client);
  }));

test('a compacted replica that lacks keys is named', () =>
  play({ configs: COMPACTED }, async (scene, client) => {
    await whileStopped(scene, 2, (node) => remove(node, /05\.|segment-list/));
    assert.deepEqual(await firstReport(scene, client), ['t-0 @5 2 lacks-records 1,3']);
  }));

test('a compacted replica that keeps a deleted key is named', () =>
  play(
    {
      configs: { ...COMPACTED, 'delete.retention.ms': '0' },
      keyAt: (offset) => String(offset >= 5 && offset < 10 ? 2 : offset),
      valueAt: (offset) => (offset >= 5 && offset < 10 ? null : 'value'),
    },
    async (scene, client) => {
      await whileStopped(scene, 3, (node) => remove(node, /05\.|segment-list/));
      for (const id of [1, 2])
        await whileStopped(scene, id, (node) => node.configure('log.cleaner.enable', 'true'));
      const expected = ['t-0 @2 1 lacks-records 3', 't-0 @2 2 lacks-records 3'];
      await scene.until(
        'both lack it',
        async () => `${await reported(scene, client)}` === `${expected}`,
      );
    },
  ));

test('a follower is named whose remote records are not those on the disks of the others', () =>
  play({ configs: { 'remote.storage.enable': 'true' } }, async (scene, client) => {
    await whileStopped(scene, 3, (node) => node.configure('log.local.retention.ms', '1'));
    await scene.until('they are remote', () => contentOf(scene.cluster.node(3)).length <= 5);
    await untilCompared(scene);
    for (const id of [1, 2]) forge(scene.cluster.node(id), 7);
    assert.deepEqual(await firstReport(scene, client), ['t-0 @7 3 differs 1,2']);
  }));

test('replicas that are compacted differently agree, also once compaction is turned off', () =>
  play({ configs: COMPACTED, keyAt: (offset) => String(offset % 3) }, async (scene, client) => {
    await whileStopped(scene, 2, (node) => node.configure('log.cleaner.enable', 'true'));
    await scene.until('it is compacted', () => contentOf(scene.cluster.node(2)).length < COUNT);
    await untilCompared(scene);
    const changes = [{ name: 'cleanup.policy', operation: 'set', value: 'delete' }] as const;
    await client.admin().alterConfigs([{ type: 'topic', name: 't', changes }]);
    await untilCompared(scene);
    assert.equal(metricOf(scene.node, COMPARISONS, 'different'), 0);
  }));

test('equal replicas send each other no records', () =>
  play({ valueAt: () => 'x'.repeat(10_000) }, async (scene) => {
    await untilCompared(scene);
    const sentBytes = (): number =>
      metricOf(
        scene.cluster.node(2),
        'kafka_network_requestmetrics_responsebytes_total',
        'FetchConsumer',
      );
    const before = sentBytes();
    await untilCompared(scene);
    assert.ok(sentBytes() > before && sentBytes() < before + 10_000);
  }));
