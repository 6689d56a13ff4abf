/**
 * What a leader does about its followers: it keeps track of what they have fetched, proposes
 * changes of the in-sync set, and answers requests that wait until all replicas have deleted
 * records. A partition without other replicas does not need it.
 *
 * The rules are in `machines/replication/leader.ts`.
 * Spec: KIP-497, KIP-107 (low watermark).
 */
import type {
  AcceptedChange,
  FollowerFetch,
  InSyncProposal,
  LedPartition,
  PartitionLeader,
} from '@odradek/machines/replication';
import { errorCode } from '@odradek/wire/errors';
import type { Clock } from '@odradek/world';
import { OffsetWaiters } from '../hosting/offset-waiters.ts';

/** The answer to a proposal: what the partition is now, or an error code. */
export type ProposalAnswer = AcceptedChange | number;

interface LeadershipParts {
  readonly clock: Clock;
  readonly leader: PartitionLeader;
  /** Sends a proposal to the controller. `answered` is called later, once. */
  readonly propose: (
    proposal: InSyncProposal,
    isAwaited: () => boolean,
    answered: (answer: ProposalAnswer) => void,
  ) => void;
}

export class Leadership {
  readonly leader: PartitionLeader;
  readonly #parts: LeadershipParts;
  #deletions: OffsetWaiters | undefined;
  /** The largest offset that a request waits for. */
  #lastDeletion = -1;
  /** The in-sync set has changed: the high watermark may move. Set by the replica. */
  onChanged: (() => void) | undefined;

  constructor(parts: LeadershipParts) {
    this.leader = parts.leader;
    this.#parts = parts;
  }

  get highWatermark(): number {
    return this.leader.highWatermark;
  }

  update(partition: LedPartition, endOffset: number): boolean {
    const nowMs = this.#parts.clock.monotonicMs();
    return this.leader.update(partition, { endOffset, nowMs });
  }

  /** True when the high watermark has moved. */
  advance(endOffset: number): boolean {
    return this.leader.advance(endOffset, this.#parts.clock.monotonicMs());
  }

  /** A follower fetches, which says what it has. Answers an error code when it may not. */
  fetched(id: number, fetch: FollowerFetch): number {
    const code = this.leader.fetched(id, fetch);
    if (code === errorCode.NONE) this.#propose(this.leader.proposeExpansion(id));
    return code;
  }

  /** Proposes to remove the followers that lag from the in-sync set. */
  shrink(endOffset: number): void {
    this.#propose(this.leader.proposeShrink(endOffset, this.#parts.clock.monotonicMs()));
  }

  /** Calls `task` with 0 when all replicas have deleted what lies below `offset`. */
  whenDeleted(offset: number, logStartOffset: number, task: (errorCode: number) => void): void {
    if (this.leader.lowWatermark(logStartOffset) >= offset) {
      task(errorCode.NONE);
      return;
    }
    this.#deletions ??= new OffsetWaiters();
    // The queue needs rising offsets: a request for a smaller one waits for the larger.
    this.#lastDeletion = Math.max(this.#lastDeletion, offset);
    this.#deletions.add(this.#lastDeletion, task);
  }

  /** Answers the requests whose deletion has reached all replicas. */
  checkDeletions(logStartOffset: number): void {
    if (this.#deletions === undefined) return;
    this.#deletions.reached(this.leader.lowWatermark(logStartOffset));
    if (this.#deletions.count === 0) this.#deletions = undefined;
  }

  /** This node does not lead these followers any more. */
  end(code: number): void {
    const deletions = this.#deletions;
    this.#deletions = undefined;
    this.onChanged = undefined;
    deletions?.fail(code);
  }

  #propose(proposal: InSyncProposal | undefined): void {
    if (proposal === undefined) return;
    const { leader } = this;
    this.#parts.propose(
      proposal,
      () => leader.awaits(proposal),
      (answer) => {
        if (typeof answer !== 'number') {
          if (leader.accepted(proposal, answer)) this.onChanged?.();
        } else if (leader.refused(proposal, answer)) {
          this.#propose(proposal);
        }
      },
    );
  }
}
