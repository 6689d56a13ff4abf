/**
 * Requests about share groups. Each function sends one request, and throws `Refused` for an error
 * code.
 */
import { type Decoded, unseenTags } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { Respondent } from '../cluster/asker.ts';
import { Refused } from './questions.ts';

const metadata = { request: wire.metadata.request, response: wire.metadata.response, version: 13 };
const findCoordinator = {
  request: wire.findCoordinator.request,
  response: wire.findCoordinator.response,
  version: 6,
};
const initialize = {
  request: wire.initializeShareGroupState.request,
  response: wire.initializeShareGroupState.response,
  version: 0,
};
const summary = {
  request: wire.readShareGroupStateSummary.request,
  response: wire.readShareGroupStateSummary.response,
  version: 1,
};
const shareFetch = {
  request: wire.shareFetch.request,
  response: wire.shareFetch.response,
  version: 2,
};
const shareAcknowledge = {
  request: wire.shareAcknowledge.request,
  response: wire.shareAcknowledge.response,
  version: 2,
};

const SHARE_KEY = 2;

interface SharedPartition {
  readonly groupId: string;
  readonly topicId: string;
  readonly partition: number;
}

/** The acknowledgement of a record. */
export interface Acknowledgement {
  readonly offset: number;
  readonly type: number;
  /** A release whose delivery does not count. */
  readonly isUnseen?: boolean;
}

interface ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  readonly epoch: number;
}

export type FetchedShares = Decoded<typeof wire.shareFetch.response>['responses'];

export async function topicIdOf(asker: Respondent, name: string): Promise<string> {
  const { topics } = await asker.ask(metadata, { topics: [{ name }] });
  const [topic] = topics;
  refuse(topic?.errorCode ?? -1, `the id of ${name}`);
  return topic?.topicId ?? '';
}

/** Initializes a share partition, as the group coordinator does after a subscription. */
export async function initializeShare(asker: Respondent, shared: SharedPartition): Promise<void> {
  const { groupId, topicId, partition } = shared;
  const coordinatorKeys = [`${groupId}:${topicId}:${partition}`];
  const found = await asker.ask(findCoordinator, { keyType: SHARE_KEY, coordinatorKeys });
  refuse(found.coordinators[0]?.errorCode ?? -1, 'the coordinator of a share');
  const partitions = [{ partition, stateEpoch: 0, startOffset: 0 }];
  const { results } = await asker.ask(initialize, { groupId, topics: [{ topicId, partitions }] });
  refuse(results[0]?.partitions[0]?.errorCode ?? -1, 'initialise a share');
}

/** The number of processed records in the partition. */
export async function processedCount(
  asker: Respondent,
  { groupId, topicId, partition }: SharedPartition,
): Promise<number> {
  const partitions = [{ partition, leaderEpoch: -1 }];
  const { results } = await asker.ask(summary, { groupId, topics: [{ topicId, partitions }] });
  const found = results[0]?.partitions[0];
  refuse(found?.errorCode ?? -1, 'the summary of a share');
  return (found?.startOffset ?? 0) + (found?.deliveryCompleteCount ?? 0);
}

/** Fetches the partitions of the session. The first request adds all `partitions`. */
export async function fetchShares(
  asker: Respondent,
  { groupId, memberId, epoch }: ShareSession,
  topicId: string,
  partitions: readonly number[],
  wish: { readonly recordsMax: number; readonly waitMsMax: number },
): Promise<FetchedShares> {
  const wanted = partitions.map((partitionIndex) => ({
    partitionIndex,
    acknowledgementBatches: [],
  }));
  const answer = await asker.ask(shareFetch, {
    groupId,
    memberId,
    shareSessionEpoch: epoch,
    maxWaitMs: wish.waitMsMax,
    minBytes: 1,
    maxRecords: wish.recordsMax,
    batchSize: wish.recordsMax,
    topics: epoch === 0 ? [{ topicId, partitions: wanted }] : [],
  });
  refuse(answer.errorCode, 'a share fetch');
  return answer.responses;
}

/** Returns the error code of one partition. */
export async function acknowledgeShares(
  asker: Respondent,
  { groupId, memberId, epoch }: ShareSession,
  { topicId, partition: partitionIndex }: Omit<SharedPartition, 'groupId'>,
  acknowledgements: readonly Acknowledgement[],
): Promise<number> {
  const acknowledgementBatches = acknowledgements.map(({ offset, type, isUnseen }) => ({
    firstOffset: offset,
    lastOffset: offset,
    acknowledgeTypes: [type],
    unknownTags: isUnseen === true ? unseenTags : [],
  }));
  const partitions = [{ partitionIndex, acknowledgementBatches }];
  const answer = await asker.ask(shareAcknowledge, {
    groupId,
    memberId,
    shareSessionEpoch: epoch,
    topics: [{ topicId, partitions }],
  });
  refuse(answer.errorCode, 'an acknowledgement');
  return answer.responses[0]?.partitions[0]?.errorCode ?? -1;
}

function refuse(code: number, question: string): void {
  if (code !== 0) throw new Refused(code, question);
}
