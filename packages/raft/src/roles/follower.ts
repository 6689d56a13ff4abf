/**
 * Copies the log of the leader. If the leader does not answer for too long, a voter begins an
 * election; an observer, which does not vote, never does.
 *
 * A connection to the leader that ends most often means that its process has died. The follower
 * then fetches once more, without a long poll. If that fails too, the voters begin elections one
 * after the other, `takeoverStepMs` apart. If the leader is alive after all, pre-votes prevent
 * harm: voters that still reach it refuse.
 * Spec: KIP-595, KIP-630 (snapshots), KIP-853 (observers, UpdateRaftVoter), KIP-996.
 */
import type { Peer } from '../effects.ts';
import type { ElectionState } from '../election-state.ts';
import { fetchRequest } from '../fetching.ts';
import { membershipRequest } from '../joining.ts';
import type { LogPosition } from '../log-position.ts';
import type { FetchSnapshotRequest } from '../messages.ts';
import type { Quorum } from '../quorum.ts';
import type { ReplicaKey, VoterEndpoint } from '../voters.ts';
import { NEVER, type Role, type Transition, type VoteQuestion } from './role.ts';

const SNAPSHOT_BYTES_MAX = 1024 * 1024;
const SOON_MS = 100;

/** A snapshot that is being fetched from the leader. */
interface SnapshotDownload {
  readonly id: LogPosition;
  /** The number of bytes that were fetched. */
  position: number;
}

interface FollowerOptions {
  readonly election: ElectionState;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  readonly takeovers: number;
  /** The node has just started: the leader is the one that it has stored, and may be gone. */
  readonly isRemembered?: boolean;
}

export class Follower implements Role {
  readonly name = 'follower';
  readonly election: ElectionState;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  readonly #quorum: Quorum;
  readonly #leader: Peer | undefined;
  #fetchTimeoutMs: number;
  #membershipMs: number;
  #hasFetched = false;
  #takeovers: number;
  /**
   * The connection to the leader has ended, or the leader has resigned, and there was no answer
   * since.
   */
  #isLeaderLost = false;
  /** The leader has this voter's endpoints. With `kraft.version` 0 they are in no record. */
  #hasUpdatedLeader = false;
  /** The high watermark of the leader, which may be beyond the end of this log. */
  #leaderHighWatermark = -1;
  #appending: { readonly from: Peer; readonly endOffset: number } | undefined;
  download: SnapshotDownload | undefined;

  constructor(quorum: Quorum, options: FollowerOptions, nowMs: number) {
    this.#quorum = quorum;
    this.election = options.election;
    this.leaderEndpoints = options.leaderEndpoints;
    this.#takeovers = options.takeovers;
    this.#isLeaderLost = options.isRemembered === true && quorum.times.takeoverStepMs > 0;
    this.#leader = quorum.peer(options.election.leaderId, options.leaderEndpoints);
    this.#fetchTimeoutMs = nowMs + quorum.times.fetchTimeoutMs;
    this.#membershipMs = nowMs + quorum.times.fetchTimeoutMs;
  }

  get takeovers(): number {
    return this.#takeovers;
  }

  grantsVote(_candidate: ReplicaKey, { isUpToDate, isPreVote }: VoteQuestion): boolean {
    const mayHaveNoLeader = !this.#hasFetched || this.#isLeaderLost;
    return isPreVote && isUpToDate && mayHaveNoLeader;
  }

  poll(nowMs: number): Transition | number {
    const quorum = this.#quorum;
    if (quorum.isStopping || quorum.isLoading || quorum.isLogChanging) return NEVER;
    if (quorum.isEligible && this.#fetchTimeoutMs <= nowMs) return { to: 'prospective' };
    const deadlineMs = quorum.isEligible ? this.#fetchTimeoutMs : NEVER;
    const membershipMs = this.#pollMembership(nowMs);
    return Math.min(deadlineMs, membershipMs, this.#pollFetch(nowMs));
  }

  /** The leader has answered a Fetch or FetchSnapshot. */
  fetched(nowMs: number): void {
    // A new leader does not know what its voters support, and may need it soon.
    if (!this.#hasFetched) this.membershipIsDueSoon(nowMs);
    this.#hasFetched = true;
    this.#isLeaderLost = false;
    this.#takeovers = 0;
    this.#fetchTimeoutMs = nowMs + this.#quorum.times.fetchTimeoutMs;
  }

  /** Commits up to the leader's high watermark, as far as the log goes. */
  learnHighWatermark(offset: number): void {
    // The leader now accepts the entry of a fixed voter, without which it cannot raise `kraft.version`.
    const isFirst = this.#leaderHighWatermark < 0 && offset >= 0;
    if (isFirst && !this.#quorum.history.isDynamic) this.#membershipMs = 0;
    if (offset > this.#leaderHighWatermark) this.#leaderHighWatermark = offset;
    this.#quorum.commit(Math.min(this.#leaderHighWatermark, this.#quorum.log.endOffset));
  }

  /** Fetched records are about to be appended. */
  appending(from: Peer): void {
    this.#appending = { from, endOffset: this.#quorum.log.endOffset };
  }

  appended(nowMs: number): void {
    const appending = this.#appending;
    this.#appending = undefined;
    if (appending?.endOffset === this.#quorum.log.endOffset) {
      // The records were damaged. They are fetched again after a pause.
      this.#quorum.connections.backOff(appending.from, nowMs);
    }
    if (this.#leaderHighWatermark >= 0) this.learnHighWatermark(this.#leaderHighWatermark);
  }

  /** The leader has resigned. This node begins an election after `backoffMs`. */
  leaderResigned(nowMs: number, backoffMs: number): void {
    this.#isLeaderLost = true;
    this.#fetchTimeoutMs = nowMs + backoffMs;
  }

  disconnected(nodeId: number): void {
    if (nodeId !== this.election.leaderId || this.#quorum.times.takeoverStepMs === 0) return;
    this.#isLeaderLost = true;
    // The open request will not be answered. The next fetch shows whether the leader is alive.
    if (this.#leader !== undefined) this.#quorum.connections.forget(this.#leader);
  }

  /** The leader cannot be reached. */
  fetchFailed(peer: Peer, nowMs: number): void {
    if (peer.id !== this.#leader?.id || !this.#quorum.isEligible) return;
    if (!this.#isLeaderLost && this.#takeovers === 0) return;
    this.#isLeaderLost = true;
    const takeoverMs = nowMs + this.#takeoverDelayMs();
    if (this.#fetchTimeoutMs <= takeoverMs) return;
    this.#takeovers++;
    this.#fetchTimeoutMs = takeoverMs;
  }

  /** The leader could not handle it yet, or is new. */
  membershipIsDueSoon(nowMs: number): void {
    this.#membershipMs = nowMs + SOON_MS;
  }

  /** The leader has this voter's entry; it is sent again after a while. */
  membershipSettled(nowMs: number, options: { knowsLeader?: boolean } = {}): void {
    if (options.knowsLeader === true) this.#hasUpdatedLeader = true;
    this.#membershipMs = nowMs + this.#quorum.times.fetchTimeoutMs;
  }

  excusePause(nowMs: number): void {
    this.#fetchTimeoutMs = Math.max(this.#fetchTimeoutMs, nowMs + this.#quorum.times.pauseMs);
  }

  /** Each round waits longer than the one before. */
  #takeoverDelayMs(): number {
    const { takeoverStepMs, fetchTimeoutMs } = this.#quorum.times;
    const rounds = this.#takeovers * this.#quorum.voters.size * takeoverStepMs;
    return Math.min(this.#quorum.turnDelayMs(this.election.leaderId) + rounds, fetchTimeoutMs);
  }

  /** Sends changes of this node's entry among the voters. */
  #pollMembership(nowMs: number): number {
    const quorum = this.#quorum;
    const request = membershipRequest(quorum, this.election.epoch, this.#hasUpdatedLeader);
    if (request === undefined || this.#leader === undefined) return NEVER;
    if (this.#membershipMs > nowMs) return this.#membershipMs;
    const { isSent, untilMs } = quorum.send(this.#leader, () => request, nowMs);
    if (isSent) this.membershipSettled(nowMs);
    return isSent ? this.#membershipMs : untilMs;
  }

  #pollFetch(nowMs: number): number {
    const quorum = this.#quorum;
    const acknowledges = quorum.isVoter || quorum.options.canBecomeVoter;
    // The leader counts everything before the fetch offset as durable here.
    if (acknowledges && quorum.durableEndOffset < quorum.log.endOffset) return NEVER;
    const leader = this.#leader;
    const { connections } = quorum;
    const ask = () => this.#fetchRequest();
    if (leader === undefined) return quorum.sendToBootstrapServer(ask, nowMs);
    const hasTimedOut = connections.hasTimedOut(leader, nowMs);
    if (hasTimedOut) connections.forget(leader);
    const backingOffUntilMs = connections.backingOffUntilMs(leader, nowMs);
    // Another node may know a new leader.
    if (hasTimedOut || backingOffUntilMs !== undefined) {
      const untilMs = quorum.sendToBootstrapServer(() => this.#plainFetch(), nowMs);
      return Math.min(untilMs, backingOffUntilMs ?? NEVER);
    }
    const waitingUntilMs = connections.waitingUntilMs(nowMs);
    if (waitingUntilMs !== undefined && !this.#isLeaderLost) return waitingUntilMs;
    return quorum.send(leader, ask, nowMs).untilMs;
  }

  #plainFetch(): ReturnType<typeof fetchRequest> {
    return fetchRequest(this.#quorum, this.election.epoch);
  }

  #fetchRequest(): ReturnType<typeof fetchRequest> | FetchSnapshotRequest {
    const quorum = this.#quorum;
    if (this.download === undefined) {
      const { epoch } = this.election;
      return this.#isLeaderLost
        ? fetchRequest(quorum, epoch, { waitMsMax: 0 })
        : this.#plainFetch();
    }
    return {
      type: 'fetch-snapshot',
      replica: quorum.self,
      currentLeaderEpoch: this.election.epoch,
      snapshotId: this.download.id,
      position: this.download.position,
      bytesMax: quorum.options.fetchSnapshotBytesMax ?? SNAPSHOT_BYTES_MAX,
    };
  }
}
