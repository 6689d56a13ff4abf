/**
 * TakeSitePoint (1007, Odradek's own), version 0.
 * Does: returns a recovery point and the definitions of this site, with its users' keys, for the standby.
 */
import { errorCode } from '@odradek/wire/errors';
import * as wire from '@odradek/wire/sites';
import { handler } from '../handler.ts';

export const takeSitePoint = handler(wire.takeSitePoint, {
  permissions: ['Alter Cluster'],
  isMetered: false,
  handle: async ({ pairId, term, checksum }, _context, { site: { site }, points }) => {
    const isWriting = site.role === 'active' || site.role === 'draining' || site.role === 'closed';
    if (site.pairId === pairId && site.term === term && isWriting)
      return { errorCode: errorCode.NONE, errorMessage: null, ...(await points.take(checksum)) };
    const errorMessage =
      site.pairId === pairId
        ? `The other site has the role ${site.role} in term ${site.term}.`
        : 'The other cluster is not paired with this one.';
    return { errorCode: errorCode.INVALID_REQUEST, errorMessage, definitions: null };
  },
});
