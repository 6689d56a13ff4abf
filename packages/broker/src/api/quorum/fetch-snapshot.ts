/**
 * FetchSnapshot (59), versions 0–1, on the controller listener.
 * Does: returns part of a metadata snapshot to a replica that is too far behind to read the log.
 * Since: 1 directories, the leader's address (KIP-853). Spec: KIP-630.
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

export const fetchSnapshot = handler(wire.fetchSnapshot, {
  permissions: ['ClusterAction Cluster'],
  isMetered: false,
  handle: async (
    { clusterId, replicaId, maxBytes, topics },
    { apiVersion, listenerName },
    { metadata },
  ) => {
    const asked = metadataPartition(
      topics,
      ({ name }) => name,
      ({ partition }) => partition,
    );
    if (asked === undefined) return { errorCode: errorCode.INVALID_REQUEST, topics: [] };
    const { endOffset, epoch } = asked.snapshotId;
    const { answer, bytes } = await metadata.quorum.ask(
      {
        type: 'fetch-snapshot',
        replica: {
          id: replicaId,
          directoryId: apiVersion < 1 ? NO_DIRECTORY : asked.replicaDirectoryId,
        },
        currentLeaderEpoch: asked.currentLeaderEpoch,
        snapshotId: { offset: endOffset, epoch },
        position: asked.position,
        bytesMax: Math.max(0, maxBytes),
      },
      clusterId ?? undefined,
    );
    if (answer.type !== 'fetch-snapshot') return { errorCode: codeOfFailure(answer), topics: [] };
    const { snapshotId = { offset: endOffset, epoch } } = answer;
    const partition = {
      index: 0,
      errorCode: codeOf(answer.error),
      snapshotId: { endOffset: snapshotId.offset, epoch: snapshotId.epoch },
      currentLeader: { leaderId: answer.leaderId, leaderEpoch: answer.epoch },
      size: answer.size,
      position: answer.position,
      unalignedRecords: bytes,
    };
    return {
      errorCode: errorCode.NONE,
      topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
      nodeEndpoints: apiVersion >= 1 ? nodeEndpoints(answer, listenerName) : [],
    };
  },
});
