/**
 * Creates the SASL mechanisms of a listener from its settings.
 *
 * Spec: KIP-43, KIP-85, KIP-103 (settings by listener and mechanism).
 */
import type { FetchText, KerberosLogin, World } from '@odradek/world';
import { ConfigError } from '../../config/config-error.ts';
import { type JaasEntry, kerberosLogin, loginTls, type ReadFile } from '../credential-readers.ts';
import type { Credentials } from '../credentials.ts';
import { KERBEROS_RULES, kerberosNames } from '../kerberos-names.ts';
import type { ListenerSettings } from '../listener-settings.ts';
import { expectedClaims } from '../tokens/expected-claims.ts';
import { KeySet } from '../tokens/key-set.ts';
import { scopesOf } from '../tokens/scopes.ts';
import { signedTokens } from '../tokens/signed-tokens.ts';
import { unsecuredRules, unsecuredTokens } from '../tokens/unsecured-tokens.ts';
import { gssapi } from './gssapi.ts';
import type { Mechanism } from './mechanism.ts';
import { oauthBearer } from './oauthbearer.ts';
import { plain } from './plain.ts';
import { type ScramHash, scram } from './scram.ts';

export interface MechanismParts {
  readonly world: World;
  readonly credentials: Credentials;
  /** The current settings of the listener. */
  readonly settings: () => ListenerSettings;
  readonly fetchText: FetchText;
  readonly readFile: ReadFile;
  /** Registers a part that must be started and stopped with the node. */
  readonly keep: (running: Pick<KeySet, 'start' | 'stop'>) => void;
}

const USER_PREFIX = 'user_';

/** Throws `ConfigError`. */
export function enabledMechanisms(parts: MechanismParts): ReadonlyMap<string, Mechanism> {
  const { listener, mechanisms } = parts.settings();
  const made = mechanisms.map((name) => mechanismOf(name, parts));
  if (made.length === 0) {
    throw new ConfigError(`Listener ${listener} uses SASL and sasl.enabled.mechanisms is empty`);
  }
  return new Map(made.map((mechanism) => [mechanism.name, mechanism]));
}

/** Tries what the settings do not show, such as a keytab. Rejects with `ConfigError`. */
export async function checkAll(listener: string, mechanisms: Iterable<Mechanism>): Promise<void> {
  for (const mechanism of mechanisms) {
    await mechanism.check?.().catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : String(error);
      throw new ConfigError(`Listener ${listener}, ${mechanism.name}: ${reason}`);
    });
  }
}

/** Creates and checks mechanisms with other settings, and drops them. Rejects with `ConfigError`. */
export async function tryMechanisms(
  names: readonly string[],
  settings: ListenerSettings,
  parts: MechanismParts,
): Promise<void> {
  const trial = { ...parts, settings: () => settings, keep: () => undefined };
  await checkAll(
    settings.listener,
    names.map((name) => mechanismOf(name, trial)),
  );
}

function mechanismOf(name: string, parts: MechanismParts): Mechanism {
  switch (name) {
    case 'PLAIN':
      return plainOf(parts);
    case 'SCRAM-SHA-256':
      return scramOf('sha256', parts);
    case 'SCRAM-SHA-512':
      return scramOf('sha512', parts);
    case 'OAUTHBEARER':
      return oauthOf(parts);
    case 'GSSAPI':
      return gssapiOf(parts);
    default:
      throw new ConfigError(
        `Listener ${parts.settings().listener}: the SASL mechanism ${name} is not served. Possible: ` +
          'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI (sasl.enabled.mechanisms)',
      );
  }
}

function plainOf({ settings }: MechanismParts): Mechanism {
  const usersNow = (): ReadonlyMap<string, string> => usersOf(settings().logins('PLAIN'));
  if (usersNow().size === 0) {
    const { listener } = settings();
    throw new ConfigError(
      `Listener ${listener} offers PLAIN and has no users: set ` +
        `listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config, or name them under KafkaServer ` +
        'in the file of java.security.auth.login.config',
    );
  }
  let read:
    | { readonly of: ListenerSettings; readonly users: ReadonlyMap<string, string> }
    | undefined;
  return plain(() => {
    const now = settings();
    if (read?.of !== now) read = { of: now, users: usersOf(now.logins('PLAIN')) };
    return read.users;
  });
}

/** Reads `user_ann="secret"` from the first login with the PLAIN module. */
function usersOf(logins: readonly JaasEntry[]): ReadonlyMap<string, string> {
  const users = new Map<string, string>();
  const login = logins.find(({ module }) => module.endsWith('PlainLoginModule'));
  for (const [option, password] of login?.options ?? []) {
    if (option.startsWith(USER_PREFIX)) users.set(option.slice(USER_PREFIX.length), password);
  }
  return users;
}

function scramOf(hash: ScramHash, { world, credentials }: MechanismParts): Mechanism {
  return scram(hash, {
    credentialOf: (name) => credentials.ofUser(hash, name),
    tokenOf: (tokenId) => credentials.ofToken(hash, tokenId),
    nonce: () => world.random.uuid() + world.random.uuid(),
  });
}

/** The settings are read for each login, since they can change while the node runs. */
function gssapiOf({ world: { kerberos }, settings }: MechanismParts): Mechanism {
  const login = (): KerberosLogin => acceptorLogin(settings());
  const names = () => kerberosNames(settings().get(KERBEROS_RULES));
  login();
  names();
  if (kerberos === undefined) throw new ConfigError('This world has no Kerberos for GSSAPI');
  return gssapi({
    accept: async () => (await kerberos()).accept(login()),
    nameOf: (client) => names()(client),
  });
}

function acceptorLogin(settings: ListenerSettings): KerberosLogin {
  const entry = settings.kerberosEntry('sasl.enabled.mechanisms');
  const login = kerberosLogin(entry, (name) => settings.text(name));
  if (login.keytab !== undefined) return login;
  throw new ConfigError(
    `Listener ${settings.listener} offers GSSAPI, so its login needs useKeyTab=true and keyTab="FILE"`,
  );
}

function oauthOf({ world, settings, fetchText, readFile, keep }: MechanismParts): Mechanism {
  const now = settings().of('OAUTHBEARER');
  const options = now.login('OAUTHBEARER')?.options ?? new Map<string, string>();
  const url = now.get('sasl.oauthbearer.jwks.endpoint.url');
  if (url === null) return unsecuredOf(world, now, options);
  loginTls(url, options, readFile);
  const keys = new KeySet(world, {
    url,
    refreshMs: now.get('sasl.oauthbearer.jwks.endpoint.refresh.ms'),
    retryMs: now.get('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'),
    retryMsMax: now.get('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms'),
    fetchText: (address) => fetchText(address, undefined, loginTls(address, options, readFile)),
  });
  keep(keys);
  const subjectClaim = now.get('sasl.oauthbearer.sub.claim.name');
  const mechanism = oauthBearer(
    signedTokens(world, keys.keyOf, {
      ...expectedClaims(now, world.report),
      clockSkewSeconds: now.get('sasl.oauthbearer.clock.skew.seconds'),
      subjectClaim,
      scopeClaim: now.get('sasl.oauthbearer.scope.claim.name'),
      requiredScopes: [...scopesOf(options.get('requiredScope'))],
    }),
  );
  return { ...mechanism, subjectClaim };
}

function unsecuredOf(
  world: World,
  settings: ListenerSettings,
  options: ReadonlyMap<string, string>,
): Mechanism {
  // With any validator configured, accepting unsigned tokens would be a security hole.
  const validator = settings.get('sasl.server.callback.handler.class');
  if (
    validator !== null &&
    !/\.(OAuthBearerUnsecuredValidator|PlainServer)CallbackHandler$/.test(validator)
  ) {
    const rule = 'The OAuth validator for the broker requires "sasl.oauthbearer.jwks.endpoint.url"';
    throw new ConfigError(
      `${rule} to be configured so that JWT signatures can be verified. ` +
        `Listener ${settings.listener} has sasl.server.callback.handler.class=${validator}.`,
    );
  }
  world.report.warn(
    'unsigned OAuth tokens are accepted, as in Kafka: set sasl.oauthbearer.jwks.endpoint.url',
    { listener: settings.listener },
  );
  const rules = unsecuredRules(options);
  const mechanism = oauthBearer(unsecuredTokens(() => world.clock.nowMs(), rules));
  return { ...mechanism, subjectClaim: rules.principalClaim };
}
