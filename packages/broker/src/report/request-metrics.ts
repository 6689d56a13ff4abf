/**
 * Metrics of requests: their number, duration and errors, as plain numbers for each API. Each request
 * reads the clock twice; every sixteenth reads it once more to separate the time of its handler from the
 * time that it waited.
 *
 * Spec: Kafka's `kafka.network:type=RequestMetrics`.
 */
import { apiOf } from '@odradek/wire';
import { errorName } from '@odradek/wire/errors';
import { Histogram } from '../metrics/histogram.ts';
import type { Labels, MetricFamily, Sample } from '../metrics/registry.ts';
import { AnsweredErrors } from './answered-errors.ts';

const FETCH_KEY = 1;
const SAMPLED_ONE_OF = 16;
const quantiles = [0.5, 0.75, 0.95, 0.98, 0.99, 0.999] as const;

export const SLOW_MS = 100;
const SLOW_KEPT = 20;
/** These wait on purpose. */
const longPolls = /^(FetchConsumer|FetchFollower|ShareFetch|JoinGroup)$/;

interface SlowRequest {
  readonly time: string;
  readonly ms: number;
  readonly clientId: string | null;
  readonly clientAddress: string;
}

export class ApiMetrics {
  /** The latest ones. */
  readonly slow: SlowRequest[] = [];
  readonly name: string;
  readonly total: Histogram = new Histogram();
  readonly throttle: Histogram = new Histogram();
  readonly #local: Histogram = new Histogram();
  readonly #remote: Histogram = new Histogram();
  /** The number of requests by version. */
  readonly byVersion: number[] = [];
  requestBytes = 0;
  responseBytes = 0;
  readonly errors: AnsweredErrors;
  #begun = 0;

  constructor(name: string, apiKey: number) {
    this.name = name;
    this.errors = new AnsweredErrors(apiOf(apiKey)?.response.fields ?? {});
  }

  /** Returns whether to measure the handler's time for this request. */
  began(version: number, bytes: number): boolean {
    this.byVersion[version] = (this.byVersion[version] ?? 0) + 1;
    this.requestBytes += bytes;
    return this.#begun++ % SAMPLED_ONE_OF === 0;
  }

  ended(beganMs: number, nowMs: number, handledMs: number | undefined): void {
    this.total.record(nowMs - beganMs, nowMs);
    if (handledMs === undefined) return;
    this.#local.record(handledMs - beganMs, nowMs);
    this.#remote.record(nowMs - handledMs, nowMs);
  }

  noteSlow(
    { clientId, clientAddress }: Omit<SlowRequest, 'time' | 'ms'>,
    ms: number,
    nowMs: number,
  ): void {
    if (longPolls.test(this.name)) return;
    const time = new Date(nowMs).toISOString();
    if (this.slow.push({ time, ms, clientId, clientAddress }) > SLOW_KEPT) this.slow.shift();
  }

  /** Counts the errors and bytes of a response. */
  answered(response: object, chunks: readonly { readonly length: number }[]): void {
    for (const chunk of chunks) this.responseBytes += chunk.length;
    this.errors.count(response);
  }

  get local(): Histogram {
    return this.#local;
  }

  get remote(): Histogram {
    return this.#remote;
  }
}

export class RequestMetrics {
  readonly #byKey: (ApiMetrics | undefined)[] = [];
  readonly #fetchFollower = new ApiMetrics('FetchFollower', FETCH_KEY);

  /** As in Kafka, fetches of consumers and of followers are separate. */
  of(apiKey: number, request: object): ApiMetrics {
    if (apiKey === FETCH_KEY && isOfFollower(request)) return this.#fetchFollower;
    const known = this.#byKey[apiKey];
    if (known !== undefined) return known;
    const name = apiKey === FETCH_KEY ? 'FetchConsumer' : (apiOf(apiKey)?.name ?? String(apiKey));
    const made = new ApiMetrics(name, apiKey);
    this.#byKey[apiKey] = made;
    return made;
  }

  *all(): Generator<ApiMetrics> {
    for (const metrics of this.#byKey) if (metrics !== undefined) yield metrics;
    if (this.#fetchFollower.total.count > 0) yield this.#fetchFollower;
  }

  /** `nowMs` returns the monotonic time. */
  *families(nowMs: () => number): Generator<MetricFamily> {
    const prefix = 'kafka_network_requestmetrics_';
    const each = function* (
      all: Iterable<ApiMetrics>,
      samples: (api: ApiMetrics, labels: Labels) => Iterable<Sample>,
    ): Generator<Sample> {
      for (const api of all) yield* samples(api, { request: api.name });
    };
    const times = [
      ['totaltimems', 'The time from the arrival of a request to its response.', 'total'],
      [
        'localtimems',
        'How long the broker worked on a request, measured for one in 16 requests.',
        'local',
      ],
      [
        'remotetimems',
        'How long a request waited after the broker had handled it, such as for followers or for new records, measured for one in 16 requests.',
        'remote',
      ],
      [
        'throttletimems',
        'How long clients were told to wait because they were throttled.',
        'throttle',
      ],
    ] as const;
    for (const [name, help, field] of times) {
      yield {
        name: `${prefix}${name}`,
        type: 'summary',
        help: `${help} The unit is milliseconds.`,
        samples: () =>
          each(this.all(), (api, labels) => summary(api[field], { labels, nowMs: nowMs() })),
      };
    }
    yield {
      name: `${prefix}requests_total`,
      type: 'counter',
      help: 'Requests received, by API and version.',
      samples: () =>
        each(this.all(), function* (api, labels) {
          for (const [version, value] of api.byVersion.entries()) {
            if (value !== undefined) yield { value, labels: { ...labels, version } };
          }
        }),
    };
    yield {
      name: `${prefix}errors_total`,
      type: 'counter',
      help: 'Responses, by error code.',
      samples: () =>
        each(this.all(), function* (api, labels) {
          for (const [code, value] of api.errors) {
            yield { value, labels: { ...labels, error: errorName(code) } };
          }
        }),
    };
    for (const [name, help, field] of [
      ['requestbytes', 'Bytes of requests.', 'requestBytes'],
      ['responsebytes', 'Bytes of responses.', 'responseBytes'],
    ] as const) {
      yield {
        name: `${prefix}${name}_total`,
        type: 'counter',
        help,
        samples: () => each(this.all(), (api, labels) => [{ value: api[field], labels }]),
      };
    }
  }
}

function* summary(
  histogram: Histogram,
  { labels, nowMs }: { readonly labels: Labels; readonly nowMs: number },
): Generator<Sample> {
  for (const quantile of quantiles) {
    // Formatted as in the exporter: 0.50, not 0.5.
    const text = quantile === 0.5 ? '0.50' : String(quantile);
    yield { value: histogram.quantile(quantile, nowMs), labels: { ...labels, quantile: text } };
  }
  yield { value: histogram.sum, labels, suffix: '_sum' };
  yield { value: histogram.count, labels, suffix: '_count' };
}

function isOfFollower(request: object): boolean {
  const { replicaId, replicaState } = request as {
    replicaId: number;
    replicaState: { replicaId: number };
  };
  return replicaId >= 0 || replicaState.replicaId >= 0;
}
