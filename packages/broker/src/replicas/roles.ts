/**
 * Makes replicas leaders or followers, as the metadata says. It holds what they share: the rules
 * for leaders, the changes of in-sync sets on their way to the controller, the fetchers, and the
 * timer that finds followers that lag.
 *
 * `replica-set.ts` knows which partitions this node has, and where.
 * Spec: KIP-841 and KIP-903 (which brokers may be in sync), KIP-966.
 */
import type { Immutable } from '@odradek/machines';
import { NO_LEADER, type Partition } from '@odradek/machines/cluster';
import {
  applyChange,
  type FollowerBrokers,
  type InSyncProposal,
  type LeaderRules,
  PartitionLeader,
} from '@odradek/machines/replication';
import type { DiskError, Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { BufferPool } from '../net/buffer-pool.ts';
import { leadWithGaps } from './compacted-gaps.ts';
import { Fetchers, type FetchersParts } from './fetchers.ts';
import { InSyncReports } from './in-sync-reports.ts';
import { isAheadOf } from './last-epoch.ts';
import { Leadership, type ProposalAnswer } from './leadership.ts';
import type { LostLeaders } from './lost-leaders.ts';
import type { Replica } from './replica.ts';

export interface RolesParts {
  readonly config: NodeConfig;
  readonly metadata: Pick<Metadata, 'nodeId' | 'brokerEpoch' | 'state' | 'submit'>;
  /** The other brokers; a node that is alone has none. */
  readonly peers: FetchersParts['peers'] | undefined;
  readonly pool: BufferPool;
  readonly lostLeaders: LostLeaders;
  /** The disk of a replica has failed. */
  readonly failed: (replica: Replica, error: DiskError) => void;
}

/** The rules of one topic: partitions of it share them. */
interface TopicRules extends LeaderRules {
  minInSyncReplicas: number;
}

export class Roles {
  readonly reports: InSyncReports;
  /** Records below a high watermark that followers had to remove. */
  readonly truncated = { committedRecords: 0 };
  readonly fetchers: Fetchers | undefined;
  readonly #world: World;
  readonly #parts: RolesParts;
  readonly #brokers: FollowerBrokers;
  readonly #rules = new Map<string, TopicRules>();
  /** Leaders that have followers. */
  readonly #leading = new Set<Replica>();
  #timer: Timer | undefined;
  #avoided: ReadonlySet<number> = new Set();

  constructor(world: World, parts: RolesParts) {
    this.#world = world;
    this.#parts = parts;
    const { metadata, peers } = parts;
    this.reports = new InSyncReports(world, metadata);
    this.fetchers =
      peers === undefined
        ? undefined
        : new Fetchers(world, { ...parts, peers, counts: this.truncated });
    this.#brokers = {
      epochOf: (id) => {
        const broker = metadata.state.brokers.get(id);
        return broker === undefined || broker.fenced ? -1 : broker.epoch;
      },
      isShuttingDown: (id) => metadata.state.brokers.get(id)?.inControlledShutdown ?? false,
      isAvoided: (id) => this.#avoided.has(id),
    };
  }

  /** Leaders that have followers. */
  get leading(): ReadonlySet<Replica> {
    return this.#leading;
  }

  /** Makes the replica what the metadata says that it is. */
  apply(replica: Replica, partition: Immutable<Partition>): void {
    if (replica.closed) return;
    const { nodeId } = this.#parts.metadata;
    const { addingReplicas, isr } = partition;
    replica.isArriving = addingReplicas.includes(nodeId) && !isr.includes(nodeId);
    if (partition.leader !== nodeId) {
      this.#makeFollower(replica, partition);
    } else if (partition.replicas.length > 1 && this.#isPredecessorRegistered) {
      // As the only in-sync replica it would commit the end of a log that may be an old copy.
      this.#makeFollower(replica, { ...partition, leader: NO_LEADER });
    } else if (isAheadOf(replica.log, partition.leaderEpoch)) {
      // Epochs in a log never decrease. `replica-claims.ts` asks for a higher one.
      const fields = { topic: replica.topic, partition: replica.partition };
      const message = 'a log is newer than the metadata, and waits for a higher leader epoch';
      this.#world.report.warn(message, fields);
      this.#makeFollower(replica, { ...partition, leader: NO_LEADER });
    } else {
      this.#makeLeader(replica, partition);
    }
  }

  /** The replica is closed, or is removed. */
  remove(replica: Replica): void {
    this.#leading.delete(replica);
    this.fetchers?.remove(replica);
    this.#stopIdleTimer();
  }

  /** A topic's settings have changed, or those of all topics. */
  configure(topic: string | undefined): void {
    const changed = topic === undefined ? this.#rules.keys() : [topic];
    for (const name of changed) {
      const rules = this.#rules.get(name);
      if (rules !== undefined) rules.minInSyncReplicas = this.#minInSync(name);
    }
    // With a smaller min.insync.replicas, more may be committed.
    for (const replica of this.#leading) {
      if (topic === undefined || replica.topic === topic) replica.leadership?.onChanged?.();
    }
  }

  /** The leaders here drop these sick followers, as far as `min.insync.replicas` allows. */
  avoid(brokerIds: ReadonlySet<number>): void {
    this.#avoided = brokerIds;
    if (brokerIds.size === 0) return;
    for (const replica of this.#leading) replica.leadership?.shrink(replica.log.writtenEndOffset);
  }

  /** No topic of this name is left. */
  forgetTopic(topic: string): void {
    this.#rules.delete(topic);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#leading.clear();
    this.fetchers?.stop();
    this.reports.stop();
  }

  /** The metadata then names the last process as leader. The registration of this one ends that. */
  get #isPredecessorRegistered(): boolean {
    const { state, nodeId, brokerEpoch } = this.#parts.metadata;
    return brokerEpoch < 0 || (state.brokers.get(nodeId)?.epoch ?? brokerEpoch) < brokerEpoch;
  }

  #makeLeader(replica: Replica, partition: Immutable<Partition>): void {
    this.fetchers?.remove(replica);
    const isRegistered = this.#parts.metadata.brokerEpoch >= 0;
    applyChange(replica.reconciliation, { type: 'leads', isRegistered });
    if (!replica.isLeader) leadWithGaps(replica, this.#world);
    if (partition.replicas.length === 1) {
      this.#leading.delete(replica);
      replica.becomeLeader(partition.leaderEpoch, undefined);
      this.#stopIdleTimer();
      return;
    }
    const leadership = replica.leadership ?? this.#newLeadership(replica);
    leadership.update(partition, replica.endOffset);
    replica.becomeLeader(leadership.leader.leaderEpoch, leadership);
    this.#leading.add(replica);
    this.#startTimer();
  }

  #makeFollower(replica: Replica, partition: Immutable<Partition>): void {
    this.#leading.delete(replica);
    if (partition.isr.length + partition.eligibleLeaderReplicas.length === 0)
      applyChange(replica.reconciliation, { type: 'recoveryBegan' });
    replica.becomeFollower(partition.leaderEpoch);
    if (partition.leader < 0) this.fetchers?.remove(replica);
    else this.fetchers?.add(replica, partition.leader);
    this.#stopIdleTimer();
  }

  #newLeadership(replica: Replica): Leadership {
    const { metadata } = this.#parts;
    const start = {
      id: metadata.nodeId,
      brokerEpoch: () => metadata.brokerEpoch,
      highWatermark: replica.highWatermark,
    };
    const leader = new PartitionLeader(start, this.#brokers, this.#rulesOf(replica.topic));
    return new Leadership({
      clock: this.#world.clock,
      leader,
      propose: (proposal, isAwaited, answered) =>
        this.#propose(replica, proposal, isAwaited, answered),
    });
  }

  #propose(
    { topic, topicId, partition }: Replica,
    proposal: InSyncProposal,
    isAwaited: () => boolean,
    answered: (answer: ProposalAnswer) => void,
  ): void {
    const { type, changed, newIsr } = proposal;
    const what = type === 'expand' ? 'comes into sync' : 'is out of sync';
    this.#world.report.info(`a replica ${what}`, {
      topic,
      partition,
      brokers: changed.join(),
      inSync: newIsr.map(({ brokerId }) => brokerId).join(),
    });
    this.reports.add({ topicId, partition, proposal, isAwaited, answered });
  }

  #rulesOf(topic: string): LeaderRules {
    let rules = this.#rules.get(topic);
    if (rules === undefined) {
      const lagTimeMaxMs = this.#parts.config.get('replica.lag.time.max.ms');
      rules = { lagTimeMaxMs, minInSyncReplicas: this.#minInSync(topic) };
      this.#rules.set(topic, rules);
    }
    return rules;
  }

  #minInSync(topic: string): number {
    return this.#parts.config.topic(topic).get('min.insync.replicas');
  }

  /** Twice within the time that a replica may lag, as in Kafka. */
  #startTimer(): void {
    if (this.#timer !== undefined) return;
    const intervalMs = this.#parts.config.get('replica.lag.time.max.ms') / 2;
    this.#timer = this.#world.clock.after(intervalMs, () => {
      this.#timer = undefined;
      for (const replica of this.#leading) {
        replica.leadership?.shrink(replica.log.writtenEndOffset);
        replica.leadership?.checkDeletions(replica.logStartOffset);
      }
      if (this.#leading.size > 0) this.#startTimer();
    });
  }

  #stopIdleTimer(): void {
    if (this.#leading.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
