/**
 * Produce (0), versions 3–13.
 * Does: checks each batch, gives it offsets, and answers when it is committed, with acks=1 when it
 *   is written; with acks=0 it answers nothing, and closes the connection when something went wrong.
 * Since: 3 record batches v2 · 7 zstd · 8 errors of single records · 9 flexible · 10 names the new
 *   leader (KIP-951) · 12 adds partitions to the transaction (KIP-890) · 13 topic ids (KIP-516).
 * Spec: KIP-98, KIP-467.
 */

import {
  type AppendOptions,
  type AppendResult,
  NO_GUARD,
  type VerificationGuard,
} from '@odradek/log';
import { AUDIT_TOPIC } from '@odradek/machines/cluster';
import { type Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import {
  BATCH_HEADER_SIZE,
  batchBaseSequence,
  batchCompression,
  batchMagic,
  batchProducerEpoch,
  batchProducerId,
  batchSize,
  isTransactionalBatch,
} from '@odradek/wire/records';
import { topicNameOf } from '../../audit/details/topics.ts';
import { ofPartitions } from '../../audit/outcome.ts';
import {
  type ClientSupport,
  type TransactionalProducer,
} from '../../coordination/transaction-verification.ts';
import { Later } from '../../hosting/later.ts';
import { type Replica } from '../../replicas/replica.ts';
import { type RequestContext } from '../../requests/request-context.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { type Draft } from '../draft.ts';
import { handler } from '../handler.ts';
import { whenLed } from '../when-led.ts';
import { findAnyReplica, findReplica } from './find-replica.ts';
import { LeaderHints } from './leader-hints.ts';
import { checkProduce } from './produce-access.ts';
import {
  failedAppend,
  failure,
  type PartitionResponse,
  refusalOfAll,
  success,
  verificationFailure,
} from './produce-answers.ts';
import { ProduceWaits } from './produce-waits.ts';

type PartitionRequest = wire.ProduceRequest['topicData'][number]['partitionData'][number];
type TopicResponse = Draft<wire.ProduceResponse['responses'][number]>;
type Answer = Encodable<typeof wire.produce.response>;
type Outcome = Answer | undefined | Later<Answer | undefined>;

/** The only client id that may write to internal topics, as in Kafka. */
const ADMIN_CLIENT_ID = '__admin_client';
const ZSTD = 4;
/** The value of acks for all in-sync replicas. */
const ALL = -1;
/** The first version whose response can contain the new leader. */
const HINTS_SINCE = 10;

export const produce = handler(wire.produce, {
  permissions: ['Write Topic', 'Write TransactionalId'],
  check: checkProduce,
  audit: {
    administers: false,
    operation: 'Write',
    *outcomes(_request, { responses }, cluster) {
      for (const topic of responses ?? []) {
        yield* ofPartitions(
          topicNameOf(topic, cluster),
          topic.partitionResponses ?? [],
          (p) => p.index,
        );
      }
    },
  },
  handle: (request, context, broker) => {
    const { lostLeaders } = broker.replicas;
    if (lostLeaders.isEmpty) return new Production(request, context, broker).run();
    const run = (): Outcome => new Production(request, context, broker).run();
    return whenLed(lostLeaders, context.connection, () => isForLost(request, broker), run);
  },
});

/** Whether the leader of a partition has probably failed, so that this node may become the next one. */
function isForLost(request: wire.ProduceRequest, broker: BrokerParts): boolean {
  const { metadata, replicas } = broker;
  for (const { name, topicId, partitionData } of request.topicData) {
    for (const { index } of partitionData) {
      const found = findAnyReplica(broker, { name, topicId, partition: index });
      if (typeof found === 'number' || found.isLeader) continue;
      const topic = metadata.state.topicsById.get(found.topicId);
      if (replicas.lostLeaders.has(topic?.partitions[index]?.leader ?? -1)) return true;
    }
  }
  return false;
}

/** A batch that is appended after the transaction's coordinator has verified the partition. */
interface Unverified {
  readonly replica: Replica;
  readonly records: Buffer;
  readonly guard: VerificationGuard;
  readonly response: PartitionResponse;
}

/** One Produce request, with the number of its partitions that are not committed yet. */
class Production {
  readonly #request: wire.ProduceRequest;
  readonly #context: RequestContext;
  readonly #broker: BrokerParts;
  readonly #responses: TopicResponse[] = [];
  /** The first batches of a transaction in their partitions. */
  readonly #unverified: Unverified[] = [];
  #awaited = 0;
  /** Created for the first batch that waits for followers. */
  #waits: ProduceWaits | undefined;
  #failed = false;
  #later: Later<Answer | undefined> | undefined;

  constructor(request: wire.ProduceRequest, context: RequestContext, broker: BrokerParts) {
    this.#request = request;
    this.#context = context;
    this.#broker = broker;
  }

  run(): Outcome {
    const refusal = refusalOfAll(this.#request);
    for (const topic of this.#request.topicData) {
      const partitionResponses: PartitionResponse[] = [];
      for (const partition of topic.partitionData) {
        partitionResponses.push(
          refusal === 0
            ? this.#append(topic.name, topic.topicId, partition)
            : failure(partition.index, refusal),
        );
      }
      this.#responses.push({ name: topic.name, topicId: topic.topicId, partitionResponses });
    }
    if (refusal !== 0) this.#failed = true;
    if (this.#unverified.length > 0) this.#verify(this.#unverified);
    if (this.#awaited === 0) return this.#answer();
    this.#later = new Later();
    return this.#later;
  }

  #append(name: string, topicId: string, partition: PartitionRequest): PartitionResponse {
    const found = findReplica(this.#broker, { name, topicId, partition: partition.index });
    if (typeof found === 'number') {
      this.#failed = true;
      this.#broker.replicas.traffic.other.failedProduceRequests++;
      return failure(partition.index, found);
    }
    const { traffic } = found;
    traffic.produceRequests++;
    const refusal = this.#refusal(found, partition.records);
    if (refusal !== 0 || partition.records === null) {
      this.#failed = true;
      traffic.failedProduceRequests++;
      return failure(partition.index, refusal);
    }
    if (isTransactionalBatch(partition.records, 0)) {
      return this.#appendInTransaction(found, partition.index, partition.records);
    }
    return this.#appendBatch(found, partition.index, partition.records, found.clientAppend);
  }

  /**
   * Appends at once if the transaction has already begun in the partition, otherwise after verification.
   */
  #appendInTransaction(replica: Replica, index: number, records: Buffer): PartitionResponse {
    const response = failure(index, 0);
    const producerId = batchProducerId(records, 0);
    const { order } = this.#broker.verification;
    const mustWait = order.waits(replica, producerId, () => {
      const unverified = this.#appendOrHold(replica, records, response);
      if (unverified === undefined) this.#settled();
      else this.#verify([unverified]);
    });
    const unverified = mustWait ? undefined : this.#appendOrHold(replica, records, response);
    if (unverified !== undefined) this.#unverified.push(unverified);
    if (mustWait || unverified !== undefined) this.#awaited++;
    return response;
  }

  /** Appends or refuses the batch, or holds it until the coordinator has verified the partition. */
  #appendOrHold(
    replica: Replica,
    records: Buffer,
    response: PartitionResponse,
  ): Unverified | undefined {
    const { verification } = this.#broker;
    const producer = this.#producerOf(records);
    const guard = isGone(replica)
      ? -errorCode.NOT_LEADER_OR_FOLLOWER
      : verification.begin(replica, producer, batchBaseSequence(records, 0));
    const { index } = response;
    if (guard < 0) {
      this.#failed = true;
      replica.traffic.failedProduceRequests++;
      into(response, failure(index, -guard));
    } else if (guard === NO_GUARD) {
      this.#appendBatch(replica, index, records, replica.clientAppend, response);
    } else {
      verification.order.hold(replica, producer.producerId);
      return { replica, records, guard, response };
    }
    return undefined;
  }

  #verify(unverified: readonly Unverified[]): void {
    const producer = this.#producerOf(unverified[0]?.records ?? Buffer.alloc(BATCH_HEADER_SIZE));
    const partitions = new Map<string, number[]>();
    for (const { replica } of unverified) {
      const known = partitions.get(replica.topic);
      if (known === undefined) partitions.set(replica.topic, [replica.partition]);
      else known.push(replica.partition);
    }
    this.#broker.verification.ask(producer, partitions, (errorOf) => {
      for (const { replica, records, guard, response } of unverified) {
        // The leadership may have changed during the verification.
        const error = isGone(replica)
          ? errorCode.NOT_LEADER_OR_FOLLOWER
          : errorOf(replica.topic, replica.partition);
        const append = { ...replica.clientAppend, guard };
        const { index } = response;
        if (error === 0) this.#appendBatch(replica, index, records, append, response);
        else Object.assign(response, this.#unverifiedFailure(replica, index, error));
        this.#broker.verification.order.release(replica, producer.producerId);
        this.#settled();
      }
    });
  }

  #unverifiedFailure(replica: Replica, index: number, error: number): PartitionResponse {
    this.#failed = true;
    replica.traffic.failedProduceRequests++;
    return verificationFailure(index, error, this.#supports);
  }

  #producerOf(records: Buffer): TransactionalProducer {
    return {
      transactionalId: this.#request.transactionalId ?? '',
      producerId: batchProducerId(records, 0),
      producerEpoch: batchProducerEpoch(records, 0),
      supports: this.#supports,
    };
  }

  get #supports(): ClientSupport {
    const { apiVersion } = this.#context;
    return apiVersion > 11 ? 'adding' : apiVersion > 10 ? 'abortable' : 'nothing';
  }

  /** `listed` is the response of this partition, which is updated when the batch is committed. */
  #appendBatch(
    replica: Replica,
    index: number,
    records: Buffer,
    options: AppendOptions,
    listed?: PartitionResponse,
  ): PartitionResponse {
    if (replica.contract !== undefined || this.#broker.contracts.holds(this.#context.connection)) {
      return this.#appendChecked(replica, records, options, listed ?? failure(index, 0));
    }
    const result = this.#tryAppend(replica, records, options);
    return this.#respond(replica, index, records.length, result, listed);
  }

  #appendChecked(
    replica: Replica,
    records: Buffer,
    { origin, guard }: AppendOptions,
    response: PartitionResponse,
  ): PartitionResponse {
    this.#awaited++;
    this.#broker.contracts.append(this.#context.connection, {
      replica,
      append: (inspector) => {
        if (isGone(replica)) return errorCode.NOT_LEADER_OR_FOLLOWER;
        const { leaderEpoch } = replica;
        return this.#tryAppend(replica, records, { origin, leaderEpoch, guard, inspector });
      },
      done: (result) => {
        this.#respond(replica, response.index, records.length, result, response);
        this.#settled();
      },
    });
    return response;
  }

  /** Returns an error code if the batch does not get as far as the log. */
  #tryAppend(replica: Replica, records: Buffer, options: AppendOptions): AppendResult | number {
    if (this.#request.acks === ALL && replica.lacksInSync) return errorCode.NOT_ENOUGH_REPLICAS;
    return replica.append(records, options);
  }

  #respond(
    replica: Replica,
    index: number,
    bytes: number,
    result: AppendResult | number,
    listed: PartitionResponse | undefined,
  ): PartitionResponse {
    const { traffic } = replica;
    if (typeof result === 'number' || result.errorCode !== 0) {
      this.#failed = true;
      traffic.failedProduceRequests++;
      if (typeof result === 'number') return into(listed, failure(index, result));
      if (result.fault !== undefined) traffic.countFault(result.fault);
      if (result.errorCode === errorCode.MESSAGE_TOO_LARGE) traffic.bytesRejected += bytes;
      return into(listed, failedAppend(index, result));
    }
    if (!result.duplicate) {
      traffic.messagesIn += result.lastOffset - result.firstOffset + 1;
      traffic.bytesIn += bytes;
    }
    const response = into(listed, success(index, result));
    // Also without a response: the request counts as pending until its bytes are written, so that a slow
    // disk also slows down clients with acks=0.
    this.#await(replica, result, response);
    return response;
  }

  /** The error code if the records cannot be appended at all, otherwise 0. */
  #refusal(replica: Replica, records: Buffer | null): number {
    const { acks } = this.#request;
    if (acks !== ALL && acks !== 0 && acks !== 1) return errorCode.INVALID_REQUIRED_ACKS;
    if (records === null || records.length < BATCH_HEADER_SIZE) return errorCode.INVALID_RECORD;
    if (batchMagic(records, 0) !== 2 || batchSize(records, 0) !== records.length) {
      return errorCode.INVALID_RECORD;
    }
    if (this.#context.apiVersion < 7 && batchCompression(records, 0) === ZSTD) {
      return errorCode.UNSUPPORTED_COMPRESSION_TYPE;
    }
    if (replica.internal && !this.#mayWriteInternal(replica)) {
      return errorCode.INVALID_TOPIC_EXCEPTION;
    }
    return 0;
  }

  /** Any client can use that id, so it must not give access to the audit topic. */
  #mayWriteInternal({ topic }: Replica): boolean {
    return topic !== AUDIT_TOPIC && this.#context.clientId === ADMIN_CLIENT_ID;
  }

  #await(replica: Replica, result: AppendResult, response: PartitionResponse): void {
    // A duplicate batch may itself still be uncommitted: waits for the end of the log, since offsets
    // must be awaited in order.
    let offset = result.lastOffset + 1;
    const isForAll = this.#request.acks === ALL && replica.leadership !== undefined;
    if (offset <= (isForAll ? replica.highWatermark : replica.log.writtenEndOffset)) return;
    if (result.duplicate) offset = replica.endOffset;
    this.#awaited++;
    if (isForAll) {
      this.#waits ??= this.#newWaits();
      this.#waits.add(replica, offset, response);
      return;
    }
    replica.whenWritten(offset, (code) => {
      if (code !== 0) {
        this.#failed = true;
        Object.assign(response, failure(response.index, code));
      }
      this.#settled();
    });
  }

  #newWaits(): ProduceWaits {
    const { expirations } = this.#broker.replicas;
    return new ProduceWaits(expirations, this.#request.timeoutMs, (code) => {
      if (code !== 0) this.#failed = true;
      this.#settled();
    });
  }

  #settled(): void {
    this.#awaited--;
    if (this.#awaited === 0) this.#later?.settle(this.#answer());
  }

  #answer(): Answer | undefined {
    if (this.#request.acks !== 0) {
      const isHinted = this.#failed && this.#context.apiVersion >= HINTS_SINCE;
      return isHinted ? this.#withHints() : { responses: this.#responses };
    }
    if (this.#failed) this.#context.refuse('a Produce request with acks=0 failed');
    return undefined;
  }

  /** Adds the new leaders for partitions that this node does not lead. */
  #withHints(): Answer {
    const hints = new LeaderHints(this.#broker, this.#context.listenerName);
    for (const { name, topicId, partitionResponses } of this.#responses) {
      for (const response of partitionResponses) {
        if (response.errorCode !== errorCode.NOT_LEADER_OR_FOLLOWER) continue;
        response.currentLeader = hints.leaderOf({ name, topicId, partition: response.index });
      }
    }
    return { responses: this.#responses, nodeEndpoints: hints.nodes };
  }
}

/** The partition was deleted, or has another leader. */
function isGone({ closed, isLeader }: Replica): boolean {
  return closed || !isLeader;
}

function into(
  listed: PartitionResponse | undefined,
  response: PartitionResponse,
): PartitionResponse {
  return listed === undefined ? response : Object.assign(listed, response);
}
