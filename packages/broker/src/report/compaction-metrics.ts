/**
 * Metrics of compaction: dirty ratios, the last compaction, and logs that cannot be compacted.
 *
 * Spec: Kafka's `kafka.log:type=LogCleaner|LogCleanerManager`.
 */
import type { Clock } from '@odradek/world';
import type { Compactions } from '../jobs/compaction.ts';
import type { MetricFamily, Sample } from '../metrics/registry.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';

interface CompactionMetricParts {
  readonly clock: Clock;
  readonly compactions: Compactions;
  readonly replicas: ReplicaSet;
}

export function* compactionMetrics(parts: CompactionMetricParts): Generator<MetricFamily> {
  const { clock, compactions } = parts;
  const values: [name: string, help: string, value: () => number][] = [
    [
      'logcleanermanager_max_dirty_percent',
      'How much of the dirtiest log could be compacted, in percent.',
      () => Math.round(compactions.dirtyRatioMax * 100),
    ],
    [
      'logcleanermanager_time_since_last_run_ms',
      'The time since the cleaner last searched for a log to compact.',
      () => clock.nowMs() - compactions.lastRunMs,
    ],
    [
      'logcleaner_max_compaction_delay_secs',
      'The longest time for which a compaction is overdue.',
      () => Math.round(compactions.overdueMsMax / 1000),
    ],
    [
      'logcleaner_cleaner_recopy_percent',
      'The share of its input that the last compaction kept, in percent.',
      () => recopied(compactions),
    ],
    [
      'logcleaner_max_clean_time_secs',
      'How long the last compaction took.',
      () => Math.round((compactions.lastStats?.elapsedMs ?? 0) / 1000),
    ],
  ];
  for (const [name, help, value] of values) {
    const samples = (): Sample[] => [{ value: value() }];
    yield { name: `kafka_log_${name}`, type: 'gauge', help, samples };
  }
  yield {
    name: 'kafka_log_logcleaner_compacted_bytes_total',
    type: 'counter',
    help: 'Bytes that compactions have read.',
    samples: () => [{ value: compactions.compactedBytes }],
  };
  yield* uncleanable(parts);
}

function* uncleanable({ compactions, replicas }: CompactionMetricParts): Generator<MetricFamily> {
  const values = [
    ['uncleanable_partitions_count', 'Logs that cannot be compacted.', 'partitions'],
    [
      'uncleanable_bytes',
      'Bytes that are due for compaction, in logs that cannot be compacted.',
      'bytes',
    ],
  ] as const;
  for (const [name, help, field] of values) {
    yield {
      name: `kafka_log_logcleanermanager_${name}`,
      type: 'gauge',
      help,
      *samples(): Generator<Sample> {
        for (const directory of replicas.directories) {
          const value = compactions.uncleanableIn(directory)[field];
          yield { value, labels: { logDirectory: directory.path } };
        }
      },
    };
  }
}

function recopied({ lastStats }: Compactions): number {
  if (lastStats === undefined || lastStats.bytesRead === 0) return 0;
  return Math.round((lastStats.bytesWritten / lastStats.bytesRead) * 100);
}
