/**
 * BeginQuorumEpoch (53), versions 0–1. The leader of the quorum sends it to the other voters.
 * Does: announces the leader of an epoch.
 * Since: 1 directories and addresses (KIP-853). Spec: KIP-595.
 */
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

export const beginQuorumEpoch = handler(wire.beginQuorumEpoch, {
  permissions: ['ClusterAction Cluster'],
  isMetered: false,
  handle: async (
    { clusterId, voterId, topics, leaderEndpoints },
    { apiVersion, listenerName },
    { metadata },
  ) => {
    const asked = metadataPartition(
      topics,
      ({ topicName }) => topicName,
      (p) => p.partitionIndex,
    );
    if (asked === undefined) return { errorCode: errorCode.INVALID_REQUEST, topics: [] };
    const isNamed = apiVersion >= 1 && voterId >= 0;
    const { answer } = await metadata.quorum.ask(
      {
        type: 'begin-quorum-epoch',
        voter: isNamed ? { id: voterId, directoryId: asked.voterDirectoryId } : undefined,
        leaderId: asked.leaderId,
        epoch: asked.leaderEpoch,
        leaderEndpoints,
      },
      clusterId ?? undefined,
    );
    if (answer.type !== 'begin-quorum-epoch') {
      return { errorCode: codeOfFailure(answer), topics: [] };
    }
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
