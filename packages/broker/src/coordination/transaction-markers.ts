/**
 * Sends the marker of an ended transaction to the leader of each of its partitions, and tries again
 * until all have it.
 *
 * The coordinator has written its decision to the log before, and completes the transaction afterwards.
 * Spec: KIP-98.
 */
import type { TransactionPartitions } from '@odradek/machines/transactions';
import { errorCode, errorName } from '@odradek/wire/errors';
import type { Timer, World } from '@odradek/world';
import type { ClusterView } from './internal-topic.ts';
import type { Marker } from './marker-writer.ts';

/** Writes markers to the partitions that a node leads: this node or another one. */
export interface MarkerTarget {
  write(topic: string, partition: number, marker: Marker, done: (error: number) => void): void;
}

interface EndedTransaction {
  readonly transactionalId: string;
  readonly marker: Marker;
  readonly partitions: TransactionPartitions;
  /** Whether the sender still coordinates the transaction. */
  readonly isCurrent: () => boolean;
  /**
   * Called once, when no partition needs a marker any more; not if there is a newer coordinator.
   * `isOutdated`: a partition knows a higher epoch of the producer.
   */
  readonly done: (isOutdated: boolean) => void;
}

type Written = (isOutdated?: boolean) => void;

/** How soon to try again after a leader could not write a marker. */
const RETRY_MS = 50;

export class TransactionMarkers {
  readonly #world: World;
  readonly #metadata: Pick<ClusterView, 'state'>;
  readonly #targetOf: (nodeId: number) => MarkerTarget | undefined;
  readonly #retries = new Set<Timer>();

  /** `targetOf` returns undefined for a node that cannot be reached now. */
  constructor(
    world: World,
    metadata: Pick<ClusterView, 'state'>,
    targetOf: (nodeId: number) => MarkerTarget | undefined,
  ) {
    this.#world = world;
    this.#metadata = metadata;
    this.#targetOf = targetOf;
  }

  send(ended: EndedTransaction): void {
    let missing = 0;
    let isOutdated = false;
    const written: Written = (outdated = false) => {
      missing -= 1;
      isOutdated ||= outdated;
      if (missing === 0 && ended.isCurrent()) ended.done(isOutdated);
    };
    // One more, so that `done` is not called before all markers are sent.
    missing += 1;
    for (const [topic, partitions] of ended.partitions) {
      for (const partition of partitions) {
        missing += 1;
        this.#write(ended, topic, partition, written);
      }
    }
    written();
  }

  stop(): void {
    for (const timer of this.#retries) timer.cancel();
    this.#retries.clear();
  }

  #write(ended: EndedTransaction, topic: string, partition: number, written: Written): void {
    const known = this.#metadata.state.topics.get(topic)?.partitions[partition];
    // The topic was deleted, together with the transaction's records.
    if (known === undefined) {
      written();
      return;
    }
    const target = this.#targetOf(known.leader);
    if (target === undefined) {
      this.#writeLater(ended, topic, partition, written);
      return;
    }
    target.write(topic, partition, ended.marker, (error) => {
      switch (error) {
        case errorCode.NONE:
        case errorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT:
        case errorCode.UNSUPPORTED_VERSION:
          written();
          return;
        case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
        case errorCode.NOT_LEADER_OR_FOLLOWER:
        case errorCode.NOT_ENOUGH_REPLICAS:
        case errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
        case errorCode.REQUEST_TIMED_OUT:
        case errorCode.KAFKA_STORAGE_ERROR:
        case errorCode.NETWORK_EXCEPTION:
          this.#writeLater(ended, topic, partition, written);
          return;
        case errorCode.INVALID_PRODUCER_EPOCH:
          this.#world.report.warn(
            'a partition knows a newer producer epoch than the transaction log, which may have lost ' +
              'records; the producer is fenced, and gets a new id when it starts again',
            { transactionalId: ended.transactionalId, topic, partition },
          );
          written(true);
          return;
        default:
          // There is a newer coordinator, so this marker is outdated.
          this.#world.report.warn('a transaction marker was refused', {
            transactionalId: ended.transactionalId,
            topic,
            partition,
            error: errorName(error),
          });
      }
    });
  }

  #writeLater(ended: EndedTransaction, topic: string, partition: number, done: Written): void {
    this.#world.mark?.('transaction: marker sent again');
    const timer = this.#world.clock.after(RETRY_MS, () => {
      this.#retries.delete(timer);
      if (ended.isCurrent()) this.#write(ended, topic, partition, done);
    });
    this.#retries.add(timer);
  }
}
