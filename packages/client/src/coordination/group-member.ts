/**
 * A member of a classic group with a protocol of its own, such as that of schema registries (`sr`)
 * or of Connect's workers (`connect`). The coordinator passes its bytes on without reading them.
 *
 * Consumers have their own member, in `consumer/group`.
 * Spec: JoinGroup, SyncGroup, Heartbeat, LeaveGroup; KIP-345 (static members), KIP-394.
 */
import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { Cluster } from '../cluster/cluster.ts';
import { Coordinators } from '../cluster/coordinators.ts';
import { backoffMs } from '../cluster/retry.ts';
import { checkCode, isBrokerError, isRetriableError } from '../errors/errors.ts';
import { joinGroup, leaveGroup } from '../net/calls.ts';

export interface Generation {
  readonly generationId: number;
  readonly memberId: string;
  readonly protocolName: string;
}

export interface GroupMemberOptions {
  readonly groupId: string;
  readonly protocolType: string;
  /** A member with this id takes the place of the one that had it, without a rebalance. */
  readonly groupInstanceId?: string;
  /** 10 s by default. */
  readonly sessionTimeoutMs?: number;
  /** 1 s by default. */
  readonly heartbeatIntervalMs?: number;
  /** 60 s by default. */
  readonly rebalanceTimeoutMs?: number;
  /** Called before each join: this member's metadata by protocol name, the preferred one first. */
  protocols(): Bytes | Promise<Bytes>;
  /** Called on one member, with the metadata by member id. Returns assignments by member id. */
  assign(members: Bytes, generation: Generation): Bytes | Promise<Bytes>;
  onAssigned(assignment: Buffer, generation: Generation): void;
  /** The group may have moved on without this member, which now joins again. */
  onLost(): void;
  /** The member has stopped, because of an error that retries cannot fix. */
  onFailure(error: unknown): void;
}

type Bytes = ReadonlyMap<string, Buffer>;

const JOIN_MARGIN_MS = 5000;
const LEAVE_TIMEOUT_MS = 2000;
const timing = { sessionTimeoutMs: 10_000, heartbeatIntervalMs: 1000, rebalanceTimeoutMs: 60_000 };
const codeOf = (answer: { readonly errorCode: number }): number => answer.errorCode;

export class GroupMember {
  readonly #cluster: Cluster;
  readonly #coordinators: Coordinators;
  readonly #options: GroupMemberOptions & typeof timing;
  readonly #lane: string;
  readonly #closing = new AbortController();
  #pause = new AbortController();
  #memberId = '';
  #generationId = -1;
  #state: 'must join' | 'joining' | 'stable' = 'must join';
  #heardMs = 0;

  /** Begins to join. */
  constructor(cluster: Cluster, options: GroupMemberOptions) {
    this.#cluster = cluster;
    this.#coordinators = new Coordinators(cluster);
    this.#options = { ...timing, ...options };
    this.#lane = cluster.newLane('member');
    cluster.users.add(this);
    this.#run().catch((error: unknown) => {
      if (!this.#closing.signal.aborted) options.onFailure(error);
    });
  }

  /** Joins again. That starts a rebalance if this member assigns, or if its metadata has changed. */
  rejoin(): void {
    this.#state = 'must join';
    this.#pause.abort();
  }

  /** Asks the coordinator whether the last assignment still holds. */
  async confirm(): Promise<boolean> {
    if (this.#state !== 'stable') return false;
    const generationId = this.#generationId;
    try {
      await this.#heartbeat();
      return generationId === this.#generationId;
    } catch {
      // The next regular heartbeat gets the same error, and acts on it.
      this.#pause.abort();
      return false;
    }
  }

  /** Leaves the group. */
  async close(): Promise<void> {
    if (!this.#cluster.users.delete(this)) return;
    this.#closing.abort();
    this.rejoin();
    this.#cluster.pool.closeLane(this.#lane);
    if (this.#memberId === '') return;
    const { groupId, ...member } = this.#identity;
    const how = { timeoutMs: LEAVE_TIMEOUT_MS, codeOf };
    const body = { groupId, members: [member] };
    // If this fails, the session times out.
    await this.#coordinators
      .leave(groupId, () => this.#coordinators.ask(groupId, leaveGroup, body, how))
      .catch(() => undefined);
  }

  get #identity() {
    const { groupId, groupInstanceId = null } = this.#options;
    return { groupId, groupInstanceId, memberId: this.#memberId };
  }

  async #run(): Promise<void> {
    const { world, settings } = this.#cluster;
    for (let failures = 0; !this.#closing.signal.aborted;) {
      this.#pause = new AbortController();
      let pauseMs = this.#options.heartbeatIntervalMs;
      try {
        await (this.#state === 'stable' ? this.#heartbeat() : this.#join());
        failures = 0;
      } catch (error) {
        if (this.#mustJoinAfter(error)) continue;
        if (!isRetriableError(error)) throw error;
        const silentMs = world.clock.monotonicMs() - this.#heardMs;
        if (silentMs >= this.#options.sessionTimeoutMs) this.#lose();
        pauseMs = backoffMs(world, settings, failures++);
      }
      await world.clock.sleep(pauseMs, this.#pause.signal).catch(() => undefined);
    }
  }

  #mustJoinAfter(error: unknown): boolean {
    const isUnknown = isBrokerError(error, 'UNKNOWN_MEMBER_ID');
    if (isUnknown) this.#memberId = '';
    if (isUnknown || isBrokerError(error, 'ILLEGAL_GENERATION')) this.#lose();
    else if (isBrokerError(error, 'REBALANCE_IN_PROGRESS')) this.#state = 'must join';
    else return isBrokerError(error, 'MEMBER_ID_REQUIRED');
    return true;
  }

  #lose(): void {
    this.#state = 'must join';
    if (this.#generationId < 0) return;
    this.#generationId = -1;
    this.#options.onLost();
  }

  async #join(): Promise<void> {
    const { groupId, protocolType, sessionTimeoutMs, rebalanceTimeoutMs } = this.#options;
    const how = this.#how(rebalanceTimeoutMs + JOIN_MARGIN_MS);
    this.#state = 'joining';
    const offered = await this.#options.protocols();
    const protocols = [...offered].map(([name, metadata]) => ({ name, metadata }));
    const join = {
      ...this.#identity,
      protocolType,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      protocols,
    };
    const joined = await this.#coordinators.ask(groupId, joinGroup, join, how);
    if (joined.errorCode === errorCode.MEMBER_ID_REQUIRED) this.#memberId = joined.memberId;
    checkCode(joined.errorCode, `joining group ${groupId}`);

    const { memberId, generationId } = joined;
    this.#memberId = memberId;
    const generation = { memberId, generationId, protocolName: joined.protocolName ?? '' };
    const members = new Map(joined.members.map((each) => [each.memberId, each.metadata]));
    const assigns = joined.leader === memberId && !joined.skipAssignment;
    const assigned = assigns ? await this.#options.assign(members, generation) : [];
    const assignments = [...assigned].map(([id, assignment]) => ({ memberId: id, assignment }));
    const sync = { ...this.#identity, ...generation, protocolType, assignments };
    const synced = await this.#coordinators.ask(groupId, wire.syncGroup, sync, how);
    checkCode(synced.errorCode, `joining group ${groupId}`);

    this.#generationId = generationId;
    this.#heardMs = this.#cluster.world.clock.monotonicMs();
    // `rejoin` may have been called in the meantime.
    if (this.#state === 'joining') this.#state = 'stable';
    this.#options.onAssigned(synced.assignment, generation);
  }

  async #heartbeat(): Promise<void> {
    const { groupId, sessionTimeoutMs } = this.#options;
    const body = { ...this.#identity, generationId: this.#generationId };
    const how = this.#how(sessionTimeoutMs);
    const answer = await this.#coordinators.ask(groupId, wire.heartbeat, body, how);
    checkCode(answer.errorCode, `group ${groupId}`);
    this.#heardMs = this.#cluster.world.clock.monotonicMs();
  }

  #how(timeoutMs: number) {
    return { lane: this.#lane, signal: this.#closing.signal, timeoutMs, codeOf };
  }
}
