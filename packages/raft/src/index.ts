/** Consensus as Kafka speaks it: events in, effects out. */
export type * from './effects.ts';
export {
  type ElectionState,
  formatElectionState,
  NO_NODE,
  noElection,
  parseElectionState,
} from './election-state.ts';
export type { ErrorName } from './errors.ts';
export type * from './events.ts';
export {
  BOOTSTRAP_SNAPSHOT,
  comparePositions,
  type LogPosition,
  type LogView,
} from './log-position.ts';
export type * from './messages.ts';
export { type QuorumDescription, RaftNode } from './node/node.ts';
export { type Address, defaultTimes, type RaftOptions, type RaftTimes } from './options.ts';
export type { ReplicaProgress } from './progress.ts';
export type { RoleName } from './roles/role.ts';
export { BEFORE_LOG } from './voter-history.ts';
export {
  endpointFor,
  endpointNamed,
  type KraftVersionRange,
  NO_DIRECTORY,
  type ReplicaKey,
  type Voter,
  type VoterEndpoint,
  VoterSet,
} from './voters.ts';
