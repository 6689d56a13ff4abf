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
/** Shorter than a failover, so that no retry reaches the other site. */
const TIMEOUT_MS = 10_000;

interface Processed extends RecordsToDelete {
  /** After a failover, the same offsets may have records that are not processed. */
  readonly term: number;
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

  /** These offsets are committed. */
  note(offsets: readonly OffsetToCommit[]): void {
    for (const { topic, partition, offset } of offsets) {
      if (!this.#topics.has(topic)) continue;
      const term = this.#admin.terms.known(topic, partition);
      const processed = { topic, partition, beforeOffset: offset, term };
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
    this.#delete(processed).catch((error: unknown) => {
      if (error instanceof ClosedError) return;
      this.#world.report.warn('cannot delete processed records', { error: String(error) });
    });
  }

  async #delete(processed: readonly Processed[]): Promise<void> {
    const admin = this.#admin;
    await admin.describeTopics([...new Set(processed.map(({ topic }) => topic))]);
    const current = processed.flatMap(({ term, ...each }) =>
      admin.terms.known(each.topic, each.partition) === term ? each : [],
    );
    if (current.length > 0) await admin.deleteRecords(current, { timeoutMs: TIMEOUT_MS });
  }
}
