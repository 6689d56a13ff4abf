/**
 * `@odradek/client/jobs`: background jobs with retries, delays and schedules. See decision 0074.
 *
 * ```ts
 * import { Client } from '@odradek/client';
 * import { Queue } from '@odradek/client/jobs';
 *
 * const emails = new Queue<{ to: string }>(new Client({ bootstrapServers: 'localhost:9092' }), 'emails');
 * await emails.add({ to: 'ann@example.com' });
 * await emails.work((job) => console.log(job.data.to));
 * ```
 */
export type { QueueCounts } from './counts.ts';
export { JobAbortedError, PermanentError } from './errors.ts';
export type { FailedJob, FailureReason } from './failed-job.ts';
export type { FailedJobs, FailedSelection } from './failed-jobs.ts';
export type { Job, JobHandler } from './job.ts';
export { listQueues, type QueueNames } from './names.ts';
export type {
  AddOptions,
  JobFailure,
  JobOptions,
  NewJob,
  QueueOptions,
  ScheduleOptions,
  SendOptions,
  StopOptions,
  WorkOptions,
} from './options.ts';
export { Queue } from './queue.ts';
export type { Worker } from './worker.ts';
