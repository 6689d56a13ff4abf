/**
 * TxnOffsetCommit (28), versions 0–6.
 * Does: keeps offsets that become valid when the transaction commits.
 * Since: 2 committedLeaderEpoch · 3 flexible, generationId, memberId, groupInstanceId ·
 *   6 topicId, no name
 */
import { api } from '../codec/api.ts';
import {
  array,
  type Decoded,
  int16,
  int32,
  int64,
  message,
  nullable,
  string,
  uuid,
} from '../codec/schema.ts';

const request = message(
  'TxnOffsetCommitRequest',
  { apiKey: 28, type: 'request', versions: '0-6', flexible: '3+', listeners: ['broker'] },
  {
    transactionalId: string(),
    groupId: string(),
    producerId: int64(),
    producerEpoch: int16(),
    generationId: int32({ versions: '3+', default: -1 }),
    memberId: string({ versions: '3+' }),
    groupInstanceId: nullable(string(), { versions: '3+', default: null }),
    topics: array({
      name: string({ versions: '0-5', ignorable: true }),
      topicId: uuid({ versions: '6+', ignorable: true }),
      partitions: array({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32({ versions: '2+', default: -1, ignorable: true }),
        committedMetadata: nullable(string()),
      }),
    }),
  },
);
export type TxnOffsetCommitRequest = Decoded<typeof request>;

const response = message(
  'TxnOffsetCommitResponse',
  { apiKey: 28, type: 'response', versions: '0-6', flexible: '3+' },
  {
    throttleTimeMs: int32(),
    topics: array({
      name: string({ versions: '0-5', ignorable: true }),
      topicId: uuid({ versions: '6+', ignorable: true }),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
      }),
    }),
  },
);

export const txnOffsetCommit = api(request, response);
export type TxnOffsetCommitResponse = Decoded<typeof response>;
