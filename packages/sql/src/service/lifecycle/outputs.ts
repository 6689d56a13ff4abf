/** Makes the topics and schemas of a view, with the rights of its owner. */
import {
  type Admin,
  BrokerError,
  isBrokerError,
  SpecialTime,
  type TopicDescription,
} from '@odradek/client';
import { type RegistryClient, RegistryError } from '@odradek/client/schema-registry';
import { offsetsAt } from '@odradek/records';
import { pauseOn } from '@odradek/world';
import { allows, topicNamed } from '../../catalog/topics.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { Plan } from '../../views/plan/plan.ts';
import type { SchemaIds } from '../../views/records/output-encoder.ts';
import { outputSchemas } from '../../views/records/output-schemas.ts';
import type { OwnParts } from './parts.ts';
import { demandCreation, refusal } from './user-rights.ts';

export interface WantedTopic {
  readonly name: string;
  readonly partitions: number;
  readonly policy: 'compact' | 'delete';
}

const DEED = 'create this view';
const KNOWN_POLL_MS = 50;
const KNOWN_POLLS_MAX = 200;

/**
 * Checks that the view can have this topic, and changes nothing. Resolves with its id if an interrupted statement
 * has left it: it was never written, and is as that would have made it.
 */
export async function leftTopicId(
  admin: Admin,
  wanted: WantedTopic,
  hasOwnSchema: () => Promise<boolean>,
): Promise<string | undefined> {
  const topic = await topicNamed(admin, wanted.name);
  if (topic === 'hidden') throw refusal(DEED, 'Create and Write', wanted.name);
  await demandCreation(admin, wanted.name, DEED);
  if (topic === 'missing') return undefined;
  if ((await isUnused(admin, topic, wanted)) && (await hasOwnSchema())) return topic.id;
  throw topicExists(wanted.name);
}

/** Resolves with its id. Of two statements at a time, only one gets it. */
export async function createTopic(admin: Admin, wanted: WantedTopic): Promise<string> {
  const { name, partitions, policy } = wanted;
  try {
    const configs = { 'cleanup.policy': policy };
    const [created] = await admin.createTopics([{ name, partitions, configs }]);
    return created?.id ?? '';
  } catch (error) {
    if (isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw topicExists(name);
    if (!(error instanceof BrokerError) || error.isRetriable) throw error;
    const message = `The cluster has refused the topic ${name}: ${error.message}`;
    throw new SqlError(sqlStates.invalidStatement, message);
  }
}

/** Waits until the brokers know the new topic, since only then do they tell the rights on it. */
export async function demandWriting(
  { platform, stopping }: OwnParts,
  admin: Admin,
  name: string,
): Promise<void> {
  let topic = await topicNamed(admin, name);
  for (let count = 0; topic === 'missing' && count < KNOWN_POLLS_MAX; count++) {
    await pauseOn(platform.clock, KNOWN_POLL_MS, stopping);
    topic = await topicNamed(admin, name);
  }
  if (typeof topic === 'string' || !allows(topic, 'write')) throw refusal(DEED, 'Write', name);
}

export async function registerSchemas(
  registry: RegistryClient,
  topic: string,
  { output }: Plan,
): Promise<SchemaIds> {
  const { key, value } = outputSchemas(topic, output);
  const register = async (subject: string, schema: string): Promise<number> => {
    try {
      return (await registry.register(subject, { schema }, { asLatest: true })).id;
    } catch (error) {
      if (!(error instanceof RegistryError) || error.isRetriable) throw error;
      const isDenied = error.status === 401 || error.status === 403;
      const advice = isDenied
        ? ''
        : ' If an earlier topic has left that subject, delete it. If its readers can take the change, set its compatibility to NONE.';
      throw new SqlError(
        isDenied ? sqlStates.notPermitted : sqlStates.invalidStatement,
        `The schema registry has refused the schema for ${subject}: ${error.message}.${advice}`,
      );
    }
  };
  return {
    value: await register(`${topic}-value`, value),
    key: key === undefined ? undefined : await register(`${topic}-key`, key),
  };
}

/** The schemas are registered before the topic is created, and are named after the view. */
export async function isRegistered(
  registry: RegistryClient,
  topic: string,
  { output }: Plan,
): Promise<boolean> {
  try {
    await registry.lookUp(`${topic}-value`, { schema: outputSchemas(topic, output).value });
    return true;
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return false;
    throw error;
  }
}

async function isUnused(
  admin: Admin,
  topic: TopicDescription,
  { name, partitions, policy }: WantedTopic,
): Promise<boolean> {
  if (topic.partitions.length !== partitions || !allows(topic, 'write')) return false;
  const ends = await offsetsAt(
    admin,
    name,
    topic.partitions,
    SpecialTime.latest,
    'read_uncommitted',
  );
  if (ends.values().some((end) => end > 0)) return false;
  if (!allows(topic, 'describe_configs')) return true;
  const [settings] = await admin.describeConfigs([{ type: 'topic', name }]);
  return settings?.entries.find((entry) => entry.name === 'cleanup.policy')?.value === policy;
}

function topicExists(name: string): SqlError {
  return new SqlError(
    sqlStates.duplicateTable,
    `The topic ${name} exists already, and a view writes only topics of its own. Choose another name, or delete the topic. If it comes back, a consumer such as a sink creates it: stop that until the view exists.`,
  );
}
