/**
 * Metrics of the partitions that this node holds, and of the traffic of their topics.
 *
 * Spec: Kafka's `kafka.server:type=BrokerTopicMetrics|ReplicaManager`, `kafka.log:type=Log`,
 * `kafka.cluster:type=Partition`; the names of partitions' offsets are those of kafka_exporter.
 */
import type { Immutable } from '@odradek/machines';
import type { ClusterState, Partition } from '@odradek/machines/cluster';
import type { Labels, MetricFamily, Sample } from '../metrics/registry.ts';
import { FetchWait } from '../replicas/fetch-wait.ts';
import type { Replica } from '../replicas/replica.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import type { TopicTraffic } from '../replicas/topic-traffic.ts';

interface ReplicaMetricParts {
  readonly replicas: ReplicaSet;
  readonly nodeId: number;
  readonly state: () => Immutable<ClusterState>;
  /** The effective min.insync.replicas of a topic. */
  readonly minInSync: (topic: string) => number;
}

const traffics: readonly [name: string, field: keyof TopicTraffic, help: string][] = [
  ['messagesin', 'messagesIn', 'Records that producers have sent.'],
  ['bytesin', 'bytesIn', 'Bytes of batches that producers have sent.'],
  ['bytesout', 'bytesOut', 'Bytes of batches that consumers have fetched.'],
  ['bytesrejected', 'bytesRejected', 'Bytes of batches that were refused as too large.'],
  ['replicationbytesin', 'replicationBytesIn', 'Bytes fetched from leaders.'],
  ['replicationbytesout', 'replicationBytesOut', 'Bytes fetched by followers.'],
  [
    'totalproducerequests',
    'produceRequests',
    'Produce requests, counted once for each partition in a request.',
  ],
  [
    'totalfetchrequests',
    'fetchRequests',
    'Fetches, counted once for each partition. Idle partitions of a fetch session are not counted.',
  ],
  ['failedproducerequests', 'failedProduceRequests', 'Batches from producers that were refused.'],
  [
    'nokeycompactedtopicrecords',
    'missingKeys',
    'Batches that were refused because a record for a compacted topic had no key.',
  ],
  [
    'invalidmessagecrcrecords',
    'wrongChecksums',
    'Batches that were refused because their checksum was wrong.',
  ],
  [
    'invalidoffsetorsequencerecords',
    'wrongNumbers',
    'Batches that were refused because their header had invalid numbers, such as offsets or sequence numbers.',
  ],
  ['failedfetchrequests', 'failedFetchRequests', 'Fetches of a partition that were refused.'],
];

export function* replicaMetrics(parts: ReplicaMetricParts): Generator<MetricFamily> {
  yield* trafficMetrics(parts.replicas);
  yield* countMetrics(parts);
  yield* inSyncMetrics(parts);
  yield* logMetrics(parts.replicas);
}

function* trafficMetrics({ traffic }: ReplicaSet): Generator<MetricFamily> {
  for (const [name, field, help] of traffics) {
    yield {
      name: `kafka_server_brokertopicmetrics_${name}_total`,
      type: 'counter',
      help: `${help} The series without a topic label is the total of all topics, including deleted topics.`,
      *samples() {
        yield { value: traffic.total()[field] as number };
        for (const [topic, ofTopic] of traffic.topics) {
          yield { value: ofTopic[field] as number, labels: { topic } };
        }
      },
    };
  }
}

function* countMetrics(parts: ReplicaMetricParts): Generator<MetricFamily> {
  const prefix = 'kafka_server_replicamanager_';
  const counts: [name: string, help: string, counts: (led: Led) => boolean][] = [
    ['leadercount', 'Partitions that this node leads.', () => true],
    [
      'underreplicatedpartitions',
      'Partitions that this node leads and that have replicas out of sync.',
      isUnderReplicated,
    ],
    [
      'underminisrpartitioncount',
      'Partitions that this node leads and that have fewer in-sync replicas than `min.insync.replicas`.',
      isUnderMinIsr,
    ],
    [
      'atminisrpartitioncount',
      'Partitions that this node leads and that have exactly `min.insync.replicas` in-sync replicas.',
      isAtMinIsr,
    ],
    [
      'reassigningpartitions',
      'Partitions that this node leads and whose replicas are being reassigned.',
      ({ partition }) => partition.addingReplicas.length + partition.removingReplicas.length > 0,
    ],
  ];
  for (const [name, help, isCounted] of counts) {
    yield {
      name: `${prefix}${name}`,
      type: 'gauge',
      help,
      samples: () => [{ value: count(ledBy(parts), isCounted) }],
    };
  }
  yield {
    name: `${prefix}partitioncount`,
    type: 'gauge',
    help: 'Partitions that this node holds.',
    samples: () => [{ value: count(parts.replicas.all(), () => true) }],
  };
  yield {
    name: `${prefix}offlinereplicacount`,
    type: 'gauge',
    help: 'Partitions of this node whose directory has failed.',
    samples: () => [{ value: count(parts.replicas.all(), ({ closed }) => closed) }],
  };
  yield {
    name: 'kafka_log_logmanager_offlinelogdirectorycount',
    type: 'gauge',
    help: 'Log directories that have failed.',
    samples: () => [{ value: count(parts.replicas.directories, ({ failed }) => failed) }],
  };
  yield {
    name: 'kafka_server_fetchsessioncache_numincrementalfetchsessions',
    type: 'gauge',
    help: 'Fetch sessions in the cache.',
    samples: () => [{ value: parts.replicas.fetchSessions.count }],
  };
  yield {
    name: 'kafka_server_delayedoperationpurgatory_purgatorysize',
    type: 'gauge',
    help: 'Produce requests that are waiting for followers, and Fetch requests that are waiting for records.',
    samples: () => [
      { value: parts.replicas.expirations.count, labels: { delayedOperation: 'Produce' } },
      { value: waitingFetches(parts.replicas), labels: { delayedOperation: 'Fetch' } },
    ],
  };
}

function* inSyncMetrics(parts: ReplicaMetricParts): Generator<MetricFamily> {
  const values: [name: string, help: string, value: (led: Led) => number | boolean][] = [
    [
      'underreplicated',
      '1 if a partition that this node leads has replicas that are out of sync, otherwise 0.',
      isUnderReplicated,
    ],
    [
      'underminisr',
      '1 if a partition that this node leads has fewer in-sync replicas than `min.insync.replicas`, otherwise 0.',
      isUnderMinIsr,
    ],
    [
      'atminisr',
      '1 if a partition that this node leads has exactly `min.insync.replicas` in-sync replicas, otherwise 0.',
      isAtMinIsr,
    ],
    [
      'replicascount',
      'Replicas of a partition that this node leads.',
      (led) => led.partition.replicas.length,
    ],
    [
      'insyncreplicascount',
      'In-sync replicas of a partition that this node leads.',
      (led) => led.partition.isr.length,
    ],
  ];
  for (const [name, help, value] of values) {
    const samples = () =>
      ledBy(parts).map((led) => ({ value: Number(value(led)), labels: led.labels }));
    yield { name: `kafka_cluster_partition_${name}`, type: 'gauge', help, samples };
  }
}

function* logMetrics(replicas: ReplicaSet): Generator<MetricFamily> {
  const values: [name: string, help: string, value: (replica: Replica) => number][] = [
    ['kafka_log_log_size', 'Bytes of a log.', ({ log }) => log.size],
    ['kafka_log_log_numlogsegments', 'Segments of a log.', ({ log }) => log.segments.count],
    [
      'kafka_log_log_logstartoffset',
      'The log start offset of a replica: the first offset that can still be read.',
      ({ logStartOffset }) => logStartOffset,
    ],
    [
      'kafka_log_log_logendoffset',
      'The log end offset of a replica: the offset that the next record will get.',
      ({ endOffset }) => endOffset,
    ],
    [
      'kafka_cluster_partition_laststableoffsetlag',
      'How far the last stable offset is behind the high watermark.',
      ({ highWatermark, lastStableOffset }) => highWatermark - lastStableOffset,
    ],
    [
      'kafka_topic_partition_current_offset',
      'The offset below which consumers may read.',
      ({ highWatermark }) => highWatermark,
    ],
    [
      'kafka_topic_partition_oldest_offset',
      'The first offset that consumers may read.',
      ({ logStartOffset }) => logStartOffset,
    ],
  ];
  for (const [name, help, value] of values) {
    yield {
      name,
      type: 'gauge',
      help,
      *samples(): Generator<Sample> {
        for (const replica of replicas.all()) {
          if (replica.closed) continue;
          yield { value: value(replica), labels: labelsOf(replica) };
        }
      },
    };
  }
}

function waitingFetches(replicas: ReplicaSet): number {
  const ofReplicas = replicas.all().flatMap((replica) => replica.listeners);
  const listeners = new Set([...ofReplicas, ...replicas.fetchSessions.waits]);
  return count(listeners, (listener) => listener instanceof FetchWait);
}

function labelsOf({ topic, partition }: Replica): Labels {
  return { topic, partition };
}

/** A partition that this node leads. */
interface Led {
  readonly labels: Labels;
  readonly partition: Immutable<Partition>;
  readonly minInSync: number;
}

function* ledBy({ state, nodeId, minInSync }: ReplicaMetricParts): Generator<Led> {
  for (const { name, partitions } of state().topics.values()) {
    for (const [index, partition] of partitions.entries()) {
      if (partition.leader !== nodeId) continue;
      const labels = { topic: name, partition: index };
      yield { labels, partition, minInSync: Math.min(minInSync(name), partition.replicas.length) };
    }
  }
}

function isUnderReplicated({ partition: { isr, replicas, addingReplicas } }: Led): boolean {
  // Replicas that are being added are expected to be behind.
  const expected = replicas.filter((id) => !addingReplicas.includes(id));
  return expected.some((id) => !isr.includes(id));
}

function isUnderMinIsr({ partition, minInSync }: Led): boolean {
  return partition.isr.length < minInSync;
}

function isAtMinIsr({ partition, minInSync }: Led): boolean {
  return partition.isr.length === minInSync;
}

function count<Item>(items: Iterable<Item>, isCounted: (item: Item) => boolean): number {
  let counted = 0;
  for (const item of items) if (isCounted(item)) counted++;
  return counted;
}
