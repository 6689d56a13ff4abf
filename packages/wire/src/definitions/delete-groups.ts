/**
 * DeleteGroups (42), versions 0–3.
 * Does: deletes groups that have no members.
 * Since: 2 flexible · 3 errorMessage
 */
import { api } from '../codec/api.ts';
import { array, type Decoded, int16, int32, message, nullable, string } from '../codec/schema.ts';

const request = message(
  'DeleteGroupsRequest',
  { apiKey: 42, type: 'request', versions: '0-3', flexible: '2+', listeners: ['broker'] },
  {
    groupsNames: array(string()),
  },
);
export type DeleteGroupsRequest = Decoded<typeof request>;

const response = message(
  'DeleteGroupsResponse',
  { apiKey: 42, type: 'response', versions: '0-3', flexible: '2+' },
  {
    throttleTimeMs: int32(),
    results: array({
      groupId: string({ mapKey: true }),
      errorCode: int16(),
      errorMessage: nullable(string(), { versions: '3+', default: null, ignorable: true }),
    }),
  },
);

export const deleteGroups = api(request, response);
export type DeleteGroupsResponse = Decoded<typeof response>;
