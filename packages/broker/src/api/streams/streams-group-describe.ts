/**
 * StreamsGroupDescribe (89), versions 0–1 (KIP-1071).
 * Does: describes streams groups with their topology and members, and the current and target tasks of
 *   each.
 * Since: 1 the assignor (KIP-1357), and the nodes of the topology, which are never stored (KIP-1331).
 */

import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { describeAllowed, describeEach } from '../access/groups.ts';
import { servesStreamsGroups } from '../groups/protocols.ts';
import { handler } from '../handler.ts';
import { topicsOf } from './topology-topics.ts';

const NOT_STORED = 1;

export const streamsGroupDescribe = handler(wire.streamsGroupDescribe, {
  permissions: ['Describe Group', 'Describe Topic'],
  check: (request, access, proceed) => {
    if (!servesStreamsGroups(access.broker)) return proceed(request);
    return describeAllowed(
      request,
      access,
      proceed,
      (group) => topicsOf(group.topology?.subtopologies ?? []),
      'The described group uses topics that the client is not authorized to describe.',
    );
  },
  handle: (request, _context, broker) => {
    const { groups } = describeEach(
      request,
      servesStreamsGroups(broker) ? broker.groups.streams : undefined,
    );
    if (!request.includeTopologyDescription) return { groups };
    return {
      groups: groups.map((group) =>
        group.errorCode === errorCode.NONE
          ? { ...group, topologyDescriptionStatus: NOT_STORED }
          : group,
      ),
    };
  },
});
