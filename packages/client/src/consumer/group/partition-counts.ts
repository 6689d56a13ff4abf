/**
 * The partition counts that the leader of a classic group has assigned. The coordinator does not watch
 * them: the leader starts a rebalance when a topic got more partitions, or was created.
 */
import type { Cluster } from '../../cluster/cluster.ts';

/** How often to ask for topics that do not exist yet. */
const MISSING_CHECK_MS = 2000;

export class PartitionCounts {
  readonly byTopic = new Map<string, number>();
  readonly #cluster: Cluster;
  readonly #topics: readonly string[];
  #checkedVersion = -1;
  #askAgainMs = 0;

  /** `topics` are those to which any member is subscribed. */
  static async of(cluster: Cluster, topics: Iterable<string>): Promise<PartitionCounts> {
    const names = [...new Set(topics)];
    for (const topic of names) cluster.metadata.find(topic);
    await cluster.metadata.refresh();
    return new PartitionCounts(cluster, names);
  }

  private constructor(cluster: Cluster, topics: readonly string[]) {
    this.#cluster = cluster;
    this.#topics = topics;
    for (const topic of topics) {
      const known = cluster.metadata.topology.topic(topic);
      if (known !== undefined) this.byTopic.set(topic, known.partitions.length);
    }
  }

  /** Cheap enough for each poll. */
  haveChanged(): boolean {
    if (this.byTopic.size < this.#topics.length) this.#askForMissing();
    const { topology } = this.#cluster.metadata;
    if (this.#checkedVersion === topology.version) return false;
    this.#checkedVersion = topology.version;
    return this.#topics.some((topic) => {
      const count = topology.topic(topic)?.partitions.length;
      return count !== undefined && count !== (this.byTopic.get(topic) ?? 0);
    });
  }

  #askForMissing(): void {
    const { metadata, world } = this.#cluster;
    const nowMs = world.clock.monotonicMs();
    if (nowMs < this.#askAgainMs) return;
    this.#askAgainMs = nowMs + MISSING_CHECK_MS;
    metadata.addNew(this.#topics, { create: false });
    metadata.refreshNewSoon();
  }
}
