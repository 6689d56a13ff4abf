/**
 * The variables with which Apache's and Confluent's images name key stores and password files in
 * /etc/kafka/secrets.
 *
 * Spec: KIP-975.
 */
import { posix } from 'node:path';
import { type Surroundings, secretIn, variableOf } from './environment.ts';

const SECRETS = '/etc/kafka/secrets';

const settingOf: Readonly<Record<string, string>> = {
  KAFKA_SSL_KEYSTORE_FILENAME: 'ssl.keystore.location',
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'ssl.keystore.password',
  KAFKA_SSL_KEY_CREDENTIALS: 'ssl.key.password',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'ssl.truststore.location',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'ssl.truststore.password',
};

export function namesSecretFile(variable: string): boolean {
  return Object.hasOwn(settingOf, variable);
}

/** The settings that go on top of those of the other variables. Throws `ConfigError`. */
export function fromSecretFiles(
  surroundings: Surroundings,
  others: ReadonlyMap<string, string>,
): Map<string, string> {
  // Only then do the images prefer the files. Users of other names set both, and the files need not exist.
  const hasTls = others.get('advertised.listeners')?.includes('SSL://') === true;
  const asksClients = /required|requested/.test(others.get('ssl.client.auth') ?? '');
  const settings = new Map<string, string>();
  for (const [variable, setting] of Object.entries(settingOf)) {
    const file = variableOf(surroundings.environment, variable)?.trim();
    const isPreferred = hasTls && (asksClients || !setting.includes('truststore'));
    if (file === undefined || (others.has(setting) && !isPreferred)) continue;
    const path = posix.join(SECRETS, file);
    settings.set(
      setting,
      setting.endsWith('.location') ? path : secretIn(surroundings, variable, path),
    );
  }
  return settings;
}
