/**
 * DescribeLogDirs (35), versions 1–5.
 * Does: returns the log directories with their partitions, sizes and future logs, and the capacity of
 *   their file systems. Tagged fields of our own name unrepaired damage and, on request, gauges of health.
 * Since: 2 flexible · 3 error of the whole response · 4 total and usable bytes (KIP-827) · 5 cordoned.
 */

import {
  type HealthGauge,
  hasHealthGauges,
  healthGaugesTags,
  type UnreadableRange,
  unreadableRangesTags,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { DiskError } from '@odradek/world';
import { type ReplicaDirectory } from '../../replicas/replica-set.ts';
import { tierGauges } from '../../report/tier-metrics.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { handler } from '../handler.ts';

const healthGauges = new Set([
  'odradek_backup_age_seconds',
  'odradek_backup_max_age_seconds',
  'odradek_broker_sick',
  'odradek_committed_records_truncated_total',
  'odradek_consumer_missed_offsets',
  'odradek_delayed_behind_seconds',
  'odradek_delayed_paused',
  'odradek_delayed_refusing',
  'odradek_log_directory_set_aside_bytes',
  'odradek_log_directory_stray_bytes',
  'odradek_reserved_fds',
  'odradek_log_first_differing_offset',
  'odradek_recently_refused_batches',
  'odradek_tls_certificate_expiry_seconds',
  'odradek_tls_keys_refused',
  'process_max_fds',
  'process_open_fds',
]);

export const describeLogDirs = handler(wire.describeLogDirs, {
  permissions: ['Describe Cluster'],
  /** Before version 3 there is no error code: the response contains no directories. */
  failed: (_request, { errorCode }, apiVersion) => ({
    ...(apiVersion >= 3 ? { errorCode } : {}),
    results: [],
  }),
  handle: (request, { apiVersion }, broker) => {
    const wanted =
      request.topics === null
        ? undefined
        : new Set(
            request.topics.flatMap(({ topic, partitions }) =>
              partitions.map((partition) => `${topic}-${partition}`),
            ),
          );
    // Most of a large broker's logs are ruled out by their topic, without building a key.
    const topics = new Set(request.topics?.map(({ topic }) => topic));
    const isWanted: LogFilter = ({ topic, partition }) =>
      wanted === undefined || (topics.has(topic) && wanted.has(`${topic}-${partition}`));
    return {
      errorCode: 0,
      unknownTags: hasHealthGauges(request.unknownTags)
        ? healthGaugesTags([...gaugesOf(broker), ...tierGauges(broker, isWanted)])
        : [],
      results: broker.replicas.directories.map((directory) => {
        if (directory.failed) {
          return { logDir: directory.path, errorCode: errorCode.KAFKA_STORAGE_ERROR, topics: [] };
        }
        return {
          logDir: directory.path,
          errorCode: 0,
          topics: byTopic([...logsIn(directory, broker, isWanted)]),
          isCordoned: broker.replicas.isCordoned(directory),
          unknownTags: apiVersion >= 2 ? unreadableRangesTags(damagedIn(directory)) : [],
          ...space(broker, directory),
        };
      }),
    };
  },
});

function gaugesOf({ metrics }: BrokerParts): HealthGauge[] {
  return [...metrics.named(healthGauges)].flatMap(({ name, samples }) =>
    Array.from(samples(), ({ value, labels = {} }) => ({
      name,
      subject: Object.values(labels).join(),
      value,
    })),
  );
}

function damagedIn({ replicas }: ReplicaDirectory): UnreadableRange[] {
  const ranges: UnreadableRange[] = [];
  for (const { topic, partition, log } of replicas) {
    for (const { fromOffset, toOffset } of log.integrity.damages) {
      if (toOffset > fromOffset) ranges.push({ topic, partition, fromOffset, toOffset });
    }
  }
  return ranges;
}

/** −1 if the system does not provide the value. */
function space(
  broker: BrokerParts,
  { path, reserve }: ReplicaDirectory,
): { totalBytes: number; usableBytes: number } {
  try {
    const found = broker.world.disk.space(path);
    return reserve.isFull() ? { ...found, usableBytes: 0 } : found;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return { totalBytes: -1, usableBytes: -1 };
  }
}

/** The log of a partition, or a future log. */
interface ShownLog {
  readonly topic: string;
  readonly partition: number;
  readonly size: number;
  /**
   * For a future log the number of missing records, otherwise how far the log is behind the high
   * watermark.
   */
  readonly offsetLag: number;
  readonly isFuture: boolean;
}

type LogFilter = (log: Pick<ShownLog, 'topic' | 'partition'>) => boolean;

function* logsIn(
  directory: ReplicaDirectory,
  { replicas }: BrokerParts,
  isWanted: LogFilter,
): Generator<ShownLog> {
  for (const replica of directory.replicas) {
    if (!isWanted(replica)) continue;
    const { topic, partition, log, endOffset, highWatermark } = replica;
    const offsetLag = Math.max(0, highWatermark - endOffset);
    yield { topic, partition, size: log.size, offsetLag, isFuture: false };
  }
  for (const { replica, future } of replicas.moves.into(directory)) {
    if (!isWanted(replica)) continue;
    const { topic, partition, endOffset } = replica;
    const { size } = future.log;
    const offsetLag = endOffset - future.log.endOffset;
    yield { topic, partition, size, offsetLag, isFuture: true };
  }
}

function byTopic(logs: readonly ShownLog[]) {
  return Array.from(
    Map.groupBy(logs, ({ topic }) => topic),
    ([name, partitions]) => ({
      name,
      partitions: partitions.map(({ partition, size, offsetLag, isFuture }) => ({
        partitionIndex: partition,
        partitionSize: size,
        offsetLag,
        isFutureKey: isFuture,
      })),
    }),
  );
}
