/** Makes a site that was replaced the standby of the one that has taken over. */
import type { LinkStatus, SiteDescription } from '@odradek/client/any-world';
import { isOwnTopicOfSite } from '@odradek/machines/cluster';
import { ruleTopicOf } from '@odradek/wire/delays';
import { SITE_LINK } from '@odradek/wire/sites';
import { deadlineIn, patiently } from '../context/waiting.ts';
import { changeTopics, describeLink } from '../links/chosen-topics.ts';
import { untilMetadataIsCurrent } from '../moves/current-metadata.ts';
import { describeOther, describeSite, notReady, refused, type SiteContext } from './context.ts';
import { type Loss, lossesOf, tieredAmong } from './losses.ts';

export interface RejoinPlan {
  readonly active: SiteDescription;
  /** The records that only this site has, and that it sets aside. Undefined if only a comparison can tell them. */
  readonly losses: readonly Loss[] | undefined;
  /** Those that the active site lacks. They are deleted with their records. */
  readonly deletedTopics: readonly string[];
  /** Of their losses, those that are only in the tier are not set aside. */
  readonly tieredTopics: readonly string[];
}

/** What a rejoin has set aside, and what it has deleted. */
export interface Rejoined extends Pick<RejoinPlan, 'deletedTopics' | 'tieredTopics'> {
  readonly losses: readonly Loss[];
}

/** For so long, the copy may make no progress. */
const STALL_MS_MAX = 30_000;

export async function planRejoin(context: SiteContext): Promise<RejoinPlan> {
  const { admin, other, signal } = context;
  const site = await describeSite(context);
  const active = await describeOther(context, site);
  if (typeof active === 'string')
    throw refused(
      `the other site cannot be asked: ${active}`,
      'If it is lost, odradek site fail-over makes this site active.',
    );
  const isReplaced = active.term > site.term || site.role === 'replaced' || site.role === 'standby';
  if (!isReplaced || !['active', 'draining', 'closed'].includes(active.role))
    throw refused(
      `the other site has the role ${active.role}`,
      'Run the command against the site that is to follow the active one.',
    );
  if (site.role === 'standby') {
    const losses = divergedIn(await describeLink(context, SITE_LINK));
    const tieredTopics = await tieredAmong(admin, losses, signal);
    return { active, deletedTopics: [], losses, tieredTopics };
  }
  const theirs = new Map(
    (await other.describeTopics(undefined, { signal })).map(({ id, partitions }) => [
      id,
      partitions.length,
    ]),
  );
  const own = await admin.describeTopics(undefined, { signal });
  const deleted = own.filter(
    ({ name, id, isInternal, partitions }) =>
      !isInternal && !isOwnTopicOfSite(name) && partitions.length > (theirs.get(id) ?? 0),
  );
  const deletedTopics = deleted.map(({ name }) => name);
  const hasPoint = (active.takeover?.pointMs ?? -1) >= 0;
  // Without a point, any record may turn out to differ.
  const beyond = await lossesOf(admin, hasPoint ? active : { ...active, topics: [] }, signal);
  const losses = beyond.filter(({ topic }) => !deletedTopics.includes(topic));
  const tieredTopics = await tieredAmong(admin, losses, signal);
  return { active, deletedTopics, losses: hasPoint ? losses : undefined, tieredTopics };
}

/** Resolves when this site can take over again. */
export async function rejoinSite(context: SiteContext): Promise<Rejoined> {
  const { admin, signal } = context;
  const { active, losses = [], ...named } = await planRejoin(context);
  await admin.site.alter('replace', active, { signal });
  const isStandby = (await describeSite(context)).role === 'standby';
  if (!isStandby) await admin.site.alter('rejoin', active, { signal });
  await untilMetadataIsCurrent(context);
  const setAside = isStandby ? [] : [...losses];
  await untilProtected(context, async (link) => {
    const topics = link.topics.filter(({ partitions }) =>
      partitions.some(({ divergedOffset }) => divergedOffset !== undefined),
    );
    if (topics.length === 0) return;
    // The recovery point may have the records that go.
    await admin.site.alter('rejoin', active, { signal });
    await changeTopics(context, SITE_LINK, 'recover', topics, ({ partitions }) =>
      partitions.flatMap(({ partition, divergedOffset: fromOffset }) =>
        fromOffset === undefined ? [] : { partition, fromOffset },
      ),
    );
    setAside.push(...divergedIn(link));
    await untilMetadataIsCurrent(context);
  });
  return { losses: setAside, ...named };
}

/** Waits until the standby has a new recovery point, and the active site relies on it. Copying may take any time. */
export async function untilProtected(
  context: SiteContext,
  onLink?: (link: LinkStatus) => Promise<void>,
): Promise<void> {
  const { other, signal, world } = context;
  const beganMs = world.clock.monotonicMs();
  const deadline = {
    ...deadlineIn(context, STALL_MS_MAX, 'The standby goes on trying: see odradek site describe.'),
  };
  let [copiedBefore, told] = [-1, { reason: '', atMs: -Infinity }];
  const check = async (): Promise<void> => {
    const link = await describeLink(context, SITE_LINK);
    await onLink?.(link);
    const partitions = link.topics.flatMap((topic) => topic.partitions);
    const copied = sumOf(partitions.map(({ copiedOffset = 0 }) => copiedOffset));
    const nowMs = world.clock.monotonicMs();
    const { pointAgeMs = Infinity } = await describeSite(context);
    if (pointAgeMs < nowMs - beganMs) return;
    if (copied !== copiedBefore) deadline.dueMs = nowMs + STALL_MS_MAX;
    copiedBefore = copied;
    const lag = sumOf(partitions.map((each) => each.lag ?? 0));
    const problem =
      link.sync?.problems[0] ??
      partitions.find(({ state }) => state === 'FAILED' || state === 'WAITING')?.problem;
    if (nowMs - told.atMs >= 5000 || problem !== undefined)
      told = {
        reason:
          problem ??
          `the standby copies the active site${lag > 0 ? `, and has ${lag} offsets left` : ''}`,
        atMs: nowMs,
      };
    throw notReady(told.reason);
  };
  await patiently(context, deadline, check);
  await patiently(
    context,
    deadlineIn(
      context,
      STALL_MS_MAX,
      'Its brokers must reach the standby: see odradek site pair --help.',
    ),
    async () => {
      const { isAlone, contactProblem } = await other.site.describe({ signal });
      if (isAlone)
        throw notReady(
          `the active site has not heard of the recovery point${contactProblem === null ? '' : `: ${contactProblem}`}`,
        );
    },
  );
}

/** A partition that only lacks its first records is copied again, and loses nothing. */
function divergedIn({ topics }: LinkStatus): Loss[] {
  return topics
    .flatMap(({ name, partitions }) => (ruleTopicOf(name).startsWith('__') ? [] : partitions))
    .filter(({ problemCode }) => problemCode !== 'link.first-records-deleted')
    .flatMap(({ topic, partition, divergedOffset: fromOffset, copiedOffset = 0 }) =>
      fromOffset === undefined
        ? []
        : { topic, partition, fromOffset, count: copiedOffset - fromOffset },
    );
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, each) => sum + each, 0);
}
