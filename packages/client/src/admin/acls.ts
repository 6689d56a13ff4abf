/**
 * Access control entries (ACLs), with names instead of the protocol's numbers. The names are those
 * of Kafka's tools.
 *
 * Spec: KIP-140, KIP-290 (prefixed patterns), KIP-373 (users).
 */
import * as wire from '@odradek/wire/definitions';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import {
  BrokerError,
  type ClientError,
  checkCode,
  throwFailures,
  UsageError,
} from '../errors/errors.ts';

const resourceTypes = {
  any: 1,
  topic: 2,
  group: 3,
  cluster: 4,
  transactional_id: 5,
  delegation_token: 6,
  user: 7,
} as const;
const patternTypes = { any: 1, match: 2, literal: 3, prefixed: 4 } as const;
const permissions = { any: 1, deny: 2, allow: 3 } as const;
const operations = {
  any: 1,
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  cluster_action: 9,
  describe_configs: 10,
  alter_configs: 11,
  idempotent_write: 12,
  create_tokens: 13,
  describe_tokens: 14,
  two_phase_commit: 15,
} as const;

export type AclResourceType = keyof typeof resourceTypes;
export type AclPatternType = keyof typeof patternTypes;
export type AclPermission = keyof typeof permissions;
export type AclOperation = keyof typeof operations;

/** All known names, for parsing user input. */
export const aclWords: {
  readonly patternTypes: readonly AclPatternType[];
  readonly operations: readonly AclOperation[];
} = { patternTypes: wordsOf(patternTypes), operations: wordsOf(operations) };

export interface AclEntry {
  readonly resourceType: AclResourceType;
  readonly resourceName: string;
  readonly patternType: AclPatternType;
  /** Such as `User:ann`; `User:*` is everybody. */
  readonly principal: string;
  /** An address, or `*`. */
  readonly host: string;
  readonly operation: AclOperation;
  readonly permission: AclPermission;
}

/** A missing field matches everything. */
export type AclFilter = Partial<AclEntry>;

export async function describeAcls(
  cluster: Cluster,
  filter: AclFilter,
  options: AskOptions,
): Promise<readonly AclEntry[]> {
  const request = requestOf(filter);
  const answer = await cluster.retry('describing access', options, (attempt) =>
    cluster.any(wire.describeAcls, request, attempt),
  );
  checkCode(answer.errorCode, 'access control entries', answer.errorMessage);
  return answer.resources.flatMap(({ acls, ...resource }) =>
    acls.map((acl) => entryOf({ ...resource, ...acl })),
  );
}

/** An entry that exists already is not an error. */
export async function createAcls(
  cluster: Cluster,
  entries: readonly AclEntry[],
  options: AskOptions,
): Promise<void> {
  const creations = entries.map(aclCreation);
  const answer = await cluster.retry('adding access', options, (attempt) =>
    cluster.any(wire.createAcls, { creations }, attempt),
  );
  const failures = new Map<string, ClientError>();
  for (const [at, { errorCode, errorMessage }] of answer.results.entries()) {
    const subject = `entry ${at + 1} for ${entries[at]?.principal ?? ''}`;
    if (errorCode !== 0) failures.set(subject, new BrokerError(errorCode, subject, errorMessage));
  }
  throwFailures(failures, answer.results.length);
}

/** Returns the deleted entries. */
export async function deleteAcls(
  cluster: Cluster,
  filters: readonly AclFilter[],
  options: AskOptions,
): Promise<readonly AclEntry[]> {
  const request = { filters: filters.map(requestOf) };
  const answer = await cluster.retry('removing access', options, (attempt) =>
    cluster.any(wire.deleteAcls, request, attempt),
  );
  const failures = new Map<string, ClientError>();
  for (const [at, { errorCode, errorMessage }] of answer.filterResults.entries()) {
    const subject = `filter ${at + 1}`;
    if (errorCode !== 0) failures.set(subject, new BrokerError(errorCode, subject, errorMessage));
  }
  throwFailures(failures, answer.filterResults.length);
  return answer.filterResults.flatMap(({ matchingAcls }) => matchingAcls.map(entryOf));
}

function requestOf(filter: AclFilter) {
  return {
    resourceTypeFilter: numberOf(resourceTypes, filter.resourceType ?? 'any', 'resourceType'),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: numberOf(patternTypes, filter.patternType ?? 'any', 'patternType'),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: numberOf(operations, filter.operation ?? 'any', 'operation'),
    permissionType: numberOf(permissions, filter.permission ?? 'any', 'permission'),
  };
}

function entryOf(entry: {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}): AclEntry {
  return {
    resourceType: wordOf(resourceTypes, entry.resourceType),
    resourceName: entry.resourceName,
    patternType: wordOf(patternTypes, entry.patternType),
    principal: entry.principal,
    host: entry.host,
    operation: wordOf(operations, entry.operation),
    permission: wordOf(permissions, entry.permissionType),
  };
}

/** The operations that the caller is authorized for; the protocol has one bit for each. */
export function operationsIn(bits: number): { readonly operations?: readonly AclOperation[] } {
  // Only the highest bit is set if the broker did not compute the operations. An empty list would deny them all.
  if (bits < 0) return {};
  return {
    operations: wordsOf(operations).filter((word) => ((bits >>> operations[word]) & 1) === 1),
  };
}

function wordsOf<Words extends object>(words: Words): Extract<keyof Words, string>[] {
  const all: Extract<keyof Words, string>[] = [];
  for (const word in words) all.push(word);
  return all;
}

/** Returns `any` for a number that only newer brokers know. */
function wordOf<Words extends Readonly<Record<string, number>>>(
  words: Words & { readonly any: number },
  number: number,
): (keyof Words & string) | 'any' {
  for (const word in words) if (words[word] === number) return word;
  return 'any';
}

/** An unknown word would be sent as the field's default, which means another ACL or none. */
function numberOf(words: Readonly<Record<string, number>>, word: string, field: string): number {
  const number = Object.hasOwn(words, word) ? words[word] : undefined;
  if (number !== undefined) return number;
  const known = Object.keys(words).join(', ');
  throw new UsageError(`"${word}" is not a valid ${field} of an ACL; use one of: ${known}`);
}

/** The entry with the protocol's numbers. A caller without types may leave out `patternType`. */
export function aclCreation(entry: AclEntry) {
  return {
    resourceType: numberOf(resourceTypes, entry.resourceType, 'resourceType'),
    resourceName: entry.resourceName,
    resourcePatternType: numberOf(patternTypes, entry.patternType ?? 'literal', 'patternType'),
    principal: entry.principal,
    host: entry.host,
    operation: numberOf(operations, entry.operation, 'operation'),
    permissionType: numberOf(permissions, entry.permission, 'permission'),
  };
}
