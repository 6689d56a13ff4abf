/**
 * The transaction coordinator: finds the partition of `__transaction_state` that a transactional id
 * belongs to, passes requests to the machine of that partition, and completes transactions whose end is
 * decided.
 *
 * To commit, it writes the decision to the log and answers the producer, writes a marker to every
 * partition, and writes the completion to the log. On a single node all of this happens in one turn of
 * the event loop.
 * The rules are in `machines/transactions`, markers in `transaction-markers.ts`.
 * Spec: KIP-98, KIP-890, KIP-664.
 */
import {
  type AddPartitions,
  type Complete,
  type EndTransaction,
  expiredIds,
  type InitProducerId,
  isPrepared,
  type ListedTransaction,
  listTransactions,
  newTransactionsState,
  preparedTransactions,
  replyOf,
  type Transaction,
  type TransactionCommand,
  type TransactionEntry,
  type TransactionFilter,
  type TransactionReply,
  type TransactionsState,
  type TransactionVersion,
  timedOutTransactions,
  transactionsMachine,
  verifyPartitions,
} from '@odradek/machines/transactions';
import { errorCode } from '@odradek/wire/errors';
import { Compression } from '@odradek/wire/records';
import type { Timer, World } from '@odradek/world';
import type { Replica } from '../replicas/replica.ts';
import { type FoundCoordinator, InternalTopic, type InternalTopicParts } from './internal-topic.ts';
import { TRANSACTIONS_TOPIC } from './internal-topic-shapes.ts';
import { MachinePartition } from './machine-partition.ts';
import { PartitionHosts } from './partition-hosts.ts';
import type { EndOfTurn } from './partition-log.ts';
import type { TransactionMarkers } from './transaction-markers.ts';
import { transactionRecords } from './transaction-records.ts';

interface TransactionCoordinatorParts extends InternalTopicParts {
  readonly endOfTurn: EndOfTurn;
  readonly markers: TransactionMarkers;
  /** Allocates a new producer id. */
  readonly nextProducerId: () => number | Promise<number>;
}

/** How soon to try again to write to the coordinator's log. */
const RETRY_MS = 50;

type TransactionPartition = MachinePartition<
  TransactionsState,
  TransactionCommand,
  TransactionEntry,
  TransactionReply
>;

type Wanted<Command> = Omit<Command, 'type' | 'freshProducerId' | 'serverVersion'>;

export class TransactionCoordinator {
  readonly #world: World;
  readonly #parts: TransactionCoordinatorParts;
  readonly #topic: InternalTopic;
  readonly #hosts: PartitionHosts<TransactionPartition>;
  /** The callbacks that wait for the completion of a transaction, by transactional id. */
  readonly #completions = new Map<string, Set<() => void>>();
  #timers: Timer[] = [];
  /** At most one for each connection. */
  #heldCommits: (() => void)[] | undefined;
  #endingCount = 0;

  constructor(world: World, parts: TransactionCoordinatorParts) {
    this.#world = world;
    this.#parts = parts;
    this.#topic = new InternalTopic(TRANSACTIONS_TOPIC, parts);
    this.#hosts = new PartitionHosts(this.#topic, parts.metadata, (replica, onEnd) =>
      this.#makeHost(replica, onEnd),
    );
  }

  /**
   * Loads the partitions that this node leads. Call it after the replicas have begun to listen to
   * metadata changes.
   */
  start(): void {
    this.#hosts.start();
    const { config } = this.#parts;
    this.#repeat(
      () => config.get('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
      () => this.#abortTimedOut(),
    );
    this.#repeat(
      () => config.get('transaction.remove.expired.transaction.cleanup.interval.ms'),
      () => this.#forgetExpired(),
    );
  }

  stop(): void {
    for (const timer of this.#timers) timer.cancel();
    this.#timers = [];
    this.#parts.markers.stop();
    this.#hosts.stop();
    for (const transactionalId of [...this.#completions.keys()]) this.#wake(transactionalId);
  }

  /**
   * The node that coordinates a transactional id, or an error. Creates the topic if it does not exist.
   */
  find(transactionalId: string): Promise<FoundCoordinator> {
    return this.#topic.find(transactionalId);
  }

  /** The node that coordinates a transactional id now; -1 if there is none. */
  leaderOf(transactionalId: string): number {
    return this.#topic.leaderOf(this.#topic.partitionOf(transactionalId));
  }

  /** The cluster's level of the feature transaction.version. */
  get version(): TransactionVersion {
    const level = this.#parts.metadata.state.features.get('transaction.version') ?? 0;
    return level >= 2 ? 2 : level === 1 ? 1 : 0;
  }

  initProducerId(wanted: Wanted<InitProducerId>, reply: (reply: TransactionReply) => void): void {
    const { transactionalId } = wanted;
    const host = this.#hosts.serving(transactionalId);
    if (typeof host === 'number') {
      reply(replyOf(host));
      return;
    }
    const serverVersion = this.version;
    this.#submit(
      host,
      transactionalId,
      (freshProducerId) => ({ type: 'initProducerId', ...wanted, serverVersion, freshProducerId }),
      reply,
    );
  }

  addPartitions(wanted: Omit<AddPartitions, 'type'>, reply: (error: number) => void): void {
    const host = this.#serving(wanted.transactionalId);
    if (typeof host === 'number') {
      reply(host);
      return;
    }
    host.submit({ type: 'addPartitions', ...wanted }, (error, answer) => {
      reply(answer?.errorCode ?? error);
    });
  }

  /**
   * Checks whether partitions are in the producer's transaction: replies one error for all, or one for
   * each.
   */
  verify(
    wanted: Omit<AddPartitions, 'type' | 'clientVersion'>,
    reply: (errors: number | ((topic: string, partition: number) => number)) => void,
  ): void {
    const host = this.#serving(wanted.transactionalId);
    if (typeof host === 'number') {
      reply(host);
      return;
    }
    host.ask(
      (state) => ({ entries: [], reply: verifyPartitions(state, wanted) }),
      (error, answer) => reply(answer ?? error),
    );
  }

  endTransaction(wanted: Wanted<EndTransaction>, reply: (reply: TransactionReply) => void): void {
    if (this.#heldCommits !== undefined && wanted.outcome === 'commit') {
      this.#heldCommits.push(() => this.endTransaction(wanted, reply));
      return;
    }
    const host = this.#serving(wanted.transactionalId);
    if (typeof host === 'number') {
      reply(replyOf(host));
      return;
    }
    this.#endingCount++;
    this.#submit(
      host,
      wanted.transactionalId,
      (freshProducerId) => ({ type: 'endTransaction', ...wanted, freshProducerId }),
      (answer) => {
        this.#endingCount--;
        reply(answer);
      },
    );
  }

  /** For a recovery point: no commit is decided until the returned function is called. */
  holdCommits(): () => void {
    const held: (() => void)[] = [];
    this.#heldCommits = held;
    return () => {
      this.#heldCommits = undefined;
      for (const commit of held) commit();
    };
  }

  /** Whether a transaction may have its commit marker in only some of its partitions, now or soon. */
  get isCommitting(): boolean {
    const hasCommit = ({ refusal, state }: TransactionPartition): boolean =>
      refusal !== errorCode.NONE ||
      state.transactions.values().some(({ phase }) => phase === 'PrepareCommit');
    return this.#endingCount > 0 || this.#hosts.all().some(hasCommit);
  }

  /**
   * Calls `task` once, when the transaction that is ending is complete or this node cannot tell any
   * more.
   */
  whenCompleted(transactionalId: string, task: () => void): { cancel(): void } {
    let waiting = this.#completions.get(transactionalId);
    if (waiting === undefined) this.#completions.set(transactionalId, (waiting = new Set()));
    waiting.add(task);
    return {
      cancel: () => {
        if (waiting.delete(task) && waiting.size === 0) this.#completions.delete(transactionalId);
      },
    };
  }

  describe(transactionalId: string, reply: (found: Transaction | number) => void): void {
    const host = this.#serving(transactionalId);
    if (typeof host === 'number') {
      reply(host);
      return;
    }
    host.ask(
      (state) => ({ entries: [], reply: state.transactions.get(transactionalId) }),
      (error, found) => {
        if (error === errorCode.NONE) reply(found ?? errorCode.TRANSACTIONAL_ID_NOT_FOUND);
        else reply(error);
      },
    );
  }

  /** All transactions that this node coordinates, or an error while some are still being loaded. */
  list(filter: TransactionFilter): readonly ListedTransaction[] | number {
    const listed: ListedTransaction[] = [];
    for (const host of this.#hosts.all()) {
      if (host.refusal === errorCode.COORDINATOR_LOAD_IN_PROGRESS) return host.refusal;
      if (host.refusal !== errorCode.NONE) continue;
      listed.push(...listTransactions(host.state, filter, this.#world.clock.nowMs()));
    }
    return listed;
  }

  #serving(transactionalId: string): TransactionPartition | number {
    if (transactionalId === '') return errorCode.INVALID_REQUEST;
    return this.#hosts.serving(transactionalId);
  }

  #makeHost(replica: Replica, onEnd: () => void): TransactionPartition {
    const { config, endOfTurn } = this.#parts;
    const host: TransactionPartition = new MachinePartition(this.#world, replica, {
      machine: transactionsMachine,
      state: newTransactionsState(),
      codec: transactionRecords(() => this.version),
      compression: () => Compression.none,
      loadBytesMax: config.get('transaction.state.log.load.buffer.size'),
      endOfTurn,
      onEnd,
      onLoaded: () => this.#finishPrepared(host),
    });
    return host;
  }

  /**
   * Completes the transactions in a loaded log whose end was decided, once the decision is committed.
   */
  #finishPrepared(host: TransactionPartition): void {
    host.ask(
      (state) => ({ entries: [], reply: preparedTransactions(state) }),
      (_error, found) => {
        for (const transactionalId of found ?? []) {
          this.#world.mark?.('transaction: prepared one finished by a new coordinator');
          this.#finish(host, transactionalId);
        }
      },
    );
  }

  /** Submits a command, again with a new producer id if the machine needs one. */
  #submit(
    host: TransactionPartition,
    transactionalId: string,
    command: (freshProducerId: number) => TransactionCommand,
    reply: (reply: TransactionReply) => void,
  ): void {
    const decided = (error: number, answer = replyOf(error)): void => {
      if (answer.needsProducerId) {
        this.#withProducerId((producerId) => {
          if (producerId === undefined) reply(replyOf(errorCode.COORDINATOR_LOAD_IN_PROGRESS));
          else host.submit(command(producerId), decided);
        });
        return;
      }
      reply(answer);
      if (answer.endsTransaction) this.#finish(host, transactionalId);
    };
    host.submit(command(-1), decided);
  }

  #withProducerId(task: (producerId: number | undefined) => void): void {
    const producerId = this.#parts.nextProducerId();
    if (typeof producerId === 'number') {
      task(producerId);
      return;
    }
    producerId.then(task, (error: unknown) => {
      this.#world.report.warn('cannot allocate a producer id', { reason: String(error) });
      task(undefined);
    });
  }

  /** Sends the markers of a prepared transaction, then completes it. */
  #finish(host: TransactionPartition, transactionalId: string): void {
    const transaction = host.state.transactions.get(transactionalId);
    if (transaction === undefined || !isPrepared(transaction)) return;
    this.#sendMarkers(host, transactionalId, transaction);
  }

  #sendMarkers(
    host: TransactionPartition,
    transactionalId: string,
    { producerId, producerEpoch, phase, partitions, clientVersion }: Transaction,
  ): void {
    this.#parts.markers.send({
      transactionalId,
      marker: {
        producerId,
        producerEpoch,
        coordinatorEpoch: host.leaderEpoch,
        outcome: phase === 'PrepareCommit' ? 'commit' : 'abort',
        transactionVersion: clientVersion,
      },
      partitions,
      isCurrent: () => host.refusal === errorCode.NONE && host.isCurrent,
      done: (isOutdated) => {
        this.#complete(host, {
          type: 'complete',
          transactionalId,
          producerId,
          producerEpoch,
          isOutdated,
        });
      },
    });
  }

  /** Tries again while too few replicas are in sync: nothing else would complete the transaction. */
  #complete(host: TransactionPartition, command: Complete): void {
    host.submit(command, (error) => {
      if (error !== errorCode.COORDINATOR_NOT_AVAILABLE || !host.isCurrent) {
        this.#wake(command.transactionalId);
        return;
      }
      this.#world.clock.after(RETRY_MS, () => {
        if (host.isCurrent) this.#complete(host, command);
        else this.#wake(command.transactionalId);
      });
    });
  }

  #wake(transactionalId: string): void {
    const waiting = this.#completions.get(transactionalId);
    if (waiting === undefined) return;
    this.#completions.delete(transactionalId);
    for (const task of waiting) task();
  }

  #abortTimedOut(): void {
    const nowMs = this.#world.clock.nowMs();
    const serverVersion = this.version;
    for (const host of this.#hosts.active()) {
      for (const transactionalId of timedOutTransactions(host.state, nowMs)) {
        const producerId = host.state.transactions.get(transactionalId)?.producerId ?? -1;
        const wanted = { transactionalId, producerId, serverVersion } as const;
        this.#submit(
          host,
          transactionalId,
          (freshProducerId) => ({ type: 'abortTimedOut', ...wanted, freshProducerId }),
          ({ errorCode: error }) => {
            if (error !== errorCode.NONE) return;
            this.#world.mark?.('transaction: aborted after its timeout');
            this.#world.report.info('a transaction that timed out is aborted', { transactionalId });
          },
        );
      }
    }
  }

  #forgetExpired(): void {
    const expirationMs = this.#parts.config.get('transactional.id.expiration.ms');
    const nowMs = this.#world.clock.nowMs();
    for (const host of this.#hosts.active()) {
      for (const transactionalIds of chunks(expiredIds(host.state, expirationMs, nowMs))) {
        host.submit({ type: 'forgetExpired', transactionalIds, expirationMs }, () => {});
      }
    }
  }

  #repeat(intervalMs: () => number, task: () => void): void {
    const index = this.#timers.length;
    const wait = (): void => {
      this.#timers[index] = this.#world.clock.after(intervalMs(), () => {
        wait();
        task();
      });
    };
    wait();
  }
}

/** Few enough that their tombstones fit into one batch. */
const FORGOTTEN_AT_ONCE = 100;

function* chunks(ids: readonly string[]): Generator<readonly string[]> {
  for (let from = 0; from < ids.length; from += FORGOTTEN_AT_ONCE) {
    yield ids.slice(from, from + FORGOTTEN_AT_ONCE);
  }
}
