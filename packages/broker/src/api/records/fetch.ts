/**
 * Fetch (1), versions 4–18.
 * Does: long polling with min and max bytes, whole batches, sessions, isolation levels, leader
 *   epoch checks, diverging epochs; serves followers, and consumers also as a follower.
 * Since: 4 isolation level · 5 log start offset · 7 sessions (KIP-227) · 9 leader epochs (KIP-320)
 *   · 11 rack and preferred replica (KIP-392) · 12 flexible, diverging epoch (KIP-595) · 13 topic ids
 *   (KIP-516) · 15 replica state · 16 names the new leader (KIP-951) · 17 directory ids (KIP-853)
 *   · 18 the follower's high watermark.
 */

import { type BatchesDigest, batchesDigestIn, type Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { SITE_CLIENT_ID } from '@odradek/wire/sites';
import { noTopic, topicNameOf } from '../../audit/details/topics.ts';
import { ofPartitions, orWhole } from '../../audit/outcome.ts';
import { Later } from '../../hosting/later.ts';
import type { FetchPartition, FetchPartitionName } from '../../replicas/fetch-session.ts';
import type { OpenScope } from '../../replicas/fetch-sessions.ts';
import {
  type AwaitedPartition,
  endFor,
  FetchWait,
  type ReadLimit,
  readableBytes,
} from '../../replicas/fetch-wait.ts';
import {
  lendRecords,
  needsRelease,
  type RecordsToSend,
  readRecords,
  releaseRecords,
} from '../../replicas/read-records.ts';
import { type Replica } from '../../replicas/replica.ts';
import { type RequestContext } from '../../requests/request-context.ts';
import { type AccessTo } from '../access/access.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { handler } from '../handler.ts';
import { isHeldForSwitchover } from '../other-site.ts';
import { FetchAnswers, type FetchItem } from './fetch-answers.ts';
import { divergence, type Reader, roleRefusal } from './fetch-position.ts';
import { findAnyReplica } from './find-replica.ts';
import { preferredReplica } from './preferred-replica.ts';

type Answer = Encodable<typeof wire.fetch.response>;

type Asked = 'ClusterAction Cluster' | 'Read Topic';

const READ_COMMITTED = 1;
/** The replica id of tools that compare replicas, and of repairs. */
const DEBUGGING_REPLICA = -2;
/** The first version in which a consumer may be sent to a follower. */
const FOLLOWERS_SINCE = 11;
/** For remote records; less than the timeout of a repair. */
const COMPARISON_WAIT_MS = 4000;
/** A person who browses misses nothing, and a standby site deletes the same records. */
const unconcerned: ReadonlySet<string> = new Set([
  'odradek-console',
  'console-consumer',
  SITE_CLIENT_ID,
]);

export const fetch = handler(wire.fetch, {
  permissions: ['Read Topic', 'ClusterAction Cluster'],
  check: 'inHandler',
  audit: {
    administers: false,
    operation: 'Read',
    outcomes: (_request, answer, cluster) => {
      const outcomes = (answer.responses ?? []).flatMap(({ topic, topicId, partitions }) => {
        const name = topicNameOf({ name: topic, topicId }, cluster);
        return [...ofPartitions(name, partitions ?? [], (p) => p.partitionIndex)];
      });
      return orWhole(answer, outcomes, noTopic);
    },
  },
  handle: (request, context, broker, access) => new Reading(request, context, broker, access).run(),
});

/** One Fetch request: finds the replicas, waits for enough records, reads them and responds. */
class Reading {
  readonly #request: wire.FetchRequest;
  readonly #context: RequestContext;
  readonly #broker: BrokerParts;
  readonly #later: Later<Answer> = new Later();
  readonly #items: FetchItem[] = [];
  readonly #access: AccessTo<Asked> | undefined;
  readonly #reader: Reader;
  readonly #limit: ReadLimit;
  readonly #isDebugging: boolean;
  /** Another broker needs records for its damaged log: see `integrity/peer-records.ts`. */
  readonly #isRepair: boolean;
  /** Or it compares its log with this one: see `integrity/replica-reads.ts`. */
  readonly #digest: BatchesDigest | undefined;
  #waitMsMax: number;
  #bytesMin: number;
  #scope: OpenScope = {
    errorCode: 0,
    session: undefined,
    incremental: false,
    partitions: [],
  };

  constructor(
    request: wire.FetchRequest,
    context: RequestContext,
    broker: BrokerParts,
    access: AccessTo<Asked> | undefined,
  ) {
    this.#request = request;
    this.#context = context;
    this.#broker = broker;
    this.#access = access;
    this.#waitMsMax = request.maxWaitMs;
    this.#bytesMin = request.minBytes;
    const followerId = Math.max(request.replicaId, request.replicaState.replicaId);
    // A consumer that was sent to the follower in its rack returns to the leader.
    const isBehind = request.rackId !== '' && broker.health.areFollowersBehind;
    const mayReadFollowers = followerId < 0 && context.apiVersion >= FOLLOWERS_SINCE && !isBehind;
    this.#reader = { followerId, mayReadFollowers };
    const isStable = request.isolationLevel === READ_COMMITTED;
    this.#isDebugging = request.replicaState.replicaId === DEBUGGING_REPLICA;
    this.#isRepair = this.#isDebugging && request.replicaState.replicaEpoch >= 0;
    this.#digest = this.#isRepair ? batchesDigestIn(request.unknownTags) : undefined;
    this.#limit = followerId >= 0 || this.#isRepair ? 'written' : isStable ? 'stable' : 'committed';
  }

  run(): Answer | Later<Answer> {
    const request = this.#request;
    const nowMs = this.#broker.world.clock.monotonicMs();
    const scope = this.#broker.replicas.fetchSessions.scope({
      sessionId: request.sessionId,
      sessionEpoch: request.sessionEpoch,
      usesTopicIds: this.#context.apiVersion >= 13,
      fromFollower: this.#fromFollower(),
      partitions: this.#wanted(),
      forgotten: this.#forgotten(),
      nowMs,
      metadataOffset: this.#broker.metadata.appliedOffset,
    });
    if (!('partitions' in scope)) return { errorCode: scope.errorCode, responses: [] };
    this.#scope = scope;
    for (const wanted of scope.partitions) {
      const item = this.#find(wanted);
      this.#noteProgress(item, nowMs);
      const isIdle = scope.incremental && this.#isIdle(item);
      scope.session?.observed(wanted, item.replica, { isIdle });
      if (!isIdle) this.#items.push(item);
    }
    if (this.#mustWait()) this.#wait();
    else this.#read();
    return this.#later;
  }

  #fromFollower(): boolean {
    return this.#reader.followerId >= 0;
  }

  #wanted(): FetchPartition[] {
    const wanted: FetchPartition[] = [];
    for (const topic of this.#request.topics) {
      for (const partition of topic.partitions) {
        wanted.push({
          topic: topic.topic,
          topicId: topic.topicId,
          partition: partition.partition,
          currentLeaderEpoch: partition.currentLeaderEpoch,
          fetchOffset: partition.fetchOffset,
          lastFetchedEpoch: partition.lastFetchedEpoch,
          logStartOffset: partition.logStartOffset,
          partitionMaxBytes: Math.max(0, partition.partitionMaxBytes),
          knownHighWatermark: -1,
          knownLogStartOffset: -1,
        });
      }
    }
    return wanted;
  }

  #forgotten(): FetchPartitionName[] {
    return this.#request.forgottenTopicsData.flatMap(({ topic, topicId, partitions }) =>
      partitions.map((partition) => ({ topic, topicId, partition })),
    );
  }

  #find(wanted: FetchPartition): FetchItem {
    const { topic, topicId, partition } = wanted;
    const item: FetchItem = {
      wanted,
      replica: undefined,
      errorCode: 0,
      divergingEpoch: undefined,
      preferredReplica: -1,
      read: undefined,
    };
    if (this.#access !== undefined && !this.#mayRead(wanted, this.#access)) {
      item.errorCode = errorCode.TOPIC_AUTHORIZATION_FAILED;
      return item;
    }
    const found = findAnyReplica(this.#broker, { name: topic, topicId, partition });
    if (typeof found === 'number') return { ...item, errorCode: found };
    item.replica = found;
    this.#checkPosition(item, found);
    return item;
  }

  #checkPosition(item: FetchItem, replica: Replica): void {
    const { wanted } = item;
    item.errorCode = roleRefusal(replica, wanted, this.#reader);
    if (item.errorCode !== 0) return;
    if (!this.#fromFollower() && replica.isLeader) {
      item.preferredReplica = preferredReplica(this.#broker, replica, {
        rackId: this.#request.rackId,
        fetchOffset: wanted.fetchOffset,
        listener: this.#context.listenerName,
      });
      if (item.preferredReplica >= 0) return;
    }
    this.#checkOffset(item, replica);
  }

  #checkOffset(item: FetchItem, replica: Replica): void {
    const parts = divergence(replica, item.wanted, this.#reader);
    if (typeof parts !== 'number') {
      item.divergingEpoch = parts;
      if (parts !== undefined || !replica.isRemote(item.wanted.fetchOffset)) return;
      if (this.#fromFollower()) item.errorCode = errorCode.OFFSET_MOVED_TO_TIERED_STORAGE;
      else this.#awaitRemote();
      return;
    }
    item.errorCode = parts;
    const { fetchOffset } = item.wanted;
    const clientId = this.#context.clientId ?? '';
    // Offset 0 is how many programs ask for the beginning.
    if (this.#fromFollower() || this.#isDebugging || fetchOffset <= 0 || unconcerned.has(clientId))
      return;
    this.#broker.replicas.overtaken.note(`client ${clientId}`, replica, fetchOffset);
  }

  /** As in Kafka, also a fetch that does not wait for new records waits for remote ones. */
  #awaitRemote(): void {
    this.#waitMsMax = Math.max(
      this.#isDebugging ? COMPARISON_WAIT_MS : this.#waitMsMax,
      this.#broker.config.get('remote.fetch.max.wait.ms'),
    );
    this.#bytesMin = Math.max(this.#bytesMin, 1);
  }

  /** Before the response: a follower confirms the records below its offset, which may commit them. */
  #noteProgress(item: FetchItem, nowMs: number): void {
    const { replica, wanted } = item;
    if (!this.#fromFollower() || replica === undefined || !isReading(item)) return;
    item.errorCode = replica.followerFetched(this.#reader.followerId, {
      fetchOffset: wanted.fetchOffset,
      logStartOffset: wanted.logStartOffset,
      brokerEpoch: this.#request.replicaState.replicaEpoch,
      leaderEndOffset: replica.log.writtenEndOffset,
      nowMs,
    });
  }

  /** Whether the client has all that a response could tell about the partition. */
  #isIdle(item: FetchItem): boolean {
    const { replica, wanted } = item;
    if (replica === undefined || !isReading(item) || this.#isDebugging) return false;
    const { followerId } = this.#reader;
    if (followerId >= 0 && replica.leadership?.leader.isInSync(followerId) !== true) return false;
    return (
      wanted.fetchOffset >= endFor(replica, this.#limit) &&
      wanted.knownHighWatermark === replica.highWatermark &&
      wanted.knownLogStartOffset === replica.logStartOffset
    );
  }

  /** Also checks the partitions of a session each time. A follower may read all or nothing. */
  #mayRead({ topic: name, topicId }: FetchPartition, access: AccessTo<Asked>): boolean {
    if (access.isUnknownId({ name, topicId })) return true;
    if (this.#fromFollower() || this.#isRepair) return access.mayCluster('ClusterAction');
    return access.may('Read', 'Topic', access.nameOf({ name, topicId }));
  }

  #awaited({ replica, wanted }: FetchItem): AwaitedPartition | undefined {
    if (replica === undefined || this.#isThrottled(replica)) return undefined;
    const { fetchOffset, partitionMaxBytes: bytesMax } = wanted;
    return { replica, fetchOffset, bytesMax, upTo: this.#limit };
  }

  /** Throttled followers get nothing while they are over their quota, unless they are in sync. */
  #isThrottled(replica: Replica): boolean {
    const { leaderQuota } = this.#broker.replicas;
    const { followerId } = this.#reader;
    if (followerId < 0) return isHeldForSwitchover(this.#broker, replica, this.#context);
    if (!leaderQuota.isExceeded) return false;
    // A follower that compares its last batch may lack nothing, and must not be kept out of sync.
    if (this.#request.maxBytes === 1 && this.#request.maxWaitMs === 0) return false;
    if (!leaderQuota.isThrottled(replica.topic, replica.partition)) return false;
    return replica.leadership?.leader.isInSync(followerId) !== true;
  }

  #mustWait(): boolean {
    const bytesMin = Math.min(this.#bytesMin, this.#bytesMax());
    if (this.#waitMsMax <= 0 || bytesMin <= 0) return false;
    if (this.#items.length === 0) return this.#scope.incremental;
    if (!this.#items.every(isReading)) return false;
    let bytes = 0;
    for (const item of this.#items) {
      const partition = this.#awaited(item);
      if (partition === undefined) continue;
      bytes += readableBytes(partition);
      // The replica was closed by this check because its disk cannot be read.
      if (bytes >= bytesMin || partition.replica.closed) return false;
    }
    return true;
  }

  #wait(): void {
    const { session } = this.#scope;
    const { clock } = this.#broker.world;
    const { connection } = this.#context;
    const leave = (): void => {
      connection.whenQueued = undefined;
      if (session?.waiting?.wait === wait) session.waiting = undefined;
    };
    const wait: FetchWait = new FetchWait(
      { clock, turn: this.#broker.replicas.turn },
      {
        bytesMin: Math.min(this.#bytesMin, this.#bytesMax()),
        waitMsMax: this.#waitMsMax,
        listens: session === undefined,
        done: () => {
          this.#context.whenClosed = undefined;
          session?.activateMovedStarts(clock.monotonicMs());
          leave();
          this.#checkAgain();
          this.#read();
        },
      },
    );
    for (const item of this.#items) this.#await(item, wait);
    if (session !== undefined)
      session.waiting = { wait, onActive: (wanted) => this.#add(wanted, wait) };
    // Named, as in `dispatch.ts`, to keep the request out of the old generation.
    const cancel = (): void => {
      wait.cancel();
      leave();
    };
    this.#context.whenClosed = cancel;
    // See `replicas/long-poll.ts`.
    const interrupt = (): void => wait.finish();
    if (this.#fromFollower()) connection.whenQueued = interrupt;
  }

  /** An idle partition has changed during the wait. */
  #add(wanted: FetchPartition, wait: FetchWait): void {
    const item = this.#find(wanted);
    this.#items.push(item);
    this.#scope.session?.observed(wanted, item.replica, { isIdle: false });
    if (isReading(item)) this.#await(item, wait);
    else wait.finish();
  }

  #await(item: FetchItem, wait: FetchWait): void {
    const partition = wait.isEnding ? undefined : this.#awaited(item);
    if (partition !== undefined) wait.add(partition);
  }

  /** The leader or the log may have changed during the wait. */
  #checkAgain(): void {
    for (const item of this.#items) {
      const { replica, wanted } = item;
      if (replica === undefined) continue;
      item.errorCode = roleRefusal(replica, wanted, this.#reader);
      if (item.errorCode === 0) this.#checkOffset(item, replica);
    }
  }

  #bytesMax(): number {
    const { maxBytes } = this.#request;
    const allowed = this.#fromFollower() ? maxBytes : this.#allowedBytes();
    return Math.max(0, Math.min(maxBytes, this.#broker.config.get('fetch.max.bytes'), allowed));
  }

  /** Limits consumers to what their quota allows for one fetch. */
  #allowedBytes(): number {
    return this.#broker.quotas.fetchBytesMax(this.#context);
  }

  /** Reads the partitions one after the other, each up to the remaining limit. */
  #read(): void {
    const items = this.#items;
    const pool = this.#broker.replicas.pool;
    let bytesLeft = this.#bytesMax();
    let minOneBatch = true;
    const isFollower = this.#fromFollower();
    const mayLend = this.#context.connection.takesFiles === true && this.#digest === undefined;
    const readOrLend = mayLend ? lendRecords : readRecords;
    const take = (item: FetchItem, read: RecordsToSend): void => {
      item.read = read;
      if (read.errorCode !== 0) item.errorCode = read.errorCode;
      // A comparison would take an empty response for missing records.
      else if (this.#isDebugging && 'aborted' in read && read.records.length === 0)
        item.errorCode = errorCode.REQUEST_TIMED_OUT;
      bytesLeft = Math.max(0, bytesLeft - read.records.length);
      if (read.records.length > 0) minOneBatch = false;
    };
    const step = (from: number): void => {
      for (let i = from; i < items.length; i++) {
        const item = items[i];
        if (item === undefined || item.replica === undefined) continue;
        if (!isReading(item) || this.#isThrottled(item.replica)) continue;
        if (this.#isDebugging && !this.#isOnDisk(item, item.replica)) continue;
        const upTo = endFor(item.replica, this.#limit);
        const bytesMax = Math.min(item.wanted.partitionMaxBytes, bytesLeft);
        const options = { bytesMax, upTo, minOneBatch, isFollower, checksAll: this.#isDebugging };
        const read = readOrLend(item.replica, item.wanted.fetchOffset, options, pool);
        if (read instanceof Promise) {
          void read.then((result) => {
            take(item, result);
            step(i + 1);
          });
          return;
        }
        take(item, read);
      }
      this.#answer();
    };
    step(0);
  }

  /** A verification decides whether other replicas may be deleted. A repair can use any copy. */
  #isOnDisk(item: FetchItem, replica: Replica): boolean {
    if (!this.#isRepair) this.#broker.replicas.checkFolder(replica);
    if (replica.closed) item.errorCode = replica.closedCode;
    return !replica.closed;
  }

  #answer(): void {
    const throttleMs = this.#throttleMs();
    if (throttleMs > 0) this.#throttled(throttleMs);
    else this.#answerNow();
  }

  #throttleMs(): number {
    if (this.#fromFollower()) return 0;
    let bytes = 0;
    for (const { read } of this.#items) bytes += read?.records.length ?? 0;
    return this.#broker.quotas.fetchThrottleMs(this.#context, bytes);
  }

  /** Responds without records and with a throttle time (KIP-219). */
  #throttled(throttleMs: number): void {
    const { pool } = this.#broker.replicas;
    for (const { read } of this.#items) if (read !== undefined) releaseRecords(read, pool);
    const { session, incremental } = this.#scope;
    this.#context.throttleMs = throttleMs;
    this.#later.settle({ sessionId: incremental ? (session?.id ?? 0) : 0, responses: [] });
  }

  #answerNow(): void {
    const answers = new FetchAnswers(this.#broker, this.#context, {
      scope: this.#scope,
      followerId: this.#reader.followerId,
      limit: this.#limit,
      isRepair: this.#isRepair,
      digest: this.#digest,
    });
    const { pool } = this.#broker.replicas;
    const reads: RecordsToSend[] = [];
    for (const { read } of this.#items) {
      if (read !== undefined && needsRelease(read)) reads.push(read);
    }
    const release = (): void => {
      for (const read of reads) releaseRecords(read, pool);
    };
    if (reads.length > 0) this.#context.whenSent = release;
    this.#later.settle(answers.of(this.#items));
  }
}

/** Whether records are read, instead of returning an error, a diverging epoch or another replica. */
function isReading(item: FetchItem): boolean {
  return item.errorCode === 0 && item.divergingEpoch === undefined && item.preferredReplica < 0;
}
