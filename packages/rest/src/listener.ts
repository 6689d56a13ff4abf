/**
 * `@odradek/rest/listener`: the port of a service. Until a client connects it is a listening socket
 * and nothing else; not even Node's HTTP modules are loaded. The first request loads the service.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import {
  type Address,
  DESCRIPTORS_ADVICE,
  descriptorReserve,
  RepeatedWarnings,
} from '@odradek/world';
import { NodeClock, NodeDescriptors } from '@odradek/world/node';
import type { HttpServerOptions } from './http-server.ts';

export type { HttpService } from './http-server.ts';

/** An empty host means all interfaces, and port 0 a free port. */
export interface HttpListenerOptions extends Address, HttpServerOptions {
  readonly connectionsMax?: number | undefined;
}

/** Takes the connections of a listener, before anything was read from them. */
export interface SocketServer {
  accept(socket: Socket): void | Promise<void>;
  /** Loads the service ahead of the first request. */
  service?(): Promise<unknown>;
  stop(): Promise<void>;
}

/** For a service that speaks HTTP elsewhere, such as in another process. */
export interface SocketListenerOptions extends Omit<HttpListenerOptions, 'load'> {
  /** `signal` is aborted when that server is told to stop. */
  loadServer(port: number, signal: AbortSignal): Promise<SocketServer>;
}

type Options = HttpListenerOptions | SocketListenerOptions;

const CONNECTIONS_MAX = 4096;

const descriptors = new NodeDescriptors();

export class HttpListener {
  readonly port: number;
  readonly url: string;
  readonly #options: Options;
  readonly #listener: Server;
  readonly #sockets = new Set<Socket>();
  #server: Promise<SocketServer> | undefined;
  #stopping = new AbortController();
  /** Resolves when the services of earlier times have stopped. */
  #unloaded: Promise<unknown> = Promise.resolve();
  #refusal: (() => string) | undefined;

  /** Rejects if the address cannot be used. */
  static async open(options: Options): Promise<HttpListener> {
    const listener = createServer({ pauseOnConnect: true, noDelay: true });
    listener.maxConnections = options.connectionsMax ?? CONNECTIONS_MAX;
    listener.listen({ port: options.port, host: options.host || undefined });
    await once(listener, 'listening');
    return new HttpListener(listener, options);
  }

  private constructor(listener: Server, options: Options) {
    const { host, tls, report } = options;
    this.#listener = listener;
    this.#options = options;
    this.port = (listener.address() as AddressInfo).port;
    const name = host.includes(':') ? `[${host}]` : host || 'localhost';
    this.url = `${tls === undefined ? 'http' : 'https'}://${name}:${this.port}`;
    const warn = (error: unknown): void =>
      report.warn('cannot accept a connection', { url: this.url, error: String(error) });
    const warnings = new RepeatedWarnings(new NodeClock(), report);
    listener.on('error', warn).on('connection', (socket) => {
      // The process may be a node, whose logs need the rest.
      if (descriptors.free() < descriptorReserve(descriptors.max())) {
        socket.destroy();
        const fields = { url: this.url, limit: descriptors.max(), advice: DESCRIPTORS_ADVICE };
        return warnings.warn('too many open files: clients are turned away', fields);
      }
      this.#accept(socket).catch((error: unknown) => {
        socket.destroy();
        warn(error);
      });
    });
  }

  /** Loads the service without waiting for a request. Rejects if it cannot start. */
  async load(): Promise<void> {
    await (await this.#httpServer()).service?.();
  }

  /** Stops the service, and responds with 503 and this message until `resume`. */
  suspend(message: () => string): void {
    if (this.#refusal === undefined) this.#replaceServer();
    this.#refusal = message;
  }

  /** The next request loads the service again. */
  resume(): void {
    if (this.#refusal !== undefined) this.#replaceServer();
    this.#refusal = undefined;
  }

  async close(): Promise<void> {
    this.#listener.close();
    try {
      await this.#stopServer();
    } finally {
      for (const socket of this.#sockets) socket.destroy();
      await this.#unloaded;
    }
  }

  /** Connections that stayed open would go on talking to the former server. */
  #replaceServer(): void {
    const stopped = this.#stopServer().catch((error: unknown) =>
      this.#options.report.warn('cannot stop a service', { url: this.url, error: String(error) }),
    );
    this.#unloaded = Promise.all([this.#unloaded, stopped]).then(() => undefined);
    this.#server = undefined;
    this.#stopping = new AbortController();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #stopServer(): Promise<void> {
    this.#stopping.abort();
    await (await this.#server)?.stop();
  }

  async #accept(socket: Socket): Promise<void> {
    this.#sockets.add(socket);
    socket.on('error', () => socket.destroy()).on('close', () => this.#sockets.delete(socket));
    const server = await this.#httpServer();
    if (!socket.destroyed) await server.accept(socket);
  }

  #httpServer(): Promise<SocketServer> {
    const refusal = this.#refusal;
    return (this.#server ??= refusal ? this.#refusing(refusal) : this.#load(this.#stopping.signal));
  }

  async #load(signal: AbortSignal): Promise<SocketServer> {
    const options = this.#options;
    // The former service may still have its files, and its place in a group.
    await this.#unloaded;
    if ('loadServer' in options) return options.loadServer(this.port, signal);
    const { HttpServer } = await import('./http-server.ts');
    return new HttpServer(options, this.port);
  }

  async #refusing(message: () => string): Promise<SocketServer> {
    const { HttpServer } = await import('./http-server.ts');
    const { suspendedService } = await import('./suspended-service.ts');
    const load = async () => suspendedService(message);
    return new HttpServer({ ...this.#options, load }, this.port);
  }
}
