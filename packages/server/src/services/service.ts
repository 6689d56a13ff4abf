/** A service that runs beside a broker, on a port of its own. */
import { resolve } from 'node:path';
import { type ServiceHost, type ServiceListener, servicePorts } from '@odradek/broker';
import type { HttpService, SocketServer } from '@odradek/rest/listener';
import type { Address, ServerTls } from '@odradek/world';

export interface Service {
  /** For the log, such as `schema registry`. */
  readonly name: string;
  /** The setting that has its address. */
  readonly setting: ServiceListener;
  /** Whether it stays while its site is not the active one of a pair. */
  readonly runsOnStandby?: boolean;
  /** Whether it is loaded without a request. Asked at the start, and when settings or the site's role change. */
  hasWork?(host: ServiceHost): boolean;
  /** Called with the first request. All that the service needs is imported here, not before. */
  load(place: ServicePlace): Promise<HttpService>;
}

/** A service that takes over whole connections, so that it can run in another process. */
export interface SocketService
  extends Pick<Service, 'name' | 'setting' | 'runsOnStandby' | 'hasWork'> {
  loadServer(
    place: Address &
      Pick<ServicePlace, 'tls' | 'urls' | 'advertisedHost' | 'signal'> &
      Pick<ServiceHost['world'], 'clock'>,
  ): Promise<SocketServer>;
}

export interface ServicePlace {
  readonly host: ServiceHost;
  /** Where the same service of other nodes reaches this one. */
  readonly advertisedHost: string;
  readonly port: number;
  readonly tls: (() => ServerTls) | undefined;
  /** The URLs of the services that this node has. */
  readonly urls: ReadonlyMap<ServiceListener, string>;
  /** Aborted when the node stops, or unloads the service because its site is not active. */
  readonly signal: AbortSignal;
}

/** The settings of a node without a file. If Kafka's port is any free one, so are these. */
export function defaultServices(kafkaPort: number): [name: string, url: string][] {
  return Object.entries(servicePorts).map(([name, port]) => [
    name,
    `http://localhost:${kafkaPort === 0 ? 0 : port}`,
  ]);
}

/** Not within the log directory, where Apache Kafka takes every folder for a partition. */
export function viewStateDirectoryOf(settings: ServiceHost['settings']): string {
  const [data] = settings.logDirectories;
  return settings.get('sql.views.state.directory') || (data ? `${resolve(data)}-sql-views` : '');
}
