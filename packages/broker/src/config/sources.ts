/**
 * Merges the sources of a node's settings: environment variables override the file, and the command line
 * overrides both. References to variables are resolved last.
 *
 * Spec: Kafka's `--override` flag; KIP-975 for variables (`KAFKA_` as in its container image).
 */

import { javaPathIn, parseProperties, propertyValue } from '@odradek/world/text';
import { brokerConfigs, dynamicQuotasConfigs } from './broker-configs/all.ts';
import { ConfigError } from './config-error.ts';
import {
  BITNAMI_PREFIX,
  bitnamiSecurity,
  bitnamiSettingName,
  isForBitnami,
} from './images/bitnami.ts';
import type { Environment, Surroundings } from './images/environment.ts';
import { isSetting } from './images/other-variables.ts';
import { fromSecretFiles } from './images/secret-files.ts';
import { listenerBaseName } from './synonyms.ts';
import { resolveVariables } from './variables.ts';

export interface SettingSources {
  /** The text of a .properties file. */
  readonly file?: string;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Each has the format `key=value`. */
  readonly overrides?: readonly string[];
  /** For references to other files; returns `undefined` if the file does not exist. */
  readonly readFile?: (path: string) => string | undefined;
  /** For key stores, which are not text. By default, whether `readFile` finds the file. */
  readonly exists?: (path: string) => boolean;
}

/** Throws `ConfigError`. */
export function gatherSettings(sources: SettingSources): Map<string, string> {
  const settings = new Map<string, string>();
  const { file, environment = {}, readFile = () => undefined } = sources;
  const { exists = (path: string) => readFile(path) !== undefined } = sources;
  const surroundings: Surroundings = { environment, readFile, exists };
  if (file !== undefined)
    addAll(
      settings,
      readable(() => parseProperties(file)),
    );
  addAll(settings, fromEnvironment(environment));
  addAll(settings, fromSecretFiles(surroundings, settings));
  for (const name of javaProperties) {
    const path = javaPathIn(environment['KAFKA_OPTS'], name);
    if (path !== undefined) settings.set(name, path);
  }
  for (const override of sources.overrides ?? []) addAll(settings, readOverride(override));
  const resolved = resolveVariables(settings, surroundings);
  if (!isForBitnami(environment)) return resolved;
  return new Map([...bitnamiSecurity(surroundings, resolved).settings, ...resolved]);
}

function addAll(settings: Map<string, string>, added: ReadonlyMap<string, string>): void {
  for (const [name, text] of added) settings.set(name, text);
}

function readable<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (error instanceof SyntaxError) throw new ConfigError(error.message);
    throw error;
  }
}

/**
 * `KAFKA_LOG_DIRS` sets log.dirs: one underscore stands for a dot, two for an underscore, three for a
 * hyphen. Like Kafka's image, which writes the values to a file, it supports escapes and line
 * continuation. Bitnami's `KAFKA_CFG_LOG_DIRS` works too. Throws `ConfigError`.
 */
export function fromEnvironment(environment: Environment): Map<string, string> {
  const settings = new Map<string, string>();
  const variables = new Map<string, string>();
  for (const [variable, text] of Object.entries(environment)) {
    if (text === undefined || !isSetting(variable, environment)) continue;
    const name = settingName(variable);
    const value = readable(() => propertyValue(name, text));
    const other = variables.get(name);
    if (other !== undefined && settings.get(name) !== value) {
      throw new ConfigError(
        `${other} and ${variable} set ${name} to different values. Remove one.`,
      );
    }
    variables.set(name, variable);
    settings.set(name, value);
  }
  return settings;
}

function settingName(variable: string): string {
  if (variable.startsWith(BITNAMI_PREFIX)) return bitnamiSettingName(variable);
  return variable
    .slice('KAFKA_'.length)
    .toLowerCase()
    .replaceAll('_', '.')
    .replaceAll('...', '-')
    .replaceAll('..', '_');
}

/** Settings that Kafka takes from Java's command line. */
const javaProperties = ['java.security.auth.login.config', 'java.security.krb5.conf'] as const;

function readOverride(override: string): Map<string, string> {
  const equals = override.indexOf('=');
  if (equals <= 0) throw new ConfigError(`Invalid command line properties: ${override}`);
  return new Map([[override.slice(0, equals).trim(), override.slice(equals + 1).trim()]]);
}

/**
 * The authorizer's settings, which the broker does not define and which have no effect without an
 * authorizer.
 */
const authorizerSettings: readonly string[] = ['super.users', 'allow.everyone.if.no.acl.found'];

/** Settings that are not defined here. They are kept, because plug-ins may use them. */
export function unknownSettings(settings: ReadonlyMap<string, string>): string[] {
  const hasAuthorizer = (settings.get('authorizer.class.name') ?? '') !== '';
  return [...settings.keys()].filter((name) => {
    if (hasAuthorizer && authorizerSettings.includes(name)) return false;
    if (isDefined(name) || name.startsWith('config.providers.')) return false;
    const base = listenerBaseName(name);
    // A setting of a listener can begin with the name of a mechanism.
    return base === undefined || !(isDefined(base) || isDefined(base.slice(base.indexOf('.') + 1)));
  });
}

function isDefined(name: string): boolean {
  return Object.hasOwn(brokerConfigs, name) || Object.hasOwn(dynamicQuotasConfigs, name);
}

export function zooKeeperSettings(settings: ReadonlyMap<string, string>): string[] {
  return [...settings.keys()].filter((name) => name.startsWith('zookeeper.'));
}
