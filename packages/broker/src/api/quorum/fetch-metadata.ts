/**
 * Fetch (1), versions 4–18, on the controller listener: replicates the metadata log.
 * Does: sends records to voters and observers, detects where their logs diverge from the leader's, and
 *   tracks their offsets. Versions before 12 are refused, since they do not support this.
 * Since: 12 epochs (KIP-595) · 13 topic ids · 15 replica state · 17 directories · 18 the replica's high
 *   watermark (KIP-1166).
 */
import { NO_DIRECTORY } from '@odradek/raft';
import { type Encodable, METADATA_TOPIC_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { codeOf } from '../../metadata/quorum/error-codes.ts';
import {
  METADATA_TOPIC,
  metadataPartition,
  nodeEndpoints,
} from '../../metadata/quorum/metadata-partition.ts';
import { handler } from '../handler.ts';
import { codeOfFailure } from './failed-answer.ts';

/** The assumed high watermark of replicas that do not report it. */
const knowsAll: number = Number.MAX_SAFE_INTEGER;
const nothing: Buffer = Buffer.alloc(0);
const none = { epoch: -1, endOffset: -1 };

export const fetchMetadata = handler(wire.fetch, {
  permissions: ['ClusterAction Cluster'],
  check: (request, access, proceed) =>
    access.mayCluster('ClusterAction')
      ? proceed(request)
      : refusal(request, access.context.apiVersion),
  handle: async (request, context, broker) => {
    const { apiVersion } = context;
    const asked = metadataPartition(
      request.topics,
      ({ topic, topicId }) => (apiVersion < 13 ? topic : nameOf(topicId)),
      ({ partition }) => partition,
    );
    if (asked === undefined || apiVersion < 12) {
      return { errorCode: errorCode.INVALID_REQUEST, responses: [] };
    }
    const { answer, bytes } = await broker.metadata.quorum.ask(
      {
        type: 'fetch',
        replica: {
          id: apiVersion < 15 ? request.replicaId : request.replicaState.replicaId,
          directoryId: apiVersion < 17 ? NO_DIRECTORY : asked.replicaDirectoryId,
        },
        fetchOffset: asked.fetchOffset,
        lastFetchedEpoch: asked.lastFetchedEpoch,
        currentLeaderEpoch: asked.currentLeaderEpoch,
        highWatermark: apiVersion < 18 ? knowsAll : Math.min(asked.highWatermark, knowsAll),
        waitMsMax: request.maxWaitMs,
        bytesMax: bytesMax(request),
      },
      request.clusterId ?? undefined,
    );
    if (answer.type !== 'fetch') return { errorCode: codeOfFailure(answer), responses: [] };
    const { divergingEpoch, snapshotId } = answer;
    const partition = {
      partitionIndex: 0,
      errorCode: codeOf(answer.error),
      highWatermark: answer.highWatermark,
      logStartOffset: answer.logStartOffset,
      divergingEpoch:
        divergingEpoch === undefined
          ? none
          : { epoch: divergingEpoch.epoch, endOffset: divergingEpoch.offset },
      currentLeader: { leaderId: answer.leaderId, leaderEpoch: answer.epoch },
      snapshotId:
        snapshotId === undefined ? none : { epoch: snapshotId.epoch, endOffset: snapshotId.offset },
      abortedTransactions: null,
      records: bytes,
    };
    const endpoints = apiVersion >= 16 ? nodeEndpoints(answer, context.listenerName) : [];
    return {
      errorCode: errorCode.NONE,
      responses: [{ topic: METADATA_TOPIC, topicId: METADATA_TOPIC_UUID, partitions: [partition] }],
      nodeEndpoints: endpoints.map((endpoint) => ({ ...endpoint, rack: null })),
    };
  },
});

function nameOf(topicId: string): string | undefined {
  return topicId === METADATA_TOPIC_UUID ? METADATA_TOPIC : undefined;
}

/** Kafka's nodes limit the whole response; the limit of the partition is 0. */
function bytesMax({ maxBytes }: wire.FetchRequest): number {
  return Math.max(0, maxBytes);
}

/** Older versions also have an error for each partition. */
function refusal(
  { topics }: wire.FetchRequest,
  apiVersion: number,
): Encodable<typeof wire.fetch.response> {
  const code = errorCode.CLUSTER_AUTHORIZATION_FAILED;
  const named = apiVersion < 13 ? topics : [];
  return {
    errorCode: code,
    responses: named.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => ({
        partitionIndex: partition,
        errorCode: code,
        highWatermark: -1,
        records: nothing,
      })),
    })),
  };
}
