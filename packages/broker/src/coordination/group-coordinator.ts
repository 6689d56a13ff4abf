/**
 * The group coordinator: finds the partition that a group belongs to, passes requests to the host of
 * that partition, and returns its replies. Each reply function is called once, in the turn in which the
 * reply is known.
 *
 * The rules are in `machines/groups`; encoding, batches and timers in `group-partition-host.ts`.
 * Spec: KIP-62, KIP-345, KIP-394; offsets: KIP-211, KIP-447, KIP-496.
 */
import { siteOf } from '@odradek/machines/cluster';
import type {
  CommitRequest,
  DeleteOffsetsRequest,
  DescribedGroup,
  FetchedTopic,
  FetchOffsetsRequest,
  GroupFilter,
  GroupOffset,
  HeartbeatRequest,
  JoinReply,
  JoinRequest,
  LeaveReply,
  LeaveRequest,
  ListedGroup,
  PartitionErrors,
  SyncReply,
  SyncRequest,
} from '@odradek/machines/groups';
import { joinError, STREAMS_PROTOCOL, syncError } from '@odradek/machines/groups';
import type { BackupMark } from '@odradek/wire/backup-mark';
import { errorCode } from '@odradek/wire/errors';
import { Compression, type CompressionId, isKnownCompression } from '@odradek/wire/records';
import type { Timer, World } from '@odradek/world';
import type { MetadataChanges } from '../metadata/changes.ts';
import type { Replica } from '../replicas/replica.ts';
import { ClusterTopics } from './cluster-topics.ts';
import { ConsumerCoordination } from './consumer-coordination.ts';
import { readStreamsProcess } from './consumer-protocol.ts';
import { GroupPartitionHost } from './group-partition-host.ts';
import { GroupSettings } from './group-settings.ts';
import { type FoundCoordinator, InternalTopic, type InternalTopicParts } from './internal-topic.ts';
import { OFFSETS_TOPIC } from './internal-topic-shapes.ts';
import type { Marker } from './marker-writer.ts';
import { freshMemberId } from './member-ids.ts';
import { PartitionHosts } from './partition-hosts.ts';
import type { EndOfTurn, TransactionalAppend } from './partition-log.ts';
import { PatternLookups } from './pattern-lookups.ts';
import { ShareCoordination } from './share-coordination.ts';
import type { ShareStatePersister } from './share-state-persister.ts';
import { StaleStores } from './stale-stores.ts';
import { StreamsCoordination } from './streams-coordination.ts';
import { StreamsTopics } from './streams-topics.ts';

interface CoordinatorParts extends InternalTopicParts {
  readonly endOfTurn: EndOfTurn;
  /** Stores the state of share groups. */
  readonly shareState: ShareStatePersister;
}

/** A JoinGroup request. The coordinator adds an id for a new member. */
export type JoinInput = Omit<JoinRequest, 'freshMemberId'>;

/** The fetched offsets, or an error for the whole request. */
export type Fetched = { readonly errorCode: number; readonly topics: readonly FetchedTopic[] };

const EXPIRED =
  'offsets of a group are deleted after offsets.retention.minutes; it goes on by auto.offset.reset';

export class GroupCoordinator {
  readonly #world: World;
  readonly #parts: CoordinatorParts;
  readonly #settings: GroupSettings;
  readonly #topic: InternalTopic;
  readonly #hosts: PartitionHosts<GroupPartitionHost>;
  readonly #lookups: PatternLookups;
  readonly #staleStores: StaleStores;
  /** The known topics, to tell created topics from changed ones. */
  #topicIds: ReadonlySet<string> = new Set();
  /** Consumer groups with the new protocol (KIP-848). */
  readonly consumers: ConsumerCoordination;
  /** Share groups (KIP-932). */
  readonly shares: ShareCoordination;
  /** Streams groups (KIP-1071). */
  readonly streams: StreamsCoordination;
  #cleaning: Timer | undefined;
  #stopListening: (() => void) | undefined;

  constructor(world: World, parts: CoordinatorParts) {
    this.#world = world;
    this.#parts = parts;
    const topics = new ClusterTopics(parts.metadata);
    this.#settings = new GroupSettings(parts.config, topics);
    this.#lookups = new PatternLookups(world, topics);
    this.#topic = new InternalTopic(OFFSETS_TOPIC, parts);
    this.#hosts = new PartitionHosts(this.#topic, parts.metadata, (replica, onEnd) =>
      this.#makeHost(replica, onEnd),
    );
    const hostOf = (groupId: string): GroupPartitionHost | number => this.#host(groupId);
    this.consumers = new ConsumerCoordination(world, this.#settings, hostOf);
    this.shares = new ShareCoordination(parts.shareState, hostOf);
    const streamsTopics = new StreamsTopics(world, parts.metadata);
    this.#staleStores = new StaleStores(world, parts.metadata);
    this.streams = new StreamsCoordination(
      this.#settings,
      streamsTopics,
      this.#staleStores,
      hostOf,
    );
  }

  /**
   * Loads the groups of all partitions that this node leads, and then listens to metadata changes. Call
   * it after the replicas have begun to do so.
   */
  start(): void {
    this.#topicIds = new Set(this.#parts.metadata.state.topicsById.keys());
    this.#hosts.start();
    this.#stopListening = this.#parts.metadata.onChange((changes) =>
      this.#metadataChanged(changes),
    );
    this.#cleanLater();
  }

  /** Waiting requests fail with NOT_COORDINATOR, so that clients look for the new coordinator. */
  stop(): void {
    this.#stopListening?.();
    this.#stopListening = undefined;
    this.#cleaning?.cancel();
    this.#cleaning = undefined;
    this.#hosts.stop();
  }

  /** The node that coordinates a group, or an error. Creates the offsets topic if it does not exist. */
  find(groupId: string): Promise<FoundCoordinator> {
    return this.#topic.find(groupId);
  }

  join(input: JoinInput, reply: (reply: JoinReply) => void): void {
    const { groupId, memberId, groupInstanceId, clientId, sessionTimeoutMs } = input;
    if (groupId === '') {
      reply(joinError(errorCode.INVALID_GROUP_ID, memberId));
      return;
    }
    if (!this.#settings.allowsSession(sessionTimeoutMs)) {
      reply(joinError(errorCode.INVALID_SESSION_TIMEOUT, memberId));
      return;
    }
    this.#withTopic(() => {
      const host = this.#host(groupId);
      if (typeof host === 'number') {
        reply(joinError(host, ''));
        return;
      }
      // A member from before a failover is unknown, and so gives up its tasks before it is judged.
      const streams =
        memberId === '' && input.protocols.find(({ name }) => name === STREAMS_PROTOCOL);
      if (streams && this.#staleStores.refuses(host, input, readStreamsProcess(streams.metadata))) {
        reply(joinError(errorCode.POLICY_VIOLATION, memberId));
        return;
      }
      const fresh = memberId === '' ? freshMemberId(this.#world, groupInstanceId ?? clientId) : '';
      const request = { ...input, freshMemberId: fresh };
      host.run(host.groups.join(request, { answer: reply }, host.now));
    });
  }

  sync(request: SyncRequest, reply: (reply: SyncReply) => void): void {
    const host = this.#host(request.groupId);
    if (typeof host === 'number') reply(syncError(host));
    else host.run(host.groups.sync(request, { answer: reply }, host.now));
  }

  heartbeat(request: HeartbeatRequest): number {
    const host = this.#host(request.groupId);
    if (typeof host !== 'number') return host.groups.heartbeat(request, host.now);
    // While the group is being loaded, its members are taken to be alive.
    return host === errorCode.COORDINATOR_LOAD_IN_PROGRESS ? errorCode.NONE : host;
  }

  leave(request: LeaveRequest, reply: (reply: LeaveReply) => void): void {
    const host = this.#host(request.groupId);
    if (typeof host === 'number') {
      reply({ errorCode: host, members: [] });
      return;
    }
    const decided = host.groups.leave(request, host.now);
    host.run(decided.effects, (error) => {
      reply(error === errorCode.NONE ? decided.reply : { errorCode: error, members: [] });
    });
  }

  commit(request: CommitRequest, reply: (reply: PartitionErrors) => void): void {
    this.#withTopic(() => {
      const host = this.#host(request.groupId, { emptyIdAllowed: true });
      if (typeof host === 'number') {
        reply({ errorCode: host, topics: [] });
        return;
      }
      const decided = host.groups.offsets.commit(request, host.now);
      host.run(decided.effects, (error) => {
        if (error !== errorCode.NONE) this.#world.mark?.('offsets: commit failed in the log');
        reply(error === errorCode.NONE ? decided.reply : { errorCode: error, topics: [] });
      });
    });
  }

  /** Commits offsets that take effect when the producer's transaction is committed. */
  commitInTransaction(
    request: CommitRequest,
    transaction: TransactionalAppend,
    reply: (reply: PartitionErrors) => void,
  ): void {
    const host = this.#host(request.groupId);
    if (typeof host === 'number') {
      reply({ errorCode: host, topics: [] });
      return;
    }
    const decided = host.groups.offsets.commit(request, host.now);
    this.#world.mark?.('offsets: commit in a transaction');
    host.runInTransaction(decided.effects, transaction, (error) => {
      reply(error === errorCode.NONE ? decided.reply : { errorCode: error, topics: [] });
    });
  }

  /** Writes a transaction marker to a partition of the offsets topic: see `marker-writer.ts`. */
  endTransaction(partition: number, marker: Marker, done: (error: number) => void): void {
    const host = this.#hosts.servingPartition(partition);
    if (typeof host === 'number') done(host);
    else host.endTransaction(marker, done);
  }

  /** The partition of the offsets topic that a group belongs to. */
  partitionOf(groupId: string): number {
    return this.#topic.partitionOf(groupId);
  }

  /** The replica that stores a group's offsets, or an error. */
  replicaOf(groupId: string): Replica | number {
    const host = this.#host(groupId);
    return typeof host === 'number' ? host : host.replica;
  }

  fetchOffsets(request: FetchOffsetsRequest, reply: (reply: Fetched) => void): void {
    const host = this.#host(request.groupId, { emptyIdAllowed: true });
    if (typeof host === 'number') {
      reply({ errorCode: host, topics: [] });
      return;
    }
    const fetched = host.groups.offsets.fetch(request);
    host.whenCommitted((error) => {
      if (error !== errorCode.NONE) reply({ errorCode: error, topics: [] });
      else if (typeof fetched === 'number') reply({ errorCode: fetched, topics: [] });
      else reply({ errorCode: errorCode.NONE, topics: fetched });
    });
  }

  deleteOffsets(request: DeleteOffsetsRequest, reply: (reply: PartitionErrors) => void): void {
    const host = this.#host(request.groupId);
    if (typeof host === 'number') {
      reply({ errorCode: host, topics: [] });
      return;
    }
    const decided = host.groups.offsets.delete(request, host.now);
    host.run(decided.effects, (error) => {
      reply(error === errorCode.NONE ? decided.reply : { errorCode: error, topics: [] });
    });
  }

  deleteGroup(groupId: string, reply: (errorCode: number) => void): void {
    const host = this.#host(groupId, { emptyIdAllowed: true });
    if (typeof host === 'number') {
      reply(host);
      return;
    }
    if (host.groups.shares.get(groupId)?.isEmpty === true) {
      // Deletes the share state first: once the group is gone, nobody could name that state.
      this.shares.beginDeleting(groupId, host, (error) => {
        if (error === errorCode.NONE) deleteNow(host, groupId, reply);
        else reply(error);
      });
      return;
    }
    deleteNow(host, groupId, reply);
  }

  /** The description of a group for operators, or an error. */
  describe(groupId: string): DescribedGroup | number {
    const host = this.#host(groupId, { emptyIdAllowed: true });
    return typeof host === 'number' ? host : host.groups.describe(groupId);
  }

  /** All groups that this node coordinates, or an error while some are still being loaded. */
  list(filter: GroupFilter): readonly ListedGroup[] | number {
    const listed: ListedGroup[] = [];
    for (const host of this.#hosts.all()) {
      if (host.refusal === errorCode.COORDINATOR_LOAD_IN_PROGRESS) return host.refusal;
      if (host.refusal === errorCode.NONE) listed.push(...host.groups.list(filter));
    }
    return listed;
  }

  /** The committed offsets of all groups that this node coordinates. */
  *committedOffsets(): Generator<GroupOffset> {
    for (const host of this.#hosts.active()) yield* host.groups.offsets.committed();
  }

  /** One on the coordinator of its group, otherwise none. */
  backupMarks(): BackupMark[] {
    return [...this.#hosts.active()].flatMap((host) => host.groups.offsets.backupMark ?? []);
  }

  *memberCounts(): Generator<[groupId: string, count: number]> {
    for (const host of this.#hosts.active()) yield* host.groups.memberCounts();
  }

  *epochsLeftWithoutCommit(): Generator<[groupId: string, epoch: number]> {
    for (const host of this.#hosts.active()) yield* host.groups.epochsLeftWithoutCommit();
  }

  *subscriptions(): Generator<[groupId: string, topics: Iterable<string>]> {
    for (const host of this.#hosts.active()) yield* host.groups.subscriptions();
  }

  /** The host that serves a group, or an error code for the client. */
  #host(groupId: string, options?: { emptyIdAllowed: true }): GroupPartitionHost | number {
    // Old clients could commit offsets under an empty group id: these must remain accessible.
    if (groupId === '' && options === undefined) return errorCode.INVALID_GROUP_ID;
    return this.#hosts.serving(groupId);
  }

  #makeHost(replica: Replica, onEnd: () => void): GroupPartitionHost {
    const { config, endOfTurn } = this.#parts;
    return new GroupPartitionHost(this.#world, replica, endOfTurn, {
      groups: this.#settings,
      compression: () => compressionOf(config.get('offsets.topic.compression.codec')),
      loadBytesMax: config.get('offsets.load.buffer.size'),
      onEnd,
      failoverUnderWay: () => {
        const { role, term, takeover } = siteOf(this.#parts.metadata.state);
        return role === 'taking-over' && takeover?.isPlanned === false ? term : undefined;
      },
      lookUp: (lookup, done) => this.#lookups.run(lookup, done),
      initializeShares: (initialization) => this.shares.initialize(initialization),
    });
  }

  #metadataChanged({ partitions, deletedTopics }: MetadataChanges): void {
    if (partitions.size === 0 && deletedTopics.length === 0) return;
    const { topicsById } = this.#parts.metadata.state;
    const names = new Set(deletedTopics.map(({ name }) => name));
    for (const topicId of partitions.keys()) {
      const topic = topicsById.get(topicId);
      if (topic !== undefined) names.add(topic.name);
    }
    const hasNew = partitions.keys().some((topicId) => !this.#topicIds.has(topicId));
    if (hasNew || deletedTopics.length > 0) this.#topicIds = new Set(topicsById.keys());
    for (const host of this.#hosts.active()) {
      host.groups.topicsChanged(names, { hasNew });
      if (deletedTopics.length === 0) continue;
      // Deletes the committed offsets of these topics.
      host.run(host.groups.topicsDeleted(deletedTopics, host.now));
    }
  }

  /**
   * Creates the offsets topic if necessary, then calls the task. If that fails, the task replies with an
   * error.
   */
  #withTopic(task: () => void): void {
    if (this.#topic.exists) {
      task();
      return;
    }
    this.#topic.create().then(task, (error: unknown) => {
      const reason = String(error);
      this.#world.report.error('cannot create the offsets topic', { OFFSETS_TOPIC, reason });
      task();
    });
  }

  #cleanLater(): void {
    const delayMs = this.#parts.config.get('offsets.retention.check.interval.ms');
    this.#cleaning = this.#world.clock.after(delayMs, () => {
      for (const host of this.#hosts.active()) {
        const effects = host.groups.cleanUp(host.now);
        for (const { entries } of effects.appends) {
          const expired = entries.filter((entry) => entry.type === 'offset-commit');
          if (expired[0] === undefined) continue;
          this.#world.report.info(EXPIRED, {
            group: expired[0].groupId,
            partitions: expired.length,
          });
        }
        host.run(effects);
      }
      this.#cleanLater();
    });
  }
}

function deleteNow(
  host: GroupPartitionHost,
  groupId: string,
  reply: (errorCode: number) => void,
): void {
  const decided = host.groups.deleteGroup(groupId, host.now);
  host.run(decided.effects, (error) => reply(error === errorCode.NONE ? decided.reply : error));
}

function compressionOf(id: number): CompressionId {
  return isKnownCompression(id) ? id : Compression.none;
}
