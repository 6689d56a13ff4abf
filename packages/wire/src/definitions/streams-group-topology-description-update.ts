/**
 * StreamsGroupTopologyDescriptionUpdate (93), version 0.
 * Does: gives the coordinator the nodes of a streams group's topology, for people to look at.
 */
import { api } from '../codec/api.ts';
import {
  array,
  type Decoded,
  int8,
  int16,
  int32,
  message,
  nullable,
  string,
  struct,
} from '../codec/schema.ts';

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

const request = message(
  'StreamsGroupTopologyDescriptionUpdateRequest',
  { apiKey: 93, type: 'request', versions: '0', flexible: '0+', listeners: ['broker'] },
  {
    groupId: string(),
    memberId: string(),
    topologyEpoch: int32(),
    topologyDescription: struct(description),
  },
);
export type StreamsGroupTopologyDescriptionUpdateRequest = Decoded<typeof request>;

const response = message(
  'StreamsGroupTopologyDescriptionUpdateResponse',
  { apiKey: 93, type: 'response', versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    errorCode: int16(),
    errorMessage: nullable(string(), { default: null }),
  },
);

export const streamsGroupTopologyDescriptionUpdate = api(request, response);
export type StreamsGroupTopologyDescriptionUpdateResponse = Decoded<typeof response>;
