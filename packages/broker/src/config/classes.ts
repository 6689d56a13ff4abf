/**
 * Settings with the name of a Java class. This node cannot load classes: known names select a built-in
 * implementation, so that the configuration of a Kafka cluster works unchanged. Unknown names are
 * refused with a list of the known ones, except for reporters of metrics, which no client depends on.
 *
 * That holds wherever a class is named: for the node, a listener or a mechanism, in the file or stored.
 */

import { invalidValue } from '@odradek/world/settings/values';
import type { BrokerConfigName } from './broker-configs/all.ts';
import type { BrokerValues } from './broker-values.ts';
import { type ConfigError } from './config-error.ts';
import { listenerName, listenerPrefix } from './listeners.ts';
import { listenerBaseName } from './synonyms.ts';

const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const JMX_REPORTER = 'org.apache.kafka.common.metrics.JmxReporter';
const SECURITY = 'org.apache.kafka.common.security';
const OAUTH = `${SECURITY}.oauthbearer`;

/** The known classes of each setting; if the list is empty, the setting must not be set. */
const knownClasses: Readonly<Partial<Record<BrokerConfigName, readonly string[]>>> = {
  'authorizer.class.name': [STANDARD_AUTHORIZER],
  'replica.selector.class': [RACK_AWARE_SELECTOR, 'org.apache.kafka.common.replica.LeaderSelector'],
  'principal.builder.class': [`${SECURITY}.authenticator.DefaultKafkaPrincipalBuilder`],
  'create.topic.policy.class.name': [],
  'alter.config.policy.class.name': [],
  'client.quota.callback.class': [],
  'ssl.engine.factory.class': [`${SECURITY}.ssl.DefaultSslEngineFactory`],
  'sasl.server.callback.handler.class': [
    `${SECURITY}.plain.internals.PlainServerCallbackHandler`,
    `${SECURITY}.scram.internals.ScramServerCallbackHandler`,
    `${SECURITY}.authenticator.SaslServerCallbackHandler`,
    `${OAUTH}.OAuthBearerValidatorCallbackHandler`,
    // Its name before Kafka 3.4.
    `${OAUTH}.secured.OAuthBearerValidatorCallbackHandler`,
    `${OAUTH}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
  ],
  'sasl.client.callback.handler.class': [
    `${SECURITY}.authenticator.SaslClientCallbackHandler`,
    `${SECURITY}.kerberos.KerberosClientCallbackHandler`,
    `${OAUTH}.internals.OAuthBearerSaslClientCallbackHandler`,
  ],
  'sasl.login.class': [
    `${SECURITY}.authenticator.DefaultLogin`,
    `${SECURITY}.kerberos.KerberosLogin`,
    `${OAUTH}.internals.OAuthBearerRefreshingLogin`,
  ],
  'sasl.login.callback.handler.class': [
    `${SECURITY}.authenticator.AbstractLogin$DefaultLoginCallbackHandler`,
    `${OAUTH}.OAuthBearerLoginCallbackHandler`,
    `${OAUTH}.secured.OAuthBearerLoginCallbackHandler`,
    `${OAUTH}.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler`,
  ],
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
  'group.streams.assignors': [
    'sticky',
    'org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor',
  ],
  'group.streams.topology.description.plugin.class': [],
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
  yield* unknownClasses(values, values.texts);
  const name = 'remote.log.storage.manager.class.name';
  const plugin = values.get(name);
  if (!values.hasRemoteStorage || plugin === null) return;
  const reason = `Java plugins cannot be loaded, and their objects cannot be read. Use ${TIER_URL}.`;
  yield { error: invalidValue(name, plugin, reason), settings: [name, TIER_ENABLE] };
}

/** Among `texts`, which may be stored ones. Nodes can share a file, so other nodes' listeners are left out. */
export function* unknownClasses(
  values: BrokerValues,
  texts: ReadonlyMap<string, string>,
): Generator<ClassFault> {
  for (const [name, text] of texts) {
    const error = classError(name, text);
    if (error !== undefined && appliesTo(values, name)) yield { error, settings: [name] };
  }
}

function appliesTo(values: BrokerValues, name: string): boolean {
  if (listenerBaseName(name) === undefined) return true;
  const listeners = [
    ...values.endpoints.map((endpoint) => endpoint.name),
    ...values.controllerListenerNames.map(listenerName),
  ];
  return listeners.some((listener) => name.startsWith(listenerPrefix(listener)));
}

/** For the classes that a node starts without. */
export function classWarnings(values: BrokerValues): string[] {
  return (['metric.reporters', 'kafka.metrics.reporters'] as const).flatMap((name) =>
    values
      .get(name)
      .filter((each) => each !== JMX_REPORTER)
      .map(
        (each) =>
          `${name}: the Java class ${each} is ignored. Metrics are served for Prometheus instead.`,
      ),
  );
}

/** If the setting, perhaps with the prefix of a listener and a mechanism, names an unknown class. */
export function classError(name: string, text: string): ConfigError | undefined {
  const all: Readonly<Record<string, readonly string[]>> = knownClasses;
  const ofListener = listenerBaseName(name);
  const bases =
    ofListener === undefined ? [name] : [ofListener, ofListener.replace(/^[^.]*\./, '')];
  const base = bases.find((each) => Object.hasOwn(all, each));
  if (base === undefined) return undefined;
  const known = all[base] ?? [];
  const unknown = text.match(/[^,\s]+/g)?.find((each) => !known.includes(each));
  return unknown === undefined ? undefined : unknownClass(name, unknown, known);
}

function unknownClass(name: string, unknown: string, known: readonly string[]): ConfigError {
  const choice =
    known.length === 0 ? 'This node accepts none here.' : `Possible: ${known.join(', ')}.`;
  return invalidValue(name, unknown, `Class ${unknown} could not be found. ${choice}`);
}
