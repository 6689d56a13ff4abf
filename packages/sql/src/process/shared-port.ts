/** One port for HTTP and for PostgreSQL's protocol. */
import type { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import { HttpServer } from '@odradek/rest';
import type { SocketServer } from '@odradek/rest/listener';
import type { ChildPlace } from '@odradek/rest/service-process';
import { httpApi } from '../http/routes.ts';
import type { Sessions } from '../model/session.ts';
import { PostgresServer } from '../postgres/server.ts';

const FIRST_BYTE_MS_MAX = 20_000;

export class SharedPort implements SocketServer {
  readonly #service: { stop(): Promise<void> };
  readonly #http: HttpServer;
  readonly #postgres: PostgresServer;

  /** It stops the service when it is stopped itself. */
  constructor(service: Sessions & { stop(): Promise<void> }, place: ChildPlace) {
    const { host, port, tls, report } = place;
    const handle = httpApi({ sessions: service, report });
    const load = async () => ({ handle, stop: async () => undefined });
    this.#service = service;
    this.#http = new HttpServer({ host, tls, report, load }, port);
    this.#postgres = new PostgresServer({ sessions: service, tls, report });
  }

  accept(socket: Socket): void {
    const silence = setTimeout(() => socket.destroy(), FIRST_BYTE_MS_MAX);
    socket
      .once('close', () => clearTimeout(silence))
      .once('data', (first: Buffer) => {
        clearTimeout(silence);
        socket.pause().unshift(first);
        // PostgreSQL's first message begins with a small length. HTTP begins with a letter, TLS with 22.
        (first[0] === 0 ? this.#postgres : this.#http).accept(socket);
      })
      .resume();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#postgres.stop(), this.#http.stop(), this.#service.stop()]);
  }
}
