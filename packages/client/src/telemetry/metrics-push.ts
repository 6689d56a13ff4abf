/**
 * Pushes the metrics of a producer or consumer to the broker. The broker's subscription says which
 * metrics, and how often.
 *
 * It only uses connections that are open. Without one, it skips a push. Spec: KIP-714.
 */

import { errorCode, ZERO_UUID } from '@odradek/wire';
import type { GetTelemetrySubscriptionsResponse } from '@odradek/wire/definitions';
import * as wire from '@odradek/wire/definitions';
import { type CompressionId, compress, isKnownCompression } from '@odradek/wire/records';
import type { Timer, World } from '@odradek/world';
import type { Cluster } from '../cluster/cluster.ts';
import { ClientError } from '../errors/errors.ts';
import type { BrokerConnection } from '../net/connection.ts';
import { encodeMetrics } from './otlp.ts';
import type { Reading } from './readings.ts';

/** Clients that close before this time send no telemetry requests. */
const FIRST_QUESTION_MS = 1000;
const INTERVAL_MS = 300_000;
/** The first push has a random delay, so that clients that start together do not push together. */
const FIRST_PART_MIN = 0.5;
/** The last push must not delay closing. */
const LAST_PUSH_MS_MAX = 500;

type Subscription = GetTelemetrySubscriptionsResponse;

export class MetricsPush {
  readonly #world: World;
  readonly #cluster: Cluster;
  readonly #lane: string;
  readonly #read: () => readonly Reading[];
  #clientInstanceId = ZERO_UUID;
  #subscription: Subscription | undefined;
  /** The last pushed value and time of each total, to push the difference. */
  #before: ReadonlyMap<string, number> = new Map();
  #startMs: number;
  #timer: Timer | undefined;
  #isOver = false;

  /** `read` returns the current metrics. */
  constructor(cluster: Cluster, lane: string, read: () => readonly Reading[]) {
    this.#world = cluster.world;
    this.#cluster = cluster;
    this.#lane = lane;
    this.#read = read;
    this.#startMs = cluster.world.clock.nowMs();
    this.#isOver = !cluster.settings.enableMetricsPush;
  }

  /** Called when a connection has opened. */
  start(): void {
    if (this.#timer === undefined) this.#after(FIRST_QUESTION_MS);
  }

  /** Pushes for the last time, if there is a subscription, and stops. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    if (this.#isOver) return;
    this.#isOver = true;
    const connection = this.#cluster.pool.findAny(this.#lane);
    if (connection === undefined || this.#subscription === undefined) return;
    try {
      await this.#push(connection, this.#subscription, { isLast: true });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
    }
  }

  #after(delayMs: number): void {
    if (this.#isOver) return;
    this.#timer = this.#world.clock.after(delayMs, () => {
      this.#next().then(
        (pauseMs) => this.#after(pauseMs),
        (error: unknown) => {
          this.#world.report.debug('cannot push metrics', { error: String(error) });
          this.#subscription = undefined;
          this.#after(INTERVAL_MS);
        },
      );
    });
  }

  /** Sends the request that is due. Returns the time until the next one. */
  async #next(): Promise<number> {
    const connection = this.#cluster.pool.findAny(this.#lane);
    const intervalMs = this.#subscription?.pushIntervalMs ?? INTERVAL_MS;
    if (connection === undefined) return intervalMs;
    if (!connection.offers(wire.getTelemetrySubscriptions)) return INTERVAL_MS;
    if (this.#subscription === undefined) return this.#subscribe(connection);
    const code = await this.#push(connection, this.#subscription, { isLast: false });
    return code === errorCode.NONE ? intervalMs : this.#onRefused(code, intervalMs);
  }

  async #subscribe(connection: BrokerConnection): Promise<number> {
    const version = connection.versionOf(wire.getTelemetrySubscriptions);
    const body = { clientInstanceId: this.#clientInstanceId };
    const timeoutMs = this.#cluster.settings.requestTimeoutMs;
    const answer = await connection.ask(wire.getTelemetrySubscriptions, version, body, {
      timeoutMs,
    });
    if (answer.errorCode !== errorCode.NONE) return this.#onRefused(answer.errorCode, INTERVAL_MS);
    this.#clientInstanceId = answer.clientInstanceId;
    if (answer.requestedMetrics.length === 0) return answer.pushIntervalMs;
    this.#subscription = answer;
    const part = FIRST_PART_MIN + this.#world.random.fraction();
    return answer.pushIntervalMs * part;
  }

  async #push(
    connection: BrokerConnection,
    subscription: Subscription,
    { isLast }: { isLast: boolean },
  ): Promise<number> {
    const { requestTimeoutMs } = this.#cluster.settings;
    const nowMs = this.#world.clock.nowMs();
    const totals = new Map<string, number>();
    const isDelta = subscription.deltaTemporality;
    const wanted = this.#read().filter(({ name }) => isWanted(name, subscription.requestedMetrics));
    const readings = wanted.map((reading) => {
      if (reading.kind === 'level' || !isDelta) return reading;
      const key = `${reading.name} ${JSON.stringify(reading.labels)}`;
      totals.set(key, reading.value);
      return { ...reading, value: reading.value - (this.#before.get(key) ?? 0) };
    });
    const startMs = this.#startMs;
    const plain = encodeMetrics(readings, { startMs, nowMs, isDelta, resource: {} });
    const codec = subscription.acceptedCompressionTypes.find(isKnownCompression) ?? 0;
    const answer = await connection.ask(
      wire.pushTelemetry,
      connection.versionOf(wire.pushTelemetry),
      {
        clientInstanceId: this.#clientInstanceId,
        subscriptionId: subscription.subscriptionId,
        terminating: isLast,
        compressionType: codec,
        metrics: codec === 0 ? plain : compress(codec satisfies CompressionId, plain),
      },
      { timeoutMs: isLast ? LAST_PUSH_MS_MAX : requestTimeoutMs },
    );
    if (answer.errorCode === errorCode.NONE && isDelta) {
      this.#before = totals;
      this.#startMs = nowMs;
    }
    return answer.errorCode;
  }

  /** Handles an error like Java's clients. Returns the time until the next request. */
  #onRefused(code: number, intervalMs: number): number {
    this.#subscription = undefined;
    switch (code) {
      case errorCode.UNKNOWN_SUBSCRIPTION_ID:
      case errorCode.UNSUPPORTED_COMPRESSION_TYPE:
        return 0;
      case errorCode.TELEMETRY_TOO_LARGE:
      case errorCode.THROTTLING_QUOTA_EXCEEDED:
        return intervalMs;
      default:
        this.#isOver = true;
        this.#world.report.warn('no longer pushing metrics: the broker refuses them', { code });
        return INTERVAL_MS;
    }
  }
}

/** The subscription contains prefixes of names; an empty one or `*` matches all. */
function isWanted(name: string, prefixes: readonly string[]): boolean {
  return prefixes.some((prefix) => prefix === '*' || name.startsWith(prefix));
}
