/**
 * AlterLink (1000), version 0.
 * Does: creates, changes or deletes a cluster link, or changes the state of its topics.
 */
import { api } from '../codec/api.ts';
import {
  array,
  bool,
  int16,
  int32,
  int64,
  message,
  nullable,
  string,
  uuid,
} from '../codec/schema.ts';

export const linkActions = [
  /** With `entries`, the settings of the link. */
  'create',
  'alter',
  'delete',
  /** With `entries`: which ACLs the link has copied, and may therefore delete. */
  'note-acls',
  /** With `topics`. Like `start`, but leaves out topics that this link has or once had. */
  'add',
  'start',
  /** Adds partitions, up to the last that is named. Nobody else may. */
  'grow',
  'pause',
  'resume',
  'stop',
  /** Discards each named partition from its `fromOffset` on, and forgets missed offsets. */
  'recover',
  /** The source has deleted these offsets before they were copied. */
  'note-missed',
] as const;
export type LinkAction = (typeof linkActions)[number];

const request = message(
  'AlterLinkRequest',
  {
    apiKey: 1000,
    type: 'request',
    versions: '0',
    flexible: '0+',
    listeners: ['broker', 'controller'],
  },
  {
    link: string(),
    action: string(),
    validateOnly: bool(),
    entries: array({ name: string(), value: nullable(string()) }),
    topics: array({
      name: string(),
      topicId: uuid(),
      sourceTopicId: uuid(),
      partitions: array({ partition: int32(), fromOffset: int64(), toOffset: int64() }),
    }),
  },
);

const response = message(
  'AlterLinkResponse',
  { apiKey: 1000, type: 'response', versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    errorCode: int16(),
    errorMessage: nullable(string()),
    /** The names of the entries or topics that were not as requested before. */
    changed: array(string()),
  },
);

export const alterLink = api(request, response);
