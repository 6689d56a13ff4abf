/**
 * Decides which ACLs a link adds and removes, so that none of its permissions allows here what the source
 * forbids. It removes only what was copied, in either direction, so this cluster's own ACLs are safe.
 */
import type { AclEntry } from '@odradek/client/any-world';
import { canonicalHost } from '@odradek/machines/cluster';
import type { LeftOutReason } from './left-out.ts';

export interface AclSituation {
  readonly theirs: readonly AclEntry[];
  readonly own: readonly AclEntry[];
  /** The keys of those that a link has copied, to this cluster or from it. */
  readonly copied: ReadonlySet<string>;
  /** The keys of those that a link of the source still follows from here. */
  readonly echoes: ReadonlySet<string>;
  /** The topics that are copied, or are about to be. */
  readonly followed: readonly string[];
  readonly promoted: readonly string[];
  /** Whether the link's settings take an entry. */
  readonly isChosen: (acl: AclEntry) => boolean;
  /** Whether the link's settings ask to do without a denial. */
  readonly isWaived: (denial: AclEntry) => boolean;
  /** Whether the source shows its users by numbers, under which nobody logs in. */
  readonly hasNumberedUsers: boolean;
}

export interface AclStep {
  readonly action: 'add' | 'remove';
  readonly acls: readonly AclEntry[];
}

export interface AclPlan {
  /** These come first, and give nobody a right. A sync may be cut off after any entry. */
  readonly narrowing: readonly AclStep[];
  readonly widening: readonly AclStep[];
  readonly leftOut: readonly { readonly acl: AclEntry; readonly reason: LeftOutReason }[];
}

/** `ignored` is left out without a word: the settings say so, or this cluster decides about it. */
type Verdict = 'carried' | 'ignored' | LeftOutReason;

const EVERYBODY = 'User:*';
const copiedTypes: ReadonlySet<string> = new Set(['topic', 'group', 'transactional_id']);
const implied: Partial<Record<AclEntry['operation'], AclEntry['operation']>> = {
  read: 'describe',
  write: 'describe',
  delete: 'describe',
  alter: 'describe',
  alter_configs: 'describe_configs',
};

export function planAcls(situation: AclSituation): AclPlan {
  const { theirs, own, copied } = situation;
  const judge = new Judge(situation);
  const judged = theirs.map((acl) => ({ acl, verdict: judge.verdictOn(acl) }));
  const verdicts = new Map(judged.map(({ acl, verdict }) => [aclKey(acl), verdict]));
  const added = judged.flatMap(({ acl, verdict }) =>
    verdict === 'carried' && !judge.isHere(acl) ? acl : [],
  );
  const removed = own.filter((acl) => {
    const verdict = verdicts.get(aclKey(acl));
    const isWithdrawn = verdict === undefined || verdict === 'acl-held-back';
    return isWithdrawn && copied.has(aclKey(acl)) && judge.mayRemove(acl);
  });
  const removedKeys = new Set(removed.map(aclKey));
  const leftOut = judged.flatMap(({ acl, verdict }): AclPlan['leftOut'] => {
    if (verdict === 'ignored') return [];
    if (verdict === 'carried')
      return judge.bindsNobody(acl) ? [{ acl, reason: 'acl-of-unknown-principal' }] : [];
    return judge.isHere(acl) && !removedKeys.has(aclKey(acl)) ? [] : [{ acl, reason: verdict }];
  });
  return {
    narrowing: [
      { action: 'remove', acls: removed.filter((acl) => !isDenial(acl)) },
      { action: 'add', acls: added.filter(isDenial) },
    ],
    widening: [
      { action: 'add', acls: added.filter((acl) => !isDenial(acl)) },
      { action: 'remove', acls: removed.filter(isDenial) },
    ],
    leftOut,
  };
}

class Judge {
  readonly #situation: AclSituation;
  readonly #ownKeys: ReadonlySet<string>;
  readonly #followed: TopicNames;
  readonly #promoted: TopicNames;
  /** The source's denials that will not work here. */
  readonly #lostDenials: readonly AclEntry[];

  constructor(situation: AclSituation) {
    this.#situation = situation;
    this.#ownKeys = new Set(situation.own.map(aclKey));
    this.#followed = new TopicNames(situation.followed);
    this.#promoted = new TopicNames(situation.promoted);
    this.#lostDenials = situation.theirs.filter(
      (acl) =>
        isDenial(acl) &&
        !situation.isWaived(acl) &&
        !this.#promoted.isNamedBy(acl) &&
        (this.bindsNobody(acl) || (this.verdictOn(acl) !== 'carried' && !this.isHere(acl))),
    );
  }

  isHere(acl: AclEntry): boolean {
    return this.#ownKeys.has(aclKey(acl));
  }

  bindsNobody({ principal }: AclEntry): boolean {
    if (!principal.startsWith('User:')) return true;
    return this.#situation.hasNumberedUsers && /^User:\d+$/.test(principal);
  }

  verdictOn(acl: AclEntry): Verdict {
    const { isChosen, isWaived } = this.#situation;
    // A denial that fences the source's topic after a move must not fence this one.
    if (this.#promoted.isNamedBy(acl)) return 'ignored';
    if (!isDenial(acl) && this.#lostDenials.some((denial) => this.#restricts(denial, acl)))
      return isChosen(acl) || this.isHere(acl) ? 'acl-held-back' : 'ignored';
    if (this.#isEcho(acl)) return 'ignored';
    if (!isCopiable(acl)) return isChosen(acl) ? 'acl-of-other-kind' : 'ignored';
    if (isDenial(acl)) return isWaived(acl) ? 'acl-denial-excluded' : 'carried';
    if (!isChosen(acl)) return 'ignored';
    if (acl.resourceType !== 'topic') return 'carried';
    if (!this.#followed.isCoveredBy(acl)) return 'acl-without-topic';
    // It may have been revoked here since the promotion.
    return this.#promoted.isCoveredBy(acl) && !this.isHere(acl) ? 'acl-of-promoted' : 'carried';
  }

  /** A promoted topic keeps its ACLs, except for a permission that would also open a copied topic. */
  mayRemove(acl: AclEntry): boolean {
    if (this.#isEcho(acl)) return false;
    return !this.#promoted.isCoveredBy(acl) || (!isDenial(acl) && this.#followed.isCoveredBy(acl));
  }

  /** With links in both directions, what was revoked here would otherwise come back from its copy. */
  #isEcho(acl: AclEntry): boolean {
    return this.#situation.echoes.has(aclKey(acl)) && !this.#followed.isNamedBy(acl);
  }

  /** In doubt it does. Any user may be behind a role or a number. */
  #restricts(denial: AclEntry, permission: AclEntry): boolean {
    const isSamePrincipal = denial.principal === permission.principal;
    const mayBeSameUser = this.bindsNobody(denial)
      ? !this.bindsNobody(permission)
      : isSamePrincipal || denial.principal === EVERYBODY || permission.principal === EVERYBODY;
    return (
      mayBeSameUser &&
      shareResource(denial, permission) &&
      shareHost(denial.host, permission.host) &&
      (permission.operation === 'all' ||
        ['all', permission.operation, implied[permission.operation]].includes(denial.operation))
    );
  }
}

export class TopicNames {
  readonly #names: ReadonlySet<string>;

  constructor(names: readonly string[]) {
    this.#names = new Set(names);
  }

  isNamedBy({ resourceType, patternType, resourceName }: AclEntry): boolean {
    return resourceType === 'topic' && patternType === 'literal' && this.#names.has(resourceName);
  }

  isCoveredBy(acl: AclEntry): boolean {
    const prefix = prefixOf(acl);
    if (prefix === undefined || acl.resourceType !== 'topic') return this.isNamedBy(acl);
    return this.#names.values().some((name) => name.startsWith(prefix));
  }
}

/** As the metadata stores it. */
export function aclKey(acl: AclEntry): string {
  const { resourceType, patternType, resourceName, principal, host, operation, permission } = acl;
  return JSON.stringify([
    ...[resourceType, patternType, resourceName],
    ...[principal, host, operation, permission],
  ]);
}

/** The client shows what only a newer source knows as `any`. */
export function isCopiable(acl: AclEntry): boolean {
  const { resourceType, patternType, operation, permission, principal } = acl;
  const isKnown = ![patternType, operation, permission].includes('any');
  return copiedTypes.has(resourceType) && isKnown && principal.includes(':');
}

function isDenial({ permission }: AclEntry): boolean {
  return permission !== 'allow';
}

/** Undefined if it is for one name. */
function prefixOf({ patternType, resourceName }: AclEntry): string | undefined {
  if (patternType === 'prefixed') return resourceName;
  return patternType === 'literal' && resourceName !== '*' ? undefined : '';
}

function shareResource(one: AclEntry, other: AclEntry): boolean {
  const includes = (wide: AclEntry, narrow: AclEntry): boolean => {
    const prefix = prefixOf(wide);
    if (prefix === undefined) return wide.resourceName === narrow.resourceName;
    return narrow.resourceName.startsWith(prefix);
  };
  if (one.resourceType !== other.resourceType || !copiedTypes.has(one.resourceType)) return false;
  return includes(one, other) || includes(other, one);
}

/** A subnet is taken to have any address. */
function shareHost(one: string, other: string): boolean {
  return /[*/]/.test(one + other) || canonicalHost(one) === canonicalHost(other);
}
