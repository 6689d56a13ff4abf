/**
 * Lists, describes and aborts transactions.
 *
 * Spec: ListTransactions, DescribeTransactions, WriteTxnMarkers; KIP-664, KIP-994, KIP-1152.
 */

import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { Coordinators } from '../cluster/coordinators.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, checkCode } from '../errors/errors.ts';
import * as calls from '../net/calls.ts';

export interface TransactionListing {
  readonly transactionalId: string;
  readonly producerId: number;
  /** `Empty`, `Ongoing`, `PrepareCommit`, `PrepareAbort`, `CompleteCommit`, `CompleteAbort`. */
  readonly state: string;
  readonly coordinatorId: number;
}

export interface ListTransactionsOptions extends AskOptions {
  readonly states?: readonly string[];
  readonly producerIds?: readonly number[];
  /** Only transactions that have been open for longer. */
  readonly longerThanMs?: number;
  /** A regular expression in RE2 syntax that must match the whole id. */
  readonly idPattern?: string;
}

export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** -1 if no transaction is open. */
  readonly startMs: number;
  readonly partitions: readonly TopicPartition[];
}

/** The open transaction to abort; `describeProducers` returns these values. */
export interface TransactionToAbort extends TopicPartition {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Of the last coordinator that wrote a marker to this partition; 0 if there was none. */
  readonly coordinatorEpoch: number;
}

/** Asks one broker after the other. */
export async function listTransactions(
  cluster: Cluster,
  options: ListTransactionsOptions,
): Promise<readonly TransactionListing[]> {
  const { states = [], producerIds = [], longerThanMs = -1, idPattern = null } = options;
  await cluster.metadata.refreshBrokers();
  const listed: TransactionListing[] = [];
  for (const coordinatorId of cluster.metadata.topology.brokers.keys()) {
    const about = `listing transactions of broker ${coordinatorId}`;
    await cluster.retry(about, options, async (attempt) => {
      const body = (version: number) => ({
        stateFilters: [...states],
        producerIdFilters: [...producerIds],
        ...(version >= 1 ? { durationFilter: longerThanMs } : undefined),
        ...(version >= 2 ? { transactionalIdPattern: idPattern } : undefined),
      });
      const answer = await cluster.node(coordinatorId, wire.listTransactions, body, attempt);
      checkCode(answer.errorCode, about);
      for (const { transactionalId, producerId, transactionState } of answer.transactionStates) {
        listed.push({ transactionalId, producerId, state: transactionState, coordinatorId });
      }
    });
  }
  return listed;
}

/** Returns undefined if the id is unknown. */
export function describeTransaction(
  cluster: Cluster,
  transactionalId: string,
  options: AskOptions,
): Promise<TransactionDescription | undefined> {
  const about = `describing the transaction of ${transactionalId}`;
  const coordinators = new Coordinators(cluster, 'transaction');
  return cluster.retry(about, options, async (attempt) => {
    const coordinatorId = await coordinators.find(transactionalId, attempt);
    const body = { transactionalIds: [transactionalId] };
    const answer = await coordinators.ask(transactionalId, wire.describeTransactions, body, {
      ...attempt,
      codeOf: ({ transactionStates }) => transactionStates[0]?.errorCode ?? 0,
    });
    const [found] = answer.transactionStates;
    if (found === undefined) throw new BrokerError(errorCode.UNKNOWN_SERVER_ERROR, about);
    if (found.errorCode === errorCode.TRANSACTIONAL_ID_NOT_FOUND) return undefined;
    checkCode(found.errorCode, about);
    return {
      transactionalId,
      producerId: found.producerId,
      producerEpoch: found.producerEpoch,
      state: found.transactionState,
      coordinatorId,
      timeoutMs: found.transactionTimeoutMs,
      startMs: found.transactionStartTimeMs,
      partitions: found.topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    };
  });
}

/** Aborts the transaction in this partition only, without asking its coordinator. */
export function abortTransaction(
  cluster: Cluster,
  { topic, partition, ...producer }: TransactionToAbort,
  options: AskOptions,
): Promise<void> {
  const about = `aborting a transaction in ${topic}-${partition}`;
  return cluster.retry(about, options, async (attempt) => {
    const timeoutMs = attempt.timeoutMs ?? cluster.settings.requestTimeoutMs;
    await cluster.metadata.topic(topic, { create: false, timeoutMs, signal: attempt.signal });
    const leader = cluster.metadata.topology.leaderOf(topic, partition);
    if (leader === undefined) throw new BrokerError(errorCode.UNKNOWN_TOPIC_OR_PARTITION, about);
    const topics = [{ name: topic, partitionIndexes: [partition] }];
    const markers = [{ ...producer, transactionResult: false, topics }];
    const answer = await cluster.node(leader.id, wire.writeTxnMarkers, { markers }, attempt);
    const part = answer.markers[0]?.topics[0]?.partitions[0];
    checkCode(part?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR, about);
  });
}

/** Gets a new producer epoch for the id, which fences the current producer. */
export function fenceProducer(
  cluster: Cluster,
  transactionalId: string,
  options: AskOptions,
): Promise<void> {
  const about = `fencing the producer of ${transactionalId}`;
  const coordinators = new Coordinators(cluster, 'transaction');
  return cluster.retry(about, options, async (attempt) => {
    const transactionTimeoutMs = attempt.timeoutMs ?? cluster.settings.requestTimeoutMs;
    const body = { transactionalId, transactionTimeoutMs };
    const answer = await coordinators.ask(transactionalId, calls.initProducerId, body, {
      ...attempt,
      codeOf: ({ errorCode: code }) => code,
    });
    checkCode(answer.errorCode, about);
  });
}
