/**
 * Deletes records of the topics between subtopologies once they are processed: nobody needs them any more,
 * and these topics keep records for ever otherwise.
 */
import {
  type Admin,
  ClosedError,
  type OffsetToCommit,
  type RecordsToDelete,
} from '@odradek/client/any-world';
import type { World } from '@odradek/world';
import { nameOf } from './log-bounds.ts';

/** As often as Java does it. */
const EVERY_MS = 30_000;

export class Purge {
  readonly #admin: Admin;
  readonly #world: World;
  readonly #topics: ReadonlySet<string>;
  readonly #processed = new Map<string, RecordsToDelete>();
  #lastMs: number;

  constructor(world: World, admin: Admin, topics: Iterable<string>) {
    this.#world = world;
    this.#admin = admin;
    this.#topics = new Set(topics);
    this.#lastMs = world.clock.monotonicMs();
  }

  /** These offsets are committed. */
  note(offsets: readonly OffsetToCommit[]): void {
    for (const { topic, partition, offset } of offsets) {
      if (!this.#topics.has(topic)) continue;
      const processed = { topic, partition, beforeOffset: offset };
      this.#processed.set(nameOf(processed), processed);
    }
  }

  /** Nothing depends on it: if it fails, a later one deletes as much. */
  startIfDue(): void {
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs - this.#lastMs < EVERY_MS) return;
    this.#lastMs = nowMs;
    const processed = Array.from(this.#processed.values());
    this.#processed.clear();
    if (processed.length === 0) return;
    this.#admin.deleteRecords(processed).catch((error: unknown) => {
      if (error instanceof ClosedError) return;
      this.#world.report.warn('cannot delete processed records', { error: String(error) });
    });
  }
}
