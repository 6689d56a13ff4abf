/** A schema registry by itself. Its settings have the names of Confluent's registry. */

import { serviceConfigs } from '@odradek/broker/service-settings';
import type { NodeClientOptions } from '@odradek/client';
import { startRegistry } from '@odradek/schema-registry/server';
import { compatibilityLevels } from '@odradek/schemas';
import { NodeReport } from '@odradek/world/node';
import {
  type Properties,
  parseConfig,
  setting,
  settingOf,
  unknownSettings,
} from '@odradek/world/settings';
import { accessOf, accessSettings, listenerOf, listenerSettings } from './security.ts';

const level = serviceConfigs['schema.registry.compatibility.level'];

export const registrySettings = {
  ...listenerSettings('http://localhost:8081'),
  'host.name': setting.string(
    "The host name at which other registries reach this registry. The default is the listener's host, or else the machine's host name.",
    null,
  ),
  'kafkastore.topic': settingOf(serviceConfigs['schema.registry.topic']),
  'kafkastore.topic.replication.factor': settingOf(
    serviceConfigs['schema.registry.topic.replication.factor'],
  ),
  'schema.registry.group.id': settingOf(serviceConfigs['schema.registry.group.id']),
  'leader.eligibility': settingOf(serviceConfigs['schema.registry.leader.eligibility']),
  'schema.compatibility.level': setting.oneOf(...compatibilityLevels)(
    level.documentation,
    String(level.default),
  ),
  ...accessSettings,
};

const ofClient = /^kafkastore\.(bootstrap\.servers|security\.protocol|ssl\..*|sasl\..*)$/;

/** `clientOf` gets the `kafkastore.*` settings that are a client's. Throws `ConfigError`. */
export async function startStandaloneRegistry(
  properties: Properties,
  clientOf: (properties: Properties) => NodeClientOptions,
  signal: AbortSignal,
): Promise<AsyncDisposable> {
  const report = new NodeReport({ level: 'info' });
  for (const unknown of unknownSettings(registrySettings, properties))
    if (!ofClient.test(unknown.name) && !unknown.name.startsWith('ssl.'))
      report.warn('a setting has no effect', unknown);
  const forClient = Object.entries(properties).flatMap(([name, value]) =>
    ofClient.test(name) ? [[name.replace(ofClient, '$1'), value]] : [],
  );
  const client = { ...clientOf(Object.fromEntries(forClient)), clientId: 'schema-registry' };
  const config = parseConfig(registrySettings, properties);
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistry({
    ...listenerOf(config, properties),
    advertisedHost: config['host.name'] ?? undefined,
    topic: config['kafkastore.topic'],
    replicationFactor: config['kafkastore.topic.replication.factor'],
    groupId: config['schema.registry.group.id'],
    isLeaderEligible: config['leader.eligibility'],
    compatibilityLevel: config['schema.compatibility.level'],
    bootstrapServers: client.bootstrapServers,
    client,
    access: stack.use(await accessOf(config, client, report)),
    signal,
    report: { level: 'info' },
  });
  report.info('schema registry listens', { url: stack.use(registry).url });
  return stack.move();
}
