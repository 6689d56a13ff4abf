/**
 * Membership in a share group. Heartbeats do all of it: they join, bring the assignment, and leave.
 * Since partitions are shared, a member need not wait until others have given them up.
 *
 * Spec: ShareGroupHeartbeat; KIP-932.
 */

import { type Decoded, errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { Timer } from '@odradek/world';
import type { Cluster } from '../cluster/cluster.ts';
import type { Coordinators } from '../cluster/coordinators.ts';
import { backoffMs } from '../cluster/retry.ts';
import type { TargetAssignment } from '../consumer/group/target-assignment.ts';
import { asError, BrokerError, isRetriableError } from '../errors/errors.ts';
import type { MembershipCounters } from '../metrics/membership-counters.ts';
import type { ShareConsumerSettings } from './options.ts';

type Answer = Decoded<typeof wire.shareGroupHeartbeat.response>;

interface ShareMemberHost {
  topics(): readonly string[];
  assign(target: TargetAssignment): void;
  /** The coordinator refuses for good. */
  fail(error: Error): void;
}

/** Member epochs with a meaning of their own, for joining and leaving. */
const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
/** The coordinator assigns partitions soon after a member has joined, but only a heartbeat tells them. */
const FIRST_LOOK_MS = 50;

export class ShareMember {
  readonly id: string;
  readonly #cluster: Cluster;
  readonly #coordinators: Coordinators;
  readonly #settings: ShareConsumerSettings;
  readonly #lane: string;
  readonly #host: ShareMemberHost;
  readonly #counters: MembershipCounters;
  #epoch = JOIN_EPOCH;
  /** The subscribed topics as the coordinator knows them: sent again only when they change. */
  #reported: string | undefined;
  #timer: Timer | undefined;
  #isActive = false;
  #isSending = false;
  /** The last heartbeat: done, or under way. */
  #running: Promise<void> | undefined;
  #failures = 0;
  /** How often it was asked in vain since this member joined; undefined once it has partitions. */
  #looks: number | undefined = 0;
  #isReaderWaiting = false;
  #readerSeenMs = 0;

  constructor(
    cluster: Cluster,
    coordinators: Coordinators,
    settings: ShareConsumerSettings,
    lane: string,
    host: ShareMemberHost,
    counters: MembershipCounters,
  ) {
    this.id = cluster.world.random.uuid();
    this.#cluster = cluster;
    this.#coordinators = coordinators;
    this.#settings = settings;
    this.#lane = lane;
    this.#host = host;
    this.#counters = counters;
  }

  /** Whether the group has let this consumer in. */
  get isMember(): boolean {
    return this.#epoch > JOIN_EPOCH;
  }

  /** Whether the reader waits for records, or is busy with some. Joins when it first waits. */
  setReaderWaiting(isWaiting: boolean): void {
    this.#isReaderWaiting = isWaiting;
    this.#readerSeenMs = this.#nowMs();
    if (!isWaiting || this.#isActive) return;
    this.#isActive = true;
    this.#looks = 0;
    this.#heartbeatAfter(0);
  }

  /** It asks for the next of the records that it has. */
  polled(): void {
    this.#readerSeenMs = this.#nowMs();
  }

  /** The topics have changed. */
  rejoin(): void {
    this.#looks = 0;
    if (this.#isActive && !this.#isSending) this.#heartbeatAfter(0);
  }

  async leave(): Promise<void> {
    this.#stopHeartbeats();
    // Otherwise a join that is under way would leave a member behind that sends no heartbeats.
    await this.#running;
    if (!this.isMember) return;
    try {
      await this.#coordinators.leave(this.#settings.groupId, () =>
        this.#heartbeat(LEAVE_EPOCH, {}),
      );
    } finally {
      this.#epoch = JOIN_EPOCH;
    }
  }

  #heartbeatAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#cluster.world.clock.after(delayMs, () => {
      if (!this.#isSending) this.#running = this.#runHeartbeat();
    });
  }

  async #runHeartbeat(): Promise<void> {
    if (!this.#isActive) return;
    if (this.#isReaderLate()) return this.#onReaderTimeout();
    this.#isSending = true;
    let delayMs: number;
    try {
      delayMs = await this.#sendHeartbeat();
      this.#failures = 0;
      // The topics have changed meanwhile.
      if (this.#reported !== this.#topicsKey()) delayMs = 0;
    } catch (error) {
      // The coordinator may or may not have got the request: the next one is complete.
      this.#reported = undefined;
      if (!isRetriableError(error)) {
        this.#stopHeartbeats();
        this.#host.fail(asError(error));
      }
      delayMs = backoffMs(this.#cluster.world, this.#cluster.settings, this.#failures++);
    }
    this.#isSending = false;
    if (this.#isActive) this.#heartbeatAfter(delayMs);
  }

  /** Answers when to ask again. */
  async #sendHeartbeat(): Promise<number> {
    const { groupId, rack: rackId } = this.#settings;
    const topics = this.#host.topics();
    const key = this.#topicsKey();
    if (this.#epoch === JOIN_EPOCH) this.#counters.joining();
    const haveTopicsChanged = this.#epoch === JOIN_EPOCH || this.#reported !== key;
    const answer = await this.#heartbeat(this.#epoch, {
      ...(this.#epoch === JOIN_EPOCH ? { rackId } : {}),
      ...(haveTopicsChanged ? { subscribedTopicNames: [...topics] } : {}),
    });
    const { errorCode: code, errorMessage, memberEpoch, heartbeatIntervalMs, assignment } = answer;
    if (code === errorCode.FENCED_MEMBER_EPOCH || code === errorCode.UNKNOWN_MEMBER_ID) {
      this.#epoch = JOIN_EPOCH;
      this.#reported = undefined;
      this.#looks = 0;
      return 0;
    }
    if (code !== 0) throw new BrokerError(code, `share group ${groupId}`, errorMessage);
    this.#reported = key;
    this.#epoch = memberEpoch;
    this.#counters.joins.end();
    if (!this.#isActive) return 0;
    if (assignment !== null) this.#take(assignment.topicPartitions);
    if ((assignment?.topicPartitions.length ?? 0) > 0) this.#looks = undefined;
    if (this.#looks === undefined) return heartbeatIntervalMs;
    return Math.min(heartbeatIntervalMs, FIRST_LOOK_MS * 1.5 ** this.#looks++);
  }

  /** A rebalance is over at once, since no member has to revoke anything first. */
  #take(target: TargetAssignment): void {
    const { rebalances } = this.#counters;
    rebalances.begin();
    this.#host.assign(target);
    rebalances.end();
  }

  #heartbeat(memberEpoch: number, changes: object): Promise<Answer> {
    const { groupId, requestTimeoutMs: timeoutMs } = this.#settings;
    const body = { groupId, memberId: this.id, memberEpoch, ...changes };
    const codeOf = (answer: Answer): number => answer.errorCode;
    const options = { lane: this.#lane, timeoutMs, codeOf };
    const answer = this.#coordinators.ask(groupId, wire.shareGroupHeartbeat, body, options);
    return this.#counters.heartbeats.measure(answer);
  }

  #topicsKey(): string {
    return JSON.stringify(this.#host.topics());
  }

  #isReaderLate(): boolean {
    const { pollIntervalMsMax } = this.#settings;
    return !this.#isReaderWaiting && this.#nowMs() - this.#readerSeenMs > pollIntervalMsMax;
  }

  /** The reader has not asked for records in time: other members get them. It joins again when it does. */
  #onReaderTimeout(): void {
    const { groupId } = this.#settings;
    this.#cluster.world.report.warn('group membership timed out', {
      group: groupId,
      silent: 'reader',
    });
    this.#host.assign([]);
    this.leave().catch(() => undefined);
    this.#reported = undefined;
  }

  #stopHeartbeats(): void {
    this.#counters.giveUp();
    this.#isActive = false;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs();
  }
}
