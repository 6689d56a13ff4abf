/** Looks up where partitions begin and end, to decide what a store has to read. */
import {
  type Admin,
  isBrokerError,
  PartialError,
  SpecialTime,
  type TopicDescription,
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

/** A broker that is down must not hold up the error for a topic that is really missing. */
const EACH_BROKER_TIMEOUT_MS = 5000;

export async function findBounds(
  admin: Admin,
  topics: readonly string[],
  isWanted: (partition: TopicPartition & { readonly topicId: string }) => boolean,
  options: WaitOptions,
): Promise<readonly LogBounds[]> {
  if (topics.length === 0) return [];
  const described = await describeTopics(admin, [...new Set(topics)], options);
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

/** Brokers learn of a new topic at different times, so it is missing only if none of them knows it. */
async function describeTopics(
  admin: Admin,
  topics: readonly string[],
  options: WaitOptions,
): Promise<readonly TopicDescription[]> {
  try {
    return await admin.describeTopics(topics, options);
  } catch (error) {
    const causes = error instanceof PartialError ? [...error.failures.values()] : [error];
    if (!causes.every((cause) => isBrokerError(cause, 'UNKNOWN_TOPIC_OR_PARTITION'))) throw error;
    const { brokers } = await admin.describeCluster(options);
    const answers = brokers.map(({ id }) =>
      admin.describeTopics(topics, { ...options, broker: id, timeoutMs: EACH_BROKER_TIMEOUT_MS }),
    );
    return Promise.any(answers).catch(() => {
      throw options.signal?.aborted ? options.signal.reason : error;
    });
  }
}

export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
