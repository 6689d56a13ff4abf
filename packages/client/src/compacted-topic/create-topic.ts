/** Creates topics that are missing, and checks that an existing one can hold a service's state. */
import { type Clock, ConfigError } from '@odradek/world';
import type { Admin } from '../admin/admin.ts';
import type { ServiceRole } from '../admin/internal-topics.ts';
import type { NewTopic } from '../admin/topics.ts';
import { isBrokerError } from '../errors/errors.ts';

export interface TopicLayout {
  readonly name: string;
  /** For a new topic. `single` if the order of all records matters, which is then checked. */
  readonly partitions: number | 'single';
  readonly replicationFactor: number;
  /** Is declared in the cluster. */
  readonly role?: ServiceRole;
  /** Further settings for a new topic. */
  readonly configs?: Readonly<Record<string, string>>;
}

const NEW_TOPIC_POLL_MS = 20;

/** Returns the number of partitions if the topic was there. For that, no permission to create is needed. */
export async function ensureTopic(
  admin: Admin,
  topic: NewTopic,
  options: { readonly signal?: AbortSignal } = {},
): Promise<number | undefined> {
  try {
    return (await admin.describeTopics([topic.name], options))[0]?.partitions.length;
  } catch (error) {
    if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
  }
  await admin.createTopics([topic], options).catch((error: unknown) => {
    if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
  });
  return undefined;
}

/** Returns the number of partitions. Throws `ConfigError` if the topic would lose `contents`. */
export async function ensureCompactedTopic(
  admin: Admin,
  { name, partitions, replicationFactor, configs: further }: TopicLayout,
  { clock, signal, contents }: { clock: Clock; signal: AbortSignal; contents: string },
): Promise<number> {
  const topic = {
    name,
    partitions: partitions === 'single' ? 1 : partitions,
    replicationFactor,
    configs: { ...further, 'cleanup.policy': 'compact' },
  };
  let count = await ensureTopic(admin, topic, { signal });
  const isNew = count === undefined;
  // Brokers learn of a new topic at different times.
  while (count === undefined) {
    await clock.sleep(NEW_TOPIC_POLL_MS, signal);
    count = await ensureTopic(admin, topic, { signal });
  }
  if (isNew) return count;
  const [configs] = await admin.describeConfigs([{ type: 'topic', name }], { signal });
  const policy = configs?.entries.find((each) => each.name === 'cleanup.policy')?.value ?? '';
  if (policy.includes('delete'))
    throw new ConfigError(
      `the topic ${name} has cleanup.policy=${policy}, which would delete ${contents}: set it to compact`,
    );
  if (partitions === 'single' && count !== 1)
    throw new ConfigError(`the topic ${name} must have one partition, and has ${count}`);
  return count;
}
