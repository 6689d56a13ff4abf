/** Options and conversions that the ACL commands share. Not a command. */
import { type AclEntry, type AclOperation, type AclPatternType, aclWords } from '@odradek/client';
import type { ParsedOptions } from '../command-line/arguments.ts';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';
import { show } from '../process/output.ts';

/** With the names of Kafka's tool. */
export const resourceOptions = {
  topic: { type: 'string', multiple: true, value: 'TOPIC', description: 'topic name; * for all' },
  group: { type: 'string', multiple: true, value: 'GROUP', description: 'group id; * for all' },
  cluster: { type: 'boolean', description: 'the cluster' },
  'transactional-id': {
    type: 'string',
    multiple: true,
    value: 'ID',
    description: 'transactional id; * for all',
  },
  'delegation-token': {
    type: 'string',
    multiple: true,
    value: 'ID',
    description: 'delegation token id; * for all',
  },
  'user-principal': {
    type: 'string',
    multiple: true,
    value: 'USER',
    description: 'user whose tokens are managed, such as User:ann',
  },
  'resource-pattern-type': {
    type: 'string',
    value: 'TYPE',
    description: 'literal or prefixed; to list and remove also any or match',
  },
} as const;

export const principalOptions = {
  'allow-principal': {
    type: 'string',
    multiple: true,
    value: 'USER',
    description: 'user to allow, such as User:ann; User:* for everybody',
  },
  'deny-principal': { type: 'string', multiple: true, value: 'USER', description: 'user to deny' },
  'allow-host': {
    type: 'string',
    multiple: true,
    value: 'ADDRESS',
    description: 'allow only from this address or CIDR subnet (default: all)',
  },
  'deny-host': {
    type: 'string',
    multiple: true,
    value: 'ADDRESS',
    description: 'deny only from this address or CIDR subnet',
  },
  operation: {
    type: 'string',
    multiple: true,
    value: 'NAME',
    description: 'Read, Write, … (default: All)',
  },
  producer: { type: 'boolean', description: 'everything that a producer to the topics needs' },
  consumer: {
    type: 'boolean',
    description: 'everything that a consumer of the topics in the group needs',
  },
  idempotent: { type: 'boolean', description: 'everything that an idempotent producer needs' },
} as const;

type Options = ParsedOptions<typeof resourceOptions & typeof principalOptions>;
type Resource = Pick<AclEntry, 'resourceType' | 'resourceName'>;

const CLUSTER_NAME = 'kafka-cluster';

export function resourcesOf(options: ParsedOptions<typeof resourceOptions>): Resource[] {
  const named = (resourceType: AclEntry['resourceType'], names: readonly string[] = []) =>
    names.map((resourceName) => ({ resourceType, resourceName }));
  return [
    ...named('topic', options.topic),
    ...named('group', options.group),
    ...(options.cluster === true ? named('cluster', [CLUSTER_NAME]) : []),
    ...named('transactional_id', options['transactional-id']),
    ...named('delegation_token', options['delegation-token']),
    ...named('user', options['user-principal']),
  ];
}

export function patternOf(text: string | undefined, otherwise: AclPatternType): AclPatternType {
  if (text === undefined) return otherwise;
  const found = aclWords.patternTypes.find((word) => word === text.toLowerCase());
  if (found !== undefined) return found;
  throw new UsageMistake(`--resource-pattern-type ${text}: ${aclWords.patternTypes.join(', ')}`);
}

/** Accepts both `IdempotentWrite` and `idempotent_write`. */
function operationOf(text: string): AclOperation {
  const plain = text.replaceAll('_', '').toLowerCase();
  const found = aclWords.operations.find((word) => word.replaceAll('_', '') === plain);
  if (found !== undefined && found !== 'any') return found;
  throw new UsageMistake(`--operation ${text}: no such operation`);
}

/** One entry for each combination of resource, operation, user and host. */
export function entriesOf(options: Options): AclEntry[] {
  const patternType = patternOf(options['resource-pattern-type'], 'literal');
  const wanted = wantedOf(options);
  if (wanted.length === 0)
    throw new UsageMistake('no resource given. Name one, such as --topic t.');
  const entries = [
    ...who(options['allow-principal'], options['allow-host'], 'allow'),
    ...who(options['deny-principal'], options['deny-host'], 'deny'),
  ];
  if (entries.length === 0)
    throw new UsageMistake('no user given. Add --allow-principal User:NAME.');
  return wanted.flatMap(({ operation, ...resource }) => {
    const pattern = resource.resourceType === 'cluster' ? 'literal' : patternType;
    return entries.map((entry) => ({ ...resource, patternType: pattern, operation, ...entry }));
  });
}

function who(
  principals: readonly string[] = [],
  hosts: readonly string[] = ['*'],
  permission: 'allow' | 'deny',
): Pick<AclEntry, 'principal' | 'host' | 'permission'>[] {
  return principals.flatMap((principal) => hosts.map((host) => ({ principal, host, permission })));
}

/** --producer, --consumer and --idempotent grant the same as in Kafka's tool. */
function wantedOf(options: Options): (Resource & Pick<AclEntry, 'operation'>)[] {
  const resources = resourcesOf(options);
  const { producer = false, consumer = false, idempotent = false } = options;
  const each = (type: AclEntry['resourceType'], ...operations: AclOperation[]) =>
    resources
      .filter(({ resourceType }) => resourceType === type)
      .flatMap((resource) => operations.map((operation) => ({ ...resource, operation })));
  if (!producer && !consumer) {
    const operations = (options.operation ?? ['all']).map(operationOf);
    return resources.flatMap((resource) =>
      operations.map((operation) => ({ ...resource, operation })),
    );
  }
  if (options.topic === undefined || (consumer && options.group === undefined)) {
    throw new UsageMistake('--producer needs --topic, and --consumer also needs --group');
  }
  const cluster = { resourceType: 'cluster', resourceName: CLUSTER_NAME } as const;
  return [
    ...(producer
      ? [
          ...each('topic', 'write', 'describe', 'create'),
          ...each('transactional_id', 'write', 'describe'),
          ...(idempotent ? [{ ...cluster, operation: 'idempotent_write' as const }] : []),
        ]
      : []),
    ...(consumer ? [...each('topic', 'read', 'describe'), ...each('group', 'read')] : []),
  ];
}

export function showEntries(
  context: Context,
  json: boolean | undefined,
  entries: readonly AclEntry[],
): void {
  show(context, json, entries, {
    titles: ['RESOURCE', 'NAME', 'PATTERN', 'PRINCIPAL', 'HOST', 'OPERATION', 'PERMISSION'],
    rows: entries.map((entry) => [
      entry.resourceType,
      entry.resourceName,
      entry.patternType,
      entry.principal,
      entry.host,
      entry.operation,
      entry.permission,
    ]),
  });
}
