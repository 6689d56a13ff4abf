/**
 * The time of the partitions that get no records. They follow the busy ones, so that they hold nothing back. If all
 * are quiet, time goes on from the latest record as fast as the wall clock, so that the last window closes, and a
 * load of old records that pauses does not make its own rest late.
 */

export interface PartitionActivity {
  readonly isCaughtUp: boolean;
  /** As in `PartitionClock`. All three are -Infinity without any record. */
  readonly timeMs: number;
  readonly lastTimeMs: number;
  /** When its last record was processed, by the wall clock. */
  readonly arrivalMs: number;
}

const QUIET_MS = 2000;
/** A step of time is at most this part of the time without records, and at most so long. */
const STEP_SHARE = 1 / 64;
const STEP_MS_MAX = 8192;

export function isQuiet({ isCaughtUp, arrivalMs }: PartitionActivity, nowMs: number): boolean {
  return isCaughtUp && nowMs - arrivalMs >= QUIET_MS;
}

/** `followsWallClock` is only needed by a plan that waits for time. */
export function quietTimeOf(
  partitions: readonly PartitionActivity[],
  { nowMs, followsWallClock }: { readonly nowMs: number; readonly followsWallClock: boolean },
): number {
  const busy = partitions.filter((each) => !isQuiet(each, nowMs));
  // A record for a quiet partition may be on its way.
  if (busy.length > 0) return Math.min(...busy.map(({ timeMs }) => timeMs)) - QUIET_MS;
  const latestMs = Math.max(...partitions.map(({ lastTimeMs }) => lastTimeMs));
  if (latestMs === -Infinity) return latestMs;
  const quietMs = nowMs - Math.max(...partitions.map(({ arrivalMs }) => arrivalMs));
  // Each step is written to all partitions, so the steps grow. They double, so that time never goes back.
  const stepMs = Math.min(2 ** Math.floor(Math.log2(quietMs * STEP_SHARE)), STEP_MS_MAX);
  const passedMs = followsWallClock ? quietMs - (quietMs % stepMs) : 0;
  return Math.min(latestMs + passedMs, nowMs) - QUIET_MS;
}
