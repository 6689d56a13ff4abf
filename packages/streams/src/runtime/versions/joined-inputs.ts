/** Inputs that meet in a join or a store must have the same number of partitions. */
import type { TopicSizes } from '../group/topic-sizes.ts';
import {
  entryOf,
  type Manifest,
  mayFeed,
  repartitionsOf,
  type StoreEntry,
  subtopologyOf,
} from './manifest.ts';

/** For each topic of such a join, the join's topics with their numbers of partitions. */
export function misfitsOf({ subtopologies }: Manifest, sizes: TopicSizes): Map<string, string> {
  const problems = new Map<string, string>();
  for (const { copartitioned, repartitionSourceTopics } of subtopologies)
    for (const topics of copartitioned) {
      // A repartition without a number of its own gets that of the others.
      const fixed = topics.flatMap((topic) => {
        const repartition = repartitionSourceTopics.find(({ name }) => name === topic);
        const count = (repartition ? repartition.partitions : sizes.get(topic)) ?? 0;
        return count > 0 ? { topic, count } : [];
      });
      if (new Set(fixed.map(({ count }) => count)).size < 2) continue;
      const listed = fixed.map(({ topic, count }) => `${topic} (${count})`).join(', ');
      for (const { topic } of fixed) problems.set(topic, listed);
    }
  return problems;
}

/** The inputs of a store with their numbers of partitions, if those differ: equal keys are then in different tasks. */
export function unequalInputsOf(
  store: StoreEntry,
  manifest: Manifest,
  counts: TopicSizes,
): string | undefined {
  const own = subtopologyOf(manifest, store);
  const inputs = (store.topics?.inputs ?? []).flatMap((input) => {
    const repartition = own?.repartitionSourceTopics.find(({ name }) => name.endsWith(`-${input}`));
    const count = counts.get(own?.sourceTopics.includes(input) ? input : (repartition?.name ?? ''));
    return count === undefined ? [] : { input, count };
  });
  if (new Set(inputs.map(({ count }) => count)).size < 2) return undefined;
  return inputs.map(({ input, count }) => `${input} (${count})`).join(', ');
}

export function isJoined({ subtopologies }: Manifest, topic: string): boolean {
  return subtopologies.some(({ copartitioned }) => copartitioned.flat().includes(topic));
}

/** Whether more repartitions are joined with the table than before. Their names may be generated, and shift. */
export function joinsNewRepartition(store: StoreEntry, before: Manifest, next: Manifest): boolean {
  const old = entryOf(before, store);
  // A version of an earlier release has not stored what feeds its tables.
  const known = old?.topics === undefined ? store : old;
  return joinedRepartitionCount(store, next) > joinedRepartitionCount(known, before);
}

/** Those that are joined with an input that fills the table, and do not fill it themselves. */
function joinedRepartitionCount(store: StoreEntry, manifest: Manifest): number {
  return manifest.subtopologies
    .flatMap(({ copartitioned }) => copartitioned)
    .filter((topics) => topics.some((topic) => store.topics?.feeds.includes(topic)))
    .flat()
    .filter((topic) => repartitionsOf(manifest).includes(topic) && !mayFeed(topic, store)).length;
}
