/**
 * The calls that need a limited range of versions. The lowest version is the first with the form
 * that the client needs. `older-forms.ts` converts requests for older brokers, down to Kafka 2.1.
 */
import * as wire from '@odradek/wire/definitions';
import { narrowed } from './call.ts';
import {
  commitWithoutInstanceId,
  deleteTopicsByName,
  fetchOffsetsOfOne,
  fetchWithoutLastEpoch,
  findOneCoordinator,
  initProducerIdWithoutEpoch,
  joinWithoutInstanceId,
  leaveOneByOne,
} from './older-forms.ts';

export const saslHandshake = narrowed(wire.saslHandshake, {
  lowest: 1,
});
/** 12: topics by id. */
export const metadataById = narrowed(wire.metadata, { lowest: 12 });
export const findCoordinator = narrowed(wire.findCoordinator, {
  older: findOneCoordinator,
});

export const initProducerId = narrowed(wire.initProducerId, {
  older: initProducerIdWithoutEpoch,
});
export const produce = narrowed(wire.produce, { lowest: 7 });
/** Since 12, the leader adds partitions to the transaction: KIP-890. */
export const produceAdded = narrowed(wire.produce, {
  lowest: 7,
  highest: 11,
});
/** Versions from 4 are for brokers. */
export const addPartitionsToTxn = narrowed(wire.addPartitionsToTxn, { highest: 3 });
/** 5 increments the producer epoch: KIP-890. */
export const endTxn = narrowed(wire.endTxn, { highest: 4 });
export const endTxnRaising = narrowed(wire.endTxn, { lowest: 5 });
/** 5 adds the offsets to the transaction: KIP-890. */
export const txnOffsetCommitAdded = narrowed(wire.txnOffsetCommit, {
  highest: 4,
  older: commitWithoutInstanceId,
});
/** 6 names topics by id, and the offsets that a producer is given have only names. */
export const txnOffsetCommit = narrowed(wire.txnOffsetCommit, {
  lowest: 5,
  highest: 5,
});

export const fetch = narrowed(wire.fetch, { older: fetchWithoutLastEpoch });
export const listOffsets = narrowed(wire.listOffsets, { lowest: 4 });

export const joinGroup = narrowed(wire.joinGroup, {
  older: joinWithoutInstanceId,
});
export const leaveGroup = narrowed(wire.leaveGroup, {
  older: leaveOneByOne,
});
export const offsetCommitByName = narrowed(wire.offsetCommit, {
  highest: 9,
});
export const offsetFetch = narrowed(wire.offsetFetch, {
  older: fetchOffsetsOfOne,
});
export const offsetFetchByName = narrowed(wire.offsetFetch, {
  highest: 9,
  older: fetchOffsetsOfOne,
});

export const describeStreamsWithNodes = narrowed(wire.streamsGroupDescribe, { lowest: 1 });

export const deleteTopics = narrowed(wire.deleteTopics, {
  older: deleteTopicsByName,
});
export const updateFeatures = narrowed(wire.updateFeatures, {
  lowest: 1,
});
export const electLeaders = narrowed(wire.electLeaders, {
  lowest: 1,
});
