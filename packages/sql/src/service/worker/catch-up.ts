/**
 * Tells when a new version has caught up. Under load its lag is never zero, so this follows the records that the
 * inputs had at one moment through all stages, and does so again until that takes only a moment.
 */
import type { ViewProgress } from '../../views/runtime/progress.ts';

type Offsets = ViewProgress['offsets'];

/** Each stage adds a commit, and may add a poll. */
const PASS_MS_MAX = 3000;
const TOPIC_MS_MAX = 1000;

export class CatchUp {
  #startMs: number | undefined;
  readonly #passed = new Set<string>();
  /** The ends of the first topic that is not passed, from when the one before it was. */
  #goal: Offsets = [];

  /** `offsets` are in the order of flow. */
  isReached(offsets: Offsets, nowMs: number): boolean {
    this.#startMs ??= nowMs;
    for (const [topic, partitions] of Map.groupBy(offsets, (each) => each.topic)) {
      if (this.#passed.has(topic)) continue;
      if (this.#goal[0]?.topic !== topic) this.#goal = partitions;
      const isBehind = partitions.some(({ partition, offset }) =>
        this.#goal.some((goal) => goal.partition === partition && offset < goal.end),
      );
      if (isBehind) return false;
      this.#passed.add(topic);
    }
    const isQuick = nowMs - this.#startMs <= PASS_MS_MAX + TOPIC_MS_MAX * this.#passed.size;
    this.#startMs = undefined;
    this.#passed.clear();
    this.#goal = [];
    return isQuick;
  }
}
