/** `@odradek/monitoring`: a diagnosis of a cluster, and files for Prometheus and Grafana. */

export {
  type ConnectionFlags,
  connectedFinding,
  connectedText,
  flagsText,
} from './doctor/advice.ts';
export { textOf as affectedText } from './doctor/check.ts';
export { unusableDisks } from './doctor/cluster-checks.ts';
export { type DiagnoseOptions, type Diagnosis, diagnose, examine } from './doctor/diagnose.ts';
export { type Finding } from './doctor/findings.ts';
export { groupsAhead } from './doctor/group-checks.ts';
export { GroupWatch } from './doctor/group-watch.ts';
export {
  absentVoters,
  awaitedVoters,
  minInSyncOf,
  quorumIfLed,
  stoppedBrokersOf,
} from './doctor/health.ts';
export { describeBrokers, describePatient, outcomeOf } from './doctor/patient.ts';
export { RESTORE_GROUP } from './doctor/restore-check.ts';
export { monitoringFiles } from './files.ts';
export { describeInternalTopics } from './internal-topics.ts';
export { runbooks } from './runbooks.ts';
