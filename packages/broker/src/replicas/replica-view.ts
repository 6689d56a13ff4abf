/** A replica as the rules of its reconciliation read it. What needs the disk is read on demand. */
import type { EpochEnd, EpochStart } from '@odradek/log';
import type { Immutable } from '@odradek/machines';
import type { Partition } from '@odradek/machines/cluster';
import type { ReplicaView } from '@odradek/machines/replication';
import { batchBaseOffset } from '@odradek/wire/records';
import type { Clock } from '@odradek/world';
import { firstIntactBatch } from '../hosting/first-batch.ts';
import type { Metadata } from '../metadata/metadata.ts';
import { lastRecordEpoch } from './last-epoch.ts';
import type { Replica } from './replica.ts';

export type FollowerMetadata = Pick<Metadata, 'nodeId' | 'brokerEpoch' | 'state'>;

export function viewOf(replica: Replica, metadata: FollowerMetadata, clock: Clock): ReplicaView {
  return new LiveView(replica, metadata, clock);
}

/** Whether it has the registration of this process. */
export function isMetadataCurrent({ state, nodeId, brokerEpoch }: FollowerMetadata): boolean {
  return state.brokers.get(nodeId)?.epoch === brokerEpoch;
}

/** Whether the replica may only fetch at its end offset once its log is synced. */
export function mustSyncFirst(replica: Replica, metadata: FollowerMetadata): boolean {
  const found = partitionOf(replica, metadata);
  if (found === undefined || found.isr.includes(metadata.nodeId)) return false;
  return found.addingReplicas.length + found.removingReplicas.length > 0;
}

function partitionOf(
  { topicId, partition }: Replica,
  { state }: FollowerMetadata,
): Immutable<Partition> | undefined {
  return state.topicsById.get(topicId)?.partitions[partition];
}

/** The view is used within one step, in which the log does not change. */
class LiveView implements ReplicaView {
  readonly nowMs: number;
  readonly leaderEpoch: number;
  readonly logStartOffset: number;
  readonly localStartOffset: number;
  readonly endOffset: number;
  readonly highWatermark: number;
  readonly isEmpty: boolean;
  readonly hasRemotePart: boolean;
  readonly latestEpoch: number;
  readonly isCompacted: boolean;
  readonly deleteRetentionMs: number;
  readonly isMetadataCurrent: boolean;
  readonly mustSyncFirst: boolean;
  readonly electable: ReplicaView['electable'] = 'unknown';
  readonly #replica: Replica;

  constructor(replica: Replica, metadata: FollowerMetadata, clock: Clock) {
    const { log } = replica;
    this.#replica = replica;
    this.nowMs = clock.nowMs();
    this.leaderEpoch = replica.leaderEpoch;
    this.logStartOffset = replica.logStartOffset;
    this.localStartOffset = log.logStartOffset;
    this.endOffset = log.endOffset;
    this.highWatermark = replica.highWatermark;
    this.isEmpty = log.size === 0;
    this.hasRemotePart = log.remote.state !== undefined;
    this.latestEpoch = log.latestEpoch;
    this.isCompacted = log.config.cleanupCompact;
    this.deleteRetentionMs = log.config.deleteRetentionMs;
    this.isMetadataCurrent = isMetadataCurrent(metadata);
    this.mustSyncFirst = mustSyncFirst(replica, metadata);
    const found = partitionOf(replica, metadata);
    if (found === undefined || !this.isMetadataCurrent) return;
    const { nodeId } = metadata;
    const isElectable = found.isr.includes(nodeId) || found.eligibleLeaderReplicas.includes(nodeId);
    this.electable = isElectable ? 'yes' : 'no';
  }

  get lastRecordEpoch(): EpochStart | undefined {
    return lastRecordEpoch(this.#replica.log);
  }

  endOf(epoch: number): EpochEnd {
    return this.#replica.log.offsetForLeaderEpoch(epoch);
  }

  batchStartOf(offset: number): number {
    const limit = { bytesMax: 1, upTo: this.endOffset, minOneBatch: true };
    const batch = firstIntactBatch(this.#replica.log.read(offset, limit).records);
    return batch === undefined ? offset : batchBaseOffset(batch, 0);
  }

  get basis(): ReplicaView['basis'] {
    return this.#replica.log.compactor.basis.point;
  }

  get basisOffset(): number {
    return this.#replica.log.compactor.basisOffset;
  }

  get isOverdue(): boolean {
    return this.#replica.log.completeness.isOverdue;
  }

  get hasRoom(): boolean {
    return this.#replica.reserve?.admits(0, this.#replica.claim) ?? true;
  }

  get hasRoomAgain(): boolean {
    return this.#replica.reserve?.hasRoomAgain(this.#replica.claim) ?? true;
  }
}
