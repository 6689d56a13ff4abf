/** The tasks of one instance: creates, restores and closes them as its assignment changes. */
import {
  ClientError,
  type Consumer,
  type RecordBlock,
  type StreamsGroupView,
  type TopicPartition,
} from '@odradek/client/any-world';
import type { TaskIds } from '@odradek/machines/streams-tasks';
import { AssignedTask, taskId } from './assigned-task.ts';
import type { Changelog } from './changelog.ts';
import { ChangelogReader } from './changelog-reader.ts';
import { GlobalStores } from './global-stores.ts';
import { OffsetLookup } from './offset-lookup.ts';
import { PartitionerCheck } from './partitioner-check.ts';
import type { InstanceParts } from './parts.ts';
import type { RunningTask } from './running-task.ts';
import { type Subtopology, topicsOf } from './subtopologies.ts';

/** The coordinator revokes a standby task before it makes it active, so its state is kept for a while. */
const STANDBY_LINGER_MS = 30_000;

export class AssignedTasks {
  readonly #parts: InstanceParts;
  readonly #subtopologyOf: ReadonlyMap<string, Subtopology>;
  readonly #tasks = new Map<string, AssignedTask>();
  readonly #lookup: OffsetLookup;
  readonly #reader: ChangelogReader;
  readonly #partitioners: PartitionerCheck;
  /** Of the active site, when all tasks were last discarded or first checked. */
  #term: number | undefined;
  global: GlobalStores;
  createdCount = 0;

  constructor(parts: InstanceParts, restoreConsumer: Consumer) {
    this.#parts = parts;
    this.#lookup = new OffsetLookup(parts);
    this.#reader = new ChangelogReader(restoreConsumer, parts.world.clock);
    this.#partitioners = new PartitionerCheck(parts);
    this.global = new GlobalStores(parts);
    this.#subtopologyOf = new Map(
      parts.subtopologies.flatMap((each) =>
        topicsOf(each.told).map((topic) => [topic, each] as const),
      ),
    );
  }

  get all(): readonly AssignedTask[] {
    return Array.from(this.#tasks.values());
  }

  get running(): readonly RunningTask[] {
    return this.all.flatMap(({ running }) => running ?? []);
  }

  get isRestoring(): boolean {
    return !this.global.isRestored || this.all.some(({ role }) => role === 'restoring');
  }

  /** Whether another site has taken over since the tasks were last discarded. */
  get isAfterTakeover(): boolean {
    return this.#newTerm > 0 || this.#hasOutdatedStores;
  }

  /** The term of a site that has taken over meanwhile, or 0. */
  get #newTerm(): number {
    const { latest = 0 } = this.#parts.admin.terms;
    return latest > (this.#term ?? Infinity) ? latest : 0;
  }

  /** A store of an earlier term may have lost records. Its changelog alone does not tell: the new site may lack that topic. */
  get #hasOutdatedStores(): boolean {
    const { terms } = this.#parts.admin;
    const newTerm = this.#newTerm;
    const isOutdated = ({ topic, partition, term }: Changelog): boolean =>
      Math.max(newTerm, terms.known(topic, partition)) > term;
    return [this.global, ...this.#tasks.values()].some(({ storage }) =>
      storage.changelogs.some(isOutdated),
    );
  }

  /** The open tasks, and those with these ids. */
  stored(ids: readonly string[]): readonly TaskIds[] {
    const parts = [...new Set([...this.#tasks.keys(), ...ids])].map((id) => id.split('_'));
    return Array.from(
      Map.groupBy(parts, ([id = '']) => id),
      ([subtopologyId, own]) => ({
        subtopologyId,
        partitions: own.map(([, partition]) => Number(partition)),
      }),
    );
  }

  /** The active tasks that read some of these partitions. */
  activeFor(partitions: readonly TopicPartition[]): readonly AssignedTask[] {
    const ids = new Set(partitions.map((partition) => this.#idOf(partition)));
    return this.all.filter(({ id, role }) => ids.has(id) && role !== 'standby');
  }

  /** Fetches nothing of these partitions, and drops what was fetched, until their task sets the position. */
  holdBack(partitions: readonly TopicPartition[]): void {
    const { consumer } = this.#parts;
    consumer.pause(partitions);
    for (const partition of partitions) consumer.seek(partition, 0);
  }

  /** Creates the tasks that are assigned and missing, and closes standby tasks that have moved. */
  reconcile(group: StreamsGroupView | undefined): void {
    const { consumer, subtopologies, world, directory } = this.#parts;
    const nowMs = world.clock.monotonicMs();
    for (const inputs of Map.groupBy(consumer.assignment, (each) => this.#idOf(each)).values()) {
      const [first] = inputs;
      if (first === undefined) continue;
      const task = this.#ensure(this.#subtopologyOf.get(first.topic), first.partition, nowMs);
      if (task?.role !== 'standby') continue;
      this.holdBack(inputs);
      task.activate(inputs);
    }
    for (const { subtopologyId, partitions } of group?.standbyTasks ?? []) {
      const subtopology = subtopologies.find(({ told }) => told.id === subtopologyId);
      for (const partition of partitions) this.#ensure(subtopology, partition, nowMs);
    }
    this.release(this.all.filter(({ assignedMs }) => nowMs - assignedMs > STANDBY_LINGER_MS));
    if (group?.isReady === true) directory?.removeUnused((id) => this.#tasks.has(id));
  }

  /** Applies changelog records, and starts the tasks that are restored. Returns whether it read any. */
  async restore(): Promise<boolean> {
    await this.global.open();
    const { all, global } = this;
    this.#lookup.update(all);
    const hasRead = await this.#reader.read(
      [global, ...all].flatMap(({ storage }) => storage.changelogs),
    );
    this.demandCurrentStores();
    await global.settle();
    if (global.isRestored) for (const task of all) task.startIfRestored();
    return hasRead;
  }

  demandCurrentStores(): void {
    this.#term ??= this.#parts.admin.terms.latest;
    if (this.#hasOutdatedStores)
      throw new ClientError('another site has taken over', { isRetriable: true });
  }

  /** Takes all blocks of a poll. Those of a task that was closed during the poll are dropped. */
  take(blocks: readonly RecordBlock[]): void {
    for (const block of blocks) {
      this.#partitioners.check(block);
      this.#tasks.get(this.#idOf(block))?.running?.take(block);
    }
    for (const task of this.running) task.followConsumer();
  }

  /** Pauses the inputs whose records pile up. */
  limitInput(): void {
    const { consumer } = this.#parts;
    const paused = this.running.flatMap((task) => task.limitInput());
    if (paused.length === 0 || !this.running.some(({ isStarved }) => isStarved)) return;
    const { bufferedBytes, bufferBytesMax } = consumer.metrics();
    if (bufferedBytes < bufferBytesMax) return;
    // Their prefetched records would keep the consumer from fetching those that a task waits for.
    for (const input of paused) consumer.seek(input, input.endOffset);
  }

  /** Saves the stores on disk. Only allowed directly after a commit. */
  checkpoint(): void {
    this.global.storage.checkpoint();
    for (const task of this.all) {
      if (!task.task.isDraining) task.storage.checkpoint();
      // The committed offsets, up to which it may read, have moved on.
      if (task.role === 'standby' && task.sourcePartitions.length + task.timedInputs.length > 0)
        task.needsOffsets = true;
    }
  }

  /** Saves and closes tasks that have nothing uncommitted. */
  release(tasks: readonly AssignedTask[]): void {
    for (const { storage } of tasks) storage.checkpoint();
    this.#close(tasks);
  }

  /** Closes the active tasks without saving them. `reconcile` starts them again from the last commit. */
  discardActive(): void {
    this.#close(this.all.filter(({ role }) => role !== 'standby'));
    this.#reader.rewind();
  }

  discardAll(): void {
    this.#close(this.all);
    this.global.close();
    this.global = new GlobalStores(this.#parts);
    this.#term = this.#parts.admin.terms.latest;
  }

  #close(tasks: readonly AssignedTask[]): void {
    for (const task of tasks) {
      this.#tasks.delete(task.id);
      task.close();
    }
  }

  #idOf({ topic, partition }: TopicPartition): string {
    return taskId(this.#subtopologyOf.get(topic)?.told.id ?? '', partition);
  }

  /** A new task is a standby until it is activated. */
  #ensure(
    subtopology: Subtopology | undefined,
    partition: number,
    nowMs: number,
  ): AssignedTask | undefined {
    if (subtopology === undefined) return undefined;
    const known = this.#tasks.get(taskId(subtopology.told.id, partition));
    const task = known ?? new AssignedTask(this.#parts, subtopology, partition, this.global.task);
    if (known === undefined) this.createdCount++;
    this.#tasks.set(task.id, task);
    task.assignedMs = nowMs;
    return task;
  }
}
