/** The stores that every task can read. They follow all partitions of their topics. */
import type { InputRecords } from '../task/incoming.ts';
import { Task } from '../task/task.ts';
import { groupsOf } from '../topology/groups.ts';
import type { Changelog } from './changelog.ts';
import { findBounds, nameOf } from './log-bounds.ts';
import type { InstanceParts } from './parts.ts';
import { TaskStorage } from './task-storage.ts';

export class GlobalStores {
  readonly task: Task;
  readonly storage: TaskStorage;
  readonly #parts: InstanceParts;
  #isOpen = false;
  #deserialized = Promise.withResolvers<void>();

  constructor(parts: InstanceParts) {
    const { topology, environment, directory, settings } = parts;
    this.#parts = parts;
    this.storage = new TaskStorage('global', directory, settings.inMemoryStores);
    // Their only output would be dead letters, which every instance would repeat at each restore.
    const output = { write: () => undefined };
    const { disk } = this.storage;
    this.task = new Task(topology, [], {
      ...environment,
      partition: 0,
      disk,
      output,
      hasRecordCache: false,
      intercept: undefined,
      wake: () => this.#deserialized.resolve(),
    });
  }

  /** Tasks start only after this, because they expect the records that were there before them. */
  get isRestored(): boolean {
    return this.#isOpen && this.storage.changelogs.every(({ isRestored }) => isRestored);
  }

  async open(): Promise<void> {
    if (this.#isOpen) return;
    const {
      topology,
      admin,
      signal,
      settings: { onRestore },
    } = this.#parts;
    const groups = groupsOf(topology.nodes.values()).filter(({ isGlobal }) => isGlobal);
    const endOffsets = new Map<string, number>();
    for (const { nodes } of groups) {
      const topics = nodes.flatMap((node) => (node.type === 'source' ? node.topics : []));
      const logs = await findBounds(admin, topics, () => true, { signal });
      for (const log of logs) endOffsets.set(nameOf(log), log.endOffset);
      for (const [name, store] of topology.globalStores) {
        if (nodes.some((node) => node.type === 'processor' && node.stores.has(name)))
          this.storage.open(store, logs);
      }
    }
    this.task.addNodes(groups.flatMap(({ nodes }) => nodes));
    for (const changelog of this.storage.changelogs) {
      const endOffset = endOffsets.get(nameOf(changelog)) ?? 0;
      const apply = (records: InputRecords): void => this.#apply(changelog, records);
      changelog.readTo({ role: 'global', endOffset, follows: true, apply, onRestore });
    }
    this.#isOpen = true;
  }

  /** Waits for asynchronous deserializers, until the stores have all records that were read. */
  async settle(): Promise<void> {
    while (this.task.isDeserializing) {
      await this.#deserialized.promise;
      this.#deserialized = Promise.withResolvers<void>();
      this.task.resumeInputs();
      while (this.task.process());
    }
  }

  close(): void {
    this.task.close();
    this.storage.close();
  }

  #apply({ topic, partition }: Changelog, records: InputRecords): void {
    this.task.add(topic, records, partition);
    while (this.task.process());
  }
}
