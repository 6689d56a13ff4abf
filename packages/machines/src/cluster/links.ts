/**
 * Changes cluster links and the states of their topics. Each change of a topic's state begins a new leader
 * epoch in all its partitions, so that no leader appends under the former state. Any command may be repeated.
 *
 * Spec: KIP-1279 for the actions and states.
 */
import { errorCode } from '@odradek/wire/errors';
import { SITE_LINK, servesClients } from '@odradek/wire/site-model';
import type { Decision, Immutable } from '../machine.ts';
import type { AlterLink, ClusterReplyOf, Outcome } from './commands.ts';
import type { ClusterEntry, ClusterEntryOf } from './entries.ts';
import { linkRecordOf, removalOf } from './link-records.ts';
import {
  LINK_TOKEN,
  type LinkedPartition,
  type LinkedTopic,
  lastLinkOf,
  linkedPartitionOf,
  linkOfTopic,
  linkResourceType,
  linkSettingsOf,
  resourceNames,
  TOPIC_ENTRY,
  topicsOfLink,
} from './link-state.ts';
import { growthTo } from './more-partitions.ts';
import { refusal, success } from './outcomes.ts';
import { nextEpochOf } from './partition-change.ts';
import { type ClusterRules, configKey } from './rules.ts';
import { siteOf } from './site-state.ts';
import type { ClusterState, Topic } from './state.ts';
import { isInternalTopic } from './topic-names.ts';

type State = Immutable<ClusterState>;
type Asked = AlterLink['topics'][number];
type ConfigEntry = ClusterEntryOf<'configRecord'>;

interface Changes {
  readonly entries: readonly ClusterEntry[];
  readonly changed: readonly string[];
}

const LINK_NAME = /^[\w.-]{1,100}$/;
/** The longest string in a record. */
const TEXT_LENGTH_MAX = 32_767;
const PARTITIONS_MAX = 10_000;
const SOURCE_SETTING = 'bootstrap.servers';

export function alterLink(
  state: State,
  rules: ClusterRules,
  command: AlterLink,
): Decision<ClusterEntry, ClusterReplyOf<'alterLink'>> {
  const made = changesOf(state, rules, command);
  if ('errorCode' in made) return { entries: [], reply: { ...made, changed: [] } };
  const { entries, changed } = made;
  return { entries: command.validateOnly ? [] : entries, reply: { ...success, changed } };
}

function changesOf(state: State, rules: ClusterRules, command: AlterLink): Changes | Outcome {
  const { link, action } = command;
  if (link === SITE_LINK && action !== 'recover' && action !== 'note-missed')
    return invalid(
      `The link ${link} belongs to a pair of sites. Use the commands of odradek site.`,
    );
  const { role } = siteOf(state);
  if (link !== SITE_LINK && action !== 'delete' && !servesClients(role))
    return invalid(`This site has the role ${role}, and runs no links. Use the active site.`);
  if (linkSettingsOf(state, link) === undefined && action !== 'create')
    return refusal(errorCode.RESOURCE_NOT_FOUND, `There is no link ${link}.`);
  switch (action) {
    case 'create':
      return creation(state, command);
    case 'alter':
      return settingsChanges(state, command);
    case 'note-acls':
      return entryChanges(state, linkResourceType.acls, command);
    case 'delete':
      return deletion(state, link);
    default:
      return topicChanges(state, rules, command);
  }
}

function creation(state: State, command: AlterLink): Changes | Outcome {
  const { link, token } = command;
  if (!LINK_NAME.test(link))
    return invalid(
      'The name of a link has up to 100 letters, digits, dots, dashes and underscores.',
    );
  const made = settingsChanges(state, command);
  if ('errorCode' in made) return made;
  if (linkSettingsOf(state, link) !== undefined)
    return made.changed.length > 0
      ? refusal(errorCode.DUPLICATE_RESOURCE, `The link ${link} exists.`)
      : made;
  return {
    ...made,
    entries: [...made.entries, linkRecordOf(linkResourceType.settings, link, LINK_TOKEN, token)],
  };
}

export function settingsChanges(
  state: State,
  command: Pick<AlterLink, 'link' | 'entries'>,
): Changes | Outcome {
  if (command.entries.some(({ name }) => name === LINK_TOKEN))
    return invalid(`${LINK_TOKEN} cannot be set.`);
  const given = command.entries.findLast(({ name }) => name === SOURCE_SETTING);
  const hasSource =
    given === undefined ? linkSettingsOf(state, command.link) !== undefined : given.value !== null;
  if (!hasSource) return refusal(errorCode.INVALID_CONFIG, `A link needs ${SOURCE_SETTING}.`);
  return entryChanges(state, linkResourceType.settings, command);
}

function entryChanges(
  state: State,
  type: number,
  { link, entries }: Pick<AlterLink, 'link' | 'entries'>,
): Changes | Outcome {
  const isLong = (text: string | null): boolean => byteLengthOf(text ?? '') > TEXT_LENGTH_MAX;
  const long = entries.find(({ name, value }) => isLong(name) || isLong(value));
  if (long !== undefined)
    return refusal(
      errorCode.INVALID_CONFIG,
      `${long.name.slice(0, 100)} is longer than ${TEXT_LENGTH_MAX} bytes.`,
    );
  const current = state.configs.get(configKey(type, link));
  const changes = entries.filter(({ name, value }) => (current?.get(name) ?? null) !== value);
  return {
    entries: changes.map(({ name, value }) => linkRecordOf(type, link, name, value)),
    changed: changes.map(({ name }) => name),
  };
}

/** Stopped topics keep their records, which their leaders still need. */
function deletion(state: State, link: string): Changes | Outcome {
  for (const [name, linked] of topicsOfLink(state, link)) {
    if (linked.state !== 'stopped' && state.topicsById.has(linked.topicId))
      return invalid(`The link ${link} still copies ${name}. Promote or delete its topics first.`);
  }
  const isGone = (name: string): boolean => {
    const linked = lastLinkOf(state, name);
    if (linked === undefined || state.topicsById.has(linked.topicId)) return false;
    return linked.link === link || linkSettingsOf(state, linked.link) === undefined;
  };
  const gone = resourceNames(state, linkResourceType.topic).filter(isGone);
  const entries = [
    ...removalOf(state, linkResourceType.settings, link),
    ...removalOf(state, linkResourceType.acls, link),
    ...gone.flatMap((name) => removalOf(state, linkResourceType.topic, name)),
  ];
  return { entries, changed: [link] };
}

/** All topics change, or none. */
function topicChanges(state: State, rules: ClusterRules, command: AlterLink): Changes | Outcome {
  const entries: ClusterEntry[] = [];
  const changed = new Set<string>();
  let partitionCount = 0;
  for (const asked of command.topics) {
    const topic = state.topicsById.get(asked.topicId);
    if (topic?.name !== asked.name)
      return refusal(
        errorCode.UNKNOWN_TOPIC_ID,
        `The topic ${asked.name} was deleted or recreated.`,
      );
    if (changed.has(topic.name)) return invalid(`The topic ${topic.name} is named twice.`);
    partitionCount += topic.partitions.length;
    if (partitionCount > PARTITIONS_MAX && changed.size > 0)
      return invalid(`One request changes at most ${PARTITIONS_MAX} partitions.`);
    const made = changeOf(state, rules, topic, asked, command);
    if ('errorCode' in made) return made;
    if (made.length > 0) changed.add(topic.name);
    for (const entry of made) entries.push(entry);
  }
  return { entries, changed: [...changed] };
}

function changeOf(
  state: State,
  rules: ClusterRules,
  topic: Immutable<Topic>,
  asked: Asked,
  command: AlterLink,
): ClusterEntry[] | Outcome {
  const { link, action, nowMs: changedMs } = command;
  if (action === 'add' || action === 'start') return startOf(state, topic, asked, command);
  const linked = linkOfTopic(state, topic);
  if (linked?.link !== link)
    return invalid(`The link ${link} does not have the topic ${topic.name}.`);
  if (action === 'note-missed') return missedEntries(state, topic, asked);
  if (action === 'recover') return recoveryOf(state, topic, linked, asked);
  if (action === 'grow' && linked.state === 'stopped') return stoppedRefusal(topic);
  if (action === 'grow')
    return growthTo(state, rules, topic, (asked.partitions.at(-1)?.partition ?? 0) + 1);
  const next = action === 'stop' ? 'stopped' : action === 'pause' ? 'paused' : 'mirroring';
  if (linked.state === next) return [];
  if (linked.state === 'stopped') return stoppedRefusal(topic);
  return withNextEpoch(state, topic, { ...linked, state: next, changedMs }, (before, epoch) =>
    next === 'stopped' ? { ...before, sinceEpoch: epoch } : before,
  );
}

function startOf(
  state: State,
  topic: Immutable<Topic>,
  { sourceTopicId }: Asked,
  { link, action, nowMs: changedMs }: AlterLink,
): ClusterEntry[] | Outcome {
  const last = lastLinkOf(state, topic.name);
  const linked = linkOfTopic(state, topic);
  if (isInternalTopic(topic.name)) return invalid(`${topic.name} is an internal topic.`);
  // A promoted topic must not become read-only by itself, not even after it was recreated.
  if (
    action === 'add' &&
    (linked !== undefined || (last?.state === 'stopped' && last.link === link))
  )
    return [];
  if (linked !== undefined && linked.state !== 'stopped')
    return linked.link === link
      ? []
      : invalid(`The link ${linked.link} copies ${topic.name}. Promote it, or leave it out.`);
  const started = {
    link,
    topicId: topic.id,
    sourceTopicId,
    state: 'mirroring',
    changedMs,
  } as const;
  return [
    ...(linked === undefined ? removalOf(state, linkResourceType.topic, topic.name) : []),
    ...withNextEpoch(state, topic, started, ({ cut }, sinceEpoch) => ({
      sinceEpoch,
      cut: linked && cut,
    })),
  ];
}

function recoveryOf(
  state: State,
  topic: Immutable<Topic>,
  linked: LinkedTopic,
  { partitions }: Asked,
): ClusterEntry[] | Outcome {
  if (partitions.length > 0 && linked.state === 'stopped') return stoppedRefusal(topic);
  if (partitions.some(({ fromOffset }) => fromOffset < 0)) return invalid('An offset is negative.');
  const cuts = new Map(partitions.map(({ partition, fromOffset }) => [partition, fromOffset]));
  return withNextEpoch(state, topic, linked, ({ sinceEpoch, cut }, epoch, partition) => {
    const offset = cuts.get(partition);
    return offset === undefined ? { sinceEpoch, cut } : { sinceEpoch, cut: { offset, epoch } };
  });
}

function missedEntries(
  state: State,
  { name, partitions }: Immutable<Topic>,
  asked: Asked,
): ClusterEntry[] {
  return asked.partitions.flatMap(({ partition, fromOffset, toOffset }) => {
    if (partitions[partition] === undefined) return [];
    const before = linkedPartitionOf(state, name, partition);
    const missed = {
      fromOffset: Math.min(fromOffset, before.missed?.fromOffset ?? fromOffset),
      toOffset: Math.max(toOffset, before.missed?.toOffset ?? toOffset),
    };
    return topicEntry(name, String(partition), { ...before, missed });
  });
}

function withNextEpoch(
  state: State,
  topic: Immutable<Topic>,
  linked: LinkedTopic,
  change: (before: LinkedPartition, epoch: number, partition: number) => LinkedPartition,
): ClusterEntry[] {
  const ofPartitions = topic.partitions.flatMap((partition, number) => {
    const before = linkedPartitionOf(state, topic.name, number);
    return [
      topicEntry(topic.name, String(number), change(before, partition.leaderEpoch + 1, number)),
      nextEpochOf(partition, { topicId: topic.id, partitionId: number }),
    ];
  });
  return [topicEntry(topic.name, TOPIC_ENTRY, linked), ...ofPartitions];
}

export function topicEntry(
  topic: string,
  name: string,
  value: LinkedTopic | LinkedPartition,
): ConfigEntry {
  return linkRecordOf(linkResourceType.topic, topic, name, JSON.stringify(value));
}

/** In UTF-8, or a little more. */
function byteLengthOf(text: string): number {
  return text.length + 2 * (text.match(/[^\p{ASCII}]/gu)?.length ?? 0);
}

function stoppedRefusal({ name }: Immutable<Topic>): Outcome {
  return invalid(`The topic ${name} was promoted, and is no longer copied.`);
}

function invalid(message: string): Outcome {
  return refusal(errorCode.INVALID_REQUEST, message);
}
