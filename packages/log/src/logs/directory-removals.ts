/** Removes the directories of deleted partitions, some time after their logs were closed. */
import type { Timer, World } from '@odradek/world';
import { removeDeleted } from '../deleted-directories.ts';

export class DirectoryRemovals {
  readonly #world: World;
  readonly #timers = new Set<Timer>();

  constructor(world: World) {
    this.#world = world;
  }

  removeAfter(delayMs: number, path: string): void {
    const timer = this.#world.clock.after(delayMs, () => {
      this.#timers.delete(timer);
      removeDeleted(this.#world, path);
    });
    this.#timers.add(timer);
  }

  /** Leaves the rest to the next process. */
  stop(): void {
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
  }
}
