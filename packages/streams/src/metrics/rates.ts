/** Derives a `-rate` from each `-total`, over the last two sample periods. It costs nothing per record. */
import type { StreamsMetric } from './metric.ts';

interface Sample {
  readonly atMs: number;
  readonly totals: ReadonlyMap<string, number>;
}

export class Rates {
  #older: Sample;
  #newer: Sample;

  constructor(nowMs: number) {
    this.#older = { atMs: nowMs, totals: new Map() };
    this.#newer = this.#older;
  }

  /** The start of the time that the rates cover. */
  get sinceMs(): number {
    return this.#older.atMs;
  }

  startPeriod(metrics: readonly StreamsMetric[], nowMs: number): void {
    this.#older = this.#newer;
    this.#newer = {
      atMs: nowMs,
      totals: new Map(metrics.map((each) => [keyOf(each), each.value])),
    };
  }

  /** Per second. */
  of(metrics: readonly StreamsMetric[], nowMs: number): readonly StreamsMetric[] {
    const seconds = Math.max(1, nowMs - this.sinceMs) / 1000;
    return metrics
      .filter(({ type }) => type === 'counter')
      .map((total) => {
        const before = this.#older.totals.get(keyOf(total)) ?? 0;
        // The counters of a task start at 0 when it is assigned again.
        const added = total.value < before ? total.value : total.value - before;
        return {
          ...total,
          name: total.name.replace(/total$/, 'rate'),
          type: 'gauge',
          value: added / seconds,
        };
      });
  }
}

function keyOf({ group, name, tags }: StreamsMetric): string {
  return JSON.stringify([group, name, tags]);
}
