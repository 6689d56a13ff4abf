/** ACLs in KafkaJS's admin client, which uses the protocol's numbers. */
import type {
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  AclEntry as ClientEntry,
  AclFilter as ClientFilter,
} from '../index.ts';
import type { AclEntry, AclFilter, AclsAdmin } from './admin-types.ts';
import { checkList, checkMember } from './checks.ts';
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ResourcePatternTypes,
} from './constants.ts';
import { KafkaJSNonRetriableError } from './errors.ts';
import type { Link } from './link.ts';

/** The index is the protocol's number; 0 is unknown. */
const resourceTypes: readonly AclResourceType[] = [
  'any',
  'topic',
  'group',
  'cluster',
  'transactional_id',
  'delegation_token',
];
const patternTypes: readonly AclPatternType[] = ['any', 'match', 'literal', 'prefixed'];
const permissions: readonly AclPermission[] = ['any', 'deny', 'allow'];
const operations: readonly AclOperation[] = [
  'any',
  'all',
  'read',
  'write',
  'create',
  'delete',
  'alter',
  'describe',
  'cluster_action',
  'describe_configs',
  'alter_configs',
  'idempotent_write',
];

export function aclsAdmin(link: Link): AclsAdmin {
  return {
    createAcls: async ({ acl }) => {
      checkList(acl, 'ACL array', { mayBeEmpty: false });
      for (const name of ['principal', 'host', 'resourceName'] as const) {
        for (const entry of acl) checkOptionalText(entry[name], name, { mayBeMissing: false });
      }
      for (const entry of acl) checkNumbers(entry, entry);
      await link.change((client) => client.admin().createAcls(acl.map(toClientEntry)));
      return true;
    },
    describeAcls: async (filter) => {
      checkFilter(filter);
      const entries = await link.ask((client) =>
        client.admin().describeAcls(toClientFilter(filter)),
      );
      const resources = Map.groupBy(entries.map(toEntry), keyOf);
      return {
        throttleTime: 0,
        errorCode: 0,
        resources: [...resources.values()].flatMap((each) => {
          const [first] = each;
          if (first === undefined) return [];
          const { resourceType, resourceName, resourcePatternType } = first;
          const acls = each.map(({ principal, host, operation, permissionType }) => ({
            principal,
            host,
            operation,
            permissionType,
          }));
          return { resourceType, resourceName, resourcePatternType, acls };
        }),
      };
    },
    deleteAcls: async ({ filters }) => {
      checkList(filters, 'ACL Filter array', { mayBeEmpty: false });
      for (const filter of filters) checkFilter(filter, filter);
      const deleted = await link.change((client) =>
        Promise.all(filters.map((filter) => client.admin().deleteAcls([toClientFilter(filter)]))),
      );
      return {
        throttleTime: 0,
        filterResponses: deleted.map((entries) => ({
          errorCode: 0,
          matchingAcls: entries.map((entry) => ({ errorCode: 0, ...toEntry(entry) })),
        })),
      };
    },
  };
}

function toClientEntry(entry: AclEntry): ClientEntry {
  return {
    resourceType: wordAt(resourceTypes, entry.resourceType),
    resourceName: entry.resourceName,
    patternType: wordAt(patternTypes, entry.resourcePatternType),
    principal: entry.principal,
    host: entry.host,
    operation: wordAt(operations, entry.operation),
    permission: wordAt(permissions, entry.permissionType),
  };
}

function toClientFilter(filter: AclFilter): ClientFilter {
  const { resourceName, principal, host } = filter;
  return {
    resourceType: wordAt(resourceTypes, filter.resourceType),
    patternType: wordAt(patternTypes, filter.resourcePatternType),
    operation: wordAt(operations, filter.operation),
    permission: wordAt(permissions, filter.permissionType),
    ...(resourceName === undefined ? {} : { resourceName }),
    ...(principal === undefined ? {} : { principal }),
    ...(host === undefined ? {} : { host }),
  };
}

function toEntry(entry: ClientEntry): AclEntry {
  return {
    resourceType: numberAt(AclResourceTypes, resourceTypes.indexOf(entry.resourceType)),
    resourceName: entry.resourceName,
    resourcePatternType: numberAt(ResourcePatternTypes, patternTypes.indexOf(entry.patternType)),
    principal: entry.principal,
    host: entry.host,
    operation: numberAt(AclOperationTypes, operations.indexOf(entry.operation)),
    permissionType: numberAt(AclPermissionTypes, permissions.indexOf(entry.permission)),
  };
}

function keyOf({ resourceType, resourceName, resourcePatternType }: AclEntry): string {
  return `${resourceType}/${resourcePatternType}/${resourceName}`;
}

function wordAt<Word>(words: readonly Word[], number: number): Word {
  const word = words[number - 1];
  if (word !== undefined) return word;
  throw new KafkaJSNonRetriableError('UNKNOWN cannot be used in a filter');
}

/** 0, for unknown, if KafkaJS has no number for it. */
function numberAt<Number extends number>(
  members: Readonly<Record<string, Number>>,
  place: number,
): Number {
  const found = Object.values(members).find((each) => each === place + 1);
  const unknown = members['UNKNOWN'];
  if (found !== undefined) return found;
  if (unknown !== undefined) return unknown;
  throw new RangeError(`no member for ${place}`);
}

function checkFilter(filter: AclFilter, about?: object): void {
  for (const name of ['principal', 'host', 'resourceName'] as const) {
    checkOptionalText(filter[name], name, { mayBeMissing: true });
  }
  checkNumbers(filter, about);
}

function checkNumbers(entry: AclFilter, about?: object): void {
  checkMember(entry.operation, AclOperationTypes, 'operation type', about);
  checkMember(entry.resourcePatternType, ResourcePatternTypes, 'resource pattern type', about);
  checkMember(entry.permissionType, AclPermissionTypes, 'permission type', about);
  checkMember(entry.resourceType, AclResourceTypes, 'resource type', about);
}

function checkOptionalText(
  value: unknown,
  what: string,
  { mayBeMissing }: { readonly mayBeMissing: boolean },
): void {
  if (typeof value === 'string' || (mayBeMissing && value === undefined)) return;
  throw new KafkaJSNonRetriableError(`Invalid ${what} ${String(value)}: not a text`);
}
