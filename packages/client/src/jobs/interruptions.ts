/**
 * What to do with a job that was delivered before. A job that kills its worker takes all jobs with it
 * that the worker held, and the broker counts a delivery for each. These steps find the one to blame.
 */

/**
 * `run`: like any job. `single`: one such job at a time, after committing all before it. `copy`: write
 * it to the queue again, which resets its count. `fail`: give it up.
 */
type Treatment = 'run' | 'single' | 'copy' | 'fail';

/** One interruption is ordinary: a worker was killed, or gave the job back. */
const SINGLE_FROM = 3;
/** Of the jobs that ran one at a time, those before the one to blame are gone, so it is the first. */
const FIRST_ONLY_FROM = 4;
const FAIL_FROM = 6;

/** `singleCount` is the number of jobs that the worker already holds to run one at a time. */
export function treatmentOf(deliveryCount: number, singleCount: number): Treatment {
  if (deliveryCount < SINGLE_FROM) return 'run';
  if (deliveryCount < FIRST_ONLY_FROM) return 'single';
  if (deliveryCount >= FAIL_FROM) return 'fail';
  return singleCount === 0 ? 'single' : 'copy';
}

/** Releasing keeps a job's place in the queue, but counts as a delivery. */
export function mayRelease(deliveryCount: number): boolean {
  return deliveryCount + 1 < SINGLE_FROM;
}
