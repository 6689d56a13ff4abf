/** Groups of consumers, share groups and streams groups, with their committed offsets. */
export { checkHeartbeat } from './consumer/check-heartbeat.ts';
export type { PatternLookup } from './consumer/patterns.ts';
export {
  type ConsumerHeartbeat,
  type DescribedConsumerGroup,
} from './consumer/requests.ts';
export type { Answer, Append, Effects, GroupOptions, Now } from './decision-context.ts';
export type {
  CommittedOffset,
  GroupEntry,
  GroupMetadata,
  MemberMetadata,
  StreamsProcessEntry,
} from './entries.ts';
export { NO_TOPIC_ID } from './entries.ts';
export type { GroupOffset } from './group-offsets.ts';
export type {
  ConsumerGroupEntry,
  ModernEntry,
  SharedEntry,
  ShareGroupEntry,
  StreamsGroupEntry,
} from './modern/entries.ts';
export type {
  ClassicAssignment,
  ClassicSubscription,
  ConsumerGroupOptions,
  GroupTimes,
  NamedTopic,
  ShareGroupOptions,
} from './modern/group-options.ts';
export { memberStateNumber, toMemberState } from './modern/member-state.ts';
export {
  listPartitions,
  type OwnedPartitions,
  type Partitions,
  type TopicPartitions,
  toPartitions,
} from './modern/partitions.ts';
export { describeFailure, type PartitionsReply, partitionsRefusal } from './modern/replies.ts';
export type { ResolvedPattern } from './modern/subscriptions.ts';
export type { KnownTopic, KnownTopics } from './modern/topics.ts';
export type {
  CommitRequest,
  CommitTopic,
  DeleteOffsetsRequest,
  FetchedOffset,
  FetchedTopic,
  FetchOffsetsRequest,
  FetchOffsetsTopic,
  PartitionErrors,
  TopicErrors,
} from './offset-requests.ts';
export { GroupPartition } from './partition.ts';
export type {
  DescribedGroup,
  HeartbeatRequest,
  JoinReply,
  JoinRequest,
  LeaveReply,
  LeaveRequest,
  ListedGroup,
  SyncReply,
  SyncRequest,
} from './requests.ts';
export { joinError, syncError } from './requests.ts';
export {
  checkShareHeartbeat,
  type DescribedShareGroup,
  type ShareHeartbeat,
  type ShareInitialization,
} from './share/requests.ts';
export type { SharedTopic, ShareGroup, ShareStateValue } from './share/types.ts';
export { checkStreamsHeartbeat } from './streams/check-heartbeat.ts';
export type { MissingTopic } from './streams/configured-topology.ts';
export type { StreamsGroupOptions } from './streams/group-options.ts';
export {
  type DescribedStreamsGroup,
  type StreamsHeartbeat,
  type StreamsHeartbeatReply,
  streamsRefusal,
} from './streams/requests.ts';
export { type StreamsStatus, streamsStatus } from './streams/status.ts';
export { listTasks, type OwnedTasks, type TaskIds, toTasks } from './streams/tasks.ts';
export { type StreamsTopology, toTopology } from './streams/topology.ts';
export { STREAMS_PROTOCOL, type StreamsProcess } from './streams-processes.ts';
export type { GroupFilter } from './views.ts';
