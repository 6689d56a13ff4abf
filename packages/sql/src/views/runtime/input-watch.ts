/** What a task needs to know of the other partitions of the view's inputs, which may run in other processes. */
import type { Plan } from '../plan/plan.ts';
import { waitsForTime } from '../plan/properties.ts';
import type { TaskProgress } from './progress.ts';
import { isQuiet, type PartitionActivity, quietTimeOf } from './quiet-time.ts';

export class InputWatch {
  readonly #followsWallClock: boolean;
  #partitionCounts = new Map<string, number>();
  #quiet = new Map<string, { offset: number; timeMs: number }>();

  constructor(plan: Plan) {
    this.#followsWallClock = waitsForTime(plan.relation);
  }

  /** `nowMs` is from before the tasks were read. */
  update(tasks: readonly TaskProgress[], nowMs: number): void {
    const timed = tasks.filter(({ stage }) => stage.input?.time !== undefined);
    const followsWallClock = this.#followsWallClock;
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

function activityOf({ offset, end, marks }: TaskProgress): PartitionActivity {
  return {
    isCaughtUp: offset >= end,
    timeMs: marks.get('time') ?? -Infinity,
    arrivalMs: marks.get('arrival') ?? -Infinity,
  };
}
