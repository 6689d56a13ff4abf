/**
 * What a broker does with requests while its site is not the active one. It closes the connections of
 * applications, which then try the other addresses that they have. Nodes and Odradek's tools are let in, but
 * the tools cannot write. Callers are told by their client ids, so this routes them and protects nothing.
 */
import * as wire from '@odradek/wire/definitions';
import { SITE_CLIENT_ID, type SiteRole } from '@odradek/wire/sites';
import { NODE_CLIENT_ID, OPERATOR_CLIENT_ID } from '../net/descriptor-reserve.ts';
import type { Replica } from '../replicas/replica.ts';
import type { RequestContext } from '../requests/request-context.ts';
import type { BrokerParts } from './broker-parts.ts';

const TOOLS: ReadonlySet<string> = new Set([OPERATOR_CLIENT_ID, 'odradek-console', SITE_CLIENT_ID]);

const writes: ReadonlySet<number> = new Set(
  [
    wire.produce,
    wire.deleteRecords,
    wire.initProducerId,
    wire.endTxn,
    wire.txnOffsetCommit,
    wire.offsetCommit,
    wire.offsetDelete,
    wire.deleteGroups,
    wire.joinGroup,
    wire.consumerGroupHeartbeat,
    wire.shareGroupHeartbeat,
    wire.shareFetch,
    wire.shareAcknowledge,
    wire.alterShareGroupOffsets,
    wire.deleteShareGroupOffsets,
    wire.createTopics,
    wire.createPartitions,
    wire.deleteTopics,
    wire.createAcls,
    wire.deleteAcls,
    wire.alterClientQuotas,
    wire.createDelegationToken,
  ].map(({ key }) => key),
);

export function admissionOf(
  apiKey: number,
  clientId: string,
  role: SiteRole,
): 'served' | 'refused' | 'closed' {
  if (NODE_CLIENT_ID.test(clientId)) return 'served';
  if (!TOOLS.has(clientId)) return 'closed';
  // A standby has no coordinators, and a tool would look for one until its timeout.
  const isInVain = role === 'standby' && apiKey === wire.findCoordinator.key;
  return writes.has(apiKey) || isInVain ? 'refused' : 'served';
}

/**
 * In the last seconds before a switchover, consumers get no records. So they commit all that they have read, and
 * read nothing twice if they join their groups again at the other site. Services still need their own topics to stop.
 */
export function isHeldForSwitchover(
  { site, config }: BrokerParts,
  { topic }: Replica,
  { apiKey, clientId }: RequestContext,
): boolean {
  if (!site.isDraining || admissionOf(apiKey, clientId ?? '', 'draining') !== 'closed')
    return false;
  return (
    !topic.startsWith('_') &&
    !config.get('internal.topic.roles').some((entry) => entry.startsWith(`${topic}:`))
  );
}
