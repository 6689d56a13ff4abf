/**
 * Leads its epoch: records that a majority of the voters has are committed.
 *
 * Records of earlier epochs are committed only together with one of this epoch, since until then
 * another leader could still truncate them (Raft, §5.4.2). The leader resigns when a majority has
 * not fetched for a while, because there may be another leader; when it was removed from the
 * voters; and when its host asks for it.
 * Spec: KIP-595, KIP-630, KIP-853.
 */
import { assert } from '@odradek/world/assert';
import type { ElectionState } from '../election-state.ts';
import type { QuorumFact } from '../events.ts';
import { compareWithLeader } from '../log-position.ts';
import type { FetchAnswer, FetchRequest, LeaderHint } from '../messages.ts';
import { Progress } from '../progress.ts';
import type { Quorum } from '../quorum.ts';
import { VoterChanges } from '../voter-changes.ts';
import { BEFORE_LOG } from '../voter-history.ts';
import { type ReplicaKey, replicaKey, type Voter, type VoterEndpoint } from '../voters.ts';
import { WaitingFetches } from '../waiting-fetches.ts';
import { NEVER, type Role, type Transition } from './role.ts';

/** A leader waits longer than its followers do, so that a follower begins the election. */
const CHECK_QUORUM_FACTOR = 1.5;

export class Leader implements Role {
  readonly name = 'leader';
  readonly election: ElectionState;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  readonly progress: Progress;
  readonly changes: VoterChanges;
  readonly #quorum: Quorum;
  /** Where its epoch begins. */
  readonly #startOffset: number;
  readonly #waiting = new WaitingFetches();
  /** The voters that have fetched since a majority last had. */
  readonly #heard = new Set<number>();
  #highWatermark = -1;
  #checkQuorumMs: number;
  #beginEpochMs: number;
  #resignation: Transition | undefined;

  constructor(quorum: Quorum, epoch: number, nowMs: number) {
    const isQuiet = !quorum.isLogChanging && !quorum.isLoading;
    assert(isQuiet, 'a leader’s log is neither truncated nor replaced, in epoch', epoch);
    this.#quorum = quorum;
    this.election = { epoch, leaderId: quorum.self.id, vote: undefined };
    this.leaderEndpoints = quorum.options.endpoints;
    this.#startOffset = quorum.log.endOffset;
    this.progress = new Progress(quorum.self, quorum.voters);
    this.changes = new VoterChanges(quorum, this.progress, epoch);
    this.#checkQuorumMs = nowMs + this.#checkQuorumTimeoutMs;
    this.#beginEpochMs = nowMs;
  }

  /** -1 until a record of its epoch is committed. */
  get highWatermark(): number {
    return this.#highWatermark;
  }

  begin(grantingVoters: readonly Voter[]): void {
    const quorum = this.#quorum;
    const { epoch, leaderId } = this.election;
    const { voters, history, ownVoter } = quorum;
    this.progress.ownProgress(quorum.durableEndOffset);
    quorum.emit({ type: 'lead', epoch, startOffset: this.#startOffset });
    const change = {
      type: 'leader-change' as const,
      leaderId,
      voters: voters.voters,
      grantingVoters,
    };
    // The first leader writes the records of the formatted snapshot into the log.
    const isBeforeLog = history.votersOffset === BEFORE_LOG;
    const updated = history.isDynamic ? voters.updated(ownVoter) : undefined;
    quorum.isLogChanging = true;
    if (updated !== undefined && (isBeforeLog || voters.isOutdated(ownVoter))) {
      const level = history.kraftVersion;
      const records = [
        change,
        { type: 'kraft-version' as const, level },
        { type: 'voters' as const, voters: updated },
      ];
      quorum.emit({ type: 'append', epoch, records });
    } else {
      quorum.emit({ type: 'append', epoch, records: [change] });
    }
  }

  grantsVote(): boolean {
    return false;
  }

  poll(nowMs: number): Transition | number {
    const quorum = this.#quorum;
    if (quorum.isStopping) return { to: 'resigned' };
    if (this.#resignation !== undefined) return this.#resignation;
    // The only voter, unless it was removed from the voters.
    const isAlone = quorum.isOnlyVoter;
    const checkQuorumMs = isAlone ? NEVER : this.#checkQuorumMs;
    const beginEpochMs = isAlone ? NEVER : this.#beginEpochMs;
    if (checkQuorumMs <= nowMs) return { to: 'resigned' };
    const changeMs = this.changes.expire(nowMs);
    for (const { token, request } of this.#waiting.take(({ untilMs }) => untilMs <= nowMs)) {
      quorum.emit({ type: 'respond', token, answer: this.#try(request, nowMs) });
    }
    if (beginEpochMs <= nowMs) this.#beginEpoch(nowMs);
    return Math.min(checkQuorumMs, changeMs, beginEpochMs, this.#waiting.nextDeadlineMs);
  }

  excusePause(nowMs: number): void {
    this.#checkQuorumMs = Math.max(this.#checkQuorumMs, nowMs + this.#quorum.times.pauseMs);
  }

  resign(): void {
    this.#resignation = { to: 'resigned', makesWay: true };
  }

  /** Records were appended: by the machine, or by an effect of this role. */
  appended(facts: readonly QuorumFact[], nowMs: number): void {
    this.changes.appended(facts);
    const wasAlone = this.progress.voterCount === 1;
    this.progress.setVoters(this.#quorum.voters);
    // A new voter gets the full time to fetch.
    if (wasAlone && this.progress.voterCount > 1) {
      this.#checkQuorumMs = nowMs + this.#checkQuorumTimeoutMs;
      this.#beginEpochMs = nowMs;
    }
    this.#advance(nowMs);
    const { endOffset } = this.#quorum.log;
    this.#complete(({ request }) => request.fetchOffset < endOffset, nowMs);
  }

  /** The leader's log is durable up to here, which counts for the majority. */
  becameDurable(nowMs: number): void {
    this.progress.ownProgress(this.#quorum.durableEndOffset);
    this.#advance(nowMs);
  }

  fetch(token: number, request: FetchRequest, nowMs: number): void {
    const answer = this.#try(request, nowMs);
    const isWorthIt =
      answer.error !== 'none' ||
      answer.records !== undefined ||
      answer.divergingEpoch !== undefined ||
      answer.snapshotId !== undefined ||
      answer.highWatermark > request.highWatermark ||
      request.waitMsMax === 0;
    if (isWorthIt) {
      this.#quorum.emit({ type: 'respond', token, answer });
      return;
    }
    const before = this.#waiting.add({ token, request, untilMs: nowMs + request.waitMsMax });
    if (before === undefined) return;
    this.#quorum.emit({ type: 'respond', token: before.token, answer });
  }

  /** A replica has fetched. */
  heard(replica: ReplicaKey, nowMs: number): void {
    if (!this.progress.isVoter(replica)) return;
    this.#heard.add(replica.id);
    const own = this.progress.isVoter(this.#quorum.self) ? 1 : 0;
    const majority = Math.floor(this.progress.voterCount / 2) + 1;
    if (this.#heard.size + own < majority) return;
    this.#heard.clear();
    this.#checkQuorumMs = nowMs + this.#checkQuorumTimeoutMs;
  }

  /** Answers the requests that wait, because this node does not lead any more. */
  end(hint: LeaderHint): void {
    this.changes.leadershipEnded();
    const error = 'not-leader-or-follower';
    for (const { token } of this.#waiting.take(() => true)) {
      this.#quorum.emit({ type: 'respond', token, answer: this.#empty(hint, { error }) });
    }
  }

  hint(): LeaderHint {
    const { epoch, leaderId } = this.election;
    return { epoch, leaderId, leaderEndpoints: this.leaderEndpoints };
  }

  get #checkQuorumTimeoutMs(): number {
    return Math.floor(this.#quorum.times.fetchTimeoutMs * CHECK_QUORUM_FACTOR);
  }

  /** Announces the leader to voters that have not fetched for a while. */
  #beginEpoch(nowMs: number): void {
    const quorum = this.#quorum;
    const periodMs = Math.floor(quorum.times.fetchTimeoutMs / 2);
    const silent = this.progress.silentSince(nowMs - periodMs);
    const request = (voter: ReplicaKey) => ({
      type: 'begin-quorum-epoch' as const,
      voter: replicaKey(voter),
      leaderId: quorum.self.id,
      epoch: this.election.epoch,
      leaderEndpoints: this.leaderEndpoints,
    });
    quorum.sendToVoters(silent, request, nowMs);
    this.#beginEpochMs = nowMs + periodMs;
  }

  #try(request: FetchRequest, nowMs: number): FetchAnswer {
    const { log } = this.#quorum;
    const { replica, fetchOffset, lastFetchedEpoch: epoch } = request;
    const comparison = compareWithLeader(log, { offset: fetchOffset, epoch });
    if (comparison.type === 'diverging') {
      return this.#empty(this.hint(), { divergingEpoch: comparison.position });
    }
    if (comparison.type === 'snapshot') {
      return this.#empty(this.hint(), { snapshotId: comparison.id });
    }
    if (replica.id >= 0) {
      this.progress.fetched(replica, fetchOffset, log.endOffset, nowMs);
      this.heard(replica, nowMs);
      if (this.progress.isVoter(replica)) this.#advance(nowMs);
    }
    const hasRecords = fetchOffset < log.endOffset;
    const records = hasRecords ? { fetchOffset, bytes: request.bytesMax } : undefined;
    return this.#empty(this.hint(), { records });
  }

  #empty(hint: LeaderHint, parts: Partial<FetchAnswer>): FetchAnswer {
    return {
      type: 'fetch',
      ...hint,
      error: 'none',
      highWatermark: parts.error === undefined ? this.#highWatermark : -1,
      logStartOffset: this.#quorum.log.startOffset,
      divergingEpoch: undefined,
      snapshotId: undefined,
      records: undefined,
      ...parts,
    };
  }

  /** Commits up to the offset that a majority has reached. */
  #advance(nowMs: number): void {
    const quorum = this.#quorum;
    const offset = this.progress.majorityOffset;
    if (offset <= this.#startOffset || offset <= this.#highWatermark) return;
    this.#highWatermark = offset;
    quorum.commit(offset);
    this.changes.committed(offset);
    const votersOffset = quorum.history.votersOffset;
    const isRemoved = !quorum.isVoter && votersOffset !== undefined && votersOffset < offset;
    if (isRemoved) this.#resignation = { to: 'resigned' };
    this.#complete(() => true, nowMs);
  }

  #complete(isDue: Parameters<WaitingFetches['take']>[0], nowMs: number): void {
    for (const { token, request } of this.#waiting.take(isDue)) {
      this.#quorum.emit({ type: 'respond', token, answer: this.#try(request, nowMs) });
    }
  }
}
