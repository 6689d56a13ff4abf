/** Topic and broker configs in KafkaJS's admin client. */
import type { Client, ConfigSourceName, ResourceTypeName } from '../index.ts';
import type { ConfigsAdmin, IResourceConfig, ResourceConfigQuery } from './admin-types.ts';
import { checkList, checkMember, checkText } from './checks.ts';
import { ConfigResourceTypes, ConfigSource } from './constants.ts';
import { KafkaJSNonRetriableError } from './errors.ts';
import type { Link } from './link.ts';

type Described = Awaited<ReturnType<ConfigsAdmin['describeConfigs']>>['resources'][number];

export function configsAdmin(link: Link): ConfigsAdmin {
  return {
    describeConfigs: async ({ resources, includeSynonyms = false }) => {
      checkResources(resources);
      for (const resource of resources) {
        const { configNames } = resource;
        if (configNames === undefined || configNames === null) continue;
        checkList(configNames, `configNames of ${JSON.stringify(resource)}:`);
      }
      const described = await link.ask((client) =>
        Promise.all(resources.map((each) => describe(client, each, { includeSynonyms }))),
      );
      return { resources: described, throttleTime: 0 };
    },
    alterConfigs: async ({ resources, validateOnly = false }) => {
      checkResources(resources);
      for (const resource of resources) {
        checkList(resource.configEntries, `configEntries of ${JSON.stringify(resource)}:`);
        for (const { name, value } of resource.configEntries) {
          if (typeof name === 'string' && typeof value === 'string') continue;
          throw new KafkaJSNonRetriableError(
            `Invalid resource config value: ${JSON.stringify(resource)}`,
          );
        }
      }
      await link.change((client) => alter(client, resources, { validateOnly }));
      const altered = resources.map(({ type: resourceType, name: resourceName }) => ({
        errorCode: 0,
        errorMessage: '',
        resourceType,
        resourceName,
        configEntries: [],
      }));
      return { resources: altered, throttleTime: 0 };
    },
  };
}

async function describe(
  client: Client,
  { type, name, configNames }: ResourceConfigQuery,
  { includeSynonyms }: { readonly includeSynonyms: boolean },
): Promise<Described> {
  const options = configNames ? { keys: configNames } : {};
  const resource = { type: typeName(type), name };
  const [described] = await client.admin().describeConfigs([resource], options);
  return {
    errorCode: 0,
    errorMessage: '',
    resourceType: type,
    resourceName: name,
    configEntries: (described?.entries ?? []).map((entry) => ({
      configName: entry.name,
      configValue: entry.value ?? '',
      readOnly: entry.isReadOnly,
      isDefault: entry.source === 'DEFAULT_CONFIG',
      configSource: sourceOf(entry.source),
      isSensitive: entry.isSensitive,
      configSynonyms: (includeSynonyms ? entry.synonyms : []).map((synonym) => ({
        configName: synonym.name,
        configValue: synonym.value ?? '',
        configSource: sourceOf(synonym.source),
      })),
    })),
  };
}

/** KafkaJS's `alterConfigs` gets all configs of a resource, and resets the others to their defaults. */
async function alter(
  client: Client,
  resources: readonly IResourceConfig[],
  options: { readonly validateOnly: boolean },
): Promise<void> {
  const all = resources.map(({ type, name, configEntries: configs }) => ({
    type: typeName(type),
    name,
    configs,
  }));
  const stored = all.filter(({ type }) => type !== 'brokerLogger');
  await client.admin().replaceConfigs(stored, options);
  // Kafka changes the levels of loggers only one by one.
  const loggers = all
    .filter(({ type }) => type === 'brokerLogger')
    .map(({ configs, ...resource }) => ({
      ...resource,
      changes: configs.map((config) => ({ ...config, operation: 'set' as const })),
    }));
  await client.admin().alterConfigs(loggers, options);
}

function checkResources(resources: readonly (IResourceConfig | ResourceConfigQuery)[]): void {
  checkList(resources, 'resources array');
  if (resources.length === 0) {
    throw new KafkaJSNonRetriableError('Resources array cannot be empty');
  }
  for (const resource of resources) {
    checkMember(resource.type, ConfigResourceTypes, 'resource type', resource);
  }
  for (const resource of resources) checkText(resource.name, 'resource name', resource);
}

function typeName(type: ConfigResourceTypes): ResourceTypeName {
  if (type === ConfigResourceTypes.TOPIC) return 'topic';
  if (type === ConfigResourceTypes.BROKER) return 'broker';
  if (type === ConfigResourceTypes.BROKER_LOGGER) return 'brokerLogger';
  throw new KafkaJSNonRetriableError(`Invalid resource type ${type}`);
}

/** Unknown if KafkaJS has no number for it. */
function sourceOf(source: ConfigSourceName): ConfigSource {
  const name = source === 'DYNAMIC_TOPIC_CONFIG' ? 'TOPIC_CONFIG' : source;
  return (
    Object.entries(ConfigSource).find(([known]) => known === name)?.[1] ?? ConfigSource.UNKNOWN
  );
}
