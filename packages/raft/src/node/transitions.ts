/**
 * Creates the next role: decides what it keeps of the election, and which deadlines continue.
 *
 * Spec: KIP-595, KIP-996.
 */
import { type ElectionState, NO_NODE } from '../election-state.ts';
import type { Quorum } from '../quorum.ts';
import { Candidate } from '../roles/candidate.ts';
import { Follower } from '../roles/follower.ts';
import { Leader } from '../roles/leader.ts';
import { Prospective } from '../roles/prospective.ts';
import { Resigned } from '../roles/resigned.ts';
import { NEVER, type Transition } from '../roles/role.ts';
import { Unattached } from '../roles/unattached.ts';
import { isReplica, type ReplicaKey } from '../voters.ts';
import type { AnyRole } from './member.ts';

/** The role of a node that starts. */
export function firstRole(quorum: Quorum, stored: ElectionState, nowMs: number): AnyRole {
  const { epoch: lastEpoch } = quorum.logEnd;
  const { epoch, leaderId, vote } = stored;
  if (epoch < lastEpoch) {
    // If the file was lost or is old, the log still has the last epoch.
    const election = { epoch: lastEpoch, leaderId: NO_NODE, vote: undefined };
    return new Unattached(quorum, election, firstElectionMs(quorum, nowMs));
  }
  if (leaderId === quorum.self.id) {
    const electionMs = firstElectionMs(quorum, nowMs);
    // A voter that was removed meanwhile must find the new leader.
    const untilMs = electionMs === NEVER ? nowMs + quorum.randomElectionTimeoutMs() : electionMs;
    return new Resigned(quorum, epoch, [], untilMs);
  }
  const stood = vote !== undefined && isReplica(vote, quorum.self) && leaderId === NO_NODE;
  // If the log has records of the epoch, its election is over.
  if (stood && lastEpoch < epoch) {
    return new Candidate(quorum, epoch, nowMs + quorum.randomElectionTimeoutMs());
  }
  const leader = leaderId === NO_NODE ? undefined : quorum.voters.withId(leaderId);
  if (leader === undefined || leader.endpoints.length === 0) {
    return new Unattached(quorum, stored, firstElectionMs(quorum, nowMs));
  }
  const leaderEndpoints = leader.endpoints;
  const options = { election: stored, leaderEndpoints, takeovers: 0, isRemembered: true };
  return new Follower(quorum, options, nowMs);
}

/**
 * When the whole cluster starts, there may be no leader to wait for. If there is one, the pre-vote
 * fails, and the others are not disturbed.
 */
function firstElectionMs(quorum: Quorum, nowMs: number): number {
  if (!quorum.isEligible) return NEVER;
  const { takeoverStepMs } = quorum.times;
  if (takeoverStepMs === 0) return nowMs + quorum.randomElectionTimeoutMs();
  return nowMs + Math.ceil(takeoverStepMs / 2) + quorum.turnDelayMs(NO_NODE);
}

export function nextRole(
  quorum: Quorum,
  from: AnyRole,
  transition: Transition,
  nowMs: number,
): AnyRole {
  const { epoch } = from.election;
  switch (transition.to) {
    case 'unattached': {
      const vote = transition.epoch === epoch ? from.election.vote : undefined;
      const election = { epoch: transition.epoch, leaderId: transition.leaderId, vote };
      return new Unattached(quorum, election, electionDeadlineMs(quorum, from, nowMs));
    }
    case 'follower': {
      const vote = transition.epoch === epoch ? from.election.vote : undefined;
      const election = { epoch: transition.epoch, leaderId: transition.leaderId, vote };
      const isSameLeader =
        transition.epoch === epoch && transition.leaderId === from.election.leaderId;
      const takeovers = isSameLeader ? takeoversOf(from) : 0;
      const options = { election, leaderEndpoints: transition.endpoints, takeovers };
      return new Follower(quorum, options, nowMs);
    }
    case 'prospective': {
      const { election, leaderEndpoints } = from;
      const electionMs = nowMs + quorum.randomElectionTimeoutMs();
      const takeovers = takeoversOf(from);
      return new Prospective(quorum, { election, leaderEndpoints, takeovers }, electionMs);
    }
    case 'candidate':
      return new Candidate(quorum, epoch + 1, nowMs + quorum.randomElectionTimeoutMs());
    case 'leader':
      return new Leader(quorum, epoch, nowMs);
    case 'resigned': {
      const successors = from.name === 'leader' ? from.progress.successors : [];
      // Over a bad network, the others may only notice by their timeouts that it has resigned.
      const othersMs = transition.makesWay === true ? 2 * quorum.times.fetchTimeoutMs : 0;
      const electionMs = nowMs + othersMs + quorum.randomElectionTimeoutMs();
      return new Resigned(quorum, epoch, successors, electionMs);
    }
  }
}

/** The role after a vote for `candidate`, whose election it waits for. */
export function votedRole(
  quorum: Quorum,
  from: Unattached | Prospective,
  candidate: ReplicaKey,
  nowMs: number,
): AnyRole {
  const election = { ...from.election, vote: candidate };
  const electionMs = nowMs + quorum.randomElectionTimeoutMs();
  if (from.name === 'unattached') return new Unattached(quorum, election, electionMs);
  const { leaderEndpoints, takeovers } = from;
  return new Prospective(quorum, { election, leaderEndpoints, takeovers }, electionMs);
}

/** A new epoch does not extend the wait for an election. */
function electionDeadlineMs(quorum: Quorum, from: AnyRole, nowMs: number): number {
  if (!quorum.isEligible) return NEVER;
  const goesOn =
    from.name === 'candidate' ||
    from.name === 'resigned' ||
    (from.name === 'unattached' && from.electionMs !== NEVER) ||
    (from.name === 'prospective' && !from.isLost);
  return goesOn ? from.electionMs : nowMs + quorum.randomElectionTimeoutMs();
}

function takeoversOf(from: AnyRole): number {
  return from.name === 'follower' || from.name === 'prospective' ? from.takeovers : 0;
}
