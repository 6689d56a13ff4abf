/** The metrics of a node, except those that its parts register themselves. */
import { Sampler, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { startedProcesses } from '../config/process-count.ts';
import type { GroupCoordinator } from '../coordination/group-coordinator.ts';
import type { Compactions } from '../jobs/compaction.ts';
import type { Balancer } from '../metadata/balance/balancer.ts';
import type { Metadata } from '../metadata/metadata.ts';
import { counter, gauge } from '../metrics/families.ts';
import { type MetricFamily, MetricRegistry, type Sample } from '../metrics/registry.ts';
import type { DescriptorReserve } from '../net/descriptor-reserve.ts';
import type { ClientListener } from '../net/listener.ts';
import type { Peers } from '../peers/peers.ts';
import type { ClientQuotas } from '../quotas/client-quotas.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import type { Shares } from '../shares/shares.ts';
import { backupMetrics } from './backup-metrics.ts';
import { balanceMetrics } from './balance-metrics.ts';
import { clusterMetrics } from './cluster-metrics.ts';
import { compactionMetrics } from './compaction-metrics.ts';
import { groupMetrics } from './group-metrics.ts';
import { LagMetrics } from './lag-metrics.ts';
import { type ProcessUsage, processMetrics } from './process-metrics.ts';
import { quorumMetrics } from './quorum-metrics.ts';
import { quotaMetrics } from './quota-metrics.ts';
import { replicaMetrics } from './replica-metrics.ts';
import { replicationMetrics } from './replication-metrics.ts';
import type { RequestMetrics } from './request-metrics.ts';
import { shareMetrics } from './share-metrics.ts';
import { storageMetrics } from './storage-metrics.ts';

interface NodeMetricParts {
  readonly world: World;
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly peers: Peers;
  readonly balancer: Balancer;
  readonly replicas: ReplicaSet;
  readonly groups: GroupCoordinator;
  readonly shares: Shares;
  readonly quotas: ClientQuotas;
  readonly compactions: Compactions;
  readonly requests: RequestMetrics;
  readonly listeners: readonly ClientListener[];
  readonly reserve: DescriptorReserve;
  readonly processUsage: (() => ProcessUsage) | undefined;
}

export function configuredRegistry({ clock, report }: World, config: NodeConfig): MetricRegistry {
  // Dashboards often show the metrics of several processes together.
  const isOneOfSeveral = startedProcesses(config.static.get('num.processes')) > 1;
  const labels = isOneOfSeveral ? { node_id: config.nodeId } : {};
  return new MetricRegistry(new Sampler(clock, report), labels, () => ({
    seriesMax: config.get('metrics.series.max'),
    excludedPrefixes: config.get('metrics.excluded.prefixes'),
  }));
}

export function* nodeMetrics(parts: NodeMetricParts): Generator<MetricFamily> {
  const { world, config, metadata, replicas, groups, requests, listeners, processUsage } = parts;
  yield* replicationMetrics(replicas);
  yield* replicaMetrics({
    replicas,
    nodeId: metadata.nodeId,
    state: () => metadata.state,
    minInSync: (topic) => config.topic(topic).get('min.insync.replicas'),
  });
  yield* compactionMetrics({ clock: world.clock, compactions: parts.compactions, replicas });
  yield* clusterMetrics(metadata);
  yield* balanceMetrics(parts.balancer);
  yield* groupMetrics(groups);
  yield* backupMetrics(world.clock, groups);
  yield* new LagMetrics(world.clock, parts).families();
  yield* quorumMetrics(world.clock, metadata);
  yield* storageMetrics(world, config, replicas);
  yield* shareMetrics(parts.shares, metadata);
  yield* requests.families(() => world.clock.monotonicMs());
  yield* quotaMetrics(parts.quotas, () => world.clock.monotonicMs());
  yield* listenerMetrics(listeners);
  yield gauge(
    'odradek_reserved_fds',
    'File descriptors out of `process_max_fds` that the node reserves, and that client connections cannot use.',
    () => parts.reserve.size,
  );
  yield counter(
    'odradek_connections_turned_away_total',
    'Connections that the node closed to keep its reserve of file descriptors free.',
    () => parts.reserve.turnedAwayCount,
  );
  if (processUsage !== undefined) yield* processMetrics(processUsage);
  yield {
    name: 'odradek_append_lingering',
    type: 'gauge',
    help: '1 while the broker holds produced records for up to `log.append.linger.ms`, to write them together with later records.',
    samples: () => [{ value: replicas.turn.linger.isLingering(world.clock.monotonicMs()) ? 1 : 0 }],
  };
  yield {
    name: 'kafka_server_kafkaserver_brokerstate',
    type: 'gauge',
    help: 'The state of the broker, numbered as in Kafka: 1 is starting, and 3 is running.',
    samples: () => [{ value: metadata.brokerEpoch >= 0 ? 3 : 1 }],
  };
}

function* listenerMetrics(listeners: readonly ClientListener[]): Generator<MetricFamily> {
  const prefix = 'kafka_server_socket_server_metrics_';
  const samples = function* (value: (listener: ClientListener) => number): Generator<Sample> {
    // The event loop does the work of all of Kafka's network threads.
    for (const listener of listeners) {
      yield { value: value(listener), labels: { listener: listener.name, networkProcessor: 0 } };
    }
  };
  yield {
    name: `${prefix}connection_count`,
    type: 'gauge',
    help: 'Connections of clients.',
    samples: () => samples(({ connectionCount }) => connectionCount),
  };
  yield {
    name: `${prefix}connection_creation_total`,
    type: 'counter',
    help: 'Connections of clients that were ever accepted.',
    samples: () => samples(({ acceptedCount }) => acceptedCount),
  };
  yield {
    name: `${prefix}connection_close_total`,
    type: 'counter',
    help: 'Connections of clients that were closed.',
    samples: () => samples(({ acceptedCount, connectionCount }) => acceptedCount - connectionCount),
  };
}
