/**
 * Which topics a client may write to. Transactional records also need the permission for the
 * transactional id; without it the whole request is refused.
 * Spec: the table of operations and resources on protocols in Kafka's documentation; KIP-98.
 */
import { AUDIT_TOPIC } from '@odradek/machines/cluster';
import { type Encodable, hasAuditTag, hasBackupTag } from '@odradek/wire';
import type * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BATCH_HEADER_SIZE, isTransactionalBatch } from '@odradek/wire/records';
import type { AccessTo } from '../access/access.ts';
import { split, topicCode, whenAnswered } from '../access/refusals.ts';
import type { Check } from '../handler.ts';
import { failure } from './produce-answers.ts';

type Answer = Encodable<typeof wire.produce.response>;

type Asked = 'Write Topic' | 'Write TransactionalId' | 'Alter Cluster' | 'ClusterAction Cluster';

export const checkProduce: Check<wire.ProduceRequest, Answer, Asked> = (
  request,
  access,
  proceed,
) => {
  const { topicData, acks } = request;
  const refusal = refusalOfRequest(request, access);
  const isRefused = refusal !== errorCode.NONE;
  const topics = isRefused
    ? { allowed: [], refused: topicData }
    : split(topicData, (topic) => mayWrite(topic, request, access));
  if (topics.refused.length === 0) return proceed(request);
  if (acks === 0) access.context.refuse('a Produce request with acks=0 was not authorized');
  const code = isRefused ? refusal : topicCode.errorCode;
  const responses = topics.refused.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionResponses: partitionData.map(({ index }) => failure(index, code)),
  }));
  if (topics.allowed.length === 0) return acks === 0 ? undefined : { responses };
  return whenAnswered(proceed({ ...request, topicData: topics.allowed }), (answer) => ({
    ...answer,
    responses: [...(answer.responses ?? []), ...responses],
  }));
};

function refusalOfRequest(request: wire.ProduceRequest, access: AccessTo<Asked>): number {
  const { transactionalId, unknownTags } = request;
  // A restore bypasses the topic's rules for schemas, sizes and timestamps.
  if (hasBackupTag(unknownTags) && !access.mayCluster('Alter'))
    return errorCode.CLUSTER_AUTHORIZATION_FAILED;
  const isRefused =
    hasTransactionalRecords(request) &&
    (transactionalId === null || !access.may('Write', 'TransactionalId', transactionalId));
  return isRefused ? errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : errorCode.NONE;
}

function hasTransactionalRecords({ topicData }: wire.ProduceRequest): boolean {
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (records === null || records.length < BATCH_HEADER_SIZE) continue;
      if (isTransactionalBatch(records, 0)) return true;
    }
  }
  return false;
}

function mayWrite(
  topic: wire.ProduceRequest['topicData'][number],
  { unknownTags }: wire.ProduceRequest,
  access: AccessTo<Asked>,
): boolean {
  if (access.isUnknownId(topic)) return true;
  const name = access.nameOf(topic);
  if (name === AUDIT_TOPIC && hasAuditTag(unknownTags)) return access.mayCluster('ClusterAction');
  return access.may('Write', 'Topic', name);
}
