/** Which topic a name meant at a time between two backups, if they do not have the same one. */
import { crc32c, type RecordView, readRecords } from '@odradek/wire/records';
import type { Archive } from '../archive.ts';
import { namesText } from '../job.ts';
import type { Manifest, PartitionCopy, TopicCopy } from '../manifest.ts';
import { hasRecords } from './restored-log.ts';

interface Between {
  readonly archive: Archive;
  readonly earlier: Manifest;
  readonly untilMs: number;
  readonly isWanted: (topic: TopicCopy) => boolean;
}

/** One that continues an earlier topic gets its id, so that the offsets of groups still count in it. */
export async function topicsAtTime(
  later: readonly TopicCopy[],
  { archive, earlier, untilMs, isWanted }: Between,
  warnings: string[],
): Promise<readonly TopicCopy[]> {
  const topics = new Map(later.map((topic) => [topic.name, topic]));
  const deleted: string[] = [];
  const recreated: string[] = [];
  for (const before of earlier.topics.filter(isWanted)) {
    const { name, id } = before;
    const after = topics.get(name);
    if (after?.id === id) continue;
    if (after !== undefined && (await isRestoredFrom(archive, before, after)))
      topics.set(name, { ...after, id });
    else if (after !== undefined && (await hasAnyRecord(archive, after, untilMs)))
      recreated.push(name);
    else {
      topics.set(name, before);
      deleted.push(name);
    }
  }
  if (deleted.length > 0)
    warnings.push(
      `deleted around that time, and restored as the backup ${earlier.id} has them, without later records: ${namesText(deleted)}`,
    );
  if (recreated.length > 0)
    warnings.push(
      `recreated before that time: ${namesText(recreated)}. Groups read them from the start, so reset an application that has counted the same records before. The former topics are in the backup ${earlier.id}, for --topic with --as`,
    );
  return [...topics.values()];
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
    const results = await compareEnds(archive, copy, other);
    if (results.has('different')) return false;
    hasSame ||= results.has('same');
  }
  return hasSame;
}

/** The last records of `before`, as far as `after` has records at their offsets. */
async function compareEnds(
  archive: Archive,
  before: PartitionCopy,
  after: PartitionCopy,
): Promise<ReadonlySet<'same' | 'different'>> {
  const results = new Set<'same' | 'different'>();
  const last = before.chunks.at(-1);
  const other =
    last &&
    (after.chunks.find(({ endOffset }) => endOffset >= last.endOffset) ?? after.chunks.at(-1));
  if (last === undefined || other === undefined) return results;
  const known = new Map<number, string>();
  for (const record of readRecords(await archive.readChunk(last)))
    known.set(record.offset, fingerprintOf(record));
  for (const record of readRecords(await archive.readChunk(other))) {
    const expected = known.get(record.offset);
    if (expected !== undefined)
      results.add(expected === fingerprintOf(record) ? 'same' : 'different');
  }
  return results;
}

function fingerprintOf({ timestamp, key, value }: RecordView): string {
  return `${timestamp} ${key && crc32c(key)} ${value && crc32c(value)}`;
}
