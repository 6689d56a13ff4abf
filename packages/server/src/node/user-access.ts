/** How a service that acts as its users reaches its node. It has nothing of the node's identity. */
import { rootCertificates } from 'node:tls';
import type { ServiceHost, ServiceListener } from '@odradek/broker';
import type { TlsSettings } from '@odradek/client';
import type { ServicePlace } from '../services/service.ts';

export function userAccessOf(host: ServiceHost, urls: ServicePlace['urls']) {
  const tls = host.listener.protocol.endsWith('SSL') ? trustOf(host) : undefined;
  return {
    client: { bootstrapServers: host.listenerAddress, tls },
    loginMechanisms: host.saslMechanisms,
    subjectClaim: host.subjectClaim,
    addressOf(setting: ServiceListener) {
      const url = urls.get(setting);
      return url === undefined
        ? undefined
        : { url, tls: url.startsWith('https:') ? tls : undefined };
    },
  };
}

function trustOf(host: ServiceHost): TlsSettings {
  const { trust = rootCertificates, identity } = host.tls();
  return { trust: identity ? [...trust, identity.certificates] : trust };
}
