/**
 * How long requests wait for a controller, and how long the controller takes to answer.
 *
 * Spec: Kafka's `kafka.server:type=ForwardingManager`.
 */
import type { Clock } from '@odradek/world';
import { Histogram } from '../../metrics/histogram.ts';
import type { MetricFamily } from '../../metrics/registry.ts';

const quantiles = { p99: 0.99, p999: 0.999 } as const;

export class ForwardingMetrics {
  readonly #clock: Clock;
  readonly #queueTime = new Histogram();
  readonly #remoteTime = new Histogram();
  #waiting = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A request begins to wait. */
  begin(): ForwardedTime {
    this.#waiting += 1;
    const beganMs = this.#clock.monotonicMs();
    let askedMs = beganMs;
    return {
      asked: () => {
        askedMs = this.#clock.monotonicMs();
      },
      ended: (isAnswered) => {
        this.#waiting -= 1;
        const nowMs = this.#clock.monotonicMs();
        this.#queueTime.record((isAnswered ? askedMs : nowMs) - beganMs, nowMs);
        if (isAnswered) this.#remoteTime.record(nowMs - askedMs, nowMs);
      },
    };
  }

  *families(): Generator<MetricFamily> {
    const prefix = 'kafka_server_forwardingmanager_';
    const times = [
      ['queuetimems', this.#queueTime, 'for a controller to become available'],
      ['remotetimems', this.#remoteTime, 'for the response of the controller'],
    ] as const;
    for (const [name, histogram, what] of times) {
      for (const [suffix, part] of Object.entries(quantiles)) {
        yield {
          name: `${prefix}${name}_${suffix}`,
          type: 'gauge',
          help: `Milliseconds that forwarded requests waited ${what}: ${suffix}.`,
          samples: () => [{ value: histogram.quantile(part, this.#clock.monotonicMs()) }],
        };
      }
    }
    yield {
      name: `${prefix}queuelength`,
      type: 'gauge',
      help: 'Requests that were forwarded to the controller and have not been answered yet.',
      samples: () => [{ value: this.#waiting }],
    };
  }
}

/** Measures one request. */
interface ForwardedTime {
  /** The request is sent to a controller, perhaps not for the first time. */
  asked(): void;
  ended(isAnswered: boolean): void;
}
