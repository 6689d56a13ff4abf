/** Metrics of the background check, of repairs, and of the comparison of replicas. */
import type { BackgroundCheck } from '../integrity/background-check.ts';
import type { Comparisons } from '../integrity/comparisons.ts';
import type { Repairs } from '../integrity/repairs.ts';
import { counter, gauge } from '../metrics/families.ts';
import type { MetricFamily } from '../metrics/registry.ts';

export function integrityMetrics(check: BackgroundCheck, repairs: Repairs): MetricFamily[] {
  return [
    gauge(
      'odradek_log_damaged_replicas',
      'Replicas with damage that is not repaired yet.',
      () => repairs.damagedCount,
    ),
    counter(
      'odradek_log_repaired_replicas_total',
      'Replicas whose damaged records were repaired, deleted or accepted as lost.',
      () => repairs.repairedCount,
    ),
    counter(
      'odradek_log_checked_bytes_total',
      'Bytes that the background check for damaged logs has read.',
      () => check.checkedBytes,
    ),
    counter(
      'odradek_log_checks_total',
      'Completed passes of the background check for damage, each over all logs.',
      () => check.passCount,
    ),
  ];
}

export function comparisonMetrics(comparisons: Comparisons): MetricFamily[] {
  return [
    {
      name: 'odradek_log_comparisons_total',
      type: 'counter',
      help: 'Background comparisons of a partition with its other replicas, by `result`: equal, different or incomplete.',
      samples: () =>
        Object.entries(comparisons.counts).map(([result, value]) => ({
          value,
          labels: { result },
        })),
    },
    {
      name: 'odradek_log_first_differing_offset',
      type: 'gauge',
      help: 'The first offset at which the replica on `broker` differs from the replicas on the brokers in `others`. The series exists only while the replicas differ.',
      samples: () =>
        Array.from(comparisons.differences(), ([{ topic, partition }, difference]) => ({
          value: difference.offset,
          labels: {
            topic,
            partition: String(partition),
            type: difference.type,
            broker: String(difference.broker),
            others: difference.others.join(),
          },
        })),
    },
  ];
}
