/**
 * Tells from the cluster's ACLs whether the owner of a view may still do what the view does. Workers have their own
 * identity, since no password is stored. Where the ACLs leave a doubt, the answer is no.
 */
import { type AclEntry, isBrokerError } from '@odradek/client';
import type { ViewVersion } from '../../catalog/stored-view.ts';
import type { OwnParts } from './parts.ts';

type Right = readonly [operation: 'read' | 'write', topic: string];

const operationNames = { read: 'Read', write: 'Write' };

/** Such as `Read on the topic orders`. */
export async function missingRight(
  { options, catalog }: OwnParts,
  topic: string,
  { principal, inputs }: Pick<ViewVersion, 'principal' | 'inputs'>,
): Promise<string | undefined> {
  const { superUsers = [], allowsWithoutAcl = false } = options.views ?? {};
  if (principal === undefined || superUsers.includes(principal)) return undefined;
  const rights = [
    ...inputs.map((input): Right => ['read', input.topic]),
    ['write', topic] as const,
  ];
  try {
    for (const [operation, resourceName] of rights) {
      const filter = { resourceType: 'topic', patternType: 'match', resourceName } as const;
      const acls = await catalog.admin.describeAcls(filter);
      const isAllowed = acls.length === 0 ? allowsWithoutAcl : allow(acls, principal, operation);
      if (!isAllowed) return `${operationNames[operation]} on the topic ${resourceName}`;
    }
  } catch (error) {
    if (!isBrokerError(error, 'SECURITY_DISABLED')) throw error;
  }
  return undefined;
}

/** A view has no address, so it is denied by the ACL of any host, and allowed only by one for all. */
function allow(acls: readonly AclEntry[], principal: string, operation: Right[0]): boolean {
  const own = acls.filter(
    (acl) =>
      [principal, 'User:*'].includes(acl.principal) && [operation, 'all'].includes(acl.operation),
  );
  return own.every((acl) => acl.permission === 'allow') && own.some(({ host }) => host === '*');
}
