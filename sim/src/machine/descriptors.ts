/** The descriptors of a simulated process. They are only counted while its machine has a limit. */
import type { Descriptors } from '@odradek/world';

export class SimulatedDescriptors implements Descriptors {
  readonly max: () => number;
  readonly #count: () => number;

  constructor(parts: { readonly max: () => number; readonly count: () => number }) {
    this.max = parts.max;
    this.#count = parts.count;
  }

  free(): number {
    const max = this.max();
    return max === Infinity ? max : Math.max(0, max - this.#count());
  }
}
