/** Waits for a state that nothing announces. */
import { setTimeout as delay } from 'node:timers/promises';

/** Repeats `check` until it does not throw. After the time, its error is thrown. */
export async function eventually<Result>(
  check: () => Result | Promise<Result>,
  { timeoutMs = 90_000, pauseMs = 100 } = {},
): Promise<Result> {
  for (const dueMs = Date.now() + timeoutMs; ; await delay(pauseMs)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > dueMs) throw error;
    }
  }
}
