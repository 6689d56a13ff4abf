/**
 * All partitions that groups share on this node, each loaded when a group first uses it, and the timer
 * for the locks of their records.
 *
 * Spec: KIP-932.
 */

import { Deadline, Deadlines } from '@odradek/machines';
import type { DeadLetter, SharePartitionKey } from '@odradek/machines/shares';
import { errorCode } from '@odradek/wire/errors';
import type { Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { ShareStatePersister } from '../coordination/share-state-persister.ts';
import type { OvertakenReaders } from '../replicas/overtaken-readers.ts';
import type { Replica } from '../replicas/replica.ts';
import type { DroppedRecords } from './dropped-records.ts';
import { GroupShareSettings } from './group-share-settings.ts';
import { failed, SharedPartition } from './shared-partition.ts';

interface SharedPartitionsParts {
  readonly config: NodeConfig;
  readonly state: ShareStatePersister;
  readonly overtaken: OvertakenReaders;
  readonly dropped: DroppedRecords;
  readonly onDeadLetters: (partition: SharedPartition, letters: readonly DeadLetter[]) => void;
}

interface Group {
  readonly settings: GroupShareSettings;
  readonly partitions: Map<string, Entry>;
}

interface Entry {
  readonly partition: SharedPartition;
  readonly deadline: Deadline<SharedPartition>;
}

export class SharedPartitions {
  readonly #world: World;
  readonly #parts: SharedPartitionsParts;
  readonly #groups: Map<string, Group> = new Map();
  readonly #deadlines: Deadlines<SharedPartition> = new Deadlines();
  #timer: Timer | undefined;
  #timerMs = 0;

  constructor(world: World, parts: SharedPartitionsParts) {
    this.#world = world;
    this.#parts = parts;
  }

  /** The settings of a group; the same object while the group shares partitions here. */
  settingsOf(groupId: string): GroupShareSettings {
    const group = this.#groups.get(groupId);
    return group?.settings ?? new GroupShareSettings(this.#parts.config, groupId);
  }

  find(groupId: string, topicId: string, partition: number): SharedPartition | undefined {
    return this.#groups.get(groupId)?.partitions.get(`${topicId}:${partition}`)?.partition;
  }

  /** The shared partition of the group. A new one begins to load. */
  of(groupId: string, replica: Replica): SharedPartition {
    const { topicId, partition } = replica;
    const known = this.find(groupId, topicId, partition);
    if (known?.isCurrent === true && known.replica === replica) {
      known.keepOpen();
      return known;
    }
    known?.end(failed(errorCode.NOT_LEADER_OR_FOLLOWER));
    return this.#make({ groupId, topicId, partition }, replica);
  }

  *all(): Generator<SharedPartition> {
    for (const { partitions } of this.#groups.values()) {
      for (const { partition } of partitions.values()) yield partition;
    }
  }

  /** Called when a group has no sessions left here. Its partitions are loaded again if it returns. */
  closeGroup(groupId: string): void {
    const partitions = this.#groups.get(groupId)?.partitions.values() ?? [];
    for (const { partition } of [...partitions]) partition.closeWhenStored();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const partition of [...this.all()]) {
      partition.end(failed(errorCode.NOT_LEADER_OR_FOLLOWER));
    }
  }

  #make(key: SharePartitionKey, replica: Replica): SharedPartition {
    const { config, state, onDeadLetters } = this.#parts;
    let group = this.#groups.get(key.groupId);
    if (group === undefined) {
      const settings = new GroupShareSettings(config, key.groupId);
      group = { settings, partitions: new Map() };
      this.#groups.set(key.groupId, group);
    }
    const { settings, partitions } = group;
    const name = `${key.topicId}:${key.partition}`;
    const partition = new SharedPartition(key, replica, {
      world: this.#world,
      state,
      settings,
      overtaken: this.#parts.overtaken,
      dropped: this.#parts.dropped,
      onChanged: () => this.#schedule(entry),
      onEnd: () => this.#ended(name, entry),
      onDeadLetters,
    });
    const entry: Entry = { partition, deadline: new Deadline(partition) };
    partitions.set(name, entry);
    partition.load();
    return partition;
  }

  #ended(name: string, { partition, deadline }: Entry): void {
    this.#deadlines.cancel(deadline);
    const { groupId } = partition.key;
    const group = this.#groups.get(groupId);
    if (group?.partitions.get(name)?.partition !== partition) return;
    group.partitions.delete(name);
    if (group.partitions.size === 0) this.#groups.delete(groupId);
  }

  #schedule({ partition, deadline }: Entry): void {
    const atMs = partition.nextDeadlineMs;
    if (atMs === undefined) {
      this.#deadlines.cancel(deadline);
      return;
    }
    if (atMs === deadline.atMs) return;
    this.#deadlines.set(deadline, atMs);
    this.#arm();
  }

  #arm(): void {
    const nextMs = this.#deadlines.nextMs();
    if (nextMs === undefined) return;
    // The timer may fire early if deadlines were postponed.
    if (this.#timer !== undefined && this.#timerMs <= nextMs) return;
    this.#timer?.cancel();
    this.#timerMs = nextMs;
    const delayMs = Math.max(0, nextMs - this.#world.clock.monotonicMs());
    this.#timer = this.#world.clock.after(delayMs, () => this.#ring());
  }

  #ring(): void {
    this.#timer = undefined;
    const nowMs = this.#world.clock.monotonicMs();
    for (;;) {
      const due = this.#deadlines.takeDue(nowMs);
      if (due === undefined) break;
      const { subject: partition } = due;
      partition.expire();
      const atMs = partition.nextDeadlineMs;
      if (atMs !== undefined && due.atMs === undefined) this.#deadlines.set(due, atMs);
    }
    this.#arm();
  }
}
