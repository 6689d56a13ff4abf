/**
 * How long a consumer waits for a missing topic or partition: without limit while it can read
 * others, else `callTimeoutMs`, so that a misspelled name leads to an error.
 */
import type { Cluster } from '../cluster/cluster.ts';
import { type ClientError, TimeoutError } from '../errors/errors.ts';
import type { Assignment } from './assignment.ts';

export class MissingTimeout {
  readonly #cluster: Cluster;
  readonly #assignment: Assignment;
  readonly #isTopicMissing: () => boolean;
  /** When the current wait began. */
  #sinceMs: number | undefined;

  constructor(cluster: Cluster, assignment: Assignment, isTopicMissing: () => boolean) {
    this.#cluster = cluster;
    this.#assignment = assignment;
    this.#isTopicMissing = isTopicMissing;
  }

  /** Must be called after every change, so that the next wait gets the whole time again. */
  update(): void {
    if (this.#sinceMs !== undefined && !this.#isWaiting()) this.#sinceMs = undefined;
  }

  /** Called while something is missing. Returns an error when time is up. */
  check(error: ClientError): ClientError | undefined {
    const { settings, world } = this.#cluster;
    const nowMs = world.clock.monotonicMs();
    this.#sinceMs = this.#isWaiting() ? (this.#sinceMs ?? nowMs) : undefined;
    const { callTimeoutMs } = settings;
    if (this.#sinceMs === undefined || nowMs - this.#sinceMs < callTimeoutMs) return undefined;
    this.#sinceMs = undefined;
    const message = `nothing to read after ${callTimeoutMs} ms: ${error.message}`;
    return new TimeoutError(message, error);
  }

  #isWaiting(): boolean {
    for (const { position } of this.#assignment) if (position >= 0) return false;
    return this.#assignment.lookups.size > 0 || this.#isTopicMissing();
  }
}
