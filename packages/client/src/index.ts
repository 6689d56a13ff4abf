/**
 * The client for any `World`: `new Client(world, options)`. On Node, use `@odradek/client`.
 */

export {
  type AclEntry,
  type AclFilter,
  type AclOperation,
  type AclPatternType,
  type AclPermission,
  type AclResourceType,
  aclCreation,
  aclWords,
} from './admin/acls.ts';
export { Admin } from './admin/admin.ts';
export type { StoredBatches } from './admin/backup-requests.ts';
export type {
  BatchSession,
  BatchSource,
  FetchedBatches,
  LedPartition,
} from './admin/batch-source.ts';
export type {
  ClientQuota,
  QuotaChange,
  QuotaEntity,
  QuotaEntityType,
  QuotaFilter,
} from './admin/client-quotas.ts';
export type {
  ActiveProducer,
  ApiRange,
  BrokerDescription,
  BrokerVersions,
  ClusterDescription,
  FeatureRange,
  FeatureUpgrade,
  LogDirectory,
  QuorumDescription,
  QuorumMember,
} from './admin/cluster.ts';
export {
  type AlterOperation,
  type ConfigChange,
  type ConfigEntry,
  type ConfigResource,
  type ConfigSourceName,
  isResourceType,
  type ResourceConfigs,
  type ResourceTypeName,
} from './admin/configs.ts';
export type { DelegationToken, NewDelegationToken } from './admin/delegation-tokens.ts';
export type {
  DescribeGroupsOptions,
  GroupDescription,
  GroupMemberDescription,
  GroupType,
} from './admin/group-descriptions.ts';
export type { GroupListing, ListGroupsOptions, MemberToRemove } from './admin/groups.ts';
export {
  DECLARED_ROLES,
  prepareInternalTopic,
  type ServiceRole,
  serviceRoles,
} from './admin/internal-topics.ts';
export type { LinkedPartitionStatus, LinkedTopicStatus, LinkStatus } from './admin/link-status.ts';
export type { LinkEntries, LinkedTopicChange, LinkListing } from './admin/links.ts';
export type {
  Election,
  ElectionOutcome,
  OngoingReassignment,
  Reassignment,
  ReassignOptions,
} from './admin/reassignments.ts';
export type { Replica, ReplicaPlace, ReplicaToMove } from './admin/replica-directories.ts';
export type { ShareGroupOffset } from './admin/share-group-offsets.ts';
export type { SiteDescription, SiteStatus } from './admin/site.ts';
export type {
  InternalTopic,
  StreamsMember,
  StreamsTopology,
  Subtopology,
  Task,
  Tasks,
  TopologyDescription,
} from './admin/streams-groups.ts';
export type { PartitionDetails, TopicDetails } from './admin/topic-partitions.ts';
export type {
  CreatedTopic,
  NewTopic,
  PartitionDescription,
  RecordsToDelete,
  TopicDescription,
  TopicListing,
  TopicReference,
} from './admin/topics.ts';
export type {
  ListTransactionsOptions,
  TransactionDescription,
  TransactionListing,
  TransactionToAbort,
} from './admin/transactions.ts';
export type { ScramChange, ScramMechanismName, ScramUser } from './admin/users.ts';
export type { NewVoter, VoterKey } from './admin/voters.ts';
export { Client } from './client.ts';
export type { ClientOptions } from './cluster/options.ts';
export type { TopicPartition } from './cluster/topic-partition.ts';
export type { PartitionMetadata } from './cluster/topology.ts';
export type { RecordBlock } from './consumer/block.ts';
export { type BatchOptions, Consumer, type ReadOptions } from './consumer/consumer.ts';
export type {
  Assignor,
  AssignorName,
  Division,
  Member,
  PartitionCounts,
} from './consumer/group/assignors.ts';
export type { GroupLeadership } from './consumer/group/participant.ts';
export type { Subscription } from './consumer/group/protocol.ts';
export type {
  StreamsEndpoint,
  StreamsGroupView,
  StreamsMemberOptions,
  StreamsSubtopology,
  StreamsTopic,
} from './consumer/group/streams-dialect.ts';
export { streamsTopologyOf } from './consumer/group/streams-dialect.ts';
export type { ConsumerOptions, OffsetReset, PartitionsListener } from './consumer/options.ts';
export type { ReadRecord as ConsumerRecord } from './consumer/record.ts';
export type { ReplayOptions } from './consumer/replay.ts';
export type { RecordSink, WriteOptions } from './consumer/sink.ts';
export type { Generation, GroupMember, GroupMemberOptions } from './coordination/group-member.ts';
export * from './errors/errors.ts';
export type {
  ConsumerMetrics,
  FetchedRecords,
  PartitionMetrics,
  PartitionWait,
  ReaderWait,
  ReadingMetrics,
} from './metrics/consumer-counters.ts';
export type { MembershipMetrics } from './metrics/membership-counters.ts';
export type { ProducerMetrics, SentRecords } from './metrics/producer-counters.ts';
export type { Summary } from './metrics/recent.ts';
export type { AcknowledgedRecords, ShareConsumerMetrics } from './metrics/share-counters.ts';
export type { TrafficMetrics } from './metrics/traffic.ts';
export type { RequestObserver, RequestOutcome, SentRequest } from './net/observer.ts';
export type { CommittedOffset, OffsetToCommit } from './offsets/committed.ts';
export { type FoundOffset, type OffsetQuestion, SpecialTime } from './offsets/find-offsets.ts';
export type { GroupMembership } from './offsets/transactional-offsets.ts';
export { clientOptionNames, type OptionNames, unknownOptions } from './option-names.ts';
export type { Acknowledgement, RangeAcknowledgement } from './producer/delivery.ts';
export type { Partitioner, ProducerOptions } from './producer/options.ts';
export type { Content, ProducerHeaders, ProducerRecord } from './producer/record.ts';
export type { OAuthToken, SaslSettings, TlsSettings } from './security/options.ts';
export { copyAnnotations } from './serdes/annotations.ts';
export * as serdes from './serdes/built-in.ts';
export {
  DeserializationError,
  SerializationError,
  ShareDeserializationError,
} from './serdes/errors.ts';
export type {
  InternalTopic as PreparedInternalTopic,
  PrepareOptions,
} from './serdes/preparation.ts';
export type { Deserializer, RecordPart, Serde, Serializer, Untyped } from './serdes/serde.ts';
export type { Checked, SchemaIssue, StandardSchema } from './serdes/standard-schema.ts';
export type { Deserializers } from './serdes/typed-iteration.ts';
export type { Producer, Serializers } from './serdes/typed-producer.ts';
export type { ShareDeserializers } from './serdes/typed-share-records.ts';
export type { ShareBatch } from './share-consumer/batch.ts';
export type { ShareConsumerOptions } from './share-consumer/options.ts';
export type { ShareRecord } from './share-consumer/record.ts';
export type {
  AcknowledgedRange,
  AcknowledgementListener,
  AcknowledgementResult,
  AcknowledgementType,
} from './share-consumer/results.ts';
export { ShareConsumer } from './share-consumer/share-consumer.ts';
export type { WaitOptions } from './waiting/abort.ts';
export { SharedTask } from './waiting/shared-task.ts';
