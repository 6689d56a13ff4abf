/** What is wrong with tiered storage now, for the log, the metrics and the doctor. */
import type { World } from '@odradek/world';
import { kindOf, type TierProblem, type TierProblemKind } from '../report/tier-problems.ts';

/** An outage hits every partition, again and again. */
const LOG_EVERY_MS = 60_000;
const messages: Readonly<Record<TierProblemKind, string>> = {
  failing: 'tiered storage fails, and is retried; local segments are kept meanwhile',
  unreadable: 'records are missing or damaged in remote storage',
  unshared: 'brokers do not share one remote store',
};

export class Problems {
  readonly #world: World;
  readonly #current = new Map<object, TierProblem>();
  readonly #loggedMs = new Map<string, number>();
  #isStopped = false;

  constructor(world: World) {
    this.#world = world;
  }

  get all(): TierProblem[] {
    return [...this.#current.values()];
  }

  /** Replaces the earlier problem of `owner`. */
  set(
    owner: object,
    code: TierProblem['code'],
    reason: string,
    records?: TierProblem['records'],
  ): void {
    if (this.#isStopped) return;
    const problem = { code, reason, records };
    const kind = kindOf(problem);
    this.#current.set(owner, problem);
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs - (this.#loggedMs.get(kind) ?? -Infinity) < LOG_EVERY_MS) return;
    this.#loggedMs.set(kind, nowMs);
    this.#world.report.error(messages[kind], { reason, code, advice: 'run odradek doctor' });
  }

  clear(owner: object): void {
    if (!this.#current.delete(owner) || this.#current.size > 0 || this.#isStopped) return;
    this.#loggedMs.clear();
    this.#world.report.info('tiered storage works again');
  }

  /** Requests that a stop breaks off are no failures. */
  stop(): void {
    this.#isStopped = true;
  }
}
