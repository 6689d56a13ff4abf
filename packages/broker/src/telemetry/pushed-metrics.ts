/**
 * The latest metrics that clients have pushed, for `/metrics`. The numbers of clients and of series for
 * each client, and the length of texts, are limited; values beyond are dropped and counted.
 *
 * The names begin with `kafka_client_` instead of Kafka's `org.apache.kafka.`, so that clients cannot
 * overwrite the node's own metrics.
 */
import type { Labels, MetricFamily, Sample } from '../metrics/registry.ts';
import type { MetricPoint } from './otlp.ts';

const SERIES_PER_CLIENT_MAX = 1000;
const SERIES_MAX = 50_000;
const TEXT_LENGTH_MAX = 200;

interface Series {
  readonly family: string;
  readonly isCounter: boolean;
  readonly labels: Labels;
  value: number;
}

type Client = Map<string, Series>;

export class PushedMetrics {
  readonly #clients = new Map<string, Client>();
  #count = 0;
  /** The number of dropped values. */
  leftOut = 0;

  /** Stores the metrics of one push. `labels` identify the client. */
  push(clientInstanceId: string, labels: Labels, points: Iterable<MetricPoint>): void {
    const client = this.#clients.get(clientInstanceId) ?? new Map<string, Series>();
    this.#clients.set(clientInstanceId, client);
    for (const point of points) this.#take(client, labels, point);
  }

  forget(clientInstanceId: string): void {
    this.#count -= this.#clients.get(clientInstanceId)?.size ?? 0;
    this.#clients.delete(clientInstanceId);
  }

  *families(): Generator<MetricFamily> {
    const families = new Map<string, Series[]>();
    for (const client of this.#clients.values()) {
      for (const series of client.values()) {
        const known = families.get(series.family);
        if (known === undefined) families.set(series.family, [series]);
        else known.push(series);
      }
    }
    for (const [name, all] of families) {
      yield {
        name,
        type: all[0]?.isCounter === true ? 'counter' : 'gauge',
        help: 'Pushed by clients (KIP-714).',
        samples: (): Sample[] => all.map(({ value, labels }) => ({ value, labels })),
      };
    }
    yield {
      name: 'kafka_server_client_metrics_left_out_total',
      type: 'counter',
      help: 'Metric values that clients have pushed, and that the broker dropped because a limit was reached.',
      samples: () => [{ value: this.leftOut }],
    };
  }

  #take(client: Client, labels: Labels, point: MetricPoint): void {
    const family = familyOf(point);
    const key = `${family} ${JSON.stringify(point.attributes)}`;
    const known = client.get(key);
    if (known !== undefined) {
      known.value = point.isDelta ? known.value + point.value : point.value;
      return;
    }
    const isTooLong = key.length > 10 * TEXT_LENGTH_MAX;
    if (isTooLong || client.size >= SERIES_PER_CLIENT_MAX || this.#count >= SERIES_MAX) {
      this.leftOut++;
      return;
    }
    this.#count++;
    client.set(key, {
      family,
      isCounter: isCounter(point),
      labels: { ...attributesOf(point), ...labels },
      value: point.value,
    });
  }
}

function isCounter({ kind, isMonotonic }: MetricPoint): boolean {
  return kind === 'sum' && isMonotonic;
}

function familyOf(point: MetricPoint): string {
  const name = point.name.replace(/^org\.apache\.kafka\./, '').slice(0, TEXT_LENGTH_MAX);
  const safe = `kafka_client_${name.replace(/[^a-zA-Z0-9_]/g, '_')}`;
  return isCounter(point) ? `${safe.replace(/_total$/, '')}_total` : safe;
}

function attributesOf({ attributes }: MetricPoint): Labels {
  const labels: Record<string, string> = {};
  for (const [name, value] of attributes) {
    const safe = name.replace(/[^a-zA-Z0-9_]/g, '_').replace(/^(?=\d)/, '_');
    if (safe !== '') labels[safe.slice(0, TEXT_LENGTH_MAX)] = value.slice(0, TEXT_LENGTH_MAX);
  }
  return labels;
}
