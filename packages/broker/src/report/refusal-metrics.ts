/** Metrics of the batches that producers were refused. */
import type { MetricFamily } from '../metrics/registry.ts';
import type { RefusedWrites } from '../replicas/refused-writes.ts';

export function refusalMetrics(refused: RefusedWrites): MetricFamily[] {
  return [
    {
      name: 'odradek_refused_batches_total',
      type: 'counter',
      help: 'Batches of producers that were not acknowledged, by `reason`; also with `acks=0`.',
      samples: () =>
        Array.from(refused.counts, ([reason, value]) => ({ value, labels: { reason } })),
    },
    {
      name: 'odradek_recently_refused_batches',
      type: 'gauge',
      help: 'Batches that were refused for a `reason` that no retry helps. Reported for ten minutes after the last.',
      samples: () =>
        refused.recent().map(({ topic, reason, batchCount }) => ({
          value: batchCount,
          labels: { topic, reason },
        })),
    },
  ];
}
