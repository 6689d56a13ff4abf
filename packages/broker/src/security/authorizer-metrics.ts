/**
 * Metrics of the authorizer: the rates of decisions and the number of entries. A decision only
 * increments a counter, from which the rates are computed periodically.
 *
 * Spec: Kafka's `kafka.server:type=plugins,config=authorizer.class.name` (KIP-877): rates over two
 * windows of half a minute.
 */
import { WindowedRate } from '@odradek/machines/quotas';
import type { Clock, Timer } from '@odradek/world';
import type { MetricFamily } from '../metrics/registry.ts';

/** The counters of an `Authorizer`. */
interface CountedDecisions {
  readonly allowedCount: number;
  readonly deniedCount: number;
  /** The number of entries. */
  readonly size: number;
}

const windows = { count: 2, sizeMs: 30_000 } as const;
const TAKE_MS = 5000;
const PER_MINUTE = 60;
const labels = { config: 'authorizer.class.name', class: 'StandardAuthorizer', role: 'broker' };
const PREFIX = 'kafka_server_plugins_';

export class AuthorizerMetrics {
  readonly #clock: Clock;
  readonly #decisions: CountedDecisions;
  readonly #allowed = new WindowedRate(windows);
  readonly #denied = new WindowedRate(windows);
  #taken = { allowed: 0, denied: 0 };
  #timer: Timer | undefined;

  constructor(clock: Clock, decisions: CountedDecisions) {
    this.#clock = clock;
    this.#decisions = decisions;
  }

  start(): void {
    this.#timer = this.#clock.after(TAKE_MS, () => {
      this.#take();
      this.start();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  *families(): Generator<MetricFamily> {
    const rates = [
      ['allowed', 'allowed', () => this.#perMinute(this.#allowed)],
      ['denied', 'refused', () => this.#perMinute(this.#denied)],
      ['request', 'asked for', () => this.#perMinute(this.#allowed, this.#denied)],
    ] as const;
    for (const [kind, words, value] of rates) {
      yield {
        name: `${PREFIX}authorization_${kind}_rate_per_minute`,
        type: 'gauge',
        help: `The number of permissions that were ${words} per minute.`,
        samples: () => [{ value: value(), labels }],
      };
    }
    yield {
      name: `${PREFIX}acls_total_count`,
      type: 'gauge',
      help: 'Access control entries.',
      samples: () => [{ value: this.#decisions.size, labels }],
    };
  }

  #perMinute(...rates: readonly WindowedRate[]): number {
    this.#take();
    const nowMs = this.#clock.monotonicMs();
    let sum = 0;
    for (const rate of rates) sum += rate.rate(nowMs);
    return sum * PER_MINUTE;
  }

  #take(): void {
    const { allowedCount: allowed, deniedCount: denied } = this.#decisions;
    const nowMs = this.#clock.monotonicMs();
    if (allowed > this.#taken.allowed) this.#allowed.record(allowed - this.#taken.allowed, nowMs);
    if (denied > this.#taken.denied) this.#denied.record(denied - this.#taken.denied, nowMs);
    this.#taken = { allowed, denied };
  }
}
