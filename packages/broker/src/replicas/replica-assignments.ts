/**
 * Keeps the replicas of this node as the metadata assigns them. It opens and creates their logs, and
 * removes those of deleted topics and of partitions that were reassigned.
 */

import { type Log, NameTakenError } from '@odradek/log';
import type { Immutable } from '@odradek/machines';
import { margins } from '@odradek/machines/balance';
import {
  isReservedDirectory,
  LOST_DIRECTORY,
  linkOfPartition,
  NO_LEADER,
  type Partition,
  pointOfPartition,
  type Topic,
} from '@odradek/machines/cluster';
import { applyChange } from '@odradek/machines/replication';
import { errorCode } from '@odradek/wire/errors';
import { SITE_LINK } from '@odradek/wire/sites';
import { DiskError, isShortage, type Timer, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { MetadataChanges } from '../metadata/changes.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { Turn } from '../net/turn.ts';
import { FormerReplicas } from './former-replicas.ts';
import { addFound, addStrays, type FoundDirectories, latestLog } from './found-directories.ts';
import { forgetCopiedProducers, hasDivergedRecords, setDivergedAside } from './linked-replicas.ts';
import { Replica } from './replica.ts';
import type { ReplicaDirectory, ReplicaSet } from './replica-set.ts';
import type { ReplicaTable } from './replica-table.ts';
import type { RolesParts } from './roles.ts';
import { continueOtherSite } from './site-replicas.ts';

const OPEN_AGAIN_MS = 1000;

interface AssignmentParts {
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly turn: Turn;
  readonly peers?: RolesParts['peers'];
  readonly set: ReplicaSet;
  readonly table: ReplicaTable;
}

export class ReplicaAssignments {
  readonly #world: World;
  readonly #parts: AssignmentParts;
  readonly #set: ReplicaSet;
  readonly #replicas: ReplicaTable;
  readonly #former: FormerReplicas;
  /** Ends each subscription to changes. */
  readonly #unsubscribe: (() => void)[] = [];
  /** For partitions that could not be opened for a lack of room: each is tried again. */
  readonly #openAgain = new Set<Timer>();
  readonly #settingAside = new Set<Replica>();
  #wasMetadataReset = false;
  #isStopped = false;

  constructor(world: World, parts: AssignmentParts) {
    this.#world = world;
    this.#parts = parts;
    this.#set = parts.set;
    this.#replicas = parts.table;
    this.#former = new FormerReplicas(world, parts);
  }

  start(wasMetadataReset: boolean): void {
    const { metadata, config } = this.#parts;
    this.#wasMetadataReset = wasMetadataReset;
    this.#set.checkMounted();
    const found: FoundDirectories = new Map();
    for (const directory of this.#set.directories) {
      try {
        directory.logs.removeLeftovers();
        addFound(found, directory, metadata, (topic, partition, topicId) => {
          // After a reset, the leader may have other records in the same epochs.
          if (topicId === undefined || wasMetadataReset) directory.logs.makeStray(topic, partition);
          else {
            const identity = { topic, topicId, partition };
            this.#former.add(directory, { ...this.#set.logOptions(identity), ...identity });
          }
          this.#set.watermarks.forget(directory, `${topic}-${partition}`);
        });
        if (wasMetadataReset) addStrays(found, directory, metadata);
      } catch (error) {
        this.#set.diskFailures.ofDirectory(directory, error);
      }
    }
    for (const topic of metadata.state.topics.values()) {
      for (const [number, partition] of topic.partitions.entries()) {
        try {
          this.#applyPartition(topic, number, partition, found);
        } catch (error) {
          if (!(error instanceof DiskError && this.#set.diskFailures.at(error))) throw error;
        }
      }
    }
    this.#set.watermarks.started();
    this.#set.claims.started();
    this.#set.moves.resumeAll((topic, number) => {
      const replica = this.#set.byName(topic, number);
      if (replica !== undefined) return this.#set.claims.isOnNewDisk(replica);
      const partition = metadata.state.topics.get(topic)?.partitions[number];
      return partition?.replicas.includes(metadata.nodeId) === true;
    });
    this.#unsubscribe.push(
      metadata.onChange((changes) => this.#changed(changes)),
      config.onTopicChange((topic) => this.#configure(topic)),
    );
  }

  /** Whether the logs were opened, and so recovered. */
  get hasStarted(): boolean {
    return this.#unsubscribe.length > 0;
  }

  stop(): void {
    this.#isStopped = true;
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    for (const timer of this.#openAgain) timer.cancel();
    this.#former.stop();
  }

  #changed({ partitions, deletedTopics }: MetadataChanges): void {
    for (const { id, name } of deletedTopics) this.#delete(id, name);
    if (partitions.size > 0) this.#set.checkMounted();
    const { state } = this.#parts.metadata;
    for (const [topicId, numbers] of partitions) {
      const topic = state.topicsById.get(topicId);
      if (topic === undefined) continue;
      for (const number of numbers) {
        const partition = topic.partitions[number];
        if (partition !== undefined) this.#applyPartition(topic, number, partition);
      }
    }
    this.#set.claims.settleDirectories();
    this.#set.lostLeaders.recheck();
  }

  /** Opens, changes or removes this node's replica of the partition, as the metadata says. */
  #applyPartition(
    topic: Immutable<Topic>,
    number: number,
    partition: Immutable<Partition>,
    found?: FoundDirectories,
  ): void {
    const place = partition.replicas.indexOf(this.#parts.metadata.nodeId);
    const known = this.#set.byId(topic.id, number);
    if (known !== undefined) {
      if (place < 0) this.#remove(known, errorCode.NOT_LEADER_OR_FOLLOWER);
      else this.#applyRole(known, partition);
      return;
    }
    if (place < 0) return;
    const assigned = partition.directories[place] ?? '';
    const name = `${topic.name}-${number}`;
    const identity = { topic: topic.name, topicId: topic.id, partition: number };
    const present = latestLog(found?.get(name) ?? [], this.#set.logOptions(identity));
    const directory =
      present ??
      this.#set.directories.find(({ id }) => id === assigned) ??
      this.#set.moves.takePreferred(name) ??
      this.#substituteFor(assigned, partition);
    if (directory === undefined || directory.failed) return;
    const hadFolder = present !== undefined;
    const isFolderExpected =
      found !== undefined && this.#wasMetadataReset && directory.id === assigned;
    const replicaCount = partition.replicas.length;
    const isLost =
      found !== undefined &&
      !hadFolder &&
      ((isFolderExpected && replicaCount === 1) || this.#set.claims.mayBeOnLostDisk(assigned));
    if (isLost) this.#set.claims.disown(identity, replicaCount);
    if (this.#set.claims.awaitsDisowning(identity, assigned)) return;
    this.#open(directory, topic, number, partition);
    const replica = this.#set.byId(topic.id, number);
    if (replica === undefined) return;
    if (directory.id !== assigned) this.#set.claims.misplaced(replica, assigned);
    if (found === undefined) return;
    const highWatermark = this.#set.watermarks.of(directory, name);
    const { wasLeftClean } = directory.logs;
    this.#set.claims.found(replica, partition, {
      hadFolder,
      isFolderExpected,
      wasLeftClean,
      highWatermark,
    });
  }

  #applyRole(replica: Replica, partition: Immutable<Partition>): void {
    const { metadata, config } = this.#parts;
    const { topic: name, topicId: id } = replica;
    replica.link = linkOfPartition(metadata.state, { name, id }, replica.partition);
    const isOfSite = replica.link?.link === SITE_LINK;
    replica.recoveryPoint =
      isOfSite && replica.isReadOnly
        ? () => pointOfPartition(metadata.state, name, replica.partition)
        : undefined;
    if (this.#settingAside.has(replica)) return;
    try {
      if (hasDivergedRecords(replica)) return this.#setAside(replica, partition);
      const wasLeading = replica.isLeader && replica.leaderEpoch === partition.leaderEpoch;
      this.#set.roles.apply(replica, partition);
      if (replica.link?.state === 'stopped' && replica.isLeader && !wasLeading) {
        const expirationMs = config.get('producer.id.expiration.ms');
        const nowMs = this.#world.clock.nowMs();
        if (isOfSite) continueOtherSite(replica, replica.link, metadata.state, nowMs);
        else forgetCopiedProducers(replica, replica.link, nowMs, expirationMs);
      }
      this.#set.claims.update(replica, partition);
    } catch (error) {
      this.#set.diskFailures.ofReplica(replica, error);
    }
  }

  /** Meanwhile it neither leads nor follows. Then it gets the role that the metadata has by then. */
  #setAside(replica: Replica, partition: Immutable<Partition>): void {
    if (replica.closed) return;
    this.#set.roles.apply(replica, { ...partition, leader: NO_LEADER });
    this.#settingAside.add(replica);
    const goOn = (delayMs: number): void => {
      this.#settingAside.delete(replica);
      if (!replica.closed) this.#applyLater(replica.topicId, replica.partition, delayMs);
    };
    setDivergedAside(replica, this.#world).then(
      () => goOn(0),
      (error: unknown) => {
        this.#set.diskFailures.ofReplica(replica, error);
        goOn(OPEN_AGAIN_MS);
      },
    );
  }

  #open(
    directory: ReplicaDirectory,
    topic: Immutable<Topic>,
    number: number,
    partition: Immutable<Partition>,
  ): void {
    const { turn } = this.#parts;
    const identity = { topic: topic.name, topicId: topic.id, partition: number };
    const name = `${topic.name}-${number}`;
    try {
      const found = directory.logs.topicIdOf(name);
      if (found !== undefined && found !== topic.id) {
        // Left by a topic of the same name that was deleted while this node was down.
        directory.logs.makeStray(topic.name, number);
      }
      // What may fail comes before the log is opened: it cannot be opened twice.
      const watermark = this.#set.watermarks.of(directory, name);
      const log = directory.logs.openLog({
        ...this.#set.logOptions(identity),
        highWatermark: watermark,
        isOnlyReplica: partition.replicas.length === 1,
        ...(this.#wasMetadataReset ? {} : { leaderEpoch: partition.leaderEpoch }),
      });
      const replica = new Replica(identity, partition.leaderEpoch, log, turn);
      replica.restoreHighWatermark(watermark);
      // Without a topic id, the records may be those of an earlier topic of this name.
      const isUnverified = (this.#wasMetadataReset || found === undefined) && log.size > 0;
      const endOffset = log.writtenEndOffset;
      applyChange(replica.reconciliation, { type: 'opened', endOffset, isUnverified });
      replica.contract = this.#parts.config.topic(topic.name).contract;
      replica.traffic = this.#set.traffic.of(topic.name);
      replica.onDiskFailed = (error) => this.#set.diskFailures.ofReplica(replica, error);
      replica.onRewound = async () => {
        const logs = this.#set.directoryOf(replica)?.logs;
        logs?.checkpointLogs();
        await Promise.all([logs?.checkpointCompactions(), this.#set.watermarks.writeLowered()]);
      };
      log.integrity.onDamage = () => this.#set.onDamage?.(replica);
      if (log.integrity.damages.length > 0) this.#set.onDamage?.(replica);
      directory.replicas.add(replica);
      replica.reserve = directory.reserve;
      replica.onFull = () => this.#set.fullReplicas.add(replica);
      this.#replicas.add(replica);
      this.#applyRole(replica, partition);
    } catch (error) {
      if (error instanceof NameTakenError) {
        const advice = 'delete one of the two topics, or move this replica to another broker';
        const fields = { topic: topic.name, partition: number, reason: error.message, advice };
        this.#world.report.error('a replica cannot be stored, and stays offline', fields);
      } else this.#set.diskFailures.ofDirectory(directory, error);
      if (!directory.failed) this.#notOpened(topic, number, error);
    }
  }

  /** For a lack of room it is tried again; after any other error, other brokers must lead. */
  #notOpened({ id: topicId }: Immutable<Topic>, partition: number, error: unknown): void {
    if (!(error instanceof DiskError && isShortage(error))) {
      this.#set.directoryReports.add({ topicId, partition, directoryId: LOST_DIRECTORY });
      return;
    }
    this.#applyLater(topicId, partition, OPEN_AGAIN_MS);
  }

  #applyLater(topicId: string, partition: number, delayMs: number): void {
    if (this.#isStopped) return;
    const timer = this.#world.clock.after(delayMs, () => {
      this.#openAgain.delete(timer);
      const topic = this.#parts.metadata.state.topicsById.get(topicId);
      const wanted = topic?.partitions[partition];
      if (topic !== undefined && wanted !== undefined)
        this.#applyPartition(topic, partition, wanted);
    });
    this.#openAgain.add(timer);
  }

  #delete(topicId: string, name: string): void {
    for (const replica of [...this.#replicas.ofTopicId(topicId)]) {
      if (replica !== undefined) this.#remove(replica, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    if (this.#replicas.ofTopic(name).length > 0) return;
    this.#set.traffic.forget(name);
    this.#set.roles.forgetTopic(name);
  }

  /**
   * The partition does not belong to this node any more. Its directory is renamed before waiting
   * requests are answered: a client may create the topic again in the same turn.
   */
  #remove(replica: Replica, code: number): void {
    this.#replicas.remove(replica);
    this.#set.roles.remove(replica);
    this.#set.moves.forget(replica);
    this.#set.directoryReports.forget(replica);
    this.#set.claims.forget(replica);
    const directory = this.#set.directoryOf(replica);
    directory?.replicas.delete(replica);
    if (directory !== undefined && !directory.failed) this.#deleteLog(directory, replica.log);
    replica.close(code);
  }

  #deleteLog(directory: ReplicaDirectory, log: Log): void {
    try {
      const { topic, partition, size: bytes } = log;
      void directory.logs.release(log);
      this.#set.watermarks.forget(directory, `${topic}-${partition}`);
      if (bytes === 0) return;
      const message = 'deleting a replica: its topic was deleted, or it was reassigned';
      this.#world.report.info(message, { topic, partition, bytes });
    } catch (error) {
      this.#set.diskFailures.ofDirectory(directory, error);
    }
  }

  #configure(topic: string | undefined): void {
    const { config } = this.#parts;
    const names = topic === undefined ? this.#replicas.topicNames : [topic];
    for (const name of names) {
      const { logConfig, contract } = config.topic(name);
      for (const replica of this.#replicas.ofTopic(name)) {
        if (replica === undefined) continue;
        replica.log.config = logConfig;
        replica.contract = contract;
      }
    }
    this.#set.roles.configure(topic);
  }

  /** The directory for a new replica; none while the replica may be in one that cannot be read. */
  #substituteFor(
    assigned: string,
    { addingReplicas }: Immutable<Partition>,
  ): ReplicaDirectory | undefined {
    const isOneOffline =
      this.#set.directories.length < this.#parts.config.static.logDirectories.length;
    if (isOneOffline && !isReservedDirectory(assigned)) return undefined;
    const working = this.#set.directories.filter(({ failed }) => !failed);
    const open = working.filter((directory) => !this.#set.isCordoned(directory));
    const isMoved = addingReplicas.includes(this.#parts.metadata.nodeId);
    return chooseDirectory(open.length > 0 ? open : working, isMoved ? 'moved' : 'new');
  }
}

/**
 * A new partition goes to the directory with the fewest replicas, of those that have room. A moved one
 * brings records, and goes where there is most room for each of the copies under way.
 */
function chooseDirectory(
  directories: readonly ReplicaDirectory[],
  kind: 'new' | 'moved',
): ReplicaDirectory | undefined {
  if (directories.length === 1) return directories[0];
  const all = directories.map((directory) => ({
    directory,
    spare: directory.reserve.spareBytes(margins.toBegin),
  }));
  const withRoom = all.filter(({ spare }) => spare > 0);
  if (withRoom.length === 0) return all.sort((a, b) => b.spare - a.spare)[0]?.directory;
  const merits = withRoom.map(({ directory, spare }) => {
    if (kind === 'new') return -directory.replicas.size;
    return (
      spare /
      (1 +
        directory.replicas
          .values()
          .filter((each) => each.isArriving)
          .toArray().length)
    );
  });
  return withRoom[merits.indexOf(Math.max(...merits))]?.directory;
}
