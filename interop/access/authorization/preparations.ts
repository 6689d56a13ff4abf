/**
 * Requests that a super user sends for each user before the compared ones. Nodes create internal
 * topics, load coordinators and initialize share partitions in the background, and the answers to
 * compared requests must not depend on how far that has come.
 */
import * as wire from '@odradek/wire/definitions';
import { type Ask, ask, group, id, topic } from './ask.ts';

export const preparations: readonly Ask[] = [
  ask(wire.listOffsets, 7, (u) => ({
    replicaId: -1,
    topics: [topic(u), 't-nobody'].map((name) => ({
      name,
      partitions: [{ partitionIndex: 0, timestamp: -1 }],
    })),
  })),
  ask(wire.findCoordinator, 4, (u) => ({ keyType: 0, coordinatorKeys: [group(u)] })),
  ask(wire.findCoordinator, 4, (u) => ({ keyType: 1, coordinatorKeys: [id(u)] })),
  ask(wire.findCoordinator, 6, (u, idOf) => ({
    keyType: 2,
    coordinatorKeys: [`${group(u)}:${idOf(topic(u))}:0`],
  })),
  ask(wire.offsetFetch, 5, (u) => ({ groupId: group(u), topics: null })),
  ask(wire.initProducerId, 4, () => ({ transactionalId: 'x-first', transactionTimeoutMs: 1000 })),
  ask(wire.initProducerId, 4, () => ({ transactionalId: null, transactionTimeoutMs: 1000 })),
  ask(wire.initializeShareGroupState, 0, (u, idOf) => ({
    groupId: `${group(u)}-shared`,
    topics: [{ topicId: idOf(topic(u)), partitions: [{ partition: 0, startOffset: -1 }] }],
  })),
];
