/** Keeps a task from writing when the same task may run at the other site of a pair. */
import type { Tenure } from '@odradek/client/compacted-topic';
import type { Activity } from './session-watch.ts';

/** A write begins only if it has this long to end. */
const WRITE_MS = 3000;

/** Why the task must not go on, as a clause. */
export function leaseFault(tenure: Tenure, activity: Activity): string | undefined {
  if (activity === 'idle' || tenure.writableMs() > (activity === 'writing' ? 0 : WRITE_MS))
    return undefined;
  return 'the lease of this site has ended';
}

export function demandLease(tenure: Tenure): void {
  const fault = leaseFault(tenure, 'about to write');
  if (fault !== undefined) throw new Error(`${fault}, so the other site may have taken over`);
}
