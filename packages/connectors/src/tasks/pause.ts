import { setTimeout } from 'node:timers/promises';

/** Returns early when the task stops, and says whether it goes on. */
export async function pause(ms: number, signal: AbortSignal): Promise<boolean> {
  return setTimeout(Math.min(ms, 2 ** 31 - 1), true, { signal }).catch(() => false);
}
