/** Which topic a name meant at a time between two backups, if they do not have the same one. */
import type { Archive } from '../archive.ts';
import { namesText } from '../job.ts';
import type { Manifest, TopicCopy } from '../manifest.ts';
import { compareEnds } from './compare-copies.ts';
import { hasRecords } from './restored-log.ts';

interface Between {
  readonly archive: Archive;
  readonly earlier: Manifest;
  readonly untilMs: number;
}

/**
 * `restored` names the topics in which the earlier offsets of groups still count, although they have a new id.
 * They are not joined with the earlier backup: their restore may have left records out on purpose.
 */
export async function topicsAtTime(
  later: readonly TopicCopy[],
  { archive, earlier, untilMs }: Between,
  isWanted: (topic: TopicCopy) => boolean,
  warnings: string[],
): Promise<{ readonly topics: readonly TopicCopy[]; readonly restored: readonly string[] }> {
  const topics = new Map(later.map((topic) => [topic.name, topic]));
  const deleted: string[] = [];
  const recreated: string[] = [];
  const restored: string[] = [];
  for (const before of earlier.topics.filter(isWanted)) {
    const { name, id } = before;
    const after = topics.get(name);
    if (after?.id === id) continue;
    if (after !== undefined && (await isRestoredFrom(archive, before, after))) restored.push(name);
    else if (after !== undefined && (await hasAnyRecord(archive, after, untilMs)))
      recreated.push(name);
    else {
      topics.set(name, before);
      deleted.push(name);
    }
  }
  if (deleted.length > 0)
    warnings.push(
      `deleted or excluded around that time, and restored as the backup ${earlier.id} has them, without later records: ${namesText(deleted)}`,
    );
  if (recreated.length > 0)
    warnings.push(
      `recreated around that time: ${namesText(recreated)}. Groups read them from the start, so reset an application that has counted the same records before. Records that only the former topics had are in the backup ${earlier.id}, for --topic with --as`,
    );
  if (restored.length > 0)
    warnings.push(
      `restored around that time, and taken as that restore left them: ${namesText(restored)}. What it left out is in the backup ${earlier.id}`,
    );
  return { topics: [...topics.values()], restored };
}

/**
 * After an unclean election or a restore of disks, the backups have different records at the same offsets.
 * A topic where that began before the time gets another id, so that nothing of the earlier backup counts for it.
 */
export async function splitAtLosses(
  topics: readonly TopicCopy[],
  { archive, earlier, untilMs }: Between,
  warnings: string[],
): Promise<readonly TopicCopy[]> {
  const earlierTopics = new Map(earlier.topics.map((topic) => [topic.id, topic]));
  const [early, late]: [string[], string[]] = [[], []];
  const split = await Array.fromAsync(topics, async (topic) => {
    let [differentMs, isShorter] = [Infinity, false];
    for (const [index, before] of earlierTopics.get(topic.id)?.partitions.entries() ?? []) {
      const after = topic.partitions[index] ?? before;
      differentMs = Math.min(differentMs, (await compareEnds(archive, before, after)).differentMs);
      isShorter ||= after.endOffset < before.endOffset;
    }
    if (differentMs <= untilMs) {
      early.push(topic.name);
      return { ...topic, id: `${topic.id} after a loss` };
    }
    if (isShorter || differentMs < Infinity) late.push(topic.name);
    return topic;
  });
  if (early.length > 0)
    warnings.push(
      `${namesText(early)} lost records before that time, which only the backup ${earlier.id} has: restore that with --id, --topic and --as. In a whole cluster, groups read these topics from the start`,
    );
  if (late.length > 0)
    warnings.push(
      `${namesText(late)} lost records around that time. Those of the backup ${earlier.id} are restored, and not what took their offsets`,
    );
  return split;
}

async function hasAnyRecord(archive: Archive, topic: TopicCopy, untilMs: number): Promise<boolean> {
  for (const copy of topic.partitions)
    if (await hasRecords(archive, { copy, untilMs })) return true;
  return false;
}

/** A restore gives a topic a new id, but keeps its records at their offsets. */
async function isRestoredFrom(
  archive: Archive,
  before: TopicCopy,
  after: TopicCopy,
): Promise<boolean> {
  let hasSame = false;
  for (const [index, copy] of before.partitions.entries()) {
    const other = after.partitions[index];
    if (other === undefined || other.endOffset < copy.endOffset) return false;
    const result = await compareEnds(archive, copy, other);
    if (result.differentMs < Infinity) return false;
    hasSame ||= result.hasSame;
  }
  return hasSame;
}
