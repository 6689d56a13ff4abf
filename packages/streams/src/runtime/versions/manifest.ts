/** What a version of an application keeps in the cluster. The next version is compared with it. */

import type { StreamsSubtopology, TopicDescription } from '@odradek/client/any-world';
import { formatOf, messageOf, readingOf, valueFormatOf } from '../../records/serde-kinds.ts';
import type { StoreKind } from '../../stores/store-kind.ts';
import { isGenerated } from '../../topology/generated-name.ts';
import type { TopologyNode } from '../../topology/nodes.ts';
import type { StoreOrigin } from '../../topology/store-origin.ts';
import { fit, sizesOf } from '../group/topic-sizes.ts';
import type { StreamsSettings } from '../options.ts';
import type { Subtopology } from '../subtopologies.ts';

/** See `stored-manifest.ts` for how it is stored. */
export interface Manifest {
  /** By topic, the id of the schema that keys are written with. */
  readonly keyIds?: Readonly<Record<string, number>>;
  /** The same by subject, as it was stored before `keyIds`. */
  readonly keySchemas?: Readonly<Record<string, number>>;
  /** The topics that are written with a partitioner. Unknown for the versions of an earlier release. */
  readonly withPartitioner?: readonly string[];
  /** By changelog, all subjects that its values were written with. */
  readonly subjects?: Readonly<Record<string, readonly string[]>>;
  /** By changelog. */
  readonly writtenSchemas?: Readonly<Record<string, readonly [id: number, checksum: number]>>;
  /** The ids of the repartition topics, by name. */
  readonly repartitionIds?: Readonly<Record<string, string>> | undefined;
  readonly subtopologies: readonly StreamsSubtopology[];
  readonly stores: readonly StoreEntry[];
  readonly unlogged?: readonly UnloggedEntry[];
}

/** A store without a changelog. A stored manifest has only those on disk: the others start empty each time. */
export interface UnloggedEntry {
  readonly name: string;
  readonly kind: StoreKind;
  readonly subtopology: string;
  readonly retentionMs?: number | undefined;
  readonly historyMs?: number | undefined;
  readonly isOnDisk: boolean;
}

/** Only the names are known of a version that stored no manifest. */
export interface StoreEntry {
  readonly name: string;
  readonly changelog: string;
  readonly kind?: StoreKind | undefined;
  readonly topics?: StoreTopics | undefined;
  /** Set if windows wait in it to be emitted. */
  readonly retentionMs?: number | undefined;
  /** Set if its keys are those of a windowed table, as after `suppress`. */
  readonly windowSizeMs?: number | undefined;
  /** Set if those windows are local days. */
  readonly windowTimeZone?: string | undefined;
  /** Set for a table; `null` if it has no history. */
  readonly historyMs?: number | null | undefined;
  readonly origin?: StoreOrigin | undefined;
  /** The kind of its key serde, if that can be told. */
  readonly keyFormat?: string | undefined;
  readonly keyMessage?: string | undefined;
  readonly valueFormat?: string | undefined;
  /** A checksum of the schema that a registry's serde reads its values as. */
  readonly reading?: number | undefined;
  readonly partitions?: number | undefined;
  readonly changelogId?: string | undefined;
  /** An earlier version had it, and its changelog is still there. */
  readonly isRetired?: boolean;
  /** How far the application had come then, as `ClusterFacts.progress`. */
  readonly retiredAt?: string | undefined;
}

/** Where a store stands in the graph. All lists are sorted, and repartition topics lack the application's id. */
interface StoreTopics {
  /** What its subtopology reads before it, without topics that have generated names. */
  readonly inputs: readonly string[];
  /** What its subtopology writes after it, likewise. */
  readonly outputs: readonly string[];
  /** The topics whose records are written to it, also through repartitions. */
  readonly feeds: readonly string[];
}

export function manifestOf(
  subtopologies: readonly Subtopology[],
  topics: readonly TopicDescription[],
): Manifest {
  const told = subtopologies.map((each) => each.told);
  const counts = neededPartitions(told, topics);
  const allNodes = subtopologies.flatMap(({ nodes }) => nodes);
  const stores = subtopologies.flatMap(({ nodes, stores: own, changelogs, storeOrigins }) =>
    own.flatMap(({ name, kind, emitsOnClose, serdes, changelog: kept }) => {
      const changelog = changelogs.get(name);
      if (changelog === undefined) return [];
      const changelogId = topics.find((topic) => topic.name === changelog)?.id;
      const partitions = counts.get(changelog);
      const retentionMs = emitsOnClose ? kept.retentionMs : undefined;
      return {
        name,
        changelog,
        kind,
        retentionMs,
        windowSizeMs:
          serdes && 'windowSizeMs' in serdes.key ? Number(serdes.key.windowSizeMs) : undefined,
        windowTimeZone:
          serdes && 'windowTimeZone' in serdes.key ? String(serdes.key.windowTimeZone) : undefined,
        historyMs: kind.type === 'table' ? (kept.historyMs ?? null) : undefined,
        topics: { ...neighborsOf(name, nodes), feeds: feedsOf(name, allNodes) },
        origin: storeOrigins.get(name),
        reading: serdes && readingOf(serdes.value),
        keyFormat: serdes && formatOf(serdes.key),
        keyMessage: serdes && messageOf(serdes.key),
        valueFormat: serdes && valueFormatOf(serdes.value),
        partitions,
        changelogId,
      };
    }),
  );
  const repartitions = new Set(
    told.flatMap((each) => each.repartitionSourceTopics.map(({ name }) => name)),
  );
  const repartitionIds = Object.fromEntries(
    topics.filter(({ name }) => repartitions.has(name)).map(({ name, id }) => [name, id]),
  );
  return { subtopologies: told, stores, ...(repartitions.size > 0 && { repartitionIds }) };
}

export function unloggedStoresOf(
  subtopologies: readonly Subtopology[],
  { stateDir, inMemoryStores }: Pick<StreamsSettings, 'stateDir' | 'inMemoryStores'>,
): UnloggedEntry[] {
  return subtopologies.flatMap(({ stores, changelogs, told }) =>
    stores
      .filter(({ name }) => !changelogs.has(name))
      .map(({ name, kind, isPersistent, changelog: { retentionMs, historyMs } }) => ({
        name,
        kind,
        subtopology: told.id,
        retentionMs,
        historyMs,
        isOnDisk: stateDir !== undefined && isPersistent && !inMemoryStores.includes(name),
      })),
  );
}

/** The partition counts that follow from the inputs, whatever the internal topics have now. */
export function neededPartitions(
  told: readonly StreamsSubtopology[],
  topics: readonly TopicDescription[],
): ReadonlyMap<string, number> {
  const inputs = new Set(told.flatMap(({ sourceTopics }) => sourceTopics));
  const sizes = sizesOf(topics.filter(({ name }) => inputs.has(name)));
  for (const { name, partitions } of fit(told, sizes).missingTopics) sizes.set(name, partitions);
  return sizes;
}

function feedsOf(store: string, nodes: readonly TopologyNode[]): string[] {
  const reached = new Set(
    nodes.filter(
      (node) => node.type === 'processor' && node.stores.has(store) && !node.readStores.has(store),
    ),
  );
  const topics = new Set<string>();
  // The loop also visits what is added to the set.
  for (const node of reached) {
    if (node.type === 'source') for (const topic of node.topics) topics.add(topic);
    for (const each of nodes) {
      const isParent = node.parents.some((name) => name === each.name);
      if (isParent || (each.type === 'sink' && topics.has(each.topic ?? ''))) reached.add(each);
    }
  }
  return [...topics].sort();
}

/** True also if that is unknown. */
export function mayFeed(repartition: string, { topics }: StoreEntry): boolean {
  return topics?.feeds.some((topic) => repartition.endsWith(`-${topic}`)) ?? true;
}

function neighborsOf(store: string, nodes: readonly TopologyNode[]): Omit<StoreTopics, 'feeds'> {
  const users = nodes.filter((node) => node.type === 'processor' && node.stores.has(store));
  const isParent = (parent: TopologyNode, { parents }: TopologyNode): boolean =>
    parents.some((name) => name === parent.name);
  const reach = (isNext: (from: TopologyNode, to: TopologyNode) => boolean): string[] => {
    const reached = new Set(users);
    // The loop also visits what is added to the set.
    for (const from of reached) for (const to of nodes) if (isNext(from, to)) reached.add(to);
    const topics = [...reached].flatMap((node) => {
      if (node.type === 'source') return node.topics;
      return node.type === 'sink' ? (node.topic ?? []) : [];
    });
    return topics.filter((topic) => !isGenerated(topic)).toSorted();
  };
  return { inputs: reach((from, to) => isParent(to, from)), outputs: reach(isParent) };
}

export function repartitionsOf({ subtopologies }: Manifest): string[] {
  return subtopologies.flatMap((each) => each.repartitionSourceTopics.map(({ name }) => name));
}

export function inputsOf({ subtopologies }: Manifest): string[] {
  return subtopologies.flatMap(({ sourceTopics }) => sourceTopics);
}

/** Whether the store is restored from an input instead of a changelog of its own. */
export function isInput(manifest: Manifest, { changelog }: StoreEntry): boolean {
  return inputsOf(manifest).includes(changelog);
}

export function entryOf({ stores }: Manifest, { changelog }: StoreEntry): StoreEntry | undefined {
  return stores.find((each) => each.changelog === changelog);
}

export function subtopologyOf(
  { subtopologies }: Manifest,
  { changelog }: StoreEntry,
): StreamsSubtopology | undefined {
  return subtopologies.find(({ changelogTopics }) =>
    changelogTopics.some(({ name }) => name === changelog),
  );
}

/** How long a changelog keeps records, as the settings of its topic. */
export function retentionSettings(
  subtopologies: readonly StreamsSubtopology[],
  changelog: string,
): [name: string, value: string][] {
  const topic = subtopologies
    .flatMap((each) => each.changelogTopics)
    .find(({ name }) => name === changelog);
  return Object.entries(topic?.configs ?? {}).filter(([name]) =>
    ['retention.ms', 'min.compaction.lag.ms'].includes(name),
  );
}
