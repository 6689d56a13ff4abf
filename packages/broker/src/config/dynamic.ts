/**
 * Dynamic settings: which ones can change while a node runs, and at which level. The value for this
 * broker takes precedence over that for all brokers, then the file, then the default.
 *
 * Spec: KIP-226.
 */

import type { Definition, Definitions } from '@odradek/world/settings';
import { readValue } from '@odradek/world/settings/values';
import { brokerConfigs, dynamicQuotasConfigs } from './broker-configs/all.ts';
import { tlsConfigs } from './broker-configs/tls.ts';
import { classError } from './classes.ts';
import { ConfigError } from './config-error.ts';
import { brokerSynonyms, listenerBaseName } from './synonyms.ts';

const definitions: Definitions = { ...brokerConfigs, ...dynamicQuotasConfigs };

/** The settings of one broker, or the defaults for all brokers. */
export type DynamicLevel = 'broker' | 'default';

/** Limits of a listener that can be set for all brokers by the listener's name. */
const clusterWideOfListeners = [
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
];

/**
 * Keys and certificates can change while the node runs, but only for one listener at a time: a mistake
 * for all listeners would lock out everybody.
 */
export const dynamicSecurity: ReadonlySet<string> = new Set(
  Object.keys(tlsConfigs).filter((name) => /^ssl\.(keystore\.|truststore\.|key\.)/.test(name)),
);

export function brokerDefinition(name: string): Definition | undefined {
  return definitions[name];
}

export function isDynamic(name: string): boolean {
  const definition = definitions[name];
  return definition !== undefined && definition.update !== 'read-only';
}

/** A known setting that is only read at the start. */
function isStatic(name: string): boolean {
  return definitions[name] !== undefined && !isDynamic(name);
}

function isPerBroker(name: string): boolean {
  if (definitions[name]?.update === 'per-broker') return true;
  const base = listenerBaseName(name);
  return base !== undefined && !clusterWideOfListeners.includes(base);
}

/** Throws `ConfigError` if one of the settings cannot be set at this level. */
export function checkDynamic(texts: ReadonlyMap<string, string>, level: DynamicLevel): void {
  const names = [...texts.keys()];
  refuse(names.filter(isStatic), 'Cannot update these configs dynamically');
  refuse(
    names.filter((name) => dynamicSecurity.has(name)),
    'These security configs can be dynamically updated only per-listener using the listener prefix',
  );
  for (const [name, text] of texts) checkDynamicValue(name, text);
  if (level === 'broker') return;
  refuse(
    names.filter(isPerBroker),
    'Cannot update these configs at default cluster level, broker id must be specified',
  );
}

function refuse(names: readonly string[], message: string): void {
  if (names.length > 0) throw new ConfigError(`${message}: [${names.join(', ')}]`);
}

/** The setting of a listener is checked like the general setting. */
function checkDynamicValue(name: string, text: string): void {
  const base = listenerBaseName(name) ?? name;
  const definition = definitions[base];
  if (definition !== undefined && isDynamic(base)) readValue(base, definition, text);
  const error = classError(name, text);
  if (error !== undefined) throw error;
}

interface Dropped {
  readonly name: string;
  readonly reason: string;
}

/**
 * The stored settings that apply. Others remain stored, because a newer node may support them, but have
 * no effect here.
 */
export function effective(
  stored: ReadonlyMap<string, string>,
  level: DynamicLevel,
): { readonly texts: Map<string, string>; readonly dropped: readonly Dropped[] } {
  const texts = new Map<string, string>();
  const dropped: Dropped[] = [];
  for (const [name, text] of stored) {
    try {
      checkDynamic(new Map([[name, text]]), level);
      texts.set(name, text);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      dropped.push({ name, reason: error.message });
    }
  }
  return { texts, dropped };
}

/** A directory is cordoned before it is taken out of `log.dirs`, and its stored cordon outlives it. */
export function withoutRemovedDirectories(
  texts: Map<string, string>,
  directories: readonly string[],
): Map<string, string> {
  const name = 'cordoned.log.dirs';
  const paths = texts.get(name)?.split(',') ?? [];
  const kept = paths.filter((path) => ['*', ...directories].includes(path.trim()));
  return kept.length === paths.length ? texts : texts.set(name, kept.join());
}

/** Overrides settings with others, which also replace synonyms in other units. */
export function overlay(
  below: ReadonlyMap<string, string>,
  ...above: readonly ReadonlyMap<string, string>[]
): Map<string, string> {
  const result = new Map(below);
  for (const layer of above) {
    for (const [name, text] of layer) {
      for (const synonym of brokerSynonyms(name, { listeners: false })) result.delete(synonym);
      result.set(name, text);
    }
  }
  return result;
}
