/**
 * The definitions, and beside them the names of the first release, so that programs which use those
 * keep working. New code writes `fetch.request` for `fetchRequest`; new APIs are not added here.
 */
import * as all from './definitions/index.ts';

export * from './definitions/index.ts';

export const { request: addOffsetsToTxnRequest, response: addOffsetsToTxnResponse } =
  all.addOffsetsToTxn;
export const { request: addPartitionsToTxnRequest, response: addPartitionsToTxnResponse } =
  all.addPartitionsToTxn;
export const { request: addRaftVoterRequest, response: addRaftVoterResponse } = all.addRaftVoter;
export const { request: allocateProducerIdsRequest, response: allocateProducerIdsResponse } =
  all.allocateProducerIds;
export const { request: alterClientQuotasRequest, response: alterClientQuotasResponse } =
  all.alterClientQuotas;
export const { request: alterConfigsRequest, response: alterConfigsResponse } = all.alterConfigs;
export const {
  request: alterPartitionReassignmentsRequest,
  response: alterPartitionReassignmentsResponse,
} = all.alterPartitionReassignments;
export const { request: alterPartitionRequest, response: alterPartitionResponse } =
  all.alterPartition;
export const { request: alterReplicaLogDirsRequest, response: alterReplicaLogDirsResponse } =
  all.alterReplicaLogDirs;
export const { request: alterShareGroupOffsetsRequest, response: alterShareGroupOffsetsResponse } =
  all.alterShareGroupOffsets;
export const {
  request: alterUserScramCredentialsRequest,
  response: alterUserScramCredentialsResponse,
} = all.alterUserScramCredentials;
export const { request: apiVersionsRequest, response: apiVersionsResponse } = all.apiVersions;
export const { request: assignReplicasToDirsRequest, response: assignReplicasToDirsResponse } =
  all.assignReplicasToDirs;
export const { request: beginQuorumEpochRequest, response: beginQuorumEpochResponse } =
  all.beginQuorumEpoch;
export const { request: brokerHeartbeatRequest, response: brokerHeartbeatResponse } =
  all.brokerHeartbeat;
export const { request: brokerRegistrationRequest, response: brokerRegistrationResponse } =
  all.brokerRegistration;
export const { request: consumerGroupDescribeRequest, response: consumerGroupDescribeResponse } =
  all.consumerGroupDescribe;
export const { request: consumerGroupHeartbeatRequest, response: consumerGroupHeartbeatResponse } =
  all.consumerGroupHeartbeat;
export const { request: controllerRegistrationRequest, response: controllerRegistrationResponse } =
  all.controllerRegistration;
export const { request: createAclsRequest, response: createAclsResponse } = all.createAcls;
export const { request: createDelegationTokenRequest, response: createDelegationTokenResponse } =
  all.createDelegationToken;
export const { request: createPartitionsRequest, response: createPartitionsResponse } =
  all.createPartitions;
export const { request: createTopicsRequest, response: createTopicsResponse } = all.createTopics;
export const { request: deleteAclsRequest, response: deleteAclsResponse } = all.deleteAcls;
export const { request: deleteGroupsRequest, response: deleteGroupsResponse } = all.deleteGroups;
export const { request: deleteRecordsRequest, response: deleteRecordsResponse } = all.deleteRecords;
export const {
  request: deleteShareGroupOffsetsRequest,
  response: deleteShareGroupOffsetsResponse,
} = all.deleteShareGroupOffsets;
export const { request: deleteShareGroupStateRequest, response: deleteShareGroupStateResponse } =
  all.deleteShareGroupState;
export const { request: deleteTopicsRequest, response: deleteTopicsResponse } = all.deleteTopics;
export const { request: describeAclsRequest, response: describeAclsResponse } = all.describeAcls;
export const { request: describeClientQuotasRequest, response: describeClientQuotasResponse } =
  all.describeClientQuotas;
export const { request: describeClusterRequest, response: describeClusterResponse } =
  all.describeCluster;
export const { request: describeConfigsRequest, response: describeConfigsResponse } =
  all.describeConfigs;
export const {
  request: describeDelegationTokenRequest,
  response: describeDelegationTokenResponse,
} = all.describeDelegationToken;
export const { request: describeGroupsRequest, response: describeGroupsResponse } =
  all.describeGroups;
export const { request: describeLogDirsRequest, response: describeLogDirsResponse } =
  all.describeLogDirs;
export const { request: describeProducersRequest, response: describeProducersResponse } =
  all.describeProducers;
export const { request: describeQuorumRequest, response: describeQuorumResponse } =
  all.describeQuorum;
export const {
  request: describeShareGroupOffsetsRequest,
  response: describeShareGroupOffsetsResponse,
} = all.describeShareGroupOffsets;
export const {
  request: describeTopicPartitionsRequest,
  response: describeTopicPartitionsResponse,
} = all.describeTopicPartitions;
export const { request: describeTransactionsRequest, response: describeTransactionsResponse } =
  all.describeTransactions;
export const {
  request: describeUserScramCredentialsRequest,
  response: describeUserScramCredentialsResponse,
} = all.describeUserScramCredentials;
export const { request: electLeadersRequest, response: electLeadersResponse } = all.electLeaders;
export const { request: endQuorumEpochRequest, response: endQuorumEpochResponse } =
  all.endQuorumEpoch;
export const { request: endTxnRequest, response: endTxnResponse } = all.endTxn;
export const { request: envelopeRequest, response: envelopeResponse } = all.envelope;
export const { request: expireDelegationTokenRequest, response: expireDelegationTokenResponse } =
  all.expireDelegationToken;
export const { request: fetchRequest, response: fetchResponse } = all.fetch;
export const { request: fetchSnapshotRequest, response: fetchSnapshotResponse } = all.fetchSnapshot;
export const { request: findCoordinatorRequest, response: findCoordinatorResponse } =
  all.findCoordinator;
export const {
  request: getTelemetrySubscriptionsRequest,
  response: getTelemetrySubscriptionsResponse,
} = all.getTelemetrySubscriptions;
export const { request: heartbeatRequest, response: heartbeatResponse } = all.heartbeat;
export const {
  request: incrementalAlterConfigsRequest,
  response: incrementalAlterConfigsResponse,
} = all.incrementalAlterConfigs;
export const { request: initProducerIdRequest, response: initProducerIdResponse } =
  all.initProducerId;
export const {
  request: initializeShareGroupStateRequest,
  response: initializeShareGroupStateResponse,
} = all.initializeShareGroupState;
export const { request: joinGroupRequest, response: joinGroupResponse } = all.joinGroup;
export const { request: leaveGroupRequest, response: leaveGroupResponse } = all.leaveGroup;
export const { request: listConfigResourcesRequest, response: listConfigResourcesResponse } =
  all.listConfigResources;
export const { request: listGroupsRequest, response: listGroupsResponse } = all.listGroups;
export const { request: listOffsetsRequest, response: listOffsetsResponse } = all.listOffsets;
export const {
  request: listPartitionReassignmentsRequest,
  response: listPartitionReassignmentsResponse,
} = all.listPartitionReassignments;
export const { request: listTransactionsRequest, response: listTransactionsResponse } =
  all.listTransactions;
export const { request: metadataRequest, response: metadataResponse } = all.metadata;
export const { request: offsetCommitRequest, response: offsetCommitResponse } = all.offsetCommit;
export const { request: offsetDeleteRequest, response: offsetDeleteResponse } = all.offsetDelete;
export const { request: offsetFetchRequest, response: offsetFetchResponse } = all.offsetFetch;
export const { request: offsetForLeaderEpochRequest, response: offsetForLeaderEpochResponse } =
  all.offsetForLeaderEpoch;
export const { request: produceRequest, response: produceResponse } = all.produce;
export const { request: pushTelemetryRequest, response: pushTelemetryResponse } = all.pushTelemetry;
export const { request: readShareGroupStateRequest, response: readShareGroupStateResponse } =
  all.readShareGroupState;
export const {
  request: readShareGroupStateSummaryRequest,
  response: readShareGroupStateSummaryResponse,
} = all.readShareGroupStateSummary;
export const { request: removeRaftVoterRequest, response: removeRaftVoterResponse } =
  all.removeRaftVoter;
export const { request: renewDelegationTokenRequest, response: renewDelegationTokenResponse } =
  all.renewDelegationToken;
export const { request: saslAuthenticateRequest, response: saslAuthenticateResponse } =
  all.saslAuthenticate;
export const { request: saslHandshakeRequest, response: saslHandshakeResponse } = all.saslHandshake;
export const { request: shareAcknowledgeRequest, response: shareAcknowledgeResponse } =
  all.shareAcknowledge;
export const { request: shareFetchRequest, response: shareFetchResponse } = all.shareFetch;
export const { request: shareGroupDescribeRequest, response: shareGroupDescribeResponse } =
  all.shareGroupDescribe;
export const { request: shareGroupHeartbeatRequest, response: shareGroupHeartbeatResponse } =
  all.shareGroupHeartbeat;
export const { request: streamsGroupDescribeRequest, response: streamsGroupDescribeResponse } =
  all.streamsGroupDescribe;
export const { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse } =
  all.streamsGroupHeartbeat;
export const { request: syncGroupRequest, response: syncGroupResponse } = all.syncGroup;
export const { request: txnOffsetCommitRequest, response: txnOffsetCommitResponse } =
  all.txnOffsetCommit;
export const { request: unregisterBrokerRequest, response: unregisterBrokerResponse } =
  all.unregisterBroker;
export const { request: updateFeaturesRequest, response: updateFeaturesResponse } =
  all.updateFeatures;
export const { request: updateRaftVoterRequest, response: updateRaftVoterResponse } =
  all.updateRaftVoter;
export const { request: voteRequest, response: voteResponse } = all.vote;
export const { request: writeShareGroupStateRequest, response: writeShareGroupStateResponse } =
  all.writeShareGroupState;
export const { request: writeTxnMarkersRequest, response: writeTxnMarkersResponse } =
  all.writeTxnMarkers;
