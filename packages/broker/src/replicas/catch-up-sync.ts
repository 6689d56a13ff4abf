/**
 * Syncs what a follower has copied to catch up. Those records may be old, and synced elsewhere long ago.
 * A reassignment deletes the other copies as soon as this one is in sync, so there the follower waits.
 */
import type { Clock } from '@odradek/world';
import type { FollowedPartition } from './followed-partition.ts';

/** What arrives during a sync is new. Waiting for that too could keep a replica out of sync forever. */
const RECENT_MS = 5000;

export function isSyncDue(followed: FollowedPartition, clock: Clock): boolean {
  return clock.monotonicMs() - followed.syncedMs >= RECENT_MS;
}

/** For a replica that has copied all committed records. Rejects with a `DiskError`. */
export function syncAfterCatchUp(followed: FollowedPartition, clock: Clock): Promise<void> {
  followed.syncedMs = Number.POSITIVE_INFINITY;
  return followed.replica.log.sync().finally(() => {
    followed.syncedMs = clock.monotonicMs();
  });
}
