/** Asks Kubernetes for the zone of a broker, and for its address outside the Kubernetes cluster. */
import { ports, variable } from './cluster-spec.ts';
import type { Placement } from './node-settings.ts';
import { type Site, waitUntil } from './site.ts';

export async function findPlacement(site: Site, signal: AbortSignal): Promise<Placement> {
  let placement: Placement = {};
  if (!site.pod.isBroker) return placement;
  await waitUntil(site, { what: 'cannot start yet', event: 'NoPlacement', signal }, async () => {
    placement = { rack: await rackOf(site), externalAddress: await externalAddressOf(site) };
    return undefined;
  });
  return placement;
}

async function rackOf({ spec: { rackLabel }, api }: Site): Promise<string | undefined> {
  if (rackLabel === '') return undefined;
  const name = variable('NODE_NAME');
  const rack = (await api.get('nodes', name)).metadata.labels?.[rackLabel] ?? '';
  if (rack !== '') return rack;
  throw new Error(`the Kubernetes node ${name} has no label ${rackLabel}, which rackLabel names`);
}

async function externalAddressOf({ spec, pod, api }: Site): Promise<string | undefined> {
  if (spec.external === null) return undefined;
  const name = `${pod.name}-external`;
  const given = spec.external.host.replaceAll('{ordinal}', String(pod.ordinal));
  if (spec.external.type === 'NodePort') {
    const port = (await api.get('services', name)).spec.ports[0]?.nodePort;
    if (port === undefined) throw new Error(`the Service ${name} has no node port`);
    return addressOf(given || variable('HOST_IP'), port);
  }
  if (given !== '') return addressOf(given, ports.external);
  const [ingress] = (await api.get('services', name)).status.loadBalancer?.ingress ?? [];
  const host = ingress?.hostname ?? ingress?.ip;
  if (host === undefined) throw new Error(`the load balancer of ${name} has no address yet`);
  return addressOf(host, ports.external);
}

function addressOf(host: string, port: number): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
