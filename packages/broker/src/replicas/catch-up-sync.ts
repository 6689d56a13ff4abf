/**
 * Syncs what a follower has copied to catch up. Those records may be old, and synced elsewhere long ago.
 * A reassignment deletes the other copies as soon as this one is in sync, so there the follower waits.
 */
import type { Clock } from '@odradek/world';
import type { FollowedPartition } from './followed-partition.ts';
import type { RefillMetadata } from './refill.ts';
import type { Replica } from './replica.ts';

/** What arrives during a sync is new. Waiting for that too could keep a replica out of sync forever. */
const RECENT_MS = 5000;

export class CatchUpSync {
  readonly #clock: Clock;
  readonly #metadata: RefillMetadata;

  constructor(clock: Clock, metadata: RefillMetadata) {
    this.#clock = clock;
    this.#metadata = metadata;
  }

  /** Whether the replica may only fetch at its end offset once its log is synced. */
  mustWait({ topicId, partition }: Replica): boolean {
    const { state, nodeId } = this.#metadata;
    const found = state.topicsById.get(topicId)?.partitions[partition];
    if (found === undefined || found.isr.includes(nodeId)) return false;
    return found.addingReplicas.length + found.removingReplicas.length > 0;
  }

  /** For a replica that has copied all committed records. Rejects with a `DiskError`. */
  caughtUp(followed: FollowedPartition): Promise<void> | undefined {
    if (this.#clock.monotonicMs() - followed.syncedMs < RECENT_MS) return undefined;
    followed.syncedMs = Number.POSITIVE_INFINITY;
    return followed.replica.log.sync().finally(() => {
      followed.syncedMs = this.#clock.monotonicMs();
    });
  }
}
