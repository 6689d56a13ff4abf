/**
 * Asks the coordinators on other nodes about transactions, with AddPartitionsToTxn. Questions to the
 * same node are collected into one request.
 *
 * Spec: KIP-890.
 */
import { narrowed } from '@odradek/client/connection';
import type { TransactionPartitions } from '@odradek/machines/transactions';
import type { Decoded, Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import type { World } from '@odradek/world';
import { Batches, type Over } from '../peers/batches.ts';
import type { BrokerPeers } from '../peers/peers.ts';

interface PartitionsQuestion {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: TransactionPartitions;
  /** Only check whether the transaction has these partitions; if false, add them. */
  readonly verifyOnly: boolean;
}

/** One error code for all partitions, or a function that gives the code of each. */
export type PartitionsAnswer = number | ((topic: string, partition: number) => number);

interface Asked extends PartitionsQuestion {
  readonly done: (answer: PartitionsAnswer) => void;
}

/** Since version 4, brokers can ask about several transactions in one request. */
const addPartitionsToTxn = narrowed(wire.addPartitionsToTxn, {
  lowest: 4,
});

export class RemoteVerification {
  readonly #peers: BrokerPeers;
  readonly #timeoutMs: () => number;
  readonly #batches: Batches<Asked>;

  constructor(world: World, peers: BrokerPeers, timeoutMs: () => number) {
    this.#peers = peers;
    this.#timeoutMs = timeoutMs;
    this.#batches = new Batches(world, (nodeId, items, over) => this.#send(nodeId, items, over));
  }

  ask(nodeId: number, question: PartitionsQuestion, done: Asked['done']): void {
    this.#batches.add(nodeId, { ...question, done });
  }

  /** To be called when coordinators may have changed. */
  follow(coordinatorOf: (transactionalId: string) => number): void {
    this.#batches.abandon(({ transactionalId }) => coordinatorOf(transactionalId));
  }

  #send(nodeId: number, items: readonly Asked[], over: Over<Asked>): void {
    // The response identifies transactions by id only, so a second question about the same one waits.
    const first = new Map<string, Asked>();
    for (const asked of items) {
      if (!first.has(asked.transactionalId)) first.set(asked.transactionalId, asked);
    }
    const later = items.filter((asked) => first.get(asked.transactionalId) !== asked);
    const tell = (answerOf: (asked: Asked) => PartitionsAnswer): void =>
      over(() => {
        for (const asked of first.values()) asked.done(answerOf(asked));
      }, later);
    this.#peers.broker(nodeId, 'transactions').request(
      addPartitionsToTxn,
      { transactions: [...first.values()].map(transactionOf) },
      { timeoutMs: this.#timeoutMs() },
      {
        receive: (response) => {
          const answers = answersOf(response);
          tell(({ transactionalId }) => answers(transactionalId));
        },
        // If the node is too old for this request, the batch is accepted, as in Kafka; if it cannot be
        // reached, it is not.
        fail: ({ why }) =>
          tell(() => (why === 'unsupported' ? errorCode.NONE : errorCode.NETWORK_EXCEPTION)),
      },
    );
  }
}

function transactionOf({
  transactionalId,
  producerId,
  producerEpoch,
  partitions,
  verifyOnly,
}: Asked): NonNullable<Encodable<typeof wire.addPartitionsToTxn.request>['transactions']>[number] {
  return {
    transactionalId,
    producerId,
    producerEpoch,
    verifyOnly,
    topics: Array.from(partitions, ([name, indexes]) => ({ name, partitions: [...indexes] })),
  };
}

function answersOf(
  response: Decoded<typeof wire.addPartitionsToTxn.response>,
): (transactionalId: string) => PartitionsAnswer {
  const { errorCode: code, resultsByTransaction } = response;
  if (code !== errorCode.NONE) {
    const isRefused = code === errorCode.CLUSTER_AUTHORIZATION_FAILED;
    return () => (isRefused ? errorCode.INVALID_TXN_STATE : code);
  }
  const errors = new Map<string, Map<string, number>>();
  for (const { transactionalId, topicResults } of resultsByTransaction) {
    const ofTransaction = new Map<string, number>();
    for (const { name, resultsByPartition } of topicResults) {
      for (const { partitionIndex, partitionErrorCode } of resultsByPartition) {
        ofTransaction.set(`${name}/${partitionIndex}`, partitionErrorCode);
      }
    }
    errors.set(transactionalId, ofTransaction);
  }
  return (transactionalId) => {
    const ofTransaction = errors.get(transactionalId);
    if (ofTransaction === undefined) return errorCode.UNKNOWN_SERVER_ERROR;
    return (topic, partition) => ofTransaction.get(`${topic}/${partition}`) ?? errorCode.NONE;
  };
}
