/**
 * DescribeProducers (61), version 0.
 * Does: lists the active producers of a partition, with their open transactions; a follower's response
 *   may be slightly outdated.
 * Spec: KIP-664.
 */

import { topicNameRefusal } from '@odradek/machines/cluster';
import * as wire from '@odradek/wire/definitions';
import { errorCode, errorName } from '@odradek/wire/errors';
import { NO_TOPIC_ID } from '../../replicas/fetch-sessions.ts';
import { split, topicRefused, whenAnswered } from '../access/refusals.ts';
import { handler } from '../handler.ts';
import { findAnyReplica } from './find-replica.ts';

export const describeProducers = handler(wire.describeProducers, {
  permissions: ['Read Topic'],
  check: (request, access, proceed) => {
    const topics = split(
      request.topics,
      ({ name }) => topicNameRefusal(name) !== undefined || access.may('Read', 'Topic', name),
    );
    if (topics.refused.length === 0) return proceed(request);
    const shown = topics.refused.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        ...topicRefused,
        activeProducers: [],
      })),
    }));
    return whenAnswered(proceed({ ...request, topics: topics.allowed }), (answer) => ({
      ...answer,
      topics: [...(answer.topics ?? []), ...shown],
    }));
  },
  handle: (request, _context, broker) => ({
    topics: request.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partition) => {
        const replica =
          topicNameRefusal(name) === undefined
            ? findAnyReplica(broker, { name, topicId: NO_TOPIC_ID, partition })
            : errorCode.INVALID_TOPIC_EXCEPTION;
        if (typeof replica === 'number') {
          return {
            partitionIndex: partition,
            errorCode: replica,
            errorMessage: errorName(replica),
            activeProducers: [],
          };
        }
        return {
          partitionIndex: partition,
          errorCode: 0,
          errorMessage: null,
          activeProducers: Array.from(replica.log.producers.states(), (producer) => ({
            producerId: producer.producerId,
            producerEpoch: producer.epoch,
            lastSequence: producer.lastSequence,
            lastTimestamp: producer.lastTimestamp,
            coordinatorEpoch: producer.coordinatorEpoch,
            currentTxnStartOffset: producer.transactionFirstOffset,
          })),
        };
      }),
    })),
  }),
});
