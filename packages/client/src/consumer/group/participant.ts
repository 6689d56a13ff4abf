/** The interfaces between the reader and the two kinds of group membership. */
import type { AbortSignalLike } from '@odradek/world';
import type { TopicPartition } from '../../cluster/topic-partition.ts';
import type { CommitIdentity } from '../../offsets/committed.ts';

/** What a membership needs from its consumer. */
export interface MemberHost {
  /** The subscribed topics. */
  topics(): readonly string[];
  owned(): readonly TopicPartition[];
  /** Commits offsets, calls the listener, and removes the partitions. */
  revoke(partitions: readonly TopicPartition[]): Promise<void>;
  /** The partitions belong to other members already. */
  lose(partitions: readonly TopicPartition[]): Promise<void>;
  assign(partitions: readonly TopicPartition[]): Promise<void>;
  /** Requests a call of `update`. */
  wake(): void;
}

/** The leader and assignor of a classic group; empty if not known. */
export interface GroupLeadership {
  readonly leaderId: string;
  readonly assignor: string;
}

export const NO_LEADERSHIP: GroupLeadership = { leaderId: '', assignor: '' };

/**
 * A group membership. The assignment changes only within `update`, never while the reader processes
 * a record.
 */
export interface Participant {
  /** When its session was last renewed, on the monotonic clock. Undefined without a session. */
  readonly renewedMs: number | undefined;
  /** The identity for commits. Its generation or epoch is -1 while there is no membership. */
  readonly identity: CommitIdentity;
  readonly leadership: GroupLeadership;
  /** Whether `update` has work to do. */
  readonly needsUpdate: boolean;
  /**
   * Joins if necessary, and applies a new assignment. Throws errors of the coordinator that are not
   * retriable.
   */
  update(signal?: AbortSignalLike): Promise<void>;
  /** The subscription has changed. */
  rejoin(): void;
  /** Whether the reader is waiting for records; otherwise it is processing some. */
  setReaderWaiting(isWaiting: boolean): void;
  /** Begins no further rebalance. Soon gives up one that keeps other requests waiting. */
  stopJoining?(): Promise<void>;
  /** Leaves the group. A static member keeps its place, for when it comes back. */
  leave(): Promise<void>;
}
