/**
 * Settings with the name of a Java class. This node cannot load classes: known names select a built-in
 * implementation, so that the configuration of a Kafka cluster works unchanged. Unknown names are
 * refused with a list of the known ones.
 */

import { invalidValue } from '@odradek/world/settings/values';
import type { BrokerConfigName } from './broker-configs/all.ts';
import type { BrokerValues } from './broker-values.ts';
import { type ConfigError } from './config-error.ts';

const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const OAUTH = 'org.apache.kafka.common.security.oauthbearer';

/** The known classes of each setting; if the list is empty, the setting must not be set. */
const knownClasses: Readonly<Partial<Record<BrokerConfigName, readonly string[]>>> = {
  'authorizer.class.name': ['', STANDARD_AUTHORIZER],
  'replica.selector.class': [
    '',
    RACK_AWARE_SELECTOR,
    'org.apache.kafka.common.replica.LeaderSelector',
  ],
  'principal.builder.class': [
    'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
  ],
  'create.topic.policy.class.name': [],
  'alter.config.policy.class.name': [],
  'client.quota.callback.class': [],
  'metric.reporters': ['org.apache.kafka.common.metrics.JmxReporter'],
  'kafka.metrics.reporters': [],
  'ssl.engine.factory.class': ['org.apache.kafka.common.security.ssl.DefaultSslEngineFactory'],
  'sasl.server.callback.handler.class': [
    'org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler',
    `${OAUTH}.OAuthBearerValidatorCallbackHandler`,
  ],
  'sasl.client.callback.handler.class': [],
  'sasl.login.class': [],
  'sasl.login.callback.handler.class': [`${OAUTH}.OAuthBearerLoginCallbackHandler`],
  'sasl.oauthbearer.jwt.retriever.class': [
    `${OAUTH}.DefaultJwtRetriever`,
    `${OAUTH}.ClientCredentialsJwtRetriever`,
    `${OAUTH}.FileJwtRetriever`,
    `${OAUTH}.JwtBearerJwtRetriever`,
  ],
  'sasl.oauthbearer.jwt.validator.class': [
    `${OAUTH}.DefaultJwtValidator`,
    `${OAUTH}.BrokerJwtValidator`,
    `${OAUTH}.ClientJwtValidator`,
  ],
  'group.consumer.assignors': [
    'uniform',
    'range',
    'org.apache.kafka.coordinator.group.assignor.UniformAssignor',
    'org.apache.kafka.coordinator.group.assignor.RangeAssignor',
  ],
  'group.share.assignors': ['simple', 'org.apache.kafka.coordinator.group.assignor.SimpleAssignor'],
};

/** Throws `ConfigError`. */
export function checkClasses(values: BrokerValues): void {
  for (const [name, known] of Object.entries(knownClasses)) {
    checkClass(values, name as BrokerConfigName, known);
  }
  checkRemoteStorage(values);
}

function checkRemoteStorage(values: BrokerValues): void {
  const [enable, url] = ['remote.log.storage.system.enable', 'remote.log.storage.url'] as const;
  const hasUrl = values.get(url) !== null;
  if (hasUrl && values.isSet(enable) && !values.get(enable))
    throw invalidValue(enable, 'false', `${url} enables tiered storage. Remove one of the two.`);
  if (!values.hasRemoteStorage) return;
  const plugin = 'remote.log.storage.manager.class.name';
  if (values.get(plugin) !== null)
    throw invalidValue(
      plugin,
      values.get(plugin),
      `Java plugins cannot be loaded, and their objects cannot be read. Use ${url}.`,
    );
  if (!hasUrl && values.roles.includes('broker'))
    throw invalidValue(enable, 'true', `Name the store in ${url}.`);
}

function checkClass(values: BrokerValues, name: BrokerConfigName, known: readonly string[]): void {
  const value = values.get(name);
  if (value === null) return;
  const named = typeof value === 'object' ? value : [String(value)];
  const unknown = named.find((className) => !known.includes(className));
  if (unknown !== undefined) throw unknownClass(name, unknown, known);
}

/** Throws `ConfigError` if the class is unknown. */
export function checkClassName(name: string, text: string): void {
  const all: Readonly<Record<string, readonly string[]>> = knownClasses;
  const known = all[name] ?? [];
  if (!known.includes(text.trim())) throw unknownClass(name, text, known);
}

function unknownClass(name: string, unknown: string, known: readonly string[]): ConfigError {
  const possible = known.filter((className) => className !== '');
  const choice =
    possible.length === 0 ? 'This node accepts none here.' : `Possible: ${possible.join(', ')}.`;
  return invalidValue(name, unknown, `Class ${unknown} could not be found. ${choice}`);
}
