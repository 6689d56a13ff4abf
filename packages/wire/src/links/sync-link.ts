/**
 * SyncLink (1002), version 0.
 * Does: syncs a link's topics, groups, ACLs and schemas now, and responds when that is done.
 */
import { api } from '../codec/api.ts';
import { int16, int32, message, nullable, string } from '../codec/schema.ts';

const request = message(
  'SyncLinkRequest',
  { apiKey: 1002, type: 'request', versions: '0', flexible: '0+', listeners: ['broker'] },
  {
    link: string(),
    /** A sync that began less long ago is enough, so that a repeated request finds the work of the first. */
    maxAgeMs: int32(),
  },
);

const response = message(
  'SyncLinkResponse',
  { apiKey: 1002, type: 'response', versions: '0', flexible: '0+' },
  { throttleTimeMs: int32(), errorCode: int16(), errorMessage: nullable(string()) },
);

export const syncLink = api(request, response);
