/** Links topics that have records already, and goes on after records have diverged. */
import type { LinkEntries, LinkedPartitionStatus, LinkStatus } from '@odradek/client/any-world';
import { some } from '@odradek/world/text';
import { type ClusterContext, warn } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { deadlineIn, patiently } from '../context/waiting.ts';
import { keyOf } from '../partition-key.ts';
import {
  changeTopics,
  chosen,
  describeLink,
  inPortions,
  type TopicChoice,
} from './chosen-topics.ts';
import { hasMembers, hasOffsets, offsetsOf, setOffsets } from './group-offsets.ts';
import { checkIsNoView, checkNoConnectorUses } from './local-users.ts';
import { checkSynced, putLink, syncLink } from './manage.ts';

const ALIGN_MS_MAX = 300_000;

/**
 * Makes topics read-only copies of the source's, and compares them. By default those that the source was
 * once a copy of. Nothing is discarded: partitions with a `divergedOffset` wait for `recoverLink`.
 */
export async function failBackLink(
  context: ClusterContext,
  link: string,
  settings: LinkEntries,
  choice: TopicChoice = {},
): Promise<LinkStatus> {
  const { admin, signal } = context;
  const status = await putLink(context, link, settings);
  const { sync, topics } = status;
  const copied = topics.filter(({ state }) => state !== 'stopped');
  const existing = sync?.existing ?? [];
  // Other problems must not leave the topics writable on both sides.
  if (existing.length === 0) checkSynced(status);
  const names = new Set(chosen([...existing, ...copied], choice).map(({ name }) => name));
  const taken = existing.filter(({ name, isOriginal }) =>
    choice.topics?.length ? names.has(name) : isOriginal,
  );
  if (taken.length + copied.length === 0)
    throw new OperationError(
      'not-found',
      'the source has no promoted copy of a topic of this cluster, as far as it tells',
      'Name the topics with --topics.',
    );
  const wider = taken.flatMap(({ name, hasMorePartitions }) => (hasMorePartitions ? name : []));
  if (wider.length > 0)
    throw new OperationError(
      'link.not-copying',
      `${some(wider)} cannot become a copy: there are more partitions here than at the source`,
      'No topic was changed. Add those partitions at the source, or choose the other topics with --topics.',
    );
  await checkNoConnectorUses(context, new Set(taken.map(({ name }) => name)));
  const described =
    taken.length === 0
      ? []
      : await admin.describeTopics(
          taken.map(({ name }) => name),
          { signal },
        );
  for (const portion of inPortions(described)) {
    const changes = taken.filter(({ name }) => portion.some((each) => each.name === name));
    await admin.links.alterTopics(link, 'start', changes, { signal });
  }
  for (const problem of (await syncLink(context, link)).sync?.problems ?? [])
    warn(context, 'link.sync-incomplete', `the link cannot sync everything yet: ${problem}`);
  const started = new Set([...taken, ...copied].map(({ name }) => name));
  return aligned(context, link, started, new Map());
}

/**
 * Moves diverged records out of the logs into files on their brokers, and copies the source's instead. It
 * also forgets which offsets were missed. `status` is what the user has seen.
 */
export async function recoverLink(
  context: ClusterContext,
  status: LinkStatus,
  choice: TopicChoice = {},
): Promise<LinkStatus> {
  const topics = chosen(status.topics, choice).filter(({ partitions }) =>
    partitions.some(
      ({ divergedOffset, missed }) => divergedOffset !== undefined || missed !== undefined,
    ),
  );
  const diverged = topics
    .flatMap(({ partitions }) => partitions)
    .filter(({ divergedOffset }) => divergedOffset !== undefined);
  const cuts = new Map(diverged.map((each) => [keyOf(each), each.divergedOffset ?? 0]));
  if (cuts.size > 0) await rewindGroups(context, cuts);
  await changeTopics(context, status.name, 'recover', topics, ({ partitions }) =>
    partitions.flatMap(({ partition, divergedOffset: fromOffset }) =>
      fromOffset === undefined ? [] : { partition, fromOffset },
    ),
  );
  return aligned(
    context,
    status.name,
    new Set(topics.flatMap(({ name, state }) => (state === 'mirroring' ? name : []))),
    cuts,
  );
}

/** A group that has read diverged records would skip those that get their offsets. */
async function rewindGroups(
  context: ClusterContext,
  cuts: ReadonlyMap<string, number>,
): Promise<void> {
  const { admin, signal } = context;
  const rewinds = [];
  for (const group of (await admin.listGroups({ signal })).filter(hasOffsets)) {
    const offsets = (await offsetsOf(admin, group, { signal, requireStable: false })).flatMap(
      (each) => {
        const offset = cuts.get(keyOf(each)) ?? each.offset;
        return offset < each.offset ? { ...each, offset } : [];
      },
    );
    if (offsets.length === 0) continue;
    checkIsNoView(group.id);
    if (await hasMembers(admin, group, signal))
      throw new OperationError(
        'link.group-active',
        `the group ${group.id} has read diverged records, and has members`,
        'Nothing was discarded. Stop its consumers first.',
      );
    rewinds.push({ group, offsets });
  }
  for (const { group, offsets } of rewinds) await setOffsets(admin, group, offsets, signal);
  if (rewinds.length > 0)
    warn(
      context,
      'link.groups-rewound',
      `these groups had read diverged records, and go back to before them: ${some(rewinds.map(({ group }) => group.id))}`,
    );
}

/** Waits until each partition of these topics is copied or has failed, but not for the cut that was just ordered. */
function aligned(
  context: ClusterContext,
  link: string,
  names: ReadonlySet<string>,
  cuts: ReadonlyMap<string, number>,
): Promise<LinkStatus> {
  const isSettled = (each: LinkedPartitionStatus): boolean =>
    ['MIRRORING', 'PAUSED'].includes(each.state) ||
    (each.state === 'FAILED' &&
      (each.divergedOffset === undefined || each.divergedOffset !== cuts.get(keyOf(each))));
  const deadline = deadlineIn(
    context,
    ALIGN_MS_MAX,
    'The link goes on trying: see odradek links describe.',
  );
  return patiently(context, deadline, async () => {
    const status = await describeLink(context, link);
    const open = status.topics
      .flatMap(({ name, partitions }) => (names.has(name) ? partitions : []))
      .filter((each) => !isSettled(each));
    const troubled = open.find(({ state }) => state === 'WAITING');
    if (open.length === 0) return status;
    throw new OperationError(
      'not-ready',
      troubled === undefined
        ? 'the logs are being compared'
        : `${keyOf(troubled)}: ${troubled.problem}`,
    );
  });
}
