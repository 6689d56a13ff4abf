/**
 * Requests that only nodes send: about share group state, the quorum and brokers. They are invalid,
 * for example with a wrong cluster id, so that they change nothing if they are authorized.
 */
import * as wire from '@odradek/wire/definitions';
import { type Ask, ask, group, topic } from './ask.ts';

const CLUSTER_ID = 'another';
const noBroker = { brokerId: 77, brokerEpoch: 1 } as const;
const DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAcw';
const endpoint = { name: 'CONTROLLER', host: '127.0.0.1', port: 9 } as const;
const METADATA = '__cluster_metadata';

export const asksOfNodes: readonly Ask[] = [
  ask(wire.initializeShareGroupState, 0, (u, idOf) => ({
    groupId: group(u),
    topics: [{ topicId: idOf(topic(u)), partitions: [{ partition: 0, startOffset: 0 }] }],
  })),
  ask(wire.readShareGroupState, 0, (u, idOf) => ({
    groupId: group(u),
    topics: [{ topicId: idOf(topic(u)), partitions: [{ partition: 0, leaderEpoch: 0 }] }],
  })),
  ask(wire.readShareGroupStateSummary, 1, (u, idOf) => ({
    groupId: group(u),
    topics: [{ topicId: idOf(topic(u)), partitions: [{ partition: 0, leaderEpoch: 0 }] }],
  })),
  ask(wire.writeShareGroupState, 1, (u, idOf) => ({
    groupId: group(u),
    topics: [{ topicId: idOf(topic(u)), partitions: [{ partition: 0, startOffset: 0 }] }],
  })),
  ask(wire.deleteShareGroupState, 0, (u, idOf) => ({
    groupId: group(u),
    topics: [{ topicId: idOf(topic(u)), partitions: [{ partition: 0 }] }],
  })),
  ask(wire.vote, 1, () => ({
    clusterId: CLUSTER_ID,
    voterId: 1,
    topics: [
      { topicName: METADATA, partitions: [{ partitionIndex: 0, replicaEpoch: 1, replicaId: 77 }] },
    ],
  })),
  ask(wire.beginQuorumEpoch, 1, () => ({
    clusterId: CLUSTER_ID,
    voterId: 1,
    topics: [
      { topicName: METADATA, partitions: [{ partitionIndex: 0, leaderId: 77, leaderEpoch: 1 }] },
    ],
    leaderEndpoints: [endpoint],
  })),
  ask(wire.endQuorumEpoch, 1, () => ({
    clusterId: CLUSTER_ID,
    topics: [
      { topicName: METADATA, partitions: [{ partitionIndex: 0, leaderId: 77, leaderEpoch: 1 }] },
    ],
    leaderEndpoints: [endpoint],
  })),
  ask(wire.fetchSnapshot, 1, () => ({
    clusterId: CLUSTER_ID,
    replicaId: 77,
    topics: [{ name: METADATA, partitions: [{ partition: 0, currentLeaderEpoch: 1 }] }],
  })),
  ask(wire.alterPartition, 3, (u, idOf) => ({
    ...noBroker,
    topics: [{ topicId: idOf(topic(u)), partitions: [{ partitionIndex: 0 }] }],
  })),
  ask(wire.envelope, 0, () => ({
    requestData: Buffer.alloc(20),
    requestPrincipal: null,
    clientHostAddress: Buffer.from([127, 0, 0, 1]),
  })),
  ask(wire.brokerRegistration, 4, () => ({
    brokerId: noBroker.brokerId,
    clusterId: CLUSTER_ID,
    incarnationId: DIRECTORY,
    listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 9, securityProtocol: 0 }],
    logDirs: [DIRECTORY],
  })),
  ask(wire.brokerHeartbeat, 1, () => noBroker),
  ask(wire.allocateProducerIds, 0, () => noBroker),
  ask(wire.controllerRegistration, 0, () => ({
    controllerId: 77,
    incarnationId: DIRECTORY,
  })),
  ask(wire.assignReplicasToDirs, 0, (u, idOf) => ({
    ...noBroker,
    directories: [
      { id: DIRECTORY, topics: [{ topicId: idOf(topic(u)), partitions: [{ partitionIndex: 0 }] }] },
    ],
  })),
  ask(wire.addRaftVoter, 1, () => ({
    clusterId: CLUSTER_ID,
    timeoutMs: 1000,
    voterId: 77,
    voterDirectoryId: DIRECTORY,
    listeners: [endpoint],
  })),
  ask(wire.removeRaftVoter, 0, () => ({
    clusterId: CLUSTER_ID,
    voterId: 77,
    voterDirectoryId: DIRECTORY,
  })),
  ask(wire.updateRaftVoter, 0, () => ({
    clusterId: CLUSTER_ID,
    currentLeaderEpoch: 1,
    voterId: 77,
    voterDirectoryId: DIRECTORY,
    listeners: [endpoint],
  })),
];
