/**
 * Writes transaction markers to partitions that this node leads, for the transaction coordinators on
 * this node and, through WriteTxnMarkers, on others.
 *
 * `transaction-markers.ts` decides which partitions get a marker.
 * Spec: KIP-98; KIP-1228 (markers of version 2).
 */
import type { TransactionOutcome } from '@odradek/machines/transactions';
import { errorCode } from '@odradek/wire/errors';
import { ControlType, type TransactionEnd, transactionMarkerBatch } from '@odradek/wire/records';
import type { World } from '@odradek/world';
import type { GroupCoordinator } from './group-coordinator.ts';
import type { ClusterView, ReplicaLookup } from './internal-topic.ts';
import { OFFSETS_TOPIC } from './internal-topic-shapes.ts';

/** The end of a transaction, as its coordinator has decided it. */
export interface Marker {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The leader epoch of the coordinator's partition: markers of older coordinators are refused. */
  readonly coordinatorEpoch: number;
  readonly outcome: TransactionOutcome;
  readonly transactionVersion: number;
}

interface MarkerWriterParts {
  readonly metadata: Pick<ClusterView, 'nodeId' | 'state'>;
  readonly replicas: ReplicaLookup;
  readonly groups: Pick<GroupCoordinator, 'endTransaction'>;
}

export class MarkerWriter {
  readonly #world: World;
  readonly #parts: MarkerWriterParts;

  constructor(world: World, parts: MarkerWriterParts) {
    this.#world = world;
    this.#parts = parts;
  }

  /** Calls `done` with 0 when the marker is committed, or with an error code. */
  write(topic: string, partition: number, marker: Marker, done: (error: number) => void): void {
    const { metadata, replicas, groups } = this.#parts;
    const replica = replicas.byName(topic, partition);
    if (replica === undefined) {
      done(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return;
    }
    const known = metadata.state.topics.get(topic)?.partitions[partition];
    if (known?.leader !== metadata.nodeId || !replica.isLeader) {
      done(errorCode.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    if (topic === OFFSETS_TOPIC) {
      groups.endTransaction(partition, marker, (error) => done(forCoordinator(error)));
      return;
    }
    if (replica.closed) {
      done(errorCode.KAFKA_STORAGE_ERROR);
      return;
    }
    // It has no records of this cluster's transactions, and a refusal would keep them open for ever.
    if (replica.isReadOnly) {
      done(errorCode.NONE);
      return;
    }
    if (replica.lacksInSync) {
      done(errorCode.NOT_ENOUGH_REPLICAS);
      return;
    }
    const batch = transactionMarkerBatch({ timestampMs: this.#world.clock.nowMs() }, endOf(marker));
    const { transactionVersion } = marker;
    const { leaderEpoch } = replica;
    const result = replica.append(batch, {
      origin: 'coordinator',
      leaderEpoch,
      transactionVersion,
    });
    if (result.errorCode === errorCode.NONE) replica.whenCommitted(result.lastOffset + 1, done);
    else done(result.errorCode);
  }
}

/** The content of the marker's control record. */
export function endOf(marker: Marker): TransactionEnd {
  const { outcome, producerId, producerEpoch, coordinatorEpoch } = marker;
  const type = outcome === 'commit' ? ControlType.commit : ControlType.abort;
  return { type, producerId, producerEpoch, coordinatorEpoch };
}

/** Replaces the errors of group coordinators, which a transaction coordinator does not expect. */
function forCoordinator(error: number): number {
  switch (error) {
    case errorCode.COORDINATOR_NOT_AVAILABLE:
    case errorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case errorCode.NOT_COORDINATOR:
      return errorCode.NOT_LEADER_OR_FOLLOWER;
    default:
      return error;
  }
}
