/** Says in the status of a sink's task that none of its topics exists. */
import type { Client, Consumer } from '@odradek/client';
import type { SinkConfig } from '../config/connector-settings.ts';
import type { TaskParts } from './task.ts';

const CHECK_MS = 5000;

export async function watchSubscription(
  { setup, config, context, problems }: TaskParts & { readonly config: SinkConfig },
  client: Client,
  consumer: Consumer,
  ended: AbortSignal,
): Promise<void> {
  const signal = AbortSignal.any([context.signal, ended]);
  const { topics, 'topics.regex': pattern } = config;
  const problem =
    pattern === null
      ? `none of its topics exists, or may be read: ${topics.join(', ')}`
      : 'topics.regex matches no topic that may be read';
  const isWanted = ({ name }: { readonly name: string }): boolean =>
    pattern?.test(name) ?? topics.includes(name);
  while (await setup.time.pause(CHECK_MS, signal)) {
    try {
      // A task also has no partition if there are more tasks than partitions.
      const exists =
        consumer.assignment.length > 0 ||
        (await client.admin().listTopics({ signal })).some(isWanted);
      problems.set('topics', exists ? undefined : problem);
    } catch (error) {
      problems.set('topics', `cannot list the topics: ${String(error)}`);
    }
  }
}
