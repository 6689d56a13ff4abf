/**
 * With `--until`, groups go back to the backup before that time. The state of a Streams application
 * must go back with its offsets, or it would count the records between the two again.
 */
import { isStreamsTopicOf } from '../../topics/roles.ts';
import type { GroupCopy, Manifest, TopicCopy } from '../manifest.ts';

export function isStateOf(groups: readonly GroupCopy[], { name }: TopicCopy): boolean {
  return groups.some(({ id }) => isStreamsTopicOf(id, name));
}

/** As the earlier backup has them. They are empty if it lacks them, or their application's offsets. */
export function earlierState(
  groups: readonly GroupCopy[],
  later: Manifest,
  earlier: Manifest | undefined,
): readonly TopicCopy[] {
  const isState = (topic: TopicCopy): boolean => isStateOf(groups, topic);
  const kept = earlier?.topics.filter((topic) => isStateOf(earlier.groups, topic)) ?? [];
  const names = new Set(kept.map(({ name }) => name));
  const added = later.topics.filter((topic) => isState(topic) && !names.has(topic.name));
  const emptied = added.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((copy) => ({
      ...copy,
      startOffset: 0,
      endOffset: 0,
      chunks: [],
    })),
  }));
  return [...kept, ...emptied];
}
