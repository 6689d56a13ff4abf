/**
 * CheckSite (1006, Odradek's own), version 0.
 * Does: tells a broker of the other site whether this one has taken over, and otherwise gives it a lease.
 */
import { siteOf } from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import * as wire from '@odradek/wire/sites';
import { handler } from '../handler.ts';

export const checkSite = handler(wire.checkSite, {
  permissions: ['Alter Cluster'],
  forwarded: 'whole',
  isMetered: false,
  handle: async (
    { pairId, term: theirs, wantsLease },
    _context,
    { metadata, site: standing, world },
  ) => {
    const unchanged = { settings: [], keptUsers: [], nowMs: world.clock.nowMs() };
    const reply = await metadata.submit({
      type: 'alterSite',
      action: 'replace',
      pairId,
      term: theirs,
      ...unchanged,
    });
    if (reply.errorCode !== errorCode.NONE) return reply;
    // A takeover counts from its decision, since its command then asks for the age of the last lease.
    const { role, term } = siteOf(metadata.decidedState);
    const hasLease = wantsLease && term === theirs && (role === 'standby' || role === 'replaced');
    if (hasLease) standing.granted();
    const pointAgeMs = (role === 'standby' ? standing.pointAgeMs : undefined) ?? -1;
    return { ...reply, role, term, hasLease, pointAgeMs, leaseAgeMs: standing.leaseAgeMs };
  },
});
