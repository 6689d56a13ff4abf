/** The section "tier": cold reads, a producer beside them, a replaced disk, and a start with many segments. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { Client, SpecialTime } from '@odradek/client';
import {
  type BrokerNode,
  directoryTier,
  eventually,
  freePort,
  type NodeKind,
  quickTier,
  startCluster,
  startMinio,
  startNode,
  temporaryFolder,
} from '@odradek/interop';
import { openObjectStore } from '@odradek/object-store';
import { encodeRemotePart } from '@odradek/wire/records';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { Probe } from '../measuring/latency-probe.ts';
import { fill, MIB, readAll, TOPIC, tierUpTo } from './loads.ts';

const BYTES = 1024 * MIB;
/** A rate that both brokers reach. */
const PACED_MB_PER_SECOND = 150;
const DELAY_MS = 50;
/** The default of `remote.log.reader.threads`. */
const DOWNLOADS_AT_ONCE = 10;
const LOCAL_SHARE = 0.05;
const PARTITIONS = 100;
const SEGMENTS_EACH = 1000;
const history = { name: TOPIC, partitions: 1, configs: { 'segment.bytes': String(128 * MIB) } };

export const tier: Section = {
  name: 'tier',
  measures: 'tiered storage: cold reads, a producer meanwhile, a replaced disk, 100,000 segments',
  async run(run) {
    for (const kind of run.kinds) await fromDirectory(run, kind);
    await fromMinio(run);
    await replacedDisk(run);
    await manySegments(run);
  },
};

function add(run: BenchRun, kind: NodeKind, name: string, [value, unit]: [number, string]): void {
  run.measured.add(
    kind,
    { name: `tier: ${name}`, unit, better: unit === 'MB/s' ? 'higher' : 'lower' },
    value,
  );
  run.say(`${kind.padEnd(8)} ${name} ${value.toFixed(2)} ${unit}`);
}

async function fromDirectory(run: BenchRun, kind: NodeKind): Promise<void> {
  await using node = await startNode({ kind, properties: await directoryTier(kind) });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  await client.admin().createTopics([history, { name: 'probe', partitions: 1 }]);
  await client.admin().listOffsets([{ topic: TOPIC, partition: 0, timestamp: SpecialTime.latest }]);
  const end = await fill(node.port, BYTES / run.divisor);
  const probe = new Probe(node.port);
  const p99During = async (task: Promise<unknown>): Promise<[number, string]> => {
    let isRunning = true;
    const [p99] = await Promise.all([
      probe.run(() => isRunning),
      task.finally(() => (isRunning = false)),
    ]);
    return [p99, 'ms'];
  };
  await probe.run(() => probe.elapsedMs < 5000);
  add(run, kind, 'producer p99 during uploads', await p99During(tierUpTo(client.admin(), end)));
  add(run, kind, 'producer p99 during a cold read', await p99During(readAll(node.port, end)));
  add(run, kind, 'cold read from a directory', [await readAll(node.port, end), 'MB/s']);
  const paced = await p99During(readAll(node.port, end, PACED_MB_PER_SECOND));
  add(run, kind, `producer p99 during a cold read at ${PACED_MB_PER_SECOND} MB/s`, paced);
  probe.close();
}

async function fromMinio(run: BenchRun): Promise<void> {
  await using minio = await startMinio();
  Object.assign(process.env, minio.logins[0]);
  const port = await freePort();
  const proxy = delayingProxy(minio.port).listen(port, '127.0.0.1');
  const url = minio.url('history', port);
  await using node = await startNode({
    kind: 'odradek',
    properties: { ...quickTier, 'remote.log.storage.url': url },
  });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  await client.admin().createTopics([history]);
  const end = await fill(node.port, BYTES / run.divisor);
  await tierUpTo(client.admin(), end);
  const store = await openObjectStore(url);
  const objects = (await Array.fromAsync(store.list('')))
    .filter(({ key }) => key.endsWith('.log'))
    .values();
  const startMs = performance.now();
  let bytes = 0;
  const download = async (): Promise<void> => {
    for (const { key, size } of objects) {
      await store.get(key);
      bytes += size;
    }
  };
  await Promise.all(Array.from({ length: DOWNLOADS_AT_ONCE }, download));
  add(run, 'odradek', 'plain download from MinIO', [
    bytes / 1000 / (performance.now() - startMs),
    'MB/s',
  ]);
  add(run, 'odradek', 'cold read from MinIO', [await readAll(node.port, end), 'MB/s']);
  proxy.close();
}

function delayingProxy(port: number): Server {
  return createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port, noDelay: true });
    client.on('data', (chunk) => setTimeout(() => server.write(chunk), DELAY_MS));
    server.pipe(client);
    client.on('error', () => server.destroy()).on('close', () => server.destroy());
    server.on('error', () => client.destroy());
  });
}

async function replacedDisk(run: BenchRun): Promise<void> {
  await using cluster = await startCluster({
    kind: 'odradek',
    properties: await directoryTier('odradek'),
  });
  await using client = new Client({ bootstrapServers: cluster.bootstrap });
  const bytes = (4 * BYTES) / run.divisor;
  await client.admin().createTopics([
    {
      ...history,
      replicationFactor: 3,
      configs: { 'segment.bytes': String(Math.ceil(bytes / 128)) },
    },
  ]);
  await cluster.whenInSync(TOPIC);
  const { leader } = await cluster.partition(TOPIC);
  const [first, other] = [cluster.nodes[leader - 1], cluster.nodes[leader % 3]];
  assert.ok(first && other);
  const end = await fill(first.port, bytes);
  const replace = async (): Promise<[number, string]> => {
    await other.stop();
    await eventually(async () =>
      assert.equal(
        (await client.admin().describeTopics([TOPIC]))[0]?.partitions[0]?.inSyncReplicas.length,
        2,
      ),
    );
    rmSync(other.dataDirectory, { recursive: true });
    await other.format();
    await other.start();
    const startMs = performance.now();
    await cluster.whenInSync(TOPIC);
    return [(performance.now() - startMs) / 1000, 's'];
  };
  add(run, 'odradek', 'a new disk is in sync, without the tier', await replace());
  await tierUpTo(client.admin(), end * (0.99 - LOCAL_SHARE), Math.ceil(bytes * LOCAL_SHARE));
  add(run, 'odradek', 'a new disk is in sync, 95 % remote', await replace());
}

/** A start only lists segments, so these have names and no content. */
async function manySegments(run: BenchRun): Promise<void> {
  const folder = temporaryFolder('tier');
  await using node = await startNode({
    kind: 'odradek',
    properties: await directoryTier('odradek', folder),
  });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  await client
    .admin()
    .createTopics([
      { name: TOPIC, partitions: PARTITIONS, configs: { 'remote.storage.enable': 'true' } },
    ]);
  const [topic] = await client.admin().describeTopics([TOPIC]);
  const { clusterId } = await client.admin().describeCluster();
  await node.stop();
  await measureStart(run, node, 0);
  const maxTimestamp = Date.now();
  const state = {
    startOffset: 0,
    endOffset: SEGMENTS_EACH,
    maxTimestamp,
    epochs: [{ epoch: 0, startOffset: 0 }],
    producers: Buffer.alloc(0),
  };
  for (let partition = 0; partition < PARTITIONS; partition++) {
    writeFileSync(
      join(node.dataDirectory, `${TOPIC}-${partition}/remote-log`),
      encodeRemotePart(state),
    );
    const segments = join(folder, `${clusterId}/v1/logs/${topic?.id}/${partition}/segments`);
    mkdirSync(segments, { recursive: true });
    for (let offset = 0; offset < SEGMENTS_EACH; offset++) {
      const fields = [
        offset,
        0,
        offset,
        0,
        BYTES,
        maxTimestamp,
        2 ** 31,
        2 ** 31,
        randomBytes(16).toString('base64url'),
      ];
      writeFileSync(
        join(segments, `${String(offset + 1).padStart(20, '0')}.${fields.join('.')}.index`),
        '',
      );
    }
  }
  await measureStart(run, node, SEGMENTS_EACH);
}

async function measureStart(run: BenchRun, node: BrokerNode, segmentsEach: number): Promise<void> {
  const name = `${segmentsEach * PARTITIONS} remote segments`;
  const startMs = performance.now();
  await node.start();
  add(run, 'odradek', `${name}, start`, [(performance.now() - startMs) / 1000, 's']);
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const questions = Array.from({ length: PARTITIONS }, (_, partition) => ({
    topic: TOPIC,
    partition,
    timestamp: SpecialTime.latestTiered,
  }));
  for (const { offset } of await client.admin().listOffsets(questions))
    assert.equal(offset, segmentsEach - 1);
  add(run, 'odradek', `${name}, all listed`, [(performance.now() - startMs) / 1000, 's']);
  const [, kilobytes] =
    /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, 'utf8')) ?? [];
  add(run, 'odradek', `${name}, memory`, [Number(kilobytes) / 1024, 'MB']);
  await node.stop();
}
