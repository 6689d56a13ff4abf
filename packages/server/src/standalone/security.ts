/** What the services have in common that run by themselves: their port, and who may use it. */
import { X509Certificate } from 'node:crypto';
import { parseServiceAddress } from '@odradek/broker';
import type { NodeClientOptions } from '@odradek/client';
import { clientSecurity } from '@odradek/client/properties';
import { ConfigError, type Report, type ServerTls } from '@odradek/world';
import { type ConfigOf, type Properties, setting } from '@odradek/world/settings';
import { ClusterAccess } from './cluster-access.ts';

const KEYS_AGE_MS_MAX = 10_000;

export const listenerSettings = (defaultUrl: string) => ({
  listeners: setting.parsed((text) => {
    const address = parseServiceAddress(text);
    if (address !== undefined) return address;
    throw new ConfigError(`must be one address such as ${defaultUrl}`);
  })(
    'The address to listen on. Only one address is allowed. With `https`, the certificate and private key come from the `ssl.keystore.*` settings.',
    defaultUrl,
  ),
  'ssl.client.authentication': setting.oneOf(
    'none',
    'requested',
    'required',
  )('Whether callers must show a certificate. By default `ssl.client.auth` decides.', null),
  'ssl.client.auth': setting.oneOf(
    'false',
    'true',
    'none',
    'requested',
    'required',
  )('The older name of `ssl.client.authentication`.', 'false'),
});

export const accessSettings = {
  'authentication.method': setting.oneOf(
    'NONE',
    'BASIC',
    'BEARER',
  )(
    'Whether callers must log in. By default, they must log in if the service itself logs in to the cluster.',
    null,
  ),
  'super.users': setting.string(
    "Set this to the same value as on the brokers, because clients cannot read the brokers' value.",
    '',
  ),
  'allow.everyone.if.no.acl.found': setting.boolean(
    'Set this to the same value as on the brokers.',
    false,
  ),
  'sasl.oauthbearer.sub.claim.name': setting.string(
    'Set this to the same value as on the brokers.',
    'sub',
  ),
};

/** The keys come from the `ssl.*` among the properties. Throws `ConfigError`. */
export function listenerOf(
  config: ConfigOf<ReturnType<typeof listenerSettings>>,
  properties: Properties,
): { host: string; port: number; tls: ServerTls | undefined } {
  const { host, port, hasTls } = config.listeners;
  if (!hasTls) return { host, port, tls: undefined };
  const { tls } = clientSecurity(
    new Map(Object.entries(properties)).set('security.protocol', 'SSL'),
  );
  if (tls?.identity === undefined)
    throw new ConfigError('a listener with https needs ssl.keystore.location');
  const wanted = config['ssl.client.authentication'] ?? config['ssl.client.auth'];
  const clientCertificate = wanted === 'true' ? 'required' : wanted === 'false' ? 'none' : wanted;
  return { host, port, tls: { ...tls, clientCertificate } };
}

/** Reads the keys again when they are ten seconds old. If that fails, the former ones stay. */
export function renewed(
  first: ServerTls | undefined,
  read: () => ServerTls | undefined,
  report: Report,
): (() => ServerTls) | undefined {
  if (first === undefined) return undefined;
  let tls = first;
  let readMs = performance.now();
  return () => {
    if (performance.now() - readMs < KEYS_AGE_MS_MAX) return tls;
    readMs = performance.now();
    try {
      const current = read() ?? tls;
      if (JSON.stringify(current) === JSON.stringify(tls)) return tls;
      const chain = current.identity?.certificates;
      if (chain !== undefined && new X509Certificate(chain).validToDate < new Date())
        throw new ConfigError('the new certificate has expired');
      tls = current;
      report.info('reloaded TLS keys');
    } catch (error) {
      report.error('cannot reload TLS keys', { reason: String(error) });
    }
    return tls;
  };
}

/**
 * The service acts with its own identity. So if the cluster asks for one, callers must have one
 * too, unless `authentication.method=NONE` says otherwise. Throws `ConfigError`.
 */
export async function accessOf(
  config: ConfigOf<typeof accessSettings>,
  client: NodeClientOptions,
  report: Report,
): Promise<ClusterAccess | undefined> {
  const hasIdentity = client.sasl !== undefined || client.tls?.identity !== undefined;
  const method = config['authentication.method'];
  if (method === 'NONE' || (method === null && !hasIdentity)) return undefined;
  if (client.sasl === undefined) {
    throw new ConfigError(
      'callers can only be checked through a SASL listener of the cluster: connect to one, or ' +
        'set authentication.method=NONE to let in everybody who reaches this service',
    );
  }
  const superUsers = config['super.users'].split(';').map((user) => user.trim());
  // Whoever has the service's own password can do all that the service can.
  if ('username' in client.sasl) superUsers.push(`User:${client.sasl.username}`);
  const rules = {
    superUsers: new Set(superUsers),
    allowsWithoutEntry: config['allow.everyone.if.no.acl.found'],
    subjectClaim: config['sasl.oauthbearer.sub.claim.name'],
  };
  return ClusterAccess.start({ client, ...rules }, report);
}
