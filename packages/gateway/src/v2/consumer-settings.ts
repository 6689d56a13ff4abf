/** The body that creates a consumer of the v2 API. */
import * as z from 'zod/mini';
import { limits } from '../base/limits.ts';
import type { InstanceSettings } from '../consumers/consumer-instance.ts';
import { v2Formats } from '../consumers/formats.ts';

const TIMEOUT_MS_DEFAULT = 1000;
const name = z.string().check(z.minLength(1), z.maxLength(249));

/** Confluent's examples have booleans and numbers in quotes, and formats in both cases. */
const truth = z.union([z.boolean(), z.enum(['true', 'false'])]);
const count = z.union([z.int32(), z.string().check(z.regex(/^-?\d{1,9}$/))]);
const format = z.enum([...v2Formats, ...v2Formats.map((each) => each.toUpperCase())]);
const resets = {
  earliest: 'earliest',
  smallest: 'earliest',
  latest: 'latest',
  largest: 'latest',
  none: 'none',
} as const;

export const consumerBody = z.optional(
  z.strictObject({
    name: z.nullish(name),
    id: z.nullish(name),
    format: z.nullish(format),
    'auto.offset.reset': z.nullish(z.enum(['earliest', 'latest', 'none', 'smallest', 'largest'])),
    'auto.commit.enable': z.nullish(truth),
    'enable.auto.commit': z.nullish(truth),
    'isolation.level': z.nullish(z.enum(['read_committed', 'read_uncommitted'])),
    'fetch.min.bytes': z.nullish(count),
    'consumer.request.timeout.ms': z.nullish(count),
  }),
);

export function settingsOf(
  groupId: string,
  body: z.output<typeof consumerBody> = {},
): InstanceSettings {
  const timeoutMs = Number(body['consumer.request.timeout.ms'] ?? TIMEOUT_MS_DEFAULT);
  return {
    format: v2Formats.find((each) => each === body.format?.toLowerCase()) ?? 'binary',
    autoCommit: String(body['auto.commit.enable'] ?? body['enable.auto.commit']) !== 'false',
    timeoutMs: Math.min(Math.max(0, timeoutMs), limits.waitMs),
    options: {
      groupId,
      autoOffsetReset: resets[body['auto.offset.reset'] ?? 'latest'],
      isolation: body['isolation.level'] ?? 'read_uncommitted',
      fetchBytesMin: Math.max(1, Number(body['fetch.min.bytes'] ?? 1)),
    },
  };
}
