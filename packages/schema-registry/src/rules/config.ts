/** Configs: what a subject inherits from its context, and how a config changes. */
import type { CompatibilityLevel } from '@odradek/schemas';
import type { Config } from '../model/config.ts';
import { errors } from '../model/errors.ts';
import { checkRuleSet } from '../model/rule-set.ts';
import { checkScope } from '../model/subjects.ts';
import type { Catalog, Decision } from './catalog.ts';
import { checkWritable, isTopScope, scopesOf } from './mode.ts';

export type ConfigInForce = Config & { readonly compatibilityLevel: CompatibilityLevel };

/** Metadata and rule sets are those of the nearest config; other fields are inherited one by one. */
export function configInForce({ state, defaultLevel }: Catalog, scope: string): ConfigInForce {
  const configs = scopesOf(scope).flatMap((each) => state.configs.get(each) ?? []);
  const inherited = <Name extends keyof Config>(name: Name): Config[Name] | undefined =>
    configs.find((config) => config[name] !== undefined)?.[name];
  return {
    ...configs[0],
    alias: state.configs.get(scope)?.alias,
    normalize: inherited('normalize'),
    validateFields: inherited('validateFields'),
    validateNewSchemas: inherited('validateNewSchemas'),
    compatibilityLevel: inherited('compatibilityLevel') ?? defaultLevel,
    compatibilityPolicy: inherited('compatibilityPolicy'),
    compatibilityGroup: inherited('compatibilityGroup'),
  };
}

/** Clients expect a level in every config. */
export function ownConfig(catalog: Catalog, scope: string): ConfigInForce | undefined {
  const own = catalog.state.configs.get(scope);
  if (own === undefined && !isTopScope(scope)) return undefined;
  return { ...own, compatibilityLevel: configInForce(catalog, scope).compatibilityLevel };
}

/** Fields that `changes` lacks stay as they are; those that it has as `undefined` are removed. */
export function updateConfig({ state }: Catalog, scope: string, changes: Config): Decision<Config> {
  checkScope(scope);
  checkRuleSet(changes.defaultRuleSet);
  checkRuleSet(changes.overrideRuleSet);
  checkWritable(state, scope);
  const config = { ...state.configs.get(scope), ...changes };
  return { entries: [{ type: 'config', scope, config }], result: config };
}

export function deleteConfig(catalog: Catalog, scope: string): Decision<Config> {
  const config = ownConfig(catalog, scope);
  if (config === undefined) throw errors.subjectNotFound(scope);
  checkWritable(catalog.state, scope);
  return { entries: [{ type: 'config', scope, config: undefined }], result: config };
}
