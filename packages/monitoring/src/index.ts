/** `@odradek/monitoring`: a diagnosis of a cluster, and files for Prometheus and Grafana. */

export { describeInternalTopics, minInSyncOf } from '@odradek/operations/topics';
export { RESTORE_GROUP } from '@odradek/wire/backup-mark';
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
  quorumIfLed,
  stoppedBrokersOf,
} from './doctor/health.ts';
export { describeBrokers, describePatient, outcomeOf } from './doctor/patient.ts';
export { monitoringFiles } from './files.ts';
export { runbooks } from './runbooks.ts';
