/**
 * One request for each API with resource names. The answer depends on what the user may do with
 * them.
 */
import * as wire from '@odradek/wire/definitions';
import { type Ask, ask, batch, group, id, topic } from './ask.ts';

const filter = {
  resourceTypeFilter: 2,
  resourceNameFilter: 'nobody',
  patternTypeFilter: 3,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

export const asksByName: readonly Ask[] = [
  ask(wire.metadata, 9, (u) => ({
    topics: [{ name: topic(u) }, { name: 't-nobody' }],
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
    includeClusterAuthorizedOperations: true,
  })),
  ask(wire.metadata, 12, () => ({ topics: null })),
  ask(wire.describeTopicPartitions, 0, (u) => ({
    topics: [{ name: topic(u) }, { name: 't-nobody' }],
    responsePartitionLimit: 10,
    cursor: null,
  })),
  ask(wire.describeCluster, 1, () => ({
    includeClusterAuthorizedOperations: true,
    endpointType: 1,
  })),
  ask(wire.produce, 9, (u) => ({
    acks: -1,
    timeoutMs: 5000,
    topicData: [topic(u), 't-nobody'].map((name) => ({
      name,
      partitionData: [{ index: 0, records: batch() }],
    })),
  })),
  ask(wire.fetch, 11, (u) => ({
    maxWaitMs: 0,
    minBytes: 0,
    sessionEpoch: -1,
    topics: [topic(u), 't-nobody'].map((name) => ({
      topic: name,
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }],
    })),
  })),
  ask(wire.listOffsets, 7, (u) => ({
    replicaId: -1,
    topics: [{ name: topic(u), partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
  })),
  ask(wire.offsetForLeaderEpoch, 4, (u) => ({
    replicaId: -1,
    topics: [{ topic: topic(u), partitions: [{ partition: 0, leaderEpoch: 0 }] }],
  })),
  ask(wire.deleteRecords, 2, (u) => ({
    topics: [{ name: topic(u), partitions: [{ partitionIndex: 0, offset: 0 }] }],
    timeoutMs: 5000,
  })),
  ask(wire.describeProducers, 0, (u) => ({
    topics: [{ name: topic(u), partitionIndexes: [0] }],
  })),
  ask(wire.describeLogDirs, 4, () => ({ topics: [] })),
  ask(wire.alterReplicaLogDirs, 2, (u) => ({
    dirs: [{ path: '/nowhere', topics: [{ name: topic(u), partitions: [0] }] }],
  })),
  ask(wire.findCoordinator, 4, (u) => ({
    keyType: 0,
    coordinatorKeys: [group(u)],
  })),
  ask(wire.findCoordinator, 3, (u) => ({
    keyType: 1,
    key: id(u),
  })),
  ask(wire.joinGroup, 5, (u) => ({
    groupId: group(u),
    // The member must not expire at some point between the later requests.
    sessionTimeoutMs: 600_000,
    rebalanceTimeoutMs: 6000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
  })),
  ask(wire.heartbeat, 4, (u) => ({
    groupId: group(u),
    generationId: 1,
    memberId: 'm',
  })),
  ask(wire.syncGroup, 5, (u) => ({
    groupId: group(u),
    generationId: 1,
    memberId: 'm',
  })),
  ask(wire.leaveGroup, 5, (u) => ({
    groupId: group(u),
    members: [{ memberId: 'm' }],
  })),
  ask(wire.offsetCommit, 8, (u) => ({
    groupId: group(u),
    generationIdOrMemberEpoch: -1,
    topics: [topic(u), 't-nobody'].map((name) => ({
      name,
      partitions: [{ partitionIndex: 0, committedOffset: 0 }],
    })),
  })),
  ask(wire.offsetFetch, 8, (u) => ({
    groups: [group(u), 'g-nobody'].map((groupId) => ({
      groupId,
      topics: [topic(u), 't-nobody'].map((name) => ({ name, partitionIndexes: [0] })),
    })),
  })),
  ask(wire.offsetFetch, 5, (u) => ({ groupId: group(u), topics: null })),
  ask(wire.describeGroups, 5, (u) => ({
    groups: [group(u), 'g-nobody'],
    includeAuthorizedOperations: true,
  })),
  ask(wire.consumerGroupDescribe, 0, (u) => ({
    groupIds: [group(u)],
    includeAuthorizedOperations: true,
  })),
  ask(wire.shareGroupDescribe, 1, (u) => ({
    groupIds: [group(u)],
    includeAuthorizedOperations: true,
  })),
  ask(wire.streamsGroupDescribe, 0, (u) => ({
    groupIds: [group(u)],
    includeAuthorizedOperations: true,
  })),
  ask(wire.consumerGroupHeartbeat, 0, (u) => ({
    groupId: group(u),
    memberId: 'm',
    memberEpoch: 5,
    subscribedTopicNames: ['t-nobody'],
  })),
  ask(wire.shareGroupHeartbeat, 1, (u) => ({
    groupId: group(u),
    memberId: 'm',
    memberEpoch: 5,
    subscribedTopicNames: ['t-nobody'],
  })),
  ask(wire.listGroups, 4, () => ({})),
  ask(wire.initProducerId, 4, () => ({
    transactionalId: null,
    transactionTimeoutMs: 1000,
  })),
  ask(wire.initProducerId, 6, (u) => ({
    transactionalId: id(u),
    transactionTimeoutMs: -1,
    enable2Pc: true,
  })),
  ask(wire.addPartitionsToTxn, 3, (u) => ({
    v3AndBelowTransactionalId: id(u),
    v3AndBelowProducerId: 1,
    v3AndBelowTopics: [topic(u), 't-nobody'].map((name) => ({ name, partitions: [0] })),
  })),
  ask(wire.addOffsetsToTxn, 3, (u) => ({
    transactionalId: id(u),
    producerId: 1,
    groupId: group(u),
  })),
  ask(wire.endTxn, 3, (u) => ({ transactionalId: id(u), producerId: 1 })),
  ask(wire.txnOffsetCommit, 3, (u) => ({
    transactionalId: id(u),
    groupId: group(u),
    producerId: 1,
    topics: [{ name: 't-nobody', partitions: [{ partitionIndex: 0, committedOffset: 0 }] }],
  })),
  ask(wire.describeTransactions, 0, (u) => ({
    transactionalIds: [id(u)],
  })),
  ask(wire.listTransactions, 0, () => ({})),
  ask(wire.writeTxnMarkers, 1, () => ({
    markers: [{ producerId: 1, topics: [{ name: 't-missing', partitionIndexes: [0] }] }],
  })),
  ask(wire.describeConfigs, 4, (u) => ({
    resources: [
      { resourceType: 2, resourceName: topic(u), configurationKeys: ['retention.ms'] },
      { resourceType: 4, resourceName: '1', configurationKeys: ['node.id'] },
      { resourceType: 32, resourceName: group(u), configurationKeys: [] },
    ],
  })),
  ask(wire.incrementalAlterConfigs, 1, (u) => ({
    resources: [
      [2, topic(u)],
      [4, '1'],
      [32, group(u)],
    ].map(([type, name]) => ({
      resourceType: Number(type),
      resourceName: String(name),
      configs: [],
    })),
    validateOnly: true,
  })),
  ask(wire.alterConfigs, 2, (u) => ({
    resources: [{ resourceType: 2, resourceName: topic(u), configs: [] }],
    validateOnly: true,
  })),
  ask(wire.listConfigResources, 1, () => ({})),
  ask(wire.describeClientQuotas, 1, () => ({})),
  ask(wire.alterClientQuotas, 1, () => ({
    entries: [{ entity: [{ entityType: 'user', entityName: 'q' }], ops: [] }],
    validateOnly: true,
  })),
  ask(wire.describeUserScramCredentials, 0, () => ({
    users: [{ name: 'nobody' }],
  })),
  ask(wire.alterUserScramCredentials, 0, () => ({
    deletions: [{ name: 'nobody', mechanism: 1 }],
  })),
  ask(wire.describeQuorum, 2, () => ({
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  })),
  ask(wire.updateFeatures, 1, () => ({
    timeoutMs: 5000,
    featureUpdates: [],
    validateOnly: true,
  })),
  ask(wire.unregisterBroker, 0, () => ({ brokerId: 77 })),
  ask(wire.unregisterController, 0, () => ({ controllerId: 77 })),
  ask(wire.electLeaders, 2, (u) => ({
    electionType: 0,
    topicPartitions: [{ topic: topic(u), partitions: [0] }],
    timeoutMs: 5000,
  })),
  ask(wire.alterPartitionReassignments, 0, (u) => ({
    timeoutMs: 5000,
    topics: [{ name: topic(u), partitions: [{ partitionIndex: 0, replicas: null }] }],
  })),
  ask(wire.listPartitionReassignments, 0, (u) => ({
    timeoutMs: 5000,
    topics: [{ name: topic(u), partitionIndexes: [0] }],
  })),
  ask(wire.describeAcls, 3, () => filter),
  ask(wire.createAcls, 3, () => ({
    creations: [
      {
        resourceType: 2,
        resourceName: 't-spare',
        resourcePatternType: 3,
        principal: 'User:spare',
        host: '*',
        operation: 3,
        permissionType: 3,
      },
    ],
  })),
  ask(wire.deleteAcls, 3, () => ({ filters: [filter] })),
  ask(wire.createDelegationToken, 3, () => ({
    ownerPrincipalType: 'User',
    ownerPrincipalName: 'other',
    maxLifetimeMs: -1,
  })),
  ask(wire.describeDelegationToken, 3, () => ({
    owners: null,
  })),
  ask(wire.describeShareGroupOffsets, 0, (u) => ({
    groups: [{ groupId: group(u), topics: [{ topicName: topic(u), partitions: [0] }] }],
  })),
  ask(wire.alterShareGroupOffsets, 0, () => ({
    groupId: 'g-nobody',
    topics: [{ topicName: 't-nobody', partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
  })),
  ask(wire.deleteShareGroupOffsets, 0, (u) => ({
    groupId: group(u),
    topics: [{ topicName: topic(u) }],
  })),
  ask(wire.createTopics, 7, (u) => ({
    topics: [{ name: `${topic(u)}-new`, numPartitions: 1, replicationFactor: 1 }],
    timeoutMs: 5000,
    validateOnly: true,
  })),
  ask(wire.createPartitions, 3, (u) => ({
    topics: [{ name: topic(u), count: 2, assignments: null }],
    timeoutMs: 5000,
    validateOnly: true,
  })),
  ask(wire.addPartitionsToTxn, 5, (u) => ({
    transactions: [
      {
        transactionalId: id(u),
        producerId: 1,
        verifyOnly: true,
        topics: [topic(u), 't-nobody'].map((name) => ({ name, partitions: [0] })),
      },
    ],
  })),
  ask(wire.txnOffsetCommit, 5, (u) => ({
    transactionalId: id(u),
    groupId: group(u),
    producerId: 1,
    topics: [topic(u), 't-nobody'].map((name) => ({
      name,
      partitions: [{ partitionIndex: 0, committedOffset: 0 }],
    })),
  })),
  ask(wire.txnOffsetCommit, 6, (u, idOf) => ({
    transactionalId: id(u),
    groupId: group(u),
    producerId: 1,
    topics: [topic(u), 't-nobody'].map((name) => ({
      topicId: idOf(name),
      partitions: [{ partitionIndex: 0, committedOffset: 0 }],
    })),
  })),
  ask(wire.streamsGroupTopologyDescriptionUpdate, 0, (u) => ({ groupId: group(u), memberId: 'm' })),
  ask(wire.streamsGroupHeartbeat, 0, (u) => ({
    groupId: group(u),
    memberId: 'm',
    memberEpoch: 0,
    endpointInformationEpoch: 0,
    rebalanceTimeoutMs: 1000,
    processId: 'p',
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['t-nobody'] }] },
  })),
  ask(wire.renewDelegationToken, 2, () => ({
    hmac: Buffer.from('of nobody'),
    renewPeriodMs: 1000,
  })),
  ask(wire.expireDelegationToken, 2, () => ({
    hmac: Buffer.from('of nobody'),
    expiryTimePeriodMs: 1000,
  })),
  ask(wire.findCoordinator, 6, (u, idOf) => ({
    keyType: 2,
    coordinatorKeys: [`${group(u)}:${idOf(topic(u))}:0`],
  })),
  ask(wire.getTelemetrySubscriptions, 0, () => ({})),
];

/** In this order, after all other requests. */
export const removalsByName: readonly Ask[] = [
  ask(wire.offsetDelete, 0, (u) => ({
    groupId: group(u),
    topics: [topic(u), 't-nobody'].map((name) => ({ name, partitions: [{ partitionIndex: 0 }] })),
  })),
  ask(wire.deleteGroups, 2, (u) => ({
    groupsNames: [group(u), 'g-nobody'],
  })),
  ask(wire.deleteTopics, 5, (u) => ({
    topicNames: [topic(u), 't-missing'],
    timeoutMs: 5000,
  })),
];
