/**
 * The end of a transaction: commit or abort, asked for by its producer, by one that takes the id
 * over, or by time; and its completion, once every partition has a marker.
 *
 * While markers are being written, everybody is asked to come again. Clients of version 2 end every
 * transaction with a higher epoch, which is how a request that comes again is told from the next:
 *
 *                    abort again   abort    commit again   commit
 *   Empty            fenced        aborts   fenced         invalid
 *   CompleteAbort    done          aborts   invalid        invalid
 *   CompleteCommit   invalid       aborts   done           invalid
 *
 * Spec: KIP-98, KIP-890.
 */
import { errorCode } from '@odradek/wire/errors';
import {
  type AbortTimedOut,
  becomes,
  type Complete,
  type EndTransaction,
  NOBODY,
  producerIdNeeded,
  refused,
  type TransactionDecision,
  type TransactionsView,
} from './commands.ts';
import {
  completed,
  isEpochExhausted,
  isPrepared,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  PRODUCER_EPOCH_MAX,
  prepared,
  producerAfter,
  type Transaction,
  type TransactionOutcome,
  type TransactionVersion,
} from './transaction.ts';

export function endTransaction(
  state: TransactionsView,
  command: EndTransaction,
  nowMs: number,
): TransactionDecision {
  const known = state.transactions.get(command.transactionalId);
  if (known === undefined) return refused(errorCode.INVALID_PRODUCER_ID_MAPPING);
  return command.clientVersion >= 2
    ? endWithNewEpoch(known, command, nowMs)
    : endWithSameEpoch(known, command, nowMs);
}

/**
 * Aborts a transaction that has timed out. Does nothing when it has ended or another one has begun.
 */
export function abortTimedOut(
  state: TransactionsView,
  command: AbortTimedOut,
  nowMs: number,
): TransactionDecision {
  const known = state.transactions.get(command.transactionalId);
  if (known?.phase !== 'Ongoing' || known.producerId !== command.producerId) {
    return refused(errorCode.CONCURRENT_TRANSACTIONS);
  }
  return fence(known, command, nowMs);
}

export function complete(
  state: TransactionsView,
  command: Complete,
  nowMs: number,
): TransactionDecision {
  const { transactionalId, producerId, producerEpoch } = command;
  const known = state.transactions.get(transactionalId);
  const isSame = known?.producerId === producerId && known.producerEpoch === producerEpoch;
  if (!isSame || !isPrepared(known)) {
    return refused(errorCode.INVALID_TXN_STATE);
  }
  const value = completed(known, nowMs);
  if (command.isOutdated !== true) return becomes(transactionalId, value, NOBODY);
  return becomes(transactionalId, { ...value, producerEpoch: PRODUCER_EPOCH_MAX - 1 }, NOBODY);
}

/** Aborts the open transaction and increases the epoch, which fences its producer. */
export function fence(
  known: Transaction,
  by: {
    readonly transactionalId: string;
    readonly serverVersion: TransactionVersion;
    readonly freshProducerId: number;
  },
  nowMs: number,
): TransactionDecision {
  const { transactionalId, serverVersion, freshProducerId } = by;
  if (serverVersion >= 2) {
    return prepare(known, { outcome: 'abort', freshProducerId, transactionalId }, nowMs);
  }
  const fenced: Transaction = {
    ...known,
    producerEpoch: Math.min(known.producerEpoch + 1, PRODUCER_EPOCH_MAX),
    lastProducerEpoch: NO_PRODUCER_EPOCH,
  };
  return becomes(transactionalId, preparedWithSameEpoch(fenced, 'abort', nowMs), NOBODY);
}

function endWithSameEpoch(
  known: Transaction,
  command: EndTransaction,
  nowMs: number,
): TransactionDecision {
  const { transactionalId, producerId, producerEpoch, outcome } = command;
  if (known.producerId !== producerId) return refused(errorCode.INVALID_PRODUCER_ID_MAPPING);
  if (known.producerEpoch !== producerEpoch) return refused(errorCode.PRODUCER_FENCED);
  if (known.phase === 'Ongoing') {
    return becomes(transactionalId, preparedWithSameEpoch(known, outcome, nowMs), NOBODY);
  }
  if (isPrepared(known)) return refused(errorCode.CONCURRENT_TRANSACTIONS);
  return refused(outcomeOf(known) === outcome ? errorCode.NONE : errorCode.INVALID_TXN_STATE);
}

function preparedWithSameEpoch(
  known: Transaction,
  outcome: TransactionOutcome,
  nowMs: number,
): Transaction {
  const ending = {
    outcome,
    clientVersion: 0,
    nextProducerId: NO_PRODUCER_ID,
    isEmpty: false,
  } as const;
  return prepared(known, ending, nowMs);
}

function endWithNewEpoch(
  known: Transaction,
  command: EndTransaction,
  nowMs: number,
): TransactionDecision {
  const { producerId, producerEpoch, outcome } = command;
  // Checked first: the producer may already have been told its next producer id.
  if (isPrepared(known)) return refused(errorCode.CONCURRENT_TRANSACTIONS);
  const isCurrent = producerEpoch === known.producerEpoch;
  // The answer with its new producer id was lost.
  const missedNewId =
    known.previousProducerId === producerId &&
    producerEpoch === PRODUCER_EPOCH_MAX - 1 &&
    known.producerEpoch === 0;
  const isAgain = missedNewId || known.producerEpoch === producerEpoch + 1;
  if (known.producerId !== producerId && !missedNewId) {
    return refused(errorCode.INVALID_PRODUCER_ID_MAPPING);
  }
  const isOver = known.phase === 'CompleteCommit' || known.phase === 'CompleteAbort';
  if (isOver && isAgain) return doneBefore(known, outcome);
  if (!isCurrent) return refused(errorCode.PRODUCER_FENCED);
  // As in Kafka: no epoch is left for the markers of a commit. An abort gives the producer a new id.
  if (outcome === 'commit' && known.phase === 'Ongoing' && producerEpoch === PRODUCER_EPOCH_MAX) {
    return refused(errorCode.UNKNOWN_SERVER_ERROR);
  }
  // A client that does not know the coordinator's state may abort a transaction that never began.
  if (known.phase === 'Ongoing' || outcome === 'abort') return prepare(known, command, nowMs);
  return refused(errorCode.INVALID_TXN_STATE);
}

function doneBefore(known: Transaction, outcome: TransactionOutcome): TransactionDecision {
  const { reply } = refused(errorCode.NONE);
  if (outcomeOf(known) !== outcome) return refused(errorCode.INVALID_TXN_STATE);
  const { producerId, producerEpoch } = known;
  return { entries: [], reply: { ...reply, producerId, producerEpoch } };
}

/** The end of a transaction of version 2. */
function prepare(
  known: Transaction,
  ending: Pick<EndTransaction, 'transactionalId' | 'outcome' | 'freshProducerId'>,
  nowMs: number,
): TransactionDecision {
  const { transactionalId, outcome, freshProducerId } = ending;
  const isExhausted = isEpochExhausted(known.producerEpoch);
  if (isExhausted && freshProducerId === NO_PRODUCER_ID) return producerIdNeeded;
  const nextProducerId = isExhausted ? freshProducerId : NO_PRODUCER_ID;
  const isEmpty = known.phase !== 'Ongoing';
  const how = { outcome, clientVersion: 2, nextProducerId, isEmpty } as const;
  const value = prepared(known, how, nowMs);
  return becomes(transactionalId, value, producerAfter(value));
}

/** Of a transaction that is over; undefined when there was none. */
function outcomeOf({ phase }: Transaction): TransactionOutcome | undefined {
  if (phase === 'CompleteCommit') return 'commit';
  return phase === 'CompleteAbort' ? 'abort' : undefined;
}
