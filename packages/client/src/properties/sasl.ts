/**
 * Converts `sasl.*` to the client's option `sasl`. Kafka's own login classes and those of Amazon MSK are
 * built in. Any other is ignored if the settings have the credentials without it, and refused if not.
 *
 * Spec: Kafka's documentation of client configs; KIP-85 (`sasl.jaas.config`), KIP-86 (callback handlers).
 */
import { env } from 'node:process';
import { fetchText, NodeClock } from '@odradek/world/node';
import { javaPathIn, loginFileIn } from '@odradek/world/text';
import {
  gssapiSettings,
  isKerberosLogin,
  type JaasEntry,
  KRB5_CONF,
  loginOf,
  loginsIn,
  ownTokens,
  parseJaas,
  type ReadFile,
  withExtensions,
} from '../credentials/index.ts';
import { PropertyError } from '../errors/errors.ts';
import type { SaslSettings } from '../index.ts';
import { mskMechanism, mskOAuth } from './msk/login.ts';

type Settings = ReadonlyMap<string, string>;

const LOGIN_HANDLER = 'sasl.login.callback.handler.class';
const TOKEN_URL = 'sasl.oauthbearer.token.endpoint.url';
const MSK_OAUTH_HANDLER = 'software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler';
const classSettings = [
  LOGIN_HANDLER,
  'sasl.login.class',
  'sasl.client.callback.handler.class',
  'sasl.oauthbearer.jwt.retriever.class',
];
const assertionSettings = [
  'sasl.oauthbearer.assertion.file',
  'sasl.oauthbearer.assertion.private.key.file',
];

/** Throws `PropertyError`. */
export function saslOf(settings: Settings, readFile: ReadFile): SaslSettings {
  const mechanism = settings.get('sasl.mechanism') ?? 'GSSAPI';
  const login = loginOf(loginsFor(settings, readFile), mechanism);
  try {
    return loginWith(mechanism, login, settings, readFile);
  } catch (error) {
    const unsupported = unsupportedSource(settings);
    if (!(error instanceof PropertyError) || unsupported === undefined) throw error;
    throw new PropertyError(`${unsupported}. Without it, ${error.message}`);
  }
}

function loginWith(
  mechanism: string,
  login: JaasEntry | undefined,
  settings: Settings,
  readFile: ReadFile,
): SaslSettings {
  const options = login?.options ?? new Map<string, string>();
  switch (mechanism) {
    case 'PLAIN':
      return { mechanism, ...nameOf(options) };
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512':
      return { mechanism, ...nameOf(options), isToken: options.get('tokenauth') === 'true' };
    case 'OAUTHBEARER':
      return oauthOf(settings, options, readFile);
    case 'GSSAPI':
      return gssapiOf(settings, login);
    case 'AWS_MSK_IAM':
      return mskMechanism(options);
    default:
      throw new PropertyError(
        `sasl.mechanism=${mechanism}: must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI or AWS_MSK_IAM`,
      );
  }
}

/** A setting that gives Java its credentials in a way that this client lacks. */
function unsupportedSource(settings: Settings): string | undefined {
  const foreign = classSettings.find((name) => isForeignClass(settings.get(name)));
  if (foreign !== undefined)
    return `${foreign}=${settings.get(foreign)} is a Java class, which cannot be loaded`;
  const assertion = assertionSettings.find((name) => settings.has(name));
  return assertion && `${assertion} is not supported`;
}

export function isForeignClass(name: string | undefined): boolean {
  return name !== undefined && !/^\s*(org\.apache\.kafka\.|$)/.test(name);
}

/** From `sasl.jaas.config`, or from the JAAS file that the environment variable of Java's tools names. */
function loginsFor(settings: Settings, readFile: ReadFile): readonly JaasEntry[] {
  const text = settings.get('sasl.jaas.config');
  if (text !== undefined) return parseJaas(text);
  const path = loginFileIn(env['KAFKA_OPTS']);
  return path === undefined ? [] : loginsIn(path, ['KafkaClient'], readFile);
}

function nameOf(login: Settings): { username: string; password: string } {
  const username = login.get('username');
  const password = login.get('password');
  if (username === undefined || password === undefined) {
    throw new PropertyError('sasl.jaas.config must contain username and password');
  }
  return { username, password };
}

function oauthOf(settings: Settings, login: Settings, readFile: ReadFile): SaslSettings {
  const handler = settings.get(LOGIN_HANDLER)?.trim() ?? '';
  if (handler === MSK_OAUTH_HANDLER)
    return mskOAuth(login, settings.get('bootstrap.servers') ?? '');
  // Only Kafka's default makes unsigned tokens.
  const wantsSigned =
    !/^$|\.OAuthBearerUnsecuredLoginCallbackHandler$/.test(handler) ||
    unsupportedSource(settings) !== undefined;
  if (wantsSigned && !settings.has(TOKEN_URL))
    throw new PropertyError(`OAUTHBEARER needs ${TOKEN_URL}, of an issuer or of a file`);
  // Shorter than Kafka's default, because people wait for a command.
  const own = new Map([['sasl.login.retry.backoff.max.ms', '5000'], ...settings]);
  const parts = { clock: new NodeClock(), fetchText, readFile };
  const token = ownTokens(parts, (name) => own.get(name), login);
  return { mechanism: 'OAUTHBEARER', token: withExtensions(token, login) };
}

function gssapiOf(settings: Settings, login: JaasEntry | undefined): SaslSettings {
  if (!isKerberosLogin(login)) {
    throw new PropertyError(
      'sasl.mechanism is GSSAPI, the default, which needs Krb5LoginModule in sasl.jaas.config. ' +
        'For a password or a token, set sasl.mechanism to PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER',
    );
  }
  return gssapiSettings(login, (name) =>
    name === KRB5_CONF ? javaPathIn(env['KAFKA_OPTS'], name) : settings.get(name),
  );
}
