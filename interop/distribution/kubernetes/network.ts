/** Stands in for cluster DNS, kube-proxy and load balancers, with a hosts file and proxies on loopback addresses. */
import { randomInt } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import type { ControlPlane } from './control-plane.ts';
import type { Pod, Service } from './objects.ts';

interface Endpoint {
  readonly pod: Pod;
  readonly address: string;
  readonly isReady: boolean;
}

interface Proxy {
  readonly address: string;
  readonly servers: readonly Server[];
  targets: readonly string[];
}

/** The file is mounted, so it is overwritten in place, and must never be empty meanwhile. */
const HOSTS_BYTES = 16_384;

export class Network implements Disposable {
  /** The arguments of `bwrap` with which a program resolves names as a pod does, and asks no name server. */
  readonly resolverMounts: readonly string[];
  readonly #plane: ControlPlane;
  readonly #hostsFile: string;
  readonly #prefix = `127.${randomInt(64, 255)}`;
  readonly #proxies = new Map<string, Proxy>();
  #addressCount = 0;

  constructor(plane: ControlPlane) {
    this.#plane = plane;
    this.#hostsFile = join(plane.folder, 'hosts');
    const sources = join(plane.folder, 'nsswitch.conf');
    writeFileSync(this.#hostsFile, '');
    writeFileSync(sources, 'hosts: files\n');
    this.resolverMounts = [
      ...['--ro-bind', this.#hostsFile, '/etc/hosts'],
      ...['--ro-bind', sources, '/etc/nsswitch.conf'],
    ];
  }

  newAddress(): string {
    const count = this.#addressCount++;
    return `${this.#prefix}.${Math.floor(count / 250)}.${1 + (count % 250)}`;
  }

  async update(endpoints: readonly Endpoint[]): Promise<void> {
    const { items } = await this.#plane.request<{ items: Service[] }>('GET /api/v1/services');
    const lines = ['127.0.0.1 localhost'];
    for (const service of items) {
      const { name, namespace } = service.metadata;
      const { selector, clusterIP, publishNotReadyAddresses = false } = service.spec;
      if (selector === undefined) continue;
      const host = `${name}.${namespace}.svc.cluster.local`;
      const selected = endpoints.filter(
        ({ pod: { metadata }, isReady }) =>
          metadata.namespace === namespace &&
          Object.entries(selector).every(([label, value]) => metadata.labels?.[label] === value) &&
          (publishNotReadyAddresses || (isReady && metadata.deletionTimestamp === undefined)),
      );
      if (clusterIP === 'None') {
        const named = selected.filter(({ pod }) => pod.spec.subdomain === name);
        lines.push(
          ...named.map(({ pod, address }) => `${address} ${pod.metadata.name}.${host} ${host}`),
        );
        continue;
      }
      const proxy = this.#proxies.get(service.metadata.uid) ?? (await this.#open(service));
      proxy.targets = selected.map(({ address }) => address);
      // The last name is that of its load balancer.
      lines.push(`${proxy.address} ${host} ${name}.${namespace}.balancer.test`);
    }
    for (const [uid, { servers }] of this.#proxies) {
      if (items.some(({ metadata }) => metadata.uid === uid)) continue;
      for (const server of servers) server.close();
      this.#proxies.delete(uid);
    }
    writeFileSync(this.#hostsFile, `${lines.join('\n')}\n`.padEnd(HOSTS_BYTES), { flag: 'r+' });
  }

  [Symbol.dispose](): void {
    for (const { servers } of this.#proxies.values()) for (const server of servers) server.close();
  }

  async #open({ metadata: { name, namespace, uid }, spec }: Service): Promise<Proxy> {
    const address = this.newAddress();
    const servers = spec.ports.map(({ port }) =>
      createServer({ noDelay: true }, (socket) => {
        const host = proxy.targets[randomInt(Math.max(1, proxy.targets.length))];
        if (host === undefined) return void socket.destroy();
        const target = connect({ host, port, noDelay: true });
        socket.on('error', () => target.destroy()).pipe(target);
        target.on('error', () => socket.destroy()).pipe(socket);
      }).listen(port, address),
    );
    const proxy: Proxy = { address, servers, targets: [] };
    this.#proxies.set(uid, proxy);
    if (spec.type === 'LoadBalancer') {
      const ingress = [{ hostname: `${name}.${namespace}.balancer.test` }];
      const path = `/api/v1/namespaces/${namespace}/services/${name}/status`;
      await this.#plane.request(`PATCH ${path}`, { status: { loadBalancer: { ingress } } });
    }
    return proxy;
  }
}
