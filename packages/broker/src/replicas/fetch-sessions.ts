/**
 * Fetch sessions (KIP-227): the broker remembers which partitions a client reads, so that a request
 * names only what changed and the answer holds only what is new.
 *
 * The number of sessions is bounded. A new one takes the place of the longest unused, but only of
 * one that has been unused for a while, or of a smaller consumer's when a follower asks.
 */
import { errorCode } from '@odradek/wire/errors';
import type { Random } from '@odradek/world';
import { type FetchPartition, type FetchPartitionName, FetchSession } from './fetch-session.ts';
import type { FetchWait } from './fetch-wait.ts';

export interface SessionRequest {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly usesTopicIds: boolean;
  readonly fromFollower: boolean;
  readonly partitions: readonly FetchPartition[];
  readonly forgotten: readonly FetchPartitionName[];
  readonly nowMs: number;
  readonly metadataOffset: number;
}

/** The partitions to read, and the session to note the answer in, if there is one. */
export interface OpenScope {
  readonly errorCode: 0;
  readonly session: FetchSession | undefined;
  /** The answer leaves out what has not changed. */
  readonly incremental: boolean;
  readonly partitions: readonly FetchPartition[];
}

type FetchScope = OpenScope | { readonly errorCode: number };

const FINAL_EPOCH = -1;
const INITIAL_EPOCH = 0;
/** A session unused for as long may be evicted, as in Kafka. */
const EVICTABLE_AFTER_MS = 120_000;
const USE_NOTED_EVERY_MS = 1000;

export class FetchSessions {
  readonly #random: Random;
  readonly #sessionsMax: number;
  readonly #lagMsMax: number;
  /** In the order of last use: the first is the longest unused. */
  readonly #sessions: Map<number, FetchSession> = new Map();

  /** `lagMsMax` is [replica.lag.time.max.ms]. */
  constructor(random: Random, sessionsMax: number, lagMsMax: number) {
    this.#lagMsMax = lagMsMax;
    this.#random = random;
    this.#sessionsMax = sessionsMax;
  }

  get count(): number {
    return this.#sessions.size;
  }

  /** The requests that wait for records. */
  get waits(): FetchWait[] {
    return [...this.#sessions.values()].flatMap(({ waiting }) => waiting?.wait ?? []);
  }

  scope(request: SessionRequest): FetchScope {
    const { sessionId, sessionEpoch, nowMs, metadataOffset } = request;
    if (sessionEpoch === FINAL_EPOCH || sessionEpoch === INITIAL_EPOCH) {
      this.#remove(sessionId);
      const session = sessionEpoch === INITIAL_EPOCH ? this.#create(request) : undefined;
      return {
        errorCode: 0,
        session,
        incremental: false,
        partitions: session?.due(nowMs, metadataOffset) ?? request.partitions,
      };
    }
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return { errorCode: errorCode.FETCH_SESSION_ID_NOT_FOUND };
    if (session.epoch !== sessionEpoch) {
      return { errorCode: errorCode.INVALID_FETCH_SESSION_EPOCH };
    }
    if (session.usesTopicIds !== request.usesTopicIds) {
      return { errorCode: errorCode.FETCH_SESSION_TOPIC_ID_ERROR };
    }
    // The client has given up an earlier request that still waits.
    session.waiting = undefined;
    for (const partition of request.partitions) session.update(partition);
    for (const name of request.forgotten) session.forget(name);
    if (session.size === 0) {
      this.#sessions.delete(sessionId);
      return {
        errorCode: 0,
        session: undefined,
        incremental: false,
        partitions: request.partitions,
      };
    }
    session.epoch = nextEpoch(session.epoch);
    if (nowMs - session.lastUsedMs >= USE_NOTED_EVERY_MS) {
      session.lastUsedMs = nowMs;
      this.#sessions.delete(sessionId);
      this.#sessions.set(sessionId, session);
    }
    return {
      errorCode: 0,
      session,
      incremental: true,
      partitions: session.due(nowMs, metadataOffset),
    };
  }

  /** A client need not close its session, which then listens to its replicas and keeps deleted ones. */
  removeIdle(nowMs: number, idleMsMax: number): void {
    for (const [id, session] of this.#sessions) {
      if (nowMs - session.lastUsedMs <= Math.max(idleMsMax, EVICTABLE_AFTER_MS)) return;
      if (session.waiting === undefined) this.#remove(id);
    }
  }

  #create(request: SessionRequest): FetchSession | undefined {
    if (request.partitions.length === 0 || !this.#makeRoom(request)) return undefined;
    let id = 0;
    do id = 1 + this.#random.integer(0x7fff_fffe);
    while (this.#sessions.has(id));
    const session = new FetchSession(id, {
      usesTopicIds: request.usesTopicIds,
      privileged: request.fromFollower,
      nowMs: request.nowMs,
      lagMsMax: this.#lagMsMax,
    });
    for (const partition of request.partitions) session.update(partition);
    this.#sessions.set(id, session);
    return session;
  }

  #remove(id: number): void {
    this.#sessions.get(id)?.close();
    this.#sessions.delete(id);
  }

  #makeRoom(request: SessionRequest): boolean {
    if (this.#sessions.size < this.#sessionsMax) return true;
    for (const [id, session] of this.#sessions) {
      const stale = request.nowMs - session.lastUsedMs > EVICTABLE_AFTER_MS;
      if (stale || (request.fromFollower && !session.privileged)) {
        this.#remove(id);
        return true;
      }
      // The map is in the order of use: no later one has been unused for longer.
      if (!request.fromFollower) return false;
    }
    return false;
  }
}

/** Kafka's zero UUID: no id. */
export const NO_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

/** Epochs go from 1 to the largest int32 and then from 1 again. */
function nextEpoch(epoch: number): number {
  return epoch === 0x7fff_ffff ? 1 : epoch + 1;
}
