/**
 * The load of each broker: replicas, preferred leaders, bytes stored, bytes written, and bytes
 * written to partitions that it leads. How uneven the load is becomes one number, the strain, which
 * every move must reduce: so a plan ends, and no plan undoes another.
 *
 * Only open brokers count. Small differences do not: nobody moves a gigabyte to turn seventeen
 * partitions into sixteen.
 */
import type { BalancedPartition, BalanceView } from './view.ts';

export const resources = ['replicas', 'leaders', 'bytes', 'written', 'led'] as const;
export type Resource = (typeof resources)[number];
export type Load = { [Each in Resource]: number };

const MEBIBYTE = 1024 * 1024;
/** Smaller differences are never a reason to move anything. */
const floors: Load = {
  replicas: 4,
  leaders: 4,
  bytes: 1024 * MEBIBYTE,
  written: MEBIBYTE,
  led: MEBIBYTE,
};
/** Nor are differences below this fraction of the mean. */
const TOLERATED = 0.2;
/** An empty broker gets something once there is that much for each. */
const EMPTY_MEAN = 1;

/** The load of one replica. */
export function replicaLoad({ bytes, bytesPerSecond }: BalancedPartition): Load {
  return { replicas: 1, leaders: 0, bytes, written: bytesPerSecond, led: 0 };
}

/** What being the preferred leader adds. */
export function leaderLoad({ bytesPerSecond }: BalancedPartition): Load {
  return { replicas: 0, leaders: 1, bytes: 0, written: 0, led: bytesPerSecond };
}

export class Loads {
  /** By the ids of open brokers. */
  readonly #loads = new Map<number, Load>();
  readonly #means: Load;
  readonly #scales: Load;

  constructor({ brokers, partitions }: BalanceView) {
    for (const { id, standing } of brokers) if (standing === 'open') this.#loads.set(id, nothing());
    for (const partition of partitions) this.#put(partition);
    this.#means = nothing();
    this.#scales = nothing();
    for (const resource of resources) {
      let sum = 0;
      for (const load of this.#loads.values()) sum += load[resource];
      this.#means[resource] = this.#loads.size === 0 ? 0 : sum / this.#loads.size;
      this.#scales[resource] = Math.max(this.#means[resource], floors[resource]);
    }
  }

  get brokers(): readonly number[] {
    return [...this.#loads.keys()];
  }

  isOpen(broker: number): boolean {
    return this.#loads.has(broker);
  }

  of(broker: number, resource: Resource): number {
    return this.#loads.get(broker)?.[resource] ?? 0;
  }

  mean(resource: Resource): number {
    return this.#means[resource];
  }

  /** How far from the mean a broker may be before something is moved. */
  tolerance(resource: Resource): number {
    return Math.max(floors[resource], TOLERATED * this.#means[resource]);
  }

  /** The broker that is furthest from the mean. */
  furthest(resource: Resource): { readonly broker: number; readonly by: number } | undefined {
    let furthest: { broker: number; by: number } | undefined;
    for (const [broker, load] of this.#loads) {
      const by = load[resource] - this.#means[resource];
      if (furthest === undefined || Math.abs(by) > Math.abs(furthest.by)) furthest = { broker, by };
    }
    return furthest;
  }

  isOut(resource: Resource): boolean {
    const mean = this.#means[resource];
    const isCount = resource === 'replicas' || resource === 'leaders';
    for (const load of this.#loads.values()) {
      if (Math.abs(load[resource] - mean) > this.tolerance(resource)) return true;
      if (isCount && load[resource] === 0 && mean >= EMPTY_MEAN) return true;
    }
    return false;
  }

  /** Where moving ends: well within the tolerance, so that it does not begin again at once. */
  isEven(resource: Resource): boolean {
    const { by } = this.furthest(resource) ?? { by: 0 };
    const isCount = resource === 'replicas' || resource === 'leaders';
    return isCount ? Math.abs(by) < 1 : Math.abs(by) <= this.tolerance(resource) / 2;
  }

  /** By how much the strain grows when `load` goes from one broker to another; of one resource or all. */
  change(from: number, to: number, load: Load, only?: Resource): number {
    const at = this.#loads.get(from);
    const goal = this.#loads.get(to);
    if (at === undefined || goal === undefined) return 0;
    let change = 0;
    for (const resource of only === undefined ? resources : [only]) {
      const amount = load[resource];
      if (amount === 0) continue;
      // (a−x−m)² + (b+x−m)² − (a−m)² − (b−m)²
      const scale = this.#scales[resource];
      change += (2 * amount * (goal[resource] - at[resource] + amount)) / (scale * scale);
    }
    return change;
  }

  /** By how much the strain grows when `broker` gets `load` from one that is not open. */
  added(broker: number, load: Load): number {
    const goal = this.#loads.get(broker);
    if (goal === undefined) return Number.POSITIVE_INFINITY;
    let change = 0;
    for (const resource of resources) {
      const scale = this.#scales[resource];
      change += (load[resource] * (2 * goal[resource] + load[resource])) / (scale * scale);
    }
    return change;
  }

  add(broker: number, load: Load, sign: 1 | -1): void {
    const at = this.#loads.get(broker);
    if (at === undefined) return;
    for (const resource of resources) at[resource] += sign * load[resource];
  }

  strain(): number {
    let strain = 0;
    for (const load of this.#loads.values()) {
      for (const resource of resources) {
        const off = (load[resource] - this.#means[resource]) / this.#scales[resource];
        strain += off * off;
      }
    }
    return strain;
  }

  /** `replicaLoad` and `leaderLoad` without their objects, since it runs for every replica. */
  #put({ replicas, bytes, bytesPerSecond }: BalancedPartition): void {
    for (const id of replicas) {
      const load = this.#loads.get(id);
      if (load === undefined) continue;
      load.replicas += 1;
      load.bytes += bytes;
      load.written += bytesPerSecond;
      if (id !== replicas[0]) continue;
      load.leaders += 1;
      load.led += bytesPerSecond;
    }
  }
}

export function sum(one: Load, other: Load): Load {
  const both = nothing();
  for (const resource of resources) both[resource] = one[resource] + other[resource];
  return both;
}

function nothing(): Load {
  return { replicas: 0, leaders: 0, bytes: 0, written: 0, led: 0 };
}
