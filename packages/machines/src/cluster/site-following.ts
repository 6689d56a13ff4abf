/** Stores what a standby site has got from the active one: its definitions, and recovery points. */
import { errorCode } from '@odradek/wire/errors';
import { SITE_LINK } from '@odradek/wire/site-model';
import type { Decision, Immutable } from '../machine.ts';
import type { ClusterReplyOf, FollowSite, Outcome } from './commands.ts';
import type { ClusterEntry } from './entries.ts';
import { linkedPartitionOf, linkOfTopic } from './link-state.ts';
import { refusal, success } from './outcomes.ts';
import type { ClusterRules } from './rules.ts';
import { changesToDefinitions } from './site-definitions.ts';
import {
  type PointBounds,
  pointOfTopic,
  pointRecordsOf,
  type Site,
  siteOf,
  siteRecordOf,
} from './site-state.ts';
import { followTopics, type Portion } from './site-topics.ts';
import type { ClusterState } from './state.ts';

type State = Immutable<ClusterState>;
type Standby = Extract<Site, { role: 'standby' }>;

const DONE: Portion = { entries: [], isComplete: true };
const UNUSABLE: Portion = { entries: [], isComplete: false };

export function followSite(
  state: State,
  rules: ClusterRules,
  command: FollowSite,
): Decision<ClusterEntry, ClusterReplyOf<'followSite'>> {
  const made = changesOf(state, rules, command);
  if ('errorCode' in made) return { entries: [], reply: { ...made, isComplete: false } };
  return { entries: made.entries, reply: { ...success, isComplete: made.isComplete } };
}

function changesOf(state: State, rules: ClusterRules, command: FollowSite): Portion | Outcome {
  const site = siteOf(state);
  if (site.role !== 'standby' || site.pairId !== command.pairId || site.term !== command.term)
    return refusal(errorCode.INVALID_REQUEST, 'This site is not the standby any more.');
  if (command.point !== null) return withPoint(state, site, command.point, command);
  if (command.definitions === null) return DONE;
  // Otherwise a broker that is behind, or a site that was restored from old disks, would delete topics here.
  if (command.metadataOffset < site.sourceOffset)
    return refusal(
      errorCode.INVALID_REQUEST,
      `The metadata of the active site ends at offset ${command.metadataOffset}, but this site has copied it up to ${site.sourceOffset}.`,
    );
  const { topics, entries: wanted } = command.definitions;
  const made = followTopics(state, rules, topics, command);
  const isRemoval = 'entries' in made && made.entries[0]?.type === 'removeTopicRecord';
  // A removal takes the settings of its topic along. A topic that cannot be created must not keep a right from being revoked.
  const changes = isRemoval
    ? []
    : changesToDefinitions(state, wanted, [...site.keptUsers, ...command.keptUsers]);
  if ('errorCode' in made && changes.length === 0) return made;
  const entries = [...changes, ...('entries' in made ? made.entries : [])];
  if (entries.length === 0) return DONE;
  return {
    entries: [...entries, siteRecordOf({ ...site, sourceOffset: command.metadataOffset })],
    isComplete: 'entries' in made && made.isComplete,
  };
}

function withPoint(
  state: State,
  site: Standby,
  { isCopied, isFinal, ageMs, topics }: NonNullable<FollowSite['point']>,
  { nowMs, metadataOffset }: FollowSite,
): Portion {
  const takenMs = nowMs - ageMs;
  if (site.point !== undefined && !isCopied) return DONE;
  const entries: ClusterEntry[] = [];
  for (const { topicId, partitions } of topics) {
    const topic = state.topicsById.get(topicId);
    // The active site has deleted it since.
    if (topic === undefined || linkOfTopic(state, topic)?.link !== SITE_LINK) continue;
    const hasGap = partitions.some(({ startOffset, endOffset }, partition) => {
      const { missed } = linkedPartitionOf(state, topic.name, partition);
      return missed !== undefined && missed.toOffset > startOffset && missed.fromOffset < endOffset;
    });
    if (hasGap && isCopied) return UNUSABLE;
    if (isEarlier(partitions, pointOfTopic(state, topic.name))) return UNUSABLE;
    entries.push(...pointRecordsOf(state, topic.name, partitions));
  }
  const point = { takenMs, ageMs, finalOffset: isFinal ? metadataOffset : undefined };
  return {
    entries: isCopied ? [...entries, siteRecordOf({ ...site, point })] : entries,
    isComplete: true,
  };
}

/**
 * The standby has deleted and compacted records as far as its stored point allows, so it cannot return to an earlier
 * point. Such a point arrives when a request is delayed, or when a former coordinator finishes its round.
 * The clocks of two brokers cannot be compared, so the positions in the logs decide. A lower end offset in a later
 * leader epoch is a later position, which an unclean election leaves.
 */
function isEarlier(point: readonly PointBounds[], stored: readonly PointBounds[]): boolean {
  return stored.some((before, partition) => {
    const now = point[partition];
    if (now === undefined) return true;
    return (now.leaderEpoch - before.leaderEpoch || now.endOffset - before.endOffset) < 0;
  });
}
