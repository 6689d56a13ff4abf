/** The topics that lists of tables show. Those of services are left out, and can still be queried. */
import type { Admin } from '@odradek/client';
import { describeDeclaredRoles, TopicRoles } from '@odradek/operations/topics';
import { readableTopics } from './topics.ts';

/** A topic for which `isWanted` holds is listed whatever its role. */
export async function listedTopics(
  admin: Admin,
  isWanted: (topic: string) => boolean,
  signal?: AbortSignal,
): Promise<string[]> {
  const [topics, roles] = await Promise.all([
    readableTopics(admin, signal),
    rolesOf(admin, signal),
  ]);
  return topics.filter((topic) => roles.roleOf(topic) === 'data' || isWanted(topic));
}

/** A request that the user may not make would be a denial in the cluster's audit log. */
export async function rolesOf(admin: Admin, signal: AbortSignal | undefined): Promise<TopicRoles> {
  const { operations } = await admin.describeCluster({ includeOperations: true, signal });
  return operations?.includes('describe_configs')
    ? describeDeclaredRoles(admin, { signal })
    : new TopicRoles({ topics: [], settings: {} });
}
