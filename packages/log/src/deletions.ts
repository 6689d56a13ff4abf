/**
 * The files of deleted segments. They are renamed at once, so that a start after a crash does not
 * find them, and removed later, so that current readers can finish.
 */
import { DiskError, type Timer, type World } from '@odradek/world';
import { DELETED_SUFFIX } from './file-names.ts';
import type { Segment } from './segment.ts';

const TURN_MS = 1;

export class Deletions {
  readonly #world: World;
  /** By base offset. */
  readonly #waiting = new Map<number, { readonly segment: Segment; readonly timer: Timer }>();
  readonly #closing = new Map<{ close(): void }, Timer>();
  /** The base offsets of the segments whose delay is over. */
  readonly #due = new Set<number>();
  #turn: Timer | undefined;

  constructor(world: World) {
    this.#world = world;
  }

  delete(segments: readonly Segment[], delayMs: number): void {
    for (const segment of segments) {
      const { baseOffset } = segment;
      // A segment that was compacted twice within this time has the same file names.
      this.#take(baseOffset)?.remove();
      segment.rename(DELETED_SUFFIX);
      const timer = this.#world.clock.after(delayMs, () => {
        this.#due.add(baseOffset);
        if (this.#turn === undefined) this.#removeNext();
      });
      this.#waiting.set(baseOffset, { segment, timer });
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

  /** Removes all of them now. */
  finish(): void {
    for (const [file, timer] of this.#closing) {
      timer.cancel();
      file.close();
    }
    this.#closing.clear();
    for (const baseOffset of this.#waiting.keys()) this.#remove(baseOffset);
    this.#turn?.cancel();
    this.#turn = undefined;
  }

  /** One for each turn of the event loop, since a shorter retention can delete thousands at once. */
  #removeNext(): void {
    const [baseOffset] = this.#due;
    this.#turn = undefined;
    if (baseOffset === undefined) return;
    this.#remove(baseOffset);
    this.#turn = this.#world.clock.after(TURN_MS, () => this.#removeNext());
  }

  #take(baseOffset: number): Segment | undefined {
    const waiting = this.#waiting.get(baseOffset);
    waiting?.timer.cancel();
    this.#waiting.delete(baseOffset);
    this.#due.delete(baseOffset);
    return waiting?.segment;
  }

  /** Files that cannot be removed only take space: the next start tries again. */
  #remove(baseOffset: number): void {
    try {
      this.#take(baseOffset)?.remove();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#world.report.warn('a deleted segment still takes space', { reason: error.message });
    }
  }
}
