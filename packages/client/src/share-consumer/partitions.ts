/**
 * The partitions from which a member of a share group has its records: as the coordinator named them,
 * with what the client knows of the cluster, which may be older than the coordinator's view.
 */
import { errorCode, isRetriable } from '@odradek/wire';
import type { Cluster } from '../cluster/cluster.ts';
import { backoffMs } from '../cluster/retry.ts';
import { type TargetAssignment, targetOf } from '../consumer/group/target-assignment.ts';
import { leaderWait } from '../consumer/waits.ts';
import { BrokerError } from '../errors/errors.ts';
import { type PartitionWait } from '../metrics/consumer-counters.ts';
import type { FetchAnswer } from './leader.ts';
import type { SharedPartition } from './session.ts';

export type PartitionAnswer = FetchAnswer['responses'][number]['partitions'][number];

interface Assigned extends SharedPartition {
  /** Nothing is fetched before this time: a pause after a failure. */
  notBeforeMs: number;
}

/** While a topic has no name yet, it is looked for so often. */
const LOOK_MS = 100;
/** Not retriable by Kafka's table, but Java's consumer goes on after them as well. */
const passingCodes: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_SERVER_ERROR,
  errorCode.INCONSISTENT_TOPIC_ID,
]);

export class SharedPartitions {
  readonly #cluster: Cluster;
  readonly #takesAll: boolean;
  #target: TargetAssignment = [];
  #assigned: readonly Assigned[] = [];
  /** Whether all that the coordinator named has a name here. */
  #isWhole = true;

  constructor(cluster: Cluster, takesAll: boolean) {
    this.#cluster = cluster;
    this.#takesAll = takesAll;
  }

  get assigned(): readonly SharedPartition[] {
    return this.#assigned;
  }

  /** What each waits for, where nothing lies ready. */
  waits(lane: string): readonly PartitionWait[] {
    return this.#assigned.map((partition) => leaderWait(partition, this.#cluster, lane));
  }

  /** Calls `onKnown` later if some have no name yet. */
  assign(target: TargetAssignment, onKnown: () => void): void {
    this.#target = target;
    this.#resolve();
    if (!this.#isWhole) this.#cluster.metadata.refresh().then(onKnown, () => undefined);
  }

  /** What can be fetched now, by the broker that leads it. */
  byLeader(): Map<number, SharedPartition[]> {
    if (!this.#isWhole || this.#haveTopicsGrown()) this.#resolve();
    const nowMs = this.#nowMs();
    const byLeader = new Map<number, SharedPartition[]>();
    for (const partition of this.#assigned) {
      if (partition.notBeforeMs > nowMs) continue;
      const { topic, partition: index } = partition;
      const leader = this.#cluster.metadata.topology.leaderOf(topic, index);
      if (leader === undefined) {
        this.#pause(partition);
        continue;
      }
      const known = byLeader.get(leader.id);
      if (known === undefined) byLeader.set(leader.id, [partition]);
      else known.push(partition);
    }
    return byLeader;
  }

  /** When more may be had than `byLeader` says now. */
  get nextMs(): number {
    const nowMs = this.#nowMs();
    let nextMs = this.#isWhole ? Number.POSITIVE_INFINITY : nowMs + LOOK_MS;
    for (const { notBeforeMs } of this.#assigned) {
      if (notBeforeMs > nowMs) nextMs = Math.min(nextMs, notBeforeMs);
    }
    return nextMs;
  }

  /** Nothing could be fetched of the partition. Answers an error that will not pass. */
  noteError(partition: SharedPartition, part: PartitionAnswer): BrokerError | undefined {
    const { topicId, partition: index, topic } = partition;
    const { errorCode: code, errorMessage, currentLeader } = part;
    if (code === errorCode.CORRUPT_MESSAGE || (!isRetriable(code) && !passingCodes.has(code))) {
      return new BrokerError(code, `reading ${topic}-${index}`, errorMessage);
    }
    const { topology } = this.#cluster.metadata;
    const { leaderId, leaderEpoch } = currentLeader;
    if (topology.applyLeader(partition, leaderId, leaderEpoch)) return undefined;
    topology.noteError(partition, code, this.#cluster.world.clock.monotonicMs());
    for (const each of this.#assigned) {
      if (each.topicId === topicId && each.partition === index) this.#pause(each);
    }
    return undefined;
  }

  #pause(partition: Assigned): void {
    const { metadata, world, settings } = this.#cluster;
    partition.notBeforeMs = this.#nowMs() + backoffMs(world, settings, 0);
    metadata.find(partition.topic);
    metadata.refreshSoon();
  }

  /** Those that have no name yet are asked for. */
  #resolve(): void {
    const { metadata } = this.#cluster;
    const { partitions, isWhole } = targetOf(this.#wanted(), metadata.topology);
    this.#isWhole = isWhole;
    this.#assigned = partitions.map((each) => ({ ...each, notBeforeMs: 0 }));
    if (!isWhole) metadata.refreshSoon();
  }

  /** Brokers lock records for any member that asks: an assignment only spreads the fetches. */
  #wanted(): TargetAssignment {
    if (!this.#takesAll) return this.#target;
    return this.#target.map((each) => ({
      topicId: each.topicId,
      partitions: Array.from({ length: this.#countOf(each) }, (_, index) => index),
    }));
  }

  #haveTopicsGrown(): boolean {
    if (!this.#takesAll) return false;
    return this.#target.reduce((sum, each) => sum + this.#countOf(each), 0) > this.#assigned.length;
  }

  #countOf({ topicId, partitions }: TargetAssignment[number]): number {
    const { topology } = this.#cluster.metadata;
    const known = topology.topic(topology.nameOf(topicId) ?? '')?.partitions.length ?? 0;
    return partitions.reduce((count, index) => Math.max(count, index + 1), known);
  }

  #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs();
  }
}
