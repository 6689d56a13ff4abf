/**
 * Odradek's own tagged field, in which a broker returns the few metrics by which its health is judged. It
 * is in a DescribeLogDirs response only if the request has the same tag, which Apache Kafka ignores.
 *
 * Spec: KIP-482 (unknown tags).
 */
import { decode, encode } from './codec/codec.ts';
import {
  array,
  float64,
  int32,
  int64,
  message,
  nullable,
  string,
  struct,
  type UnknownTag,
} from './codec/schema.ts';

export interface HealthGauge {
  /** As for Prometheus. */
  readonly name: string;
  /** What it is about, such as a listener or a directory; empty for the whole node. */
  readonly subject: string;
  readonly value: number;
  /** Of the problem that the gauge reports. Release 0.4.0 sends none. */
  readonly code?: string | undefined;
  /** Those that the problem is about. */
  readonly records?: GaugedRecords | undefined;
}

export interface GaugedRecords {
  readonly topic: string;
  readonly partition: number;
  readonly fromOffset: number;
  /** The first offset after them. */
  readonly toOffset: number;
}

const TAG = 20_293;

const definition = message(
  'HealthGauges',
  { type: 'data', versions: '0', flexible: '0+' },
  {
    gauges: array({
      name: string(),
      subject: string(),
      value: float64(),
      code: nullable(string(), { default: null, tag: 0 }),
      records: nullable(
        struct({ topic: string(), partition: int32(), fromOffset: int64(), toOffset: int64() }),
        { default: null, tag: 1 },
      ),
    }),
  },
);

export function healthGaugesTags(gauges: readonly HealthGauge[]): readonly UnknownTag[] {
  return [{ tag: TAG, bytes: encode(definition, 0, { gauges }) }];
}

export function hasHealthGauges(tags: readonly UnknownTag[] | undefined): boolean {
  return tags?.some(({ tag }) => tag === TAG) === true;
}

export function healthGaugesIn(
  tags: readonly UnknownTag[] | undefined,
): readonly HealthGauge[] | undefined {
  const found = tags?.find(({ tag }) => tag === TAG);
  if (found === undefined) return undefined;
  return decode(definition, 0, Buffer.from(found.bytes)).gauges.map(
    ({ code, records, ...gauge }) => ({
      ...gauge,
      ...(code !== null && { code }),
      ...(records !== null && { records }),
    }),
  );
}
