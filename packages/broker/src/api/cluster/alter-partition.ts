/**
 * AlterPartition (56), versions 2–3. Partition leaders send it to the active controller.
 * Does: changes the ISR, and ends the recovery of a leader that was elected uncleanly.
 * Since: 3 broker epochs of the new ISR (KIP-903).
 */
import { type ClusterCommandOf, type ClusterReplyOf } from '@odradek/machines/cluster';
import { type Decoded, type Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { handler } from '../handler.ts';
import { asController } from './as-controller.ts';

type Request = Decoded<typeof wire.alterPartition.request>;
type Response = Encodable<typeof wire.alterPartition.response>;
type Asked = ClusterCommandOf<'alterPartitions'>['partitions'][number];

const EPOCHS_SINCE = 3;

export const alterPartition = handler(wire.alterPartition, {
  permissions: ['ClusterAction Cluster'],
  isMetered: false,
  handle: ({ brokerId, brokerEpoch, topics }, { apiVersion }, { metadata, watch }) =>
    asController<Response>(
      metadata,
      { errorCode: errorCode.NOT_CONTROLLER, topics: [] },
      async () => {
        const partitions = asked(topics, apiVersion);
        const reply = await watch.alterPartitions({
          type: 'alterPartitions',
          brokerId,
          brokerEpoch,
          partitions,
        });
        if (reply.errorCode !== errorCode.NONE) return { errorCode: reply.errorCode, topics: [] };
        return { errorCode: errorCode.NONE, topics: answered(topics, reply) };
      },
    ),
});

function asked(topics: Request['topics'], apiVersion: number): Asked[] {
  return topics.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({
      topicId,
      partition: partition.partitionIndex,
      leaderEpoch: partition.leaderEpoch,
      partitionEpoch: partition.partitionEpoch,
      leaderRecoveryState: partition.leaderRecoveryState,
      newIsr:
        apiVersion >= EPOCHS_SINCE
          ? partition.newIsrWithEpochs
          : partition.newIsr.map((id) => ({ brokerId: id, brokerEpoch: -1 })),
    })),
  );
}

/** In the order of the request. */
function answered(
  topics: Request['topics'],
  { partitions }: ClusterReplyOf<'alterPartitions'>,
): Response['topics'] {
  let at = 0;
  return topics.map((topic) => ({
    topicId: topic.topicId,
    partitions: topic.partitions.map(({ partitionIndex }) => {
      const altered = partitions[at++];
      if (altered === undefined || altered.errorCode !== errorCode.NONE) {
        return { partitionIndex, errorCode: altered?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR };
      }
      const { leader, leaderEpoch, partitionEpoch, isr, leaderRecoveryState } = altered;
      return {
        partitionIndex,
        errorCode: errorCode.NONE,
        leaderId: leader,
        leaderEpoch,
        isr,
        leaderRecoveryState,
        partitionEpoch,
      };
    }),
  }));
}
