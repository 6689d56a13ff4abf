/**
 * The commands of the cluster's metadata and their replies: one entry in `ClusterCommands` for each
 * kind of command. Errors are values, with Kafka's codes and messages.
 *
 * The broker's handlers check permissions, and answer duplicates within a request; names are
 * checked here.
 */
import type { SiteAction } from '@odradek/wire/site-model';
import type { ClusterEntry, ClusterEntryOf } from './entries.ts';
import type { PointBounds } from './site-state.ts';
import type { EndPoint, SupportedFeature } from './state.ts';

/** Kafka's error code, 0 for success, and its explanation. */
export interface Outcome {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

interface ClusterCommands {
  activate: { command: Activate; reply: Outcome };
  registerController: { command: RegisterController; reply: Outcome };
  unregisterController: { command: { readonly controllerId: number }; reply: Outcome };
  registerBroker: { command: RegisterBroker; reply: RegisterBrokerReply };
  unfenceBroker: { command: BrokerStep; reply: Outcome };
  fenceBroker: { command: BrokerStep; reply: Outcome };
  shutDownBroker: { command: BrokerStep; reply: Outcome };
  unregisterBroker: { command: { readonly brokerId: number }; reply: Outcome };
  changeLogDirectories: { command: ChangeLogDirectories; reply: Outcome };
  createTopics: { command: CreateTopics; reply: { readonly topics: readonly CreatedTopic[] } };
  deleteTopics: { command: DeleteTopics; reply: { readonly topics: readonly DeletedTopic[] } };
  createPartitions: {
    command: CreatePartitions;
    reply: { readonly topics: readonly (Outcome & { readonly name: string })[] };
  };
  alterPartitions: {
    command: AlterPartitions;
    reply: Outcome & { readonly partitions: readonly AlteredPartition[] };
  };
  avoidLeaders: { command: object; reply: Outcome };
  electLeaders: {
    command: ElectLeaders;
    reply: { readonly partitions: readonly (Outcome & TopicPartition)[] };
  };
  alterReassignments: {
    command: AlterReassignments;
    reply: { readonly partitions: readonly (Outcome & TopicPartition)[] };
  };
  assignReplicasToDirectories: {
    command: AssignReplicasToDirectories;
    reply: Outcome & { readonly partitions: readonly (Outcome & AssignedReplica)[] };
  };
  alterConfigs: {
    command: AlterConfigs;
    reply: { readonly resources: readonly (Outcome & ConfigResource)[] };
  };
  alterLink: { command: AlterLink; reply: Outcome & { readonly changed: readonly string[] } };
  alterSite: { command: AlterSite; reply: Outcome & { readonly isComplete: boolean } };
  followSite: { command: FollowSite; reply: Outcome & { readonly isComplete: boolean } };
  alterClientQuotas: {
    command: AlterClientQuotas;
    reply: { readonly entities: readonly (Outcome & { readonly entity: QuotaEntity })[] };
  };
  alterScramCredentials: {
    command: AlterScramCredentials;
    reply: { readonly users: readonly (Outcome & { readonly user: string })[] };
  };
  createAcls: { command: CreateAcls; reply: { readonly outcomes: readonly Outcome[] } };
  deleteAcls: {
    command: DeleteAcls;
    reply: {
      readonly results: readonly (Outcome & { readonly matching: readonly AclBinding[] })[];
    };
  };
  createDelegationToken: {
    command: CreateDelegationToken;
    reply: Outcome & { readonly token: DelegationToken | undefined };
  };
  changeDelegationToken: {
    command: ChangeDelegationToken;
    reply: Outcome & { readonly expirationTimestamp: number };
  };
  removeExpiredTokens: {
    command: { readonly nowMs: number };
    reply: { readonly hasMore: boolean };
  };
  allocateProducerIds: {
    command: BrokerStep & { readonly lowestId?: number };
    reply: Outcome & ProducerIdBlock;
  };
  updateFeatures: { command: UpdateFeatures; reply: Outcome };
}

export type ClusterCommandType = keyof ClusterCommands;

export type ClusterCommandOf<Type extends ClusterCommandType> = {
  readonly [T in Type]: { readonly type: T } & ClusterCommands[T]['command'];
}[Type];

export type ClusterCommand = ClusterCommandOf<ClusterCommandType>;

export type ClusterReplyOf<Type extends ClusterCommandType> = ClusterCommands[Type]['reply'];

export type ClusterReply = ClusterReplyOf<ClusterCommandType>;

/**
 * The controller becomes active: an empty log gets its first entries, an open transaction is
 * aborted.
 */
export interface Activate {
  /** What formatting the storage has left: features, and perhaps credentials. */
  readonly bootstrap: readonly ClusterEntry[];
}

export type RegisterController = Omit<ClusterEntryOf<'registerControllerRecord'>, 'type'>;

export interface RegisterBroker {
  readonly brokerId: number;
  readonly incarnationId: string;
  /** The offset at which the log will continue: it becomes the broker's epoch. */
  readonly nextOffset: number;
  /** The broker epoch in the broker's clean shutdown file; -1 without one. */
  readonly previousBrokerEpoch: number;
  /** Whether the controller still gets heartbeats of another incarnation of that broker. */
  readonly previousSessionValid: boolean;
  readonly endPoints: readonly EndPoint[];
  readonly features: readonly SupportedFeature[];
  readonly rack: string | null;
  readonly logDirs: readonly string[];
}

export interface RegisterBrokerReply extends Outcome {
  readonly brokerEpoch: number;
}

/** What a broker asks for itself. */
export interface BrokerStep {
  readonly brokerId: number;
  readonly brokerEpoch: number;
}

export interface ChangeLogDirectories extends BrokerStep {
  /** Directories that can no longer be used. */
  readonly offline: readonly string[];
  /** Directories that take no new replicas; `null` leaves that as it is. */
  readonly cordoned: readonly string[] | null;
}

/** Asked for each topic whether so many partitions may be made or removed now (KIP-599). */
export type PartitionAdmission = (partitions: number) => boolean;

export interface CreateTopics {
  readonly topics: readonly NewTopic[];
  readonly validateOnly: boolean;
  readonly admits?: PartitionAdmission | undefined;
}

export interface NewTopic {
  readonly name: string;
  /** -1 takes the default, or what `assignments` say. */
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly assignments: readonly {
    readonly partitionIndex: number;
    readonly brokerIds: readonly number[];
  }[];
  readonly configs: readonly { readonly name: string; readonly value: string | null }[];
  /** Accepts fewer replicas if there are fewer brokers: for topics that the node needs itself. */
  readonly fewerReplicasAllowed?: boolean;
}

export interface CreatedTopic extends Outcome {
  readonly name: string;
  readonly topicId: string;
  readonly numPartitions: number;
  readonly replicationFactor: number;
}

export interface DeleteTopics {
  readonly topicIds: readonly string[];
  readonly admits?: PartitionAdmission | undefined;
}

interface DeletedTopic extends Outcome {
  readonly topicId: string;
}

export interface CreatePartitions {
  readonly topics: readonly {
    readonly name: string;
    readonly count: number;
    readonly assignments: readonly { readonly brokerIds: readonly number[] }[] | null;
  }[];
  readonly validateOnly: boolean;
  readonly admits?: PartitionAdmission | undefined;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface AlterPartitions extends BrokerStep {
  readonly partitions: readonly {
    readonly topicId: string;
    readonly partition: number;
    readonly leaderEpoch: number;
    readonly partitionEpoch: number;
    readonly leaderRecoveryState: number;
    /** A broker epoch of -1 is not checked. */
    readonly newIsr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[];
  }[];
}

export interface AlteredPartition {
  readonly topicId: string;
  readonly partition: number;
  readonly errorCode: number;
  /** The partition after the change; meaningless with an error. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
  readonly leaderRecoveryState: number;
}

export interface ElectLeaders {
  readonly election: 'preferred' | 'unclean';
  /** `null` means all partitions; those that need no election are then left out of the reply. */
  readonly partitions: readonly TopicPartition[] | null;
  /** The leaders that a comparison of logs has chosen, for some of the partitions. */
  readonly designated?: readonly DesignatedLeader[];
}

export interface DesignatedLeader extends TopicPartition {
  readonly leader: number;
  /** The highest epoch in the replicas' logs. The leader gets a higher one. */
  readonly lastEpoch: number;
  /** Where the leader's log is, if it has said so. */
  readonly directoryId?: string | undefined;
}

export interface AlterReassignments {
  readonly partitions: readonly (TopicPartition & {
    /** `null` cancels the reassignment. */
    readonly replicas: readonly number[] | null;
  })[];
  readonly mayChangeReplicaCount: boolean;
}

export interface AssignedReplica {
  readonly topicId: string;
  readonly partition: number;
  readonly directoryId: string;
}

export interface AssignReplicasToDirectories extends BrokerStep {
  readonly replicas: readonly AssignedReplica[];
}

export interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

export interface AlterConfigs {
  readonly resources: readonly (ConfigResource & {
    /** New values; `null` removes one. */
    readonly entries: readonly { readonly name: string; readonly value: string | null }[];
  })[];
  readonly validateOnly: boolean;
  /** No broker has looked at it before. */
  readonly isAskedOfController?: boolean | undefined;
}

export interface AlterSite {
  readonly action: SiteAction;
  readonly pairId: string;
  readonly term: number;
  readonly settings: AlterLink['entries'];
  readonly keptUsers: readonly string[];
  readonly nowMs: number;
}

export interface DefinedTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  /** The ends of the recovery point at which the active site has taken over, if it had one. */
  readonly takeoverOffsets: readonly number[] | null;
}

/** With `definitions` or with a `point`. */
export interface FollowSite extends Pick<AlterSite, 'pairId' | 'term' | 'keptUsers' | 'nowMs'> {
  readonly metadataOffset: number;
  readonly definitions: {
    readonly topics: readonly DefinedTopic[];
    readonly entries: readonly ClusterEntry[];
  } | null;
  readonly point: {
    readonly isCopied: boolean;
    readonly isFinal: boolean;
    readonly ageMs: number;
    readonly topics: readonly {
      readonly topicId: string;
      readonly partitions: readonly PointBounds[];
    }[];
  } | null;
}

export interface AlterLink {
  readonly link: string;
  readonly action:
    | 'create'
    | 'alter'
    | 'delete'
    | 'note-acls'
    | 'add'
    | 'start'
    | 'grow'
    | 'pause'
    | 'resume'
    | 'stop'
    | 'recover'
    | 'note-missed';
  /** New values; `null` removes one. */
  readonly entries: readonly { readonly name: string; readonly value: string | null }[];
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: string;
    readonly sourceTopicId: string;
    readonly partitions: readonly {
      readonly partition: number;
      readonly fromOffset: number;
      readonly toOffset: number;
    }[];
  }[];
  readonly validateOnly: boolean;
  readonly nowMs: number;
  /** A secret for a new link. */
  readonly token: string;
}

/** `null` is the default entity of a type. */
export type QuotaEntity = readonly {
  readonly entityType: string;
  readonly entityName: string | null;
}[];

export interface AlterClientQuotas {
  readonly alterations: readonly {
    readonly entity: QuotaEntity;
    /** New values; `null` removes one. */
    readonly changes: readonly { readonly key: string; readonly value: number | null }[];
  }[];
  readonly validateOnly: boolean;
}

export interface AlterScramCredentials {
  readonly deletions: readonly { readonly name: string; readonly mechanism: number }[];
  readonly upsertions: readonly Omit<ClusterEntryOf<'userScramCredentialRecord'>, 'type'>[];
}

/** What an access control entry says. */
export type AclBinding = Omit<ClusterEntryOf<'accessControlEntryRecord'>, 'type' | 'id'>;

export interface CreateAcls {
  readonly bindings: readonly AclBinding[];
}

/** Numbers as in requests; `null` fits everything. */
export interface AclFilter {
  readonly resourceType: number;
  readonly resourceName: string | null;
  readonly patternType: number;
  readonly principal: string | null;
  readonly host: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

export interface DeleteAcls {
  readonly filters: readonly AclFilter[];
}

export type DelegationToken = ClusterEntryOf<'delegationTokenRecord'>;

export interface CreateDelegationToken {
  readonly tokenId: string;
  /** Principals, such as `User:ann`. */
  readonly owner: string;
  readonly requester: string;
  readonly renewers: readonly string[];
  readonly nowMs: number;
  readonly lifetimeMs: number;
  /** It must be renewed before. */
  readonly renewMs: number;
}

export interface ChangeDelegationToken {
  readonly change: 'renew' | 'expire';
  readonly tokenId: string;
  readonly asker: string;
  readonly nowMs: number;
  readonly periodMs: number;
}

export interface ProducerIdBlock {
  readonly firstProducerId: number;
  readonly count: number;
}

export interface UpdateFeatures {
  readonly updates: readonly {
    readonly name: string;
    readonly level: number;
    readonly upgradeType: 'upgrade' | 'safe-downgrade' | 'unsafe-downgrade' | 'unknown';
  }[];
  /** The level of kraft.version, which the quorum keeps. */
  readonly kraftVersion: number;
  /** The voters, and the observers that still fetch; by default, all registered controllers. */
  readonly quorumMembers?: readonly number[] | undefined;
  readonly validateOnly: boolean;
}
