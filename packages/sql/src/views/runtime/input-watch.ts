/** What a task needs to know of the other partitions of the view's inputs, which may run in other processes. */
import type { Plan } from '../plan/plan.ts';
import { waitsForTime } from '../plan/properties.ts';
import type { TaskProgress } from './progress.ts';
import { isQuiet, type PartitionActivity, quietTimeOf } from './quiet-time.ts';

/** A longer pause between two updates is an outage, after which producers first send what they have held. */
const GAP_MS_MAX = 5000;
const RECOVERY_MS = 15_000;

export class InputWatch {
  readonly #waitsForTime: boolean;
  #updatedMs = -Infinity;
  #steadySinceMs = -Infinity;
  #partitionCounts = new Map<string, number>();
  #quiet = new Map<string, { offset: number; timeMs: number }>();

  constructor(plan: Plan) {
    this.#waitsForTime = waitsForTime(plan.relation);
  }

  /** `timed` are the tasks of the inputs that have a time, and `nowMs` is from before they were read. */
  update(timed: readonly TaskProgress[], heldUpTopics: readonly string[], nowMs: number): void {
    const activityOf = ({ topic, offset, end, marks }: TaskProgress): PartitionActivity => ({
      isCaughtUp: offset >= end && !heldUpTopics.includes(topic),
      timeMs: marks.get('time') ?? -Infinity,
      lastTimeMs: marks.get('last time') ?? -Infinity,
      arrivalMs: marks.get('arrival') ?? -Infinity,
    });
    if (nowMs - this.#updatedMs > GAP_MS_MAX) this.#steadySinceMs = nowMs;
    this.#updatedMs = nowMs;
    // Time that has passed since the last record only counts if the cluster could have taken the next.
    const isSteady =
      nowMs - this.#steadySinceMs >= RECOVERY_MS ||
      timed.some(({ marks }) => (marks.get('arrival') ?? -Infinity) >= this.#steadySinceMs);
    const followsWallClock = this.#waitsForTime && isSteady;
    const timeMs = quietTimeOf(timed.map(activityOf), { nowMs, followsWallClock });
    const byTopic = Map.groupBy(timed, ({ topic }) => topic);
    this.#partitionCounts = new Map(Array.from(byTopic, ([topic, all]) => [topic, all.length]));
    this.#quiet = new Map(
      timed
        .filter((task) => isQuiet(activityOf(task), nowMs))
        .map(({ topic, partition, offset }) => [`${topic} ${partition}`, { offset, timeMs }]),
    );
  }

  readonly partitionCountOf = (topic: string) => this.#partitionCounts.get(topic);

  readonly quietTimeOf = (topic: string, partition: number) =>
    this.#quiet.get(`${topic} ${partition}`);
}
