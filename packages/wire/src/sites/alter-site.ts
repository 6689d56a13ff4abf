/**
 * AlterSite (1005), version 0.
 * Does: changes the role of this site. Any action may be repeated.
 */
import { api } from '../codec/api.ts';
import { array, bool, int16, int32, message, nullable, string, uuid } from '../codec/schema.ts';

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
