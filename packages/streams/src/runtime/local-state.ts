/** What an instance shows of its tasks: their stores for queries, and their lag. */
import type { TopicPartition } from '@odradek/client/any-world';
import type { Store, StoreDefinition } from '../stores/definition.ts';
import type { AssignedTask } from './assigned-task.ts';
import type { AssignedTasks } from './assigned-tasks.ts';
import { nameOf } from './log-bounds.ts';
import type { InstanceParts } from './parts.ts';

export type TaskRole = AssignedTask['role'] | 'global';

export interface PartitionPosition extends TopicPartition {
  /** The offset of the next record to process. */
  readonly offset: number;
}

/** One partition of a store. Do not keep it across an `await`: its task may be closed by then. */
export interface LocalStore {
  readonly store: Store;
  readonly partition: number;
  readonly role: TaskRole;
  /** How much input the store reflects. Empty for restoring and standby tasks, where it is unknown. */
  readonly position: readonly PartitionPosition[];
}

/** An input of an active task, or a changelog of any other task. */
export interface PartitionLag extends PartitionPosition {
  readonly task: string;
  readonly role: TaskRole;
  readonly lag: number;
}

export function localStores(
  tasks: AssignedTasks,
  definition: StoreDefinition<Store>,
): readonly LocalStore[] {
  const { global } = tasks;
  if (global.task.state.isGlobal(definition.name)) {
    if (!global.isRestored) return [];
    const position = global.storage.changelogs
      .filter(({ store }) => store === definition.name)
      .map(copyOf);
    return [{ store: global.task.store(definition), partition: 0, role: 'global', position }];
  }
  return tasks.all
    .filter(
      ({ subtopology, hasOpenStores }) => hasOpenStores && subtopology.stores.includes(definition),
    )
    .map(({ task, partition, role, running }) => {
      return { store: task.store(definition), partition, role, position: running?.position ?? [] };
    })
    .sort((a, b) => a.partition - b.partition);
}

export async function findLag(
  tasks: AssignedTasks,
  { consumer }: InstanceParts,
): Promise<readonly PartitionLag[]> {
  const global = {
    id: 'global',
    role: 'global',
    running: undefined,
    storage: tasks.global.storage,
  } as const;
  const positions = [...tasks.all, global].flatMap(({ id, role, running, storage }) =>
    (running?.position ?? storage.changelogs).map((each) => ({ task: id, role, ...copyOf(each) })),
  );
  const ends = new Map(
    (await consumer.endOffsets(positions)).map((end) => [nameOf(end), end.offset]),
  );
  return positions.map((each) => ({
    ...each,
    lag: Math.max(0, (ends.get(nameOf(each)) ?? 0) - each.offset),
  }));
}

function copyOf({ topic, partition, offset }: PartitionPosition): PartitionPosition {
  return { topic, partition, offset };
}
