/** The cluster's metadata: its state, its records, its rules. */

export {
  ACL_WILDCARD,
  aclOperation,
  aclPatternType,
  aclPermission,
  aclResourceType,
  CLUSTER_RESOURCE,
  findAcls,
} from './acls.ts';
export { isActive } from './brokers.ts';
export { findClientQuotas, type QuotaFilter } from './client-quotas.ts';
export * from './commands.ts';
export { scramKey } from './credentials.ts';
export { isDirectoryOnline, isReservedDirectory, LOST_DIRECTORY } from './directory-ids.ts';
export type { ClusterEntry, ClusterEntryOf, ClusterEntryType } from './entries.ts';
export { canonicalAddress, canonicalHost } from './ip-address.ts';
export {
  copiedAclsOf,
  LINK_TOKEN,
  lastLinkOf,
  linkCoordinator,
  linkedPartitionOf,
  linkNames,
  linkOfPartition,
  linkResourceType,
  linkSettingsOf,
  type PartitionLink,
  topicsOfLink,
} from './link-state.ts';
export { applyEntry, ClusterMachine } from './machine.ts';
export {
  LATEST_KNOWN_VERSION,
  LATEST_METADATA_VERSION,
  METADATA_VERSION,
  type MetadataVersion,
  MINIMUM_METADATA_VERSION,
  metadataVersionNamed,
  metadataVersionOf,
  metadataVersions,
  since,
} from './metadata-versions.ts';
export { placeReplicas } from './placement.ts';
export { isBeingReassigned } from './reassignments.ts';
export { type LogEnd, type Recovery, type ReplicaStanding, recoveryOf } from './recovery.ts';
export { type ClusterRules, configKey, configResourceType, metadataVersion } from './rules.ts';
export { scramMechanism } from './scram-credentials.ts';
export { definedTopicsOf, definitionsOf } from './site-definitions.ts';
export {
  failoverTermOf,
  isOwnTopicOfSite,
  type PointBounds,
  pointOfPartition,
  pointOfTopic,
  type Site,
  siteOf,
  siteResourceType,
} from './site-state.ts';
export { snapshotEntries } from './snapshot.ts';
export {
  type Broker,
  type ClientQuota,
  type ClusterState,
  type EndPoint,
  NO_LEADER,
  newClusterState,
  type Partition,
  type ProducerIds,
  RECOVERED,
  RECOVERING,
  type SupportedFeature,
  type Topic,
} from './state.ts';
export { hostBits } from './subnets.ts';
export {
  defaultLevel,
  type Feature,
  featureNamed,
  features,
  KRAFT_VERSION,
  levelRefusal,
  supportedFeatures,
  supportedUnstableFeatures,
} from './supported-features.ts';
export {
  AUDIT_TOPIC,
  isInternalTopic,
  METADATA_TOPIC,
  REMOTE_METADATA_TOPIC,
  topicNameRefusal,
} from './topic-names.ts';
