/** What a link does not carry over, and no further sync would. It is listed, and holds up no promotion. */
import type { LinkStatus } from '@odradek/client/any-world';
import type { LeftOut } from '@odradek/wire/links';

const headings = {
  'acl-of-other-kind':
    'ACLs that are not copied, since they are not for topics, groups or transactional ids, or are unknown here',
  'acl-without-topic': 'permissions that are not copied, since they cover no linked topic',
  'acl-of-promoted': 'permissions that are not copied, since they also cover a promoted topic',
  'acl-of-unknown-principal':
    'ACLs that are copied but have no effect, since nobody logs in here as their principal',
  'acl-held-back':
    'permissions that are held back, since a denial that restricts them has no effect here. Deny its users here, and then name it in acls.exclude',
  'acl-denial-excluded': 'denials that acls.exclude leaves out, so that more may be allowed here',
  'acls-not-offered': 'ACLs are not copied, since the source has no request for them',
  'subject-without-topic': 'subjects that cannot be copied, and whose topics are not copied either',
  'topic-after-promotion':
    'topics that are not copied, since all topics of the link were promoted. A link of another name can copy them',
} as const;

export type LeftOutReason = keyof typeof headings;

/** Each status of the link carries them. */
const NAMES_MAX = 200;

export function leftOutAs(reason: LeftOutReason, names: readonly string[]): LeftOut[] {
  if (names.length === 0) return [];
  return [{ reason, count: names.length, names: names.toSorted().slice(0, NAMES_MAX) }];
}

/** A paragraph for each reason, with up to `namesMax` names. */
export function leftOutOf({ sync }: LinkStatus, namesMax = NAMES_MAX): string[] {
  const known = new Map<string, string>(Object.entries(headings));
  return (sync?.leftOut ?? []).map(({ reason, count, names }) => {
    const shown = names.slice(0, namesMax);
    const more = count > shown.length ? [`and ${count - shown.length} more`] : [];
    const heading = known.get(reason) ?? reason;
    return [count > 0 ? `${heading}:` : heading, ...shown, ...more].join('\n  ');
  });
}
