/**
 * Settings with the name of a Java class. This node cannot load classes: known names select a built-in
 * implementation, so that the configuration of a Kafka cluster works unchanged. Unknown names are
 * refused with a list of the known ones, except for reporters of metrics, which no client depends on.
 */

import { invalidValue } from '@odradek/world/settings/values';
import type { BrokerConfigName } from './broker-configs/all.ts';
import type { BrokerValues } from './broker-values.ts';
import { type ConfigError } from './config-error.ts';

const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const JMX_REPORTER = 'org.apache.kafka.common.metrics.JmxReporter';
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

interface ClassFault {
  readonly error: ConfigError;
  /** Without these, the fault is gone. */
  readonly settings: readonly string[];
}

const [TIER_ENABLE, TIER_URL] = [
  'remote.log.storage.system.enable',
  'remote.log.storage.url',
] as const;

/** Throws `ConfigError`. */
export function checkClasses(values: BrokerValues): void {
  for (const { error } of classFaults(values)) throw error;
  const hasUrl = values.get(TIER_URL) !== null;
  if (hasUrl && values.isSet(TIER_ENABLE) && !values.get(TIER_ENABLE))
    throw invalidValue(
      TIER_ENABLE,
      'false',
      `${TIER_URL} enables tiered storage. Remove one of the two.`,
    );
  if (values.hasRemoteStorage && !hasUrl && values.roles.includes('broker'))
    throw invalidValue(TIER_ENABLE, 'true', `Name the store in ${TIER_URL}.`);
}

export function* classFaults(values: BrokerValues): Generator<ClassFault> {
  for (const [name, known] of Object.entries(knownClasses)) {
    const unknown = classesIn(values, name as BrokerConfigName).find(
      (each) => !known.includes(each),
    );
    if (unknown !== undefined)
      yield { error: unknownClass(name, unknown, known), settings: [name] };
  }
  const name = 'remote.log.storage.manager.class.name';
  const plugin = values.get(name);
  if (!values.hasRemoteStorage || plugin === null) return;
  const reason = `Java plugins cannot be loaded, and their objects cannot be read. Use ${TIER_URL}.`;
  yield { error: invalidValue(name, plugin, reason), settings: [name, TIER_ENABLE] };
}

/** For the classes that a node starts without. */
export function classWarnings(values: BrokerValues): string[] {
  const ofMetrics = (['metric.reporters', 'kafka.metrics.reporters'] as const).flatMap((name) =>
    classesIn(values, name)
      .filter((each) => each !== JMX_REPORTER)
      .map(
        (each) =>
          `${name}: the Java class ${each} is ignored. Metrics are served for Prometheus instead.`,
      ),
  );
  const ofListeners = [...values.texts].flatMap(([name, text]) => {
    if (!name.startsWith('listener.name.') || /^\s*(org\.apache\.kafka\.|$)/.test(text)) return [];
    const isClass = Object.keys(knownClasses).some((base) => name.endsWith(`.${base}`));
    return isClass ? [`${name}: the Java class ${text} is ignored.`] : [];
  });
  return [...ofMetrics, ...ofListeners];
}

function classesIn(values: BrokerValues, name: BrokerConfigName): readonly string[] {
  const value = values.get(name);
  if (value === null) return [];
  return typeof value === 'object' ? value : [String(value)];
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
