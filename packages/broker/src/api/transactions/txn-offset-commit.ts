/**
 * TxnOffsetCommit (28), versions 0–6.
 * Does: stores offsets of a group that take effect when the producer's transaction is committed.
 * Since: 2 leader epochs · 3 flexible, the consumer's generation and member (KIP-447) · 4
 *   TRANSACTION_ABORTABLE · 5 adds the offsets' partition to the transaction (KIP-890) · 6 topic ids,
 *   and the errors of consumer groups (KIP-1319).
 */

import { type CommitTopic } from '@odradek/machines/groups';
import { type Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { firstProducerIdOf } from '@odradek/wire/sites';
import {
  type ClientSupport,
  type TransactionalProducer,
} from '../../coordination/transaction-verification.ts';
import { Later } from '../../hosting/later.ts';
import { groupCode, transactionalIdCode, whenAnswered } from '../access/refusals.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { CommitTopics, readableTopics, refusedAs } from '../groups/commit-topics.ts';
import { handler } from '../handler.ts';

type Answer = Encodable<typeof wire.txnOffsetCommit.response>;

/** Kafka's value for no sequence number, which offsets do not have. */
const NO_SEQUENCE = -1;

export const txnOffsetCommit = handler(wire.txnOffsetCommit, {
  permissions: ['Write TransactionalId', 'Read Group', 'Read Topic'],
  check: (request, access, proceed) => {
    const { transactionalId, groupId } = request;
    if (!access.may('Write', 'TransactionalId', transactionalId)) {
      return { topics: refusedAs(request.topics, transactionalIdCode.errorCode) };
    }
    if (!access.may('Read', 'Group', groupId)) {
      return { topics: refusedAs(request.topics, groupCode.errorCode) };
    }
    const { allowed, refused } = readableTopics(request.topics, access);
    if (refused.length === 0) return proceed(request);
    return whenAnswered(proceed({ ...request, topics: allowed }), (answer) => ({
      ...answer,
      topics: [...(answer.topics ?? []), ...refused],
    }));
  },
  handle: (request, { apiVersion }, broker) => {
    const topics = new CommitTopics(request.topics, apiVersion >= 6 ? 'id' : 'name', broker);
    if (topics.existing.length === 0) return { topics: topics.answerAll(errorCode.NONE) };
    const later = new Later<Answer>();
    const fail = (error: number): void =>
      later.settle({ topics: topics.answerAll(forClient(error, apiVersion)) });
    verified(request, apiVersion, broker, fail, (guard) => {
      const { producerId, producerEpoch } = request;
      const commit = commitOf(request, topics.existing, apiVersion);
      broker.groups.commitInTransaction(commit, { producerId, producerEpoch, guard }, (reply) => {
        if (reply.errorCode === errorCode.NONE) later.settle({ topics: topics.answer(reply) });
        else fail(reply.errorCode);
      });
    });
    return later;
  },
});

/** Calls back with a guard for the group's partition, or with an error. */
function verified(
  request: wire.TxnOffsetCommitRequest,
  apiVersion: number,
  { groups, verification, site }: BrokerParts,
  fail: (error: number) => void,
  goOn: (guard: number) => void,
): void {
  const replica = groups.replicaOf(request.groupId);
  if (typeof replica === 'number') {
    fail(replica);
    return;
  }
  const { transactionalId, producerId, producerEpoch } = request;
  const supports: ClientSupport =
    apiVersion > 4 ? 'adding' : apiVersion > 3 ? 'abortable' : 'nothing';
  const producer: TransactionalProducer = { transactionalId, producerId, producerEpoch, supports };
  const guard = verification.begin(replica, producer, NO_SEQUENCE);
  if (guard < 0) {
    fail(-guard);
    return;
  }
  if (guard === 0) {
    goOn(guard);
    return;
  }
  const { topic, partition } = replica;
  verification.ask(producer, new Map([[topic, [partition]]]), (errorOf) => {
    const error = errorOf(topic, partition);
    // A takeover has fenced the producer. Java's Streams goes on after that, but not after the other error.
    const isOfOtherSite = producerId < firstProducerIdOf(site.site.term);
    const isFenced = isOfOtherSite && error === errorCode.INVALID_PRODUCER_ID_MAPPING;
    if (error === errorCode.NONE) goOn(guard);
    else fail(isFenced ? errorCode.INVALID_PRODUCER_EPOCH : error);
  });
}

function commitOf(
  request: wire.TxnOffsetCommitRequest,
  topics: readonly CommitTopic[],
  apiVersion: number,
): Parameters<BrokerParts['groups']['commitInTransaction']>[0] {
  return {
    groupId: request.groupId,
    memberId: request.memberId,
    groupInstanceId: request.groupInstanceId,
    generationId: request.generationId,
    retentionTimeMs: -1,
    topics,
    unknownGroupError:
      apiVersion >= 6 ? errorCode.GROUP_ID_NOT_FOUND : errorCode.ILLEGAL_GENERATION,
    isTransactional: true,
    knowsMemberEpochs: apiVersion >= 6,
  };
}

function forClient(error: number, apiVersion: number): number {
  switch (error) {
    case errorCode.NETWORK_EXCEPTION:
      return forClient(errorCode.COORDINATOR_LOAD_IN_PROGRESS, apiVersion);
    case errorCode.COORDINATOR_LOAD_IN_PROGRESS:
      // Producers before 2.3 fail if a coordinator is loading.
      return apiVersion < 2 ? errorCode.COORDINATOR_NOT_AVAILABLE : error;
    case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case errorCode.NOT_ENOUGH_REPLICAS:
    case errorCode.REQUEST_TIMED_OUT:
      return errorCode.COORDINATOR_NOT_AVAILABLE;
    case errorCode.NOT_LEADER_OR_FOLLOWER:
    case errorCode.KAFKA_STORAGE_ERROR:
      return errorCode.NOT_COORDINATOR;
    default:
      return error;
  }
}
