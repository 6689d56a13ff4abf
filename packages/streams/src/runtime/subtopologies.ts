/**
 * What the group's coordinator is told of a topology: which topics each part reads, and how the topics
 * are made that belong to the application.
 *
 * It is the same as Java tells, down to the order: the coordinator lets nobody in with another one.
 */

import type { StreamsSubtopology, StreamsTopic } from '@odradek/client/any-world';
import { changelogName, type Store, type StoreDefinition } from '../stores/definition.ts';
import { FOREVER_MS } from '../time/windows.ts';
import { groupsOf } from '../topology/groups.ts';
import { copiedHashOrderOfSets, hashOrder } from '../topology/java-collections.ts';
import type { OffsetReset, TopologyNode } from '../topology/nodes.ts';
import type { StoreSettings, Topology } from '../topology/topology.ts';

const DAY_MS = 86_400_000;
const LONG_MAX = '9223372036854775807';
const BY_COORDINATOR = 0;

export interface Subtopology {
  readonly nodes: readonly TopologyNode[];
  readonly stores: readonly StoreDefinition<Store>[];
  /** The topic of each store that has a changelog. */
  readonly changelogs: ReadonlyMap<string, string>;
  readonly told: StreamsSubtopology;
  readonly storeOrigins: Topology['storeOrigins'];
}

interface TopicOptions {
  readonly replicationFactor?: number;
  readonly topicConfigs?: Readonly<Record<string, string>>;
}

export function subtopologiesOf(
  topology: Topology,
  applicationId: string,
  options: TopicOptions = {},
): readonly Subtopology[] {
  const { internalTopics } = topology;
  const isInternal = (topic: string): boolean => internalTopics.has(topic);
  const wholeName = (topic: string): string =>
    isInternal(topic) ? `${applicationId}-${topic}` : topic;
  const groups = copartitionGroups(topology.copartitioned.map((each) => each.map(wholeName)));
  const local = groupsOf(topology.nodes.values()).filter(({ isGlobal }) => !isGlobal);
  const subtopologies = local.map(({ id, nodes }) => {
    const read = nodes.flatMap((node) => (node.type === 'source' ? node.topics : [])).toSorted();
    const written = nodes.flatMap((node) => (node.type === 'sink' ? (node.topic ?? []) : []));
    const stores = storesOf(topology, nodes);
    const logged = stores.flatMap((store) => {
      const own = store.isLogged ? changelogName(applicationId, store.name) : undefined;
      const topic = topology.sourceChangelogs.get(store.name) ?? own;
      return topic === undefined ? [] : { store, topic };
    });
    const names = new Set(read.map(wholeName));
    const told: StreamsSubtopology = {
      id: `${id}`,
      sourceTopics: read.filter((topic) => !isInternal(topic)),
      repartitionSourceTopics: read
        .filter(isInternal)
        .map((topic) =>
          repartitionTopic(wholeName(topic), internalTopics.get(topic)?.partitions, options),
        ),
      repartitionSinkTopics: [...new Set(written)].filter(isInternal).map(wholeName).toSorted(),
      changelogTopics: logged
        .map(({ store, topic }) =>
          changelogTopic(topic, store, options, topology.storeSettings.get(store.name)),
        )
        .sort((a, b) => (a.name < b.name ? -1 : 1)),
      copartitioned: groups.filter((topics) => topics.every((topic) => names.has(topic))),
    };
    const changelogs = new Map(logged.map(({ store, topic }) => [store.name, topic]));
    return { nodes, stores, changelogs, told, storeOrigins: topology.storeOrigins };
  });
  return subtopologies.toSorted((a, b) => (a.told.id < b.told.id ? -1 : 1));
}

/** Joins that have a topic in common must all have as many partitions. */
function copartitionGroups(joined: readonly (readonly string[])[]): readonly (readonly string[])[] {
  const groupOf = new Map<string, Set<string>>();
  for (const topics of joined) {
    const ordered = hashOrder(topics);
    const known = ordered.map((topic) => groupOf.get(topic)).find((group) => group !== undefined);
    const group = known ?? new Set<string>();
    for (const topic of ordered) {
      group.add(topic);
      groupOf.set(topic, group);
    }
  }
  return copiedHashOrderOfSets(Array.from(new Set(groupOf.values()), hashOrder));
}

export function offsetResetOf(subtopologies: readonly Subtopology[], topic: string): OffsetReset {
  const sources = subtopologies
    .flatMap(({ nodes }) => nodes)
    .filter((node) => node.type === 'source');
  return sources.find(({ topics }) => topics.includes(topic))?.offsetReset ?? 'earliest';
}

export function topicsOf({ sourceTopics, repartitionSourceTopics }: StreamsSubtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)];
}

function storesOf(
  { stores }: Topology,
  nodes: readonly TopologyNode[],
): readonly StoreDefinition<Store>[] {
  const used = nodes.flatMap((node) => (node.type === 'processor' ? [...node.stores] : []));
  return Array.from(new Set(used))
    .toSorted()
    .flatMap((name) => stores.get(name) ?? []);
}

function repartitionTopic(
  name: string,
  partitions: number | undefined,
  { replicationFactor, topicConfigs }: TopicOptions,
): StreamsTopic {
  const configs = {
    'cleanup.policy': 'delete',
    'message.timestamp.type': 'CreateTime',
    // Records are deleted as soon as they are processed, not by their age.
    'retention.ms': '-1',
    'segment.bytes': '52428800',
    ...topicConfigs,
  };
  return { name, partitions: partitions ?? BY_COORDINATOR, replicationFactor, configs };
}

function changelogTopic(
  name: string,
  { changelog }: StoreDefinition<Store>,
  { replicationFactor, topicConfigs }: TopicOptions,
  own: StoreSettings = {},
): StreamsTopic {
  const { retentionMs, isCompacted, historyMs } = changelog;
  const deletes = isCompacted ? 'compact,delete' : 'delete';
  const configs = {
    'message.timestamp.type': 'CreateTime',
    'cleanup.policy': retentionMs === undefined ? 'compact' : deletes,
    ...topicConfigs,
    // Clocks may differ, so records stay for a day more.
    ...(retentionMs === undefined
      ? {}
      : { 'retention.ms': retentionMs === FOREVER_MS ? LONG_MAX : `${retentionMs + DAY_MS}` }),
    ...(historyMs === undefined ? {} : { 'min.compaction.lag.ms': `${historyMs + DAY_MS}` }),
    ...own.topicConfigs,
  };
  return { name, partitions: BY_COORDINATOR, replicationFactor, configs };
}

/** The repartition topics whose partitions a function chooses, and not Kafka's default hash. */
export function topicsWithPartitioner(
  subtopologies: readonly Subtopology[],
  applicationId: string,
): ReadonlySet<string> {
  return new Set(
    subtopologies
      .flatMap(({ nodes }) => nodes)
      .flatMap((node) =>
        node.type === 'sink' && node.choosePartition !== undefined
          ? `${applicationId}-${node.topic}`
          : [],
      ),
  );
}
