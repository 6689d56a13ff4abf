/**
 * Membership in a group whose coordinator assigns the partitions. A single request, the heartbeat,
 * joins the group, reports the owned partitions, receives the target assignment, and leaves. There
 * is no barrier: a member gets a partition as soon as the previous owner has given it up.
 *
 * A heartbeat contains only what has changed since the last answered one. Spec: KIP-848.
 */

import { errorCode } from '@odradek/wire';
import type { AbortSignalLike, Timer } from '@odradek/world';
import { LEAVE_MS } from '../../cluster/coordinators.ts';
import { backoffMs } from '../../cluster/retry.ts';
import { keyOf } from '../../cluster/topic-partition.ts';
import { asError, BrokerError, isRetriableError } from '../../errors/errors.ts';
import type { CommitIdentity } from '../../offsets/committed.ts';
import { orAborted, within } from '../../waiting/abort.ts';
import {
  type GroupDialect,
  type HeartbeatAnswer,
  type MemberChanges,
  NO_CHANGES,
} from './dialect.ts';
import type { GroupParts } from './join.ts';
import { type MemberHost, NO_LEADERSHIP, type Participant } from './participant.ts';
import { groupedById, type IdentifiedPartition } from './target-assignment.ts';

/** Special epochs: joining, leaving, and leaving temporarily as a static member. */
const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
const STATIC_LEAVE_EPOCH = -2;
const NO_MEMBERSHIP = -1;
/** Used until the coordinator sends its interval. */
const FIRST_INTERVAL_MS = 1000;

/** What the coordinator knows about this member. */
interface Reported {
  readonly topics: string;
  readonly owned: string;
  /** The value of `#targetCount` at the time. */
  readonly targetCount: number;
}

export class ConsumerMember<Target> implements Participant {
  /** The coordinator does not send it. */
  readonly leadership = NO_LEADERSHIP;
  #renewedMs: number | undefined;
  readonly #parts: GroupParts;
  readonly #host: MemberHost;
  readonly #dialect: GroupDialect<Target>;
  readonly #memberId: string;
  #epoch = JOIN_EPOCH;
  #reported: Reported | undefined;
  #target: Target | undefined;
  /**
   * The number of target assignments that this member has applied. It reports each of them, even if
   * nothing changed: the coordinator may have withdrawn a partition that it had just offered.
   */
  #targetCount = 0;
  /** The topic id of each owned partition. */
  readonly #topicIds = new Map<string, string>();
  #intervalMs = FIRST_INTERVAL_MS;
  #timer: Timer | undefined;
  #isActive = false;
  #isSending = false;
  /** The last heartbeat: done, or under way. */
  #running = Promise.resolve();
  #mustRepeat = false;
  /** There is a new target assignment that `update` has not applied yet. */
  #hasNewTarget = false;
  /** Other members may have our partitions already. */
  #isLost = false;
  #failures = 0;
  #failure: Error | undefined;
  #updating: Promise<void> | undefined;
  #isReaderWaiting = false;
  #readerSeenMs: number;

  constructor(
    parts: GroupParts,
    host: MemberHost,
    dialect: GroupDialect<Target>,
    memberId: string = parts.cluster.world.random.uuid(),
  ) {
    this.#parts = parts;
    this.#host = host;
    this.#dialect = dialect;
    this.#memberId = memberId;
    this.#readerSeenMs = this.#nowMs();
  }

  get identity(): CommitIdentity {
    const { groupInstanceId } = this.#parts.settings;
    const generationId = this.#epoch > JOIN_EPOCH ? this.#epoch : NO_MEMBERSHIP;
    return { generationId, memberId: this.#memberId, groupInstanceId };
  }

  get renewedMs(): number | undefined {
    return this.#isLost ? undefined : this.#renewedMs;
  }

  get needsUpdate(): boolean {
    return !this.#isActive || this.#hasNewTarget || this.#isLost || this.#failure !== undefined;
  }

  async update(signal?: AbortSignalLike): Promise<void> {
    if (!this.needsUpdate) return;
    this.#updating ??= this.#update().finally(() => {
      this.#updating = undefined;
    });
    await orAborted(this.#updating, signal);
  }

  rejoin(): void {
    if (this.#isActive) this.#heartbeatNow();
    else this.#host.wake();
  }

  setReaderWaiting(isWaiting: boolean): void {
    this.#isReaderWaiting = isWaiting;
    this.#readerSeenMs = this.#nowMs();
  }

  async leave(): Promise<void> {
    const { cluster, coordinators, groupId } = this.#parts;
    this.#stopHeartbeats();
    if (this.#epoch === JOIN_EPOCH) {
      if (!this.#isSending) return;
      // Otherwise this join would create a member that has partitions and never reads them.
      await within(cluster.world, this.#running, LEAVE_MS, `joining group ${groupId}`);
    }
    await coordinators.leave(groupId, () => this.#sendLeave());
  }

  async #update(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#isLost) {
      this.#isLost = false;
      const owned = this.#host.owned();
      if (owned.length > 0) await this.#host.lose(owned);
    }
    if (this.#isActive) await this.#reconcile();
    this.#isActive = true;
    this.#heartbeatNow();
  }

  /** Applies the target assignment: first revokes partitions, then adds others. */
  async #reconcile(): Promise<void> {
    this.#hasNewTarget = false;
    const target = this.#target;
    if (target === undefined) return;
    const { topology } = this.#parts.cluster.metadata;
    const { partitions, isWhole } = this.#dialect.partitionsOf(target, topology);
    if (!isWhole) this.#requestNames();
    const owned = this.#owned;
    const revoked = without(owned, partitions);
    const added = without(partitions, owned);
    if (revoked.length > 0) await this.#host.revoke(revoked);
    if (this.#target !== target) return;
    for (const { topic, partition, topicId } of added) {
      this.#topicIds.set(keyOf(topic, partition), topicId);
    }
    if (added.length > 0) await this.#host.assign(added);
    this.#targetCount += 1;
    if (isWhole) this.#parts.counters.rebalances.end();
  }

  /** The owned partitions, with the topic ids under which they were assigned. */
  get #owned(): readonly IdentifiedPartition[] {
    return this.#host.owned().flatMap(({ topic, partition }) => {
      const topicId = this.#topicIds.get(keyOf(topic, partition));
      return topicId === undefined ? [] : [{ topic, partition, topicId }];
    });
  }

  /** The coordinator may know a new topic earlier than this client. */
  #requestNames(): void {
    const { metadata } = this.#parts.cluster;
    for (const topic of this.#host.topics()) metadata.find(topic);
    const onNames = (): void => {
      this.#hasNewTarget = true;
      this.#host.wake();
    };
    // The next heartbeat tries again.
    metadata.refresh().then(onNames, () => undefined);
  }

  // --- heartbeats ---

  #heartbeatNow(): void {
    this.#timer?.cancel();
    if (this.#isSending) {
      this.#mustRepeat = true;
      return;
    }
    this.#running = this.#runHeartbeat();
  }

  #heartbeatAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#parts.cluster.world.clock.after(delayMs, () => {
      this.#running = this.#runHeartbeat();
    });
  }

  async #runHeartbeat(): Promise<void> {
    if (!this.#isActive) return;
    if (this.#isReaderLate()) return this.#onReaderTimeout();
    this.#isSending = true;
    this.#mustRepeat = false;
    let delayMs: number;
    try {
      delayMs = await this.#sendHeartbeat();
      this.#failures = 0;
    } catch (error) {
      // The request may have been lost, so the next one repeats everything.
      this.#reported = undefined;
      if (!isRetriableError(error)) this.#fail(error);
      const { world, settings } = this.#parts.cluster;
      delayMs = backoffMs(world, settings, this.#failures++);
    }
    this.#isSending = false;
    if (!this.#isActive) return;
    if (this.#mustRepeat) this.#running = this.#runHeartbeat();
    else this.#heartbeatAfter(delayMs);
  }

  /** Returns the time until the next heartbeat. */
  async #sendHeartbeat(): Promise<number> {
    const { groupId, counters } = this.#parts;
    const epoch = this.#epoch;
    if (epoch === JOIN_EPOCH) counters.joining();
    const topics = this.#host.topics();
    const owned = this.#owned;
    const reported: Reported = {
      topics: JSON.stringify(topics),
      owned: JSON.stringify(groupedById(owned)),
      targetCount: this.#targetCount,
    };
    const before = epoch === JOIN_EPOCH ? undefined : this.#reported;
    const isOwnedKnown =
      before?.owned === reported.owned && before.targetCount === reported.targetCount;
    const sentMs = this.#nowMs();
    const answer = await this.#heartbeat(epoch, {
      isIntroduction: before === undefined,
      topics: before?.topics === reported.topics ? undefined : topics,
      owned: isOwnedKnown ? undefined : epoch === JOIN_EPOCH ? [] : owned,
    });
    switch (answer.errorCode) {
      case errorCode.NONE:
        break;
      case errorCode.FENCED_MEMBER_EPOCH:
      case errorCode.UNKNOWN_MEMBER_ID:
        this.#forgetMembership();
        return 0;
      default: {
        const { errorCode: code, errorMessage } = answer;
        throw new BrokerError(code, `group ${groupId}`, errorMessage);
      }
    }
    this.#reported = reported;
    if (!this.#isActive) return 0;
    this.#epoch = answer.memberEpoch;
    this.#renewedMs = sentMs;
    counters.joins.end();
    this.#intervalMs = answer.heartbeatIntervalMs;
    if (answer.target !== null) {
      counters.rebalances.begin();
      this.#target = answer.target;
    }
    if (answer.target !== null || this.#isIncomplete()) this.#wakeReader();
    return this.#intervalMs;
  }

  #heartbeat(memberEpoch: number, changes: MemberChanges): Promise<HeartbeatAnswer<Target>> {
    const member = { memberId: this.#memberId, memberEpoch };
    return this.#parts.counters.heartbeats.measure(
      this.#dialect.heartbeat(this.#parts, member, changes),
    );
  }

  /** Whether some topic names of the target are still unknown. */
  #isIncomplete(): boolean {
    const { topology } = this.#parts.cluster.metadata;
    const target = this.#target;
    return target !== undefined && !this.#dialect.partitionsOf(target, topology).isWhole;
  }

  #wakeReader(): void {
    this.#hasNewTarget = true;
    this.#host.wake();
  }

  // --- ends ---

  #isReaderLate(): boolean {
    const { pollIntervalMsMax } = this.#parts.settings;
    return !this.#isReaderWaiting && this.#nowMs() - this.#readerSeenMs > pollIntervalMsMax;
  }

  /**
   * The reader has not polled in time. Its partitions go to other members, and it joins again with
   * its next poll.
   */
  #onReaderTimeout(): void {
    const { groupId, cluster } = this.#parts;
    cluster.world.report.warn('group membership timed out', { group: groupId, silent: 'reader' });
    const isMember = this.#epoch > JOIN_EPOCH;
    this.#stopHeartbeats();
    if (isMember) this.#sendLeave().catch(() => undefined);
    this.#forgetMembership();
  }

  #forgetMembership(): void {
    this.#renewedMs = undefined;
    this.#epoch = JOIN_EPOCH;
    this.#reported = undefined;
    this.#target = undefined;
    this.#isLost = true;
    // `update` revokes the partitions before this member joins again.
    this.#stopHeartbeats();
    this.#host.wake();
  }

  #fail(error: unknown): void {
    this.#failure = asError(error);
    this.#stopHeartbeats();
    this.#host.wake();
  }

  #stopHeartbeats(): void {
    this.#parts.counters.giveUp();
    this.#isActive = false;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #sendLeave(): Promise<HeartbeatAnswer<Target>> {
    const isStatic = this.#parts.settings.groupInstanceId !== null;
    return this.#heartbeat(isStatic ? STATIC_LEAVE_EPOCH : LEAVE_EPOCH, NO_CHANGES);
  }

  #nowMs(): number {
    return this.#parts.cluster.world.clock.monotonicMs();
  }
}

function without(
  partitions: readonly IdentifiedPartition[],
  others: readonly IdentifiedPartition[],
): readonly IdentifiedPartition[] {
  const keys = new Set(others.map(({ topicId, partition }) => keyOf(topicId, partition)));
  return partitions.filter(({ topicId, partition }) => !keys.has(keyOf(topicId, partition)));
}
