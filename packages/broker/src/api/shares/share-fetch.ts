/**
 * ShareFetch (78), versions 1–2.
 * Does: fetches and acquires records with long polling; handles share sessions, and acknowledgements in
 *   the same request.
 * Since: 1 batch size and number of records · 2 record limit (KIP-1206), renewed locks (KIP-1222).
 */

import { type Encodable, hasUnseenTag, unseenTags } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode, errorMessage } from '@odradek/wire/errors';
import { noTopic, topicNameOf } from '../../audit/details/topics.ts';
import { ofPartitions, orWhole } from '../../audit/outcome.ts';
import { Later } from '../../hosting/later.ts';
import { type RequestContext } from '../../requests/request-context.ts';
import {
  type AcknowledgeOutcome,
  acknowledgeAll,
  acknowledgeTypeMax,
} from '../../shares/acknowledgements.ts';
import { type FetchedShare, ShareFetch, type ShareFetchResult } from '../../shares/share-fetch.ts';
import {
  FINAL_EPOCH,
  nameOf,
  type OpenedSession,
  type PartitionName,
  type ShareSession,
} from '../../shares/share-sessions.ts';
import { type SharedPartition } from '../../shares/shared-partition.ts';
import type { AccessTo } from '../access/access.ts';
import { groupRefused } from '../access/refusals.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { type Draft } from '../draft.ts';
import { servesShareGroups } from '../groups/protocols.ts';
import { handler } from '../handler.ts';
import { isHeldForSwitchover } from '../other-site.ts';
import { isAboutLeader, LeaderHints } from '../records/leader-hints.ts';
import { readRefusal, refuseShareRequest } from './refusal.ts';

type Answer = Encodable<typeof wire.shareFetch.response>;
type TopicResponse = Draft<wire.ShareFetchResponse['responses'][number]>;
type PartitionResponse = TopicResponse['partitions'][number];

const RECORD_LIMIT = 1;
const noRecords: Buffer = Buffer.alloc(0);

export const shareFetch = handler(wire.shareFetch, {
  permissions: ['Read Group', 'Read Topic'],
  check: (request, access, proceed) => {
    const { groupId } = request;
    if (groupId === null || !servesShareGroups(access.broker)) return proceed(request);
    return access.may('Read', 'Group', groupId) ? proceed(request) : groupRefused;
  },
  audit: {
    administers: false,
    operation: 'Read',
    outcomes: (_request, answer, cluster) => {
      const outcomes = (answer.responses ?? []).flatMap(({ topicId, partitions }) => [
        ...ofPartitions(
          topicNameOf({ topicId }, cluster),
          partitions ?? [],
          (p) => p.partitionIndex,
        ),
      ]);
      return orWhole(answer, outcomes, noTopic);
    },
  },
  handle: (request, context, broker, access) =>
    new Fetching(request, context, broker, access).run(),
});

function acknowledges({
  acknowledgementBatches,
}: wire.ShareFetchRequest['topics'][number]['partitions'][number]): boolean {
  return acknowledgementBatches.length > 0;
}

/** One ShareFetch request, with its acknowledgements and its fetch, which run independently. */
class Fetching {
  readonly #request: wire.ShareFetchRequest;
  readonly #context: RequestContext;
  readonly #broker: BrokerParts;
  readonly #groupId: string;
  readonly #memberId: string;
  readonly #later: Later<Answer> = new Later();
  readonly #responses: Map<string, TopicResponse> = new Map();
  readonly #hints: LeaderHints;
  readonly #readRefusal: (topic: string) => number;
  #session: OpenedSession | undefined;
  #acknowledged: readonly AcknowledgeOutcome[] | undefined;
  #fetched: ShareFetchResult | undefined;
  /** The partitions that it reads from or waits for. */
  #wanted: readonly SharedPartition[] = [];

  constructor(
    request: wire.ShareFetchRequest,
    context: RequestContext,
    broker: BrokerParts,
    access: AccessTo<'Read Topic'> | undefined,
  ) {
    this.#request = request;
    this.#context = context;
    this.#broker = broker;
    this.#groupId = request.groupId ?? '';
    this.#memberId = request.memberId ?? '';
    this.#readRefusal = readRefusal(access);
    this.#hints = new LeaderHints(broker, context.listenerName);
  }

  run(): Answer | Later<Answer> {
    const request = this.#request;
    const refusal = refuseShareRequest(request, this.#broker) || this.#refuse();
    if (refusal !== errorCode.NONE) return failure(refusal);
    const opened = this.#open();
    if (opened.errorCode !== errorCode.NONE) return this.#fail(opened.errorCode);
    if ('isFirst' in opened) this.#session = opened;
    this.#acknowledge();
    this.#fetch();
    return this.#later;
  }

  #refuse(): number {
    const { isRenewAck, maxBytes, minBytes, maxRecords, maxWaitMs, shareAcquireMode } =
      this.#request;
    // Such a request fetches nothing, because renewed locks could expire before records arrive.
    if (isRenewAck && (maxBytes !== 0 || minBytes !== 0 || maxRecords !== 0 || maxWaitMs !== 0)) {
      return errorCode.INVALID_REQUEST;
    }
    const isKnownMode = shareAcquireMode === 0 || shareAcquireMode === RECORD_LIMIT;
    return isKnownMode ? errorCode.NONE : errorCode.INVALID_REQUEST;
  }

  #open(): OpenedSession | { readonly errorCode: number } {
    const { topics, forgottenTopicsData, shareSessionEpoch } = this.#request;
    const wanted: PartitionName[] = [];
    let hasAcknowledgements = false;
    for (const { topicId, partitions } of topics) {
      for (const { partitionIndex, acknowledgementBatches } of partitions) {
        wanted.push({ topicId, partition: partitionIndex });
        if (acknowledgementBatches.length > 0) hasAcknowledgements = true;
      }
    }
    return this.#broker.shares.sessions.open({
      groupId: this.#groupId,
      memberId: this.#memberId,
      epoch: shareSessionEpoch,
      wanted,
      forgotten: forgottenTopicsData.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => ({ topicId, partition })),
      ),
      hasAcknowledgements,
      connection: this.#context.connection,
    });
  }

  /** Delays the error if there is no room for a session, because clients would try again at once. */
  #fail(error: number): Answer | Later<Answer> {
    const { maxWaitMs } = this.#request;
    if (error !== errorCode.SHARE_SESSION_LIMIT_REACHED || maxWaitMs <= 0) return failure(error);
    const timer = this.#broker.world.clock.after(maxWaitMs, () => {
      this.#later.settle(failure(error));
    });
    this.#context.whenClosed = () => timer.cancel();
    return this.#later;
  }

  #acknowledge(): void {
    const { topics, isRenewAck } = this.#request;
    const { metadata, shares } = this.#broker;
    const { apiVersion } = this.#context;
    // As in Kafka, the response has no acknowledgement errors if the request has no acknowledgements.
    if (!topics.some(({ partitions }) => partitions.some(acknowledges))) {
      this.#acknowledged = [];
      return;
    }
    acknowledgeAll(
      { metadata, partitions: shares.partitions, refusal: this.#readRefusal },
      {
        groupId: this.#groupId,
        memberId: this.#memberId,
        mayRenew: isRenewAck,
        typeMax: acknowledgeTypeMax(apiVersion),
        topics,
      },
      (outcomes) => {
        this.#acknowledged = outcomes;
        this.#answer();
      },
    );
  }

  #fetch(): void {
    const session = this.#session?.session;
    const partitions = session === undefined ? [] : this.#partitionsOf(session);
    this.#wanted = partitions;
    const { maxRecords, maxWaitMs, isRenewAck, shareAcquireMode, batchSize } = this.#request;
    const { world, replicas, config } = this.#broker;
    const allowed = this.#broker.quotas.fetchBytesMax(this.#context);
    const bytesMax = Math.min(this.#request.maxBytes, config.get('fetch.max.bytes'), allowed);
    if (partitions.length === 0 || isRenewAck || maxRecords <= 0 || bytesMax <= 0) {
      this.#fetched = { partitions: [], buffers: [] };
      this.#answer();
      return;
    }
    const fetch = new ShareFetch(
      { world, pool: replicas.pool },
      partitions.filter(
        ({ replica }) => !isHeldForSwitchover(this.#broker, replica, this.#context),
      ),
      {
        memberId: this.#memberId,
        mode: shareAcquireMode === RECORD_LIMIT ? 'record-limit' : 'batch-optimized',
        batchSize: Math.max(1, batchSize),
        recordsMax: maxRecords,
        bytesMin: Math.min(this.#request.minBytes, bytesMax),
        bytesMax,
        waitMsMax: maxWaitMs,
      },
      (result) => {
        this.#context.whenClosed = undefined;
        this.#fetched = result;
        this.#answer();
      },
    );
    // Named, as in `dispatch.ts`, to keep the request out of the old generation.
    const cancel = (): void => fetch.cancel();
    this.#context.whenClosed = cancel;
    fetch.start();
  }

  /** The partitions of a session that can be fetched; the others get an error. */
  #partitionsOf(session: ShareSession): SharedPartition[] {
    const shared: SharedPartition[] = [];
    const { partitions } = this.#broker.shares;
    for (const name of rotated([...session.partitions.values()], this.#request.shareSessionEpoch)) {
      const topic = this.#broker.metadata.state.topicsById.get(name.topicId);
      const notAllowed = topic === undefined ? errorCode.NONE : this.#readRefusal(topic.name);
      if (notAllowed !== errorCode.NONE) {
        this.#noteError(name, notAllowed);
        continue;
      }
      const replica = this.#broker.replicas.byId(name.topicId, name.partition);
      if (replica === undefined || replica.closed || !replica.isLeader) {
        this.#noteError(name, this.#missing(name));
        continue;
      }
      const partition = partitions.of(this.#groupId, replica);
      const { failure: why } = partition;
      if (why === undefined) shared.push(partition);
      else this.#noteError(name, why.errorCode, why.errorMessage);
    }
    return shared;
  }

  #missing({ topicId, partition }: PartitionName): number {
    const topic = this.#broker.metadata.state.topicsById.get(topicId);
    if (topic === undefined) return errorCode.UNKNOWN_TOPIC_ID;
    const exists = topic.partitions[partition] !== undefined;
    return exists ? errorCode.NOT_LEADER_OR_FOLLOWER : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  #answer(): void {
    const acknowledged = this.#acknowledged;
    const fetched = this.#fetched;
    if (acknowledged === undefined || fetched === undefined) return;
    let bytes = 0;
    for (const share of fetched.partitions) {
      this.#noteFetched(share);
      bytes += share.records.length;
      share.partition.replica.traffic.bytesOut += share.records.length;
    }
    this.#noteLost(fetched);
    for (const outcome of acknowledged) this.#noteAcknowledged(outcome);
    this.#context.throttleMs = this.#broker.quotas.acquiredThrottleMs(this.#context, bytes);
    const { buffers } = fetched;
    if (buffers.length > 0) {
      const { pool } = this.#broker.replicas;
      const release = (): void => {
        for (const buffer of buffers) pool.give(buffer);
      };
      this.#context.whenSent = release;
    }
    const { sessions, partitions } = this.#broker.shares;
    if (this.#request.shareSessionEpoch === FINAL_EPOCH) {
      sessions.end(this.#groupId, this.#memberId);
    }
    this.#later.settle({
      acquisitionLockTimeoutMs: partitions.settingsOf(this.#groupId).lockDurationMs,
      responses: [...this.#responses.values()],
      nodeEndpoints: this.#hints.nodes,
      ...(hasUnseenTag(this.#request.unknownTags) && { unknownTags: unseenTags }),
    });
  }

  #noteFetched({ partition, errorCode: error, records, acquired }: FetchedShare): void {
    const { topicId, partition: partitionIndex } = partition.key;
    if (error !== errorCode.NONE) {
      this.#noteError({ topicId, partition: partitionIndex }, error);
      return;
    }
    const known = this.#session?.session?.partitions.get(
      nameOf({ topicId, partition: partitionIndex }),
    );
    const isNews = records.length > 0 || known?.mustAnswer === true || this.#session?.isFirst;
    if (isNews !== true) return;
    if (known !== undefined) known.mustAnswer = false;
    if (known !== undefined && records.length > 0) this.#moveToEnd(known);
    const response = this.#response({ topicId, partition: partitionIndex });
    response.records = records;
    response.acquiredRecords = [...acquired];
  }

  /** Adds errors for partitions that have another leader now, or whose state has. */
  #noteLost({ partitions }: ShareFetchResult): void {
    const read = new Set(partitions.map(({ partition }) => partition));
    for (const partition of this.#wanted) {
      const { failure: why, key } = partition;
      if (why === undefined || read.has(partition)) continue;
      this.#noteError(key, why.errorCode, why.errorMessage);
    }
  }

  /**
   * Moves partitions with records to the end of the session, so that the others come first next time.
   */
  #moveToEnd(known: PartitionName): void {
    const partitions = this.#session?.session?.partitions;
    const name = nameOf(known);
    const entry = partitions?.get(name);
    if (entry === undefined || partitions === undefined) return;
    partitions.delete(name);
    partitions.set(name, entry);
  }

  #noteError(
    name: PartitionName,
    error: number,
    message: string | null = errorMessage(error),
  ): void {
    const known = this.#session?.session?.partitions.get(nameOf(name));
    if (known !== undefined) known.mustAnswer = true;
    const response = this.#response(name);
    response.errorCode = error;
    response.errorMessage = message;
    if (isAboutLeader(error)) response.currentLeader = this.#hints.leaderOf({ name: '', ...name });
  }

  #noteAcknowledged({
    topicId,
    partition,
    errorCode: error,
    errorMessage: message,
  }: AcknowledgeOutcome): void {
    const response = this.#response({ topicId, partition });
    response.acknowledgeErrorCode = error;
    response.acknowledgeErrorMessage = message;
  }

  /** The response of a partition, which may have both records and an acknowledgement error. */
  #response({ topicId, partition }: PartitionName): PartitionResponse {
    let topic = this.#responses.get(topicId);
    if (topic === undefined) {
      topic = { topicId, partitions: [] };
      this.#responses.set(topicId, topic);
    }
    let response = topic.partitions.find(({ partitionIndex }) => partitionIndex === partition);
    if (response === undefined) {
      response = emptyResponse(partition);
      topic.partitions.push(response);
    }
    return response;
  }
}

function emptyResponse(partitionIndex: number): PartitionResponse {
  return {
    partitionIndex,
    errorCode: errorCode.NONE,
    errorMessage: null,
    acknowledgeErrorCode: errorCode.NONE,
    acknowledgeErrorMessage: null,
    currentLeader: { leaderId: 0, leaderEpoch: 0 },
    records: noRecords,
    acquiredRecords: [],
  };
}

function failure(error: number): Answer {
  return { errorCode: error, errorMessage: errorMessage(error) };
}

/** Each request begins with another partition, so that none has to wait forever. */
function rotated<T>(items: readonly T[], epoch: number): readonly T[] {
  if (items.length < 2 || epoch < 1) return items;
  const at = epoch % items.length;
  return at === 0 ? items : [...items.slice(at), ...items.slice(0, at)];
}
