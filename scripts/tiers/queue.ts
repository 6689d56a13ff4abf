/**
 * The one queue of all parts. The longest start first, so that the run does not end with one of them
 * alone. Many parts mostly wait, for servers or downloads, so further ones start while processors are idle.
 */
import { availableParallelism, cpus } from 'node:os';
import type { Figures } from './figures.ts';
import type { Part } from './part.ts';

export interface Machine {
  readonly coreCount: number;
  /** The share of processor time that was idle since the last call, from 0 to 1. */
  idleShare(): number;
}

/** Long enough for a part that has just started to show in the idle time. */
export const LOOK_MS = 2000;
const IDLE_SHARE_MIN = 0.15;
/** Parts that wait may all become busy at once. */
const PARTS_PER_CORE_MAX = 4;

/** A part without a figure may be the longest. */
export function longestFirst(parts: readonly Part[], figures: Figures): Part[] {
  const secondsOf = ({ name }: Part): number => figures.get(name)?.seconds ?? Number.MAX_VALUE;
  return parts.toSorted((a, b) => secondsOf(b) - secondsOf(a));
}

/** Calls `work` for each item in their order. `work` must not reject. */
export function runQueue<Item>(
  items: readonly Item[],
  work: (item: Item) => Promise<void>,
  machine: Machine = thisMachine(),
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const waiting = [...items];
  let runningCount = 0;
  const fillUpTo = (count: number): void => {
    for (const item of waiting.splice(0, Math.max(0, count - runningCount))) {
      runningCount++;
      void work(item).then(() => {
        runningCount--;
        fillUpTo(machine.coreCount + 1);
      });
    }
    if (runningCount > 0) return;
    clearInterval(timer);
    resolve();
  };
  const timer = setInterval(() => {
    if (machine.idleShare() < IDLE_SHARE_MIN) return;
    fillUpTo(Math.min(runningCount + 1, machine.coreCount * PARTS_PER_CORE_MAX));
  }, LOOK_MS);
  fillUpTo(machine.coreCount + 1);
  return promise;
}

export function thisMachine(): Machine {
  let before = processorTimes();
  return {
    coreCount: availableParallelism(),
    idleShare() {
      const now = processorTimes();
      const share = (now.idleMs - before.idleMs) / Math.max(1, now.totalMs - before.totalMs);
      before = now;
      return share;
    },
  };
}

function processorTimes(): { readonly idleMs: number; readonly totalMs: number } {
  let [idleMs, totalMs] = [0, 0];
  for (const { times } of cpus()) {
    idleMs += times.idle;
    totalMs += times.idle + times.user + times.nice + times.sys + times.irq;
  }
  return { idleMs, totalMs };
}
