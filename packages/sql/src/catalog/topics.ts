/** Finds the topic that a name in a statement means, among those that the user may read. */
import {
  type AclOperation,
  type Admin,
  isBrokerError,
  TimeoutError,
  type TopicDescription,
} from '@odradek/client';
import { nearestName } from '@odradek/world/text';
import { namesOf } from '../model/names.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { quotedName } from '../model/types.ts';

const BROKER_MS_MAX = 2000;

export async function readableTopics(admin: Admin, signal?: AbortSignal): Promise<string[]> {
  const topics = await withOperations(admin, undefined, signal);
  return topics
    .filter((topic) => !topic.isInternal && allows(topic, 'read'))
    .map(({ name }) => name)
    .sort();
}

/** `path` has the parts of a name with dots. The exact name comes before one in another case. */
export async function findTopic(
  admin: Admin,
  path: readonly string[],
  database?: string,
): Promise<TopicDescription> {
  const names = namesOf(path, database);
  for (const name of names) {
    const topic = await describe(admin, name);
    if (topic !== undefined) return readable(topic);
  }
  const known = await readableTopics(admin);
  const wanted = names.map((name) => name.toLowerCase());
  const [only, ...others] = known.filter((name) => wanted.includes(name.toLowerCase()));
  const found = only !== undefined && others.length === 0 && (await describe(admin, only));
  if (found) return found;
  throw unknownTopic(names.at(-1) ?? '', known);
}

/** Brokers before Kafka 2.3 do not list the operations, and refuse them only when they are tried. */
export function allows({ operations }: TopicDescription, operation: AclOperation): boolean {
  return operations === undefined || operations.includes(operation);
}

function readable(topic: TopicDescription): TopicDescription {
  if (allows(topic, 'read')) return topic;
  throw new SqlError(
    sqlStates.notPermitted,
    `You may not read the topic ${topic.name}. That needs an ACL that allows Read on it.`,
  );
}

async function describe(admin: Admin, name: string): Promise<TopicDescription | undefined> {
  const topic = await topicNamed(admin, name);
  return typeof topic === 'string' ? undefined : topic;
}

/** With the operations that the caller may do. */
export async function topicNamed(
  admin: Admin,
  name: string,
): Promise<TopicDescription | 'missing' | 'hidden'> {
  if (!/^[\w.-]{1,249}$/.test(name)) return 'missing';
  try {
    return (await withOperations(admin, [name]))[0] ?? 'missing';
  } catch (error) {
    // A user without any right to a name gets the same answer whether or not the topic exists.
    if (isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED')) return 'hidden';
    if (isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return 'missing';
    throw error;
  }
}

/**
 * Asks all brokers, since one that is cut off or hangs answers from old metadata. `undefined` if none
 * knows the topic by this id. Rejects if most of them do not answer.
 */
export async function topicAtAnyBroker(
  admin: Admin,
  { name, id }: Pick<TopicDescription, 'name' | 'id'>,
): Promise<TopicDescription | undefined> {
  const { brokers } = await admin.describeCluster();
  const ask = (broker: number) =>
    admin.describeTopics([name], { broker, timeoutMs: BROKER_MS_MAX }).catch((error: unknown) => {
      if (isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return [];
      throw error;
    });
  const outcomes = await Promise.allSettled(brokers.map((broker) => ask(broker.id)));
  const answers = outcomes.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const found = answers.flat().find((topic) => topic.id === id);
  if (found !== undefined || answers.length > brokers.length / 2) return found;
  throw new TimeoutError(`too few brokers tell whether the topic ${name} exists`);
}

function withOperations(admin: Admin, names: readonly string[] | undefined, signal?: AbortSignal) {
  return admin.describeTopics(names, { includeOperations: true, signal });
}

function unknownTopic(name: string, known: readonly string[]): SqlError {
  const similar = nearestName(name, known) ?? known.find((each) => each.endsWith(`.${name}`));
  if (similar === undefined && /^(pg_|information_schema\.)/i.test(name))
    return new SqlError(
      sqlStates.unknownTable,
      `The table ${name} does not exist: the catalog of PostgreSQL 15 has none, and you may read no topic of that name.`,
    );
  const advice =
    similar === undefined
      ? 'SHOW TABLES lists the topics.'
      : `Did you mean ${quotedName(similar)}?`;
  return new SqlError(
    sqlStates.unknownTable,
    `The topic ${name} does not exist, or you may not read it. ${advice}`,
  );
}
