/** Creates, changes, pauses and deletes links. */
import type { LinkEntries, LinkStatus } from '@odradek/client/any-world';
import { describeLinks as describeLinksApi } from '@odradek/wire/links';
import { some } from '@odradek/world/text';
import { type ClusterContext, warn } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { untilMetadataIsCurrent } from '../moves/current-metadata.ts';
import {
  changeTopics,
  chosen,
  describeLink,
  describeLinks,
  type TopicChoice,
} from './chosen-topics.ts';
import { unusedLinkSettings } from './settings.ts';

/** The first sync creates all topics. */
const SYNC_MS_MAX = 300_000;

/** Resolves after the first sync. If that fails before any topic is linked, no link is left behind. */
export async function createLink(
  context: ClusterContext,
  link: string,
  settings: LinkEntries,
): Promise<LinkStatus> {
  return checkSynced(await created(context, link, settings));
}

/** Creates the link or changes it. What its sync could not do is in the status. */
export async function putLink(
  context: ClusterContext,
  link: string,
  settings: LinkEntries,
): Promise<LinkStatus> {
  const exists = (await describeLinks(context, link)).length > 0;
  return (exists ? altered : created)(context, link, settings);
}

async function created(
  context: ClusterContext,
  link: string,
  settings: LinkEntries,
): Promise<LinkStatus> {
  const { admin, signal } = context;
  const used = usedOf(context, settings);
  await checkAllBrokersRunLinks(context);
  const isNew = (await admin.links.alter(link, 'create', used, { signal })).length > 0;
  const status = await syncLink(context, link);
  if (isNew && status.topics.length === 0 && problemsOf(status).length > 0) {
    await deleteLink(context, link);
    throw new OperationError(
      'link.sync-failed',
      problemsOf(status).join('\n'),
      'The link was not created. The brokers connect to the source, and read the files that its settings name.',
    );
  }
  return status;
}

/** `null` gives a setting its default again. */
export async function alterLink(
  context: ClusterContext,
  link: string,
  settings: LinkEntries,
): Promise<LinkStatus> {
  await describeLink(context, link);
  return checkSynced(await altered(context, link, settings));
}

async function altered(
  context: ClusterContext,
  link: string,
  settings: LinkEntries,
): Promise<LinkStatus> {
  await context.admin.links.alter(link, 'alter', usedOf(context, settings), {
    signal: context.signal,
  });
  return syncLink(context, link);
}

/** Its topics must be promoted or deleted. They stay, and so do the ACLs that it has copied. */
export async function deleteLink({ admin, signal }: ClusterContext, link: string): Promise<void> {
  await admin.links.alter(link, 'delete', {}, { signal });
}

/** Returns the names of the topics that it has changed. */
export async function pauseLink(
  context: ClusterContext,
  link: string,
  action: 'pause' | 'resume',
  choice: TopicChoice = {},
): Promise<string[]> {
  const { topics } = await describeLink(context, link);
  const copied = chosen(topics, choice).filter(({ state }) => state !== 'stopped');
  await changeTopics(context, link, action, copied);
  await untilMetadataIsCurrent(context);
  const before = action === 'pause' ? 'mirroring' : 'paused';
  return copied.flatMap(({ name, state }) => (state === before ? name : []));
}

/** Returns the status after a sync that began after the call. */
export async function syncLink(context: ClusterContext, link: string): Promise<LinkStatus> {
  const { admin, signal } = context;
  // The broker that syncs must know the link as it is now.
  await untilMetadataIsCurrent(context);
  await admin.links.sync(link, { signal, timeoutMs: SYNC_MS_MAX });
  return describeLink(context, link);
}

function problemsOf({ sync }: LinkStatus): readonly string[] {
  return sync?.problems ?? [];
}

/** Throws if the last sync had problems. */
export function checkSynced(status: LinkStatus): LinkStatus {
  if (problemsOf(status).length === 0) return status;
  const advice = `The link ${status.name} runs, and tries again. odradek links alter changes its settings.`;
  throw new OperationError('link.sync-failed', problemsOf(status).join('\n'), advice);
}

function usedOf(context: ClusterContext, settings: LinkEntries): LinkEntries {
  const unused = unusedLinkSettings(settings);
  if (unused.length > 0)
    warn(context, 'link.settings-unused', `a link has no use for ${some(unused)}`);
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !unused.includes(name)));
}

/** Another broker would take writes for a linked topic, and copy nothing. */
async function checkAllBrokersRunLinks({ admin, signal }: ClusterContext): Promise<void> {
  for (const { id } of (await admin.describeCluster({ signal })).brokers) {
    const { apis } = await admin.describeVersions(id, { signal });
    if (apis.some(({ key }) => key === describeLinksApi.key)) continue;
    throw new OperationError(
      'unsupported',
      `broker ${id} has no cluster links: it is Apache Kafka or an older Odradek`,
      'Create a link in the cluster that gets the copy, and upgrade all its nodes first.',
    );
  }
}
