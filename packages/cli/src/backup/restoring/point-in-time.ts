/**
 * A time between two backups needs both. The later one has the records up to it, but may also have
 * the very deletion or change of a setting that is to be undone.
 */
import { isDeepStrictEqual } from 'node:util';
import { namesText } from '../job.ts';
import { hasPolicy, type Manifest, type PartitionCopy, type TopicCopy } from '../manifest.ts';

export function joinedTopics(
  topics: readonly TopicCopy[],
  earlier: Manifest | undefined,
  warnings: string[],
): readonly TopicCopy[] {
  const earlierTopics = new Map(earlier?.topics.map((topic) => [topic.id, topic]));
  const incomplete: string[] = [];
  const compacted: string[] = [];
  const altered: string[] = [];
  const grown: string[] = [];
  const joined = topics.map((topic) => {
    const before = earlierTopics.get(topic.id);
    const { configs, defaults } = before ?? topic;
    const isCompacted = hasPolicy(topic, 'compact') || hasPolicy(before ?? topic, 'compact');
    if (isCompacted) compacted.push(topic.name);
    if (!isDeepStrictEqual([configs, defaults], [topic.configs, topic.defaults]))
      altered.push(topic.name);
    if (topic.partitions.length > (before ?? topic).partitions.length) grown.push(topic.name);
    if (
      topic.partitions.some(
        ({ startOffset }, index) => startOffset > (before?.partitions[index]?.endOffset ?? 0),
      )
    )
      incomplete.push(topic.name);
    const partitions = topic.partitions.map((copy, index) =>
      joinedCopy(before?.partitions[index], copy),
    );
    return { ...topic, configs, defaults, partitions };
  });
  if (incomplete.length > 0)
    warnings.push(
      `records of ${namesText(incomplete)} were deleted before a backup had them, and may be from before that time`,
    );
  if (compacted.length > 0)
    warnings.push(
      `in ${namesText(compacted)}, changes may have been compacted away before a backup had them: such a key has an older value, or none`,
    );
  if (altered.length > 0)
    warnings.push(
      `settings of ${namesText(altered)} changed around that time. They are taken from the backup before it, ${earlier?.id}`,
    );
  if (grown.length > 0)
    warnings.push(`${namesText(grown)} got more partitions around that time, and keep them`);
  return joined;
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
