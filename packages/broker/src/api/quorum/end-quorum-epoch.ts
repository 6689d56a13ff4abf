/**
 * EndQuorumEpoch (54), versions 0–1. A leader that stops sends it to the other voters.
 * Does: begins the election of another leader at once.
 * Since: 1 directories and addresses (KIP-853). Spec: KIP-595.
 */
import { NO_DIRECTORY, type ReplicaKey } from '@odradek/raft';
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

export const endQuorumEpoch = handler(wire.endQuorumEpoch, {
  permissions: ['ClusterAction Cluster'],
  isMetered: false,
  handle: async (
    { clusterId, topics, leaderEndpoints },
    { apiVersion, listenerName },
    { metadata },
  ) => {
    const asked = metadataPartition(
      topics,
      ({ topicName }) => topicName,
      (p) => p.partitionIndex,
    );
    if (asked === undefined) return { errorCode: errorCode.INVALID_REQUEST, topics: [] };
    const { answer } = await metadata.quorum.ask(
      {
        type: 'end-quorum-epoch',
        leaderId: asked.leaderId,
        epoch: asked.leaderEpoch,
        preferredSuccessors: successors(asked, apiVersion),
        leaderEndpoints,
      },
      clusterId ?? undefined,
    );
    if (answer.type !== 'end-quorum-epoch') return { errorCode: codeOfFailure(answer), topics: [] };
    const partition = {
      partitionIndex: 0,
      errorCode: codeOf(answer.error),
      leaderId: answer.leaderId,
      leaderEpoch: answer.epoch,
    };
    return {
      errorCode: errorCode.NONE,
      topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
      nodeEndpoints: apiVersion >= 1 ? nodeEndpoints(answer, listenerName) : [],
    };
  },
});

function successors(
  asked: wire.EndQuorumEpochRequest['topics'][number]['partitions'][number],
  apiVersion: number,
): ReplicaKey[] {
  if (apiVersion === 0) {
    return asked.preferredSuccessors.map((id) => ({ id, directoryId: NO_DIRECTORY }));
  }
  return asked.preferredCandidates.map(({ candidateId, candidateDirectoryId }) => ({
    id: candidateId,
    directoryId: candidateDirectoryId,
  }));
}
