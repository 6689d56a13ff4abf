/** How many replicas topics should have. */
import type { Admin } from '@odradek/client/any-world';
import {
  DECLARED_FACTORS,
  type ReplicationTarget,
  replicationSettings,
  replicationTargets,
} from '@odradek/machines/balance';

/** The internal topics of a cluster and their replication factors, by the controller's rule. */
export async function describeInternalTopics(
  admin: Admin,
  how: { readonly signal: AbortSignal | undefined; readonly timeoutMs?: number },
): Promise<ReadonlyMap<string, ReplicationTarget>> {
  const { brokers } = await admin.describeCluster(how);
  const described = await admin.describeConfigs(
    brokers.map(({ id }) => ({ type: 'broker', name: String(id) })),
    { ...how, keys: [...replicationSettings, DECLARED_FACTORS] },
  );
  const settings = described.map(({ entries }) => {
    const set = new Map<string, string>();
    for (const { name, value, source } of entries) {
      if (value !== null && source !== 'DEFAULT_CONFIG') set.set(name, value);
    }
    return set;
  });
  const declared = settings.flatMap((each) => each.get(DECLARED_FACTORS)?.split(',') ?? []);
  return replicationTargets(settings, declared);
}

/** `min.insync.replicas` by topic. */
export async function minInSyncOf(
  admin: Admin,
  topics: readonly string[],
  how: { readonly signal?: AbortSignal | undefined; readonly timeoutMs?: number },
): Promise<ReadonlyMap<string, number>> {
  if (topics.length === 0) return new Map();
  const resources = Array.from(new Set(topics), (name) => ({ type: 'topic', name }) as const);
  const described = await admin.describeConfigs(resources, {
    ...how,
    keys: ['min.insync.replicas'],
  });
  return new Map(described.map(({ name, entries }) => [name, Number(entries[0]?.value ?? 1)]));
}
