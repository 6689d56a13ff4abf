/** Metrics of the batches that producers were refused. */
import type { MetricFamily } from '../metrics/registry.ts';
import type { RefusedWrites } from '../replicas/refused-writes.ts';

export function refusalMetrics(refused: RefusedWrites): MetricFamily[] {
  return [
    {
      name: 'odradek_refused_batches_total',
      type: 'counter',
      help: 'Batches from producers that the broker did not acknowledge, by `reason`. Refused batches of producers with `acks=0` are counted too.',
      samples: () =>
        Array.from(refused.counts, ([reason, value]) => ({ value, labels: { reason } })),
    },
    {
      name: 'odradek_recently_refused_batches',
      type: 'gauge',
      help: 'Batches that were refused for a `reason` that retrying cannot fix. Reported until ten minutes after the last refusal.',
      samples: () =>
        refused.recent().map(({ topic, reason, batchCount }) => ({
          value: batchCount,
          labels: { topic, reason },
        })),
    },
  ];
}
