/** The stores that every task can read. They follow all partitions of their topics. */
import { type Admin, isBrokerError, type TopicPartition } from '@odradek/client/any-world';
import { isPreparable } from '../records/preparable.ts';
import type { InputRecords } from '../task/incoming.ts';
import { Task } from '../task/task.ts';
import { groupsOf } from '../topology/groups.ts';
import type { Topology } from '../topology/topology.ts';
import type { Changelog } from './changelog.ts';
import { findBounds, type LogBounds, nameOf } from './log-bounds.ts';
import type { InstanceParts } from './parts.ts';
import { SplitKeyCheck } from './split-key-check.ts';
import { TaskStorage } from './task-storage.ts';
import { missingGlobalInput } from './versions/changes.ts';
import type { StateChange } from './versions/state-change.ts';

const GROWTH_CHECK_MS = 10_000;
const SERDE_CHECK_MS = 1000;
const CHECKS_PER_WARNING = 10;

export class GlobalStores {
  readonly task: Task;
  readonly storage: TaskStorage;
  readonly #parts: InstanceParts;
  readonly #topicIds = new Map<string, string>();
  readonly #splitKeys = new Map<string, SplitKeyCheck>();
  /** Set once a record has failed. The changelogs are then ahead of the stores, which must be opened again. */
  hasFailed = false;
  #isOpen = false;
  #growthCheckAtMs = 0;
  /** The partitions that the last check has found. */
  #added: readonly LogBounds[] = [];
  #deserialized = Promise.withResolvers<void>();

  constructor(parts: InstanceParts) {
    const { topology, environment } = parts;
    this.#parts = parts;
    this.storage = new TaskStorage('global', parts);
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

  /** A topic that was deleted and created again. Its store has the rows of both. */
  get recreatedTopic(): string | undefined {
    for (const log of this.#added) if (this.#isRecreated(log)) return log.topic;
    return undefined;
  }

  async open(): Promise<void> {
    if (this.#isOpen) return this.#followGrowth();
    const { topology, admin, signal, world } = this.#parts;
    const groups = groupsOf(topology.nodes.values()).filter(({ isGlobal }) => isGlobal);
    const endOffsets = new Map<string, number>();
    for (const { nodes } of groups) {
      const topics = nodes.flatMap((node) => (node.type === 'source' ? node.topics : []));
      const logs = await findBounds(admin, topics, () => true, { signal }).catch(
        (error: unknown) => {
          if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
          const message = `the topic ${topics.join(', ')} of a global store does not exist: create it, and start the instance again`;
          throw new Error(message, { cause: error });
        },
      );
      for (const log of logs) {
        endOffsets.set(nameOf(log), log.endOffset);
        this.#topicIds.set(log.topic, log.topicId);
        if (log.partition === 0 || this.#splitKeys.has(log.topic)) continue;
        const hasSchemaId = nodes.some((node) => node.type === 'source' && isPreparable(node.key));
        this.#splitKeys.set(log.topic, new SplitKeyCheck(world.report, log.topic, hasSchemaId));
      }
      for (const [name, store] of topology.globalStores) {
        if (nodes.some((node) => node.type === 'processor' && node.stores.has(name)))
          this.storage.open(store, logs);
      }
    }
    this.task.addNodes(groups.flatMap(({ nodes }) => nodes));
    for (const changelog of this.storage.changelogs)
      this.#follow(changelog, endOffsets.get(nameOf(changelog)) ?? 0);
    this.#isOpen = true;
  }

  /** Waits for asynchronous deserializers, until the stores have all records that were read. */
  async settle(): Promise<void> {
    const { world, signal } = this.#parts;
    for (let waitCount = 0; this.task.isDeserializing;) {
      // Nothing wakes it when a serde is to be tried again.
      const timer = world.clock.after(SERDE_CHECK_MS, () => {
        if (++waitCount % CHECKS_PER_WARNING === 0)
          world.report.warn('a global store waits for the serde of a record; check its registry');
        this.#deserialized.resolve();
      });
      await this.#deserialized.promise;
      timer.cancel();
      if (waitCount > 0) signal.throwIfAborted();
      this.#deserialized = Promise.withResolvers<void>();
      this.#process(() => this.task.resumeInputs());
    }
  }

  close(): void {
    this.task.close();
    this.storage.close();
  }

  #follow(changelog: Changelog, endOffset: number): void {
    const apply = (records: InputRecords): void => this.#apply(changelog, records);
    const { onRestore } = this.#parts.settings;
    changelog.readTo({ role: 'global', endOffset, follows: true, apply, onRestore });
  }

  #isRecreated({ topic, topicId }: Pick<LogBounds, 'topic' | 'topicId'>): boolean {
    return this.#topicIds.get(topic) !== topicId;
  }

  /** Looks for new partitions and topics in the background, since no task may wait for that. */
  #followGrowth(): void {
    const { world, admin, signal } = this.#parts;
    const { changelogs } = this.storage;
    const isNew = (log: TopicPartition): boolean =>
      !changelogs.some((each) => nameOf(each) === nameOf(log));
    if (this.recreatedTopic !== undefined) return;
    if (this.#added.length > 0) {
      for (const log of this.#added.filter(isNew)) {
        const store = changelogs.find(({ topic }) => topic === log.topic)?.store ?? '';
        const risk = 'a key that has moved to it may get its older value back at the next restore';
        world.report.warn('a global store reads a new partition', {
          store,
          partition: nameOf(log),
          risk,
        });
        this.#follow(this.storage.extend(store, log), 0);
      }
      this.#added = [];
    }
    if (changelogs.length === 0 || world.clock.monotonicMs() < this.#growthCheckAtMs) return;
    this.#growthCheckAtMs = Number.POSITIVE_INFINITY;
    void findBounds(
      admin,
      changelogs.map(({ topic }) => topic),
      (log) => isNew(log) || this.#isRecreated(log),
      { signal },
    )
      .catch((error: unknown) => {
        if (!signal.aborted)
          world.report.warn('cannot look for new partitions of global stores', {
            error: String(error),
            ...(isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION') && {
              todo: 'create the topic again: no instance can start without it',
            }),
          });
        return [];
      })
      .then((added) => {
        this.#added = added;
        this.#growthCheckAtMs = world.clock.monotonicMs() + GROWTH_CHECK_MS;
      });
  }

  #apply({ topic, partition }: Changelog, records: InputRecords): void {
    const watched = this.#splitKeys.get(topic)?.watch(records, partition) ?? records;
    this.#process(() => this.task.add(topic, watched, partition));
  }

  #process(feed: () => void): void {
    try {
      feed();
      while (this.task.process());
    } catch (error) {
      this.hasFailed = true;
      throw error;
    }
  }
}

/** An input like any other for the check of a version, although no group knows it. */
export async function missingGlobalTopics(
  { nodes }: Topology,
  admin: Admin,
): Promise<StateChange[]> {
  const topics = groupsOf(nodes.values())
    .filter(({ isGlobal }) => isGlobal)
    .flatMap((group) => group.nodes.flatMap((node) => (node.type === 'source' ? node.topics : [])));
  const existing = topics.length === 0 ? [] : await admin.listTopics();
  return topics
    .filter((topic) => !existing.some(({ name }) => name === topic))
    .map(missingGlobalInput);
}
