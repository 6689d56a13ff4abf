/**
 * DeleteGroups (42), versions 0–3 (KIP-229).
 * Does: deletes empty groups with their committed offsets.
 * Since: 2 flexible · 3 an error message for each group.
 */

import { type Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { ofGroup } from '../../audit/details/groups.ts';
import { codeOf } from '../../audit/outcome.ts';
import { Later } from '../../hosting/later.ts';
import { groupCode, split, whenAnswered } from '../access/refusals.ts';
import { handler } from '../handler.ts';

export const deleteGroups = handler(wire.deleteGroups, {
  permissions: ['Delete Group'],
  check: (request, access, proceed) => {
    const groups = split(request.groupsNames, (groupId) => access.may('Delete', 'Group', groupId));
    if (groups.refused.length === 0) return proceed(request);
    const refused = [...new Set(groups.refused)].map((groupId) => ({ groupId, ...groupCode }));
    return whenAnswered(proceed({ ...request, groupsNames: groups.allowed }), (answer) => ({
      ...answer,
      results: [...(answer.results ?? []), ...refused],
    }));
  },
  audit: {
    administers: true,
    operation: 'Delete',
    outcomes: (_request, { results }) =>
      (results ?? []).map(({ groupId = '', ...result }) => ofGroup(groupId, codeOf(result))),
  },
  handle: (request, _context, broker) => {
    const groupIds = [...new Set(request.groupsNames)];
    const results = groupIds.map((groupId) => ({ groupId, errorCode: 0 }));
    let awaited = results.length;
    if (awaited === 0) return { results };
    const later = new Later<Encodable<typeof wire.deleteGroups.response>>();
    for (const result of results) {
      broker.groups.deleteGroup(result.groupId, (error) => {
        result.errorCode = error;
        awaited--;
        if (awaited === 0) later.settle({ results });
      });
    }
    return later;
  },
});
