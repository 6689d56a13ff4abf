/** The `--delete-offsets` action of Kafka's group tools. */
import { type Admin, BrokerError, PartialError, type TopicPartition } from '@odradek/client';
import { keyOf } from '@odradek/monitoring/lag';
import { somePartitions } from '@odradek/operations/offsets';
import type { Context } from '../process/context.ts';
import { statusTable } from './consumer-groups-output.ts';
import { isClientError, javaMessage, javaText } from './java-errors.ts';

type Outcome = TopicPartition & { readonly status: string };

/** Topics as in the options: all partitions, or only some. */
export async function deleteTopicOffsets(
  admin: Admin,
  groupId: string,
  topics: readonly string[],
  context: Context,
): Promise<void> {
  const unknown: Outcome[] = [];
  const partitions = topics.filter((text) => text.includes(':')).flatMap(somePartitions);
  for (const topic of topics.filter((text) => !text.includes(':'))) {
    try {
      const [described] = await admin.describeTopics([topic], { timeoutMs: 1000 });
      for (const { partition } of described?.partitions ?? [])
        partitions.push({ topic, partition });
    } catch (error) {
      if (!isClientError(error)) throw error;
      const cause = error.cause instanceof BrokerError ? error.cause : error;
      unknown.push({ topic, partition: -1, status: `Error: ${javaText(cause)}` });
    }
  }
  await deleteOffsets(admin, groupId, { partitions, unknown }, context);
}

/** Prints the result for each partition, also for partitions that do not exist. */
export async function deleteOffsets(
  admin: Admin,
  groupId: string,
  how: { readonly partitions: readonly TopicPartition[]; readonly unknown?: readonly Outcome[] },
  context: Context,
): Promise<void> {
  const { partitions, unknown = [] } = how;
  let top: BrokerError | undefined;
  let failures: ReadonlyMap<string, unknown> = new Map();
  try {
    if (partitions.length > 0) await admin.deleteGroupOffsets(groupId, partitions);
  } catch (error) {
    if (error instanceof PartialError) failures = error.failures;
    else if (error instanceof BrokerError) top = error;
    else throw error;
  }
  const outcomes = partitions.map(({ topic, partition }) => {
    const error = failures.get(keyOf({ topic, partition })) ?? top;
    const status = error === undefined ? 'Successful' : `Error: ${javaText(error)}`;
    return { topic, partition, status };
  });
  const [first] = failures.values();
  context.print(verdict(groupId, top ?? (first instanceof BrokerError ? first : undefined)));
  context.print(statusTable([...unknown, ...outcomes]));
}

function verdict(groupId: string, error: BrokerError | undefined): string {
  switch (error?.error) {
    case undefined:
      return `Request succeeded for deleting offsets from group ${groupId}.`;
    case 'INVALID_GROUP_ID':
    case 'GROUP_ID_NOT_FOUND':
    case 'GROUP_AUTHORIZATION_FAILED':
    case 'NON_EMPTY_GROUP':
      return `\nError: ${javaMessage(error)}`;
    case 'GROUP_SUBSCRIBED_TO_TOPIC':
    case 'TOPIC_AUTHORIZATION_FAILED':
    case 'UNKNOWN_TOPIC_OR_PARTITION':
      return '\nError: Encountered some partition-level error, see the follow-up details.';
    default:
      return `\nError: Encountered some unknown error: ${error?.error}`;
  }
}
