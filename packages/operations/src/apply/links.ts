/** Plans cluster links. A link has exactly the settings that are declared. Promoting stays a person's decision. */
import { isBrokerError, type LinkStatus } from '@odradek/client/any-world';
import { isSecretSetting, some } from '@odradek/world/text';
import { describeLinks } from '../links/chosen-topics.ts';
import { troublesOf } from '../links/health.ts';
import { alterLink, createLink, deleteLink } from '../links/manage.ts';
import { unusedLinkSettings } from '../links/settings.ts';
import { changeLines, type Planning } from './plan.ts';
import type { LinkResource, Resources, TopicResource } from './resources.ts';

/** None for a caller who may not see them, and declares none. */
export async function findLinks(
  { links = [], topics = [] }: Resources,
  planning: Planning,
): Promise<readonly LinkStatus[]> {
  const isNeeded = links.length > 0 || planning.pruning.has('links');
  if (!isNeeded && topics.length === 0 && !planning.pruning.has('topics')) return [];
  return describeLinks(planning).catch((error: unknown) => {
    if (!isNeeded && isBrokerError(error, 'CLUSTER_AUTHORIZATION_FAILED')) return [];
    throw error;
  });
}

/** A topic that is copied follows its source: the link would undo a change, and create it again after a deletion. */
export function withoutLinked(
  topics: readonly TopicResource[],
  existing: readonly LinkStatus[],
  { plan, pruning }: Planning,
): readonly TopicResource[] {
  const copied = new Set(
    existing
      .flatMap((link) => link.topics)
      .flatMap(({ name, state }) => (state === 'stopped' ? [] : name)),
  );
  pruning.spare('topics', [...copied]);
  const left = topics.flatMap(({ name }) => (copied.has(name) ? name : []));
  if (left.length > 0)
    plan.notes.push(`keep ${some(left)} as the source of a link has it, until it is promoted`);
  return topics.filter(({ name }) => !copied.has(name));
}

export async function planLinks(
  links: readonly LinkResource[],
  existing: readonly LinkStatus[],
  planning: Planning,
): Promise<void> {
  const { admin, plan, pruning, signal } = planning;
  for (const link of links) {
    const before = existing.find(({ name }) => name === link.name);
    await plan.checking(link, () => planLink(link, before?.settings, planning));
    for (const { kind, message } of before === undefined ? [] : troublesOf(before))
      if (kind === 'sync') plan.notes.push(`link ${link.name} has a problem: ${message}`);
  }
  const declared = new Set(links.map(({ name }) => name));
  const all = {
    all: existing,
    nameOf: ({ name }: LinkStatus) => name,
    isDeclared: ({ name }: LinkStatus) => declared.has(name),
  };
  for (const { name } of pruning.undeclared('links', plan, all)) {
    await plan.checking({}, () =>
      admin.links.alter(name, 'delete', {}, { signal, validateOnly: true }),
    );
    plan.deletions.push({ title: `delete link ${name}`, run: () => deleteLink(planning, name) });
  }
}

async function planLink(
  link: LinkResource,
  before: LinkStatus['settings'] | undefined,
  planning: Planning,
): Promise<void> {
  const { admin, plan, signal } = planning;
  const { name, settings, secrets = [] } = link;
  const unused = unusedLinkSettings(settings);
  if (unused.length > 0) return plan.refuse(link, `a link has no use for ${some(unused)}`);
  const wanted = {
    ...Object.fromEntries(Object.keys(before ?? {}).map((key) => [key, null])),
    ...settings,
  };
  // Only the cluster can compare the secrets.
  const changed = await admin.links.alter(name, before === undefined ? 'create' : 'alter', wanted, {
    signal,
    validateOnly: true,
  });
  if (changed.length === 0) return;
  const detailsOf = (key: string): string[] => {
    const [old, value] = [before?.[key], settings[key]];
    const isSecret =
      isSecretSetting(key, value ?? '') || secrets.some((secret) => value?.includes(secret));
    const shown = (text: string | null | undefined) =>
      text === undefined ? undefined : isSecret || text === null ? '[hidden]' : text;
    return changeLines(key, shown(old), shown(value));
  };
  plan.changes.push({
    title: `${before === undefined ? 'create' : 'change'} link ${name}`,
    details: changed.flatMap(detailsOf),
    run: () => (before === undefined ? createLink : alterLink)(planning, name, wanted),
  });
}
