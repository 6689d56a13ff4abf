/**
 * Topic and broker configs in KafkaJS's admin client.
 *
 * `alterConfigs` gets all configs of a resource, and resets the others to their defaults. It takes
 * two requests here, because Kafka has deprecated the one that does this.
 */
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
      await link.change(async (client) => {
        const changed = await Promise.all(resources.map((each) => changesTo(client, each)));
        await client.admin().alterConfigs(changed, { validateOnly });
      });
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

async function changesTo(client: Client, { type, name, configEntries }: IResourceConfig) {
  const resource = { type: typeName(type), name };
  const [described] = await client.admin().describeConfigs([resource]);
  const named = new Set(configEntries.map((entry) => entry.name));
  const own = resource.type === 'topic' ? 'DYNAMIC_TOPIC_CONFIG' : 'DYNAMIC_BROKER_CONFIG';
  const gone = (described?.entries ?? []).filter(
    (entry) => entry.source === own && !named.has(entry.name),
  );
  return {
    ...resource,
    changes: [
      ...gone.map((entry) => ({ name: entry.name, operation: 'delete' as const })),
      ...configEntries.map((entry) => ({ ...entry, operation: 'set' as const })),
    ],
  };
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
