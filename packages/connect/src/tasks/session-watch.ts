/**
 * Notices that a consumer's session may have run out, because the process stood still or is cut off
 * from the brokers. Another task may then write newer records of its partitions, which those that this
 * one still holds would replace.
 */
import type { Consumer } from '@odradek/client';
import type { Clock } from '@odradek/world';

interface Session {
  readonly sessionTimeoutMs?: number | undefined;
  readonly heartbeatIntervalMs?: number | undefined;
}

/** What the sink is doing with records. */
export type Activity = 'idle' | 'about to write' | 'writing';

export const SESSION_LOST = 'the task has lost its session in the consumer group';

export class SessionWatch {
  readonly #clock: Clock;
  readonly #consumer: Consumer;
  readonly #freezeMsMax: number;
  readonly #ageMsMax: Readonly<Record<Activity, number>>;
  #seenMs: number;

  constructor(
    clock: Clock,
    consumer: Consumer,
    { sessionTimeoutMs = 45_000, heartbeatIntervalMs = 3000 }: Session,
  ) {
    const spareMs = sessionTimeoutMs - heartbeatIntervalMs;
    this.#clock = clock;
    this.#consumer = consumer;
    this.#freezeMsMax = Math.max(spareMs, sessionTimeoutMs / 2);
    this.#ageMsMax = {
      idle: Number.POSITIVE_INFINITY,
      // Leaves the last write some time to end within the session.
      'about to write': sessionTimeoutMs - Math.min(heartbeatIntervalMs, spareMs / 2),
      writing: sessionTimeoutMs,
    };
    this.#seenMs = clock.monotonicMs();
  }

  /** To be called several times a second. Returns why the task must not go on, as a clause. */
  check(activity: Activity): string | undefined {
    const gapMs = this.#clock.monotonicMs() - this.#seenMs;
    this.#seenMs += gapMs;
    if (gapMs > this.#freezeMsMax)
      return `the worker stood still for ${Math.round(gapMs / 1000)} s`;
    const ageMs = this.#consumer.sessionAgeMs;
    if (ageMs <= this.#ageMsMax[activity]) return undefined;
    return Number.isFinite(ageMs)
      ? `the group coordinator has not renewed the task's session for ${Math.round(ageMs / 1000)} s`
      : SESSION_LOST;
  }
}
