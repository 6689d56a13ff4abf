/**
 * Converts Kafka's security configs (`security.protocol`, `ssl.*`, `sasl.*`) to the client's
 * options.
 *
 * Spec: Kafka's documentation of client configs; KIP-651 (PEM), KIP-85 (`sasl.jaas.config`).
 */

import type { NodeClientOptions, SaslSettings } from '@odradek/client';
import {
  ConfigError,
  clientTls,
  type JaasEntry,
  loginFileIn,
  loginOf,
  loginsIn,
  parseJaas,
} from '../security/index.ts';
import { tokenSource } from './oauth-token.ts';
import { readSettingFile } from './setting-file.ts';

type ClientSettings = ReadonlyMap<string, string>;

const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

/** Throws a `ConfigError`. */
export function clientSecurity(settings: ClientSettings): Partial<NodeClientOptions> {
  const protocol = (settings.get('security.protocol') ?? 'PLAINTEXT').toUpperCase();
  if (!protocols.includes(protocol)) {
    throw new ConfigError(`security.protocol=${protocol}: must be one of ${protocols.join(', ')}`);
  }
  try {
    return {
      ...(protocol.endsWith('SSL') ? { tls: clientTls(settings, readSettingFile) } : {}),
      ...(protocol.startsWith('SASL') ? { sasl: saslOf(settings) } : {}),
    };
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new ConfigError(`invalid security configs: ${why}`);
  }
}

function saslOf(settings: ClientSettings): SaslSettings {
  const mechanism = settings.get('sasl.mechanism') ?? 'GSSAPI';
  const login = loginOf(loginsFor(settings), mechanism);
  switch (mechanism) {
    case 'PLAIN':
      return { mechanism, ...nameOf(login) };
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512':
      return { mechanism, ...nameOf(login), isToken: login?.options.get('tokenauth') === 'true' };
    case 'OAUTHBEARER':
      return { mechanism, token: tokenSource(settings, login?.options ?? new Map()) };
    default:
      throw new ConfigError(
        `sasl.mechanism=${mechanism}: must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER`,
      );
  }
}

/**
 * From `sasl.jaas.config`, or from the JAAS file that the environment variable of Java's tools
 * names.
 */
function loginsFor(settings: ClientSettings): readonly JaasEntry[] {
  const text = settings.get('sasl.jaas.config');
  if (text !== undefined) return parseJaas(text);
  const path = loginFileIn(process.env['KAFKA_OPTS']);
  return path === undefined ? [] : loginsIn(path, ['KafkaClient'], readSettingFile);
}

function nameOf(login: JaasEntry | undefined): { username: string; password: string } {
  const username = login?.options.get('username');
  const password = login?.options.get('password');
  if (username === undefined || password === undefined) {
    throw new ConfigError('sasl.jaas.config must contain username and password');
  }
  return { username, password };
}
