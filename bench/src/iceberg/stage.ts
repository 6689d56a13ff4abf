/** What the cases share: the broker, the records, and workers with a sink. */
import type { Client } from '@odradek/client';
import { ConnectWorker, type NodeKind, type Properties } from '@odradek/interop';
import type { BenchRun } from '../measuring/bench-run.ts';

export interface Stage {
  readonly run: BenchRun;
  readonly bootstrap: string;
  readonly client: Client;
  /** Has the tables, as `topics/TOPIC`. */
  readonly warehouse: string;
  /** With DuckDB and its extension for Iceberg. */
  readonly python: string;
}

export interface SinkOptions {
  readonly kind: NodeKind;
  readonly topic: string;
  readonly intervalMs: number;
  readonly ofWorker?: Properties;
  readonly ofConnector?: Properties;
}

export const PARTITION_COUNT = 6;

/** Those of Apache's connect-distributed.sh. */
const javaFlags = [
  ...['-Xms256M', '-Xmx2G', '-XX:+UseG1GC'],
  ...['-XX:MaxGCPauseMillis=20', '-XX:InitiatingHeapOccupancyPercent=35'],
];
const countries = ['DE', 'FR', 'US', 'JP', 'BR', 'IN', 'PL'];
const states = ['placed', 'paid', 'shipped', 'returned'];
const FIRST_MS = Date.UTC(2026, 2, 1);

/** Ten fields in about 200 bytes. */
export function orderOf(id: number): string {
  const mixed = Math.imul(id, 0x9e3779b1) >>> 0;
  return JSON.stringify({
    id,
    placed: new Date(FIRST_MS + id).toISOString(),
    customer: `customer-${mixed % 50_021}`,
    product: mixed.toString(36),
    quantity: 1 + (mixed % 9),
    total: ((mixed % 100_003) + 0.5) / 100,
    country: countries[mixed % countries.length],
    street: `Station Road ${mixed % 997}`,
    state: states[mixed % states.length],
    gift: mixed % 5 === 0,
  });
}

export function tableOf({ warehouse }: Stage, topic: string): string {
  return `${warehouse}/topics/${topic}`;
}

/** A worker of its own, with one task. */
export async function startSink(stage: Stage, options: SinkOptions): Promise<ConnectWorker> {
  const { kind, topic, intervalMs, ofWorker = {}, ofConnector } = options;
  await using started = new AsyncDisposableStack();
  const group = `workers-${topic}`;
  const { bootstrap } = stage;
  const worker = started.use(
    await ConnectWorker.start({ kind, bootstrap, group, javaFlags, properties: ofWorker }),
  );
  await worker.put(topic, {
    'connector.class': 'IcebergSink',
    topics: topic,
    'iceberg.tables': `topics.${topic}`,
    'iceberg.catalog.type': 'hadoop',
    'iceberg.catalog.warehouse': stage.warehouse,
    'iceberg.control.commit.interval-ms': intervalMs,
    ...ofConnector,
  });
  started.move();
  return worker;
}
