/** Looks up where partitions begin and end, to decide what a store has to read. */
import {
  type Admin,
  SpecialTime,
  type TopicPartition,
  type WaitOptions,
} from '@odradek/client/any-world';
import { termOfEpoch } from '@odradek/wire/sites';

export interface LogBounds extends TopicPartition {
  readonly topicId: string;
  /** Of the active site. In another term, the same offsets may have other records. */
  readonly term: number;
  readonly startOffset: number;
  /** The high watermark: committed records may lie behind a transaction that is still open. */
  readonly endOffset: number;
}

export async function findBounds(
  admin: Admin,
  topics: readonly string[],
  isWanted: (partition: TopicPartition & { readonly topicId: string }) => boolean,
  options: WaitOptions,
): Promise<readonly LogBounds[]> {
  if (topics.length === 0) return [];
  const described = await admin.describeTopics([...new Set(topics)], options);
  const partitions = described
    .flatMap(({ name, id, partitions }) =>
      partitions.map(({ partition, leaderEpoch }) => ({
        topic: name,
        topicId: id,
        partition,
        term: termOfEpoch(leaderEpoch),
      })),
    )
    .filter(isWanted);
  const offsetsAt = async (timestamp: number): Promise<ReadonlyMap<string, number>> => {
    const questions = partitions.map(({ topic, partition }) => ({ topic, partition, timestamp }));
    const found = await admin.listOffsets(questions, options);
    return new Map(found.map((each) => [nameOf(each), each.offset]));
  };
  const [starts, ends] = await Promise.all([
    offsetsAt(SpecialTime.earliest),
    offsetsAt(SpecialTime.latest),
  ]);
  return partitions.map((each) => ({
    ...each,
    startOffset: starts.get(nameOf(each)) ?? 0,
    endOffset: ends.get(nameOf(each)) ?? 0,
  }));
}

export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
