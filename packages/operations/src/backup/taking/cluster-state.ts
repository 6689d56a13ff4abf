/** Reads what a cluster has besides topics and offsets. */
import {
  type AclEntry,
  type ClientQuota,
  type ConfigSourceName,
  isBrokerError,
} from '@odradek/client/any-world';
import { OperationError } from '../../context/errors.ts';
import type { Job } from '../job.ts';
import type { ClusterState, SettingsCopy, UserCopy } from '../manifest.ts';

const ownSources: Readonly<Record<string, ConfigSourceName>> = {
  broker: 'DYNAMIC_DEFAULT_BROKER_CONFIG',
  group: 'DYNAMIC_GROUP_CONFIG',
  clientMetrics: 'DYNAMIC_CLIENT_METRICS_CONFIG',
};

export async function readClusterState(
  job: Job,
): Promise<ClusterState & { readonly omissions: readonly string[] }> {
  const { without } = job;
  const omissions = [...without].map((part) => `the ${part}`);
  return {
    settings: without.has('settings') ? [] : await readSettings(job, omissions),
    users: without.has('users') ? [] : await readUsers(job),
    acls: without.has('acls') ? [] : ((await readAcls(job)) ?? []),
    quotas: without.has('quotas') ? [] : await readQuotas(job),
    omissions,
  };
}

/** Undefined if the cluster has no authorizer. */
export async function readAcls({ admin, ask }: Job): Promise<readonly AclEntry[] | undefined> {
  try {
    return await admin.describeAcls({}, ask);
  } catch (error) {
    if (isBrokerError(error, 'SECURITY_DISABLED')) return undefined;
    throw error;
  }
}

async function readSettings(
  { admin, ask }: Job,
  omissions: string[],
): Promise<readonly SettingsCopy[]> {
  const others = await admin.listConfigResources(['group', 'clientMetrics'], ask);
  const described = await admin.describeConfigs([{ type: 'broker', name: '' }, ...others], ask);
  return described.flatMap(({ type, name, entries }) => {
    const configs: Record<string, string> = {};
    for (const entry of entries) {
      if (entry.source !== ownSources[type]) continue;
      if (entry.value === null) omissions.push(`the secret setting ${entry.name}`);
      else configs[entry.name] = entry.value;
    }
    return Object.keys(configs).length === 0 ? [] : [{ type, name, configs }];
  });
}

async function readQuotas({ admin, ask }: Job): Promise<readonly ClientQuota[]> {
  const kinds = [['user'], ['client-id'], ['user', 'client-id'], ['ip']] as const;
  const quotas = kinds.map((types) =>
    admin.describeClientQuotas(
      types.map((type) => ({ type })),
      ask,
    ),
  );
  return (await Promise.all(quotas)).flat();
}

async function readUsers({ admin, ask }: Job): Promise<readonly UserCopy[]> {
  const users = await admin.backup.readScramKeys(undefined, ask);
  if (users === undefined && (await admin.describeScramUsers(undefined, ask)).length > 0)
    throw new OperationError(
      'unsupported',
      "this broker does not give out its users' keys: it is Apache Kafka or an older Odradek",
      'Upgrade it, or add --without users.',
    );
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
  return (users ?? []).map(({ salt, storedKey, serverKey, ...user }) => ({
    ...user,
    salt: text(salt),
    storedKey: text(storedKey),
    serverKey: text(serverKey),
  }));
}
