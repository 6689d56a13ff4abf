/**
 * A follower's side of its fetch session with a leader: a request names only the partitions that
 * have changed since the last one, and those that are not fetched any more.
 *
 * It builds requests and counts the session's epoch; `fetcher.ts` reads the records in the answers.
 * Spec: KIP-227.
 */
import type { Encodable } from '@odradek/wire';
import type * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import type { FollowedPartition } from './followed-partition.ts';
import type { Replica } from './replica.ts';

type Topics = Encodable<typeof wire.fetch.request>['topics'];
type Forgotten = Encodable<typeof wire.fetch.request>['forgottenTopicsData'];

interface SessionRequest {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly topics: Topics;
  readonly forgottenTopicsData: Forgotten;
}

const INITIAL_EPOCH = 0;
const EPOCH_MAX = 0x7fff_ffff;

export class FollowerSession {
  #id = 0;
  #epoch = INITIAL_EPOCH;
  /** To be named in the next request: new, or with another fetch offset. */
  readonly #changed = new Set<FollowedPartition>();
  /** To be taken out of the session with the next request. */
  readonly #forgotten = new Map<Replica, FollowedPartition>();

  /** Whether the next request has a partition to name. */
  get hasChanges(): boolean {
    return this.#changed.size > 0;
  }

  /** The next request asks for the partition from its end offset on. */
  add(followed: FollowedPartition): void {
    this.#changed.add(followed);
    const forgotten = this.#forgotten.get(followed.replica);
    if (forgotten === undefined) return;
    // Named and forgotten in the same request is forgotten.
    this.#forgotten.delete(followed.replica);
    followed.requested ??= forgotten.requested;
  }

  /** The partition is not fetched any more, or not for a while. */
  remove(followed: FollowedPartition): void {
    this.#changed.delete(followed);
    if (followed.requested === undefined) return;
    this.#forgotten.set(followed.replica, followed);
  }

  /** Builds the next request. `all` are the partitions that are fetched now. */
  build(all: () => Iterable<FollowedPartition>, partitionBytesMax: number): SessionRequest {
    const isFull = this.#epoch === INITIAL_EPOCH;
    const named = isFull ? all() : this.#changed;
    const topics = new Map<string, { topic: string; topicId: string; partitions: object[] }>();
    for (const followed of named) {
      const { topic, topicId, partition } = followed.replica;
      const next = followed.nextPosition();
      if (!isFull && next === followed.requested) continue;
      followed.requested = next;
      followed.mustRequestAgain = false;
      let entry = topics.get(topicId);
      if (entry === undefined) topics.set(topicId, (entry = { topic, topicId, partitions: [] }));
      entry.partitions.push({
        partition,
        currentLeaderEpoch: followed.leaderEpoch,
        fetchOffset: next.fetchOffset,
        lastFetchedEpoch: next.lastFetchedEpoch,
        logStartOffset: next.logStartOffset,
        partitionMaxBytes: partitionBytesMax,
      });
    }
    const forgottenTopicsData = this.#forgotten.size > 0 ? this.#forget() : [];
    this.#changed.clear();
    const sessionId = this.#id;
    return {
      sessionId,
      sessionEpoch: this.#epoch,
      topics: [...topics.values()] as Topics,
      forgottenTopicsData: isFull ? [] : forgottenTopicsData,
    };
  }

  /** Goes on with the session as the answer says. False when the leader does not know it. */
  answered(answer: { readonly errorCode: number; readonly sessionId: number }): boolean {
    if (answer.errorCode !== errorCode.NONE) {
      if (answer.errorCode === errorCode.FETCH_SESSION_ID_NOT_FOUND) this.#id = 0;
      this.#epoch = INITIAL_EPOCH;
      return false;
    }
    if (answer.sessionId === 0) {
      // The leader has no room for a session: every request names everything.
      this.#id = 0;
      this.#epoch = INITIAL_EPOCH;
      return true;
    }
    this.#id = answer.sessionId;
    this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1;
    return true;
  }

  /** No answer has come, and the leader may have changed its session: the next one is a new one. */
  reset(): void {
    this.#epoch = INITIAL_EPOCH;
  }

  #forget(): Forgotten {
    const topics = new Map<string, { topic: string; topicId: string; partitions: number[] }>();
    for (const [{ topic, topicId, partition }, followed] of this.#forgotten) {
      followed.requested = undefined;
      const entry = topics.get(topicId);
      if (entry === undefined) topics.set(topicId, { topic, topicId, partitions: [partition] });
      else entry.partitions.push(partition);
    }
    this.#forgotten.clear();
    return [...topics.values()];
  }
}
