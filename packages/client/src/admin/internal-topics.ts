/** Declares and replicates the topics in which a service keeps its own state. */
import type { Report } from '@odradek/world';
import { ClientError, isBrokerError } from '../errors/errors.ts';
import type { Admin } from './admin.ts';

/** What a service may declare a topic to be. */
export const serviceRoles = [
  'schemas',
  'connect-configs',
  'connect-offsets',
  'connect-status',
  'sql-catalog',
  'gateway-keys',
] as const;
export type ServiceRole = (typeof serviceRoles)[number];

/** The cluster's setting with a list of `topic:role`. */
export const DECLARED_ROLES = 'internal.topic.roles';
const DECLARED_FACTORS = 'internal.topic.replication.factors';
/** A service should also start while the cluster has no controller. */
const TIMEOUT_MS = 3000;
const allBrokers = { type: 'broker', name: '' } as const;

interface InternalTopic {
  readonly name: string;
  /** -1 is the cluster's default. */
  readonly replicationFactor: number;
  /** Lets the doctor, `apply --prune`, backups and the console tell the topic from a user's. */
  readonly role?: ServiceRole;
}

/**
 * Asks an Odradek cluster to bring the topic to its replication factor as brokers join, and calls
 * `create` with as many replicas as are possible now. `create` must accept an existing topic.
 * Warns if the topic has too few replicas, and the cluster will not add any.
 */
export async function prepareInternalTopic<Result>(
  admin: Admin,
  topic: InternalTopic,
  create: (replicationFactor: number) => Promise<Result>,
  { report, signal }: { readonly report: Report; readonly signal: AbortSignal },
): Promise<Result> {
  const { name, replicationFactor: factor, role } = topic;
  const [refusal, roleRefusal] = await Promise.all([
    declare(admin, DECLARED_FACTORS, { name, value: factor > 0 ? factor : undefined }, signal),
    role && declare(admin, DECLARED_ROLES, { name, value: role }, signal),
  ]);
  // No warning, since that is usual with Apache Kafka, and the usual names are still recognized.
  if (roleRefusal !== undefined)
    report.debug('cannot declare the role of a topic', { topic: name, reason: roleRefusal });
  const { brokers } = await admin.describeCluster({ signal });
  for (let possible = Math.min(factor, brokers.length); ; possible -= 1) {
    try {
      const result = await create(possible);
      if (refusal === undefined) return result;
      const replicas = (await replicaCount(admin, name, signal)) ?? possible;
      if (replicas < factor) {
        report.warn(
          'an internal topic is below its replication factor, and will not grow by itself',
          {
            topic: name,
            replicas,
            reason: refusal,
            todo: `odradek topics alter ${name} --replication-factor ${factor}`,
          },
        );
      }
      return result;
    } catch (error) {
      // Drained brokers are listed, but take no replicas.
      if (possible <= 1 || !isBrokerError(error, 'INVALID_REPLICATION_FACTOR')) throw error;
    }
  }
}

/** Returns the reason if that fails. Apache Kafka refuses to append to a setting that it does not know. */
async function declare(
  admin: Admin,
  setting: string,
  { name, value }: { readonly name: string; readonly value: string | number | undefined },
  signal: AbortSignal,
): Promise<string | undefined> {
  const how = { signal, timeoutMs: TIMEOUT_MS };
  const change = (operation: 'append' | 'subtract', entries: string) =>
    admin.alterConfigs(
      [{ ...allBrokers, changes: [{ name: setting, operation, value: entries }] }],
      how,
    );
  try {
    const [described] = await admin.describeConfigs([allBrokers], how);
    const list = described?.entries.find((each) => each.name === setting)?.value ?? '';
    const declared = list.split(',').filter((each) => each.startsWith(`${name}:`));
    const entry = `${name}:${value}`;
    if (value !== undefined && !declared.includes(entry)) await change('append', entry);
    const outdated = declared.filter((each) => each !== entry);
    if (outdated.length > 0) await change('subtract', outdated.join());
    return undefined;
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return error.message;
  }
}

/** `undefined` if the topic is so new that the broker does not know it. */
async function replicaCount(
  admin: Admin,
  name: string,
  signal: AbortSignal,
): Promise<number | undefined> {
  try {
    return (await admin.describeTopics([name], { signal }))[0]?.partitions[0]?.replicas.length;
  } catch (error) {
    if (isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return undefined;
    throw error;
  }
}
