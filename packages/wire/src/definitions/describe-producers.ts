/**
 * DescribeProducers (61), version 0.
 * Does: tells which producers are active in partitions.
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
} from '../codec/schema.ts';

const request = message(
  'DescribeProducersRequest',
  { apiKey: 61, type: 'request', versions: '0', flexible: '0+', listeners: ['broker'] },
  {
    topics: array({
      name: string({ mapKey: true }),
      partitionIndexes: array(int32()),
    }),
  },
);
export type DescribeProducersRequest = Decoded<typeof request>;

const response = message(
  'DescribeProducersResponse',
  { apiKey: 61, type: 'response', versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: nullable(string(), { default: null }),
        activeProducers: array({
          producerId: int64(),
          producerEpoch: int32(),
          lastSequence: int32({ default: -1 }),
          lastTimestamp: int64({ default: -1 }),
          coordinatorEpoch: int32(),
          currentTxnStartOffset: int64({ default: -1 }),
        }),
      }),
    }),
  },
);

export const describeProducers = api(request, response);
export type DescribeProducersResponse = Decoded<typeof response>;
