/**
 * Which processes of Java's Kafka Streams have local stores from before the last failover. Java would go on with
 * them, although they may have records that are lost. A process keeps its id in its state directory, so it has a
 * new id once that directory is emptied.
 */
import type { GroupEntry, StreamsProcessEntry } from './entries.ts';
import type { GroupTable } from './group-table.ts';

export interface StreamsProcess {
  readonly processId: string;
  /** Whether it reports offsets of local stores. Not each of its threads does. */
  readonly hasStores: boolean;
}

/** The name of the assignor of Java's Kafka Streams in classic groups. */
export const STREAMS_PROTOCOL = 'stream';
/** For each group. Without a persistent state directory, each start of an instance adds a process. */
const PROCESSES_MAX = 10_000;

export class StreamsProcesses {
  readonly #groups: GroupTable;
  /** The oldest of a group first. */
  readonly #known = new Map<string, Map<string, NonNullable<StreamsProcessEntry['value']>>>();
  /** The groups whose last loaded commit was in a transaction. */
  readonly #exactlyOnce = new Set<string>();

  constructor(groups: GroupTable) {
    this.#groups = groups;
  }

  apply({ groupId, processId, value }: StreamsProcessEntry): void {
    const processes = this.#known.get(groupId) ?? new Map();
    processes.delete(processId);
    if (value !== null) processes.set(processId, value);
    if (processes.size > 0) this.#known.set(groupId, processes);
    else this.#known.delete(groupId);
  }

  commitLoaded(groupId: string, { isTransactional }: { readonly isTransactional: boolean }): void {
    if (isTransactional) this.#exactlyOnce.add(groupId);
    else this.#exactlyOnce.delete(groupId);
  }

  /**
   * The members at the recovery point are stale, whatever they report later. With exactly-once processing, a
   * process empties its stores itself when its transaction fails, so it is judged when it joins again.
   */
  failedOver(
    term: number,
    topics: Iterable<string>,
    processOf: (subscription: Uint8Array) => StreamsProcess | undefined,
  ): GroupEntry[] {
    const changelogs = [...topics].filter((name) => name.endsWith('-changelog'));
    return [...this.#groups.all()].flatMap((group) => {
      const { groupId } = group;
      if (this.#exactlyOnce.has(groupId)) return [];
      if (!changelogs.some((name) => name.startsWith(`${groupId}-`))) return [];
      const ids = new Set<string>();
      if (group.type === 'streams')
        for (const { processId } of group.members.values()) ids.add(processId);
      if (group.type === 'classic')
        for (const member of group.members.values()) {
          const subscription = member.metadata(STREAMS_PROTOCOL);
          const process = subscription && processOf(subscription);
          if (process !== undefined) ids.add(process.processId);
        }
      return [...ids].map((id) => entryOf(groupId, id, { term, isStale: true }));
    });
  }

  /** The first join after the failover of `term` decides: a process that has stores already is stale. */
  judge(
    groupId: string,
    { processId, hasStores }: StreamsProcess,
    term: number,
  ): { readonly isStale: boolean; readonly entries: GroupEntry[] } {
    const processes = this.#known.get(groupId);
    const known = processes?.get(processId);
    if (known?.term === term) return { isStale: known.isStale, entries: [] };
    const entries = [entryOf(groupId, processId, { term, isStale: hasStores })];
    const [oldest] = processes?.keys() ?? [];
    if (oldest !== undefined && known === undefined && (processes?.size ?? 0) >= PROCESSES_MAX)
      entries.push(entryOf(groupId, oldest, null));
    return { isStale: hasStores, entries };
  }

  /** For each group that no longer exists. */
  *tombstones(): Generator<GroupEntry> {
    for (const [groupId, processes] of this.#known) {
      if (this.#groups.get(groupId) !== undefined) continue;
      for (const processId of processes.keys()) yield entryOf(groupId, processId, null);
    }
  }
}

function entryOf(
  groupId: string,
  processId: string,
  value: StreamsProcessEntry['value'],
): GroupEntry {
  return { type: 'streams-process', groupId, processId, value };
}
