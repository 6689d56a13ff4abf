/**
 * Before a partition's leader appends the first batch of a transaction, it asks the coordinator whether
 * the partition is in the transaction, or adds it for clients that leave this to the leader.
 *
 * The log creates a guard for each such question, and accepts the batch only with the guard.
 * Spec: KIP-890.
 */
import { NO_GUARD, type VerificationGuard } from '@odradek/log';
import type { TransactionPartitions } from '@odradek/machines/transactions';
import { errorCode } from '@odradek/wire/errors';
import type { Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Replica } from '../replicas/replica.ts';
import { BatchOrder } from './batch-order.ts';
import type { PartitionsAnswer, RemoteVerification } from './remote-verification.ts';
import type { TransactionCoordinator } from './transaction-coordinator.ts';

/**
 * What the client supports, judging by the version of its request: with `adding`, the leader adds
 * partitions; with `abortable`, the client adds them, and knows the error TRANSACTION_ABORTABLE.
 */
export type ClientSupport = 'nothing' | 'abortable' | 'adding';

export interface TransactionalProducer {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly supports: ClientSupport;
}

/** The error code of a batch that may not be appended, otherwise 0. */
type PartitionError = (topic: string, partition: number) => number;

interface TransactionVerificationParts {
  readonly config: NodeConfig;
  readonly nodeId: number;
  /** The coordinator on this node. */
  readonly transactions: TransactionCoordinator;
  /** The coordinators on other nodes. */
  readonly remote: RemoteVerification;
}

export class TransactionVerification {
  readonly #world: World;
  readonly #config: NodeConfig;
  readonly #parts: TransactionVerificationParts;
  readonly #transactions: TransactionCoordinator;
  /** Holds back later batches until the one that the coordinator is asked about is appended. */
  readonly order: BatchOrder = new BatchOrder();

  constructor(world: World, parts: TransactionVerificationParts) {
    this.#world = world;
    this.#parts = parts;
    this.#config = parts.config;
    this.#transactions = parts.transactions;
  }

  /**
   * The guard to append the batch with after the coordinator was asked, or `NO_GUARD` if that is not
   * necessary. A negative number is the error code of an outdated batch.
   */
  begin(replica: Replica, producer: TransactionalProducer, sequence: number): VerificationGuard {
    const { producerId, producerEpoch: epoch, supports } = producer;
    const supportsEpochBump = supports === 'adding';
    if (!supportsEpochBump && !this.#config.get('transaction.partition.verification.enable')) {
      return NO_GUARD;
    }
    const batch = { sequence, epoch, supportsEpochBump };
    const guard = replica.log.startTransactionVerification(producerId, batch);
    return typeof guard === 'number' ? guard : -guard.errorCode;
  }

  /** For a verified batch. Its coordinator has ended all earlier transactions of the producer. */
  warnIfMarkerIsLost({ topic, partition, log }: Replica, producer: TransactionalProducer): void {
    const { transactionalId, producerId, producerEpoch } = producer;
    const state = log.producers.get(producerId);
    if (state === undefined || state.transactionFirstOffset < 0) return;
    if (state.epoch >= producerEpoch) return;
    this.#world.report.error(
      'the marker of a transaction is lost; its records are committed or aborted with the next one',
      {
        topic,
        partition,
        transactionalId,
        firstOffset: state.transactionFirstOffset,
        lastOffset: state.lastOffset,
        advice: 'see docs/operate/after-a-power-cut.md',
      },
    );
  }

  /** Asks the coordinator, again while it is still ending the previous transaction. */
  ask(
    producer: TransactionalProducer,
    partitions: TransactionPartitions,
    done: (errorOf: PartitionError) => void,
  ): void {
    const untilMs = this.#world.clock.monotonicMs() + this.#waitMsMax();
    const attempt = (): void => {
      this.#askCoordinator(producer, partitions, (answer) => {
        const mayWait = this.#world.clock.monotonicMs() < untilMs;
        const isAdding = producer.supports === 'adding';
        if (isAdding && mayWait && isConcurrent(answer, partitions)) {
          this.#world.mark?.('transaction: batch waits for the previous transaction');
          this.#afterPrevious(producer, attempt);
        } else if (typeof answer === 'number') {
          done(() => forLeader(answer, producer));
        } else {
          done((topic, partition) => forLeader(answer(topic, partition), producer));
        }
      });
    };
    attempt();
  }

  #askCoordinator(
    producer: TransactionalProducer,
    partitions: TransactionPartitions,
    done: (answer: PartitionsAnswer) => void,
  ): void {
    const verifyOnly = producer.supports !== 'adding';
    const { nodeId, remote } = this.#parts;
    const coordinator = this.#transactions.leaderOf(producer.transactionalId);
    // This creates the topic: a site that has taken over has none, and the producers of the other site would wait for it.
    if (coordinator < 0) this.#transactions.find(producer.transactionalId).catch(() => undefined);
    const isElsewhere = coordinator >= 0 && coordinator !== nodeId;
    if (isElsewhere) remote.ask(coordinator, { ...producer, partitions, verifyOnly }, done);
    else if (verifyOnly) this.#transactions.verify({ ...producer, partitions }, done);
    else this.#transactions.addPartitions({ ...producer, partitions, clientVersion: 2 }, done);
  }

  /** Calls `task` when the previous transaction is complete, or after the retry back-off. */
  #afterPrevious({ transactionalId }: TransactionalProducer, task: () => void): void {
    let timer: Timer | undefined;
    const completion = this.#transactions.whenCompleted(transactionalId, () => {
      timer?.cancel();
      task();
    });
    timer = this.#world.clock.after(
      this.#config.get('add.partitions.to.txn.retry.backoff.ms'),
      () => {
        completion.cancel();
        task();
      },
    );
  }

  #waitMsMax(): number {
    const backoffMsMax = this.#config.get('add.partitions.to.txn.retry.backoff.max.ms');
    return Math.min(backoffMsMax, this.#config.get('request.timeout.ms'));
  }
}

/** Whether the previous transaction is still being ended. */
function isConcurrent(answer: PartitionsAnswer, partitions: TransactionPartitions): boolean {
  if (typeof answer === 'number') return answer === errorCode.CONCURRENT_TRANSACTIONS;
  for (const [topic, indexes] of partitions) {
    for (const partition of indexes) {
      if (answer(topic, partition) === errorCode.CONCURRENT_TRANSACTIONS) return true;
    }
  }
  return false;
}

/** Converts errors of the coordinator to those that producers expect from a leader. */
function forLeader(error: number, { supports }: TransactionalProducer): number {
  if (error === errorCode.PRODUCER_FENCED) return errorCode.INVALID_PRODUCER_EPOCH;
  if (error === errorCode.TRANSACTION_ABORTABLE && supports === 'nothing') {
    return errorCode.INVALID_TXN_STATE;
  }
  return error;
}
