/**
 * What this broker tells the controller about the state of its logs, so that none of them is taken
 * for more complete than it is: whether records went missing while it was stopped, where the logs of
 * partitions without a leader end, and which replicas are on a new disk.
 *
 * A replica on a new disk keeps its old directory in the metadata until it has fetched from a leader. Until
 * then every controller, Apache Kafka's too, sees it as offline and does not elect it.
 * Spec: KIP-858, KIP-966.
 */
import type { Immutable } from '@odradek/machines';
import {
  isReservedDirectory,
  NO_LEADER,
  type Partition,
  RECOVERING,
} from '@odradek/machines/cluster';
import type { World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { ReportedLogEnd } from '../metadata/leader-recovery.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { DirectoryReports } from './directory-reports.ts';
import { isAheadOf, lastRecordEpoch } from './last-epoch.ts';
import type { Replica, ReplicaIdentity } from './replica.ts';

interface ReplicaClaimsParts {
  readonly config: NodeConfig;
  readonly metadata: Pick<Metadata, 'nodeId' | 'state'>;
  readonly directoryReports: Pick<DirectoryReports, 'add'>;
  readonly directoryIds: readonly string[];
  readonly directoryIdOf: (replica: Replica) => string | undefined;
}

/** Assigned to a replica whose directory is gone and has no known id. No directory has this one. */
const UNKNOWN_DISK = 'unknown-disk-is-gone-A';

export class ReplicaClaims {
  readonly #world: World;
  readonly #parts: ReplicaClaimsParts;
  readonly #withoutLeader = new Set<Replica>();
  readonly #foundUnverified = new WeakSet<Replica>();
  readonly #onNewDisk = new Set<Replica>();
  /** Replicas that may lack markers if they are elected by a recovery after these leader epochs. */
  readonly #interrupted = new Map<Replica, number>();
  /** Partitions that stay closed until the controller has their directory as gone. */
  readonly #disowned = new Map<string, ReplicaIdentity>();
  /** A log is not as the last process left it, so a clean shutdown of that proves nothing. */
  mayLackRecords = false;
  /** Called when `logEnds` has news. */
  onLogEnds: (() => void) | undefined;

  constructor(world: World, parts: ReplicaClaimsParts) {
    this.#world = world;
    this.#parts = parts;
  }

  /** For each replica that is opened while the node starts. */
  found(
    replica: Replica,
    { replicas, isr, eligibleLeaderReplicas }: Immutable<Partition>,
    before: {
      readonly hadFolder: boolean;
      /** The metadata was reset, and names this very directory. */
      readonly isFolderExpected: boolean;
      readonly wasLeftClean: boolean;
      readonly highWatermark: number;
    },
  ): void {
    const { topic, partition: index, endOffset, isUnverified, leaderEpoch, log } = replica;
    if (!before.wasLeftClean && !log.producers.transactions.isEmpty) {
      this.#interrupted.set(replica, leaderEpoch);
    }
    const { nodeId } = this.#parts.metadata;
    const countsAsComplete = isr.includes(nodeId) || eligibleLeaderReplicas.includes(nodeId);
    if (isUnverified) this.#foundUnverified.add(replica);
    if (isUnverified || (countsAsComplete && !before.hadFolder)) this.mayLackRecords = true;
    if (before.isFolderExpected && !before.hadFolder) {
      this.#world.report.warn(
        'a replica has no folder, and the metadata log was empty too; it starts empty',
        {
          topic,
          partition: index,
          advice:
            'if it had moved, its records are on another broker: see docs/operate/backup-and-upgrade.md',
        },
      );
    }
    const isUnknown = !before.hadFolder && before.highWatermark === 0 && replicas.length === 1;
    if (isUnknown && !this.#onNewDisk.has(replica)) {
      this.#world.report.warn('the only replica of a partition has no folder, and starts empty', {
        topic,
        partition: index,
        advice:
          'this is normal if it was created just before the broker stopped. Otherwise the disk is ' +
          'older than the partition, and its records are not on it',
      });
    }
    if (endOffset >= before.highWatermark) return;
    this.#world.mark?.('recovery: committed records missing at start');
    this.mayLackRecords = true;
    this.#world.report.warn(
      'committed records are missing on this disk; they are lost unless another replica has them',
      { topic, partition: index, firstOffset: endOffset, lastOffset: before.highWatermark - 1 },
    );
  }

  /**
   * Whether a missing folder may be in a directory that is gone, although the metadata names another
   * or none: the controller learns of a new or moved replica's directory only afterwards.
   */
  mayBeOnLostDisk(assigned: string): boolean {
    const { metadata, directoryIds } = this.#parts;
    const registered = metadata.state.brokers.get(metadata.nodeId)?.logDirs ?? [];
    return this.#isOwnOrNone(assigned) && registered.some((id) => !directoryIds.includes(id));
  }

  /**
   * For a replica whose folder is missing although the metadata does not name a lost directory, as
   * on a disk that was formatted with the same command. It then counts as one on a new disk.
   */
  disown(identity: ReplicaIdentity, replicaCount: number): void {
    const { topic, topicId, partition } = identity;
    this.#disowned.set(`${topicId}/${partition}`, identity);
    this.#parts.directoryReports.add({ topicId, partition, directoryId: UNKNOWN_DISK });
    if (replicaCount > 1) {
      this.mayLackRecords = true;
      const message = 'a replica has no folder, and may have been in a log directory that is gone';
      return this.#world.report.warn(message, { topic, partition });
    }
    this.#world.report.warn('the only replica of a partition has no folder, and stays offline', {
      topic,
      partition,
      advice:
        'mount or restore its disk. To go on with an empty log, run `odradek cluster recover --execute`',
    });
  }

  /** Whether the partition must not be opened yet, since it would lead with an empty log. */
  awaitsDisowning({ topicId, partition }: ReplicaIdentity, assigned: string): boolean {
    if (this.#disowned.size === 0) return false;
    const key = `${topicId}/${partition}`;
    if (!this.#isOwnOrNone(assigned)) this.#disowned.delete(key);
    return this.#disowned.has(key);
  }

  get isDisowning(): boolean {
    const { topicsById } = this.#parts.metadata.state;
    return this.#disowned.values().some(({ topicId }) => topicsById.has(topicId));
  }

  /** The replica was opened in another directory than the `assigned` one. */
  misplaced(replica: Replica, assigned: string): void {
    // Otherwise records prove nothing: this may be a former disk, mounted over its replacement.
    const hasReturned = assigned === UNKNOWN_DISK && replica.endOffset > 0;
    if (hasReturned || this.#isOwnOrNone(assigned)) return this.#reportDirectory(replica);
    this.#world.mark?.('recovery: replica on a new disk');
    this.#onNewDisk.add(replica);
    // The leader in the metadata may be as dead as this broker's last process.
    replica.onFetched = () => this.#settle(replica);
  }

  isOnNewDisk(replica: Replica): boolean {
    return this.#onNewDisk.has(replica);
  }

  /** All replicas are open. */
  started(): void {
    const kept = [...this.#onNewDisk].filter(({ endOffset }) => endOffset > 0).length;
    if (kept > 0) {
      this.#world.report.warn(
        'replicas have records, but were last in a directory that is gone; they lead only after they have caught up',
        {
          count: kept,
          advice:
            'if this is a former disk, mount the current one. If their folders were copied here, ' +
            '`odradek cluster recover --execute` lets partitions without a leader go on with them',
        },
      );
    }
    const count = this.#onNewDisk.size - kept;
    if (count === 0) return;
    this.#world.report.warn(
      'the directory of replicas is gone; they start empty, and lead only after they were filled',
      { count },
    );
  }

  /** Call it with each new state of the replica's partition. */
  update(replica: Replica, partition: Immutable<Partition>): void {
    const { leader } = partition;
    const isOwn = leader === this.#parts.metadata.nodeId;
    if (!isOwn) this.#interrupted.set(replica, partition.leaderEpoch);
    if (leader === NO_LEADER || (isOwn && isAheadOf(replica.log, partition.leaderEpoch))) {
      this.#withoutLeader.add(replica);
      this.onLogEnds?.();
      return;
    }
    this.#withoutLeader.delete(replica);
    if (!isOwn || partition.leaderRecoveryState !== RECOVERING) return;
    if (partition.leaderEpoch <= (this.#interrupted.get(replica) ?? Infinity)) return;
    this.#interrupted.delete(replica);
    this.#warnOfTransactions(replica);
  }

  /** Reports the directories of replicas on a new disk, as far as that is safe now. */
  settleDirectories(): void {
    const { metadata, config, directoryIdOf } = this.#parts;
    for (const replica of this.#onNewDisk) {
      const partition = metadata.state.topicsById.get(replica.topicId)?.partitions[
        replica.partition
      ];
      if (partition === undefined) continue;
      const { replicas, directories } = partition;
      const isAssigned = directories[replicas.indexOf(metadata.nodeId)] === directoryIdOf(replica);
      const mayLead = config.topic(replica.topic).get('unclean.leader.election.enable');
      if (isAssigned || mayLead) this.#settle(replica);
    }
  }

  #settle(replica: Replica): void {
    replica.onFetched = undefined;
    if (this.#onNewDisk.delete(replica)) this.#reportDirectory(replica);
  }

  forget(replica: Replica): void {
    this.#withoutLeader.delete(replica);
    this.#onNewDisk.delete(replica);
    this.#interrupted.delete(replica);
  }

  /** Of the replicas whose partitions wait for the controller. */
  logEnds(): ReportedLogEnd[] {
    const ends: ReportedLogEnd[] = [];
    for (const replica of this.#withoutLeader) {
      const directoryId = this.#parts.directoryIdOf(replica);
      if (replica.closed || directoryId === undefined) continue;
      const { topicId, partition, leaderEpoch, endOffset, highWatermark } = replica;
      const last = lastRecordEpoch(replica.log);
      ends.push({
        topicId,
        partition,
        leaderEpoch,
        directoryId,
        lastEpoch: last?.epoch ?? -1,
        lastEpochStartOffset: last?.startOffset ?? -1,
        endOffset,
        // What was committed under other metadata says nothing against the logs written since.
        highWatermark:
          replica.isUnverified && this.#foundUnverified.has(replica) ? 0 : highWatermark,
      });
    }
    return ends;
  }

  /** Only the lost marker itself could tell such a transaction from one that is still running. */
  #warnOfTransactions({ topic, partition, log }: Replica): void {
    for (const { producerId, transactionFirstOffset: firstOffset } of log.producers.states()) {
      if (firstOffset < 0) continue;
      this.#world.report.warn(
        'a transaction is open after a recovery; if its marker is lost, ' +
          "the producer's next commit or abort decides it",
        {
          topic,
          partition,
          producerId,
          firstOffset,
          advice: 'see docs/operate/after-a-power-cut.md',
        },
      );
    }
  }

  #isOwnOrNone(directoryId: string): boolean {
    return isReservedDirectory(directoryId) || this.#parts.directoryIds.includes(directoryId);
  }

  #reportDirectory(replica: Replica): void {
    const { topicId, partition } = replica;
    const directoryId = this.#parts.directoryIdOf(replica);
    if (directoryId === undefined || replica.closed) return;
    this.#parts.directoryReports.add({ topicId, partition, directoryId });
  }
}
