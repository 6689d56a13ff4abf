/**
 * Copies the ACLs of linked topics, of groups and of transactional ids. It deletes only what it has copied,
 * or what the source has once copied from here, so the ACLs of this cluster's own users are safe.
 */
import {
  type AclEntry,
  type Admin,
  isBrokerError,
  type LinkedTopicStatus,
} from '@odradek/client/any-world';
import { isChosen } from './settings.ts';
import { linksAtSource, type SyncRun } from './sync-run.ts';

const CHANGES_MAX = 1000;

export async function syncAcls(
  run: SyncRun,
  followed: readonly LinkedTopicStatus[],
  promoted: readonly string[],
): Promise<void> {
  const { source, target, config, link, signal } = run;
  if (config['acls.include'].isEmpty) return;
  const theirs = await aclsOf(source, signal);
  if (theirs === undefined) return;
  const names = followed.map(({ name }) => name);
  const wanted = theirs.filter(
    (acl) =>
      isChosen(config, 'acls', textOf(acl)) &&
      (acl.resourceType === 'group' ||
        acl.resourceType === 'transactional_id' ||
        covers(acl, names)),
  );
  const own = await aclsOf(target, signal);
  if (own === undefined && wanted.length > 0)
    run.problems.push(
      'ACLs: the source has some, but this cluster has no authorizer, so anybody can read the copies. Configure one, or leave acls.include empty',
    );
  if (own === undefined) return;
  const [theirKeys, ownKeys] = [new Set(theirs.map(keyOf)), new Set(own.map(keyOf))];
  // Denials first, so that nothing is allowed in between that the source does not allow.
  const added = wanted
    .filter((acl) => !ownKeys.has(keyOf(acl)))
    .sort((a, b) => Number(b.permission === 'deny') - Number(a.permission === 'deny'));
  const copied = new Set([...run.copiedAcls(), ...(await copiedFromHere(run, followed))]);
  const removed = own.filter(
    (acl) => copied.has(keyOf(acl)) && !theirKeys.has(keyOf(acl)) && !covers(acl, promoted),
  );
  const note = (acls: readonly AclEntry[], value: string | null) =>
    target.links.alter(
      link,
      'note-acls',
      Object.fromEntries(acls.map((acl) => [keyOf(acl), value])),
      { signal },
    );
  for (let at = 0; at < added.length; at += CHANGES_MAX) {
    await note(added.slice(at, at + CHANGES_MAX), '');
    await target.createAcls(added.slice(at, at + CHANGES_MAX), { signal });
  }
  for (let at = 0; at < removed.length; at += CHANGES_MAX) {
    await target.deleteAcls(removed.slice(at, at + CHANGES_MAX), { signal });
    await note(removed.slice(at, at + CHANGES_MAX), null);
  }
}

/** After a failback. What the source has revoked since would otherwise return with the next move. */
async function copiedFromHere(
  run: SyncRun,
  followed: readonly LinkedTopicStatus[],
): Promise<string[]> {
  const ids = new Set(followed.map(({ topicId }) => topicId));
  return (await linksAtSource(run, true))
    .filter(({ topics }) => topics.some(({ sourceTopicId }) => ids.has(sourceTopicId)))
    .flatMap(({ copiedAcls }) => copiedAcls);
}

/** Undefined if the cluster has no authorizer. */
function aclsOf(admin: Admin, signal: AbortSignal): Promise<readonly AclEntry[] | undefined> {
  return admin.describeAcls({}, { signal }).catch((error: unknown) => {
    if (isBrokerError(error, 'SECURITY_DISABLED')) return undefined;
    throw error;
  });
}

function covers(
  { resourceType, resourceName, patternType }: AclEntry,
  topics: readonly string[],
): boolean {
  if (resourceType !== 'topic') return false;
  return topics.some((topic) =>
    patternType === 'prefixed'
      ? topic.startsWith(resourceName)
      : resourceName === '*' || resourceName === topic,
  );
}

/** As in KIP-1279. */
function textOf({
  resourceType,
  resourceName,
  operation,
  permission,
  principal,
}: AclEntry): string {
  return [resourceType, resourceName, operation, permission, principal].join(';');
}

function keyOf({
  resourceType,
  patternType,
  resourceName,
  principal,
  host,
  operation,
  permission,
}: AclEntry): string {
  return JSON.stringify([
    resourceType,
    patternType,
    resourceName,
    principal,
    host,
    operation,
    permission,
  ]);
}
