/**
 * Access control entries: added, found by filters, and removed. Every entry says that a principal
 * may, or may not, do something to what a pattern names.
 *
 * What they allow is not decided here: the broker's `security/authorization.ts` does.
 * Spec: KIP-11, KIP-290 (prefixed patterns), KIP-801 (in the metadata log), KIP-1276 (subnets).
 */
import { errorCode } from '@odradek/wire/errors';
import type { Decision, Immutable } from '../machine.ts';
import type {
  AclBinding,
  AclFilter,
  ClusterReplyOf,
  CreateAcls,
  DeleteAcls,
  Outcome,
} from './commands.ts';
import type { ClusterEntry, ClusterEntryOf } from './entries.ts';
import { canonicalHost } from './ip-address.ts';
import { since } from './metadata-versions.ts';
import { refusal, success } from './outcomes.ts';
import { type ClusterRules, metadataVersion } from './rules.ts';
import type { ClusterState } from './state.ts';
import { subnetRefusal } from './subnets.ts';

type State = Immutable<ClusterState>;
type Entry = ClusterEntryOf<'accessControlEntryRecord'>;

/** Kafka's numbers. `ANY` and `MATCH` are for filters only; what is beyond the last is unknown. */
export const aclResourceType = {
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const;
export const aclPatternType = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const;
export const aclPermission = { ANY: 1, DENY: 2, ALLOW: 3 } as const;
export const aclOperation = {
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const;

/** The name of the only resource of its type. */
export const CLUSTER_RESOURCE = 'kafka-cluster';
/** Every resource, or every host. */
export const ACL_WILDCARD = '*';

/** The most entries that one command creates or deletes. */
const CHANGES_MAX = 10_000;

/** An entry that exists already is no error, and creates nothing. */
export function createAcls(
  state: State,
  rules: ClusterRules,
  { bindings }: CreateAcls,
): Decision<ClusterEntry, ClusterReplyOf<'createAcls'>> {
  const entries: Entry[] = [];
  const made = new Set<string>();
  const outcomes: Outcome[] = [];
  for (const binding of bindings) {
    const key = aclKey(binding);
    const exists = state.aclIds.has(key) || made.has(key);
    const refused = exists ? undefined : creationRefusal(state, binding);
    outcomes.push(refused ?? success);
    if (refused !== undefined || exists) continue;
    made.add(key);
    entries.push({ type: 'accessControlEntryRecord', id: newId(state, rules), ...binding });
  }
  if (entries.length <= CHANGES_MAX) return { entries, reply: { outcomes } };
  const tooMany = refusal(
    errorCode.POLICY_VIOLATION,
    'Unable to perform excessively large batch operation.',
  );
  return { entries: [], reply: { outcomes: bindings.map(() => tooMany) } };
}

/** An entry that matches several filters is answered for each of them, and removed once. */
export function deleteAcls(
  state: State,
  { filters }: DeleteAcls,
): Decision<ClusterEntry, ClusterReplyOf<'deleteAcls'>> {
  const removed = new Set<string>();
  const results: ClusterReplyOf<'deleteAcls'>['results'][number][] = [];
  for (const filter of filters) {
    const refused = aclFilterRefusal(filter);
    if (refused !== undefined) {
      results.push({ ...refusal(errorCode.INVALID_REQUEST, refused), matching: [] });
      continue;
    }
    const matching: AclBinding[] = [];
    for (const acl of findAcls(state, filter)) {
      matching.push(acl);
      removed.add(acl.id);
    }
    results.push({ ...success, matching });
  }
  if (removed.size > CHANGES_MAX) {
    const message = `Cannot remove more than ${CHANGES_MAX} acls in a single delete operation.`;
    const tooMany = { ...refusal(errorCode.INVALID_REQUEST, message), matching: [] };
    return { entries: [], reply: { results: filters.map(() => tooMany) } };
  }
  const entries = [...removed].map(
    (id) => ({ type: 'removeAccessControlEntryRecord', id }) as const,
  );
  return { entries, reply: { results } };
}

export function* findAcls(state: State, filter: AclFilter): Iterable<Immutable<Entry>> {
  for (const acl of state.acls.values()) if (fits(filter, acl)) yield acl;
}

function creationRefusal(state: State, binding: AclBinding): Outcome | undefined {
  const invalid = (reason: string): Outcome => refusal(errorCode.INVALID_REQUEST, reason);
  const { host } = binding;
  const ofEntry = aclRefusal(binding);
  if (ofEntry !== undefined) return invalid(ofEntry);
  if (host === '') return invalid('Host pattern cannot be null or empty');
  if (!host.includes('/')) return undefined;
  // An older node would take the subnet for an address that no client has, and ignore a denial.
  if (metadataVersion(state) < since.cidrAcls) {
    const message = 'CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.';
    return refusal(errorCode.UNSUPPORTED_VERSION, message);
  }
  const ofSubnet = subnetRefusal(host);
  return ofSubnet === undefined
    ? undefined
    : invalid(`Invalid CIDR notation '${host}': ${ofSubnet}`);
}

/** Why the entry is invalid. */
function aclRefusal(binding: AclBinding): string | undefined {
  const { resourceType, resourceName, patternType, operation, permissionType, principal } = binding;
  if (isUnknownOrAny(resourceType, aclResourceType.USER)) {
    return `Invalid resourceType ${nameOf(aclResourceType, resourceType)}`;
  }
  if (resourceType === aclResourceType.CLUSTER && resourceName !== CLUSTER_RESOURCE) {
    return `The only valid name for the CLUSTER resource is ${CLUSTER_RESOURCE}`;
  }
  if (resourceName === '') return 'Invalid empty resource name';
  if (patternType !== aclPatternType.LITERAL && patternType !== aclPatternType.PREFIXED) {
    return `Invalid patternType ${nameOf(aclPatternType, patternType)}`;
  }
  if (isUnknownOrAny(operation, aclOperation.TWO_PHASE_COMMIT)) {
    return `Invalid operation ${nameOf(aclOperation, operation)}`;
  }
  if (permissionType !== aclPermission.DENY && permissionType !== aclPermission.ALLOW) {
    return `Invalid permissionType ${nameOf(aclPermission, permissionType)}`;
  }
  if (principal.includes(':')) return undefined;
  return (
    `Could not parse principal from \`${principal}\` ` +
    '(no colon is present separating the principal type from the principal name)'
  );
}

function aclFilterRefusal(filter: AclFilter): string | undefined {
  const { resourceType, patternType, operation, permissionType } = filter;
  if (
    isUnknown(resourceType, aclResourceType.USER) ||
    isUnknown(patternType, aclPatternType.PREFIXED)
  ) {
    return 'Unknown patternFilter.';
  }
  if (
    isUnknown(operation, aclOperation.TWO_PHASE_COMMIT) ||
    isUnknown(permissionType, aclPermission.ALLOW)
  ) {
    return 'Unknown entryFilter.';
  }
  return undefined;
}

function fits(filter: AclFilter, acl: Immutable<Entry>): boolean {
  return (
    fitsPattern(filter, acl) &&
    (filter.principal === null || filter.principal === acl.principal) &&
    (filter.host === null || isSameHost(filter.host, acl.host)) &&
    (filter.operation === aclOperation.ANY || filter.operation === acl.operation) &&
    (filter.permissionType === aclPermission.ANY || filter.permissionType === acl.permissionType)
  );
}

/** An address may be written in several ways: Java's is not the short one of IPv6. */
function isSameHost(one: string, other: string): boolean {
  return one === other || canonicalHost(one) === canonicalHost(other);
}

function fitsPattern(filter: AclFilter, acl: Immutable<Entry>): boolean {
  const { resourceType, patternType, resourceName: name } = filter;
  if (resourceType !== aclResourceType.ANY && resourceType !== acl.resourceType) return false;
  const isOpen = patternType === aclPatternType.ANY || patternType === aclPatternType.MATCH;
  if (!isOpen && patternType !== acl.patternType) return false;
  if (name === null) return true;
  if (patternType !== aclPatternType.MATCH) return name === acl.resourceName;
  if (acl.patternType === aclPatternType.PREFIXED) return name.startsWith(acl.resourceName);
  return name === acl.resourceName || acl.resourceName === ACL_WILDCARD;
}

export function applyAccessControl(state: ClusterState, entry: Entry): void {
  state.acls.set(entry.id, entry);
  state.aclIds.set(aclKey(entry), entry.id);
}

export function applyRemoveAccessControl(
  state: ClusterState,
  { id }: ClusterEntryOf<'removeAccessControlEntryRecord'>,
): void {
  const entry = state.acls.get(id);
  if (entry === undefined) return;
  state.acls.delete(id);
  // Apache Kafka may have stored the same one twice, with its host written in two ways.
  const key = aclKey(entry);
  if (state.aclIds.get(key) === id) state.aclIds.delete(key);
}

/** The names are last and told apart by their lengths, since they may contain anything. */
function aclKey(binding: AclBinding): string {
  const { resourceType, patternType, operation, permissionType } = binding;
  const { principal, resourceName } = binding;
  const host = canonicalHost(binding.host);
  const numbers = `${resourceType},${patternType},${operation},${permissionType}`;
  return `${numbers},${principal.length},${host.length}:${principal}${host}${resourceName}`;
}

function newId(state: State, rules: ClusterRules): string {
  let id = rules.uuid();
  while (state.acls.has(id)) id = rules.uuid();
  return id;
}

function isUnknown(value: number, last: number): boolean {
  return value < 1 || value > last;
}

function isUnknownOrAny(value: number, last: number): boolean {
  return value <= 1 || value > last;
}

function nameOf(names: Readonly<Record<string, number>>, value: number): string {
  return Object.entries(names).find(([, number]) => number === value)?.[0] ?? 'UNKNOWN';
}
