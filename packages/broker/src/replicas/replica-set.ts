/**
 * All replicas of this node, their log directories, and the parts that work on them. It finds the
 * replica that a request names.
 *
 * `replica-assignments.ts` opens and removes them, `roles.ts` makes them leaders and followers, and
 * `jobs/` cleans and checkpoints their logs.
 */
import {
  type LogDirectory,
  type OpenLogOptions,
  type ProducerRules,
  WriteTimes,
} from '@odradek/log';
import { METADATA_TOPIC, metadataVersion, since } from '@odradek/machines/cluster';
import { SLOW_WRITE_MS } from '@odradek/machines/health';
import { errorCode } from '@odradek/wire/errors';
import { DiskError, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import { BufferPool } from '../net/buffer-pool.ts';
import type { Turn } from '../net/turn.ts';
import { DirectoryMoves } from './directory-moves.ts';
import { DirectoryReports } from './directory-reports.ts';
import { DiskFailures } from './disk-failures.ts';
import { Expirations } from './expirations.ts';
import { FetchSessions } from './fetch-sessions.ts';
import { LostLeaders } from './lost-leaders.ts';
import { OvertakenReaders } from './overtaken-readers.ts';
import { RefusedBatches } from './refused-batches.ts';
import { RefusedWrites } from './refused-writes.ts';
import type { Replica, ReplicaIdentity } from './replica.ts';
import { ReplicaAssignments } from './replica-assignments.ts';
import { ReplicaClaims } from './replica-claims.ts';
import { ReplicaTable } from './replica-table.ts';
import { ReplicationQuota } from './replication-quota.ts';
import { FullReplicas } from './resignations.ts';
import { Roles, type RolesParts } from './roles.ts';
import { SpaceReserve } from './space-reserve.ts';
import { TopicTrafficTable } from './topic-traffic.ts';
import { WatermarkCheckpoints } from './watermark-checkpoints.ts';

/** Bytes of buffers for requests and answers that are kept for the next ones. */
const POOLED_BYTES_MAX = 32 * 1024 * 1024;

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
  readonly overtaken: OvertakenReaders;
  readonly traffic: TopicTrafficTable = new TopicTrafficTable();
  readonly moves: DirectoryMoves;
  readonly roles: Roles;
  readonly directoryReports: DirectoryReports;
  readonly claims: ReplicaClaims;
  readonly diskFailures: DiskFailures;
  readonly watermarks: WatermarkCheckpoints;
  readonly lostLeaders: LostLeaders;
  readonly fullReplicas: FullReplicas;
  readonly refusedBatches: RefusedBatches;
  readonly writeTimes: WriteTimes;
  readonly refusedWrites: RefusedWrites;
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
  readonly #producerRules: ProducerRules;
  readonly #assignments: ReplicaAssignments;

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
      reserve: new SpaceReserve(world, parts.config, logs.path, () =>
        Iterator.from(logs.logs).reduce((bytes, log) => bytes + log.size, 0),
      ),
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
    this.claims = new ReplicaClaims(world, {
      ...parts,
      directoryReports: this.directoryReports,
      directoryIds: directories.map(({ id }) => id),
      directoryIdOf: (replica) => this.directoryOf(replica)?.id,
    });
    this.diskFailures = new DiskFailures(world, {
      directories: this.#directories,
      directoryReports: this.directoryReports,
      removeRole: (replica) => this.roles.remove(replica),
    });
    this.watermarks = new WatermarkCheckpoints(this.#directories, this.diskFailures);
    this.lostLeaders = new LostLeaders(world.clock);
    this.fullReplicas = new FullReplicas(world, parts.metadata);
    this.refusedBatches = new RefusedBatches(world.clock);
    this.writeTimes = new WriteTimes(world.clock, SLOW_WRITE_MS);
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
    this.overtaken = new OvertakenReaders(world);
    this.refusedWrites = new RefusedWrites(world);
    this.fetchSessions = new FetchSessions(
      world.random,
      parts.config.get('max.incremental.fetch.session.cache.slots'),
      parts.config.get('replica.lag.time.max.ms'),
    );
    this.#assignments = new ReplicaAssignments(world, {
      ...parts,
      set: this,
      table: this.#replicas,
    });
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
    const { writeTimes } = this;
    return { topic, topicId, partition, config, producerRules: this.#producerRules, writeTimes };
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
    this.#assignments.start(wasMetadataReset);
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
    this.#assignments.stop();
    this.lostLeaders.stop();
    this.fullReplicas.stop();
    this.roles.stop();
    this.directoryReports.stop();
    await this.moves.stop();
    // Logs that were never opened were not recovered either: the directories stay as they were found.
    if (!this.#assignments.hasStarted && this.#parts.config.static.roles.includes('broker')) {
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
}
