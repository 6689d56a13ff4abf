/** An object store that can be slow or down, fail requests, lose responses, and apply a request late. */
import { type Clock, type ObjectStore, StoreError } from '@odradek/world';
import type { SimulatedRandom } from '../engine/random.ts';

/** Lets each node upload and delete within a second. */
export const TIER_SETTINGS: Readonly<Record<string, string>> = {
  'remote.log.storage.url': 'simulated',
  'remote.log.manager.task.interval.ms': '400',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
};

export const TIERED_TOPIC: Readonly<Record<string, string>> = {
  'remote.storage.enable': 'true',
  'local.retention.ms': '1000',
  'local.retention.bytes': '1500',
  'internal.segment.bytes': '2000',
};

const FAULT_SHARE_MAX = 0.03;
const SLOW_MS_MAX = 2000;

export class SimulatedStore {
  readonly objects: Map<string, Buffer> = new Map();
  latencyMs = 5;
  /** The chance of each kind of fault, for each request. */
  #faultShare = 0;
  refuses: (call: string, key: string) => boolean = () => false;
  hangs: (key: string) => boolean = () => false;
  readonly #random: SimulatedRandom;

  constructor(random: SimulatedRandom) {
    this.#random = random;
  }

  keys(pattern: RegExp): string[] {
    return [...this.objects.keys()].filter((key) => pattern.test(key));
  }

  beginFaults(): void {
    this.#faultShare = this.#random.between(0, FAULT_SHARE_MAX);
  }

  endFaults(): void {
    this.#faultShare = 0;
  }

  /** For the process that has this clock. */
  open(clock: Clock): ObjectStore {
    const { objects } = this;
    const list = (prefix: string) =>
      this.#request(clock, 'list', prefix, () =>
        this.#random.shuffled([...objects].filter(([key]) => key.startsWith(prefix))),
      );
    return {
      url: 'simulated',
      put: (key, body) => {
        const copy = Buffer.from(body);
        return this.#request(clock, 'put', key, () => void objects.set(key, copy));
      },
      get: (key, range) =>
        this.#request(clock, 'get', key, () => {
          return objects
            .get(key)
            ?.subarray(range?.position, range && range.position + range.length);
        }),
      async *list(prefix) {
        for (const [key, { length }] of await list(prefix)) yield { key, size: length };
      },
      delete: (key) => this.#request(clock, 'delete', key, () => void objects.delete(key)),
      close: () => undefined,
    };
  }

  async #request<Result>(
    clock: Clock,
    call: string,
    key: string,
    effect: () => Result,
  ): Promise<Result> {
    const isHit = (): boolean => this.#random.chance(this.#faultShare);
    const slowMs = (): number => this.#random.between(0, SLOW_MS_MAX);
    await clock.sleep(isHit() ? slowMs() : this.latencyMs / 2);
    while (this.hangs(key)) await clock.sleep(SLOW_MS_MAX);
    if (this.refuses(call, key) || isHit()) throw new StoreError(`${call} ${key} was refused`);
    if (isHit()) {
      clock.after(slowMs(), effect);
      throw new StoreError(`${call} ${key} has timed out`);
    }
    const result = effect();
    await clock.sleep(isHit() ? slowMs() : this.latencyMs / 2);
    if (isHit()) throw new StoreError(`the response to ${call} ${key} was lost`);
    return result;
  }
}
