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

interface Processed extends RecordsToDelete {
  /** After a failover, the same offsets may have records that are not processed. */
  readonly term: number | undefined;
}

export class Purge {
  readonly #admin: Admin;
  readonly #world: World;
  readonly #topics: ReadonlySet<string>;
  readonly #processed = new Map<string, Processed>();
  #lastMs: number;

  constructor(world: World, admin: Admin, topics: Iterable<string>) {
    this.#world = world;
    this.#admin = admin;
    this.#topics = new Set(topics);
    this.#lastMs = world.clock.monotonicMs();
  }

  /** These offsets are committed. `term` is the client's latest one before the commit. */
  note(offsets: readonly OffsetToCommit[], term: number | undefined): void {
    for (const { topic, partition, offset } of offsets) {
      if (!this.#topics.has(topic)) continue;
      const processed = { topic, partition, beforeOffset: offset, term };
      this.#processed.set(nameOf(processed), processed);
    }
  }

  /** Nothing depends on it: if it fails, a later one deletes as much. */
  startIfDue(): void {
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs - this.#lastMs < EVERY_MS) return;
    this.#lastMs = nowMs;
    const { latest } = this.#admin.terms;
    const processed = Array.from(this.#processed.values()).filter(({ term }) => term === latest);
    this.#processed.clear();
    if (processed.length === 0) return;
    this.#admin.deleteRecords(processed).catch((error: unknown) => {
      if (error instanceof ClosedError) return;
      this.#world.report.warn('cannot delete processed records', { error: String(error) });
    });
  }
}
