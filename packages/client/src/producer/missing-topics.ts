/** Topics and partitions that were deleted while batches wait for them. Those would otherwise expire minutes later, without a word until then. */
import type { Cluster } from '../cluster/cluster.ts';
import { ClientError } from '../errors/errors.ts';
import type { ProducerSettings } from './options.ts';
import type { PartitionQueue } from './partition-queue.ts';

/** A broker may learn of a new topic a little later than another. */
const REPORT_AFTER_MS = 3000;

export class MissingTopics {
  readonly #cluster: Cluster;
  readonly #settings: ProducerSettings;
  /** Infinity once it is reported. */
  readonly #sinceMs = new Map<string, number>();

  constructor(cluster: Cluster, settings: ProducerSettings) {
    this.#cluster = cluster;
    this.#settings = settings;
  }

  /** For a topic with a batch that has no leader. */
  lookFor(topic: string): void {
    const { metadata, world } = this.#cluster;
    metadata.find(topic, { create: this.#settings.mayCreate(topic) });
    metadata.refreshSoon();
    if (!metadata.isMissing(topic)) return this.found(topic);
    const nowMs = world.clock.monotonicMs();
    const sinceMs = this.#sinceMs.get(topic) ?? nowMs;
    const isDue = nowMs - sinceMs >= REPORT_AFTER_MS;
    this.#sinceMs.set(topic, isDue ? Number.POSITIVE_INFINITY : sinceMs);
    if (!isDue) return;
    world.report.warn('records wait for a topic that was deleted', {
      topic,
      todo: 'create it again',
    });
    this.#settings.onTopicMissing?.(topic, { isMissing: true });
  }

  /** The error for the batches of a partition that its recreated topic does not have. */
  fatalError({ topic, index, first }: PartitionQueue, nowMs: number): Error | undefined {
    const { topology } = this.#cluster.metadata;
    const count = topology.topic(topic)?.partitions.length ?? 0;
    if (count === 0 || index < count || !topology.wasRecreated(topic)) return undefined;
    if (first === undefined || nowMs - first.createdMs < REPORT_AFTER_MS) return undefined;
    return new ClientError(
      `${topic}-${index}: not written, because the topic was recreated with fewer partitions (${count})`,
      { isRetriable: true, advice: 'Send the records again.' },
    );
  }

  found(topic: string): void {
    if (this.#sinceMs.size === 0) return;
    if (this.#sinceMs.get(topic) === Number.POSITIVE_INFINITY)
      this.#settings.onTopicMissing?.(topic, { isMissing: false });
    this.#sinceMs.delete(topic);
  }
}
