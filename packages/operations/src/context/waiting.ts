/** Repeats what fails because the cluster, the registry or Connect is not ready. */
import { ClientError, isBrokerError } from '@odradek/client/any-world';
import type { Context } from './context.ts';
import { OperationError } from './errors.ts';

export interface Deadline {
  /** By the monotonic clock. */
  readonly dueMs: number;
  /** What to do if it passes. */
  readonly advice: string;
}

const RETRY_MS = 500;

export function deadlineIn({ world }: Context, delayMs: number, advice: string): Deadline {
  return { dueMs: world.clock.monotonicMs() + delayMs, advice };
}

/** Reports each new reason as `waiting`. Rejects with `timed-out` after the deadline. */
export async function patiently<Result>(
  { world: { clock }, signal, onEvent }: Context,
  deadline: Deadline,
  attempt: () => Promise<Result>,
): Promise<Result> {
  for (let told = ''; ; await clock.sleep(RETRY_MS, signal)) {
    try {
      return await attempt();
    } catch (error) {
      if (!isTemporary(error) || signal.aborted) throw error;
      const reason = error.message;
      // An attempt that makes progress may postpone it.
      const { dueMs, advice } = deadline;
      if (clock.monotonicMs() >= dueMs)
        throw new OperationError('timed-out', reason, `${error.advice} ${advice}`.trim(), error);
      if (reason !== told) onEvent({ type: 'waiting', reason });
      told = reason;
    }
  }
}

/** Brokers that are still starting make a replication factor invalid. */
export function isTemporary(error: unknown): error is ClientError {
  return (
    isBrokerError(error, 'INVALID_REPLICATION_FACTOR') ||
    (error instanceof ClientError && error.isRetriable)
  );
}
