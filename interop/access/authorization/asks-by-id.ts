/** Requests with topic ids: of the user's own topics, of others, and unknown ones. */
import * as wire from '@odradek/wire/definitions';
import { type Ask, ask, batch, group, topic } from './ask.ts';

const UNKNOWN_ID = 'AAAAAAAAAAAAAAAAAAAAaw';
const MEMBER_ID = 'AAAAAAAAAAAAAAAAAAAAbw';

type IdOf = (name: string) => string;
const threeOf = (user: string, idOf: IdOf): readonly string[] => [
  idOf(topic(user)),
  idOf('t-nobody'),
  UNKNOWN_ID,
];
/**
 * Initialized partitions only. Apache Kafka fails for others, and for those that "super" may read.
 */
const fetchedOf = (user: string): readonly string[] => [
  topic(user),
  ...(user.startsWith('super') ? [] : ['t-nobody']),
];

export const asksById: readonly Ask[] = [
  ...[12, 13].map((version) =>
    ask(wire.metadata, version, (u, idOf) => ({
      topics: threeOf(u, idOf).map((topicId) => ({ topicId, name: null })),
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: true,
    })),
  ),
  ask(wire.produce, 13, (u, idOf) => ({
    acks: -1,
    timeoutMs: 5000,
    topicData: threeOf(u, idOf).map((topicId) => ({
      topicId,
      partitionData: [{ index: 0, records: batch() }],
    })),
  })),
  ...[13, 18].map((version) =>
    ask(wire.fetch, version, (u, idOf) => ({
      maxWaitMs: 0,
      minBytes: 0,
      sessionEpoch: -1,
      topics: threeOf(u, idOf).map((topicId) => ({
        topicId,
        partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }],
      })),
    })),
  ),
  ask(wire.offsetCommit, 10, (u, idOf) => ({
    groupId: group(u),
    generationIdOrMemberEpoch: -1,
    topics: threeOf(u, idOf).map((topicId) => ({
      topicId,
      partitions: [{ partitionIndex: 0, committedOffset: 0 }],
    })),
  })),
  ask(wire.offsetFetch, 10, (u, idOf) => ({
    groups: [group(u), 'g-nobody'].map((groupId) => ({
      groupId,
      topics: threeOf(u, idOf).map((topicId) => ({ topicId, partitionIndexes: [0] })),
    })),
  })),
  ask(wire.offsetFetch, 10, (u) => ({
    groups: [{ groupId: group(u), topics: null }],
  })),
  ask(wire.consumerGroupHeartbeat, 1, (u, idOf) => ({
    groupId: group(u),
    memberId: 'm',
    memberEpoch: 5,
    subscribedTopicRegex: 't-.*',
    topicPartitions: threeOf(u, idOf).map((topicId) => ({ topicId, partitions: [0] })),
  })),
  // Joining the group initializes its partitions, so that they can be fetched.
  ask(wire.shareGroupHeartbeat, 1, (u) => ({
    groupId: `${group(u)}-shared`,
    memberId: MEMBER_ID,
    memberEpoch: 0,
    subscribedTopicNames: [topic(u)],
  })),
  ask(wire.shareFetch, 2, (u, idOf) => ({
    groupId: `${group(u)}-shared`,
    memberId: MEMBER_ID,
    shareSessionEpoch: 0,
    maxWaitMs: 0,
    minBytes: 0,
    maxRecords: 10,
    batchSize: 10,
    topics: fetchedOf(u).map((name) => ({
      topicId: idOf(name),
      partitions: [{ partitionIndex: 0 }],
    })),
  })),
  ask(
    wire.shareAcknowledge,
    2,
    (u, idOf) => ({
      groupId: `${group(u)}-shared`,
      memberId: MEMBER_ID,
      shareSessionEpoch: 1,
      topics: fetchedOf(u).map((name) => ({
        topicId: idOf(name),
        // Without records, because it is not known which ones were acquired.
        partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }],
      })),
    }),
    { keepsConnection: true },
  ),
];

export const removalsById: readonly Ask[] = [
  ask(wire.deleteTopics, 6, (u, idOf) => ({
    topics: [
      { name: null, topicId: idOf('t-nobody-either') },
      { name: null, topicId: idOf(`${topic(u)}-spare`) },
      { name: null, topicId: UNKNOWN_ID },
      { name: 't-missing' },
    ],
    timeoutMs: 5000,
  })),
];
