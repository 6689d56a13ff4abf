/** Opens linked topics for writes: when nothing is left to copy, or at once. */
import type {
  LinkedPartitionStatus,
  LinkedTopicStatus,
  LinkStatus,
} from '@odradek/client/any-world';
import { some } from '@odradek/world/text';
import { type ClusterContext, warn } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { deadlineIn, patiently } from '../context/waiting.ts';
import { keyOf } from '../partition-key.ts';
import { changeTopics, chosen, describeLink, type TopicChoice } from './chosen-topics.ts';
import { leftOutOf } from './left-out.ts';
import { syncLink } from './manage.ts';
import type { GroupReason } from './sync-groups.ts';

export interface PromoteOptions extends TopicChoice {
  /** How long to wait for the source's clients to stop, and for the copy. Five minutes by default. */
  readonly timeoutMs?: number | undefined;
}

/** A partition after the change. */
export interface OpenedPartition extends LinkedPartitionStatus {
  /** Offsets that only the source is known to have; undefined if it has told nothing. */
  readonly leftBehind: number | undefined;
  readonly abortedTransactions: number;
}

/** How long the source must take no record before its producers count as stopped. */
const QUIET_MS = 2000;
const OPEN_MS_MAX = 60_000;

const groupObstacles: Readonly<Record<GroupReason, string>> = {
  'members-at-source': 'these groups have members at the source, which must stop',
  'members-here': 'these groups cannot get their offsets while they have members here',
  'not-copied': 'the offsets of these groups are not copied yet',
  unfinished:
    'these share groups would get finished records again, unless their members first finish all at the source',
};

/** Waits until the source's producers and consumers have stopped, and all that they have left is here. */
export async function promoteLink(
  context: ClusterContext,
  link: string,
  options: PromoteOptions = {},
): Promise<readonly OpenedPartition[]> {
  const { clock } = context.world;
  const advice = 'Nothing was promoted. odradek links fail-over does not wait.';
  const deadline = deadlineIn(context, options.timeoutMs ?? 300_000, advice);
  const { topics, status } = await patiently(context, deadline, async () => {
    const before = copiedTopics(await describeLink(context, link), options);
    const beganMs = clock.monotonicMs();
    checkComplete(before);
    if (before.length > 0) await clock.sleep(QUIET_MS, context.signal);
    const status = await syncLink(context, link);
    const after = copiedTopics(status, options);
    checkComplete(after);
    checkQuiet(before, after, clock.monotonicMs() - beganMs);
    if (after.length > 0) checkSync(status, after, options);
    return { topics: after, status };
  });
  // After the promotion, the link no longer compares the ACLs.
  for (const text of leftOutOf(status)) warn(context, 'link.left-out', text);
  return open(context, link, topics, options);
}

/** For a source that is gone. Open transactions are aborted, and groups have the offsets of the last sync. */
export async function failOverLink(
  context: ClusterContext,
  link: string,
  choice: TopicChoice = {},
): Promise<readonly OpenedPartition[]> {
  return open(context, link, copiedTopics(await describeLink(context, link), choice), choice);
}

/** Resolves when every leader takes writes, also those of an earlier call that was interrupted. */
async function open(
  context: ClusterContext,
  link: string,
  topics: readonly LinkedTopicStatus[],
  choice: TopicChoice,
): Promise<OpenedPartition[]> {
  await changeTopics(context, link, 'stop', topics);
  const before = new Map(partitionsOf(topics).map((each) => [keyOf(each), each]));
  const deadline = deadlineIn(
    context,
    OPEN_MS_MAX,
    'The topics are promoted, and take writes wherever they have a leader. odradek doctor tells more.',
  );
  const quietly = { ...context, onEvent: () => undefined };
  return patiently(quietly, deadline, async () => {
    const all = partitionsOf(
      chosen((await describeLink(context, link)).topics, choice).filter(
        ({ name, state }) => state === 'stopped' || topics.some((each) => each.name === name),
      ),
    );
    const closed = all.filter(({ state }) => state !== 'STOPPED');
    if (closed.length > 0)
      throw notReady(
        `${some(closed.map(keyOf))} did not confirm the change, for lack of a leader or of in-sync replicas`,
      );
    return all.map((each) => {
      const earlier = before.get(keyOf(each));
      const {
        sourceEndOffset = earlier?.sourceEndOffset,
        sourceAgeMs = earlier?.sourceAgeMs,
        copiedOffset,
      } = each;
      const leftBehind =
        sourceEndOffset === undefined || copiedOffset === undefined
          ? undefined
          : Math.max(0, sourceEndOffset - copiedOffset);
      return {
        ...each,
        sourceEndOffset,
        sourceAgeMs,
        leftBehind,
        abortedTransactions: earlier?.openTransactions ?? 0,
      };
    });
  });
}

function copiedTopics({ topics }: LinkStatus, choice: TopicChoice): readonly LinkedTopicStatus[] {
  return chosen(topics, choice).filter(({ state }) => state !== 'stopped');
}

function checkComplete(topics: readonly LinkedTopicStatus[]): void {
  const partitions = partitionsOf(topics);
  const stuck = partitions.find(({ state }) => state === 'FAILED' || state === 'PAUSED');
  if (stuck !== undefined) {
    const [why, advice] =
      stuck.state === 'PAUSED'
        ? ['it is paused', 'odradek links resume lets it go on']
        : [stuck.problem, 'odradek links describe says what to do'];
    throw new OperationError(
      'link.not-copying',
      `${keyOf(stuck)} is not copied: ${why}`,
      `Nothing was promoted. ${advice}.`,
    );
  }
  const silent = partitions.find(({ state, lag }) => state !== 'MIRRORING' || lag === undefined);
  if (silent !== undefined)
    throw notReady(
      `${keyOf(silent)} is not copied yet: ${silent.problem ?? 'the source has not answered'}`,
    );
  const behind = partitions.filter(({ lag }) => lag !== 0);
  if (behind.length > 0)
    throw notReady(
      `records of ${topicNames(behind)} are left to copy; stop their producers at the source`,
    );
  const undecided = partitions.filter(({ openTransactions }) => openTransactions !== 0);
  if (undecided.length > 0)
    throw notReady(`transactions are open in ${topicNames(undecided)} at the source`);
}

function checkQuiet(
  before: readonly LinkedTopicStatus[],
  after: readonly LinkedTopicStatus[],
  sinceMs: number,
): void {
  const ends = new Map(partitionsOf(before).map((each) => [keyOf(each), each.copiedOffset]));
  const grown = partitionsOf(after).filter((each) => ends.get(keyOf(each)) !== each.copiedOffset);
  if (grown.length > 0)
    throw notReady(
      `records of ${topicNames(grown)} are left to copy; stop their producers at the source`,
    );
  const silent = partitionsOf(after).filter(
    ({ sourceAgeMs = sinceMs }) => sourceAgeMs > sinceMs - QUIET_MS / 2,
  );
  if (silent.length > 0)
    throw notReady(`the source has not confirmed the end of ${topicNames(silent)}`);
}

function checkSync(
  { sync }: LinkStatus,
  topics: readonly LinkedTopicStatus[],
  choice: TopicChoice,
): void {
  if (sync === undefined) throw notReady('the broker that syncs the link has changed');
  const [problem] = sync.problems;
  if (problem !== undefined) throw notReady(`the link cannot sync: ${problem}`);
  const occupied = sync.existing.filter(({ wasPromoted }) => !wasPromoted).map(({ name }) => name);
  if (occupied.length > 0 && (choice.topics ?? []).length === 0)
    throw new OperationError(
      'link.not-copying',
      `${some(occupied)} of the source is not copied, since this cluster has a topic of that name`,
      'Nothing was promoted. Add it to topics.exclude, or name the topics to promote.',
    );
  const names = new Set(topics.map(({ name }) => name));
  const active = sync.activeGroups.filter((group) =>
    group.topics.some((topic) => names.has(topic)),
  );
  for (const [reason, text] of Object.entries(groupObstacles)) {
    const ids = active.flatMap((group) => (group.reason === reason ? group.id : []));
    if (ids.length > 0) throw notReady(`${text}: ${some(ids)}`);
  }
}

function partitionsOf(topics: readonly LinkedTopicStatus[]): LinkedPartitionStatus[] {
  return topics.flatMap(({ partitions }) => partitions);
}

function topicNames(partitions: readonly LinkedPartitionStatus[]): string {
  return some([...new Set(partitions.map(({ topic }) => topic))]);
}

function notReady(reason: string): OperationError {
  return new OperationError('not-ready', reason);
}
