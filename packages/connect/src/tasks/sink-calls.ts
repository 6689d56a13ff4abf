/** Calls a sink only while no other task can have taken over, and repeats a call that may succeed later. */
import type { SinkConfig } from '../config/connector-settings.ts';
import { RetriableError } from '../data/errors.ts';
import { FIRST_RETRY_MS } from './pipeline.ts';
import { lateWrite, retrying } from './problem-kinds.ts';
import type { Activity, SessionWatch } from './session-watch.ts';
import { leaseFault } from './site-lease.ts';
import type { TaskParts } from './task.ts';

interface CallParts extends TaskParts {
  readonly config: SinkConfig;
  readonly session: SessionWatch;
  /** Ends the task. */
  readonly ended: AbortController;
  /** Aborts the sink's own signal. */
  readonly closing: AbortController;
}

export class SinkCalls {
  /** Whether the sink has records to write or to flush. Without any, it can wait for a new session. */
  holdsRecords = false;
  readonly #parts: CallParts;
  #activity: Activity = 'idle';

  constructor(parts: CallParts) {
    this.#parts = parts;
  }

  async retrying<Result>(call: () => Result | Promise<Result>): Promise<Result> {
    const { context, config, counters, problems } = this.#parts;
    for (let failureCount = 0; ; failureCount++) {
      try {
        const result = await this.#call(call);
        problems.set(retrying('sink'), undefined);
        return result;
      } catch (error) {
        if (!(error instanceof RetriableError)) throw error;
        const pauseMs = this.#parts.setup.time.backoffMs(
          failureCount,
          FIRST_RETRY_MS,
          config['errors.retry.delay.max.ms'],
        );
        context.log.warn('the sink will be retried', { error: error.message, pauseMs });
        problems.set(retrying('sink'), `the sink is being retried: ${error.message}`);
        counters.retries++;
        if (
          !(await this.#parts.setup.time.pause(pauseMs, context.signal)) ||
          this.#parts.ended.signal.aborted
        )
          throw error;
      }
    }
  }

  /** Returns whether the task may go on. */
  checkSession(): boolean {
    const { session, tenure } = this.#parts;
    const cause = session.check(this.#activity) ?? leaseFault(tenure, this.#activity);
    if (cause !== undefined) this.dropRecords(cause);
    return cause === undefined;
  }

  /** Ends the task, which then restarts from the committed offsets. */
  dropRecords(cause: string): void {
    const { context, closing } = this.#parts;
    if (closing.signal.aborted && this.#parts.ended.signal.aborted) return;
    const message = `${cause}, so another task may have taken over`;
    if (this.#activity === 'writing')
      context.setProblem(
        lateWrite(),
        `${message}. A write was under way, and may have replaced newer data`,
      );
    this.#parts.ended.abort(new Error(message));
    closing.abort();
  }

  async #call<Result>(call: () => Result | Promise<Result>): Promise<Result> {
    try {
      if (this.holdsRecords) this.#activity = 'about to write';
      if (!this.checkSession()) this.#parts.ended.signal.throwIfAborted();
      if (this.holdsRecords) this.#activity = 'writing';
      return await this.#parts.problems.during('a write of the sink', call);
    } finally {
      this.checkSession();
      this.#activity = 'idle';
    }
  }
}
