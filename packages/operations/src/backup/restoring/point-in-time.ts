/**
 * A time between two backups needs both. The later one has the records up to it, but may also have
 * the very deletion or change of a setting that is to be undone.
 */

import { isDeepStrictEqual } from 'node:util';
import { hasPolicy, type Manifest, type PartitionCopy, type TopicCopy } from '../manifest.ts';
import { type WarnedTopics, warningAbout } from './warnings.ts';

export function joinedTopics(
  topics: readonly TopicCopy[],
  earlier: Manifest | undefined,
): WarnedTopics {
  const earlierTopics = new Map(earlier?.topics.map((topic) => [topic.id, topic]));
  const joined = topics.map((topic) => {
    const before = earlierTopics.get(topic.id);
    const { configs, defaults } = before ?? topic;
    const partitions = topic.partitions.map((copy, index) =>
      joinedCopy(before?.partitions[index], copy),
    );
    return { ...topic, configs, defaults, partitions };
  });
  /** A topic that the earlier backup lacks is compared with itself. */
  const where = (test: (before: TopicCopy, after: TopicCopy) => boolean) =>
    topics.filter((topic) => test(earlierTopics.get(topic.id) ?? topic, topic));
  const hasGap = ({ id, partitions }: TopicCopy): boolean =>
    partitions.some(
      ({ startOffset }, index) =>
        startOffset > (earlierTopics.get(id)?.partitions[index]?.endOffset ?? 0),
    );
  const warnings = [
    warningAbout(
      topics.filter(hasGap),
      'backup.records-missed',
      (names) =>
        `records of ${names} were deleted before a backup had them, and may be from before that time`,
    ),
    warningAbout(
      where((before, after) => hasPolicy(before, 'compact') || hasPolicy(after, 'compact')),
      'backup.records-missed',
      (names) =>
        `in ${names}, changes may have been compacted away before a backup had them: such a key has an older value, or none`,
    ),
    warningAbout(
      where((a, b) => !isDeepStrictEqual([a.configs, a.defaults], [b.configs, b.defaults])),
      'restore.topic-changed',
      (names) =>
        `settings of ${names} changed around that time. They are taken from the backup before it, ${earlier?.id}`,
    ),
    warningAbout(
      where((before, after) => after.partitions.length > before.partitions.length),
      'restore.topic-changed',
      (names) => `${names} got more partitions around that time, and keep them`,
    ),
  ];
  return { topics: joined, warnings: warnings.flat() };
}

function joinedCopy(before: PartitionCopy | undefined, after: PartitionCopy): PartitionCopy {
  if (before === undefined) return after;
  return {
    ...before,
    endOffset: Math.max(before.endOffset, after.endOffset),
    chunks: [
      ...before.chunks,
      ...after.chunks.filter(({ endOffset }) => endOffset > before.endOffset),
    ],
  };
}
