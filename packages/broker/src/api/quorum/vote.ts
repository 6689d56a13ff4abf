/**
 * Vote (52), versions 0–2. Controllers send it to each other.
 * Does: requests a vote in an election, or asks whether it would be granted (pre-vote).
 * Since: 1 directories, the leader's address (KIP-853) · 2 pre-vote (KIP-996). Spec: KIP-595.
 */
import { NO_DIRECTORY } from '@odradek/raft';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { codeOf } from '../../metadata/quorum/error-codes.ts';
import {
  METADATA_TOPIC,
  metadataPartition,
  nodeEndpoints,
} from '../../metadata/quorum/metadata-partition.ts';
import { handler } from '../handler.ts';
import { codeOfFailure } from './failed-answer.ts';

export const vote = handler(wire.vote, {
  permissions: ['ClusterAction Cluster'],
  isMetered: false,
  handle: async ({ clusterId, voterId, topics }, { apiVersion, listenerName }, { metadata }) => {
    const asked = metadataPartition(
      topics,
      ({ topicName }) => topicName,
      (p) => p.partitionIndex,
    );
    if (asked === undefined) return { errorCode: errorCode.INVALID_REQUEST, topics: [] };
    const isNamed = apiVersion >= 1 && voterId >= 0;
    const directoryOf = (directoryId: string): string =>
      apiVersion >= 1 ? directoryId : NO_DIRECTORY;
    const { answer } = await metadata.quorum.ask(
      {
        type: 'vote',
        voter: isNamed ? { id: voterId, directoryId: asked.voterDirectoryId } : undefined,
        candidate: { id: asked.replicaId, directoryId: directoryOf(asked.replicaDirectoryId) },
        epoch: asked.replicaEpoch,
        lastEpoch: asked.lastOffsetEpoch,
        endOffset: asked.lastOffset,
        preVote: asked.preVote,
      },
      clusterId ?? undefined,
    );
    if (answer.type !== 'vote') return { errorCode: codeOfFailure(answer), topics: [] };
    const partition = {
      partitionIndex: 0,
      errorCode: codeOf(answer.error),
      leaderId: answer.leaderId,
      leaderEpoch: answer.epoch,
      voteGranted: answer.voteGranted,
    };
    return {
      errorCode: errorCode.NONE,
      topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
      nodeEndpoints: apiVersion >= 1 ? nodeEndpoints(answer, listenerName) : [],
    };
  },
});
