/**
 * CheckSite (1006), version 0.
 * Does: returns the role of this site as its active controller knows it. The brokers of the other site
 *   send it every second, and take the response as a promise that their services may write for `LEASE_MS`.
 */
import { api } from '../codec/api.ts';
import {
  bool,
  type Decoded,
  int16,
  int32,
  int64,
  message,
  nullable,
  string,
  uuid,
} from '../codec/schema.ts';

const request = message(
  'CheckSiteRequest',
  {
    apiKey: 1006,
    type: 'request',
    versions: '0',
    flexible: '0+',
    listeners: ['broker', 'controller'],
  },
  {
    pairId: uuid(),
    /** The sender's. A site in an earlier term learns from it that it was replaced. */
    term: int32(),
    wantsLease: bool(),
  },
);

const response = message(
  'CheckSiteResponse',
  { apiKey: 1006, type: 'response', versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    errorCode: int16(),
    errorMessage: nullable(string()),
    role: string(),
    term: int32(),
    hasLease: bool(),
    /** −1 without a recovery point. */
    pointAgeMs: int64(),
    /** No lease was given for at least this long. */
    leaseAgeMs: int64(),
  },
);

export const checkSite = api(request, response);
export type CheckSiteResponse = Decoded<typeof response>;
