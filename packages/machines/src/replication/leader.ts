/**
 * What the leader of a partition knows of its replicas, and what it decides from that: the high
 * watermark, the in-sync replicas, and the low watermark.
 *
 * A change of the in-sync replicas is proposed to the controller and takes effect when it agrees.
 * Until then the high watermark waits for all replicas of both sets: the larger set is always safe.
 *
 * Pure: it neither sends nor stores. `broker/replicas/leadership.ts` does both.
 * Spec: KIP-101 (leader epochs), KIP-497 (AlterPartition), KIP-841 and KIP-903 (who may join),
 * KIP-966 (no commit below min.insync.replicas).
 */
import { errorCode } from '@odradek/wire/errors';
import { assert } from '@odradek/world/assert';
import { type FollowerFetch, FollowerState } from './follower-state.ts';

/** What the cluster's metadata says of the followers' brokers. */
export interface FollowerBrokers {
  /** The broker epoch if the broker is registered and not fenced; else −1. */
  epochOf(brokerId: number): number;
  /** Whether it is shutting down: it may stay in sync, but not rejoin. */
  isShuttingDown(brokerId: number): boolean;
  /** Whether it is sick: it is in sync only as long as [min.insync.replicas] needs it. */
  isAvoided?(brokerId: number): boolean;
}

/** Read at each use: settings may change. */
export interface LeaderRules {
  /** [replica.lag.time.max.ms] */
  readonly lagTimeMaxMs: number;
  /** [min.insync.replicas] */
  readonly minInSyncReplicas: number;
}

/** The partition's metadata, as far as its leader needs it. */
export interface LedPartition {
  readonly replicas: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly eligibleLeaderReplicas?: readonly number[];
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

interface InSyncMember {
  readonly brokerId: number;
  /** −1 for a replica that has not fetched yet: then the controller does not check it. */
  readonly brokerEpoch: number;
}

/** The change that the controller is asked for. */
export interface InSyncProposal {
  readonly type: 'expand' | 'shrink';
  /** The replicas that join or leave. */
  readonly changed: readonly number[];
  readonly newIsr: readonly InSyncMember[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

/** The partition after the change, as the controller answers. */
export interface AcceptedChange {
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

interface LeaderStart {
  readonly id: number;
  /** The epoch of this broker. */
  readonly brokerEpoch: () => number;
  readonly highWatermark: number;
}

export class PartitionLeader {
  readonly #self: LeaderStart;
  readonly #brokers: FollowerBrokers;
  readonly #rules: LeaderRules;
  #followers: FollowerState[] = [];
  #inSync: readonly number[] = [];
  /** Replicas that a reassignment adds, and that are neither in sync nor eligible to lead. */
  #filling: readonly number[] = [];
  #pending: InSyncProposal | undefined;
  #leaderEpoch = -1;
  #partitionEpoch = -1;
  #epochStart = 0;
  #highWatermark: number;

  constructor(self: LeaderStart, brokers: FollowerBrokers, rules: LeaderRules) {
    this.#self = self;
    this.#brokers = brokers;
    this.#rules = rules;
    this.#highWatermark = self.highWatermark;
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch;
  }

  /** The end offset when this leader epoch began. */
  get epochStart(): number {
    return this.#epochStart;
  }

  /** The in-sync replicas as the controller last confirmed them. */
  get inSync(): readonly number[] {
    return this.#inSync;
  }

  get followers(): readonly FollowerState[] {
    return this.#followers;
  }

  get isUnderReplicated(): boolean {
    return this.#inSync.length <= this.#followers.length;
  }

  /**
   * [min.insync.replicas], but no more than there are replicas. Unlike in Kafka, new ones do not count
   * while they are filled: a second replica would otherwise stop all writes until it is complete.
   */
  get minInSync(): number {
    return Math.min(
      this.#rules.minInSyncReplicas,
      this.#followers.length + 1 - this.#filling.length,
    );
  }

  /** Whether writes with acks=all are refused. */
  get lacksInSync(): boolean {
    return this.#inSync.length < this.minInSync;
  }

  /** Whether a write with acks=all was committed with too few replicas in sync. */
  get lacksInSyncAfterAppend(): boolean {
    let size = this.#inSync.length;
    if (this.#pending?.type === 'expand') size += this.#pending.changed.length;
    return size < this.minInSync;
  }

  follower(id: number): FollowerState | undefined {
    for (const follower of this.#followers) if (follower.id === id) return follower;
    return undefined;
  }

  isInSync(id: number): boolean {
    return this.#inSync.includes(id);
  }

  /**
   * Takes over the partition's new metadata, while this broker stays its leader. False when it is
   * older than what the controller has answered, or the same.
   */
  update(partition: LedPartition, log: { endOffset: number; nowMs: number }): boolean {
    const isNewEpoch = partition.leaderEpoch > this.#leaderEpoch;
    // With the same partition epoch nothing has changed. The pending proposal may have been
    // accepted already: to forget it would let the high watermark pass a replica that is in sync.
    if (partition.partitionEpoch <= this.#partitionEpoch && !isNewEpoch) return false;
    if (partition.partitionEpoch < this.#partitionEpoch) return false;
    this.#followers = partition.replicas
      .filter((id) => id !== this.#self.id)
      .map((id) => this.follower(id) ?? new FollowerState(id));
    const { addingReplicas = [], eligibleLeaderReplicas = [] } = partition;
    this.#filling = addingReplicas.filter((id) => !eligibleLeaderReplicas.includes(id));
    // The controller removes a replica whose disk has failed. It was caught up a moment ago, so the
    // high watermark would wait for it to join again.
    for (const follower of this.#followers) {
      const isRemoved = this.isInSync(follower.id) && !partition.isr.includes(follower.id);
      if (isRemoved) follower.reset({ isInSync: false, nowMs: log.nowMs });
    }
    this.#commit(partition);
    if (isNewEpoch) {
      this.#epochStart = log.endOffset;
      for (const follower of this.#followers) {
        follower.reset({ isInSync: this.isInSync(follower.id), nowMs: log.nowMs });
      }
    }
    return true;
  }

  /** Records a follower's fetch. Answers an error code if it may not fetch. */
  fetched(id: number, fetch: FollowerFetch): number {
    const follower = this.follower(id);
    if (follower === undefined) return errorCode.UNKNOWN_LEADER_EPOCH;
    // A fetch of an earlier process of the broker: what that had may be lost.
    if (fetch.brokerEpoch !== -1 && this.#brokers.epochOf(id) > fetch.brokerEpoch) {
      return errorCode.NOT_LEADER_OR_FOLLOWER;
    }
    follower.fetched(fetch);
    return errorCode.NONE;
  }

  /**
   * Moves the high watermark to the lowest end offset of all replicas that are in sync, are
   * joining, or were caught up a moment ago: without the last, one that catches up might stay a
   * little behind for ever. Answers whether it has moved.
   */
  advance(endOffset: number, nowMs: number): boolean {
    if (this.#inSync.length < this.minInSync) return false;
    let lowest = endOffset;
    for (const follower of this.#followers) {
      if (follower.endOffset >= lowest) continue;
      if (follower.isCounted || this.#isAboutToJoin(follower, endOffset, nowMs)) {
        lowest = follower.endOffset;
      }
    }
    // A new leader may not have heard from every replica yet. The high watermark then stays: to
    // lower it would hide records that consumers have already read.
    if (lowest <= this.#highWatermark) return false;
    this.#assertReplicated(lowest);
    this.#highWatermark = lowest;
    return true;
  }

  /**
   * The proposal to add a follower to the in-sync replicas, if it has caught up and no other change
   * is pending.
   */
  proposeExpansion(id: number): InSyncProposal | undefined {
    if (this.#pending !== undefined || this.isInSync(id)) return undefined;
    const follower = this.follower(id);
    if (follower === undefined || !this.#mayJoin(follower)) return undefined;
    // Below the start of this epoch are records that earlier leaders may have committed.
    const { endOffset } = follower;
    if (endOffset < this.#highWatermark || endOffset < this.#epochStart) return undefined;
    return this.#propose('expand', [id], [...this.#inSync, id]);
  }

  /** The proposal to remove followers that have been behind for too long, or a sick one. */
  proposeShrink(endOffset: number, nowMs: number): InSyncProposal | undefined {
    if (this.#pending !== undefined) return undefined;
    const late = this.#inSync.filter((id) => {
      if (id === this.#self.id) return false;
      const follower = this.follower(id);
      return !(follower?.isCaughtUp(endOffset, nowMs, this.#rules.lagTimeMaxMs) ?? false);
    });
    const leaving = late.length > 0 ? late : this.#dispensableSick();
    if (leaving.length === 0) return undefined;
    const stay = this.#inSync.filter((id) => !leaving.includes(id));
    return this.#propose('shrink', leaving, stay);
  }

  /** The controller has accepted the change. False when newer metadata has already come. */
  accepted(proposal: InSyncProposal, change: AcceptedChange): boolean {
    if (this.#pending !== proposal) return false;
    if (change.leaderEpoch !== this.#leaderEpoch) return false;
    if (change.partitionEpoch < this.#partitionEpoch) return false;
    this.#commit(change);
    return true;
  }

  /** The controller has refused the change. Answers whether to ask again. */
  refused(proposal: InSyncProposal, code: number): boolean {
    if (this.#pending !== proposal) return false;
    switch (code) {
      case errorCode.OPERATION_NOT_ATTEMPTED:
      case errorCode.INELIGIBLE_REPLICA:
        // Only these errors mean that the change was not made and never will be.
        this.#pending = undefined;
        this.#count();
        return false;
      case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
      case errorCode.UNKNOWN_TOPIC_ID:
      case errorCode.FENCED_LEADER_EPOCH:
      case errorCode.INVALID_UPDATE_VERSION:
      case errorCode.INVALID_REQUEST:
      case errorCode.NEW_LEADER_ELECTED:
        // The metadata will tell. The change may have been made although the answer was an error,
        // so the proposal still counts.
        return false;
      default:
        return true;
    }
  }

  /** Whether the proposal still waits for an answer. */
  awaits(proposal: InSyncProposal): boolean {
    return this.#pending === proposal;
  }

  /** The low watermark: everything below is deleted on all replicas whose brokers are alive, and not sick and out of sync. */
  lowWatermark(logStartOffset: number): number {
    let lowest = logStartOffset;
    for (const follower of this.#followers) {
      if (follower.logStartOffset >= lowest) continue;
      if (this.#brokers.isAvoided?.(follower.id) === true && !this.isInSync(follower.id)) continue;
      if (this.#brokers.epochOf(follower.id) >= 0) lowest = follower.logStartOffset;
    }
    return lowest;
  }

  /** Any replica that the controller may take for in sync can become the next leader. */
  #assertReplicated(highWatermark: number): void {
    for (const { id, endOffset } of this.#followers) {
      if (endOffset >= highWatermark) continue;
      const mayLead = this.isInSync(id) || this.#pending?.changed.includes(id) === true;
      assert(
        !mayLead,
        'in-sync replica: end offset ≥ high watermark',
        id,
        endOffset,
        highWatermark,
      );
    }
  }

  #commit({ isr, leaderEpoch, partitionEpoch }: AcceptedChange): void {
    const before = this.#partitionEpoch;
    assert(partitionEpoch >= before, 'new partition epoch ≥ epoch before', partitionEpoch, before);
    this.#inSync = isr;
    this.#filling = this.#filling.filter((id) => !isr.includes(id));
    this.#leaderEpoch = leaderEpoch;
    this.#partitionEpoch = partitionEpoch;
    this.#pending = undefined;
    this.#count();
  }

  #count(): void {
    const joining = this.#pending?.type === 'expand' ? this.#pending.changed : [];
    for (const follower of this.#followers) {
      follower.isCounted = this.isInSync(follower.id) || joining.includes(follower.id);
    }
  }

  #propose(
    type: InSyncProposal['type'],
    changed: readonly number[],
    isr: readonly number[],
  ): InSyncProposal {
    assert(this.#pending === undefined, 'one change of the in-sync replicas at a time');
    for (const id of changed) {
      assert(id !== this.#self.id, 'a leader neither adds nor removes itself', id);
      if (type === 'shrink') continue;
      const end = this.follower(id)?.endOffset ?? -1;
      const committed = Math.max(this.#highWatermark, this.#epochStart);
      assert(end >= committed, 'joining replica: end offset ≥ committed', id, end, committed);
    }
    const newIsr = isr.map((brokerId) => {
      if (brokerId === this.#self.id) return { brokerId, brokerEpoch: this.#self.brokerEpoch() };
      return { brokerId, brokerEpoch: this.follower(brokerId)?.brokerEpoch ?? -1 };
    });
    const leaderEpoch = this.#leaderEpoch;
    const partitionEpoch = this.#partitionEpoch;
    this.#pending = { type, changed, newIsr, leaderEpoch, partitionEpoch };
    this.#count();
    return this.#pending;
  }

  #dispensableSick(): number[] {
    return this.#inSync
      .filter((id) => id !== this.#self.id && this.#brokers.isAvoided?.(id) === true)
      .slice(0, Math.max(0, this.#inSync.length - this.minInSync));
  }

  #isAboutToJoin(follower: FollowerState, endOffset: number, nowMs: number): boolean {
    const { lagTimeMaxMs } = this.#rules;
    return follower.isCaughtUp(endOffset, nowMs, lagTimeMaxMs) && this.#mayJoin(follower);
  }

  #mayJoin({ id, brokerEpoch }: FollowerState): boolean {
    const current = this.#brokers.epochOf(id);
    if (current < 0 || this.#brokers.isShuttingDown(id)) return false;
    if (this.#brokers.isAvoided?.(id) === true && !this.lacksInSync) return false;
    return brokerEpoch === -1 || brokerEpoch === current;
  }
}
