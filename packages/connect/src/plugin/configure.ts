/** From a user's properties to a plugin's config, and to the properties of a connector's tasks. */
import { ConfigError } from '../data/errors.ts';
import type { ConnectorContext, SinkConnector, SourceConnector } from './connector.ts';
import type { Description } from './description.ts';
import { type ConfigOf, type Properties, parseConfig, type Settings } from './settings.ts';

export type AnyConnector = SourceConnector | SinkConnector;
export type AnyContext = ConnectorContext<ConfigOf<Settings>>;

/** Throws `ConfigError`. */
export function configure(plugin: Description, properties: Properties): ConfigOf<Settings> {
  const refused = refusedSettings(plugin, properties);
  if (refused.size > 0) throw new ConfigError([...refused.values()].join('\n'));
  return parseConfig(plugin.settings, properties);
}

/** The messages for given settings that the plugin cannot honour, by name. */
export function refusedSettings(
  { unsupported = {} }: Description,
  properties: Properties,
): ReadonlyMap<string, string> {
  const refused = new Map<string, string>();
  for (const [pattern, refusal] of Object.entries(unsupported)) {
    const { reason, unless } =
      typeof refusal === 'string' ? { reason: refusal, unless: [] } : refusal;
    for (const [name, value] of Object.entries(properties)) {
      const isMeant = (each: string): boolean => each.toLowerCase() === value.trim().toLowerCase();
      if (!matchesName(pattern, name) || unless.some(isMeant)) continue;
      const what = unless.length === 0 ? 'not supported' : `only supported as "${unless[0]}"`;
      refused.set(name, `${name} is ${what}: ${reason}`);
    }
  }
  return refused;
}

export function matchesName(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}

/** Yields the complete properties of all tasks, each time that the connector divides its work. */
export async function* divide(
  connector: AnyConnector,
  context: AnyContext,
): AsyncGenerator<readonly Properties[]> {
  const tasksMax = Number(context.properties['tasks.max'] ?? 1);
  const equal = Array.from({ length: connector.type === 'sink' ? tasksMax : 1 }, () => ({}));
  for await (const tasks of connector.tasks?.(context, tasksMax) ?? [equal]) {
    yield tasks.map((own) => ({ ...context.properties, ...own }));
  }
}
