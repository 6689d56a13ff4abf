/**
 * All replicas of this node. As the metadata changes, it opens and creates logs, and removes those
 * of deleted topics and of partitions that were reassigned. It also finds the replica that a
 * request names.
 *
 * `roles.ts` makes them leaders and followers; `jobs/` cleans and checkpoints their logs.
 */
import type { Log, LogDirectory, OpenLogOptions, ProducerRules } from '@odradek/log';
import type { Immutable } from '@odradek/machines';
import {
  isReservedDirectory,
  LOST_DIRECTORY,
  METADATA_TOPIC,
  metadataVersion,
  type Partition,
  since,
  type Topic,
} from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import { DiskError, isShortage, type Timer, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { MetadataChanges } from '../metadata/changes.ts';
import type { Metadata } from '../metadata/metadata.ts';
import { BufferPool } from '../net/buffer-pool.ts';
import type { Turn } from '../net/turn.ts';
import { DirectoryMoves } from './directory-moves.ts';
import { DirectoryReports } from './directory-reports.ts';
import { DiskFailures } from './disk-failures.ts';
import { Expirations } from './expirations.ts';
import { FetchSessions } from './fetch-sessions.ts';
import { addFound, addStrays, type FoundDirectories, latestLog } from './found-directories.ts';
import { LostLeaders } from './lost-leaders.ts';
import { RefusedBatches } from './refused-batches.ts';
import { Replica, type ReplicaIdentity } from './replica.ts';
import { ReplicaClaims } from './replica-claims.ts';
import { ReplicaTable } from './replica-table.ts';
import { ReplicationQuota } from './replication-quota.ts';
import { Roles, type RolesParts } from './roles.ts';
import { SpaceReserve } from './space-reserve.ts';
import { TopicTrafficTable } from './topic-traffic.ts';
import { WatermarkCheckpoints } from './watermark-checkpoints.ts';

/** Bytes of buffers for requests and answers that are kept for the next ones. */
const POOLED_BYTES_MAX = 32 * 1024 * 1024;

const OPEN_AGAIN_MS = 1000;

/** A log directory with the replicas in it. */
export interface ReplicaDirectory {
  readonly path: string;
  readonly id: string;
  readonly logs: LogDirectory;
  readonly replicas: Set<Replica>;
  readonly reserve: SpaceReserve;
  /** Its disk has failed: nothing in it is served. */
  failed: boolean;
}

interface ReplicaSetParts {
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly turn: Turn;
  /** The other brokers; a node that is alone has none. */
  readonly peers?: RolesParts['peers'];
}

export class ReplicaSet {
  readonly pool: BufferPool = new BufferPool(POOLED_BYTES_MAX);
  readonly fetchSessions: FetchSessions;
  readonly traffic: TopicTrafficTable = new TopicTrafficTable();
  readonly moves: DirectoryMoves;
  readonly roles: Roles;
  readonly directoryReports: DirectoryReports;
  readonly claims: ReplicaClaims;
  readonly diskFailures: DiskFailures;
  readonly watermarks: WatermarkCheckpoints;
  readonly lostLeaders: LostLeaders;
  readonly refusedBatches: RefusedBatches;
  /** Requests that wait for followers. */
  readonly expirations: Expirations;
  /** What followers may fetch in a given time. */
  readonly leaderQuota: ReplicationQuota;
  /** Called when damage was found in the log of a replica. */
  onDamage: ((replica: Replica) => void) | undefined;
  readonly #world: World;
  readonly #parts: ReplicaSetParts;
  readonly #directories: readonly ReplicaDirectory[];
  readonly #replicas = new ReplicaTable();
  /** Ends each subscription to changes. */
  readonly #unsubscribe: (() => void)[] = [];
  /** For partitions that could not be opened for a lack of room: each is tried again. */
  readonly #openAgain = new Set<Timer>();
  readonly #producerRules: ProducerRules;
  #wasMetadataReset = false;

  /** The directories are open; they are closed with this. */
  constructor(
    world: World,
    directories: readonly { readonly id: string; readonly logs: LogDirectory }[],
    parts: ReplicaSetParts,
  ) {
    this.#world = world;
    this.#parts = parts;
    this.#directories = directories.map(({ id, logs }) => ({
      path: logs.path,
      id,
      logs,
      replicas: new Set(),
      reserve: new SpaceReserve(world, parts.config, logs.path),
      failed: false,
    }));
    const { config } = parts;
    this.#producerRules = {
      get producerIdExpirationMs() {
        return config.get('producer.id.expiration.ms');
      },
      get verifyTransactions() {
        return config.get('transaction.partition.verification.enable');
      },
    };
    this.moves = new DirectoryMoves(world, config, this);
    this.directoryReports = new DirectoryReports(world, parts.metadata);
    this.claims = new ReplicaClaims(world.report, {
      ...parts,
      directoryReports: this.directoryReports,
      directoryIds: directories.map(({ id }) => id),
      directoryIdOf: (replica) => this.directoryOf(replica)?.id,
    });
    this.diskFailures = new DiskFailures(world.report, {
      directories: this.#directories,
      directoryReports: this.directoryReports,
      removeRole: (replica) => this.roles.remove(replica),
    });
    this.watermarks = new WatermarkCheckpoints(this.#directories, this.diskFailures);
    this.lostLeaders = new LostLeaders(world.clock);
    this.refusedBatches = new RefusedBatches(world.clock);
    this.roles = new Roles(world, {
      config,
      metadata: parts.metadata,
      peers: parts.peers,
      pool: this.pool,
      lostLeaders: this.lostLeaders,
      failed: (replica, error) => this.diskFailures.ofReplica(replica, error),
    });
    this.expirations = new Expirations(world.clock);
    this.leaderQuota = new ReplicationQuota(world.clock, config, 'leader');
    this.fetchSessions = new FetchSessions(
      world.random,
      parts.config.get('max.incremental.fetch.session.cache.slots'),
    );
  }

  get turn(): Turn {
    return this.#parts.turn;
  }

  byName(topic: string, partition: number): Replica | undefined {
    return this.#replicas.byName(topic, partition);
  }

  byId(topicId: string, partition: number): Replica | undefined {
    return this.#replicas.byId(topicId, partition);
  }

  *all(): Generator<Replica> {
    for (const directory of this.#directories) yield* directory.replicas;
  }

  get directories(): readonly ReplicaDirectory[] {
    return this.#directories;
  }

  /** Whether it takes no new replicas; clusters of older versions do not know this (KIP-1066). */
  isCordoned({ path }: ReplicaDirectory): boolean {
    const { config, metadata } = this.#parts;
    const paths = config.get('cordoned.log.dirs');
    if (!paths.includes('*') && !paths.includes(path)) return false;
    return metadataVersion(metadata.state) >= since.cordonedLogDirs;
  }

  directoryOf(replica: Replica): ReplicaDirectory | undefined {
    return this.#directories.find(({ replicas }) => replicas.has(replica));
  }

  /** The options with which the log of a partition is opened, in any directory. */
  logOptions({ topic, topicId, partition }: ReplicaIdentity): OpenLogOptions {
    const config = this.#parts.config.logConfig(topic);
    return { topic, topicId, partition, config, producerRules: this.#producerRules };
  }

  /** The replica's log is in another directory from now on. */
  moved(
    replica: Replica,
    { from, to }: { readonly from: ReplicaDirectory; readonly to: ReplicaDirectory },
  ): void {
    from.replicas.delete(replica);
    to.replicas.add(replica);
    replica.reserve = to.reserve;
    const { topicId, partition } = replica;
    this.directoryReports.add({ topicId, partition, directoryId: to.id });
  }

  /**
   * Opens the logs of all partitions of this node, and applies changes of the metadata from now on.
   * After `wasMetadataReset`, the logs may have epochs that the cluster has used for other records.
   */
  start({ wasMetadataReset = false } = {}): void {
    const { metadata, config } = this.#parts;
    this.#wasMetadataReset = wasMetadataReset;
    this.checkMounted();
    const found: FoundDirectories = new Map();
    for (const directory of this.#directories) {
      try {
        directory.logs.removeLeftovers();
        addFound(found, directory, metadata, (name) => this.watermarks.forget(directory, name));
        if (wasMetadataReset) addStrays(found, directory, metadata);
      } catch (error) {
        this.diskFailures.ofDirectory(directory, error);
      }
    }
    for (const topic of metadata.state.topics.values()) {
      for (const [number, partition] of topic.partitions.entries()) {
        try {
          this.#applyPartition(topic, number, partition, found);
        } catch (error) {
          if (!(error instanceof DiskError && this.diskFailures.at(error))) throw error;
        }
      }
    }
    this.watermarks.started();
    this.claims.started();
    this.moves.resumeAll((topic, number) => {
      const replica = this.byName(topic, number);
      if (replica !== undefined) return this.claims.isOnNewDisk(replica);
      const partition = metadata.state.topics.get(topic)?.partitions[number];
      return partition?.replicas.includes(metadata.nodeId) === true;
    });
    this.#unsubscribe.push(
      metadata.onChange((changes) => this.#changed(changes)),
      config.onTopicChange((topic) => this.#configure(topic)),
    );
  }

  /** Takes directories out of service whose disks are gone. */
  checkMounted(): void {
    for (const directory of this.#directories) {
      try {
        if (!directory.failed) directory.logs.checkMounted();
      } catch (error) {
        this.diskFailures.ofDirectory(directory, error);
      }
    }
  }

  /** Takes a replica offline whose folder was deleted. Its open files would still work. */
  checkFolder(replica: Replica): void {
    if (replica.closed) return;
    const { directory, integrity } = replica.log;
    try {
      if (this.#world.disk.status(directory) === undefined)
        throw new DiskError('ENOENT', directory, 'stat');
      integrity.restoreDeletedFiles();
    } catch (error) {
      this.diskFailures.ofReplica(replica, error);
    }
  }

  /** Closes the files of logs that have not been used for `idleMs`; they open again when needed. */
  closeIdleFiles(idleMs: number): void {
    for (const { logs, failed } of this.#directories) if (!failed) logs.closeIdleFiles(idleMs);
  }

  /** Writes down how far each log is durable, and where each begins. */
  checkpointLogs(): void {
    for (const directory of this.#directories) {
      if (directory.failed) continue;
      try {
        directory.logs.checkpointLogs();
      } catch (error) {
        this.diskFailures.ofDirectory(directory, error);
      }
    }
  }

  /** Makes everything durable, so that the next start finds it in order. */
  async stop({
    brokerEpoch,
    clean = true,
  }: {
    brokerEpoch: number;
    clean?: boolean;
  }): Promise<void> {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    for (const timer of this.#openAgain) timer.cancel();
    this.lostLeaders.stop();
    this.roles.stop();
    this.directoryReports.stop();
    await this.moves.stop();
    // Logs that were never opened were not recovered either: the directories stay as they were found.
    if (this.#unsubscribe.length === 0 && this.#parts.config.static.roles.includes('broker')) {
      for (const { logs } of this.#directories) {
        const isUnused = logs.partitions().every(({ topic }) => topic === METADATA_TOPIC);
        await logs.close({
          clean: clean && (logs.wasLeftClean || isUnused),
          brokerEpoch: logs.cleanBrokerEpoch,
        });
      }
      return;
    }
    this.checkpointLogs();
    await this.watermarks.writeLast();
    for (const directory of this.#directories) {
      for (const replica of directory.replicas) replica.close(errorCode.NOT_LEADER_OR_FOLLOWER);
    }
    this.expirations.stop();
    await Promise.all(
      this.#directories.map(({ logs, failed }) =>
        logs.close({ clean: clean && !failed, brokerEpoch }),
      ),
    );
    this.#replicas.clear();
  }

  #changed({ partitions, deletedTopics }: MetadataChanges): void {
    for (const { id, name } of deletedTopics) this.#delete(id, name);
    if (partitions.size > 0) this.checkMounted();
    const { state } = this.#parts.metadata;
    for (const [topicId, numbers] of partitions) {
      const topic = state.topicsById.get(topicId);
      if (topic === undefined) continue;
      for (const number of numbers) {
        const partition = topic.partitions[number];
        if (partition !== undefined) this.#applyPartition(topic, number, partition);
      }
    }
    this.claims.settleDirectories();
    this.lostLeaders.recheck();
  }

  /** Opens, changes or removes this node's replica of the partition, as the metadata says. */
  #applyPartition(
    topic: Immutable<Topic>,
    number: number,
    partition: Immutable<Partition>,
    found?: FoundDirectories,
  ): void {
    const place = partition.replicas.indexOf(this.#parts.metadata.nodeId);
    const known = this.byId(topic.id, number);
    if (known !== undefined) {
      if (place < 0) this.#remove(known, errorCode.NOT_LEADER_OR_FOLLOWER);
      else this.#applyRole(known, partition);
      return;
    }
    if (place < 0) return;
    const assigned = partition.directories[place] ?? '';
    const name = `${topic.name}-${number}`;
    const identity = { topic: topic.name, topicId: topic.id, partition: number };
    const present = latestLog(found?.get(name) ?? [], this.logOptions(identity));
    const directory =
      present ??
      this.#directories.find(({ id }) => id === assigned) ??
      this.moves.takePreferred(name) ??
      this.#substituteFor(assigned);
    if (directory === undefined || directory.failed) return;
    const hadFolder = present !== undefined;
    const isFolderExpected =
      found !== undefined && this.#wasMetadataReset && directory.id === assigned;
    const replicaCount = partition.replicas.length;
    const isLost =
      found !== undefined &&
      !hadFolder &&
      ((isFolderExpected && replicaCount === 1) || this.claims.mayBeOnLostDisk(assigned));
    if (isLost) this.claims.disown(identity, replicaCount);
    if (this.claims.awaitsDisowning(identity, assigned)) return;
    this.#open(directory, topic, number, partition);
    const replica = this.byId(topic.id, number);
    if (replica === undefined) return;
    if (directory.id !== assigned) this.claims.misplaced(replica, assigned);
    if (found === undefined) return;
    const highWatermark = this.watermarks.of(directory, name);
    const { wasLeftClean } = directory.logs;
    this.claims.found(replica, partition, {
      hadFolder,
      isFolderExpected,
      wasLeftClean,
      highWatermark,
    });
  }

  #applyRole(replica: Replica, partition: Immutable<Partition>): void {
    try {
      this.roles.apply(replica, partition);
      this.claims.update(replica, partition);
    } catch (error) {
      this.diskFailures.ofReplica(replica, error);
    }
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
      const watermark = this.watermarks.of(directory, name);
      const log = directory.logs.openLog({
        ...this.logOptions(identity),
        highWatermark: watermark,
        isOnlyReplica: partition.replicas.length === 1,
        ...(this.#wasMetadataReset ? {} : { leaderEpoch: partition.leaderEpoch }),
      });
      const replica = new Replica(identity, partition.leaderEpoch, log, turn);
      replica.restoreHighWatermark(watermark);
      // Without a topic id, the records may be those of an earlier topic of this name.
      replica.isUnverified = (this.#wasMetadataReset || found === undefined) && log.size > 0;
      replica.contract = this.#parts.config.topic(topic.name).contract;
      replica.traffic = this.traffic.of(topic.name);
      replica.onDiskFailed = (error) => this.diskFailures.ofReplica(replica, error);
      replica.onRewound = () => {
        const logs = this.directoryOf(replica)?.logs;
        logs?.checkpointLogs();
        return logs?.checkpointCompactions();
      };
      log.integrity.onDamage = () => this.onDamage?.(replica);
      if (log.integrity.damages.length > 0) this.onDamage?.(replica);
      directory.replicas.add(replica);
      replica.reserve = directory.reserve;
      this.#replicas.add(replica);
      this.#applyRole(replica, partition);
    } catch (error) {
      this.diskFailures.ofDirectory(directory, error);
      if (!directory.failed) this.#notOpened(topic, number, error);
    }
  }

  /** For a lack of room it is tried again; after any other error, other brokers must lead. */
  #notOpened({ id: topicId }: Immutable<Topic>, partition: number, error: unknown): void {
    if (!(error instanceof DiskError && isShortage(error))) {
      this.directoryReports.add({ topicId, partition, directoryId: LOST_DIRECTORY });
      return;
    }
    const timer = this.#world.clock.after(OPEN_AGAIN_MS, () => {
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
    this.traffic.forget(name);
    this.roles.forgetTopic(name);
  }

  /**
   * The partition does not belong to this node any more. Its directory is renamed before waiting
   * requests are answered: a client may create the topic again in the same turn.
   */
  #remove(replica: Replica, code: number): void {
    this.#replicas.remove(replica);
    this.roles.remove(replica);
    this.moves.forget(replica);
    this.directoryReports.forget(replica);
    this.claims.forget(replica);
    const directory = this.directoryOf(replica);
    directory?.replicas.delete(replica);
    if (directory !== undefined && !directory.failed) this.#deleteLog(directory, replica.log);
    replica.close(code);
  }

  #deleteLog(directory: ReplicaDirectory, log: Log): void {
    try {
      const { topic, partition, size: bytes } = log;
      void directory.logs.release(log);
      this.watermarks.forget(directory, `${topic}-${partition}`);
      if (bytes === 0) return;
      const message = 'deleting a replica: its topic was deleted, or it was reassigned';
      this.#world.report.info(message, { topic, partition, bytes });
    } catch (error) {
      this.diskFailures.ofDirectory(directory, error);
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
    this.roles.configure(topic);
  }

  /** The emptiest directory; none while the replica may be in one that cannot be read. */
  #substituteFor(assigned: string): ReplicaDirectory | undefined {
    const isOneOffline = this.#directories.length < this.#parts.config.static.logDirectories.length;
    if (isOneOffline && !isReservedDirectory(assigned)) return undefined;
    return this.#directories
      .filter(({ failed }) => !failed)
      .toSorted((a, b) => a.replicas.size - b.replicas.size)[0];
  }
}
