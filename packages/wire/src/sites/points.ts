/**
 * The requests for recovery points. A point has an end offset for each partition, at which every transaction
 * is committed in all its partitions or in none.
 *
 * TakeSitePoint (1007), version 0: the standby asks a broker of the active site for a point, and for the
 *   definitions of topics, users, ACLs, quotas and groups.
 * MarkSitePoint (1008), version 0: that broker takes the others through the steps of a point.
 * FollowSite (1009), version 0: the standby stores definitions or a point.
 */
import { api } from '../codec/api.ts';
import {
  array,
  bool,
  bytes,
  type Decoded,
  int8,
  int16,
  int32,
  int64,
  message,
  nullable,
  string,
  struct,
  uuid,
} from '../codec/schema.ts';

const outcome = { throttleTimeMs: int32(), errorCode: int16(), errorMessage: nullable(string()) };
const bounds = {
  startOffset: int64(),
  stableOffset: int64(),
  endOffset: int64(),
  leaderEpoch: int32(),
};
const reading = {
  ...bounds,
  /** Compaction may have dropped records for later ones up to here. */
  compactedOffset: int64(),
};
const definitions = struct({
  topics: array({
    name: string(),
    topicId: uuid(),
    partitionCount: int32(),
    replicationFactor: int16(),
    /** Up to here, its logs are those that the other site had before the last takeover. Null if that is not known. */
    takeoverOffsets: nullable(array(int64())),
  }),
  /** As in the metadata log. */
  records: array(bytes()),
});
const versions = { versions: '0', flexible: '0+' } as const;

const takeResponse = message(
  'TakeSitePointResponse',
  { apiKey: 1007, type: 'response', ...versions },
  {
    ...outcome,
    metadataOffset: int64(),
    checksum: int64(),
    /** Null if they have the checksum of the request. */
    definitions: nullable(definitions),
    /** Why there is no point. */
    problem: nullable(string()),
    /** The site takes no more writes. */
    isFinal: bool(),
    topics: array({ topicId: uuid(), partitions: array(reading) }),
  },
);

export const takeSitePoint = api(
  message(
    'TakeSitePointRequest',
    { apiKey: 1007, type: 'request', ...versions, listeners: ['broker'] },
    { pairId: uuid(), term: int32(), checksum: int64() },
  ),
  takeResponse,
);

const markResponse = message(
  'MarkSitePointResponse',
  { apiKey: 1008, type: 'response', ...versions },
  {
    ...outcome,
    /** When its commits had ended. */
    metadataOffset: int64(),
    isFinal: bool(),
    /** After the last step. */
    partitions: array({ topicId: uuid(), partition: int32(), ...reading }),
  },
);

export const markSitePoint = api(
  message(
    'MarkSitePointRequest',
    { apiKey: 1008, type: 'request', ...versions, listeners: ['broker'] },
    { pointId: uuid(), step: int8() },
  ),
  markResponse,
);

const followRequest = message(
  'FollowSiteRequest',
  { apiKey: 1009, type: 'request', ...versions, listeners: ['broker', 'controller'] },
  {
    pairId: uuid(),
    term: int32(),
    /** Of the active site. */
    metadataOffset: int64(),
    definitions: nullable(definitions),
    /** Those with which the nodes of this site log in. */
    keptUsers: array(string()),
    point: nullable(
      struct({
        /** False for a point that is still being copied. It only tells how far logs may be cleaned up. */
        isCopied: bool(),
        isFinal: bool(),
        ageMs: int64(),
        topics: array({ topicId: uuid(), partitions: array(bounds) }),
      }),
    ),
  },
);

export const followSite = api(
  followRequest,
  message(
    'FollowSiteResponse',
    { apiKey: 1009, type: 'response', ...versions },
    {
      ...outcome,
      /** False if the definitions must be sent again, if the copy has a gap within the point, or if a later point is stored. */
      isComplete: bool(),
    },
  ),
);

export type TakenPoint = Decoded<typeof takeResponse>;
export type MarkedPoint = Omit<Decoded<typeof markResponse>, 'unknownTags' | 'throttleTimeMs'>;
