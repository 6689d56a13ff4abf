/** Creates the three topics of a distributed worker ahead of its start. Spec: KIP-1209. */
import { ensureTopic } from '@odradek/client/compacted-topic';
import { under } from '../config/properties.ts';
import { closeSoon, type SetupOptions, setUp } from '../config/setup.ts';
import { workerSettings } from '../config/worker-settings.ts';
import { ConfigError } from '../data/errors.ts';
import { type Kind, topicOf } from './stores.ts';

export type InternalTopicEvent =
  | { readonly type: 'created' | 'exists'; readonly topic: string }
  /** The topics are always compacted, and the one for configs has one partition. */
  | { readonly type: 'ignored'; readonly kind: Kind; readonly name: Fixed; readonly value: string };

type Fixed = 'partitions' | 'cleanup.policy';

/**
 * The names, partitions and replicas are those that the worker would choose. Other settings after
 * `offset.storage.`, `config.storage.` and `status.storage.` become settings of the topic.
 */
export async function* createInternalTopics(
  options: SetupOptions,
  signal: AbortSignal,
): AsyncGenerator<InternalTopicEvent, void> {
  const setup = await setUp(options);
  const { config, properties } = setup;
  await using stack = new AsyncDisposableStack();
  const client = setup.clients.open('connect-internal-topics');
  stack.defer(() => closeSoon(setup, client));
  const kinds = ['offset', 'config', 'status'] as const;
  for (const name of kinds.map((kind) => `${kind}.storage.topic` as const)) {
    if (!(config[name] ?? config['group.id'])) throw new ConfigError(`set ${name} or group.id`);
  }
  for (const kind of kinds) {
    const prefix = `${kind}.storage.`;
    const configs: Record<string, string> = { 'cleanup.policy': 'compact' };
    for (const [name, value] of Object.entries(under(prefix, properties))) {
      if (prefix + name in workerSettings) continue;
      if (name === 'partitions' || name === 'cleanup.policy')
        yield { type: 'ignored', kind, name, value };
      else configs[name] = value;
    }
    const { name, partitions, replicationFactor } = topicOf(config, kind);
    const count = partitions === 'single' ? 1 : partitions;
    const topic = { name, partitions: count, replicationFactor, configs };
    const found = await ensureTopic(client.admin(), topic, { signal });
    yield { type: found === undefined ? 'created' : 'exists', topic: name };
  }
}
