/** The loads of the section "applications". Their events are JSON of about 500 bytes, with keys. */
import type { Properties } from '@odradek/interop';

export const CLIENTS = ['franz-go', 'java', 'librdkafka'] as const;
export type ClientName = (typeof CLIENTS)[number];

export interface ApplicationLoad {
  readonly name: string;
  readonly clients: readonly ClientName[];
  readonly partitions: number;
  /** Records a second, from all producers together. */
  readonly rate: number;
  readonly codec: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
  readonly lingerMs: number;
  readonly producers: number;
  /** Each reads all records. */
  readonly groups: number;
  readonly topicConfigs?: Readonly<Record<string, string>>;
  /** A load with these gets brokers of its own. */
  readonly brokerProperties?: Properties;
  /** Loads with this run on one node only. */
  readonly condition?: 'tls' | 'cold reader' | 'retention' | 'new connections';
  /** Its work is counted although the case `counts` is not named. */
  readonly isCounted?: true;
  /** Its rate rises only if the case `sustained` is named. */
  readonly isFixedOnly?: true;
}

const usual = {
  clients: ['franz-go', 'java'],
  partitions: 100,
  rate: 10_000,
  codec: 'none',
  lingerMs: 5,
  producers: 4,
  groups: 1,
} as const;
const keyed = { ...usual, clients: CLIENTS } as const;
const batched = { ...usual, partitions: 6, rate: 100_000, lingerMs: 20 } as const;
const MEGABYTE = 1024 * 1024;

export const applicationLoads: readonly ApplicationLoad[] = [
  { ...keyed, name: 'keyed', isCounted: true },
  { ...keyed, name: 'keyed-2000-a-second', rate: 2000, isCounted: true, isFixedOnly: true },
  { ...keyed, name: 'keyed-lz4', codec: 'lz4' },
  { ...keyed, name: 'keyed-snappy', codec: 'snappy' },
  { ...keyed, name: 'keyed-zstd', codec: 'zstd' },
  { ...keyed, name: 'keyed-gzip', codec: 'gzip', rate: 5000 },
  { ...batched, name: 'batched-lz4', codec: 'lz4' },
  { ...batched, name: 'batched-snappy', codec: 'snappy' },
  { ...batched, name: 'batched-zstd', codec: 'zstd', rate: 50_000 },
  { ...usual, name: '50-producers', producers: 50, rate: 5000 },
  { ...usual, name: '10-groups', partitions: 24, groups: 10, rate: 5000 },
  { ...usual, name: 'synced', partitions: 24, rate: 2000, topicConfigs: { 'flush.messages': '1' } },
  { ...usual, name: '50-producers-tls', producers: 50, rate: 5000, condition: 'tls' },
  { ...usual, name: 'cold-reader', condition: 'cold reader' },
  { ...usual, name: '2000-partitions', partitions: 2000, rate: 2000 },
  {
    ...usual,
    name: 'new-connections',
    clients: ['librdkafka'],
    partitions: 6,
    rate: 40,
    lingerMs: 0,
    producers: 0,
    groups: 0,
    condition: 'new connections',
    isFixedOnly: true,
  },
  {
    ...usual,
    name: 'retention',
    partitions: 6,
    rate: 20_000,
    condition: 'retention',
    topicConfigs: {
      'segment.bytes': String(MEGABYTE),
      'retention.bytes': String(8 * MEGABYTE),
      'file.delete.delay.ms': '1000',
    },
    brokerProperties: {
      'log.retention.check.interval.ms': '500',
      'log.initial.task.delay.ms': '0',
    },
  },
];

/** Orders that compress about as real ones do, one on each line. Always the same. */
export function eventsText(count: number): string {
  let state = 1;
  const below = (limit: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
  const item = (): object => ({
    sku: `SKU-${below(10_000)}`,
    quantity: below(9),
    price: below(10_000) / 100,
    warehouse: `north-${below(9)}`,
    gift: false,
  });
  const order = (): string =>
    JSON.stringify({
      order: below(2 ** 32).toString(16) + below(2 ** 32).toString(16),
      customer: below(1_000_000),
      status: 'placed',
      currency: 'EUR',
      items: Array.from({ length: 5 }, item),
    });
  return Array.from({ length: count }, order).join('\n');
}
