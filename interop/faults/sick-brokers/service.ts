/** Tells from the times of records since when a client is served at about its usual latency. */

/** The times of one record, in milliseconds since 1970. */
export interface Journey {
  readonly partition: number;
  readonly dueMs: number;
  acknowledgedMs?: number;
  readMs?: number;
  readAgainMs?: number;
  failure?: string;
}

/** Between the records of a partition. */
export const EVERY_MS = 200;
/** Below the delays of all sicknesses, and above a pause for garbage collection. */
const SLACK_MS = 100;
/** A few late records are chance. A partition is disturbed if so many of a window are late. */
const LATE_COUNT_MIN = 4;
const WINDOW_COUNT = 10;

/** Until it was both acknowledged and read; infinite before that. */
export function latencyOf({ dueMs, acknowledgedMs, readMs }: Journey): number {
  return Math.max(acknowledgedMs ?? Infinity, readMs ?? Infinity) - dueMs;
}

export function medianLatency(journeys: readonly Journey[]): number {
  return journeys.map(latencyOf).sort((a, b) => a - b)[journeys.length >> 1] ?? Infinity;
}

/**
 * The end of the last disturbance of any partition: when the first record after it was due. It is
 * `sinceMs` if there was none, and about `nowMs` while one lasts.
 */
export function servedSinceMs(
  partitions: readonly (readonly Journey[])[],
  times: { readonly usualMs: number; readonly sinceMs: number; readonly nowMs: number },
): number {
  const { usualMs, sinceMs, nowMs } = times;
  const limitMs = 2 * usualMs + SLACK_MS;
  const isLate = (journey: Journey): boolean =>
    Math.min(latencyOf(journey), nowMs - journey.dueMs) > limitMs;
  const ends = partitions.map((all) => {
    const journeys = all.filter(({ dueMs }) => dueMs >= sinceMs);
    const isBlocked = nowMs - (journeys.at(-1)?.dueMs ?? sinceMs) > WINDOW_COUNT * EVERY_MS;
    if (isBlocked) return nowMs;
    const last = journeys.findLast((journey, index) => {
      const window = journeys.slice(Math.max(0, index + 1 - WINDOW_COUNT), index + 1);
      return isLate(journey) && window.filter(isLate).length >= LATE_COUNT_MIN;
    });
    return last === undefined ? sinceMs : last.dueMs + EVERY_MS;
  });
  return Math.max(...ends);
}
