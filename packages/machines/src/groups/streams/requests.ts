/**
 * The fields of StreamsGroupHeartbeat and StreamsGroupDescribe, without versions and bytes.
 *
 * Spec: KIP-1071.
 */
import type { DescribedModernGroup } from '../modern/replies.ts';
import type { MissingTopic } from './configured-topology.ts';
import type { StreamsStatus } from './status.ts';
import type { Endpoint } from './streams-member.ts';
import type { TaskIds } from './tasks.ts';
import type { InternalTopic, KeyAndText, StreamsTopology } from './topology.ts';

export interface StreamsHeartbeat {
  readonly groupId: string;
  readonly memberId: string;
  /** 0 to join, -1 to leave, -2 for a static member that will come back. */
  readonly memberEpoch: number;
  /** The endpoint epoch that the member knows. */
  readonly endpointInformationEpoch: number;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  /** -1 when unchanged, like null below. */
  readonly rebalanceTimeoutMs: number;
  readonly topology: StreamsTopology | null;
  readonly activeTasks: readonly TaskIds[] | null;
  readonly standbyTasks: readonly TaskIds[] | null;
  readonly warmupTasks: readonly TaskIds[] | null;
  readonly processId: string | null;
  readonly userEndpoint: Endpoint | null;
  readonly clientTags: readonly KeyAndText[] | null;
  readonly taskOffsets: readonly TaskOffset[] | null;
  readonly taskEndOffsets: readonly TaskOffset[] | null;
  readonly shutdownApplication: boolean;
  readonly clientId: string;
  readonly clientHost: string;
}

/** How far the changelogs of a task go, as the sum of their offsets. */
export interface TaskOffset {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly offset: number;
}

export interface StreamsHeartbeatReply {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  readonly status: readonly StreamsStatus[];
  /** Null when unchanged. */
  readonly tasks: ListedTasks | null;
  readonly endpointInformationEpoch: number;
  /** Null when the member knows them already. */
  readonly partitionsByUserEndpoint: readonly EndpointTasks[] | null;
  /** The internal topics that the broker must create, if the client may. */
  readonly missingTopics: ReadonlyMap<string, MissingTopic>;
}

export interface ListedTasks {
  readonly activeTasks: readonly TaskIds[];
  readonly standbyTasks: readonly TaskIds[];
  readonly warmupTasks: readonly TaskIds[];
}

/** The partitions whose state can be queried at an endpoint. */
export interface EndpointTasks {
  readonly userEndpoint: Endpoint;
  readonly activePartitions: readonly NamedPartitions[];
  readonly standbyPartitions: readonly NamedPartitions[];
}

export interface NamedPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

const NOTHING_MISSING: ReadonlyMap<string, MissingTopic> = new Map();

export function streamsRefusal(
  error: number,
  errorMessage: string | null = null,
): StreamsHeartbeatReply {
  return {
    errorCode: error,
    errorMessage,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    status: [],
    tasks: null,
    endpointInformationEpoch: 0,
    partitionsByUserEndpoint: null,
    missingTopics: NOTHING_MISSING,
  };
}

export type DescribedStreamsGroup = DescribedModernGroup & StreamsDescription;

/** What only streams groups are described with. */
export interface StreamsDescription {
  readonly topology: DescribedTopology | null;
  readonly assignorName: string;
  readonly members: readonly DescribedStreamsMember[];
}

export interface DescribedTopology {
  readonly epoch: number;
  readonly subtopologies: readonly {
    readonly subtopologyId: string;
    readonly sourceTopics: readonly string[];
    readonly repartitionSinkTopics: readonly string[];
    readonly stateChangelogTopics: readonly InternalTopic[];
    readonly repartitionSourceTopics: readonly InternalTopic[];
  }[];
}

export interface DescribedStreamsMember {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly topologyEpoch: number;
  readonly processId: string;
  readonly userEndpoint: Endpoint | null;
  readonly clientTags: readonly KeyAndText[];
  readonly taskOffsets: readonly TaskOffset[];
  readonly taskEndOffsets: readonly TaskOffset[];
  readonly assignment: ListedTasks;
  readonly targetAssignment: ListedTasks;
  readonly isClassic: boolean;
}
