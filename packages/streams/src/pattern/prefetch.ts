/**
 * Brings the states that are needed next into the processor's cache. Each is a chain of objects, and
 * reading one chain after the other waits for memory at each link. Reading the same link of many chains
 * waits for all of them at once.
 */
import type { KeyState } from './key-state.ts';

/** How many states are worth loading together. */
export const PREFETCH_COUNT = 64;

/** Keeps the compiler from dropping reads whose results are not used. */
const sink = new Float64Array(1);

export function prefetch(states: readonly (KeyState | undefined)[]): void {
  let sum = 0;
  for (const state of states) {
    if (state !== undefined) sum += state.keyBytes.length + state.partials.length;
  }
  for (const state of states) {
    if (state !== undefined) for (const partial of state.partials) sum += partial.first.id;
  }
  sink[0] = sum;
}
