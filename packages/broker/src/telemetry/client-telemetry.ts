/**
 * Client telemetry: which clients push metrics, which metrics each one should push, and how often.
 * `pushed-metrics.ts` publishes them.
 *
 * Spec: KIP-714.
 */

import { ZERO_UUID } from '@odradek/wire';
import { errorCode } from '@odradek/wire/errors';
import { Compression, decompress, isKnownCompression } from '@odradek/wire/records';
import type { World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { resourceType } from '../config/resources.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { MetricFamily } from '../metrics/registry.ts';
import { readMetrics } from './otlp.ts';
import { PushedMetrics } from './pushed-metrics.ts';
import { type ClientAttributes, ClientSubscriptions, type Wanted } from './subscriptions.ts';

/** The most clients that are remembered, as in Kafka; the least recently active one is dropped. */
const INSTANCES_MAX = 16_384;
/** A client is forgotten after three missed pushes, but not earlier than this. */
const EXPIRY_MS_MIN = 60_000;
const MISSED_PUSHES_MAX = 3;
/** The largest decompressed size, as a multiple of the limit for a push. */
const GROWTH_MAX = 8;
/** Further values in a push are ignored, because reading them would delay other clients. */
const POINTS_MAX = 20_000;

export interface TelemetryClient {
  readonly attributes: ClientAttributes;
  /** Added to its metrics as a label. */
  readonly clientId: string;
  /** Whether the client's connection is closed, and so the client has gone. */
  readonly isGone: () => boolean;
}

export interface Push {
  readonly clientInstanceId: string;
  readonly subscriptionId: number;
  readonly terminating: boolean;
  readonly compressionType: number;
  readonly metrics: Buffer;
}

interface Instance {
  readonly client: TelemetryClient;
  wanted: Wanted;
  version: number;
  lastGetMs: number;
  lastPushMs: number;
  terminating: boolean;
  lastError: number;
  seenMs: number;
}

export class ClientTelemetry {
  readonly pushed: PushedMetrics = new PushedMetrics();
  readonly #world: World;
  readonly #config: NodeConfig;
  readonly #subscriptions = new ClientSubscriptions();
  /** In the order of their last requests. */
  readonly #instances = new Map<string, Instance>();

  constructor(world: World, config: NodeConfig) {
    this.#world = world;
    this.#config = config;
  }

  listenTo(metadata: Pick<Metadata, 'state' | 'onChange'>): () => void {
    this.#subscriptions.read(metadata.state.configs);
    return metadata.onChange(({ configs }) => {
      const changed = configs.some(
        (changed) => changed.resourceType === resourceType.clientMetrics,
      );
      if (changed) this.#subscriptions.read(metadata.state.configs);
    });
  }

  get instanceCount(): number {
    return this.#instances.size;
  }

  /** The subscription of a client, or an error. Assigns an id to a client without one. */
  subscription(
    clientInstanceId: string,
    client: TelemetryClient,
  ): (Wanted & { readonly clientInstanceId: string }) | number {
    const id = clientInstanceId === ZERO_UUID ? this.#world.random.uuid() : clientInstanceId;
    const nowMs = this.#world.clock.monotonicMs();
    const instance = this.#instance(id, client, nowMs);
    const lastMs = Math.max(instance.lastGetMs, instance.lastPushMs);
    const mustAskAgain =
      instance.lastError === errorCode.UNKNOWN_SUBSCRIPTION_ID ||
      instance.lastError === errorCode.UNSUPPORTED_COMPRESSION_TYPE;
    const isEarly = nowMs - lastMs < instance.wanted.intervalMs;
    if (!isEarly) instance.lastGetMs = nowMs;
    if (isEarly && !mustAskAgain) return errorCode.THROTTLING_QUOTA_EXCEEDED;
    instance.lastError = errorCode.NONE;
    return { ...instance.wanted, clientInstanceId: id };
  }

  /** Stores the metrics of a push. Returns an error code. */
  push(push: Push, client: TelemetryClient): number {
    if (push.clientInstanceId === ZERO_UUID) return errorCode.INVALID_REQUEST;
    const nowMs = this.#world.clock.monotonicMs();
    const instance = this.#instance(push.clientInstanceId, client, nowMs);
    const refused = this.#refusal(push, instance, nowMs);
    instance.terminating = push.terminating;
    instance.lastError = refused === errorCode.NONE ? this.#take(push, client) : refused;
    return instance.lastError;
  }

  /** The metrics of all clients that are still connected. */
  families(): Iterable<MetricFamily> {
    this.#forgetGone();
    return this.pushed.families();
  }

  #forgetGone(): void {
    const nowMs = this.#world.clock.monotonicMs();
    for (const [id, instance] of this.#instances) {
      if (!instance.client.isGone() && nowMs - instance.seenMs < expiryMsOf(instance)) continue;
      this.#forget(id);
    }
  }

  #instance(id: string, client: TelemetryClient, nowMs: number): Instance {
    const { version } = this.#subscriptions;
    let instance = this.#instances.get(id);
    if (instance === undefined || instance.version < version || instance.client.isGone()) {
      const never = Number.NEGATIVE_INFINITY;
      const times = { lastGetMs: never, lastPushMs: never, seenMs: nowMs };
      const wanted = this.#subscriptions.for(id, client.attributes);
      instance = { client, wanted, version, ...times, terminating: false, lastError: 0 };
    }
    instance.seenMs = nowMs;
    this.#instances.delete(id);
    this.#instances.set(id, instance);
    if (this.#instances.size > INSTANCES_MAX) {
      const [oldest] = this.#instances.keys();
      if (oldest !== undefined) this.#forget(oldest);
    }
    return instance;
  }

  #refusal(push: Push, instance: Instance, nowMs: number): number {
    if (instance.terminating) return errorCode.INVALID_REQUEST;
    // The first push may follow the subscription early, because clients choose its time at random.
    const isFirst = instance.lastGetMs > instance.lastPushMs;
    const isEarly = !isFirst && nowMs - instance.lastPushMs < instance.wanted.intervalMs;
    if (!isEarly) instance.lastPushMs = nowMs;
    else if (!push.terminating) return errorCode.THROTTLING_QUOTA_EXCEEDED;
    if (push.subscriptionId !== instance.wanted.subscriptionId) {
      return errorCode.UNKNOWN_SUBSCRIPTION_ID;
    }
    if (!isKnownCompression(push.compressionType)) return errorCode.UNSUPPORTED_COMPRESSION_TYPE;
    if (push.metrics.length > this.#config.get('telemetry.max.bytes')) {
      return errorCode.TELEMETRY_TOO_LARGE;
    }
    return errorCode.NONE;
  }

  #take({ clientInstanceId, compressionType, metrics }: Push, client: TelemetryClient): number {
    if (metrics.length === 0) return errorCode.NONE;
    const labels = { client_instance_id: clientInstanceId, client_id: client.clientId };
    try {
      const codec = isKnownCompression(compressionType) ? compressionType : Compression.none;
      const bytesMax = GROWTH_MAX * this.#config.get('telemetry.max.bytes');
      // Decoded completely before anything is stored, so that an error changes nothing.
      const points = readMetrics(decompress(codec, metrics, bytesMax))
        .take(POINTS_MAX)
        .toArray();
      this.pushed.push(clientInstanceId, labels, points);
      return errorCode.NONE;
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.#world.report.warn('metrics of a client cannot be read', {
        client: client.clientId,
        reason,
      });
      return errorCode.INVALID_RECORD;
    }
  }

  #forget(id: string): void {
    this.#instances.delete(id);
    this.pushed.forget(id);
  }
}

function expiryMsOf({ wanted }: Instance): number {
  return Math.max(EXPIRY_MS_MIN, MISSED_PUSHES_MAX * wanted.intervalMs);
}
