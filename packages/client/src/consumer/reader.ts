/**
 * Produces the consumer's sequence of blocks. It combines group membership, start positions,
 * fetches and automatic commits.
 *
 * There is one reader at a time. `consumer.ts` turns blocks into records.
 */
import { errorCode } from '@odradek/wire';
import type { AbortSignalLike, World } from '@odradek/world';
import type { Cluster } from '../cluster/cluster.ts';
import type { Coordinators } from '../cluster/coordinators.ts';
import { keyOf, type TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, ClientError } from '../errors/errors.ts';
import { ConsumerCounters } from '../metrics/consumer-counters.ts';
import { type CommitIdentity, fetchCommitted, NO_MEMBER } from '../offsets/committed.ts';
import { throwIfAborted } from '../waiting/abort.ts';
import { Wakeup } from '../waiting/wakeup.ts';
import { Assignment } from './assignment.ts';
import { AutoCommit } from './auto-commit.ts';
import type { RecordBlock } from './block.ts';
import { Fetcher } from './fetcher.ts';
import { ClassicMember } from './group/classic-member.ts';
import { consumerDialect } from './group/consumer-dialect.ts';
import { ConsumerMember } from './group/consumer-member.ts';
import {
  type GroupLeadership,
  type MemberHost,
  NO_LEADERSHIP,
  type Participant,
} from './group/participant.ts';
import { streamsDialect } from './group/streams-dialect.ts';
import { MissingTimeout } from './missing-timeout.ts';
import type { ConsumerSettings } from './options.ts';
import type { AssignedPartition } from './partition.ts';
import { type PositionEvents, Positions } from './positions.ts';
import { type Steering, steer } from './steering.ts';
import { Subscription } from './subscription.ts';
import { WholeTopics } from './whole-topics.ts';

export interface TakenBlock {
  readonly partition: AssignedPartition;
  readonly block: RecordBlock;
  /** The partition's `seekCount` when the block was taken. If it differs, the block is outdated. */
  readonly seekCount: number;
}

/** What becomes of the records that a loop had when it ended. */
export type Unfinished = 'repeat' | 'pass';

/** The longest time between checks for due work. */
const CHECK_MS_MAX = 1000;

export class Reader {
  readonly assignment: Assignment = new Assignment();
  readonly counters: ConsumerCounters;
  readonly #cluster: Cluster;
  readonly #coordinators: Coordinators;
  readonly #world: World;
  readonly #settings: ConsumerSettings;
  readonly #lanes: { readonly fetch: string; readonly group: string };
  readonly #subscription: Subscription;
  readonly #fetcher: Fetcher;
  readonly #positions: Positions;
  readonly #wholeTopics: WholeTopics;
  readonly #wakeup: Wakeup;
  #member: Participant | undefined;
  #failure: Error | undefined;
  #isClosed = false;
  /** Whether the user is waiting for records. */
  #isWaiting = false;
  readonly #commits: AutoCommit;
  /** A loop has ended, so what it left unfinished must be returned again. */
  #isLeft = false;
  /** Without a group: whether the subscribed topics have been added to the assignment. */
  #hasAllTopics = false;
  /** What was requested for all partitions while the consumer was waiting for them. */
  #early: Steering = {};

  constructor(
    cluster: Cluster,
    coordinators: Coordinators,
    settings: ConsumerSettings,
    lanes: { fetch: string; group: string },
  ) {
    this.#cluster = cluster;
    this.#coordinators = coordinators;
    this.#world = cluster.world;
    this.counters = new ConsumerCounters(this.#world.clock);
    this.#settings = settings;
    this.#lanes = lanes;
    this.#subscription = new Subscription(cluster);
    this.#wakeup = new Wakeup(cluster.world);
    const { assignment } = this;
    const timeout = new MissingTimeout(cluster, assignment, () => this.#wholeTopics.isSomeMissing);
    const events: PositionEvents = {
      onChange: () => {
        timeout.update();
        this.#wakeup.notify();
      },
      onFailure: (error) => this.#fail(error),
      onMissing: (error) => {
        const end = timeout.check(error);
        if (end !== undefined) this.#fail(end);
      },
    };
    this.#fetcher = new Fetcher(cluster, settings, assignment, lanes.fetch, events, this.counters);
    this.#positions = new Positions(
      cluster,
      coordinators,
      settings,
      assignment,
      lanes.group,
      events,
    );
    this.#wholeTopics = new WholeTopics(
      cluster,
      settings,
      assignment,
      (partition) => this.#add(partition),
      events,
    );
    this.#commits = new AutoCommit({
      ...{ cluster, coordinators, settings, lane: lanes.group, counters: this.counters },
      identity: () => this.commitIdentity(),
    });
  }

  /**
   * Throws if there is a group but no membership. The partitions may have other readers then, and a
   * group without members would accept the commit.
   */
  commitIdentity(): CommitIdentity {
    const identity = this.#member?.identity ?? NO_MEMBER;
    if (this.#member === undefined || identity.generationId >= 0) return identity;
    const about = `committing for group ${this.#settings.groupId}`;
    throw new BrokerError(errorCode.UNKNOWN_MEMBER_ID, about);
  }

  /** Whether the consumer has joined its group; undefined without a group. */
  get isMember(): boolean | undefined {
    return this.#member === undefined ? undefined : this.#member.identity.generationId >= 0;
  }

  get subscription(): Subscription {
    return this.#subscription;
  }

  /**
   * Reads these partitions. New ones start at the committed offset, or as `autoOffsetReset` says.
   */
  async assign(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#leaveGroup();
    this.#subscription.set({ type: 'partitions', partitions });
    const keys = new Set(partitions.map(({ topic, partition }) => keyOf(topic, partition)));
    for (const { topic, partition } of this.assignment.list()) {
      if (!keys.has(keyOf(topic, partition))) this.assignment.remove({ topic, partition });
    }
    for (const each of partitions) this.#add(each);
    this.#endEarly();
    this.#wakeup.notify();
  }

  /** Reads topics: the assigned partitions, or without a group all of them. */
  subscribe(topics: string | readonly string[] | RegExp): void {
    if (this.#subscription.type === 'partitions') this.assignment.clear();
    this.#subscription.setTopics(topics);
    this.#hasAllTopics = false;
    if (this.#settings.groupId !== undefined) this.#joinGroup(this.#settings.groupId);
    else this.#dropUnwanted();
    this.#wakeup.notify();
  }

  lagAgeMs(partition: AssignedPartition): number {
    return this.#fetcher.lagAgeMs(partition);
  }

  /** Applies to all partitions, including those that the consumer is waiting for. */
  steerAll(steering: Steering): void {
    for (const partition of this.assignment) steer(partition, steering);
    if (this.#awaitsPartitions) this.#early = { ...this.#early, ...steering };
  }

  /** The user has changed something about the partitions. */
  changed(): void {
    this.#wakeup.notify();
    this.#fetcher.pump();
  }

  /** Whether `doDueWork` must be called before the next record is returned. */
  get hasDueWork(): boolean {
    return (
      this.#member?.needsUpdate === true ||
      this.#failure !== undefined ||
      this.#isClosed ||
      this.#commits.isDue
    );
  }

  /** Does the work that is due between records. This may revoke partitions. */
  async doDueWork(signal?: AbortSignalLike): Promise<void> {
    throwIfAborted(signal);
    if (this.#failure !== undefined) {
      const failure = this.#failure;
      this.#failure = undefined;
      throw failure;
    }
    if (this.#isClosed) return;
    await this.#updateTopics();
    await this.#member?.update(signal);
    this.#commits.start(this.assignment);
  }

  isCurrent({ partition, seekCount }: TakenBlock): boolean {
    return partition.isAssigned && partition.seekCount === seekCount;
  }

  /** Marks the whole block as returned. The topic may have been recreated since it was taken. */
  markReturned(reading: TakenBlock): void {
    const { partition, block } = reading;
    if (this.isCurrent(reading)) partition.advance(block.nextOffset, block.leaderEpoch);
  }

  /** Marks the block as read to its end, which may be after the last record. */
  finish(reading: TakenBlock): void {
    const { partition, block } = reading;
    if (!this.isCurrent(reading)) return;
    if (partition.isPaused) return this.putBack(reading);
    partition.skipTo(block.nextOffset, block.leaderEpoch);
  }

  /** A loop has ended. Whether by `break` or by an error cannot be known. */
  leave(unfinished: Unfinished): void {
    if (unfinished === 'repeat') this.#isLeft = true;
    else for (const partition of this.assignment) partition.markProcessed();
  }

  /** Puts back the unread rest of the block. */
  putBack(reading: TakenBlock): void {
    const { partition, block } = reading;
    if (this.isCurrent(reading)) partition.putBack(block.from(partition.position));
  }

  /** Waits for the next block. Undefined if the consumer is closed, or if `untilMs` has passed. */
  async next(
    untilMs: number,
    signal: AbortSignalLike | undefined,
  ): Promise<TakenBlock | undefined> {
    this.#setWaiting({ isWaiting: true });
    this.counters.ask();
    try {
      if (this.#isLeft) await this.#repeatUnfinished(signal);
      for (;;) {
        await this.doDueWork(signal);
        if (this.#isClosed) return undefined;
        throwIfAborted(signal);
        const reading = this.take();
        if (reading !== undefined) return reading;
        const leftMs = untilMs - this.#world.clock.monotonicMs();
        if (leftMs <= 0) return undefined;
        await this.#wakeup.wait(Math.min(leftMs, CHECK_MS_MAX), signal);
      }
    } finally {
      this.#setWaiting({ isWaiting: false });
      this.counters.answer();
    }
  }

  /** The next block that is fetched already. */
  take(): TakenBlock | undefined {
    let reading: TakenBlock | undefined;
    while (reading === undefined) {
      const partition = this.assignment.nextReady();
      if (partition === undefined) break;
      reading = takeFrom(partition);
    }
    this.#positions.pump();
    this.#fetcher.pump();
    return reading;
  }

  /** One block of each other partition that has some fetched already. */
  takeBeside(first: TakenBlock): readonly TakenBlock[] {
    const others = this.assignment.ready().filter((each) => each !== first.partition);
    const readings = others.flatMap((each) => takeFrom(each) ?? []);
    if (others.length > 0) this.#fetcher.pump();
    return readings;
  }

  /** Shows that the reader is still busy with records. */
  keepAlive(): void {
    this.#setWaiting({ isWaiting: this.#isWaiting });
  }

  get sessionAgeMs(): number {
    return this.#world.clock.monotonicMs() - (this.#member?.renewedMs ?? Number.NEGATIVE_INFINITY);
  }

  /** The leader and assignor of the group. */
  get leadership(): GroupLeadership {
    return this.#member?.leadership ?? NO_LEADERSHIP;
  }

  /** Returns no more records from now on. Resolves when no request waits for a rebalance. */
  async stop(): Promise<void> {
    this.#isClosed = true;
    this.#wakeup.notify();
    await this.#member?.stopJoining?.();
  }

  /** Must be called once, after `stop`. */
  async close(): Promise<void> {
    this.#commits.close();
    this.#fetcher.close();
    this.#positions.close();
    this.#wholeTopics.close();
    try {
      await this.#commits.commitLast(this.assignment);
    } finally {
      await this.#leaveGroup();
      this.assignment.clear();
    }
  }

  #setWaiting({ isWaiting }: { isWaiting: boolean }): void {
    this.#isWaiting = isWaiting;
    this.#member?.setReaderWaiting(isWaiting);
  }

  async #repeatUnfinished(signal: AbortSignalLike | undefined): Promise<void> {
    const unfinished = [...this.assignment].filter(({ hasUnfinished }) => hasUnfinished);
    const { groupId, autoCommit } = this.#settings;
    if (groupId !== undefined && !autoCommit && unfinished.length > 0) {
      // A transaction may have committed them, which the consumer does not see.
      const how = { lane: this.#lanes.group, signal };
      const offsets = await fetchCommitted(
        this.#cluster,
        this.#coordinators,
        groupId,
        unfinished,
        how,
      );
      for (const each of offsets) {
        const partition = this.assignment.find(each);
        if (each.offset !== partition?.committed) partition?.markProcessedBefore(each.offset);
      }
    }
    for (const partition of unfinished) partition.stepBack(partition.processed);
    this.#isLeft = false;
  }

  get #awaitsPartitions(): boolean {
    if (this.#subscription.type === 'partitions') return false;
    return this.assignment.size === 0 || (this.#member === undefined && !this.#hasAllTopics);
  }

  /** Later partitions are not affected: a seek would skip or repeat what their last owner left. */
  #endEarly(): void {
    if (!this.#awaitsPartitions) this.#early = {};
  }

  #add(partition: TopicPartition): void {
    if (this.assignment.find(partition) !== undefined) return;
    const { groupId } = this.#settings;
    const reset = this.#settings.autoOffsetReset(partition.topic);
    const begin = groupId !== undefined || reset === 'none' ? 'committed' : reset;
    steer(this.assignment.add(partition, begin), this.#early);
    this.#cluster.metadata.find(partition.topic);
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#wakeup.notify();
  }

  #joinGroup(groupId: string): void {
    if (this.#member !== undefined) return this.#member.rejoin();
    const parts = {
      cluster: this.#cluster,
      coordinators: this.#coordinators,
      settings: this.#settings,
      groupId,
      lane: this.#lanes.group,
      counters: this.counters.membership,
    };
    const { onAssigned, onRevoked, onLost } = this.#settings;
    const host: MemberHost = {
      topics: () => this.#subscription.topics,
      owned: () => this.assignment.list(),
      wake: () => this.#wakeup.notify(),
      assign: async (partitions) => {
        for (const each of partitions) this.#add(each);
        this.#endEarly();
        await onAssigned(partitions);
      },
      revoke: async (partitions) => {
        const leaving = partitions.flatMap((each) => this.assignment.find(each) ?? []);
        await this.#commits.commitLast(leaving);
        await onRevoked(partitions);
        for (const each of partitions) this.assignment.remove(each);
      },
      lose: async (partitions) => {
        for (const each of partitions) this.assignment.remove(each);
        await onLost(partitions);
      },
    };
    const { groupProtocol, streamsTopology, streamsMember } = this.#settings;
    if (groupProtocol === 'classic') this.#member = new ClassicMember(parts, host);
    else if (streamsTopology === undefined) {
      this.#member = new ConsumerMember(parts, host, consumerDialect);
    } else {
      const { processId = this.#world.random.uuid() } = streamsMember;
      const dialect = streamsDialect(streamsTopology, { ...streamsMember, processId });
      this.#member = new ConsumerMember(parts, host, dialect, processId);
    }
  }

  async #leaveGroup(): Promise<void> {
    const member = this.#member;
    this.#member = undefined;
    try {
      await member?.leave();
    } catch (error) {
      // The coordinator will notice after the session timeout.
      if (!(error instanceof ClientError)) throw error;
    }
  }

  /** Checks topics only after changes, and from time to time to keep them in the metadata. */
  async #updateTopics(): Promise<void> {
    const haveChanged = await this.#subscription.update();
    if (!this.#subscription.checkForChanges() && !haveChanged) return;
    const { topics } = this.#subscription;
    if (this.#member !== undefined) {
      const { createTopics: create } = this.#settings;
      if (haveChanged) this.#member.rejoin();
      for (const topic of topics) this.#cluster.metadata.find(topic, { create });
      return;
    }
    if (haveChanged) this.#dropUnwanted();
    this.#wholeTopics.setTopics(topics);
    this.#hasAllTopics ||= !this.#wholeTopics.isSomeMissing;
    this.#endEarly();
  }

  #dropUnwanted(): void {
    const topics = new Set(this.#subscription.topics);
    for (const each of this.assignment.list()) {
      if (!topics.has(each.topic)) this.assignment.remove(each);
    }
  }
}

function takeFrom(partition: AssignedPartition): TakenBlock | undefined {
  for (let block = partition.take(); block !== undefined; block = partition.take()) {
    if (!block.isEmpty) return { partition, block, seekCount: partition.seekCount };
    // The block has only markers or aborted records, but the position still advances.
    partition.skipTo(block.nextOffset, block.leaderEpoch);
  }
  return undefined;
}
