/**
 * DescribeSite (1004), version 0.
 * Does: returns the role of this site, and whether its services may write, as one broker knows it. Unknown
 *   numbers are −1.
 */
import { api } from '../codec/api.ts';
import {
  array,
  bool,
  type Decoded,
  int16,
  int32,
  int64,
  message,
  nullable,
  string,
  struct,
  uuid,
} from '../codec/schema.ts';

const request = message(
  'DescribeSiteRequest',
  { apiKey: 1004, type: 'request', versions: '0', flexible: '0+', listeners: ['broker'] },
  { withDetails: bool() },
);

const details = struct({
  pairId: uuid(),
  /** The brokers of the other site. */
  otherServers: string(),
  /** An active site that writes without the word of the other one. */
  isAlone: bool(),
  /** Why this broker's last question to the other site has failed. */
  contactProblem: nullable(string()),
  metadataOffset: int64(),
  /** The active site had stopped taking writes at the recovery point, at this offset of its metadata. */
  finalOffset: int64(),
  /** How this site last became active. */
  takeover: nullable(struct({ isPlanned: bool(), fromTerm: int32(), pointMs: int64() })),
  keptUsers: array(string()),
  aclCount: int32(),
  /** The end offsets of the recovery point: the present one, or that of the last takeover. */
  topics: array({ name: string(), topicId: uuid(), endOffsets: array(int64()) }),
});

const response = message(
  'DescribeSiteResponse',
  { apiKey: 1004, type: 'response', versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    errorCode: int16(),
    errorMessage: nullable(string()),
    role: string(),
    term: int32(),
    /** For how much longer services may write. */
    leaseMs: int32(),
    /** The standby has all that was acknowledged before this many milliseconds. */
    pointAgeMs: int64(),
    details: nullable(details),
  },
);

export const describeSite = api(request, response);
export type SiteDetails = Omit<NonNullable<Decoded<typeof response>['details']>, 'unknownTags'>;
