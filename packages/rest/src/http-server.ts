/** Speaks HTTP on the connections of a listener, and loads the service when it is first needed. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { Server as TlsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Report, ServerTls } from '@odradek/world';
import { serverOptions } from '@odradek/world/node/tls';
import { isLoopbackHost } from '@odradek/world/text';
import { refusePublicNames } from './browser-guards.ts';
import { HttpError } from './http-error.ts';
import { Reply, send } from './reply.ts';

export interface HttpService {
  handle(request: IncomingMessage, response: ServerResponse): Promise<void>;
  stop(): Promise<void>;
}

export interface HttpServerOptions {
  readonly host: string;
  readonly report: Report;
  /** Called for each connection. It returns another object when the keys were renewed. */
  readonly tls?: (() => ServerTls) | undefined;
  /** Whether a request may go on for ever. A body that is not streamed still has its time limit. */
  readonly hasStreamedRequests?: boolean;
  /** If it rejects, the next request tries again. `signal` is aborted when the listener closes. */
  load(listener: { readonly port: number; readonly signal: AbortSignal }): Promise<HttpService>;
}

/** Idle connections stay open for longer than those of common clients and load balancers. */
const timeouts = { keepAliveTimeout: 75_000, headersTimeout: 20_000, requestTimeout: 60_000 };
const REQUESTS_MAX = 10_000;

export class HttpServer {
  readonly #options: HttpServerOptions;
  readonly #port: number;
  readonly #server: Server | TlsServer;
  readonly #isLocal: boolean;
  readonly #stopping = new AbortController();
  #tls: ServerTls | undefined;
  #service: Promise<HttpService> | undefined;
  #requestCount = 0;

  constructor(options: HttpServerOptions, port: number) {
    this.#options = options;
    this.#port = port;
    this.#tls = options.tls?.();
    this.#isLocal = this.#tls === undefined && isLoopbackHost(options.host);
    const limits = options.hasStreamedRequests ? { ...timeouts, requestTimeout: 0 } : timeouts;
    this.#server =
      this.#tls === undefined
        ? createServer(limits)
        : new TlsServer({ ...limits, ...serverOptions(this.#tls) });
    this.#server.on('request', (request, response) => void this.#answer(request, response));
    // Node begins to enforce the timeouts on this event, and this server never listens itself.
    this.#server.emit('listening');
  }

  accept(socket: Socket): void {
    const tls = this.#options.tls?.();
    if (tls !== undefined && tls !== this.#tls && this.#server instanceof TlsServer) {
      this.#server.setSecureContext(serverOptions(tls));
      this.#tls = tls;
    }
    this.#server.emit('connection', socket);
    if (tls === undefined) socket.resume();
  }

  service(): Promise<HttpService> {
    const { signal } = this.#stopping;
    signal.throwIfAborted();
    this.#service ??= this.#options.load({ port: this.#port, signal }).catch((error: unknown) => {
      this.#service = undefined;
      throw error;
    });
    return this.#service;
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the server is stopping'));
    this.#server.close();
    const service = await this.#service?.catch(() => undefined);
    await service?.stop();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.#requestCount++;
    try {
      if (this.#requestCount > REQUESTS_MAX) throw new HttpError(503, 'Too many requests.');
      if (this.#isLocal) refusePublicNames(request);
      await (await this.service()).handle(request, response);
    } catch (error) {
      const { status, code, message } = this.#failure(error);
      if (response.headersSent) response.destroy();
      else
        await send(response, Reply.json(status, { error_code: code, message }), 'application/json');
    } finally {
      this.#requestCount--;
    }
  }

  #failure(error: unknown): HttpError {
    if (error instanceof HttpError) return error;
    const reason = error instanceof Error ? error.message : String(error);
    this.#options.report.warn('a service is not available', { port: this.#port, reason });
    return new HttpError(503, `The service is not available: ${reason}`);
  }
}
