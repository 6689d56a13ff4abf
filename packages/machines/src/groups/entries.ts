/**
 * The records of `__consumer_offsets` as values, tombstones included.
 * `coordination/group-records.ts` of the broker encodes them.
 *
 * Spec: GroupMetadataKey/Value and OffsetCommitKey/Value of Kafka; KIP-211 (expiry), KIP-848,
 * KIP-932, KIP-1071.
 */
import type { ModernEntry } from './modern/entries.ts';

/** The committed offset of one partition. */
export interface OffsetCommitEntry {
  readonly type: 'offset-commit';
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly value: CommittedOffset | null;
}

/** A classic group after its last completed rebalance. */
interface GroupMetadataEntry {
  readonly type: 'group-metadata';
  readonly groupId: string;
  readonly value: GroupMetadata | null;
}

/** Odradek's own: whether a process of Java's Kafka Streams had local stores before the failover of `term`. */
export interface StreamsProcessEntry {
  readonly type: 'streams-process';
  readonly groupId: string;
  readonly processId: string;
  readonly value: { readonly term: number; readonly isStale: boolean } | null;
}

export type GroupEntry = OffsetCommitEntry | GroupMetadataEntry | ModernEntry | StreamsProcessEntry;

export interface CommittedOffset {
  readonly offset: number;
  /** -1 when the client did not send it. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** -1 unless the client asked for a retention of its own (OffsetCommit up to version 4). */
  readonly expireTimestampMs: number;
  /** `NO_TOPIC_ID` in commits that older brokers wrote. */
  readonly topicId: string;
}

/** Kafka's zero UUID: "no topic id". */
export const NO_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

export interface GroupMetadata {
  /** Empty for a group that never had members. */
  readonly protocolType: string;
  readonly generation: number;
  readonly protocolName: string | null;
  readonly leaderId: string | null;
  /** -1 when the record is too old to know it. */
  readonly stateTimestampMs: number;
  readonly members: readonly MemberMetadata[];
}

export interface MemberMetadata {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly subscription: Uint8Array;
  readonly assignment: Uint8Array;
}
