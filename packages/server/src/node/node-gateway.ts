/** The HTTP gateway of a node. It runs in a child process, and never gets the node's identity. */
import { parseServiceAddress, type ServiceHost } from '@odradek/broker';
import { parseConfig } from '@odradek/world/settings';
import { checkExposure, checkedSecret, gatewaySettings } from '../services/gateway-settings.ts';
import type { SocketService } from '../services/service.ts';

/** Throws `ConfigError`. */
export function nodeGateway(host: ServiceHost): SocketService {
  const { settings, report } = host;
  const config = parseConfig(gatewaySettings, Object.fromEntries(settings.texts));
  const address = parseServiceAddress(settings.get('gateway.listener'));
  if (address !== undefined)
    checkExposure(config, { ...address, hasLogin: host.saslMechanisms !== undefined });
  checkedSecret(config['gateway.secret']);
  return {
    name: 'gateway',
    setting: 'gateway.listener',
    async loadServer({ urls, signal, ...place }) {
      const { launchGateway } = await import('@odradek/gateway/launcher');
      const { Client } = await import('@odradek/client/any-world');
      const { OtherGateways } = await import('./other-gateways.ts');
      const { userAccessOf } = await import('./user-access.ts');
      const others = new OtherGateways(host, signal);
      const { 'gateway.peers': peers, 'gateway.allowed.origins': origins } = config;
      return launchGateway({
        ...place,
        report,
        options() {
          const { addressOf, ...access } = userAccessOf(host, urls);
          return {
            ...access,
            registry: addressOf('schema.registry.listener'),
            sql: addressOf('sql.listener'),
            origins,
            peerTls: access.client.tls,
          };
        },
        peers: async () => (peers.length > 0 ? peers : others.urls()),
        secret: () => others.secret(),
        connect: () =>
          new Client(host.world, {
            ...host.clientOptions,
            clientId: 'odradek-gateway-keys',
            enableMetricsPush: false,
          }),
        audit: (event) => host.auditGateway(event),
        onKeysRenewed: (follow) => host.onKeysRenewed(follow),
      });
    },
  };
}
