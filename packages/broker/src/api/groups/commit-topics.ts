/** The topics of OffsetCommit and TxnOffsetCommit: which may be read, which exist, and the answer for each. */
import { type CommitTopic, NO_TOPIC_ID, type PartitionErrors } from '@odradek/machines/groups';
import type * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import type { AccessTo } from '../access/access.ts';
import { split, topicCode } from '../access/refusals.ts';
import type { BrokerParts } from '../broker-parts.ts';
import { TopicErrors } from './topic-errors.ts';

type Topics = wire.OffsetCommitRequest['topics'];
type Answers = TopicErrors['topics'];

/** The same error for every partition. */
export function refusedAs(topics: Topics, code: number): Answers {
  return topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: code })),
  }));
}

export function readableTopics(
  topics: Topics,
  access: AccessTo<'Read Topic'>,
): { readonly allowed: Topics; readonly refused: Answers } {
  const { allowed, refused } = split(
    topics,
    (topic) => access.isUnknownId(topic) || access.may('Read', 'Topic', access.nameOf(topic)),
  );
  return { allowed, refused: refusedAs(refused, topicCode.errorCode) };
}

export class CommitTopics {
  /** Only the partitions that exist. */
  readonly existing: CommitTopic[] = [];
  readonly #errors = new TopicErrors();

  constructor(topics: Topics, namedBy: 'id' | 'name', broker: BrokerParts) {
    for (const topic of topics) this.#add(topic, namedBy === 'id', broker);
  }

  /** The answer of the coordinator, and the errors of the partitions that do not exist. */
  answer(reply: PartitionErrors): Answers {
    const answered = reply.errorCode === errorCode.NONE ? reply.topics : this.existing;
    for (const { topic: name, topicId, partitions } of answered) {
      for (const partition of partitions) {
        const error = 'errorCode' in partition ? partition.errorCode : reply.errorCode;
        this.#errors.add({ name, topicId }, partition.partitionIndex, error);
      }
    }
    return this.#errors.topics;
  }

  /** The answer if the coordinator gave only this code, or was not asked. */
  answerAll(code: number): Answers {
    return this.answer({ errorCode: code, topics: [] });
  }

  #add(topic: Topics[number], byId: boolean, broker: BrokerParts): void {
    const { topics, topicsById } = broker.metadata.state;
    const known = byId ? topicsById.get(topic.topicId) : topics.get(topic.name);
    if (known === undefined) {
      const error = byId ? errorCode.UNKNOWN_TOPIC_ID : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
      const named = byId
        ? { name: '', topicId: topic.topicId }
        : { ...topic, topicId: NO_TOPIC_ID };
      for (const { partitionIndex } of topic.partitions)
        this.#errors.add(named, partitionIndex, error);
      return;
    }
    const { name, id: topicId } = known;
    const partitions = topic.partitions.filter(({ partitionIndex }) => {
      if (known.partitions[partitionIndex] !== undefined) return true;
      this.#errors.add({ name, topicId }, partitionIndex, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return false;
    });
    if (partitions.length > 0) this.existing.push({ topic: name, topicId, partitions });
  }
}
