/** An object store that can be slow or down, fail requests, lose responses, and apply a request late. */
import { type Clock, type ConditionalStore, StoreError } from '@odradek/world';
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
  readonly objects: Map<string, Buffer>;
  latencyMs = 5;
  /** The chance of each kind of fault, for each request. */
  #faultShare = 0;
  refuses: (call: string, key: string) => boolean = () => false;
  hangs: (key: string) => boolean = () => false;
  readonly #random: SimulatedRandom;

  /** With the objects of another store, it gives one node faults of its own. */
  constructor(random: SimulatedRandom, objects: Map<string, Buffer> = new Map()) {
    this.objects = objects;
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

  /** For the process that has this clock. It sees the objects whose keys begin with `root`. */
  open(clock: Clock, root = ''): ConditionalStore {
    const { objects } = this;
    const request = <Result>(call: string, key: string, effect: (whole: string) => Result) =>
      this.#request(clock, call, root + key, () => effect(root + key));
    const list = (prefix: string) =>
      request('list', prefix, (whole) =>
        this.#random.shuffled([...objects].filter(([key]) => key.startsWith(whole))),
      );
    return {
      url: 'simulated',
      put: (key, body) => {
        const copy = Buffer.from(body);
        return request('put', key, (whole) => void objects.set(whole, copy));
      },
      create: (key, body) => {
        const copy = Buffer.from(body);
        return request('create', key, (whole) => {
          if (objects.has(whole)) return false;
          objects.set(whole, copy);
          return true;
        });
      },
      get: (key, range) =>
        request('get', key, (whole) =>
          objects.get(whole)?.subarray(range?.position, range && range.position + range.length),
        ),
      async *list(prefix) {
        for (const [key, { length }] of await list(prefix))
          yield { key: key.slice(root.length), size: length };
      },
      delete: (key) => request('delete', key, (whole) => void objects.delete(whole)),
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
