/** The cluster of the suite: three nodes with all services and short expiry times, and a node to link from. */
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { formatCluster, type NodeCluster } from '../../harness/brokers/cluster.ts';
import { startNode } from '../../harness/brokers/nodes.ts';
import { freePort } from '../../harness/programs/ports.ts';

type Service = 'registry' | 'connect' | 'console' | 'metrics' | 'gateway' | 'sql';

/** The cluster, as seen through one of its nodes. */
export interface Site {
  readonly bootstrap: string;
  readonly port: number;
  readonly urls: Readonly<Record<Service, string>>;
  /** For the files of connectors, tables and backups. */
  readonly folder: string;
  /** The bootstrap server of another cluster. */
  readonly linkSource: string;
}

interface Probing {
  readonly folder: string;
  readonly samplesFile: string;
  readonly sampleMs: number;
}

/** Lives write here too, so that its partitions meet ever new producers, groups and readers. */
export const SHARED_TOPIC = 'shared';
export const STEADY_TOPIC = 'steady';

const shortExpiries = {
  'log.retention.ms': 120_000,
  'log.roll.ms': 30_000,
  'log.retention.check.interval.ms': 5000,
  'log.segment.delete.delay.ms': 5000,
  'log.cleaner.delete.retention.ms': 30_000,
  'log.check.interval.ms': 120_000,
  'connections.max.idle.ms': 120_000,
  'offsets.retention.minutes': 1,
  'offsets.retention.check.interval.ms': 5000,
  'producer.id.expiration.ms': 60_000,
  'producer.id.expiration.check.interval.ms': 5000,
  'transactional.id.expiration.ms': 60_000,
  'transaction.remove.expired.transaction.cleanup.interval.ms': 5000,
  'share.coordinator.cold.partition.snapshot.interval.ms': 30_000,
  'share.coordinator.state.topic.prune.interval.ms': 30_000,
  'metadata.log.segment.ms': 30_000,
  'metadata.log.max.snapshot.interval.ms': 30_000,
  'metadata.max.retention.ms': 60_000,
  'remote.log.manager.task.interval.ms': 1000,
  // With fifty, filling them all would look like growth for a long time.
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
  'share.coordinator.state.topic.num.partitions': 3,
};

export function clientOf({ bootstrap }: Pick<Site, 'bootstrap'>, clientId: string): Client {
  return new Client({ bootstrapServers: bootstrap, clientId, logLevel: 'error' });
}

export async function startSites(
  stack: AsyncDisposableStack,
  probing: Probing,
): Promise<{ readonly cluster: NodeCluster; readonly siteOf: (turn: number) => Site }> {
  const { folder } = probing;
  const urls = [await freeUrls(), await freeUrls(), await freeUrls()] as const;
  const urlsOf = (index: number): Site['urls'] => urls[index] ?? urls[0];
  const cluster = stack.use(
    await formatCluster({
      kind: 'odradek',
      properties: {
        ...shortExpiries,
        'audit.log.topic.enable': true,
        'remote.log.storage.url': join(folder, 'tier'),
      },
      propertiesOf: (nodeId) => listenersOf(urlsOf(nodeId - 1)),
    }),
  );
  for (const [index, node] of cluster.nodes.entries())
    node.environment = probeEnvironment(probing, index + 1);
  await cluster.start();
  await cluster.whenComplete();
  await prepare(cluster);
  const source = stack.use(await startNode({ kind: 'odradek', properties: shortExpiries }));
  const siteOf = (turn: number): Site => {
    const index = turn % urls.length;
    const { port } = cluster.node(index + 1);
    const { bootstrap } = cluster;
    return { bootstrap, port, urls: urlsOf(index), folder, linkSource: source.bootstrap };
  };
  return { cluster, siteOf };
}

async function freeUrls(): Promise<Site['urls']> {
  const url = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;
  return {
    registry: await url(),
    connect: await url(),
    console: await url(),
    metrics: await url(),
    gateway: await url(),
    sql: await url(),
  };
}

function listenersOf(urls: Site['urls']): Record<string, string> {
  return {
    'schema.registry.listener': urls.registry,
    'connect.listener': urls.connect,
    'console.listener': urls.console,
    'metrics.http.listener': urls.metrics,
    'gateway.listener': urls.gateway,
    'sql.listener': urls.sql,
  };
}

function probeEnvironment(probing: Probing, nodeId: number): Record<string, string> {
  return {
    // To find what grows, send SIGUSR2 twice and compare the heap snapshots in the folder.
    NODE_OPTIONS: `--heapsnapshot-signal=SIGUSR2 --diagnostic-dir=${probing.folder} --expose-gc --import=${new URL('probe.mjs', import.meta.url)}`,
    CHURN_NODE_ID: `${nodeId}`,
    CHURN_SAMPLES_FILE: probing.samplesFile,
    CHURN_SAMPLE_MS: `${probing.sampleMs}`,
  };
}

async function prepare(cluster: NodeCluster): Promise<void> {
  for (const topic of [STEADY_TOPIC, SHARED_TOPIC])
    await cluster.createTopic(topic, { partitions: 2 });
  // A broker would create it without a retention, as Kafka does. With the short segments here, its files would then add up.
  await cluster.createTopic('__remote_log_metadata', { partitions: 2 });
  // With a quota, a node keeps a rate for each client id.
  await using client = clientOf(cluster, 'setup');
  await client.admin().alterClientQuotas([
    {
      entity: { 'client-id': null },
      values: { producer_byte_rate: 1e9, consumer_byte_rate: 1e9 },
    },
  ]);
  // It does not take the node's retention.
  const changes = Object.entries({ 'retention.ms': '120000', 'segment.ms': '30000' }).map(
    ([name, value]) => ({ name, value, operation: 'set' as const }),
  );
  await eventually(() =>
    client.admin().alterConfigs([{ type: 'topic', name: '__odradek_audit', changes }]),
  );
}
