/**
 * A member of a consumer group (KIP-848) on its own machine. It uses the protocol directly, so that
 * the coordinator is tested and not our client. It joins and leaves, stops responding, changes its
 * subscription, and commits what it has read.
 */
import { errorCode } from '@odradek/wire/errors';
import type { GroupHistory } from '../checkers/groups.ts';
import type { Owners } from '../checkers/ownership.ts';
import { isReplaced } from '../checkers/replaced.ts';
import { NoAnswer } from '../cluster/asker.ts';
import type { RoutedAsker } from '../cluster/routed-asker.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import {
  commitAs,
  committedAs,
  type HeartbeatAnswer,
  sendHeartbeat,
} from '../requests/group-questions.ts';
import { Refused } from '../requests/questions.ts';
import type { WorkloadContext } from './workload.ts';

interface ConsumerMemberOptions {
  readonly name: string;
  readonly groupId: string;
  /** Topics by their ids. */
  readonly topics: ReadonlyMap<string, string>;
  readonly sessionTimeoutMs: number;
  readonly owners: Owners;
  readonly history: GroupHistory;
  readonly subscription:
    | { readonly subscribedTopicNames: readonly string[] }
    | { readonly subscribedTopicRegex: string };
  readonly isStatic: boolean;
  /** Stays in the group, and always responds. */
  readonly isPermanent: boolean;
}

const PAUSE_MS_MAX = 600;
/** The member stops shortly before its session expires. */
const MARGIN_MS = 500;

interface Place {
  readonly topic: string;
  readonly partition: number;
}

export class ConsumerMember {
  readonly #context: WorkloadContext;
  readonly #options: ConsumerMemberOptions;
  readonly #random: SimulatedRandom;
  readonly #asker: RoutedAsker;
  readonly #clock: { monotonicMs(): number; sleep(ms: number): Promise<void> };
  #memberId = '';
  #lives = 0;
  #epoch = 0;
  #untilMs = 0;
  #target: readonly Place[] | undefined;
  readonly #owned = new Map<string, Place>();
  /** The offsets that it committed for its current partitions. */
  readonly #committed = new Map<string, number>();
  #mustReport = false;

  constructor(context: WorkloadContext, options: ConsumerMemberOptions) {
    this.#context = context;
    this.#options = options;
    this.#random = context.random.fork(`consumer ${options.name}`);
    const world = context.cluster.client(options.name);
    this.#asker = context.cluster.asker(world);
    this.#clock = context.witness.world.clock;
    this.#begin();
  }

  async run(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      try {
        if (!this.#options.isPermanent && this.#random.chance(0.03)) await this.#stop();
        await this.#round();
      } catch (error) {
        if (!(error instanceof NoAnswer || error instanceof Refused)) throw error;
        // The coordinator may not have received the last heartbeat, so the next one is complete.
        this.#mustReport = true;
        this.#asker.close();
      }
      await this.#clock.sleep(this.#random.between(20, PAUSE_MS_MAX));
      if (this.#clock.monotonicMs() >= this.#untilMs && this.#epoch > 0) this.#lose();
    }
  }

  async #round(): Promise<void> {
    await this.#heartbeat();
    await this.#settle();
    for (const [name, place] of this.#owned) {
      if (this.#random.chance(0.4)) await this.#commit(name, place);
    }
  }

  async #heartbeat(): Promise<void> {
    const { groupId, sessionTimeoutMs, owners, subscription, isStatic, name } = this.#options;
    const isJoining = this.#epoch === 0;
    const sentMs = this.#clock.monotonicMs();
    const mustReport = this.#mustReport || isJoining;
    const answer = await sendHeartbeat(this.#asker, {
      groupId,
      memberId: this.#memberId,
      memberEpoch: this.#epoch,
      ...(isStatic ? { instanceId: name } : {}),
      ...(mustReport ? { ...subscription, rebalanceTimeoutMs: 8_000 } : {}),
      ...(mustReport ? { topicPartitions: isJoining ? [] : this.#listed() } : {}),
    });
    if (this.#isRefused(answer)) return;
    this.#mustReport = false;
    this.#epoch = answer.memberEpoch;
    if (!isReplaced(this.#asker.lastAsked, groupId, this.#context.cluster.nodes)) {
      this.#untilMs = sentMs + sessionTimeoutMs - MARGIN_MS;
      owners.extendSession(this.#memberId, this.#untilMs);
    }
    if (answer.assignment !== null) this.#target = this.#places(answer);
  }

  /** Returns true if the member has to rejoin. Other errors are temporary. */
  #isRefused(answer: HeartbeatAnswer): boolean {
    switch (answer.errorCode) {
      case errorCode.NONE:
        return false;
      case errorCode.FENCED_MEMBER_EPOCH:
      case errorCode.UNKNOWN_MEMBER_ID:
      case errorCode.FENCED_INSTANCE_ID:
      case errorCode.GROUP_ID_NOT_FOUND:
        this.#lose();
        return true;
      default:
        throw new Refused(answer.errorCode, `a heartbeat of ${this.#memberId}`);
    }
  }

  /**
   * First revokes partitions. Adds new ones once there is nothing left to revoke, and reports them.
   */
  async #settle(): Promise<void> {
    const target = this.#target;
    if (target === undefined) return;
    const { owners } = this.#options;
    const wanted = new Map(target.map((place) => [nameOf(place), place]));
    let hasGiven = false;
    for (const name of [...this.#owned.keys()]) {
      if (wanted.has(name)) continue;
      owners.release(name, this.#memberId);
      this.#owned.delete(name);
      this.#committed.delete(name);
      hasGiven = true;
    }
    this.#mustReport = true;
    if (hasGiven) return;
    // Its session has expired, so the new partitions may have another owner.
    if (this.#clock.monotonicMs() >= this.#untilMs) return;
    this.#target = undefined;
    for (const [name, place] of wanted) {
      if (this.#owned.has(name)) continue;
      const nowMs = this.#clock.monotonicMs();
      owners.takes(name, this.#memberId, { nowMs, untilMs: this.#untilMs });
      this.#owned.set(name, place);
    }
  }

  /** Reads the next record, and commits it. */
  async #commit(name: string, place: Place): Promise<void> {
    const { groupId, history } = this.#options;
    const who = { groupId, memberId: this.#memberId, epoch: this.#epoch };
    const before = history.committed();
    const found = await committedAs(this.#asker, who, place);
    if (found.errorCode !== 0) return;
    // Its session has expired: a replaced coordinator may not know the commits of others.
    if (this.#clock.monotonicMs() >= this.#untilMs) return;
    history.committedSeen(
      new Map([[name, found.offset]]),
      new Map([...before].filter(([partition]) => partition === name)),
    );
    const next = Math.max(found.offset, 0) + 1;
    history.given(name, next - 1);
    history.commitAsked(name, next);
    // A commit can take effect without a good answer. A late one must not undo it then.
    this.#committed.delete(name);
    const error = await commitAs(this.#asker, who, place, next);
    this.#noteRefusal(error);
    if (error !== errorCode.NONE) return;
    history.commitAcknowledged(name, next);
    this.#committed.set(name, next);
  }

  /** Leaves the group, or stops responding for a while. */
  async #stop(): Promise<void> {
    const { groupId, isStatic, name } = this.#options;
    if (this.#epoch > 0 && this.#random.chance(0.5)) {
      const memberEpoch = isStatic ? -2 : -1;
      const instance = isStatic ? { instanceId: name } : {};
      const who = { groupId, memberId: this.#memberId, memberEpoch, ...instance };
      this.#giveAll();
      await sendHeartbeat(this.#asker, who);
      this.#begin();
      return;
    }
    this.#asker.close();
    await this.#clock.sleep(this.#random.between(1_000, 12_000));
    await this.#commitLate();
  }

  /**
   * Commits after not responding for a while. If it is still a member, the commit changes nothing.
   * Otherwise others have continued, and the commit must be refused.
   */
  async #commitLate(): Promise<void> {
    const [first] = this.#owned;
    if (first === undefined) return;
    const [name, place] = first;
    const offset = this.#committed.get(name);
    if (offset === undefined) return;
    const { groupId, history } = this.#options;
    const who = { groupId, memberId: this.#memberId, epoch: this.#epoch };
    try {
      this.#noteRefusal(await commitAs(this.#asker, who, place, offset));
    } catch (error) {
      if (error instanceof NoAnswer) history.commitAsked(name, offset);
      throw error;
    }
  }

  #noteRefusal(error: number): void {
    if (error === errorCode.STALE_MEMBER_EPOCH || error === errorCode.UNKNOWN_MEMBER_ID) {
      this.#context.probes.reached('commit of an old generation refused');
    }
  }

  #lose(): void {
    this.#context.probes.reached('member lost its partitions');
    this.#giveAll();
    this.#begin();
  }

  #giveAll(): void {
    for (const name of this.#owned.keys()) this.#options.owners.release(name, this.#memberId);
    this.#owned.clear();
    this.#committed.clear();
    this.#target = undefined;
  }

  #begin(): void {
    this.#lives += 1;
    this.#memberId = `${this.#options.name}-${this.#lives}`;
    this.#epoch = 0;
    this.#untilMs = 0;
    this.#target = undefined;
    this.#mustReport = true;
  }

  #places({ assignment }: HeartbeatAnswer): Place[] {
    const places: Place[] = [];
    for (const { topicId, partitions } of assignment?.topicPartitions ?? []) {
      const topic = this.#options.topics.get(topicId) ?? topicId;
      for (const partition of partitions) places.push({ topic, partition });
    }
    return places;
  }

  #listed(): { readonly topicId: string; readonly partitions: readonly number[] }[] {
    const listed = new Map<string, number[]>();
    for (const { topic, partition } of this.#owned.values()) {
      const known = listed.get(topic);
      if (known === undefined) listed.set(topic, [partition]);
      else known.push(partition);
    }
    const ids = new Map(Array.from(this.#options.topics, ([id, topic]) => [topic, id]));
    return Array.from(listed, ([topic, partitions]) => ({
      topicId: ids.get(topic) ?? topic,
      partitions,
    }));
  }
}

function nameOf({ topic, partition }: Place): string {
  return `${topic}-${partition}`;
}
