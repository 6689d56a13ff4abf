/**
 * A role decides what a node sends, whether it votes, and which role follows. Each has a file of
 * its own; `transitions.ts` creates them.
 */
import type { ElectionState } from '../election-state.ts';
import type { ReplicaKey, VoterEndpoint } from '../voters.ts';

export type RoleName =
  'unattached' | 'follower' | 'prospective' | 'candidate' | 'leader' | 'resigned';

export interface Role {
  readonly name: RoleName;
  /** The state to persist. */
  readonly election: ElectionState;
  /** Empty while no leader is known, or its endpoints are not. */
  readonly leaderEndpoints: readonly VoterEndpoint[];
  grantsVote(candidate: ReplicaKey, ask: VoteQuestion): boolean;
  /** Sends what is due. Answers the next role, or when to call again. */
  poll(nowMs: number): Transition | number;
  /**
   * The process was paused: messages that came meanwhile are still unread, so deadlines are
   * extended.
   */
  excusePause(nowMs: number): void;
}

export interface VoteQuestion {
  /** Whether the candidate has all records that this node has. */
  readonly isUpToDate: boolean;
  readonly isPreVote: boolean;
}

export type Transition =
  | { readonly to: 'unattached'; readonly epoch: number; readonly leaderId: number }
  | {
      readonly to: 'follower';
      readonly epoch: number;
      readonly leaderId: number;
      readonly endpoints: readonly VoterEndpoint[];
    }
  | { readonly to: 'prospective' }
  | { readonly to: 'candidate' }
  | { readonly to: 'leader' }
  /** `makesWay`: another voter should lead next, although this one has the longest log. */
  | { readonly to: 'resigned'; readonly makesWay?: boolean };

/** Nothing to do before the next event. */
export const NEVER: number = Number.POSITIVE_INFINITY;
