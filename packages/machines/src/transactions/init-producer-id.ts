/**
 * InitProducerId for a transactional id: a producer starts, continues after an error, or replaces
 * another one, whose open transaction is aborted first.
 *
 * Spec: KIP-98, KIP-360 (a producer that continues), KIP-890.
 */
import { errorCode } from '@odradek/wire/errors';
import {
  becomes,
  type InitProducerId,
  NOBODY,
  producerIdNeeded,
  refused,
  type TransactionDecision,
  type TransactionsView,
} from './commands.ts';
import { fence } from './end-transaction.ts';
import {
  emptied,
  isEpochExhausted,
  isPrepared,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  newTransaction,
  type Transaction,
} from './transaction.ts';

export function initProducerId(
  state: TransactionsView,
  command: InitProducerId,
  nowMs: number,
): TransactionDecision {
  const { transactionalId, timeoutMs, freshProducerId } = command;
  const known = state.transactions.get(transactionalId);
  if (known === undefined) {
    if (freshProducerId === NO_PRODUCER_ID) return producerIdNeeded;
    return begin(newTransaction(freshProducerId, timeoutMs, nowMs), command, nowMs);
  }
  if (isPrepared(known)) return refused(errorCode.CONCURRENT_TRANSACTIONS);
  if (!isKnownProducer(known, command.expected)) return refused(errorCode.PRODUCER_FENCED);
  return known.phase === 'Ongoing'
    ? abortFirst(known, command, nowMs)
    : begin(known, command, nowMs);
}

/**
 * A producer that sends its id and epoch must be the present one, or one that has missed the answer
 * with its next producer id.
 */
function isKnownProducer(known: Transaction, expected: InitProducerId['expected']): boolean {
  if (expected === undefined || expected.producerId === known.producerId) return true;
  const isBefore = expected.producerId === known.previousProducerId;
  return isBefore && isEpochExhausted(expected.producerEpoch);
}

/** The client is told to retry, which increases the epoch once more: nobody ever uses this one. */
function abortFirst(
  known: Transaction,
  command: InitProducerId,
  nowMs: number,
): TransactionDecision {
  const decision = fence(known, command, nowMs);
  if (decision.reply.needsProducerId) return decision;
  const { entries, reply } = decision;
  return { entries, reply: { ...reply, ...NOBODY, errorCode: errorCode.CONCURRENT_TRANSACTIONS } };
}

function begin(present: Transaction, command: InitProducerId, nowMs: number): TransactionDecision {
  const { transactionalId, timeoutMs, freshProducerId, expected } = command;
  const { producerId, producerEpoch, lastProducerEpoch } = present;
  const expectedEpoch = expected?.producerEpoch;
  const isExhausted = isEpochExhausted(producerEpoch);
  if (isExhausted && (expectedEpoch === undefined || expectedEpoch === producerEpoch)) {
    if (freshProducerId === NO_PRODUCER_ID) return producerIdNeeded;
    return became({
      producerId: freshProducerId,
      producerEpoch: 0,
      lastProducerEpoch: expectedEpoch === undefined ? NO_PRODUCER_EPOCH : producerEpoch,
    });
  }
  // As in Kafka: the epoch is used up, and the producer does not know it.
  if (isExhausted) return refused(errorCode.UNKNOWN_SERVER_ERROR);
  const next = producerEpoch + 1;
  if (expectedEpoch === undefined) {
    return became({ producerId, producerEpoch: next, lastProducerEpoch: NO_PRODUCER_EPOCH });
  }
  if (producerEpoch === NO_PRODUCER_EPOCH || expectedEpoch === producerEpoch) {
    return became({ producerId, producerEpoch: next, lastProducerEpoch: producerEpoch });
  }
  // A retry: the answer with this epoch was lost.
  if (expectedEpoch === lastProducerEpoch) {
    return became({ producerId, producerEpoch, lastProducerEpoch });
  }
  return refused(errorCode.PRODUCER_FENCED);

  function became(
    producer: Pick<Transaction, 'producerId' | 'producerEpoch' | 'lastProducerEpoch'>,
  ): TransactionDecision {
    const value = emptied(present, { ...producer, timeoutMs }, nowMs);
    const answer = { producerId: value.producerId, producerEpoch: value.producerEpoch };
    return becomes(transactionalId, value, answer);
  }
}
