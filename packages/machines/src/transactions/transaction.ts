/**
 * The state of a transactional id: its producer, and its transaction, which is open, being ended,
 * or the last one. Never changed in place: each step answers the next value, which is also an entry
 * of the log.
 *
 * Spec: KIP-98, KIP-360 (epochs), KIP-890 (an epoch for each transaction), Kafka's
 * TransactionMetadata.
 */
import { assert } from '@odradek/world/assert';

export type TransactionPhase =
  'Empty' | 'Ongoing' | 'PrepareCommit' | 'PrepareAbort' | 'CompleteCommit' | 'CompleteAbort';

/**
 * The client's transaction version: from 2 on, its epoch increases with each transaction (KIP-890).
 */
export type TransactionVersion = 0 | 1 | 2;

export type TransactionOutcome = 'commit' | 'abort';

/** Partitions by topic. */
export type TransactionPartitions = ReadonlyMap<string, readonly number[]>;

export interface Transaction {
  readonly producerId: number;
  /** The producer id before the last step; -1 when an older broker wrote the entry. */
  readonly previousProducerId: number;
  /** The producer's next id when this transaction is over and its epochs are used up; else -1. */
  readonly nextProducerId: number;
  readonly producerEpoch: number;
  /**
   * The epoch before the producer itself increased it; -1 when another producer did. Not in the
   * log.
   */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly phase: TransactionPhase;
  readonly partitions: TransactionPartitions;
  /** -1 when no transaction has begun. */
  readonly startMs: number;
  readonly updatedMs: number;
  readonly clientVersion: TransactionVersion;
}

export const NO_PRODUCER_ID = -1;
export const NO_PRODUCER_EPOCH = -1;

/** Never given to a client, so that the coordinator can always fence it. */
export const PRODUCER_EPOCH_MAX = 0x7fff;

/**
 * The timeout of transactions that take part in a two-phase commit: they never time out (KIP-939).
 */
export const NO_TIMEOUT_MS = 0x7fff_ffff;

const NO_PARTITIONS: TransactionPartitions = new Map();

/** Only an open transaction commits, and a prepared outcome never changes. */
const NEXT_PHASES: Readonly<Record<TransactionPhase, readonly TransactionPhase[]>> = {
  Empty: ['Empty', 'Ongoing', 'PrepareAbort'],
  Ongoing: ['Ongoing', 'PrepareCommit', 'PrepareAbort'],
  PrepareCommit: ['CompleteCommit'],
  PrepareAbort: ['CompleteAbort'],
  CompleteCommit: ['Empty', 'Ongoing', 'PrepareAbort'],
  CompleteAbort: ['Empty', 'Ongoing', 'PrepareAbort'],
};

export function isEpochExhausted(producerEpoch: number): boolean {
  return producerEpoch >= PRODUCER_EPOCH_MAX - 1;
}

export function isPrepared({ phase }: Pick<Transaction, 'phase'>): boolean {
  return phase === 'PrepareCommit' || phase === 'PrepareAbort';
}

/** Whether no transaction is open or being ended. */
export function isAtRest({ phase }: Pick<Transaction, 'phase'>): boolean {
  return phase !== 'Ongoing' && !isPrepared({ phase });
}

/** A transactional id before its producer has an epoch. Never in a log. */
export function newTransaction(producerId: number, timeoutMs: number, nowMs: number): Transaction {
  return {
    producerId,
    previousProducerId: NO_PRODUCER_ID,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: NO_PRODUCER_EPOCH,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs,
    phase: 'Empty',
    partitions: NO_PARTITIONS,
    startMs: -1,
    updatedMs: nowMs,
    clientVersion: 0,
  };
}

/** A producer starts with this id and epoch. */
export function emptied(
  present: Transaction,
  producer: Pick<Transaction, 'producerId' | 'producerEpoch' | 'lastProducerEpoch' | 'timeoutMs'>,
  nowMs: number,
): Transaction {
  const { producerEpoch } = producer;
  assert(producerEpoch < PRODUCER_EPOCH_MAX, 'a new producer can be fenced', producerEpoch);
  return step(present, {
    ...producer,
    phase: 'Empty',
    partitions: NO_PARTITIONS,
    startMs: -1,
    updatedMs: nowMs,
  });
}

/** Adds partitions, which begins the transaction if it is not open. */
export function withPartitions(
  present: Transaction,
  added: TransactionPartitions,
  clientVersion: TransactionVersion,
  nowMs: number,
): Transaction {
  return step(present, {
    phase: 'Ongoing',
    partitions: union(present.partitions, added),
    startMs: present.phase === 'Ongoing' ? present.startMs : nowMs,
    updatedMs: nowMs,
    clientVersion,
  });
}

interface Ending {
  readonly outcome: TransactionOutcome;
  readonly clientVersion: TransactionVersion;
  readonly nextProducerId: number;
  /** Whether no partition was added: then the transaction begins and ends now. */
  readonly isEmpty: boolean;
}

/** Prepares the end of the transaction: its markers are to be written. */
export function prepared(present: Transaction, ending: Ending, nowMs: number): Transaction {
  const { outcome, clientVersion, nextProducerId, isEmpty } = ending;
  const { producerEpoch } = present;
  const raises = clientVersion >= 2;
  // With the last epoch an abort is still possible, so that the id can be used again.
  const isLast = producerEpoch === PRODUCER_EPOCH_MAX;
  return step(present, {
    phase: outcome === 'commit' ? 'PrepareCommit' : 'PrepareAbort',
    producerEpoch: raises && !isLast ? producerEpoch + 1 : producerEpoch,
    lastProducerEpoch: raises ? producerEpoch : present.lastProducerEpoch,
    nextProducerId,
    startMs: isEmpty ? nowMs : present.startMs,
    updatedMs: nowMs,
    clientVersion,
  });
}

/** Completes the transaction: all markers are written. */
export function completed(present: Transaction, nowMs: number): Transaction {
  const { producerId, producerEpoch } = producerAfter(present);
  return step(present, {
    phase: present.phase === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    producerId,
    producerEpoch,
    nextProducerId: NO_PRODUCER_ID,
    partitions: NO_PARTITIONS,
    updatedMs: nowMs,
  });
}

/** The producer's id and epoch when the prepared transaction is over. */
export function producerAfter(
  present: Transaction,
): Pick<Transaction, 'producerId' | 'producerEpoch'> {
  const { clientVersion, nextProducerId, producerId, producerEpoch } = present;
  const isReplaced = clientVersion >= 2 && nextProducerId !== NO_PRODUCER_ID;
  return isReplaced
    ? { producerId: nextProducerId, producerEpoch: 0 }
    : { producerId, producerEpoch };
}

/** Whether all these partitions are in the transaction. */
export function includesAll(present: Transaction, wanted: TransactionPartitions): boolean {
  for (const [topic, partitions] of wanted) {
    const known = present.partitions.get(topic);
    if (known === undefined || !partitions.every((partition) => known.includes(partition))) {
      return false;
    }
  }
  return true;
}

/** Asserts only about the step: `present` may have been written by any broker. */
function step(present: Transaction, changes: Partial<Transaction>): Transaction {
  const next = { ...present, previousProducerId: present.producerId, ...changes };
  const { phase, producerId, producerEpoch, partitions } = present;
  assert(NEXT_PHASES[phase].includes(next.phase), 'phase leads to next phase', phase, next.phase);
  if (isAtRest(next)) return next;
  assert(next.producerId === producerId, 'a transaction keeps its producer id', producerId);
  const epoch = next.producerEpoch;
  assert(epoch >= producerEpoch, 'new producer epoch ≥ epoch before', epoch, producerEpoch);
  assert(!isPrepared(next) || next.partitions === partitions, 'all partitions get a marker');
  return next;
}

function union(known: TransactionPartitions, added: TransactionPartitions): TransactionPartitions {
  const all = new Map(known);
  for (const [topic, partitions] of added) {
    const present = all.get(topic);
    all.set(topic, present === undefined ? partitions : [...new Set([...present, ...partitions])]);
  }
  return all;
}
