/**
 * ListOffsets (2), versions 1–11.
 * Does: returns the earliest and latest offset, the offset for a timestamp or for the largest timestamp,
 *   and the offsets of tiered storage: without it, the earliest local one is the first offset, and the
 *   others do not exist.
 * Since: 2 isolation level · 4 leader epochs (KIP-320) · 6 flexible · 7 max timestamp (KIP-734) · 8
 *   earliest local · 9 latest tiered (KIP-1005) · 10 timeout · 11 earliest pending upload.
 */

import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { StoreError } from '@odradek/world';
import { NO_TOPIC_ID } from '../../replicas/fetch-sessions.ts';
import { damageCode } from '../../replicas/read-records.ts';
import { wholeMaxTimestampOffset, wholeOffsetForTimestamp } from '../../replicas/remote-offsets.ts';
import { type Replica } from '../../replicas/replica.ts';
import { type RequestContext } from '../../requests/request-context.ts';
import { split, topicCode, whenAnswered } from '../access/refusals.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { handler } from '../handler.ts';
import { checkLeaderEpoch, findAnyReplica, findReplica } from './find-replica.ts';

type Wanted = wire.ListOffsetsRequest['topics'][number]['partitions'][number];
type Found = wire.ListOffsetsResponse['topics'][number]['partitions'][number];
type OffsetAnswer = { timestamp: number; offset: number; leaderEpoch: number };

/** Special values of the timestamp, and the version that added each. */
const special = {
  latest: -1,
  earliest: -2,
  max: -3,
  earliestLocal: -4,
  latestTiered: -5,
  earliestPendingUpload: -6,
} as const;
const specialSince: Readonly<Record<number, number>> = {
  [special.max]: 7,
  [special.earliestLocal]: 8,
  [special.latestTiered]: 9,
  [special.earliestPendingUpload]: 11,
};
const LEADER_EPOCH_SINCE = 4;
/** The first version with the error OFFSET_NOT_AVAILABLE (KIP-207). */
const NOT_AVAILABLE_SINCE = 5;
const CONSUMER = -1;
/** May read from any replica. */
const DEBUGGING_CONSUMER = -2;
const READ_COMMITTED = 1;
const none: OffsetAnswer = { timestamp: -1, offset: -1, leaderEpoch: -1 };

export const listOffsets = handler(wire.listOffsets, {
  permissions: ['Describe Topic'],
  check: (request, access, proceed) => {
    const topics = split(request.topics, ({ name }) => access.may('Describe', 'Topic', name));
    if (topics.refused.length === 0) return proceed(request);
    const shown = topics.refused.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        ...topicCode,
        timestamp: -1,
        offset: -1,
      })),
    }));
    return whenAnswered(proceed({ ...request, topics: topics.allowed }), (answer) => ({
      ...answer,
      topics: [...(answer.topics ?? []), ...shown],
    }));
  },
  handle: (request, context, broker) => {
    const repeated = repeatedPartitions(request);
    const searches: Promise<unknown>[] = [];
    const topics = request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((wanted) => {
        if (repeated.has(`${name}-${wanted.partitionIndex}`))
          return failure(wanted, errorCode.INVALID_REQUEST);
        const found = lookUp(name, wanted, request, context, broker);
        if (!(found instanceof Promise)) return found;
        const late = failure(wanted, errorCode.REQUEST_TIMED_OUT);
        searches.push(found.then((result) => Object.assign(late, result)));
        return late;
      }),
    }));
    if (searches.length === 0) return { topics };
    const timeoutMs =
      request.timeoutMs || broker.config.get('remote.list.offsets.request.timeout.ms');
    return new Promise((resolve, reject) => {
      const timer = broker.world.clock.after(timeoutMs, () => resolve({ topics }));
      Promise.all(searches)
        .finally(() => timer.cancel())
        .then(() => resolve({ topics }), reject);
    });
  },
});

function lookUp(
  name: string,
  wanted: Wanted,
  request: wire.ListOffsetsRequest,
  context: RequestContext,
  broker: BrokerParts,
): Found | Promise<Found> {
  const since = specialSince[wanted.timestamp] ?? 0;
  if (wanted.timestamp < special.earliestPendingUpload || context.apiVersion < since) {
    return failure(wanted, errorCode.UNSUPPORTED_VERSION);
  }
  const partition = wanted.partitionIndex;
  const find = request.replicaId === DEBUGGING_CONSUMER ? findAnyReplica : findReplica;
  const found = find(broker, { name, topicId: NO_TOPIC_ID, partition });
  if (typeof found === 'number') return failure(wanted, found);
  const code = checkLeaderEpoch(found, wanted.currentLeaderEpoch);
  if (code !== 0) return failure(wanted, code);
  const end = endFor(found, request);
  const wasBehind = found.isWatermarkBehind;
  const { timestamp } = wanted;
  const respond = (answer: OffsetAnswer): Found => {
    if (isNotAvailable(wasBehind, timestamp, answer, request)) {
      const isKnown = context.apiVersion >= NOT_AVAILABLE_SINCE;
      return failure(
        wanted,
        isKnown ? errorCode.OFFSET_NOT_AVAILABLE : errorCode.LEADER_NOT_AVAILABLE,
      );
    }
    if (mayHaveMissed(found, timestamp, answer)) return failure(wanted, damageCode(found));
    const leaderEpoch = context.apiVersion >= LEADER_EPOCH_SINCE ? answer.leaderEpoch : -1;
    return { partitionIndex: partition, errorCode: 0, ...answer, leaderEpoch };
  };
  const answer = offsetFor(found, timestamp, end, broker);
  if (!(answer instanceof Promise)) return respond(answer);
  return answer.then(respond, (error: unknown) => {
    if (!(error instanceof StoreError)) found.diskFailed(error);
    return failure(wanted, errorCode.KAFKA_STORAGE_ERROR);
  });
}

/**
 * A new leader does not know the high watermark yet (KIP-207). Until then it can return neither the
 * latest offset, nor that there are no records after a timestamp.
 */
function isNotAvailable(
  isWatermarkBehind: boolean,
  timestamp: number,
  { offset }: OffsetAnswer,
  { replicaId }: wire.ListOffsetsRequest,
): boolean {
  if (replicaId !== CONSUMER || !isWatermarkBehind) return false;
  if (timestamp === special.earliest || timestamp === special.earliestLocal) return false;
  if (timestamp === special.latest) return true;
  return offset < 0 && timestamp >= special.max;
}

/** The latest offset: for followers the log end offset, for consumers that of the isolation level. */
function endFor(replica: Replica, request: wire.ListOffsetsRequest): number {
  if (request.replicaId !== CONSUMER) return replica.endOffset;
  return request.isolationLevel === READ_COMMITTED
    ? replica.lastStableOffset
    : replica.highWatermark;
}

function offsetFor(
  replica: Replica,
  timestamp: number,
  end: number,
  { config }: BrokerParts,
): OffsetAnswer | Promise<OffsetAnswer> {
  const { log } = replica;
  const visible = (found: OffsetAnswer | undefined): OffsetAnswer =>
    found === undefined || found.offset >= end ? none : found;
  switch (timestamp) {
    case special.latest:
      return { timestamp: -1, offset: end, leaderEpoch: replica.leaderEpoch };
    case special.earliest:
      return withEpoch(replica, replica.logStartOffset);
    case special.earliestLocal:
      return withEpoch(replica, log.logStartOffset);
    case special.latestTiered:
    case special.earliestPendingUpload:
      if (replica.remote === undefined || !config.topic(replica.topic).get('remote.storage.enable'))
        return none;
      return replica.remote.tieredEndOffset().then((tieredEnd) => {
        if (timestamp === special.latestTiered)
          return tieredEnd < 0 ? none : visible(withEpoch(replica, tieredEnd - 1));
        return visible(withEpoch(replica, Math.max(tieredEnd, replica.logStartOffset)));
      });
    default: {
      const isMax = timestamp === special.max;
      if (log.remote.state === undefined)
        return visible(isMax ? log.maxTimestampOffset() : log.offsetForTimestamp(timestamp));
      return (
        isMax ? wholeMaxTimestampOffset(replica) : wholeOffsetForTimestamp(replica, timestamp)
      ).then(visible);
    }
  }
}

/** Whether a damaged record may be the right result of a search by time. */
function mayHaveMissed({ log }: Replica, timestamp: number, { offset }: OffsetAnswer): boolean {
  if (timestamp === special.max) return log.integrity.isDamagedBefore();
  return timestamp >= 0 && log.integrity.isDamagedBefore(offset < 0 ? undefined : offset);
}

function withEpoch({ log }: Replica, offset: number): OffsetAnswer {
  return { timestamp: -1, offset, leaderEpoch: log.remote.epochs.epochOf(offset) };
}

function failure(wanted: Wanted, code: number): Found {
  return {
    partitionIndex: wanted.partitionIndex,
    errorCode: code,
    ...none,
  };
}

function repeatedPartitions(request: wire.ListOffsetsRequest): Set<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const topic of request.topics) {
    for (const { partitionIndex } of topic.partitions) {
      const key = `${topic.name}-${partitionIndex}`;
      if (seen.has(key)) repeated.add(key);
      seen.add(key);
    }
  }
  return repeated;
}
