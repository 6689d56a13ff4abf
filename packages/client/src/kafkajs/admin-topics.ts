/** Topics, partitions and reassignments in KafkaJS's admin client. */
import { BrokerError, type Client, PartialError, type TopicDescription } from '../index.ts';
import type { ITopicConfig, TopicsAdmin } from './admin-types.ts';
import { checkList, checkNames, checkText } from './checks.ts';
import {
  KafkaJSAlterPartitionReassignmentsError,
  KafkaJSCreateTopicError,
  KafkaJSError,
  KafkaJSNonRetriableError,
} from './errors.ts';
import { asKafkaJSError, protocolFailureOf } from './failures.ts';
import type { Link } from './link.ts';
import { partitionMetadataOf } from './messages.ts';
import {
  KafkaJSAggregateError,
  KafkaJSDeleteTopicRecordsError,
  KafkaJSTimeout,
} from './more-errors.ts';
import { numberOf } from './offsets.ts';
import type { TopicPartitions } from './pauses.ts';

const LEADERS_MS_MAX = 5000;
const LEADERS_LOOK_MS = 100;

export function topicsAdmin(link: Link): TopicsAdmin {
  return {
    listTopics: () =>
      link.ask(async (client) => (await client.admin().listTopics()).map(({ name }) => name)),
    createTopics: async ({ topics, timeout, validateOnly = false, waitForLeaders = true }) => {
      checkNewTopics(topics);
      return link.change(async (client) => {
        const isNew = await create(client, topics, { validateOnly, ...within(timeout) });
        if (isNew && waitForLeaders && !validateOnly) {
          const names = topics.map(({ topic }) => topic);
          await leadersOf(link, client, names, timeout ?? LEADERS_MS_MAX);
        }
        return isNew;
      });
    },
    deleteTopics: async ({ topics, timeout }) => {
      checkList(topics, 'topics array');
      checkNames(topics, 'topics array');
      await link.change((client) => client.admin().deleteTopics(topics, within(timeout)));
    },
    createPartitions: async ({ topicPartitions, validateOnly = false, timeout }) => {
      checkList(topicPartitions, 'topic partitions array', { mayBeEmpty: false });
      checkNames(
        topicPartitions.map(({ topic }) => topic),
        'topic partitions array',
      );
      const grown = topicPartitions.map(({ topic: name, ...rest }) => ({ name, ...rest }));
      const options = { validateOnly, ...within(timeout) };
      await link.change((client) => client.admin().createPartitions(grown, options));
      return true;
    },
    fetchTopicMetadata: async ({ topics = [] } = { topics: [] }) => {
      for (const topic of topics) checkText(topic, 'topic');
      const names = topics.length === 0 ? undefined : topics;
      const described = await link.ask((client) => client.admin().describeTopics(names));
      return { topics: described.map(toMetadata) };
    },
    deleteTopicRecords: (options) => deleteRecords(link, options),
    ...reassignments(link),
  };
}

function reassignments(
  link: Link,
): Pick<TopicsAdmin, 'alterPartitionReassignments' | 'listPartitionReassignments'> {
  return {
    alterPartitionReassignments: async ({ topics, timeout }) => {
      checkList(topics, 'topics array');
      checkNames(
        topics.map(({ topic }) => topic),
        'topics array',
      );
      const moves = topics.flatMap(({ topic, partitionAssignment }) => {
        checkList(partitionAssignment, `partitions array of ${topic}:`);
        return partitionAssignment.map(({ partition, replicas }) => {
          checkNumbers([partition], `partition of ${topic}`);
          checkList(replicas, `replicas of ${topic}-${partition}:`);
          checkNumbers(replicas, `replicas of ${topic}-${partition}`);
          return { topic, partition, replicas };
        });
      });
      await link.change(async (client) => {
        try {
          await client.admin().alterReassignments(moves, within(timeout));
        } catch (error) {
          const keys = moves.map(({ topic, partition }) => `${topic}-${partition}`);
          throw combined(error, keys, 'Partitions were not reassigned', (said, key) => {
            const move = moves[keys.indexOf(key)];
            return new KafkaJSAlterPartitionReassignmentsError(said, move?.topic, move?.partition);
          });
        }
      });
    },
    listPartitionReassignments: async ({ topics, timeout } = {}) => {
      if (topics !== undefined && topics !== null) checkPlaces(topics);
      const ongoing = await link.ask((client) => client.admin().listReassignments(within(timeout)));
      const wanted = ongoing.filter(
        ({ topic, partition }) =>
          !topics ||
          topics.some((each) => each.topic === topic && each.partitions.includes(partition)),
      );
      return {
        topics: [...Map.groupBy(wanted, ({ topic }) => topic)].map(([topic, each]) => ({
          topic,
          // KafkaJS returns one of these names, but its types declare the other.
          name: topic,
          partitions: each.map(({ partition, replicas, addingReplicas, removingReplicas }) => ({
            partition,
            partitionIndex: partition,
            replicas: [...replicas],
            addingReplicas: [...addingReplicas],
            removingReplicas: [...removingReplicas],
          })),
        })),
      };
    },
  };
}

/** Returns false if all topics exist already. */
async function create(
  client: Client,
  topics: readonly ITopicConfig[],
  options: { readonly validateOnly: boolean; readonly timeoutMs?: number },
): Promise<boolean> {
  try {
    await client.admin().createTopics(topics.map(toNewTopic), options);
    return true;
  } catch (error) {
    const names = topics.map(({ topic }) => topic);
    const failure = combined(
      error,
      names,
      'Topics were not created',
      (said, topic) => new KafkaJSCreateTopicError(said, topic),
    );
    const isThere = (each: unknown): boolean =>
      each instanceof KafkaJSCreateTopicError && each.type === 'TOPIC_ALREADY_EXISTS';
    if (failure instanceof KafkaJSAggregateError && failure.errors.every(isThere)) return false;
    throw failure;
  }
}

function toNewTopic({ topic, replicaAssignment, configEntries = [], ...counts }: ITopicConfig) {
  const inOrder = replicaAssignment?.toSorted((a, b) => a.partition - b.partition);
  return {
    name: topic,
    partitions: counts.numPartitions,
    replicationFactor: counts.replicationFactor,
    assignments: inOrder?.map(({ replicas }) => replicas),
    configs: Object.fromEntries(configEntries.map(({ name, value }) => [name, value])),
  };
}

/** Waits until each partition has a leader. */
async function leadersOf(
  { world: { clock } }: Link,
  client: Client,
  names: readonly string[],
  timeoutMs: number,
): Promise<void> {
  const untilMs = clock.monotonicMs() + timeoutMs;
  while (clock.monotonicMs() < untilMs) {
    try {
      const topics = await client.admin().describeTopics(names);
      if (topics.every(({ partitions }) => partitions.every(({ leader }) => leader >= 0))) return;
    } catch (error) {
      if (!(error instanceof BrokerError || error instanceof PartialError)) throw error;
      if (!error.isRetriable) throw error;
    }
    await clock.sleep(LEADERS_LOOK_MS);
  }
  throw new KafkaJSTimeout(`Not all partitions had a leader within ${timeoutMs} ms`);
}

async function deleteRecords(
  link: Link,
  { topic, partitions }: Parameters<TopicsAdmin['deleteTopicRecords']>[0],
): Promise<void> {
  checkText(topic, 'topic');
  if (!partitions || partitions.length === 0) {
    throw new KafkaJSNonRetriableError('Invalid partitions');
  }
  const failed = await link.ask((client) =>
    Promise.all(
      partitions.map(async ({ partition, offset }) => {
        const due = { topic, partition, beforeOffset: numberOf(offset) };
        try {
          await client.admin().deleteRecords([due]);
          return [];
        } catch (thrown) {
          const error = asKafkaJSError(thrown);
          const known = error instanceof KafkaJSError ? error : new KafkaJSError(error);
          return [{ partition, offset, error: known }];
        }
      }),
    ),
  );
  if (failed.some((each) => each.length > 0)) {
    throw new KafkaJSDeleteTopicRecordsError({ topic, partitions: failed.flat() });
  }
}

/** Combines several errors of a broker into one. */
function combined(
  thrown: unknown,
  keys: readonly string[],
  message: string,
  make: (said: ReturnType<typeof protocolFailureOf>, key: string) => Error,
): unknown {
  if (thrown instanceof BrokerError) {
    return new KafkaJSAggregateError(message, [make(protocolFailureOf(thrown), keys[0] ?? '')]);
  }
  if (!(thrown instanceof PartialError)) return thrown;
  const errors = [...thrown.failures].map(([key, error]) =>
    error instanceof BrokerError ? make(protocolFailureOf(error), key) : asKafkaJSError(error),
  );
  return new KafkaJSAggregateError(message, errors);
}

function toMetadata({ name, partitions }: TopicDescription) {
  return {
    name,
    partitions: partitions.map(({ partition: index, ...rest }) =>
      partitionMetadataOf({ ...rest, index }),
    ),
  };
}

function checkPlaces(topics: readonly TopicPartitions[]): void {
  checkList(topics, 'topics array');
  checkNames(
    topics.map(({ topic }) => topic),
    'topics array',
  );
  for (const { topic, partitions } of topics) {
    checkList(partitions, `partitions of ${topic}:`);
    checkNumbers(partitions, `partitions of ${topic}`);
  }
}

function checkNewTopics(topics: readonly ITopicConfig[]): void {
  checkList(topics, 'topics array');
  checkNames(
    topics.map(({ topic }) => topic),
    'topics array',
  );
  for (const { topic, configEntries } of topics) {
    if (configEntries === undefined || configEntries === null) continue;
    const what = `configEntries for topic "${topic}"`;
    checkList(configEntries, `${what}:`);
    for (const [index, entry] of configEntries.entries()) {
      for (const property of ['name', 'value'] as const) {
        if (typeof entry?.[property] === 'string') continue;
        throw new KafkaJSNonRetriableError(`Invalid ${what}: entry ${index} has no "${property}"`);
      }
    }
  }
}

function checkNumbers(values: readonly unknown[], what: string): void {
  for (const value of values) {
    if (typeof value === 'number' && value >= 0) continue;
    throw new KafkaJSNonRetriableError(`Invalid ${what}: ${String(value)}`);
  }
}

function within(timeoutMs: number | undefined): { readonly timeoutMs?: number } {
  return timeoutMs === undefined ? {} : { timeoutMs };
}
