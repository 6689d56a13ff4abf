/**
 * Metrics of the cluster as this node knows it, and of this node as a controller.
 *
 * Spec: Kafka's `kafka.controller:type=KafkaController`; the names of
 * replica metrics are those of kafka_exporter.
 */
import type { Immutable } from '@odradek/machines';
import type { ClusterState, Partition } from '@odradek/machines/cluster';
import type { ElectionCounts } from '../metadata/election-counts.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { MetricFamily, Sample } from '../metrics/registry.ts';

export function* clusterMetrics(metadata: Metadata): Generator<MetricFamily> {
  yield* controllerMetrics(metadata);
  yield* electionMetrics(metadata.elections);
  yield* partitionMetrics(metadata);
}

function* controllerMetrics(metadata: Metadata): Generator<MetricFamily> {
  const values: [name: string, help: string, value: (state: Immutable<ClusterState>) => number][] =
    [
      [
        'activecontrollercount',
        'Whether this node is the active controller: 1 on one node of a cluster.',
        () => (metadata.controllerId === metadata.nodeId ? 1 : 0),
      ],
      ['globaltopiccount', 'Topics in the cluster.', ({ topics }) => topics.size],
      ['globalpartitioncount', 'Partitions in the cluster.', (state) => count(partitionsOf(state))],
      [
        'offlinepartitionscount',
        'Partitions without a leader.',
        (state) => count(partitionsOf(state), ({ leader }) => leader < 0),
      ],
      [
        'preferredreplicaimbalancecount',
        'Partitions whose leader is not the preferred replica.',
        (state) => count(partitionsOf(state), ({ leader, replicas }) => leader !== replicas[0]),
      ],
      [
        'activebrokercount',
        'Brokers that are registered and not fenced.',
        ({ brokers }) => count(brokers.values(), ({ fenced }) => !fenced),
      ],
      [
        'fencedbrokercount',
        'Brokers that are fenced.',
        ({ brokers }) => count(brokers.values(), ({ fenced }) => fenced),
      ],
      [
        'lastappliedrecordoffset',
        'The offset of the last metadata record that is applied.',
        () => metadata.endOffset - 1,
      ],
      [
        'lastcommittedrecordoffset',
        'The offset of the last metadata record that is committed.',
        () => metadata.quorum.committedOffset - 1,
      ],
    ];
  for (const [name, help, value] of values) {
    yield {
      name: `kafka_controller_kafkacontroller_${name}`,
      type: 'gauge',
      help,
      samples: () => [{ value: value(metadata.state) }],
    };
  }
  yield {
    name: 'kafka_brokers',
    type: 'gauge',
    help: 'Brokers of the cluster.',
    samples: () => [{ value: metadata.state.brokers.size }],
  };
}

/** Counted while this node was the active controller. */
function* electionMetrics(elections: ElectionCounts): Generator<MetricFamily> {
  const prefix = 'kafka_controller_controllerstats_';
  const counters: readonly [name: string, help: string, value: () => number][] = [
    [
      'uncleanleaderelections',
      'Leaders that were elected although they may lack records.',
      () => elections.unclean,
    ],
    [
      'electionfromeligibleleaderreplicas',
      'Leaders elected from the eligible leader replicas, because no replica was in sync.',
      () => elections.fromEligible,
    ],
  ];
  for (const [name, help, value] of counters) {
    const samples = () => [{ value: value() }];
    yield { name: `${prefix}${name}_total`, type: 'counter', help, samples };
  }
  yield {
    name: `${prefix}leaderelectionrateandtimems`,
    type: 'summary',
    help: 'Partition leader elections. Only the count is reported, because an election takes no time of its own.',
    samples: () => [{ value: elections.all, suffix: '_count' }],
  };
}

function* partitionMetrics(metadata: Metadata): Generator<MetricFamily> {
  yield {
    name: 'kafka_topic_partitions',
    type: 'gauge',
    help: 'Partitions of a topic.',
    *samples(): Generator<Sample> {
      for (const { name: topic, partitions } of metadata.state.topics.values()) {
        yield { value: partitions.length, labels: { topic } };
      }
    },
  };
  const values: [name: string, help: string, value: (partition: Immutable<Partition>) => number][] =
    [
      ['leader', 'The node that leads a partition; -1 when none does.', ({ leader }) => leader],
      ['replicas', 'Replicas of a partition.', ({ replicas }) => replicas.length],
      ['in_sync_replica', 'Replicas of a partition that are in sync.', ({ isr }) => isr.length],
      [
        'leader_is_preferred',
        'Whether the first replica of a partition leads it.',
        ({ leader, replicas }) => (leader === replicas[0] ? 1 : 0),
      ],
      [
        'under_replicated_partition',
        'Whether replicas of a partition are out of sync.',
        ({ isr, replicas }) => (isr.length < replicas.length ? 1 : 0),
      ],
    ];
  for (const [name, help, value] of values) {
    yield {
      name: `kafka_topic_partition_${name}`,
      type: 'gauge',
      help,
      *samples(): Generator<Sample> {
        for (const { name: topic, partitions } of metadata.state.topics.values()) {
          for (const [number, partition] of partitions.entries()) {
            yield { value: value(partition), labels: { topic, partition: number } };
          }
        }
      },
    };
  }
}

function* partitionsOf({ topics }: Immutable<ClusterState>): Generator<Immutable<Partition>> {
  for (const { partitions } of topics.values()) yield* partitions;
}

function count<Item>(items: Iterable<Item>, isCounted?: (item: Item) => boolean): number {
  let counted = 0;
  for (const item of items) if (isCounted === undefined || isCounted(item)) counted++;
  return counted;
}
