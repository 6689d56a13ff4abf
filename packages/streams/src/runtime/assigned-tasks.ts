/** The tasks of one member of the group: made, filled and closed as partitions come and go. */
import type { OffsetToCommit, RecordBlock, TopicPartition } from '@odradek/client/any-world';
import type { TaskEnvironment } from '../task/environment.ts';
import { Task } from '../task/task.ts';
import type { Topology } from '../topology/topology.ts';
import type { Changelog } from './restoration.ts';
import { changelogName, type Subtopology, topicsOf } from './subtopologies.ts';

export type SharedEnvironment = Omit<TaskEnvironment, 'partition' | 'bytes'>;

interface AssignedTask {
  readonly task: Task;
  /** The offset after the last record that was processed, by topic. */
  readonly processed: Map<string, number>;
}

export class AssignedTasks {
  readonly #topology: Topology;
  readonly #environment: SharedEnvironment;
  readonly #global: Task;
  readonly #subtopologyOf: ReadonlyMap<string, Subtopology>;
  readonly #tasks = new Map<Subtopology, Map<number, AssignedTask>>();

  constructor(
    topology: Topology,
    subtopologies: readonly Subtopology[],
    environment: SharedEnvironment,
    global: Task,
  ) {
    this.#global = global;
    this.#topology = topology;
    this.#environment = environment;
    this.#subtopologyOf = new Map(
      subtopologies.flatMap((each) => topicsOf(each.told).map((topic) => [topic, each] as const)),
    );
    for (const subtopology of subtopologies) this.#tasks.set(subtopology, new Map());
  }

  /** Makes the tasks of these partitions, and returns the changelogs that their stores need first. */
  add(partitions: readonly TopicPartition[]): readonly Changelog[] {
    return partitions.flatMap(({ topic, partition }) => {
      const subtopology = this.#subtopologyOf.get(topic);
      const tasks = subtopology === undefined ? undefined : this.#tasks.get(subtopology);
      if (subtopology === undefined || tasks === undefined || tasks.has(partition)) return [];
      const environment = { ...this.#environment, partition };
      const task = new Task(this.#topology, subtopology.nodes, environment, this.#global);
      tasks.set(partition, { task, processed: new Map() });
      return subtopology.stores.map((store) => ({
        topic: changelogName(environment.applicationId, store.name),
        partition,
        take: (record) => task.restore(store, record),
      }));
    });
  }

  /** A task has all of its partitions, or none. */
  remove(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      const subtopology = this.#subtopologyOf.get(topic);
      const tasks = subtopology === undefined ? undefined : this.#tasks.get(subtopology);
      tasks?.get(partition)?.task.close();
      tasks?.delete(partition);
    }
  }

  close(): void {
    for (const { task } of this.#all()) task.close();
  }

  /** Takes the records in. They count as processed once `process` has come to its end. */
  take(block: RecordBlock): void {
    const subtopology = this.#subtopologyOf.get(block.topic);
    if (subtopology === undefined) return;
    // The partition may have left while the next block was waited for.
    const assigned = this.#tasks.get(subtopology)?.get(block.partition);
    assigned?.task.add(block.topic, block.cursor());
    assigned?.processed.set(block.topic, block.nextOffset);
  }

  /** Processes all records, task by task, and yields after each that others may have to wait for. */
  *process(): Generator<void, void, undefined> {
    for (const { task } of this.#all()) {
      while (task.process()) {
        task.punctuateByStreamTime();
        yield;
      }
      task.punctuateByWallClock();
    }
  }

  flush(): void {
    for (const { task } of this.#all()) task.flush();
  }

  /** They are committed: only later ones are of interest. */
  forgetOffsets(): void {
    for (const { processed } of this.#all()) processed.clear();
  }

  /** Whether a processor has asked for a commit since the last call. */
  takeCommitWish(): boolean {
    const wishes = Array.from(this.#all(), ({ task }) => task.takeCommitWish());
    return wishes.includes(true);
  }

  get offsets(): readonly OffsetToCommit[] {
    return Array.from(this.#tasks.values()).flatMap((tasks) =>
      Array.from(tasks).flatMap(([partition, { processed }]) =>
        Array.from(processed, ([topic, offset]) => ({ topic, partition, offset })),
      ),
    );
  }

  *#all(): Generator<AssignedTask, void, undefined> {
    for (const tasks of this.#tasks.values()) yield* tasks.values();
  }
}
