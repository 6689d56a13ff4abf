/**
 * The records of the cluster's metadata log, each with its type beside its fields.
 *
 * The fields are those of `wire/definitions/metadata`; `broker/metadata/entry-codec.ts` encodes
 * them. Control records (leader changes, voters, snapshot headers) belong to raft.
 *
 * Spec: KIP-500, KIP-631 (the records), KIP-868 (transactions), KIP-966 (eligible leader replicas).
 */
import type {
  AbortTransactionRecord,
  AccessControlEntryRecord,
  BeginTransactionRecord,
  BrokerRegistrationChangeRecord,
  ClearElrRecord,
  ClientQuotaRecord,
  ConfigRecord,
  DelegationTokenRecord,
  EndTransactionRecord,
  FeatureLevelRecord,
  FenceBrokerRecord,
  NoOpRecord,
  PartitionChangeRecord,
  PartitionRecord,
  ProducerIdsRecord,
  RegisterBrokerRecord,
  RegisterControllerRecord,
  RemoveAccessControlEntryRecord,
  RemoveDelegationTokenRecord,
  RemoveTopicRecord,
  RemoveUserScramCredentialRecord,
  TopicRecord,
  UnfenceBrokerRecord,
  UnregisterBrokerRecord,
  UnregisterControllerRecord,
  UserScramCredentialRecord,
  ZkMigrationStateRecord,
} from '@odradek/wire/definitions';

/** Every kind of entry and its fields. */
interface ClusterEntryFields {
  registerBrokerRecord: RegisterBrokerRecord;
  unregisterBrokerRecord: UnregisterBrokerRecord;
  topicRecord: TopicRecord;
  partitionRecord: PartitionRecord;
  configRecord: ConfigRecord;
  partitionChangeRecord: PartitionChangeRecord;
  fenceBrokerRecord: FenceBrokerRecord;
  unfenceBrokerRecord: UnfenceBrokerRecord;
  removeTopicRecord: RemoveTopicRecord;
  delegationTokenRecord: DelegationTokenRecord;
  userScramCredentialRecord: UserScramCredentialRecord;
  featureLevelRecord: FeatureLevelRecord;
  clientQuotaRecord: ClientQuotaRecord;
  producerIdsRecord: ProducerIdsRecord;
  brokerRegistrationChangeRecord: BrokerRegistrationChangeRecord;
  accessControlEntryRecord: AccessControlEntryRecord;
  removeAccessControlEntryRecord: RemoveAccessControlEntryRecord;
  noOpRecord: NoOpRecord;
  zkMigrationStateRecord: ZkMigrationStateRecord;
  removeUserScramCredentialRecord: RemoveUserScramCredentialRecord;
  beginTransactionRecord: BeginTransactionRecord;
  endTransactionRecord: EndTransactionRecord;
  abortTransactionRecord: AbortTransactionRecord;
  removeDelegationTokenRecord: RemoveDelegationTokenRecord;
  registerControllerRecord: RegisterControllerRecord;
  unregisterControllerRecord: UnregisterControllerRecord;
  clearElrRecord: ClearElrRecord;
}

export type ClusterEntryType = keyof ClusterEntryFields;

export type ClusterEntryOf<Type extends ClusterEntryType> = {
  readonly [T in Type]: { readonly type: T } & ClusterEntryFields[T];
}[Type];

export type ClusterEntry = ClusterEntryOf<ClusterEntryType>;
