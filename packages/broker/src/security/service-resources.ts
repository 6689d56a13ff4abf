/**
 * The topics and groups in which Connect, the schema registry, SQL and the gateway keep their state. A user who
 * writes or joins them controls the service, so an ACL for `*` is not enough: it takes one that names
 * them, or the permission on the cluster that the service's own routes demand.
 */
import type { BrokerValues } from '../config/broker-values.ts';
import type { Permission } from './authorization.ts';

type Operation = Permission['operation'];

/** The operation on the cluster with which `*` covers the resource. `undefined` for an ordinary one. */
export type ServiceGuard = (permission: Permission) => Operation | undefined;

/** Of the groups, internal topics and transactional ids of SQL views. */
const VIEW_PREFIX = '_sql-view-';

export function serviceGuard(config: BrokerValues): ServiceGuard {
  const connectTopics = new Set(config.get('connect.guarded.topics'));
  const connectGroups = new Set(config.get('connect.guarded.groups'));
  const schemaTopics = new Set([config.get('schema.registry.topic'), '_sql-catalog']);
  const registryGroup = config.get('schema.registry.group.id');
  return ({ operation, resourceType, resourceName: name }) => {
    const isDescription = operation === 'Describe' || operation === 'DescribeConfigs';
    // The topics have copies of a view's inputs, and a member of its group gets lookups with their logins.
    if (name.startsWith(VIEW_PREFIX)) return isDescription ? undefined : 'AlterConfigs';
    if (resourceType === 'Topic') {
      // They hold passwords. Hiding them also keeps them out of subscriptions by a pattern.
      if (connectTopics.has(name)) return 'Alter';
      // Its records decide which requests the gateways take for repeats, and do not write.
      if (name === '_gateway-keys') return isDescription ? undefined : 'AlterConfigs';
      const isChange = !isDescription && operation !== 'Read';
      return isChange && schemaTopics.has(name) ? 'AlterConfigs' : undefined;
    }
    if (resourceType !== 'Group' || isDescription) return undefined;
    // A member may become the leader, to which the others forward requests with their logins.
    if (connectGroups.has(name)) return 'Alter';
    return name === registryGroup ? 'AlterConfigs' : undefined;
  };
}
