/**
 * One partition that a fetcher copies from its leader: its state, and what the leader was last
 * asked.
 */
import { assert } from '@odradek/world/assert';
import type { Replica } from './replica.ts';

/** What the fetch session, which the leader keeps, has of a partition. */
interface RequestedPosition {
  readonly fetchOffset: number;
  readonly logStartOffset: number;
  readonly lastFetchedEpoch: number;
  readonly leaderEpoch: number;
}

export type FetchState =
  /** It is in every fetch. */
  | 'fetching'
  /** Its log is made to agree with the leader's: `Replica.reconciliation` says how. */
  | 'reconciling'
  /** After an error, or because of a quota: not fetched until `dueMs`. */
  | 'delayed'
  /** Not fetched before the metadata of the partition changes. */
  | 'failed';

export class FollowedPartition {
  readonly replica: Replica;
  /** The epoch of the leader that is followed. */
  readonly leaderEpoch: number;
  state: FetchState = 'reconciling';
  dueMs = 0;
  /** Undefined when the partition is not in the session. */
  requested: RequestedPosition | undefined;
  /**
   * The last answer was not used: the next request names the partition although it has not moved.
   */
  mustRequestAgain = false;
  /** Errors in a row: each makes the delay longer. */
  errors = 0;
  /**
   * Records that the leader has committed and this replica has not; undefined before it is known.
   */
  lag: number | undefined;
  /** When the log was last synced after catching up; infinite while that is under way. */
  syncedMs = Number.NEGATIVE_INFINITY;

  constructor(replica: Replica, leaderEpoch: number) {
    this.replica = replica;
    this.leaderEpoch = leaderEpoch;
  }

  /** What the next fetch asks for: the same object when the session has that already. */
  nextPosition(): RequestedPosition {
    const { endOffset, latestEpoch, writtenEndOffset } = this.replica.log;
    const { logStartOffset } = this.replica;
    // The leader counts what a follower has fetched as replicated.
    const isWritten = writtenEndOffset === endOffset;
    assert(isWritten, 'fetch offset = written end offset', endOffset, writtenEndOffset);
    const { requested } = this;
    if (
      requested !== undefined &&
      !this.mustRequestAgain &&
      requested.leaderEpoch === this.leaderEpoch &&
      requested.fetchOffset === endOffset &&
      requested.logStartOffset === logStartOffset &&
      requested.lastFetchedEpoch === latestEpoch
    ) {
      return requested;
    }
    return {
      fetchOffset: endOffset,
      logStartOffset,
      lastFetchedEpoch: latestEpoch,
      leaderEpoch: this.leaderEpoch,
    };
  }

  /** Whether an answer still fits: nothing has changed since the request. */
  get isAsRequested(): boolean {
    const { requested, replica } = this;
    return (
      this.state === 'fetching' &&
      requested !== undefined &&
      requested.leaderEpoch === this.leaderEpoch &&
      !replica.closed &&
      !replica.isLeader &&
      replica.leaderEpoch === this.leaderEpoch &&
      requested.fetchOffset === replica.endOffset
    );
  }
}

/** All partitions of a fetcher, found by topic and number without a key being built. */
export class FollowedPartitions {
  readonly #byTopicId = new Map<string, (FollowedPartition | undefined)[]>();
  readonly #topicIds = new Map<string, string>();
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** `name` and `topicId` as an answer has them: one of them is empty, by its version. */
  find(name: string, topicId: string, partition: number): FollowedPartition | undefined {
    const byId = this.#byTopicId.get(topicId);
    if (byId !== undefined) return byId[partition];
    const id = this.#topicIds.get(name);
    return id === undefined ? undefined : this.#byTopicId.get(id)?.[partition];
  }

  of(replica: Replica): FollowedPartition | undefined {
    return this.#byTopicId.get(replica.topicId)?.[replica.partition];
  }

  set(followed: FollowedPartition): void {
    const { topic, topicId, partition } = followed.replica;
    let partitions = this.#byTopicId.get(topicId);
    if (partitions === undefined) {
      partitions = [];
      this.#byTopicId.set(topicId, partitions);
      this.#topicIds.set(topic, topicId);
    }
    if (partitions[partition] === undefined) this.#count++;
    partitions[partition] = followed;
  }

  delete({ replica }: FollowedPartition): void {
    const partitions = this.#byTopicId.get(replica.topicId);
    if (partitions?.[replica.partition] === undefined) return;
    partitions[replica.partition] = undefined;
    this.#count--;
    if (partitions.some((followed) => followed !== undefined)) return;
    this.#byTopicId.delete(replica.topicId);
    if (this.#topicIds.get(replica.topic) === replica.topicId) this.#topicIds.delete(replica.topic);
  }

  *fetching(): Generator<FollowedPartition> {
    for (const followed of this.all()) if (followed.state === 'fetching') yield followed;
  }

  *all(): Generator<FollowedPartition> {
    for (const partitions of this.#byTopicId.values()) {
      for (const followed of partitions) if (followed !== undefined) yield followed;
    }
  }
}
