/** Creates, links, removes and opens the topics of a standby site. They have the ids that the active site has given them. */
import { errorCode } from '@odradek/wire/errors';
import { firstEpochOf, SITE_LINK, termOfEpoch } from '@odradek/wire/site-model';
import type { Immutable } from '../machine.ts';
import { isActive, usableBrokers } from './brokers.ts';
import type { DefinedTopic, Outcome } from './commands.ts';
import type { ClusterEntry } from './entries.ts';
import { removalOf } from './link-records.ts';
import {
  type LinkedPartition,
  type LinkedTopic,
  linkOfTopic,
  linkResourceType,
  resourceNames,
  TOPIC_ENTRY,
} from './link-state.ts';
import { topicEntry } from './links.ts';
import { growthTo } from './more-partitions.ts';
import { refusal } from './outcomes.ts';
import { newPartition, partitionEntry } from './partitions.ts';
import { placeReplicas } from './placement.ts';
import { type ClusterRules, metadataVersion } from './rules.ts';
import { isOwnTopicOfSite, pointOfTopic, type Site, siteResourceType } from './site-state.ts';
import type { ClusterState, Topic } from './state.ts';
import { topicNameRefusal } from './topic-names.ts';

type State = Immutable<ClusterState>;

/** A part of a change that is too large for one batch of the log. */
export interface Portion {
  readonly entries: readonly ClusterEntry[];
  readonly isComplete: boolean;
}

interface Moment {
  readonly term: number;
  readonly nowMs: number;
}

const ENTRIES_MAX = 10_000;

/** Removals come in a portion of their own, since a new topic may have the name or the id of a removed one. */
export function followTopics(
  state: State,
  rules: ClusterRules,
  wanted: readonly DefinedTopic[],
  moment: Moment,
): Portion | Outcome {
  const byId = new Map(wanted.map((topic) => [topic.topicId, topic]));
  const isWanted = ({ id, name, partitions }: Immutable<Topic>): boolean =>
    isOwnTopicOfSite(name) || partitions.length <= (byId.get(id)?.partitionCount ?? 0);
  const removals = [...state.topics.values()].filter((topic) => !isWanted(topic));
  if (removals.length > 0)
    return { ...portionOf(removals, (topic) => removalOfTopic(state, topic)), isComplete: false };
  const entries: ClusterEntry[] = [];
  for (const defined of wanted) {
    if (entries.length >= ENTRIES_MAX) return { entries, isComplete: false };
    const made = followTopic(state, rules, defined, moment);
    if ('errorCode' in made)
      return {
        ...made,
        errorMessage: `The topic ${defined.name} cannot be copied: ${made.errorMessage}`,
      };
    for (const entry of made) entries.push(entry);
  }
  // New partitions of a topic that has just been linked come with the next portion.
  return { entries, isComplete: entries.length === 0 };
}

/** Gives each partition a leader epoch of the site's term. A copy takes writes from its recovery point on. */
export function openTopics(state: State, { term, takeover }: Site, nowMs: number): Portion {
  const isOld = ({ leaderEpoch }: Topic['partitions'][number]): boolean =>
    termOfEpoch(leaderEpoch) < term;
  const closed = [...state.topics.values()].filter(
    ({ name, partitions }) => !isOwnTopicOfSite(name) && partitions.some(isOld),
  );
  return portionOf(closed, (topic) => {
    const linked = linkOfTopic(state, topic);
    if (linked?.link !== SITE_LINK || linked.state === 'stopped')
      return withEpochsOf(state, topic, term, undefined);
    const point = takeover?.pointMs === undefined ? undefined : pointOfTopic(state, topic.name);
    return [
      topicEntry(topic.name, TOPIC_ENTRY, { ...linked, state: 'stopped', changedMs: nowMs }),
      ...withEpochsOf(state, topic, term, (epoch, partition) => ({
        sinceEpoch: epoch,
        cut: point && { offset: point[partition]?.endOffset ?? 0, epoch },
      })),
    ];
  });
}

export function removalOfTopic(
  state: State,
  { id: topicId, name }: Pick<Topic, 'id' | 'name'>,
): ClusterEntry[] {
  return [
    { type: 'removeTopicRecord', topicId },
    ...removalOf(state, linkResourceType.topic, name),
    ...removalOf(state, siteResourceType.point, name),
  ];
}

export function removalOfPoints(state: State): ClusterEntry[] {
  const { point } = siteResourceType;
  return resourceNames(state, point).flatMap((name) => removalOf(state, point, name));
}

function followTopic(
  state: State,
  rules: ClusterRules,
  defined: DefinedTopic,
  { term, nowMs: changedMs }: Moment,
): ClusterEntry[] | Outcome {
  const { name, topicId, partitionCount, takeoverOffsets } = defined;
  const topic = state.topicsById.get(topicId);
  const linked = topic && linkOfTopic(state, topic);
  if (topic !== undefined && linked?.link === SITE_LINK && linked.state === 'mirroring')
    return growthTo(state, rules, topic, partitionCount);
  // Below the cut, the records count as copied. Without one, a comparison must prove each of them.
  const rejoined = (epoch: number, partition: number): LinkedPartition =>
    takeoverOffsets === null
      ? { sinceEpoch: epoch }
      : { sinceEpoch: 0, cut: { offset: takeoverOffsets[partition] ?? 0, epoch } };
  const made =
    topic === undefined
      ? creationOf(state, rules, defined)
      : withEpochsOf(state, topic, term, rejoined);
  if ('errorCode' in made) return made;
  const copy: LinkedTopic = {
    link: SITE_LINK,
    topicId,
    sourceTopicId: topicId,
    state: 'mirroring',
    changedMs,
  };
  return [
    ...removalOf(state, linkResourceType.topic, name),
    topicEntry(name, TOPIC_ENTRY, copy),
    ...made,
  ];
}

function creationOf(
  state: State,
  rules: ClusterRules,
  { name, topicId, partitionCount: partitions, replicationFactor: theirs }: DefinedTopic,
): ClusterEntry[] | Outcome {
  const illegal = topicNameRefusal(name);
  if (illegal !== undefined || isOwnTopicOfSite(name) || state.topics.has(name))
    return refusal(errorCode.INVALID_TOPIC_EXCEPTION, illegal ?? 'this site has its own');
  if (partitions < 1 || partitions > ENTRIES_MAX)
    return refusal(errorCode.INVALID_PARTITIONS, `a standby takes 1 to ${ENTRIES_MAX} partitions`);
  const brokers = usableBrokers(state, rules);
  const replicationFactor = Math.min(
    Math.max(theirs, rules.defaultReplicationFactor),
    Math.max(1, brokers.length),
  );
  const placement = placeReplicas(brokers, { partitions, replicationFactor }, rules.integer);
  if (placement.type === 'refused')
    return refusal(errorCode.INVALID_REPLICATION_FACTOR, placement.reason);
  if (!placement.partitions.every((ids) => ids.some((id) => isActive(state, id))))
    return refusal(errorCode.INVALID_REPLICATION_FACTOR, 'the brokers of this site are down');
  return [
    { type: 'topicRecord', name, topicId },
    ...placement.partitions.map((ids, partition) => newPartition(state, topicId, partition, ids)),
  ];
}

/** A change of a partition can only add one to its epoch, so the whole partition is written again. */
function withEpochsOf(
  state: State,
  topic: Immutable<Topic>,
  term: number,
  linkOf: ((epoch: number, partition: number) => LinkedPartition) | undefined,
): ClusterEntry[] {
  return topic.partitions.flatMap((partition, number) => {
    const leaderEpoch = Math.max(partition.leaderEpoch + 1, firstEpochOf(term));
    const next = { ...partition, leaderEpoch, partitionEpoch: partition.partitionEpoch + 1 };
    return [
      ...(linkOf === undefined
        ? []
        : [topicEntry(topic.name, String(number), linkOf(leaderEpoch, number))]),
      partitionEntry(topic, number, next, metadataVersion(state)),
    ];
  });
}

function portionOf<Item>(
  items: readonly Item[],
  entriesOf: (item: Item) => readonly ClusterEntry[],
): Portion {
  const entries: ClusterEntry[] = [];
  for (const item of items) {
    if (entries.length >= ENTRIES_MAX) return { entries, isComplete: false };
    for (const entry of entriesOf(item)) entries.push(entry);
  }
  return { entries, isComplete: true };
}
