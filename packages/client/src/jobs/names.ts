/** The topics and the group of a queue. */
import { stagingTopicOf } from '@odradek/wire/delays';
import * as shapes from '../arguments/shapes.ts';
import type { Client } from '../client.ts';
import { UsageError } from '../errors/errors.ts';
import type { WaitOptions } from '../waiting/abort.ts';

/** The topics and the share group that hold a queue. */
export interface QueueNames {
  readonly topic: string;
  readonly delayedTopic: string;
  readonly failedTopic: string;
  readonly group: string;
}

const PREFIX = 'jobs.';
/** Brokers write dead letters only to topics that begin with `dlq.`. */
const FAILED_PREFIX = `dlq.${PREFIX}`;

export function namesOf(queue: string): QueueNames {
  shapes.check(queue, shapes.text, 'the name of a queue');
  if (!/^[\w.-]{1,200}$/.test(queue)) {
    throw new UsageError(
      `${JSON.stringify(queue)} is no name for a queue: use 1 to 200 ASCII letters, digits, ".", "_" or "-"`,
    );
  }
  const topic = PREFIX + queue;
  const failedTopic = FAILED_PREFIX + queue;
  return { topic, delayedTopic: stagingTopicOf(topic), failedTopic, group: topic };
}

/** The names of the queues whose topics the client may describe, in alphabetical order. */
export async function listQueues(client: Client, options: WaitOptions = {}): Promise<string[]> {
  const topics = new Set((await client.admin().listTopics(options)).map(({ name }) => name));
  return [...topics]
    .filter((topic) => topic.startsWith(FAILED_PREFIX))
    .map((topic) => topic.slice(FAILED_PREFIX.length))
    .filter((queue) => topics.has(PREFIX + queue))
    .sort();
}
