/** Creates the topics of a queue, and gives them and its group the settings that keep jobs safe. */
import type { Admin } from '../admin/admin.ts';
import type { ConfigResource } from '../admin/configs.ts';
import type { NewTopic } from '../admin/topics.ts';
import type { Client } from '../client.ts';
import { BrokerError, ClientError, isBrokerError, TimeoutError } from '../errors/errors.ts';
import type { QueueNames } from './names.ts';
import type { QueueOptions } from './options.ts';

type Configs = Readonly<Record<string, string>>;
type Layout = Pick<QueueOptions, 'partitions' | 'replicationFactor'>;

const NEW_TOPIC_POLL_MS = 20;
const NEW_TOPIC_POLLS_MAX = 1500;

const topicConfigs: Configs = {
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
};
const failedConfigs: Configs = { ...topicConfigs, 'errors.deadletterqueue.group.enable': 'true' };

/**
 * Returns the number of partitions. With the permission to write and no more, one can still add jobs to
 * a queue that exists: its workers check the settings.
 */
export async function setUpQueue(
  client: Client,
  names: QueueNames,
  { partitions = 1, replicationFactor }: Layout,
  purpose: 'adding' | 'working',
): Promise<number> {
  const admin = client.admin();
  const known = await partitionCountOf(admin, names.topic);
  try {
    // First, so that no broker knows the topic without knowing where the group starts.
    await ensureConfigs(admin, { type: 'group', name: names.group }, groupConfigs(names));
    const failed = { name: names.failedTopic, partitions: 1, replicationFactor };
    if ((await ensureTopic(client, failed, failedConfigs)) !== 1) {
      throw new ClientError(`the topic ${names.failedTopic} must have one partition`, {
        advice: 'Delete it, and the queue creates it again.',
      });
    }
    const topic = { name: names.topic, partitions, replicationFactor };
    return await ensureTopic(client, topic, topicConfigs);
  } catch (error) {
    if (!(error instanceof BrokerError) || error.isRetriable) throw error;
    const isDenied = error.error.endsWith('_AUTHORIZATION_FAILED');
    if (isDenied && purpose === 'adding' && known !== undefined) return known;
    const advice = isDenied
      ? `Setting it up needs Create, DescribeConfigs and AlterConfigs on the topics ${names.topic} and ${names.failedTopic}, and the last two on the group ${names.group}. An administrator can set it up with queue.addAll([]).`
      : error.advice;
    const message = `the queue in ${names.topic} cannot be set up: ${error.message}`;
    throw new ClientError(message, { advice, cause: error });
  }
}

function groupConfigs({ failedTopic }: QueueNames): Configs {
  return {
    'share.auto.offset.reset': 'earliest',
    'share.isolation.level': 'read_committed',
    // Above the deliveries after which a worker gives up: see `interruptions.ts`.
    'share.delivery.count.limit': '10',
    'errors.deadletterqueue.topic.name': failedTopic,
    'errors.deadletterqueue.copy.record.enable': 'true',
  };
}

async function ensureTopic(client: Client, topic: NewTopic, configs: Configs): Promise<number> {
  const admin = client.admin();
  const { name } = topic;
  let count = await partitionCountOf(admin, name);
  let isOwn = false;
  if (count === undefined) {
    try {
      await admin.createTopics([{ ...topic, configs }]);
      isOwn = true;
    } catch (error) {
      if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
    }
  }
  // Brokers learn of a new topic at different times.
  for (let polls = 0; count === undefined; polls++) {
    if (polls === NEW_TOPIC_POLLS_MAX)
      throw new TimeoutError(`the topic ${name} was created, but the brokers do not list it`);
    if (polls > 0) await client.world.clock.sleep(NEW_TOPIC_POLL_MS);
    count = await partitionCountOf(admin, name);
  }
  if (!isOwn) await ensureConfigs(admin, { type: 'topic', name }, configs);
  return count;
}

async function partitionCountOf(admin: Admin, topic: string): Promise<number | undefined> {
  try {
    return (await admin.describeTopics([topic]))[0]?.partitions.length;
  } catch (error) {
    if (isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return undefined;
    throw error;
  }
}

/** Changes only what differs, so that a queue that is set up needs no permission to alter. */
async function ensureConfigs(
  admin: Admin,
  resource: ConfigResource,
  wanted: Configs,
): Promise<void> {
  const [found] = await admin
    .describeConfigs([resource], { keys: Object.keys(wanted) })
    .catch((error: unknown) => {
      // Another process has just created the topic, and this broker does not know it yet.
      if (isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return [];
      throw error;
    });
  const values = new Map(found?.entries.map(({ name, value }) => [name, value]));
  const changes = Object.entries(wanted)
    .filter(([name, value]) => values.get(name) !== value)
    .map(([name, value]) => ({ name, operation: 'set' as const, value }));
  if (changes.length > 0) await admin.alterConfigs([{ ...resource, changes }]);
}
