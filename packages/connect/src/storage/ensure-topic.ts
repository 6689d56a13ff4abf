/** Creates topics that are missing. */
import { type Admin, isBrokerError, type NewTopic } from '@odradek/client';

/** Returns the number of partitions if the topic was there. For that, no permission to create is needed. */
export async function ensureTopic(admin: Admin, topic: NewTopic): Promise<number | undefined> {
  try {
    return (await admin.describeTopics([topic.name]))[0]?.partitions.length;
  } catch (error) {
    if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
  }
  await admin.createTopics([topic]).catch((error: unknown) => {
    if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
  });
  return undefined;
}

/** So that the default of 3 also works with a single broker. */
export async function possibleReplicas(admin: Admin, wanted: number): Promise<number> {
  return Math.min(wanted, (await admin.describeCluster()).brokers.length);
}
