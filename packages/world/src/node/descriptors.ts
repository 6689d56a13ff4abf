/** The descriptors of this process. Only Linux tells the limit; elsewhere there seems to be none. */
import { closeSync, openSync, readFileSync, statSync } from 'node:fs';
import type { Descriptors } from '../descriptors.ts';
import { performance } from './timers.ts';

/** `prlimit` changes the limit of a running process. */
const LIMIT_KEPT_MS = 5000;

export class NodeDescriptors implements Descriptors {
  #max = Infinity;
  #keptUntilMs = -Infinity;

  max(): number {
    if (process.platform !== 'linux' || performance.now() < this.#keptUntilMs) return this.#max;
    this.#keptUntilMs = performance.now() + LIMIT_KEPT_MS;
    try {
      const limits = readFileSync('/proc/self/limits', 'latin1');
      this.#max = Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
    } catch {
      // Reading takes a descriptor too. The last limit is the best guess.
    }
    return this.#max;
  }

  free(): number {
    const max = this.max();
    if (max === Infinity) return max;
    try {
      // Since Linux 6.2 the size is the count. A listing would take time in proportion to it.
      return Math.max(0, max - (statSync('/proc/self/fd').size || lowestFree()));
    } catch (error) {
      return isOutOfDescriptors(error) ? 0 : max;
    }
  }
}

export function isOutOfDescriptors(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  return code === 'EMFILE' || code === 'ENFILE';
}

/**
 * All below it are in use, so it is the count but for gaps. The system fills gaps first: whoever
 * stops at some number leaves all above it to others.
 */
function lowestFree(): number {
  const descriptor = openSync('/dev/null', 'r');
  closeSync(descriptor);
  return descriptor;
}
