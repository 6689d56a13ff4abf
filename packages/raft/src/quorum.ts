/**
 * The state that a node keeps when its role changes: who it is, its log, its connections, and how
 * far the log is committed.
 *
 * It also collects the effects of a step, in their order.
 */
import { assert } from '@odradek/world/assert';
import { Connections, type SendResult } from './connections.ts';
import type { Effect, Peer } from './effects.ts';
import { type ElectionState, NO_NODE } from './election-state.ts';
import type { QuorumFact } from './events.ts';
import type { LogPosition, LogView } from './log-position.ts';
import type { Request } from './messages.ts';
import { defaultTimes, type RaftOptions, type RaftTimes } from './options.ts';
import { VoterHistory } from './voter-history.ts';
import {
  endpointFor,
  endpointNamed,
  isReplica,
  type ReplicaKey,
  replicaKey,
  type Voter,
  type VoterEndpoint,
  type VoterSet,
} from './voters.ts';

export class Quorum {
  readonly self: ReplicaKey;
  readonly options: RaftOptions;
  readonly times: RaftTimes;
  readonly log: LogView;
  readonly history: VoterHistory;
  readonly connections: Connections;
  readonly #bootstrapServers: readonly Peer[];
  #effects: Effect[] = [];
  #persisted: ElectionState;
  #durableEndOffset = 0;
  #committedOffset = -1;
  /** A snapshot is replacing the log: until that is done, the log must not be used. */
  isLoading = false;
  /** An effect of this step will change the log. */
  isLogChanging = false;
  isStopping = false;

  constructor(options: RaftOptions, log: LogView, persisted: ElectionState) {
    this.options = options;
    this.self = replicaKey(options.self);
    this.times = { ...defaultTimes, ...options.times };
    this.log = log;
    this.history = new VoterHistory(options.staticVoters);
    this.connections = new Connections(this.times);
    this.#persisted = persisted;
    this.#bootstrapServers = bootstrapServers(options);
  }

  get voters(): VoterSet {
    return this.history.voters;
  }

  get isVoter(): boolean {
    return this.voters.includes(this.self);
  }

  /**
   * Whether it may become the leader. A voter may, and also one that was removed by a record that
   * may not be committed: if only this node has the record, the others cannot go on without it
   * (Ongaro's thesis, §4.2.2). In Kafka, such a quorum does not recover.
   */
  get isEligible(): boolean {
    return this.isVoter || this.#isLeaving;
  }

  /** Not while its log is changing. */
  get mayStand(): boolean {
    return this.isEligible && !this.isLoading && !this.isLogChanging;
  }

  get isOnlyVoter(): boolean {
    return this.voters.isOnly(this.self);
  }

  /** The entry that this node should have in the set of voters. */
  get ownVoter(): Voter {
    const { endpoints, kraftVersions } = this.options;
    return { ...this.self, endpoints, kraftVersions };
  }

  get logEnd(): LogPosition {
    return { epoch: this.log.lastEpoch, offset: this.log.endOffset };
  }

  /** Everything below survives a loss of power. */
  get durableEndOffset(): number {
    return Math.min(this.#durableEndOffset, this.log.endOffset);
  }

  /** -1 while it is not known. */
  get committedOffset(): number {
    return this.#committedOffset;
  }

  emit(effect: Effect): void {
    this.#effects.push(effect);
  }

  takeEffects(): readonly Effect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  persist(state: ElectionState): void {
    if (isSameElection(state, this.#persisted)) return;
    assertFollows(this.#persisted, state);
    this.#persisted = state;
    this.emit({ type: 'persist', state });
  }

  becameDurable(endOffset: number): void {
    if (endOffset > this.#durableEndOffset) this.#durableEndOffset = endOffset;
  }

  /** The log was truncated: new records from there on are not durable yet. */
  truncated(endOffset: number): void {
    if (endOffset < this.#durableEndOffset) this.#durableEndOffset = endOffset;
  }

  commit(offset: number): void {
    if (offset <= this.#committedOffset) return;
    const { endOffset } = this.log;
    assert(offset <= endOffset, 'committed offset ≤ end offset', offset, endOffset);
    this.#committedOffset = offset;
    this.emit({ type: 'commit', offset });
  }

  truncate(offset: number): void {
    const committed = this.#committedOffset;
    assert(offset >= committed, 'truncation offset ≥ committed offset', offset, committed);
    this.history.truncate(offset);
    this.truncated(offset);
    this.isLogChanging = true;
    this.emit({ type: 'truncate', offset });
  }

  /** A snapshot has replaced the log. */
  loaded({ offset }: LogPosition, facts: readonly QuorumFact[]): void {
    const committed = this.#committedOffset;
    assert(offset >= committed, 'snapshot offset ≥ committed offset', offset, committed);
    this.isLoading = false;
    this.history.restart(facts);
    this.truncated(offset);
    this.becameDurable(offset);
    this.commit(offset);
  }

  /** Sends to `peer`, unless a request to it is open or has just failed. */
  send(peer: Peer, request: () => Request, nowMs: number): SendResult {
    const opened = this.connections.open(peer, request, nowMs);
    if (!('requestId' in opened)) return { isSent: false, untilMs: opened.untilMs };
    const timeoutMs = this.times.requestTimeoutMs;
    this.emit({
      type: 'send',
      requestId: opened.requestId,
      to: opened.to,
      request: opened.request,
      timeoutMs,
    });
    return { isSent: true, untilMs: nowMs + timeoutMs };
  }

  /** Sends to each voter that can be reached; answers when to try the next time. */
  sendToVoters(
    voters: readonly ReplicaKey[],
    request: (voter: ReplicaKey) => Request,
    nowMs: number,
  ): number {
    let untilMs = Number.POSITIVE_INFINITY;
    for (const voter of voters) {
      const peer = voter.id === this.self.id ? undefined : this.voterPeer(voter.id);
      if (peer === undefined) continue;
      untilMs = Math.min(untilMs, this.send(peer, () => request(voter), nowMs).untilMs);
    }
    return untilMs;
  }

  /** Sends a fetch to a bootstrap server, to learn who leads; one at a time. */
  sendToBootstrapServer(request: () => Request, nowMs: number): number {
    const waitingUntilMs = this.connections.waitingUntilMs(nowMs);
    if (waitingUntilMs !== undefined) return waitingUntilMs;
    const servers = [...this.#bootstrapServers, ...this.#unlistedVoters()];
    const first = Math.floor(this.options.random() * servers.length);
    let untilMs = Number.POSITIVE_INFINITY;
    for (let i = 0; i < servers.length; i++) {
      const server = servers[(first + i) % servers.length];
      if (server === undefined) break;
      const result = this.send(server, request, nowMs);
      if (result.isSent) return result.untilMs;
      untilMs = Math.min(untilMs, result.untilMs);
    }
    return untilMs;
  }

  voterPeer(id: number): Peer | undefined {
    return this.peer(id, this.voters.withId(id)?.endpoints ?? []);
  }

  peer(id: number, endpoints: readonly VoterEndpoint[]): Peer | undefined {
    const endpoint = endpointFor(endpoints, this.options.listenerName);
    return endpoint === undefined ? undefined : { id, host: endpoint.host, port: endpoint.port };
  }

  /** The endpoint of the listener over which this node speaks with others. */
  ownListener(endpoints: readonly VoterEndpoint[]): VoterEndpoint | undefined {
    return endpointNamed(endpoints, this.options.listenerName);
  }

  /**
   * When voters lose their leader at the same time, they begin elections one after the other, so
   * that the first gets the votes of the others. The order begins with the voter after `leaderId`.
   */
  turnDelayMs(leaderId: number): number {
    const others = this.voters.voters.filter(({ id }) => id !== leaderId);
    const count = Math.max(1, others.length);
    const own = others.findIndex((voter) => isReplica(voter, this.self));
    const first = others.findIndex(({ id }) => id > leaderId);
    const turn = (own - Math.max(first, 0) + count) % count;
    return Math.ceil((turn + this.options.random() / 4) * this.times.takeoverStepMs);
  }

  /** Random, so that two nodes do not begin elections at the same time again and again. */
  randomElectionTimeoutMs(): number {
    const { electionTimeoutMs } = this.times;
    return 1 + electionTimeoutMs + Math.floor(this.options.random() * electionTimeoutMs);
  }

  /** The settings of an observer may name only former voters. A voter is told who leads. */
  #unlistedVoters(): readonly Peer[] {
    if (this.isVoter) return [];
    const isListed = ({ host, port }: Peer): boolean =>
      this.#bootstrapServers.some((server) => server.host === host && server.port === port);
    return this.voters.voters
      .flatMap(({ id }) => (id === this.self.id ? [] : (this.voterPeer(id) ?? [])))
      .filter((peer) => !isListed(peer));
  }

  get #isLeaving(): boolean {
    const { votersOffset, votersBefore } = this.history;
    if (votersOffset === undefined || votersOffset < this.#committedOffset) return false;
    return votersBefore?.includes(this.self) === true;
  }
}

function bootstrapServers({ bootstrapServers, endpoints, ...options }: RaftOptions): Peer[] {
  if (bootstrapServers.length > 0) {
    return bootstrapServers
      .map(({ host, port }, index) => ({ id: -2 - index, host, port }))
      .filter(({ host, port }) => {
        return !endpoints.some((own) => own.host === host && own.port === port);
      });
  }
  return options.staticVoters.voters
    .filter(({ id }) => id !== options.self.id)
    .flatMap((voter) => {
      const endpoint = endpointFor(voter.endpoints, options.listenerName);
      return endpoint ? [{ id: voter.id, host: endpoint.host, port: endpoint.port }] : [];
    });
}

/** Epochs never decrease. In each there is one leader, and this node votes once. */
function assertFollows(before: ElectionState, after: ElectionState): void {
  const { epoch, leaderId, vote } = before;
  assert(after.epoch >= epoch, 'new epoch ≥ epoch before', after.epoch, epoch);
  if (after.epoch > epoch) return;
  const isSameLeader = leaderId === NO_NODE || after.leaderId === leaderId;
  assert(isSameLeader, 'one leader in epoch', epoch, leaderId, after.leaderId);
  if (after.vote === undefined) {
    // When the leader is known, this node does not vote any more.
    const isOver = vote === undefined || after.leaderId !== NO_NODE;
    assert(isOver, 'a vote is kept until there is a leader in epoch', epoch, vote?.id);
    return;
  }
  // The stored vote has no directory if the file is of version 0.
  const isFree = vote === undefined ? leaderId === NO_NODE : isReplica(vote, after.vote);
  assert(isFree, 'one vote in epoch', epoch, vote?.id, after.vote.id);
}

function isSameElection(a: ElectionState, b: ElectionState): boolean {
  return (
    a.epoch === b.epoch &&
    a.leaderId === b.leaderId &&
    a.vote?.id === b.vote?.id &&
    a.vote?.directoryId === b.vote?.directoryId
  );
}
