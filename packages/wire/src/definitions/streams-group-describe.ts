/**
 * StreamsGroupDescribe (89), versions 0–1.
 * Does: tells the state, topology and tasks of streams groups.
 * Since: 1 includeTopologyDescription, topologyDescription, assignorName
 */
import { api } from '../codec/api.ts';
import {
  array,
  bool,
  type Decoded,
  int8,
  int16,
  int32,
  int64,
  message,
  nullable,
  string,
  struct,
  uint16,
} from '../codec/schema.ts';

const request = message(
  'StreamsGroupDescribeRequest',
  { apiKey: 89, type: 'request', versions: '0-1', flexible: '0+', listeners: ['broker'] },
  {
    groupIds: array(string()),
    includeAuthorizedOperations: bool(),
    includeTopologyDescription: bool({ versions: '1+' }),
  },
);
export type StreamsGroupDescribeRequest = Decoded<typeof request>;

const keyValue = {
  key: string(),
  value: string(),
};

const topicInfo = {
  name: string(),
  partitions: int32(),
  replicationFactor: int16(),
  topicConfigs: array(keyValue),
};

const endpoint = {
  host: string(),
  port: uint16(),
};

const taskOffset = {
  subtopologyId: string(),
  partition: int32(),
  offset: int64(),
};

const taskIds = {
  subtopologyId: string(),
  partitions: array(int32()),
};

const assignment = {
  activeTasks: array(taskIds),
  standbyTasks: array(taskIds),
  warmupTasks: array(taskIds),
};

const node = {
  name: string(),
  nodeType: int8(),
  sourceTopics: array(string()),
  sinkTopic: nullable(string(), { default: null }),
  stores: array(string()),
  successors: array(string()),
};

const description = {
  subtopologies: array({
    subtopologyId: string(),
    nodes: array(node),
  }),
  globalStores: array({
    source: struct(node),
    processor: struct(node),
  }),
};

const response = message(
  'StreamsGroupDescribeResponse',
  { apiKey: 89, type: 'response', versions: '0-1', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    groups: array({
      errorCode: int16(),
      errorMessage: nullable(string(), { default: null }),
      groupId: string(),
      groupState: string(),
      groupEpoch: int32(),
      assignmentEpoch: int32(),
      topology: nullable(
        struct({
          epoch: int32(),
          subtopologies: nullable(
            array({
              subtopologyId: string(),
              sourceTopics: array(string()),
              repartitionSinkTopics: array(string()),
              stateChangelogTopics: array(topicInfo),
              repartitionSourceTopics: array(topicInfo),
            }),
            { default: null },
          ),
        }),
        { default: null },
      ),
      members: array({
        memberId: string(),
        memberEpoch: int32(),
        instanceId: nullable(string(), { default: null }),
        rackId: nullable(string(), { default: null }),
        clientId: string(),
        clientHost: string(),
        topologyEpoch: int32(),
        processId: string(),
        userEndpoint: nullable(struct(endpoint), { default: null }),
        clientTags: array(keyValue),
        taskOffsets: array(taskOffset),
        taskEndOffsets: array(taskOffset),
        assignment: struct(assignment),
        targetAssignment: struct(assignment),
        isClassic: bool(),
      }),
      authorizedOperations: int32({ default: -2147483648 }),
      topologyDescription: nullable(struct(description), { versions: '1+', default: null }),
      topologyDescriptionStatus: int8({ versions: '1+' }),
      assignorName: nullable(string(), { versions: '1+', default: null, ignorable: true }),
    }),
  },
);

export const streamsGroupDescribe = api(request, response);
export type StreamsGroupDescribeResponse = Decoded<typeof response>;
