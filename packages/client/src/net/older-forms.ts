/**
 * Converts requests for brokers from Kafka 2.1 to 2.8: one item in each request where newer
 * versions take several, and topic names instead of ids.
 *
 * Spec: KIP-345 (leaving), KIP-447 (members in transactions), KIP-516 (topic ids), KIP-699
 * (coordinators), KIP-709 (offsets).
 */
import { ZERO_UUID } from '@odradek/wire';
import type * as wire from '@odradek/wire/definitions';
import { UnsupportedError } from '../errors/errors.ts';
import type { OlderForm } from './call.ts';

export const findOneCoordinator: OlderForm<
  typeof wire.findCoordinator.request,
  typeof wire.findCoordinator.response
> = {
  since: 4,
  request: ({ keyType, coordinatorKeys = [] }) => ({ keyType, key: only(coordinatorKeys) }),
  response: (answer, { coordinatorKeys = [] }) => ({
    ...answer,
    coordinators: [{ ...answer, key: only(coordinatorKeys) }],
  }),
};

export const fetchOffsetsOfOne: OlderForm<
  typeof wire.offsetFetch.request,
  typeof wire.offsetFetch.response
> = {
  since: 8,
  // There is no field to require stable offsets; Java's client ignores that too.
  request: ({ groups = [] }) => {
    const { groupId, topics } = only(groups);
    return { groupId, topics: topics ?? null };
  },
  response: (answer, { groups = [] }) => {
    const topics = answer.topics.map((topic) => ({ ...topic, topicId: ZERO_UUID }));
    return { ...answer, groups: [{ ...answer, groupId: only(groups).groupId ?? '', topics }] };
  },
};

export const deleteTopicsByName: OlderForm<
  typeof wire.deleteTopics.request,
  typeof wire.deleteTopics.response
> = {
  since: 6,
  request: ({ topics = [], timeoutMs }) => ({
    topicNames: topics.map(({ name }) => name ?? refuse('delete topics by their ids')),
    timeoutMs,
  }),
};

export const leaveOneByOne: OlderForm<
  typeof wire.leaveGroup.request,
  typeof wire.leaveGroup.response
> = {
  since: 3,
  request: ({ groupId, members = [] }) => {
    const { memberId, groupInstanceId } = only(members);
    if (typeof groupInstanceId === 'string') refuse('remove static members');
    return { groupId, memberId };
  },
};

export const joinWithoutInstanceId: OlderForm<
  typeof wire.joinGroup.request,
  typeof wire.joinGroup.response
> = {
  since: 5,
  request: (body) => {
    if (typeof body.groupInstanceId === 'string') refuse('know static members');
    return body;
  },
};

export const commitWithoutInstanceId: OlderForm<
  typeof wire.txnOffsetCommit.request,
  typeof wire.txnOffsetCommit.response
> = {
  since: 3,
  request: (body) => {
    if ((body.memberId ?? '') !== '') {
      refuse('check members in transactions: say only the groupId in place of `membership`');
    }
    return body;
  },
};

/** These versions have no fields for the current producer id and epoch. */
export const initProducerIdWithoutEpoch: OlderForm<
  typeof wire.initProducerId.request,
  typeof wire.initProducerId.response
> = {
  since: 3,
  request: ({ transactionalId, transactionTimeoutMs }) => ({
    transactionalId,
    transactionTimeoutMs,
  }),
};

/** These brokers cannot report a diverging epoch. */
export const fetchWithoutLastEpoch: OlderForm<
  typeof wire.fetch.request,
  typeof wire.fetch.response
> = {
  since: 12,
  request: ({ topics = [], ...rest }) => ({
    ...rest,
    topics: topics.map(({ partitions = [], ...topic }) => ({
      ...topic,
      partitions: partitions.map((partition) => ({ ...partition, lastFetchedEpoch: -1 })),
    })),
  }),
};

function only<T>(items: readonly T[]): T {
  const [first] = items;
  if (first === undefined || items.length > 1) refuse('be asked about several at once');
  return first as T;
}

function refuse(what: string): never {
  throw new UnsupportedError(`this broker is too old to ${what}`);
}
