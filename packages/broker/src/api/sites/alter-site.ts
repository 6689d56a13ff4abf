/**
 * AlterSite (1005, Odradek's own), version 0.
 * Does: changes the role of this site.
 */
import { errorCode } from '@odradek/wire/errors';
import * as wire from '@odradek/wire/sites';
import { codeOf } from '../../audit/outcome.ts';
import { handler } from '../handler.ts';

export const alterSite = handler(wire.alterSite, {
  permissions: ['Alter Cluster'],
  forwarded: 'whole',
  audit: {
    administers: true,
    operation: 'Alter',
    outcomes: ({ action, term, pairId }, answer) => [
      {
        resourceType: 'Site',
        resourceName: pairId,
        errorCode: codeOf(answer),
        detail: { action, term },
      },
    ],
  },
  handle: ({ action: text, pairId, term, settings, keptUsers }, _context, { metadata, world }) => {
    const action = wire.siteActions.find((each) => each === text);
    if (action === undefined)
      return { errorCode: errorCode.INVALID_REQUEST, errorMessage: 'A site has no such action.' };
    const nowMs = world.clock.nowMs();
    return metadata.submit({ type: 'alterSite', action, pairId, term, settings, keptUsers, nowMs });
  },
});
