/** The commands of the transaction coordinator and their replies. */
import type { Decision, Immutable } from '../machine.ts';
import type { TransactionEntry, TransactionsState } from './state.ts';
import {
  isPrepared,
  type Transaction,
  type TransactionOutcome,
  type TransactionPartitions,
  type TransactionVersion,
} from './transaction.ts';

/** A producer initializes its transactional id: earlier producers with that id are fenced. */
export interface InitProducerId {
  readonly type: 'initProducerId';
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /** The producer's present id and epoch; undefined when it has none. */
  readonly expected: { readonly producerId: number; readonly producerEpoch: number } | undefined;
  /** The cluster's level of the feature transaction.version. */
  readonly serverVersion: TransactionVersion;
  readonly freshProducerId: number;
}

export interface AddPartitions {
  readonly type: 'addPartitions';
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: TransactionPartitions;
  readonly clientVersion: TransactionVersion;
}

export interface EndTransaction {
  readonly type: 'endTransaction';
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly outcome: TransactionOutcome;
  readonly clientVersion: TransactionVersion;
  readonly freshProducerId: number;
}

/** The transaction has timed out. */
export interface AbortTimedOut {
  readonly type: 'abortTimedOut';
  readonly transactionalId: string;
  readonly producerId: number;
  readonly serverVersion: TransactionVersion;
  readonly freshProducerId: number;
}

/** All markers of the transaction that this producer has ended are written. */
export interface Complete {
  readonly type: 'complete';
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** A partition has seen higher epochs of the producer id, so none of them is safe to give out. */
  readonly isOutdated?: boolean;
}

/** Transactional ids that have not been used for too long are deleted. */
export interface ForgetExpired {
  readonly type: 'forgetExpired';
  readonly transactionalIds: readonly string[];
  readonly expirationMs: number;
}

export type TransactionCommand =
  InitProducerId | AddPartitions | EndTransaction | AbortTimedOut | Complete | ForgetExpired;

export interface TransactionReply {
  readonly errorCode: number;
  /** The producer's new id and epoch; -1 where the command does not change them. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Nothing was decided: the same command again, with a `freshProducerId` that nobody had. */
  readonly needsProducerId: boolean;
  /** The end of the transaction is decided: its markers are to be sent. */
  readonly endsTransaction: boolean;
}

export type TransactionDecision = Decision<TransactionEntry, TransactionReply>;

export type TransactionsView = Immutable<TransactionsState>;

/** An answer about nobody. */
export function replyOf(errorCode: number): TransactionReply {
  return { errorCode, ...NOBODY, needsProducerId: false, endsTransaction: false };
}

/** A reply that changes nothing. */
export function refused(errorCode: number): TransactionDecision {
  return { entries: [], reply: replyOf(errorCode) };
}

export const NOBODY = { producerId: -1, producerEpoch: -1 } as const;

export const producerIdNeeded: TransactionDecision = {
  entries: [],
  reply: { errorCode: 0, ...NOBODY, needsProducerId: true, endsTransaction: false },
};

/** The id becomes `value`; the answer names `producer`, or nobody. */
export function becomes(
  transactionalId: string,
  value: Transaction,
  producer: { readonly producerId: number; readonly producerEpoch: number },
): TransactionDecision {
  const { producerId, producerEpoch } = producer;
  const endsTransaction = isPrepared(value);
  return {
    entries: [{ transactionalId, value }],
    reply: { errorCode: 0, producerId, producerEpoch, needsProducerId: false, endsTransaction },
  };
}
