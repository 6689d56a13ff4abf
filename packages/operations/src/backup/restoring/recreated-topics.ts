/** Which topic a name meant at a time between two backups, if they do not have the same one. */

import type { Archive } from '../archive.ts';
import type { Manifest, TopicCopy } from '../manifest.ts';
import { compareEnds } from './compare-copies.ts';
import { hasRecords } from './restored-log.ts';
import { type WarnedTopics, warningAbout } from './warnings.ts';

interface Between {
  readonly archive: Archive;
  readonly earlier: Manifest | undefined;
  readonly untilMs: number;
}

/**
 * `restored` names the topics in which the earlier offsets of groups still count, although they have a new id.
 * They are not joined with the earlier backup: their restore may have left records out on purpose.
 */
export async function topicsAtTime(
  later: readonly TopicCopy[],
  between: Between,
): Promise<WarnedTopics & { readonly restored: readonly string[] }> {
  const { earlier } = between;
  const byName = new Map(later.map((topic) => [topic.name, topic]));
  const fates = await Array.fromAsync(earlier?.topics ?? [], (before) =>
    fateOf(before, byName.get(before.name), between),
  );
  const {
    deleted = [],
    recreated = [],
    restored = [],
  } = Object.groupBy(earlier?.topics ?? [], (_, index) => fates[index] ?? 'same');
  for (const topic of deleted) byName.set(topic.name, topic);
  const warnings = [
    warningAbout(
      deleted,
      'restore.topic-changed',
      (names) =>
        `deleted or excluded around that time, and restored as the backup ${earlier?.id} has them, without later records: ${names}`,
    ),
    warningAbout(
      recreated,
      'restore.topic-changed',
      (names) =>
        `recreated around that time: ${names}. Groups read them from the start, so reset an application that has counted the same records before. Records that only the former topics had are in the backup ${earlier?.id}, for --topic with --as`,
    ),
    warningAbout(
      restored,
      'restore.topic-changed',
      (names) =>
        `restored around that time, and taken as that restore left them: ${names}. What it left out is in the backup ${earlier?.id}`,
    ),
  ];
  return {
    topics: [...byName.values()],
    restored: restored.map(({ name }) => name),
    warnings: warnings.flat(),
  };
}

/** A topic that was recreated only after the time counts as deleted. */
async function fateOf(
  before: TopicCopy,
  after: TopicCopy | undefined,
  { archive, untilMs }: Between,
): Promise<'same' | 'restored' | 'recreated' | 'deleted'> {
  if (after === undefined) return 'deleted';
  if (after.id === before.id) return 'same';
  if (await isRestoredFrom(archive, before, after)) return 'restored';
  return (await hasAnyRecord(archive, after, untilMs)) ? 'recreated' : 'deleted';
}

/**
 * After an unclean election or a restore of disks, the backups have different records at the same offsets.
 * A topic where that began before the time gets another id, so that nothing of the earlier backup counts for it.
 */
export async function splitAtLosses(
  topics: readonly TopicCopy[],
  between: Between,
): Promise<WarnedTopics> {
  const { earlier } = between;
  const earlierTopics = new Map(earlier?.topics.map((topic) => [topic.id, topic]));
  const losses = await Array.fromAsync(topics, (topic) =>
    lossOf(earlierTopics.get(topic.id), topic, between),
  );
  const { early = [], late = [] } = Object.groupBy(topics, (_, index) => losses[index] ?? 'none');
  const warnings = [
    warningAbout(
      early,
      'backup.log-truncated',
      (names) =>
        `${names} lost records before that time, which only the backup ${earlier?.id} has: restore that with --id, --topic and --as. In a whole cluster, groups read these topics from the start`,
    ),
    warningAbout(
      late,
      'backup.log-truncated',
      (names) =>
        `${names} lost records around that time. Those of the backup ${earlier?.id} are restored, and not what took their offsets`,
    ),
  ];
  return {
    topics: topics.map((topic, index) =>
      losses[index] === 'early' ? { ...topic, id: `${topic.id} after a loss` } : topic,
    ),
    warnings: warnings.flat(),
  };
}

/** `early` if other records took the lost ones' offsets before the time. */
async function lossOf(
  before: TopicCopy | undefined,
  after: TopicCopy,
  { archive, untilMs }: Between,
): Promise<'none' | 'early' | 'late'> {
  let [differentMs, isShorter] = [Infinity, false];
  for (const [index, copy] of before?.partitions.entries() ?? []) {
    const other = after.partitions[index] ?? copy;
    differentMs = Math.min(differentMs, (await compareEnds(archive, copy, other)).differentMs);
    isShorter ||= other.endOffset < copy.endOffset;
  }
  if (differentMs <= untilMs) return 'early';
  return isShorter || differentMs < Infinity ? 'late' : 'none';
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
