/** Replication: what leaders and followers of partitions decide. */
export { fetchVerdict, realignment, truncationFor } from './follower.ts';
export { type FollowerFetch } from './follower-state.ts';
export {
  type AcceptedChange,
  type FollowerBrokers,
  type InSyncProposal,
  type LeaderRules,
  type LedPartition,
  PartitionLeader,
} from './leader.ts';
export {
  type Comparison,
  type Discard,
  type Effect as ReconciliationEffect,
  type Event as ReconciliationEvent,
  NOTES as RECONCILIATION_NOTES,
  type Note as ReconciliationNote,
  type Result as TaskResult,
  type Task as ReconciliationTask,
} from './reconciliation/events.ts';
export {
  applyChange,
  confirmLog,
  type FetchTime,
  newReconciliation,
  type Reconciliation,
  type RefillCause,
} from './reconciliation/state.ts';
export { step as reconcile } from './reconciliation/step.ts';
export { endsBeforeBasis, type ReplicaView } from './reconciliation/view.ts';
