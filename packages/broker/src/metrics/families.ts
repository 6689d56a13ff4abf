/** Short ways to define the common kinds of metrics. */
import type { Labels, MetricFamily } from './registry.ts';

export function gauge(
  name: string,
  help: string,
  value: () => number,
  labels: Labels = {},
): MetricFamily {
  return { name, type: 'gauge', help, samples: () => [{ value: value(), labels }] };
}

export function counter(name: string, help: string, value: () => number): MetricFamily {
  return { ...gauge(name, help, value), type: 'counter' };
}

/** For rates and averages: how much `amount` grew for each `unit` since the last call. */
export function growthPer(amount: () => number, unit: () => number): () => number {
  let before = { amount: amount(), unit: unit() };
  let ratio = 0;
  return () => {
    const now = { amount: amount(), unit: unit() };
    if (now.unit === before.unit) return ratio;
    ratio = (now.amount - before.amount) / (now.unit - before.unit);
    before = now;
    return ratio;
  };
}
