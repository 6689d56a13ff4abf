/** One Produce request: appends its batches, and answers when none of them is awaited any more. */

import type { AppendOptions, AppendResult } from '@odradek/log';
import { AUDIT_TOPIC } from '@odradek/machines/cluster';
import { type Encodable, hasAuditTag, hasBackupTag } from '@odradek/wire';
import type * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import {
  BATCH_HEADER_SIZE,
  batchCompression,
  batchMagic,
  batchSize,
  isTransactionalBatch,
} from '@odradek/wire/records';
import { termOfEpoch } from '@odradek/wire/sites';
import { isOfStaleProducer, STALE_PRODUCER } from '../../coordination/stale-stores.ts';
import { Later } from '../../hosting/later.ts';
import type { Replica } from '../../replicas/replica.ts';
import type { RequestContext } from '../../requests/request-context.ts';
import type { BrokerParts } from '../broker-parts.ts';
import { closeAfterAnswer } from '../cut-off.ts';
import type { Draft } from '../draft.ts';
import { findReplica } from './find-replica.ts';
import { LeaderHints } from './leader-hints.ts';
import {
  failedAppend,
  failure,
  type PartitionResponse,
  refusalOfAll,
  success,
} from './produce-answers.ts';
import { ProduceWaits } from './produce-waits.ts';
import { appendRestored } from './restored-batches.ts';
import {
  type BatchAppender,
  followsEndedTransaction,
  isGone,
  TransactionalBatches,
} from './transactional-batches.ts';

type PartitionRequest = wire.ProduceRequest['topicData'][number]['partitionData'][number];
type TopicResponse = Draft<wire.ProduceResponse['responses'][number]>;
type Answer = Encodable<typeof wire.produce.response>;
export type Outcome = Answer | undefined | Later<Answer | undefined>;

/** The only client id that may write to internal topics, as in Kafka. */
const ADMIN_CLIENT_ID = '__admin_client';
const ZSTD = 4;
/** The value of acks for all in-sync replicas. */
const ALL = -1;
/** The first version whose response can contain the new leader. */
const HINTS_SINCE = 10;
const noResponses: readonly TopicResponse[] = [];

export class Production implements BatchAppender {
  readonly #request: wire.ProduceRequest;
  readonly #context: RequestContext;
  readonly #broker: BrokerParts;
  #responses: readonly TopicResponse[] = noResponses;
  /** Created for the first batch of a transaction. */
  #transactional: TransactionalBatches | undefined;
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
    this.#broker.replicas.turn.linger.requested(this.#context.connection.id);
    const refusal = refusalOfAll(this.#request);
    this.#responses = this.#request.topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map((partition) =>
        refusal === 0 ? this.#append(name, topicId, partition) : failure(partition.index, refusal),
      ),
    }));
    if (refusal !== 0) this.#failed = true;
    this.#transactional?.verifyHeld();
    if (this.#awaited === 0) return this.#answer();
    this.#later = new Later();
    return this.#later;
  }

  postponed(): void {
    this.#awaited++;
  }

  settled(): void {
    this.#awaited--;
    if (this.#awaited === 0) this.#later?.settle(this.#answer());
  }

  failed({ traffic }: Replica): void {
    this.#failed = true;
    traffic.failedProduceRequests++;
  }

  #append(name: string, topicId: string, partition: PartitionRequest): PartitionResponse {
    const response = this.#appendOrRefuse(name, topicId, partition);
    const code = response.errorCode;
    const { refusedBatches } = this.#broker.replicas;
    if (code !== 0) refusedBatches.add(name || topicId, partition.index, partition.records, code);
    return response;
  }

  #appendOrRefuse(name: string, topicId: string, partition: PartitionRequest): PartitionResponse {
    const found = findReplica(this.#broker, { name, topicId, partition: partition.index });
    if (typeof found === 'number') {
      this.#failed = true;
      this.#broker.replicas.traffic.other.failedProduceRequests++;
      return failure(partition.index, found);
    }
    found.traffic.produceRequests++;
    if (hasBackupTag(this.#request.unknownTags)) return this.#restore(found, partition);
    const { refusedBatches } = this.#broker.replicas;
    const refusal =
      this.#refusal(found, partition.records) ||
      spaceRefusal(found, partition.records) ||
      refusedBatches.errorBefore(name || topicId, partition.index, partition.records);
    if (refusal !== 0 || partition.records === null) {
      this.failed(found);
      return failure(partition.index, refusal);
    }
    if (
      termOfEpoch(found.leaderEpoch) > 0 &&
      isOfStaleProducer(this.#broker.metadata, this.#context.clientId ?? '', partition.records)
    ) {
      this.failed(found);
      const response = failure(partition.index, errorCode.POLICY_VIOLATION);
      return { ...response, errorMessage: STALE_PRODUCER };
    }
    if (isTransactionalBatch(partition.records, 0)) {
      this.#transactional ??= new TransactionalBatches(this, this.#broker.verification, {
        transactionalId: this.#request.transactionalId ?? '',
        apiVersion: this.#context.apiVersion,
      });
      return this.#transactional.append(found, partition.index, partition.records);
    }
    return this.appendBatch(found, partition.index, partition.records, found.clientAppend);
  }

  #restore(replica: Replica, { index, records }: PartitionRequest): PartitionResponse {
    const result = spaceRefusal(replica, records) || appendRestored(replica, records);
    return this.#respond(replica, index, records?.length ?? 0, result, undefined);
  }

  appendBatch(
    replica: Replica,
    index: number,
    records: Buffer,
    options: AppendOptions,
    listed?: PartitionResponse,
  ): PartitionResponse {
    const mayHaveContract = replica.contract !== undefined || replica.isStaging;
    if (mayHaveContract || this.#broker.contracts.holds(this.#context.connection)) {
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
    const delays = replica.isStaging ? this.#broker.delays.running : undefined;
    this.#broker.contracts.append(this.#context.connection, {
      replica: delays?.contractOf(replica, this.#request.transactionalId) ?? replica,
      append: (inspector) => {
        if (isGone(replica)) return errorCode.NOT_LEADER_OR_FOLLOWER;
        const { leaderEpoch } = replica;
        return this.#tryAppend(replica, records, { origin, leaderEpoch, guard, inspector });
      },
      done: (result) => {
        this.#respond(replica, response.index, records.length, result, response);
        this.settled();
      },
    });
    return response;
  }

  /** Returns an error code if the batch does not get as far as the log. */
  #tryAppend(replica: Replica, records: Buffer, options: AppendOptions): AppendResult | number {
    if (this.#request.acks === ALL && replica.lacksInSync) return errorCode.NOT_ENOUGH_REPLICAS;
    if (replica.isStaging) {
      const inspector = this.#broker.delays.running?.checkOf(
        replica,
        this.#request.transactionalId,
        options.inspector,
      );
      // Producers retry this error, and the code is being loaded.
      if (inspector === undefined) return errorCode.NOT_LEADER_OR_FOLLOWER;
      options = { ...options, inspector };
    }
    const result = replica.append(records, options);
    return result.duplicate && followsEndedTransaction(replica, records)
      ? errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
      : result;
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
      this.failed(replica);
      if (typeof result === 'number') return into(listed, failure(index, result));
      if (result.fault !== undefined) traffic.countFault(result.fault);
      if (result.errorCode === errorCode.MESSAGE_TOO_LARGE) traffic.bytesRejected += bytes;
      return into(listed, failedAppend(index, result));
    }
    if (!result.duplicate) {
      const recordCount = result.lastOffset - result.firstOffset + 1;
      traffic.messagesIn += recordCount;
      traffic.bytesIn += bytes;
      this.#broker.replicas.turn.linger.appended(recordCount, bytes);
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
    if (this.#broker.health.standing === 'member' || replica.leadership === undefined) return 0;
    // Another broker probably leads by now, and this log will be truncated.
    closeAfterAnswer(this.#context);
    return errorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** Any client can use that id, so it must not give access to the audit topic. */
  #mayWriteInternal({ topic }: Replica): boolean {
    if (topic !== AUDIT_TOPIC) return this.#context.clientId === ADMIN_CLIENT_ID;
    const { interBroker } = this.#broker.config.static;
    return (
      hasAuditTag(this.#request.unknownTags) && this.#context.listenerName === interBroker.name
    );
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
      this.settled();
    });
  }

  #newWaits(): ProduceWaits {
    const { expirations } = this.#broker.replicas;
    return new ProduceWaits(expirations, this.#request.timeoutMs, (code) => {
      if (code !== 0) this.#failed = true;
      this.settled();
    });
  }

  #answer(): Answer | undefined {
    if (this.#failed) this.#noteRefusals();
    if (this.#request.acks !== 0) {
      const isHinted = this.#failed && this.#context.apiVersion >= HINTS_SINCE;
      return isHinted ? this.#withHints() : { responses: this.#responses };
    }
    if (this.#failed) this.#context.refuse('a Produce request with acks=0 failed');
    return undefined;
  }

  #noteRefusals(): void {
    const { metadata, replicas } = this.#broker;
    for (const { name, topicId, partitionResponses } of this.#responses) {
      for (const response of partitionResponses) {
        if (response.errorCode === errorCode.NONE) continue;
        const topic = name || (metadata.state.topicsById.get(topicId)?.name ?? topicId);
        replicas.refusedWrites.note(topic, this.#context.clientId ?? '', response);
      }
    }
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

function into(
  listed: PartitionResponse | undefined,
  response: PartitionResponse,
): PartitionResponse {
  return listed === undefined ? response : Object.assign(listed, response);
}

function spaceRefusal(replica: Replica, records: Buffer | null): number {
  return replica.takesSpace(records?.length ?? 0) ? errorCode.NONE : errorCode.KAFKA_STORAGE_ERROR;
}
