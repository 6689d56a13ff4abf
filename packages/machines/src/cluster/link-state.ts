/**
 * Cluster links as the metadata has them: configuration records of resource types that Kafka does not
 * have. Apache Kafka and older releases ignore such records, and no API for
 * settings reaches them. The format is in docs/internals/formats/cluster-metadata.md.
 */
import type { Immutable } from '../machine.ts';
import { isActive } from './brokers.ts';
import { configKey } from './rules.ts';
import type { ClusterState, Topic } from './state.ts';

type State = Immutable<ClusterState>;

export const linkResourceType = { settings: 100, topic: 101, acls: 102 } as const;
/** The name of the record with a `LinkedTopic`. Those of its partitions have their numbers. */
export const TOPIC_ENTRY = 'topic';

/** Among a link's settings, but made by the controller: with it, any node lets the link into the schema registry. */
export const LINK_TOKEN = 'link.token';

export interface LinkedTopic {
  readonly link: string;
  /** A later topic of the same name is not linked. */
  readonly topicId: string;
  /** Zero if the source is too old for topic ids. */
  readonly sourceTopicId: string;
  /** Only a stopped topic takes writes. */
  readonly state: 'mirroring' | 'paused' | 'stopped';
  readonly changedMs: number;
}

export interface LinkedPartition {
  /**
   * The leader epoch in which the link has started or stopped. So the log itself tells which of its
   * records are copies, on any replica and after any crash.
   */
  readonly sinceEpoch: number;
  /** Records from `offset` on are discarded, unless they are of `epoch` or a later one. */
  readonly cut?: { readonly offset: number; readonly epoch: number } | undefined;
  /** The source has deleted offsets in this range before they were copied. */
  readonly missed?: { readonly fromOffset: number; readonly toOffset: number } | undefined;
}

export type PartitionLink = LinkedTopic & LinkedPartition;

/** A partition that was added later has had the topic's present state from its beginning. */
const ADDED_LATER: LinkedPartition = { sinceEpoch: 0 };

export function linkNames(state: State): string[] {
  return resourceNames(state, linkResourceType.settings);
}

export function linkSettingsOf(
  state: State,
  link: string,
): ReadonlyMap<string, string> | undefined {
  return state.configs.get(configKey(linkResourceType.settings, link));
}

export function copiedAclsOf(state: State, link: string): string[] {
  return [...(state.configs.get(configKey(linkResourceType.acls, link))?.keys() ?? [])];
}

/** Also if the topic has been deleted since. */
export function lastLinkOf(state: State, topic: string): LinkedTopic | undefined {
  return stored(state, topic, TOPIC_ENTRY) as LinkedTopic | undefined;
}

export function linkOfTopic(
  state: State,
  { name, id }: Pick<Topic, 'name' | 'id'>,
): LinkedTopic | undefined {
  const linked = lastLinkOf(state, name);
  return linked?.topicId === id ? linked : undefined;
}

export function linkedPartitionOf(state: State, topic: string, partition: number): LinkedPartition {
  return (stored(state, topic, String(partition)) as LinkedPartition | undefined) ?? ADDED_LATER;
}

export function linkOfPartition(
  state: State,
  topic: Pick<Topic, 'name' | 'id'>,
  partition: number,
): PartitionLink | undefined {
  const linked = linkOfTopic(state, topic);
  return linked && { ...linked, ...linkedPartitionOf(state, topic.name, partition) };
}

/** By name, with those that have been deleted since. */
export function topicsOfLink(state: State, link: string): Map<string, LinkedTopic> {
  const topics = new Map<string, LinkedTopic>();
  for (const name of resourceNames(state, linkResourceType.topic)) {
    const linked = lastLinkOf(state, name);
    if (linked?.link === link) topics.set(name, linked);
  }
  return topics;
}

/** The broker that syncs topics, groups, ACLs and schemas; −1 if there is none. Two at once do no harm. */
export function linkCoordinator(state: State): number {
  const active = [...state.brokers.keys()].filter((id) => isActive(state, id));
  return active.length === 0 ? -1 : Math.min(...active);
}

export function resourceNames(state: State, resourceType: number): string[] {
  const prefix = configKey(resourceType, '');
  const names: string[] = [];
  for (const key of state.configs.keys()) {
    if (key.startsWith(prefix)) names.push(key.slice(prefix.length));
  }
  return names;
}

function stored(state: State, topic: string, entry: string): unknown {
  const text = state.configs.get(configKey(linkResourceType.topic, topic))?.get(entry);
  return text === undefined ? undefined : JSON.parse(text);
}
