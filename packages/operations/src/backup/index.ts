/** `@odradek/operations/backup`: copies a running cluster to an object store, and restores it. */
export { Archive, damagedBackup } from './archive.ts';
export { backupJob, type Job as BackupJob, type JobOptions, unlessDamaged } from './job.ts';
export {
  chunksOf,
  type Manifest,
  omissionsOf,
  type Part as BackupPart,
  parts as backupParts,
  sizeOf,
} from './manifest.ts';
export { checkRestore } from './restoring/checks.ts';
export type { Choice as RestoreChoice } from './restoring/choice.ts';
export { type Plan as RestorePlan, planRestore } from './restoring/plan.ts';
export { runRestore } from './restoring/restore-run.ts';
export type { CheckedPlan as CheckedRestorePlan } from './restoring/topics.ts';
export { type BackupOptions, takeBackup } from './taking/backup-run.ts';
export { pruneBackups } from './taking/prune.ts';
export { type BackupVerification, verifyBackup } from './verify-backup.ts';
