/**
 * Builds the responses of a Fetch request for its partitions: records and offsets, or the new leader. In
 * a session the response contains only changes, and the session is updated with them.
 *
 * `fetch.ts` reads the records.
 */
import {
  type BatchesDigest,
  comparisonResultTags,
  type Encodable,
  type UnreadableRange,
  unreadableRangesTags,
} from '@odradek/wire';
import type * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { remotePartTags } from '@odradek/wire/records';
import { beginsWith, mayBeCompacted } from '../../replicas/batch-digests.ts';
import type { FetchPartition } from '../../replicas/fetch-session.ts';
import type { OpenScope } from '../../replicas/fetch-sessions.ts';
import { endFor, type ReadLimit } from '../../replicas/fetch-wait.ts';
import { damageCode, type RecordsToSend } from '../../replicas/read-records.ts';
import type { Replica } from '../../replicas/replica.ts';
import type { RequestContext } from '../../requests/request-context.ts';
import type { BrokerParts } from '../broker-parts.ts';
import type { Draft } from '../draft.ts';
import type { DivergingEpoch } from './fetch-position.ts';
import { isAboutLeader, LeaderHints } from './leader-hints.ts';

type ReadTopic = Draft<wire.FetchResponse['responses'][number]>;
type PartitionResponse = Omit<ReadTopic['partitions'][number], 'records'> & {
  records: RecordsToSend['records'];
};
type TopicResponse = Omit<ReadTopic, 'partitions'> & { partitions: PartitionResponse[] };

/** The first version whose response can contain the new leader. */
const HINTS_SINCE = 16;
const noRecords: Buffer = Buffer.alloc(0);
/** One object for all responses. */
const noEpochEnd = { epoch: -1, endOffset: -1 };
const noLeader = { leaderId: -1, leaderEpoch: -1 };

/** A partition of the request, with its replica or an error. */
export interface FetchItem {
  readonly wanted: FetchPartition;
  replica: Replica | undefined;
  errorCode: number;
  divergingEpoch: DivergingEpoch | undefined;
  /** The replica that the consumer should read from; −1 for this one. */
  preferredReplica: number;
  read: RecordsToSend | undefined;
}

interface FetchAnswersOptions {
  readonly scope: OpenScope;
  /** Negative for consumers. */
  readonly followerId: number;
  readonly limit: ReadLimit;
  readonly isRepair: boolean;
  /** Of the batches that the asking broker has. */
  readonly digest: BatchesDigest | undefined;
}

export class FetchAnswers {
  readonly #broker: BrokerParts;
  readonly #context: RequestContext;
  readonly #options: FetchAnswersOptions;
  /** Created for the first partition that another node leads. */
  #hints: LeaderHints | undefined;

  constructor(broker: BrokerParts, context: RequestContext, options: FetchAnswersOptions) {
    this.#broker = broker;
    this.#context = context;
    this.#options = options;
  }

  of(items: readonly FetchItem[]): Encodable<typeof wire.fetch.response> {
    const { session, incremental } = this.#options.scope;
    const { digest } = this.#options;
    const responses: TopicResponse[] = [];
    for (const item of items) {
      const { wanted } = item;
      const response = this.#partition(item);
      if (digest === undefined) this.#count(item);
      else this.#compare(item, response, digest);
      if (incremental && !hasChanged(item, response)) continue;
      if (session !== undefined) this.#note(item, response);
      const last = responses.at(-1);
      if (last !== undefined && last.topic === wanted.topic && last.topicId === wanted.topicId) {
        last.partitions.push(response);
      } else {
        responses.push({ topic: wanted.topic, topicId: wanted.topicId, partitions: [response] });
      }
    }
    const sessionId = session?.id ?? 0;
    if (this.#hints === undefined) return { sessionId, responses };
    return { sessionId, responses, nodeEndpoints: this.#hints.nodes };
  }

  #isFollower(): boolean {
    return this.#options.followerId >= 0;
  }

  #count({ replica, errorCode: code, read }: FetchItem): void {
    const traffic = replica?.traffic ?? this.#broker.replicas.traffic.other;
    traffic.fetchRequests++;
    if (code !== 0) traffic.failedFetchRequests++;
    const bytes = read?.records.length ?? 0;
    if (!this.#isFollower()) {
      traffic.bytesOut += bytes;
      return;
    }
    traffic.replicationBytesOut += bytes;
    const { leaderQuota } = this.#broker.replicas;
    if (replica === undefined || bytes === 0 || !leaderQuota.isLimited) return;
    if (leaderQuota.isThrottled(replica.topic, replica.partition)) leaderQuota.record(bytes);
  }

  /** A comparison is no traffic of the topic. */
  #compare({ replica }: FetchItem, response: PartitionResponse, digest: BatchesDigest): void {
    const { records } = response;
    if (replica === undefined || response.errorCode !== 0 || !Buffer.isBuffer(records)) return;
    try {
      const isSame = beginsWith(records, digest);
      const tags = comparisonResultTags({ isSame, isCompacted: mayBeCompacted(replica) });
      response.unknownTags = [...(response.unknownTags ?? []), ...tags];
      if (isSame) response.records = noRecords;
    } catch (error) {
      replica.diskFailed(error);
    }
  }

  /** Updates the session. Partitions with records are moved to its end. */
  #note({ wanted }: FetchItem, response: PartitionResponse): void {
    // A replica that must truncate first ignores the high watermark, so it must be sent again.
    const isTaken = response.errorCode === 0 && response.divergingEpoch.epoch === -1;
    wanted.knownHighWatermark = isTaken ? response.highWatermark : -1;
    wanted.knownLogStartOffset = response.logStartOffset;
    if ((response.records?.length ?? 0) > 0) this.#options.scope.session?.served(wanted);
  }

  #partition(item: FetchItem): PartitionResponse {
    const { replica, wanted } = item;
    const response: PartitionResponse = {
      partitionIndex: wanted.partition,
      errorCode: this.#storageError(item.errorCode),
      highWatermark: -1,
      lastStableOffset: -1,
      logStartOffset: -1,
      divergingEpoch: item.divergingEpoch ?? noEpochEnd,
      currentLeader: noLeader,
      snapshotId: noEpochEnd,
      abortedTransactions: null,
      preferredReadReplica: item.preferredReplica,
      records: noRecords,
    };
    if (this.#context.apiVersion >= HINTS_SINCE && isAboutLeader(response.errorCode)) {
      const { topic: name, topicId, partition } = wanted;
      this.#hints ??= new LeaderHints(this.#broker, this.#context.listenerName);
      response.currentLeader = this.#hints.leaderOf({ name, topicId, partition });
    }
    if (this.#options.isRepair) response.unknownTags = [...unreadableRangesTags(lackingAt(item))];
    if (replica !== undefined && item.errorCode === errorCode.OFFSET_MOVED_TO_TIERED_STORAGE)
      this.#addRemotePart(response, replica, wanted);
    if (replica === undefined || item.errorCode !== 0) return response;
    let records = item.read?.records ?? noRecords;
    if (this.#options.limit === 'stable' && wanted.fetchOffset < replica.log.logStartOffset) {
      const aborted =
        item.read !== undefined && 'aborted' in item.read ? item.read.aborted : undefined;
      response.abortedTransactions = [...(aborted ?? [])];
      // Their segment was deleted during the read, and with it the list of its aborted transactions.
      if (aborted === undefined) records = noRecords;
    } else if (this.#options.limit === 'stable') {
      if (replica.log.integrity.hidesAborts(wanted.fetchOffset)) {
        response.errorCode = this.#storageError(damageCode(replica));
        return response;
      }
      const upTo = endFor(replica, this.#options.limit);
      try {
        const aborted = replica.log.abortedTransactions(wanted.fetchOffset, upTo);
        response.abortedTransactions = [...aborted];
      } catch (error) {
        replica.diskFailed(error);
        response.errorCode = this.#storageError(errorCode.KAFKA_STORAGE_ERROR);
        return response;
      }
    }
    response.highWatermark = replica.highWatermark;
    response.lastStableOffset = replica.lastStableOffset;
    response.logStartOffset = replica.logStartOffset;
    response.records = records;
    return response;
  }

  /** With it, a follower starts without reading the store. An empty one may skip all that is uploaded (KIP-1023). */
  #addRemotePart(response: PartitionResponse, replica: Replica, wanted: FetchPartition): void {
    const { remote, segments } = replica.log;
    if (replica.closed || remote.state === undefined) return;
    const skips =
      wanted.lastFetchedEpoch < 0 &&
      this.#broker.config.get('follower.fetch.last.tiered.offset.enable');
    const tieredEnd = skips
      ? Math.min(replica.remote?.knownEndOffset ?? -1, replica.highWatermark)
      : -1;
    const start = segments.at(segments.indexOf(tieredEnd))?.baseOffset ?? -1;
    response.logStartOffset = replica.logStartOffset;
    try {
      response.unknownTags = remotePartTags(
        remote.stateAt(Math.max(start, remote.state.endOffset, replica.log.logStartOffset)),
      );
    } catch (error) {
      replica.diskFailed(error);
    }
  }

  /**
   * Versions up to 5 do not know the storage error (KIP-112): with this one they look for another
   * leader.
   */
  #storageError(code: number): number {
    return code === errorCode.KAFKA_STORAGE_ERROR && this.#context.apiVersion <= 5
      ? errorCode.NOT_LEADER_OR_FOLLOWER
      : code;
  }
}

/** The offsets from the fetch offset on of which the replica is sure to have no records. */
function lackingAt({ replica, wanted: { fetchOffset: fromOffset } }: FetchItem): UnreadableRange[] {
  if (replica === undefined || replica.closed) return [];
  const { topic, partition, log } = replica;
  const upTo = (toOffset: number): UnreadableRange[] => [
    { topic, partition, fromOffset, toOffset },
  ];
  if (fromOffset < replica.logStartOffset) return upTo(replica.logStartOffset);
  if (fromOffset >= log.endOffset) return upTo(Number.MAX_SAFE_INTEGER);
  const damage = log.integrity.damageFrom(fromOffset);
  return damage !== undefined && damage.fromOffset <= fromOffset ? upTo(damage.toOffset) : [];
}

/** Whether an incremental response must contain the partition. */
function hasChanged({ wanted }: FetchItem, response: PartitionResponse): boolean {
  return (
    (response.records?.length ?? 0) > 0 ||
    response.errorCode !== 0 ||
    response.divergingEpoch.epoch !== -1 ||
    response.preferredReadReplica !== -1 ||
    response.highWatermark !== wanted.knownHighWatermark ||
    response.logStartOffset !== wanted.knownLogStartOffset
  );
}
