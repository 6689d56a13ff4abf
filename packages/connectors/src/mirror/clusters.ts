/** Clients for the source and the target, and their internal topics. */
import { BrokerError, Client, type Consumer } from '@odradek/client';
import {
  clientSecurity,
  clientProperties as ofClients,
  optionsOf,
} from '@odradek/client/properties';
import {
  ConfigError,
  type ConnectorContext,
  type Properties,
  type ValidationContext,
} from '@odradek/connect';
import { faultsOrProbe, PROBE_TIMEOUT_MS, probeContext } from '../tasks/checks.ts';

/** The client settings for one side. Later prefixes win. */
export function clientProperties(
  { properties }: ConnectorContext<unknown>,
  side: 'source' | 'target',
): Properties {
  const prefixes =
    side === 'source' ? ['source.cluster.', 'consumer.', 'source.consumer.'] : ['target.cluster.'];
  return Object.fromEntries(
    prefixes.flatMap((prefix) =>
      Object.entries(properties).flatMap(([name, value]) =>
        name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [],
      ),
    ),
  );
}

export async function openCluster(
  context: ConnectorContext<unknown>,
  side: 'source' | 'target',
): Promise<Client> {
  const own = clientProperties(context, side);
  return new Client({
    bootstrapServers: '',
    clientId: context.name,
    ...optionsOf(ofClients, own),
    ...clientSecurity(new Map(Object.entries(own))),
  });
}

/** For `validate`: asks each cluster to describe itself. */
export async function checkClusters(
  { properties, signal }: ValidationContext,
  sides: readonly ('source' | 'target')[],
): Promise<Properties> {
  const context = probeContext(undefined, { properties, signal });
  const isSecured = (each: Properties): boolean =>
    (each['security.protocol'] ?? 'PLAINTEXT').trim().toUpperCase() !== 'PLAINTEXT';
  const hasPrefixed = (['source', 'target'] as const).some(
    (side) => 'security.protocol' in clientProperties(context, side),
  );
  if (sides.length > 0 && isSecured(properties) && !hasPrefixed)
    return {
      'security.protocol':
        'it applies to no cluster. Put source.cluster. or target.cluster. in front of the security settings',
    };
  const faults = await Promise.all(
    sides.map((side) =>
      faultsOrProbe({}, `${side}.cluster.bootstrap.servers`, async () => {
        await using client = await openCluster(context, side);
        await client.admin().describeCluster({ signal, timeoutMs: PROBE_TIMEOUT_MS });
      }),
    ),
  );
  return Object.assign({}, ...faults);
}

/** A mirror of a cluster into itself would copy its own copies without end. */
export async function checkDifferent(
  source: Client,
  target: Client,
  signal: AbortSignal,
): Promise<void> {
  const [first, second] = await Promise.all(
    [source, target].map(async (client) => {
      const { brokers } = await client.admin().describeCluster({ signal });
      return brokers.map(({ host, port }) => `${host}:${port}`);
    }),
  );
  if (first?.some((address) => second?.includes(address)) === true)
    throw new ConfigError('the source and the target are the same cluster');
}

export async function createInternalTopic(
  client: Client,
  name: string,
  replicationFactor: number,
  signal: AbortSignal,
): Promise<void> {
  const topic = {
    name,
    partitions: 1,
    replicationFactor,
    configs: { 'cleanup.policy': 'compact' },
  };
  // Who may not create it may still use one that was made for them.
  await client
    .admin()
    .createTopics([topic], { signal })
    .catch(ignoring('TOPIC_ALREADY_EXISTS', 'TOPIC_AUTHORIZATION_FAILED'));
}

export function ignoring(...names: readonly BrokerError['error'][]): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof BrokerError && names.includes(error.error)) return undefined;
    throw error;
  };
}

/** Goes on where the last call ended. Keys come as Latin-1, to be used in a map. */
export async function readToEnd(
  consumer: Consumer,
  topic: string,
  signal: AbortSignal,
  take: (key: string, value: Buffer | null) => void,
): Promise<void> {
  const partition = { topic, partition: 0 };
  if (!consumer.isAssigned(partition)) await consumer.assign([partition], { signal });
  const [end] = await consumer.endOffsets([partition], { signal });
  while ((consumer.position(partition) ?? 0) < (end?.offset ?? 0)) {
    signal.throwIfAborted();
    for (const block of await consumer.poll({ timeoutMs: 200, signal })) {
      for (const { key, value } of block) take(key?.toString('latin1') ?? '', value);
    }
  }
}
