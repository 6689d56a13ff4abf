/** Plans ACLs, and keeps the caller's permission to change them. */

import type { AclEntry } from '@odradek/client/any-world';
import { aclText } from '../links/acl-text.ts';
import { callerOf } from './caller.ts';
import type { Planning } from './plan.ts';
import type { AclResource } from './resources.ts';

const EVERYBODY = 'User:*';
const OPEN_SETTING = 'allow.everyone.if.no.acl.found';

export async function planAcls(acls: readonly AclResource[], planning: Planning): Promise<void> {
  const { admin, plan, pruning } = planning;
  const caller = callerOf(planning.connection);
  if (acls.length === 0 && !pruning.has('acls')) return;
  const how = { signal: planning.signal };
  const existing = await admin.describeAcls({}, how);
  const present = new Set(existing.map(aclText));
  const missing = acls.filter(({ entry }) => !present.has(aclText(entry)));
  await refuseLockout(missing, existing, planning);
  // The caller's permission comes first, and no allowance is in force before its exceptions.
  const rank = ({ entry }: AclResource): number =>
    letsAlter(entry, caller) ? 0 : entry.permission === 'deny' ? 1 : 2;
  for (const { entry } of missing.toSorted((a, b) => rank(a) - rank(b)))
    plan.changes.push({
      title: `create ACL ${aclText(entry)}`,
      run: () => admin.createAcls([entry], how),
    });

  const declared = new Set(acls.map(({ entry }) => aclText(entry)));
  const isOwn = ({ permission, principal }: AclEntry): boolean =>
    caller !== undefined && permission === 'allow' && principal === `User:${caller}`;
  const undeclared = pruning.undeclared('acls', plan, {
    // As a filter, an entry with a code that only newer brokers know would delete others too.
    all: existing.filter(
      ({ operation, resourceType }) => ![operation, resourceType].includes('any'),
    ),
    nameOf: ({ principal }) => principal,
    isDeclared: (entry) => declared.has(aclText(entry)),
    isKept: (entry) => isOwn(entry) || letsAlter(entry, caller),
  });
  // Deletions run in reverse, so the allowances go first.
  for (const entry of undeclared.toSorted((a, b) => b.permission.localeCompare(a.permission))) {
    if (isOwn(entry)) plan.notes.push(`keep ACL ${aclText(entry)}, whose user runs this command`);
    else if (letsAlter(entry, caller))
      plan.notes.push(`keep ACL ${aclText(entry)}, which this command may depend on`);
    else {
      const run = () => admin.deleteAcls([entry], how);
      plan.deletions.push({ title: `delete ACL ${aclText(entry)}`, run });
    }
  }
}

async function refuseLockout(
  missing: readonly AclResource[],
  existing: readonly AclEntry[],
  planning: Planning,
): Promise<void> {
  const { plan } = planning;
  const caller = callerOf(planning.connection);
  const added = missing.filter(({ entry }) => isOnCluster(entry));
  for (const acl of added) {
    const { permission, principal, operation } = acl.entry;
    const isOwn =
      principal === EVERYBODY || (caller !== undefined && principal === `User:${caller}`);
    if (permission === 'deny' && isOwn && ['all', 'alter', 'describe'].includes(operation))
      plan.refuse(
        acl,
        `"${aclText(acl.entry)}" would lock this command out. If you mean it, use acls add.`,
      );
  }
  const [first] = added;
  if (first === undefined || existing.some(isOnCluster)) return;
  if (added.some(({ entry }) => letsAlter(entry, caller)) || !(await mayRelyOnNoAcl(planning)))
    return;
  plan.refuse(
    first,
    `the first ACL on the cluster ends ${OPEN_SETTING} for it, which may lock this command out. Also allow User:${caller ?? 'NAME'} All on the cluster.`,
  );
}

/** Apache Kafka shows whether these settings are set, but hides their values. */
async function mayRelyOnNoAcl({ admin, connection, signal }: Planning): Promise<boolean> {
  const caller = callerOf(connection);
  const { brokers } = await admin.describeCluster({ signal });
  const [described] = await admin.describeConfigs(
    brokers.slice(0, 1).map(({ id }) => ({ type: 'broker', name: String(id) })),
    { signal, keys: [OPEN_SETTING, 'super.users'] },
  );
  const valueOf = (name: string) => described?.entries.find((each) => each.name === name)?.value;
  const superUsers = valueOf('super.users')?.split(';') ?? [];
  if (superUsers.some((each) => each.trim() === `User:${caller}`)) return false;
  return valueOf(OPEN_SETTING) !== undefined && valueOf(OPEN_SETTING) !== 'false';
}

function isOnCluster({ resourceType }: AclEntry): boolean {
  return resourceType === 'cluster';
}

/** Whether the entry lets the caller change ACLs. An unknown caller may be anybody. */
function letsAlter(entry: AclEntry, caller: string | undefined): boolean {
  return (
    isOnCluster(entry) &&
    entry.permission === 'allow' &&
    (entry.operation === 'all' || entry.operation === 'alter') &&
    (caller === undefined || entry.principal === EVERYBODY || entry.principal === `User:${caller}`)
  );
}
