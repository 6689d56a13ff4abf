/** Looks up what the path of a request names. */
import {
  type PartitionDescription,
  SpecialTime,
  type TopicDescription,
  type TopicPartition,
} from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { codes } from '../base/errors.ts';
import { partitionIn, topicIn } from '../base/names.ts';
import type { Session } from './session.ts';

export async function describeTopic(
  { admin }: Session,
  params: { readonly topic: string },
  options: { readonly includeOperations?: boolean } = {},
): Promise<TopicDescription> {
  const [topic] = await admin.describeTopics([topicIn(params)], options);
  if (topic !== undefined && topic.partitions.length > 0) return topic;
  throw new HttpError(codes.unavailable, `The topic ${params.topic} is still being created.`);
}

/** Without this check, a caller who may only describe a topic would be refused after the response has begun. */
export async function describeReadable(session: Session, name: string): Promise<TopicDescription> {
  const topic = await describeTopic(session, { topic: name }, { includeOperations: true });
  // Brokers before Kafka 2.3 tell none.
  const { operations = [] } = topic;
  if (operations.length === 0 || operations.includes('read')) return topic;
  throw new HttpError(
    codes.forbidden,
    `The user lacks the permission Read on the topic ${name}. An administrator can grant it with odradek acls add.`,
  );
}

/** Throws 403. Any other trouble is left for the write to meet, since a new topic is not yet known to all brokers. */
export async function checkWritable(session: Session, name: string): Promise<void> {
  const topic = await describeTopic(session, { topic: name }, { includeOperations: true }).catch(
    () => undefined,
  );
  const operations = topic?.operations ?? [];
  if (operations.length === 0 || operations.includes('write')) return;
  throw new HttpError(
    codes.forbidden,
    `The user lacks the permission Write on the topic ${name}. An administrator can grant it with odradek acls add.`,
  );
}

export async function describePartition(
  session: Session,
  params: { readonly topic: string; readonly partition: string },
): Promise<PartitionDescription> {
  const { name, partitions } = await describeTopic(session, params);
  const found = partitions[partitionIn(params)];
  if (found !== undefined) return found;
  throw new HttpError(
    codes.noPartition,
    `The topic ${name} has no partition ${params.partition}: it has ${partitions.length}.`,
  );
}

/** The first offset, and that after the last record. */
export async function offsetRangeOf(
  { admin }: Session,
  partition: TopicPartition,
): Promise<{ readonly start: number; readonly end: number }> {
  const offsetAt = async (timestamp: number): Promise<number> =>
    (await admin.listOffsets([{ ...partition, timestamp }]))[0]?.offset ?? 0;
  return { start: await offsetAt(SpecialTime.earliest), end: await offsetAt(SpecialTime.latest) };
}
