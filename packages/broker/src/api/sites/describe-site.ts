/**
 * DescribeSite (1004, Odradek's own), version 0.
 * Does: returns the role of this site, and for how long its services may write. Only the details need a permission.
 */
import { linkSettingsOf, pointOfTopic, topicsOfLink } from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import * as wire from '@odradek/wire/sites';
import { clusterRefused } from '../access/refusals.ts';
import type { BrokerParts } from '../broker-parts.ts';
import { handler } from '../handler.ts';

export const describeSite = handler(wire.describeSite, {
  permissions: ['Describe Cluster'],
  check: (request, access, proceed) =>
    !request.withDetails || access.mayCluster('Describe')
      ? proceed(request)
      : { ...clusterRefused, details: null },
  handle: ({ withDetails }, _context, broker) => {
    const { site, leaseMs, pointAgeMs = -1 } = broker.site;
    return {
      errorCode: errorCode.NONE,
      errorMessage: null,
      role: site.role,
      term: site.term,
      leaseMs,
      pointAgeMs,
      details: withDetails ? detailsOf(broker) : null,
    };
  },
});

function detailsOf({ metadata, site: { site, contactProblem } }: BrokerParts): wire.SiteDetails {
  const { state, appliedOffset } = metadata;
  const { pairId, keptUsers, takeover } = site;
  const point = site.role === 'standby' ? site.point : undefined;
  const hasPoint = (point ?? takeover?.pointMs) !== undefined;
  return {
    pairId,
    otherServers: linkSettingsOf(state, wire.SITE_LINK)?.get('bootstrap.servers') ?? '',
    isAlone: site.role === 'active' && site.isAlone,
    contactProblem: contactProblem ?? null,
    metadataOffset: appliedOffset,
    finalOffset: point?.finalOffset ?? -1,
    takeover:
      takeover === undefined ? null : { ...takeover, pointMs: Math.floor(takeover.pointMs ?? -1) },
    keptUsers,
    aclCount: state.acls.size,
    topics: Array.from(
      hasPoint ? topicsOfLink(state, wire.SITE_LINK) : [],
      ([name, { topicId }]) => ({
        name,
        topicId,
        endOffsets: pointOfTopic(state, name).map(({ endOffset }) => endOffset),
      }),
    ),
  };
}
