/** The HTTP gateway by itself. */
import { randomBytes } from 'node:crypto';
import { Gateway, type GatewayOptions, listenerOptions } from '@odradek/gateway';
import { HttpListener } from '@odradek/rest';
import { ConfigError } from '@odradek/world';
import { NodeReport } from '@odradek/world/node';
import { type Properties, parseConfig, setting } from '@odradek/world/settings';
import { checkExposure, checkedSecret, gatewaySettings } from '../services/gateway-settings.ts';
import { listenerOf, listenerSettings, renewed } from './security.ts';
import { loginMechanismsOf, loginSettings, refuseUnknownSettings } from './user-logins.ts';

export const standaloneGatewaySettings = {
  ...listenerSettings('http://localhost:8082'),
  ...gatewaySettings,
  ...loginSettings,
  'basic.auth.user.info': setting.password(
    "USER:PASSWORD for a schema registry whose users differ from the cluster's. If this is not set, the gateway passes each caller's login to the registry.",
    null,
  ),
};

/** Throws `ConfigError`. */
export async function startStandaloneGateway(
  properties: Properties,
  { client, registry, sql }: Pick<GatewayOptions, 'client' | 'registry' | 'sql'>,
): Promise<AsyncDisposable> {
  refuseUnknownSettings(standaloneGatewaySettings, properties);
  const config = parseConfig(standaloneGatewaySettings, properties);
  const loginMechanisms = loginMechanismsOf(config['authentication.method'], client);
  const { tls: keys, host, port } = listenerOf(config, properties);
  checkExposure(config, { host, hasLogin: loginMechanisms !== undefined });
  const peers = config['gateway.peers'];
  const given = checkedSecret(config['gateway.secret']);
  if (given === undefined && peers.length > 0)
    throw new ConfigError(
      'gateway.peers needs gateway.secret, so that each gateway accepts the tickets of the others',
    );
  const secret = given ?? randomBytes(32).toString('base64url');
  const report = new NodeReport({ level: 'info' });
  const options: GatewayOptions = {
    client,
    loginMechanisms,
    subjectClaim: config['sasl.oauthbearer.sub.claim.name'],
    registry: registry && { ...registry, auth: passwordOf(config['basic.auth.user.info']) },
    sql,
    origins: config['gateway.allowed.origins'],
    peerTls: keys && { trust: keys.trust ?? client.tls?.trust, identity: keys.identity },
  };
  const listener = await HttpListener.open({
    ...listenerOptions,
    host,
    port,
    tls: renewed(keys, () => listenerOf(config, properties).tls, report),
    report,
    load: async () =>
      new Gateway(options, {
        report,
        peers: async () => peers,
        secret: async () => secret,
        audit: (event) => report.info('audit', { ...event }),
      }),
  });
  await listener.load();
  report.info('gateway listens', { url: listener.url });
  return { [Symbol.asyncDispose]: () => listener.close() };
}

function passwordOf(info: string | null): { username: string; password: string } | undefined {
  if (info === null) return undefined;
  const [username = '', ...rest] = info.split(':');
  if (rest.length === 0) throw new ConfigError('basic.auth.user.info must be USER:PASSWORD');
  return { username, password: rest.join(':') };
}
