/** Reads the ACLs of both clusters, and carries out the plan of `acl-plan.ts`. */
import {
  type AclEntry,
  type Admin,
  isBrokerError,
  UnsupportedError,
} from '@odradek/client/any-world';
import type { LeftOut } from '@odradek/wire/links';
import {
  type AclPlan,
  type AclSituation,
  type AclStep,
  aclKey,
  isCopiable,
  planAcls,
  TopicNames,
} from './acl-plan.ts';
import { aclText } from './acl-text.ts';
import { leftOutAs } from './left-out.ts';
import { isChosen, type LinkConfig } from './settings.ts';
import { linksAtSource, type SyncRun } from './sync-run.ts';

export interface AclScope extends Pick<AclSituation, 'followed' | 'promoted'> {
  /** Of all topics of this cluster. They tell which links of the source copy from here. */
  readonly topicIds: ReadonlySet<string>;
}

type Copies = Pick<AclSituation, 'copied' | 'echoes'>;

const CHANGES_MAX = 1000;
const CONFLUENT_CLOUD_ID = /^lkc-/;

export async function syncAcls(run: SyncRun, scope: AclScope): Promise<LeftOut[]> {
  if (run.config['acls.include'].isEmpty) return [];
  const plan = await planOf(run, scope, await copiesOf(run, scope));
  if (plan === 'not-offered') return [{ reason: 'acls-not-offered', count: 0, names: [] }];
  if (plan === undefined) return [];
  await carryOut(run, [...plan.narrowing, ...plan.widening]);
  return [...Map.groupBy(plan.leftOut, ({ reason }) => reason)].flatMap(([reason, those]) =>
    leftOutAs(
      reason,
      those.map(({ acl }) => aclText(acl)),
    ),
  );
}

/** Before new topics are linked: a permission that was copied earlier would open them from their first record on. */
export async function narrowAcls(run: SyncRun, scope: AclScope): Promise<void> {
  if (run.config['acls.include'].isEmpty) return;
  const copies = await copiesOf(run, scope);
  const plan = copies.copied.size > 0 ? await planOf(run, scope, copies) : undefined;
  if (typeof plan === 'object') await carryOut(run, plan.narrowing);
}

/** Undefined if a cluster has no authorizer. */
async function planOf(
  run: SyncRun,
  scope: AclScope,
  copies: Copies,
): Promise<AclPlan | 'not-offered' | undefined> {
  const { source, target, config, signal } = run;
  const theirs = await aclsOf(source, signal);
  if (typeof theirs !== 'object') return theirs;
  const choice = aclChoiceOf(config);
  const own = await aclsOf(target, signal);
  if (typeof own === 'object') {
    const { clusterId } = await source.describeCluster({ signal });
    const hasNumberedUsers = CONFLUENT_CLOUD_ID.test(clusterId ?? '');
    return planAcls({ ...scope, ...copies, ...choice, theirs, own, hasNumberedUsers });
  }
  const followed = new TopicNames(scope.followed);
  const guardsCopies = (acl: AclEntry): boolean =>
    isCopiable(acl) && (acl.resourceType !== 'topic' || followed.isCoveredBy(acl));
  if (theirs.some((acl) => guardsCopies(acl) && choice.isChosen(acl)))
    run.problems.push(
      'ACLs: the source has some, but this cluster has no authorizer, so anybody can read the copies. Configure one, or leave acls.include empty',
    );
  return undefined;
}

/** A pattern for all ACLs of a user or a topic is no wish to lift denials. One that tells them from permissions is. */
export function aclChoiceOf(config: LinkConfig): Pick<AclSituation, 'isChosen' | 'isWaived'> {
  return {
    isChosen: (acl) => isChosen(config, 'acls', textOf(acl)),
    isWaived: (denial) =>
      config['acls.exclude'].tellsApart(textOf(denial), textOf({ ...denial, permission: 'allow' })),
  };
}

async function carryOut(
  { target, link, signal }: SyncRun,
  steps: readonly AclStep[],
): Promise<void> {
  const note = (acls: readonly AclEntry[], value: string | null) =>
    target.links.alter(
      link,
      'note-acls',
      Object.fromEntries(acls.map((acl) => [aclKey(acl), value])),
      { signal },
    );
  for (const { action, acls } of steps) {
    for (let at = 0; at < acls.length; at += CHANGES_MAX) {
      const some = acls.slice(at, at + CHANGES_MAX);
      if (action === 'add') {
        await note(some, '');
        await target.createAcls(some, { signal });
      } else {
        await target.deleteAcls(some, { signal });
        await note(some, null);
      }
    }
  }
}

/**
 * With those that the source has copied from here: after a failback, what it has revoked since would otherwise return
 * with the next move. To be read before the source's ACLs, since its link forgets an entry after it has deleted it.
 */
async function copiesOf(run: SyncRun, { topicIds }: AclScope): Promise<Copies> {
  const fromHere = (await linksAtSource(run, true)).filter(({ topics }) =>
    topics.some(({ sourceTopicId }) => topicIds.has(sourceTopicId)),
  );
  const running = fromHere.filter(({ topics }) => topics.some(({ state }) => state !== 'stopped'));
  const own = new Set(run.copiedAcls());
  return {
    copied: new Set([...own, ...fromHere.flatMap(({ copiedAcls }) => copiedAcls)]),
    // After a failback in part, both links may have noted an entry. Each would leave it to the other.
    echoes: new Set(running.flatMap(({ copiedAcls }) => copiedAcls).filter((key) => !own.has(key))),
  };
}

/** Undefined if the cluster has no authorizer. */
function aclsOf(
  admin: Admin,
  signal: AbortSignal,
): Promise<readonly AclEntry[] | 'not-offered' | undefined> {
  return admin.describeAcls({}, { signal }).catch((error: unknown) => {
    if (isBrokerError(error, 'SECURITY_DISABLED')) return undefined;
    if (error instanceof UnsupportedError || isBrokerError(error, 'UNSUPPORTED_VERSION'))
      return 'not-offered' as const;
    throw error;
  });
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
