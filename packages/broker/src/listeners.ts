/**
 * Where a node listens: for clients and other brokers, and for the quorum. Each listener serves the
 * APIs of its kind, within the limits that are configured for it.
 */
import type { World } from '@odradek/world';
import type { BrokerParts } from './api/broker-parts.ts';
import { apiVersions } from './api/cluster/api-versions.ts';
import { getTelemetrySubscriptions } from './api/cluster/get-telemetry-subscriptions.ts';
import { pushTelemetry } from './api/cluster/push-telemetry.ts';
import { Dispatcher } from './api/dispatch.ts';
import { handlersOn } from './api/handlers.ts';
import { ServedApis } from './api/served-apis.ts';
import type { Endpoint } from './config/listeners.ts';
import type { NodeConfig } from './config/node-config.ts';
import type { AcceptDelay } from './net/accept-queue.ts';
import { DescriptorReserve } from './net/descriptor-reserve.ts';
import { ClientListener, type ListenerLimits } from './net/listener.ts';
import { RequestMemory } from './net/request-memory.ts';
import type { Turn } from './net/turn.ts';
import { AddressLimits, type LookUp } from './quotas/address-limits.ts';
import type { ConnectionRates } from './quotas/connection-rates.ts';
import type { RequestMetrics } from './report/request-metrics.ts';
import type { ListenerSecurity } from './security/security.ts';

interface ListenersParts {
  readonly broker: Omit<BrokerParts, 'answerForwarded'>;
  readonly turn: Turn;
  readonly requests: RequestMetrics;
  readonly connectionRates: ConnectionRates;
  /** By the names of listeners. */
  readonly secured: ReadonlyMap<string, ListenerSecurity>;
  /** The name under which others reach this machine, for listeners on all interfaces. */
  readonly hostName: string;
  readonly lookUp: LookUp;
}

/** Bytes of requests that may be held at once when queued.max.request.bytes sets no bound. */
const REQUEST_BYTES_MAX = 128 * 1024 * 1024;

export class Listeners {
  readonly all: readonly ClientListener[];
  /** For clients and other brokers. */
  readonly ofBrokers: readonly ClientListener[];
  /** For the nodes of the quorum, and what brokers ask of it. */
  readonly ofControllers: readonly ClientListener[];
  readonly reserve: DescriptorReserve;
  readonly #config: NodeConfig;
  readonly #connectionRates: ConnectionRates;
  readonly #addressLimits: AddressLimits;
  readonly #hostName: string;

  constructor(world: World, parts: ListenersParts) {
    const { config } = parts.broker;
    this.#config = config;
    this.#connectionRates = parts.connectionRates;
    this.#addressLimits = new AddressLimits(world, config, parts.lookUp);
    this.#hostName = parts.hostName;
    this.reserve = new DescriptorReserve(world);
    const broker: BrokerParts = {
      ...parts.broker,
      answerForwarded: (asked) => forControllers.answerForwarded(asked),
    };
    const forClients = new Dispatcher(servedOn('broker', config), broker, parts.requests);
    const forControllers = new Dispatcher(servedOn('controller', config), broker, parts.requests);
    const shared = {
      turn: parts.turn,
      pool: broker.replicas.pool,
      memory: new RequestMemory(heldBytesMax(config)),
    };
    const isController = new Set(config.static.controllerEndpoints.map(({ name }) => name));
    this.all = config.static.endpoints.map(({ name, host, port }) => {
      const processor = isController.has(name) ? forControllers : forClients;
      const options = {
        name,
        address: { host: host ?? '', port },
        backlog: config.get('socket.listen.backlog.size'),
        limits: () => this.#limits(name),
        delay: (address: string) => this.#connectionDelay(name, address),
        ...parts.secured.get(name),
      };
      const reserve = isController.has(name) ? undefined : this.reserve;
      return new ClientListener(world, options, { ...shared, processor, reserve });
    });
    this.ofBrokers = this.all.filter(({ name }) => !isController.has(name));
    this.ofControllers = this.all.filter(({ name }) => isController.has(name));
  }

  /** Whether a new client would be turned away, because the remaining descriptors are reserved. */
  get lacksDescriptors(): boolean {
    return this.reserve.isReached;
  }

  /** What clients are told: a free port has become a real one, all interfaces this machine. */
  get advertised(): Endpoint[] {
    return this.#config.static.advertisedBrokerEndpoints.map((endpoint) => {
      const listener = this.ofBrokers.find(({ name }) => name === endpoint.name);
      return {
        ...endpoint,
        host: endpoint.host ?? this.#hostName,
        port: endpoint.port === 0 ? (listener?.address.port ?? 0) : endpoint.port,
      };
    });
  }

  /** Where connections are accepted, for clients if there is such a listener: `host:port`. */
  get accepting(): string[] {
    const shown = this.ofBrokers.length > 0 ? this.ofBrokers : this.ofControllers;
    const { endpoints } = this.#config.static;
    return shown.map(({ name, address }) => {
      const host = endpoints.find((endpoint) => endpoint.name === name)?.host ?? '0.0.0.0';
      return addressText(host, address.port);
    });
  }

  /** A client whose connection is closed asks another broker for the metadata. */
  closeWaitingConnections(): void {
    for (const listener of this.ofBrokers) listener.closeWaitingConnections();
  }

  /** Asked for each connection: most of these may change while the node runs. */
  #limits(listener: string): ListenerLimits {
    const { values } = this.#config;
    return {
      frameBytesMax: values.get('socket.request.max.bytes'),
      connectionsMax: values.getFor(listener, 'max.connections'),
      connectionsPerAddressMax: (address) => this.#addressLimits.of(address),
      idleMsMax: values.get('connections.max.idle.ms'),
    };
  }

  #connectionDelay(listener: string, address: string): AcceptDelay {
    const { interBroker, advertisedBrokerEndpoints } = this.#config.static;
    const isExempt = listener === interBroker.name && advertisedBrokerEndpoints.length > 1;
    return this.#connectionRates.accepted(listener, address, { isExempt });
  }
}

/** As it is written in a setting. */
export function addressText(host: string | null, port: number): string {
  return host?.includes(':') === true ? `[${host}]:${port}` : `${host}:${port}`;
}

function heldBytesMax(config: NodeConfig): number {
  const configured = config.get('queued.max.request.bytes');
  return configured > 0 ? configured : REQUEST_BYTES_MAX;
}

const telemetryApis: ReadonlySet<number> = new Set([
  getTelemetrySubscriptions.api.key,
  pushTelemetry.api.key,
]);

/** The APIs that a kind of listener serves; ApiVersions names them. */
function servedOn(kind: 'broker' | 'controller', config: NodeConfig): ServedApis {
  // Kafka names them where a plugin takes the metrics; here they are seen at an address.
  const isShown =
    config.get('metrics.http.listener') !== '' || config.get('metrics.otlp.endpoint') !== '';
  const all = [...handlersOn(kind), apiVersions(() => served.advertised)];
  const unstable = config.get('unstable.api.versions.enable');
  const hidden = isShown ? undefined : telemetryApis;
  const served: ServedApis = new ServedApis(all, { unstable, ...(hidden && { hidden }) });
  return served;
}
