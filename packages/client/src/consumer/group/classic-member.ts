/**
 * Membership in a classic group: joins, receives an assignment, sends heartbeats, revokes
 * partitions and leaves.
 *
 * The assignment changes only within `update`, which the reader calls between records. Spec:
 * KIP-62, KIP-345, KIP-394, KIP-429.
 */
import { errorCode } from '@odradek/wire';
import type { AbortSignalLike } from '@odradek/world';
import { LEAVE_MS } from '../../cluster/coordinators.ts';
import { backoffMs } from '../../cluster/retry.ts';
import { keyOf, type TopicPartition } from '../../cluster/topic-partition.ts';
import { BrokerError, ConnectionError, checkCode, isRetriableError } from '../../errors/errors.ts';
import { leaveGroup } from '../../net/calls.ts';
import type { CommitIdentity } from '../../offsets/committed.ts';
import { orAborted, within } from '../../waiting/abort.ts';
import { Heartbeat } from './heartbeat.ts';
import {
  type GroupParts,
  isCooperative,
  type Membership,
  requestJoin,
  requestSync,
  topicsOf,
} from './join.ts';
import {
  type GroupLeadership,
  type MemberHost,
  NO_LEADERSHIP,
  type Participant,
} from './participant.ts';
import { PartitionCounts } from './partition-counts.ts';

const NO_GENERATION = -1;

export class ClassicMember implements Participant {
  readonly #parts: GroupParts;
  readonly #host: MemberHost;
  readonly #heartbeat: Heartbeat;
  readonly #isCooperative: boolean;
  #memberId = '';
  #generationId = NO_GENERATION;
  leadership: GroupLeadership = NO_LEADERSHIP;
  #mustJoin = true;
  /** Other members may have our partitions already. */
  #isLost = false;
  #joining: Promise<void> | undefined;
  /** The JoinGroup and SyncGroup requests in progress. Unlike `#joining`, it calls no listener. */
  #requesting: Promise<unknown> | undefined;
  readonly #abandon = new AbortController();
  #failure: Error | undefined;
  /** Set if this member made the last assignment. */
  #counts: PartitionCounts | undefined;
  #isLeaving = false;

  constructor(parts: GroupParts, host: MemberHost) {
    this.#parts = parts;
    this.#host = host;
    this.#isCooperative = isCooperative(parts.settings);
    this.#heartbeat = new Heartbeat(parts, {
      onError: (code) => this.#onError(code),
      onTimeout: (why) => this.#onTimeout(why),
    });
  }

  get identity(): CommitIdentity {
    const { groupInstanceId } = this.#parts.settings;
    return { generationId: this.#generationId, memberId: this.#memberId, groupInstanceId };
  }

  get renewedMs(): number | undefined {
    return this.#generationId === NO_GENERATION ? undefined : this.#heartbeat.renewedMs;
  }

  /** Whether `update` has work to do. */
  get needsUpdate(): boolean {
    return this.#mustJoin || this.#isLost || this.#failure !== undefined;
  }

  /** Joins if necessary. Throws errors of the coordinator that are not retriable. */
  async update(signal?: AbortSignalLike): Promise<void> {
    if (this.#counts?.haveChanged() === true) this.#mustJoin = true;
    if (!this.needsUpdate) return;
    this.#joining ??= this.#rejoin().finally(() => {
      this.#joining = undefined;
    });
    await orAborted(this.#joining, signal);
  }

  /** Joins again, because the subscription has changed. */
  rejoin(): void {
    this.#mustJoin = true;
    this.#host.wake();
  }

  /** Whether the reader is waiting for records; otherwise it is processing some. */
  setReaderWaiting(isWaiting: boolean): void {
    this.#heartbeat.setReaderWaiting(isWaiting);
  }

  /**
   * A broker answers the requests of a connection in order, and JoinGroup can wait for other members
   * for minutes. The last commit and LeaveGroup must not wait behind it: the group would keep this
   * member, and its next rebalance would wait for the member's session to time out.
   */
  async stopJoining(): Promise<void> {
    this.#isLeaving = true;
    if (this.#requesting === undefined) return;
    const { cluster, groupId, lane } = this.#parts;
    const ended = this.#requesting.catch(() => undefined);
    try {
      await within(cluster.world, ended, LEAVE_MS, `joining group ${groupId}`);
    } catch {
      const why = new ConnectionError(`the consumer has stopped joining group ${groupId}`);
      this.#requesting = undefined;
      this.#abandon.abort(why);
      cluster.pool.destroyLane(lane, why);
    }
  }

  /** Leaves the group. A static member keeps its place, for when it comes back. */
  async leave(): Promise<void> {
    this.#heartbeat.stop();
    await this.stopJoining();
    if (this.#parts.settings.groupInstanceId === null) await this.#sendLeave('the consumer closed');
  }

  async #rejoin(): Promise<void> {
    const { world, settings } = this.#parts.cluster;
    for (let attempt = 0; this.needsUpdate && !this.#isLeaving;) {
      if (this.#failure !== undefined) throw this.#failure;
      try {
        await this.#dropLost();
        await this.#joinOnce();
        attempt = 0;
      } catch (error) {
        if (this.#handle(error) || this.#abandon.signal.aborted) continue;
        if (!isRetriableError(error)) {
          this.#parts.counters.giveUp();
          throw error;
        }
        await world.clock.sleep(backoffMs(world, settings, attempt++));
      }
    }
  }

  async #joinOnce(): Promise<void> {
    const { counters } = this.#parts;
    for (const assignor of this.#parts.settings.assignors) await assignor.beforeJoin?.();
    await this.#dropLost();
    const before = this.#host.owned();
    if (!this.#isCooperative && before.length > 0) await this.#host.revoke(before);
    if (this.#isLeaving) return;
    this.#heartbeat.stop();
    this.#mustJoin = false;
    try {
      const requesting = this.#joinAndSync().finally(() => {
        this.#requesting = undefined;
      });
      this.#requesting = requesting;
      const { assigned, isAlone } = await requesting;
      if (this.#isLeaving) return;
      this.#heartbeat.renewedMs = this.#parts.cluster.world.clock.monotonicMs();
      this.#heartbeat.start(this.#membership, { isAlone });
      await this.#applyAssignment(assigned);
      counters.rebalances.end();
    } catch (error) {
      this.#mustJoin = true;
      throw error;
    }
  }

  async #joinAndSync(): Promise<{ assigned: readonly TopicPartition[]; isAlone: boolean }> {
    const { cluster, counters, groupId } = this.#parts;
    const { signal } = this.#abandon;
    const [topics, owned] = [this.#host.topics(), this.#host.owned()];
    counters.joining();
    const joined = await requestJoin(this.#parts, this.#membership, topics, owned, signal);
    // The member id comes first, so that a lost answer leaves no dead member in the group.
    if (joined.errorCode === errorCode.MEMBER_ID_REQUIRED) this.#memberId = joined.memberId;
    checkCode(joined.errorCode, `joining group ${groupId}`);
    counters.joins.end();
    this.#memberId = joined.memberId;
    this.#generationId = joined.generationId;
    this.leadership = { leaderId: joined.leader, assignor: joined.protocolName ?? '' };
    const isLeader = joined.leader === joined.memberId;
    const counts = isLeader ? await PartitionCounts.of(cluster, topicsOf(joined)) : undefined;
    const assigned = await requestSync(this.#parts, joined, counts?.byTopic ?? new Map(), signal);
    this.#counts = counts;
    return { assigned, isAlone: isLeader && joined.members.length === 1 };
  }

  get #membership(): Membership {
    return { memberId: this.#memberId, generationId: this.#generationId };
  }

  /** A cooperative member revokes the partitions that it lost, and then joins again. */
  async #applyAssignment(assigned: readonly TopicPartition[]): Promise<void> {
    const owned = this.#host.owned();
    const ownedKeys = new Set(owned.map(({ topic, partition }) => keyOf(topic, partition)));
    const keys = new Set(assigned.map(({ topic, partition }) => keyOf(topic, partition)));
    const revoked = owned.filter(({ topic, partition }) => !keys.has(keyOf(topic, partition)));
    if (revoked.length > 0) {
      await this.#host.revoke(revoked);
      this.#mustJoin = true;
    }
    await this.#host.assign(
      assigned.filter(({ topic, partition }) => !ownedKeys.has(keyOf(topic, partition))),
    );
  }

  async #dropLost(): Promise<void> {
    if (!this.#isLost) return;
    this.#isLost = false;
    const owned = this.#host.owned();
    if (owned.length > 0) await this.#host.lose(owned);
  }

  /** Returns false for errors that it cannot handle. */
  #handle(error: unknown): boolean {
    if (!(error instanceof BrokerError)) return false;
    switch (error.code) {
      case errorCode.MEMBER_ID_REQUIRED:
      case errorCode.REBALANCE_IN_PROGRESS:
        return true;
      case errorCode.UNKNOWN_MEMBER_ID:
      case errorCode.ILLEGAL_GENERATION:
        this.#forgetMembership(error.code);
        return true;
      default:
        return false;
    }
  }

  #onError(code: number): void {
    this.#heartbeat.stop();
    const isRebalance = code === errorCode.REBALANCE_IN_PROGRESS;
    if (code === errorCode.UNKNOWN_MEMBER_ID || code === errorCode.ILLEGAL_GENERATION) {
      this.#forgetMembership(code);
    } else if (!isRebalance) {
      this.#failure = new BrokerError(code, `group ${this.#parts.groupId}`);
    }
    this.#mustJoin = true;
    // Heartbeats continue while the other members join.
    if (isRebalance) this.#heartbeat.start(this.identity);
    this.#host.wake();
  }

  #onTimeout(why: 'coordinator' | 'reader'): void {
    this.#heartbeat.stop();
    const { groupId, cluster, coordinators } = this.#parts;
    cluster.world.report.warn('group membership timed out', { group: groupId, silent: why });
    if (why === 'coordinator') coordinators.forget(groupId);
    else {
      this.#sendLeave('the reader did not poll in time').catch(() => undefined);
      this.#memberId = '';
    }
    this.#generationId = NO_GENERATION;
    this.#isLost = true;
    this.#mustJoin = true;
    this.#host.wake();
  }

  #forgetMembership(code: number): void {
    if (code === errorCode.UNKNOWN_MEMBER_ID) this.#memberId = '';
    this.#generationId = NO_GENERATION;
    this.#isLost = true;
  }

  async #sendLeave(reason: string): Promise<void> {
    if (this.#memberId === '') return;
    const { coordinators, groupId, lane, settings } = this.#parts;
    const { groupInstanceId, requestTimeoutMs: timeoutMs } = settings;
    const members = [{ memberId: this.#memberId, groupInstanceId, reason }];
    const codeOf = (answer: { errorCode: number }): number => answer.errorCode;
    await coordinators.leave(groupId, () =>
      coordinators.ask(groupId, leaveGroup, { groupId, members }, { lane, timeoutMs, codeOf }),
    );
  }
}
