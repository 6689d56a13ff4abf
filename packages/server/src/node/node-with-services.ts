/** Starts a node, and opens the ports of its services. Until it is used, a service is only a port. */
import {
  type Broker,
  parseServiceAddress,
  type ServiceHost,
  type ServiceListener,
  type StartNodeOptions,
  startNode,
} from '@odradek/broker';
import { HttpListener } from '@odradek/rest/listener';
import type { Service, SocketService } from '../services/service.ts';
import { exportMetricsOf } from './metrics-export.ts';
import { nodeConnect } from './node-connect.ts';
import { nodeConsole } from './node-console.ts';
import { nodeGateway } from './node-gateway.ts';
import { NodeRegistry } from './node-registry.ts';
import { nodeSql } from './node-sql.ts';
import { NodeViewMetrics } from './view-metrics.ts';

interface NodeOptions extends StartNodeOptions {
  /** Whether a service's unusable address fails the start, instead of giving a warning. */
  readonly needsServices?: boolean;
}

export class NodeWithServices {
  readonly urls: Map<ServiceListener, string>;
  onFailure: ((error: Error) => void) | undefined;
  readonly #broker: Broker;
  readonly #registry: NodeRegistry;
  readonly #listeners: HttpListener[] = [];
  readonly #stopping = new AbortController();
  readonly #unusable: Error[] = [];
  #failure: Error | undefined;

  static async start(options: NodeOptions): Promise<NodeWithServices> {
    const registry = new NodeRegistry(async () => (await starting).serviceHost());
    const urls = new Map<ServiceListener, string>();
    const openLinks = async () => {
      const { nodeLinks } = await import('./node-links.ts');
      return nodeLinks((await starting).serviceHost(), urls);
    };
    const starting: Promise<Broker> = startNode({ ...options, schemas: registry, openLinks });
    const broker = await starting;
    const node = new NodeWithServices(broker, registry, urls);
    void exportMetricsOf(broker, node.#stopping.signal);
    if (!broker.config.static.roles.includes('broker')) return node;
    try {
      const host = broker.serviceHost();
      const services = [
        nodeConsole(host, node.#stopping.signal),
        registry,
        nodeGateway(host),
        nodeConnect,
        nodeSql(host, registry.serviceToken, new NodeViewMetrics(broker)),
      ];
      const listeners = await Promise.all(services.map((service) => node.#open(service, host)));
      host.site.onChange(() => {
        if (host.site.sendsClientsAway) void registry.unload();
      });
      // Not earlier, since a service needs the URLs of the others.
      for (const [index, service] of services.entries()) {
        const listener = listeners[index];
        if (listener !== undefined) node.#follow(service, host, listener);
      }
      const [unusable] = options.needsServices === true ? node.#unusable : [];
      if (unusable !== undefined) throw unusable;
      if (node.#failure !== undefined) throw node.#failure;
      return node;
    } catch (error) {
      await node.stop();
      throw error;
    }
  }

  private constructor(broker: Broker, registry: NodeRegistry, urls: Map<ServiceListener, string>) {
    this.urls = urls;
    this.#broker = broker;
    this.#registry = registry;
    broker.onFailure = (error) => {
      this.#failure = error;
      this.onFailure?.(error);
    };
  }

  get bootstrapServers(): string {
    return this.#broker.bootstrapServers;
  }

  get listeningAddresses(): string {
    return this.#broker.listeningAddresses;
  }

  advanceTime(ms: number): void {
    this.#broker.advanceTime(ms);
  }

  /** The services first, since they need the broker to finish their work. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled([
      this.#registry.stop(),
      ...this.#listeners.map((each) => each.close()),
    ]);
    await this.#broker.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Loads a service that has work, and unloads any while the site sends clients away. */
  #follow(service: Service | SocketService, host: ServiceHost, listener: HttpListener): void {
    const { site } = host;
    let isLoaded = false;
    const check = (): void => {
      if (this.#stopping.signal.aborted) return;
      if (site.sendsClientsAway && service.runsOnStandby !== true) {
        isLoaded = false;
        return listener.suspend(() => `The service is not available, because ${site.explanation}.`);
      }
      listener.resume();
      if (isLoaded || service.hasWork?.(host) !== true) return;
      isLoaded = true;
      listener.load().catch((error: unknown) => {
        if (isLoaded) host.report.error(`${service.name} cannot start`, { error: String(error) });
      });
    };
    host.liveSettings.onChange(check);
    site.onChange(check);
    check();
  }

  async #open(
    service: Service | SocketService,
    host: ServiceHost,
  ): Promise<HttpListener | undefined> {
    const { name, setting } = service;
    const { report } = host;
    const address = parseServiceAddress(host.settings.get(setting));
    if (address === undefined) return undefined;
    const tls = address.hasTls ? host.tls : undefined;
    // Missing keys should fail the start, not the first request.
    tls?.();
    const isOnAll = ['', '0.0.0.0', '::'].includes(address.host);
    const place = {
      host,
      tls,
      urls: this.urls,
      advertisedHost: isOnAll ? host.advertisedHost : address.host,
    };
    try {
      const listener = await HttpListener.open({
        ...address,
        tls,
        report,
        ...('load' in service
          ? { load: (opened) => service.load({ ...place, ...opened }) }
          : {
              loadServer: (port: number, signal: AbortSignal) =>
                service.loadServer({ ...place, ...address, port, signal, clock: host.world.clock }),
            }),
      });
      this.#listeners.push(listener);
      this.urls.set(setting, listener.url);
      report.info(`${name} listens`, { url: listener.url });
      return listener;
    } catch (error) {
      // Serving Kafka's clients is more important.
      const reason = error instanceof Error ? error.message : String(error);
      this.#unusable.push(new Error(`the address in ${setting} cannot be used: ${reason}`));
      report.warn(`${name} is off, because its address cannot be used`, { setting, reason });
      return undefined;
    }
  }
}
