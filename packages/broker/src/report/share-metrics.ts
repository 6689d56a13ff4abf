/**
 * Metrics of share groups: the sessions of members, and the records in flight in the share partitions of
 * this node.
 *
 * Spec: Kafka's `kafka.server:type=ShareSessionCache`, `ShareGroupMetrics` and `share-group-metrics`.
 */

import type { Metadata } from '../metadata/metadata.ts';
import type { MetricFamily, Sample } from '../metrics/registry.ts';
import type { Shares } from '../shares/shares.ts';

const QUEUE_PREFIX = 'kafka_server_sharegroupmetrics_deadletterqueue';
const letterCounters = [
  [
    `${QUEUE_PREFIX}recordcount_total`,
    'written',
    'Records that were written to the dead-letter queue of a share group.',
  ],
  [
    `${QUEUE_PREFIX}totalproducerequests_total`,
    'requests',
    'Attempts to write to a dead-letter queue.',
  ],
  [
    `${QUEUE_PREFIX}failedproducerequests_total`,
    'failedRequests',
    'Failed attempts to write to a dead-letter queue. Each failed attempt is retried.',
  ],
  [
    'odradek_sharegroup_dead_letters_dropped_total',
    'dropped',
    'Records that were not written to a dead-letter queue, because the queue of their share group is missing or not enabled.',
  ],
] as const;

export function* shareMetrics(
  { sessions, partitions, coordinator, deadLetters, dropped }: Shares,
  metadata: Metadata,
): Generator<MetricFamily> {
  for (const [name, field, help] of letterCounters) {
    const samples = () =>
      Array.from(deadLetters.counts, ([group, all]) => ({ value: all[field], labels: { group } }));
    yield { name, type: 'counter', help, samples };
  }
  yield {
    name: 'odradek_sharegroup_records_dropped_total',
    type: 'counter',
    help: 'Records that reached the delivery limit of a group that has no dead-letter queue.',
    samples: () =>
      Array.from(dropped.counts, ([group, { count }]) => ({ value: count, labels: { group } })),
  };
  yield {
    name: 'odradek_sharegroup_progress',
    type: 'gauge',
    help: "A share group's start offset, plus the number of later records that the group has finished. The group's lag is the partition's end offset minus this value.",
    *samples(): Generator<Sample> {
      for (const { groupId, topicId, partition, progress } of coordinator.progress()) {
        const topic = metadata.state.topicsById.get(topicId)?.name;
        if (topic !== undefined)
          yield { value: progress, labels: { group: groupId, topic, partition } };
      }
    },
  };
  yield {
    name: 'kafka_server_sharesessioncache_sharesessionscount',
    type: 'gauge',
    help: 'Members of share groups that have a session with this node.',
    samples: () => [{ value: sessions.count }],
  };
  yield {
    name: 'kafka_server_sharesessioncache_sharepartitionscount',
    type: 'gauge',
    help: 'Partitions that share groups read on this node, counted once for each group.',
    samples: () => [{ value: Array.from(partitions.all()).length }],
  };
  yield {
    name: 'kafka_server_share_group_in_flight_message_count',
    type: 'gauge',
    help: 'Offsets that a share group has in flight in a partition, which count against the limit of locked records.',
    *samples(): Generator<Sample> {
      for (const { key, replica, records } of partitions.all()) {
        const labels = { group: key.groupId, topic: replica.topic, partition: key.partition };
        yield { value: records?.inFlightCount ?? 0, labels };
      }
    },
  };
}
