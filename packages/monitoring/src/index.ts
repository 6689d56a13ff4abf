/** `@odradek/monitoring`: a diagnosis of a cluster, and files for Prometheus and Grafana. */

export { unusableDisks } from './doctor/cluster-checks.ts';
export { checkDamage } from './doctor/damage-check.ts';
export {
  type DiagnoseOptions,
  type Diagnosis,
  describePatient,
  diagnose,
  type Finding,
} from './doctor/diagnose.ts';
export { groupsAhead } from './doctor/group-checks.ts';
export {
  absentVoters,
  awaitedVoters,
  minInSyncOf,
  quorumIfLed,
  shortInternalTopics,
  stoppedBrokersOf,
} from './doctor/health.ts';
export { monitoringFiles } from './files.ts';
export { describeInternalTopics } from './internal-topics.ts';
export { runbooks } from './runbooks.ts';
