/** Keeps a process of Java's Kafka Streams out of its group if its local stores are from before the last failover. */
import { failoverTermOf } from '@odradek/machines/cluster';
import type { StreamsProcess } from '@odradek/machines/groups';
import type { World } from '@odradek/world';
import type { GroupPartitionHost } from './group-partition-host.ts';
import type { ClusterView } from './internal-topic.ts';

export const STALE_STORES =
  'The local stores of this Kafka Streams instance are from before a failover, and may have records that were lost. Delete its state directory, and start it again.';

export class StaleStores {
  readonly #world: World;
  readonly #metadata: ClusterView;

  constructor(world: World, metadata: ClusterView) {
    this.#world = world;
    this.#metadata = metadata;
  }

  refuses(
    host: GroupPartitionHost,
    { groupId, clientId, clientHost }: Record<'groupId' | 'clientId' | 'clientHost', string>,
    process: StreamsProcess | undefined,
  ): boolean {
    const term = failoverTermOf(this.#metadata.state);
    if (term === 0 || process === undefined) return false;
    const { isStale, entries } = host.groups.streamsProcesses.judge(groupId, process, term);
    host.write(entries);
    // A classic group's response has no place for the reason.
    if (isStale) this.#world.report.warn(STALE_STORES, { group: groupId, clientId, clientHost });
    return isStale;
  }
}
