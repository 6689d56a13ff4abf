/**
 * The files of deleted segments. They are renamed at once, so that a start after a crash does not
 * find them, and removed later, so that current readers can finish.
 */
import { DiskError, type Timer, type World } from '@odradek/world';
import { DELETED_SUFFIX } from './file-names.ts';
import type { Segment } from './segment.ts';

export class Deletions {
  readonly #world: World;
  readonly #waiting = new Map<Segment, Timer>();
  readonly #closing = new Map<{ close(): void }, Timer>();

  constructor(world: World) {
    this.#world = world;
  }

  delete(segments: readonly Segment[], delayMs: number): void {
    for (const segment of segments) {
      // A segment that was compacted twice within this time has the same file names.
      this.#removeNamesake(segment);
      segment.rename(DELETED_SUFFIX);
      const timer = this.#world.clock.after(delayMs, () => {
        this.#waiting.delete(segment);
        this.#remove(segment);
      });
      this.#waiting.set(segment, timer);
    }
  }

  /** For a file whose name belongs to another one now. */
  closeLater(file: { close(): void }, delayMs: number): void {
    const timer = this.#world.clock.after(delayMs, () => {
      this.#closing.delete(file);
      file.close();
    });
    this.#closing.set(file, timer);
  }

  #removeNamesake({ baseOffset }: Segment): void {
    for (const [segment, timer] of this.#waiting) {
      if (segment.baseOffset !== baseOffset) continue;
      this.#waiting.delete(segment);
      timer.cancel();
      segment.remove();
    }
  }

  /** Removes all of them now. */
  finish(): void {
    for (const [file, timer] of this.#closing) {
      timer.cancel();
      file.close();
    }
    this.#closing.clear();
    for (const [segment, timer] of this.#waiting) {
      timer.cancel();
      this.#remove(segment);
    }
    this.#waiting.clear();
  }

  /** Files that cannot be removed only take space: the next start tries again. */
  #remove(segment: Segment): void {
    try {
      segment.remove();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#world.report.warn('a deleted segment still takes space', { reason: error.message });
    }
  }
}
