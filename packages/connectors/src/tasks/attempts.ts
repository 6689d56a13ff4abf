/** `max.retries` and `retry.backoff.ms`, as the sinks for databases have them. */
import { type ConfigOf, type ConnectorContext, RetriableError, setting } from '@odradek/connect';
import { pause } from '@odradek/world/node';
import { requestRepeated } from './problems.ts';

export const attemptSettings = {
  'max.retries': setting.int('How many times a failed write is retried before the task fails.', 10),
  'retry.backoff.ms': setting.int('The delay before each retry.', 3000),
};

/** Repeats the work while it throws `RetriableError`. */
export async function withAttempts(
  { config, signal, setProblem }: ConnectorContext<ConfigOf<typeof attemptSettings>>,
  work: () => Promise<void>,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await work();
      return setProblem(requestRepeated(), undefined);
    } catch (cause) {
      if (!(cause instanceof RetriableError)) throw cause;
      if (attempt > config['max.retries'])
        throw new Error(`${cause.message} (attempt ${attempt})`, { cause });
      setProblem(requestRepeated(), `a write has failed: ${cause.message}`);
      if (!(await pause(config['retry.backoff.ms'], signal))) throw cause;
    }
  }
}
