/**
 * Metrics of replication: changes of the ISR, and the lag of this node behind the leaders.
 *
 * Spec: Kafka's `kafka.server:type=ReplicaManager|ReplicaFetcherManager|FetcherLagMetrics`.
 */

import type { MetricFamily, Sample } from '../metrics/registry.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';

export function* replicationMetrics({ roles }: ReplicaSet): Generator<MetricFamily> {
  const { reports } = roles;
  const changes: readonly [name: string, help: string, value: () => number][] = [
    ['isrexpands', 'Replicas that came into sync.', () => reports.expansions],
    ['isrshrinks', 'Replicas that fell out of sync.', () => reports.shrinks],
    [
      'failedisrupdates',
      'Requests to change the in-sync replicas of a partition that were refused.',
      () => reports.failures,
    ],
  ];
  for (const [name, help, value] of changes) {
    yield {
      name: `kafka_server_replicamanager_${name}_total`,
      type: 'counter',
      help,
      samples: () => [{ value: value() }],
    };
  }
  yield {
    name: 'odradek_committed_records_truncated_total',
    type: 'counter',
    help: 'Committed records that replicas have removed from their logs and kept in a separate directory, because the leader does not have those records.',
    samples: () => [{ value: roles.truncated.committedRecords }],
  };
  yield {
    name: 'kafka_server_replicafetchermanager_maxlag',
    type: 'gauge',
    help: 'The largest lag of any follower replica on this node, in records that the leader has committed.',
    samples: () => [{ value: lags(roles).reduce((most, { value }) => Math.max(most, value), 0) }],
  };
  yield {
    name: 'kafka_server_replicafetchermanager_failedpartitionscount',
    type: 'gauge',
    help: 'Partitions that this node has stopped fetching from their leader after a failure. Fetching resumes when their metadata changes.',
    samples: () => {
      let value = 0;
      for (const fetcher of roles.fetchers?.all() ?? []) value += fetcher.failedCount;
      return [{ value }];
    },
  };
  yield {
    name: 'kafka_server_fetcherlagmetrics_consumerlag',
    type: 'gauge',
    help: "The number of records that the leader has committed and that this node's follower replica does not have yet.",
    samples: () => lags(roles),
  };
}

function lags({ fetchers }: ReplicaSet['roles']): Sample[] {
  const samples: Sample[] = [];
  for (const fetcher of fetchers?.all() ?? []) {
    for (const { replica, lag } of fetcher.lags()) {
      const { topic, partition } = replica;
      samples.push({ value: lag, labels: { topic, partition } });
    }
  }
  return samples;
}
