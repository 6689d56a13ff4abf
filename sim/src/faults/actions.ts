/**
 * Faults that change disks or the size of a cluster, most of them actions of an operator. They take
 * several steps, and only the workload `operations` executes them.
 */
import type { SimulatedRandom } from '../engine/random.ts';

export const ACTION_TYPES = [
  'empty disk',
  'old disk',
  'restore',
  'flip bit',
  'flip metadata bit',
  'flip bit beside the log',
  'lose segment',
  'outage',
  'outage with empty disk',
  'outage with old disk',
  'grow',
  'shrink',
  'move replicas',
  'throttle',
] as const;

/** For nodes with two log directories. Apart, so that the seeds of `operations` keep their plans. */
export const TWO_DISK_ACTION_TYPES = [
  'move between disks',
  'fail second disk',
  'empty first disk',
  'empty second disk',
  'outage with empty second disk',
  'outage with unmounted disk',
  'delete records',
] as const;

const ALL_TYPES = [...ACTION_TYPES, ...TWO_DISK_ACTION_TYPES] as const;

export const STOPS = ['clean', 'kill', 'power'] as const;

export interface Action {
  readonly type: (typeof ALL_TYPES)[number];
  /** How nodes are stopped; `mixed` chooses for each node. */
  readonly stop: (typeof STOPS)[number] | 'mixed';
  /** The longest pause between two steps. */
  readonly ms: number;
  /** How often the node is restarted after the action. */
  readonly restarts: number;
  /** The seed of all other choices, which therefore stay the same when a plan is shortened. */
  readonly pick: number;
}

const PICKS = 1_000_000;

export function isAction(fault: { readonly type: string }): fault is Action {
  return ALL_TYPES.some((type) => type === fault.type);
}

export function drawAction(random: SimulatedRandom, type: Action['type']): Action {
  return {
    type,
    stop: STOPS[random.integer(STOPS.length + 1)] ?? 'mixed',
    ms: Math.round(random.chance(0.6) ? random.between(1, 1000) : random.between(1000, 8000)),
    restarts: random.chance(0.6) ? 0 : 1 + random.integer(2),
    pick: random.integer(PICKS),
  };
}
