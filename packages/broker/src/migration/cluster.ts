/** Judges what a Kafka cluster stores by the rules that a node would apply to it. */
import { bytesInWords, margins, spareBytes } from '@odradek/machines/balance';
import { metadataVersionOf, supportedFeatures } from '@odradek/machines/cluster';
import type { Report } from '@odradek/world';
import { some } from '@odradek/world/text';
import type { BrokerValues } from '../config/broker-values.ts';
import type { AclEntry } from '../security/acl-index.ts';
import { Authorizer, authorizerRules, type Permission } from '../security/authorization.ts';
import { type Difference, MIRROR } from './difference.ts';

const METADATA_VERSION = 'metadata.version';
/** 3.9-IV0, the oldest from which `interop/apache/mixed-cluster` migrates. */
const OLDEST_TESTED_LEVEL = 21;

/** `levels` are the finalized ones. */
export function featureDifferences(levels: ReadonlyMap<string, number>): Difference[] {
  if (!levels.get(METADATA_VERSION)) {
    const what = 'The cluster has no metadata.version: it uses ZooKeeper, or is no Apache Kafka.';
    return [{ effect: 'stops', what, remedy: `Move it to KRaft first, or ${MIRROR}.` }];
  }
  return [...levels].flatMap(([name, level]): Difference[] => {
    const supported = supportedFeatures.find((feature) => feature.name === name);
    const { minSupportedVersion: lowest = 0, maxSupportedVersion: highest = 0 } = supported ?? {};
    if (level >= lowest && level <= highest)
      return name === METADATA_VERSION ? untested(level) : [];
    const release = name === METADATA_VERSION ? ` (${metadataVersionOf(highest)?.name})` : '';
    const what = `The cluster has ${name}=${level}, and Odradek knows ${lowest} to ${highest}${release}.`;
    const remedy =
      level < lowest
        ? 'Raise it with kafka-features.sh upgrade.'
        : `Lower it with kafka-features.sh downgrade if Kafka allows that, or ${MIRROR}.`;
    return [{ effect: 'stops', what, remedy }];
  });
}

function untested(level: number): Difference[] {
  if (level >= OLDEST_TESTED_LEVEL) return [];
  const what = `The cluster has metadata.version ${metadataVersionOf(level)?.name}, and migrations are tested from Kafka 3.9 on.`;
  const remedy = 'Upgrade it to 3.9 or later, and raise its level with kafka-features.sh upgrade.';
  return [{ effect: 'differs', what, remedy }];
}

/** Users whom Kafka lets write the topic of a service or join its group, and Odradek would not. */
export function lockedOut(
  values: BrokerValues,
  acls: readonly AclEntry[],
  existing: { readonly topics: readonly string[]; readonly groups: readonly string[] },
): Difference[] {
  const quiet = (): void => undefined;
  const report: Report = { error: quiet, warn: quiet, info: quiet, debug: quiet };
  const { services, ...ofKafka } = authorizerRules(values, report);
  const [before, after] = [
    new Authorizer(ofKafka, acls),
    new Authorizer({ ...ofKafka, services }, acls),
  ];
  const needed: Permission[] = [
    ...existing.topics.map((name) => permission('Write', 'Topic', name)),
    ...existing.groups.map((name) => permission('Read', 'Group', name)),
  ].filter((each) => services.guard(each) !== undefined);
  const askers = [...acls, { principal: 'User:*', host: '*' }].map(({ principal, host }) => ({
    principal,
    // Of a subnet, its first address.
    clientAddress: host.replace(/\/\d+$/, ''),
  }));
  return needed.flatMap((each): Difference[] => {
    const refused = askers.filter(
      (asker) => before.allowsOnce(asker, each) && !after.allowsOnce(asker, each),
    );
    if (refused.length === 0) return [];
    const users = some([...new Set(refused.map(({ principal }) => principal))]);
    const [type, name] = [each.resourceType.toLowerCase(), each.resourceName];
    return [
      {
        effect: 'differs',
        what: `${users} would lose ${each.operation} on the ${type} ${name}, which belongs to a service and needs an ACL with its name.`,
        remedy: `Unless the service's own user has one, add it first: odradek acls add --allow-principal USER --operation All --${type} ${name}`,
      },
    ];
  });
}

function permission(
  operation: Permission['operation'],
  resourceType: Permission['resourceType'],
  resourceName: string,
): Permission {
  return { operation, resourceType, resourceName };
}

export function diskDifferences(
  directories: readonly {
    readonly broker: number;
    readonly path: string;
    readonly totalBytes: number;
    readonly usableBytes: number;
    readonly replicas: readonly { readonly size: number }[];
  }[],
): Difference[] {
  return directories.flatMap((directory): Difference[] => {
    const { broker, path, usableBytes, replicas } = directory;
    const storedBytes = replicas.reduce((sum, { size }) => sum + size, 0);
    const lacking = -spareBytes({ ...directory, storedBytes }, margins.toBegin);
    if (lacking <= 0) return [];
    const what = `Broker ${broker} has only ${bytesInWords(usableBytes)} free in ${path}, so Odradek would move no replica there.`;
    return [{ effect: 'differs', what, remedy: `Free or add ${bytesInWords(lacking)}.` }];
  });
}
