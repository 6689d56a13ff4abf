/**
 * The replication quota of this node as a leader or as a follower: a rate over a sliding window,
 * for the throttled replicas that topics name. Replicas in sync are never delayed, or they would
 * fall out of sync.
 *
 * Spec: KIP-73; Kafka's `replication.quota.window.*`.
 */
import type { Clock } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';

type Side = 'leader' | 'follower';

interface Sample {
  startMs: number;
  bytes: number;
}

export class ReplicationQuota {
  readonly #clock: Clock;
  readonly #config: NodeConfig;
  readonly #side: Side;
  readonly #rateSetting: string;
  readonly #samples: Sample[] = [];

  constructor(clock: Clock, config: NodeConfig, side: Side) {
    this.#clock = clock;
    this.#config = config;
    this.#side = side;
    this.#rateSetting = `${side}.replication.throttled.rate`;
  }

  /** Whether this node's replica of the partition is throttled. */
  isThrottled(topic: string, partition: number): boolean {
    const listed = this.#config.topic(topic).get(`${this.#side}.replication.throttled.replicas`);
    if (listed.length === 0) return false;
    if (listed.includes('*')) return true;
    return listed.includes(`${partition}:${this.#config.nodeId}`);
  }

  record(bytes: number): void {
    if (bytes === 0) return;
    const nowMs = this.#clock.monotonicMs();
    const last = this.#samples.at(-1);
    if (last !== undefined && nowMs - last.startMs < this.#windowMs) last.bytes += bytes;
    else this.#samples.push({ startMs: nowMs, bytes });
    this.#forget(nowMs);
  }

  get isLimited(): boolean {
    return this.#bytesPerSecond() !== Number.POSITIVE_INFINITY;
  }

  get isExceeded(): boolean {
    const bytesPerSecond = this.#bytesPerSecond();
    if (bytesPerSecond === Number.POSITIVE_INFINITY || this.#samples.length === 0) return false;
    const nowMs = this.#clock.monotonicMs();
    this.#forget(nowMs);
    let bytes = 0;
    for (const sample of this.#samples) bytes += sample.bytes;
    // At least one window is counted: otherwise a single burst would look like a high rate.
    const startMs = this.#samples[0]?.startMs ?? nowMs;
    const overMs = Math.max(nowMs - startMs, this.#windowMs);
    return (bytes / overMs) * 1000 > bytesPerSecond;
  }

  get #windowMs(): number {
    return this.#config.get('replication.quota.window.size.seconds') * 1000;
  }

  #bytesPerSecond(): number {
    const { dynamicBroker, dynamicDefault } = this.#config;
    const name = this.#rateSetting;
    const text = dynamicBroker.get(name) ?? dynamicDefault.get(name);
    return text === undefined ? Number.POSITIVE_INFINITY : Math.max(1, Number(text));
  }

  #forget(nowMs: number): void {
    const spanMs = this.#windowMs * this.#config.get('replication.quota.window.num');
    while (this.#samples.length > 0 && nowMs - (this.#samples[0]?.startMs ?? nowMs) > spanMs) {
      this.#samples.shift();
    }
  }
}
