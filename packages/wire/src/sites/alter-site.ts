/**
 * AlterSite (1005), version 0.
 * Does: changes the role of this site. Any action may be repeated.
 */
import { api } from '../codec/api.ts';
import { array, bool, int16, int32, message, nullable, string, uuid } from '../codec/schema.ts';

export const siteActions = [
  /** With `settings` for the link to the other site. In an existing pair, they only change those. */
  'pair-as-active',
  'pair-as-standby',
  'unpair',
  /** The site is active, and does not wait for the other one until that answers as a standby. */
  'go-on',
  /** The other site has answered as a standby. */
  'meet',
  'drain',
  'close',
  /** The other site is active in `term`. */
  'replace',
  /** The site becomes the standby, or forgets its recovery point if it is the standby. */
  'rejoin',
  'fail-over',
  'switch-over',
  /** Cuts some topics at the recovery point. To be repeated until `isComplete`. */
  'open-topics',
  'activate',
] as const;
export type SiteAction = (typeof siteActions)[number];

const request = message(
  'AlterSiteRequest',
  {
    apiKey: 1005,
    type: 'request',
    versions: '0',
    flexible: '0+',
    listeners: ['broker', 'controller'],
  },
  {
    action: string(),
    pairId: uuid(),
    /** The term that the site is to be in afterwards, so that a late request changes nothing. */
    term: int32(),
    settings: array({ name: string(), value: nullable(string()) }),
    /** Users whose passwords stay this site's own. */
    keptUsers: array(string()),
  },
);

const response = message(
  'AlterSiteResponse',
  { apiKey: 1005, type: 'response', versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    errorCode: int16(),
    errorMessage: nullable(string()),
    isComplete: bool(),
  },
);

export const alterSite = api(request, response);
