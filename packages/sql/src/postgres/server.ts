/** Speaks PostgreSQL's protocol 3.0 on the connections that it is given. */
import { randomInt } from 'node:crypto';
import type { Socket } from 'node:net';
import type { Report, ServerTls } from '@odradek/world';
import type { Sessions } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { Channel } from './channel.ts';
import { Connection } from './connection.ts';
import { writeError } from './responses.ts';
import { askForLogin, readOpening } from './start-up.ts';

interface PostgresServerOptions {
  readonly sessions: Sessions;
  /** Called for each connection. With it, TLS is required. */
  readonly tls: (() => ServerTls) | undefined;
  readonly report: Report;
}

const LOGIN_MS_MAX = 60_000;
const SESSIONS_MAX = 500;
/** More than the sessions, so that a full server can still say so, and cancel. */
const SOCKETS_MAX = 2000;
const AUTHENTICATION_OK = 0;

export class PostgresServer {
  readonly #options: PostgresServerOptions;
  readonly #channels = new Map<Channel, Promise<void>>();
  /** By the two numbers with which a client cancels. */
  readonly #connections = new Map<string, Connection>();
  #isStopped = false;

  constructor(options: PostgresServerOptions) {
    this.#options = options;
  }

  get connectionCount(): number {
    return this.#channels.size;
  }

  /** The socket may be paused. */
  accept(socket: Socket): void {
    if (this.#isStopped || this.#channels.size >= SOCKETS_MAX) return void socket.destroy();
    const address = (socket.remoteAddress ?? '').replace(/^::ffff:(?=\d+\.)/, '');
    const channel = new Channel(socket);
    const served = this.#serve(channel, address)
      .catch((error: unknown) => refuse(channel, this.#explain(error)))
      .finally(() => {
        channel.close();
        this.#channels.delete(channel);
      });
    this.#channels.set(channel, served);
  }

  /** Cancels all statements, and tells each client why its connection ends. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    const error = new SqlError(sqlStates.shutdown, 'The SQL service is stopping.');
    for (const channel of this.#channels.keys()) refuse(channel, error);
    await Promise.all(this.#channels.values());
  }

  async #serve(channel: Channel, address: string): Promise<void> {
    const timer = setTimeout(() => {
      const message = `The client has not logged in within ${LOGIN_MS_MAX / 1000} s.`;
      refuse(channel, new SqlError(sqlStates.loginNotPossible, message));
    }, LOGIN_MS_MAX);
    const [processId, secret] = [randomInt(1, 2 ** 31), randomInt(-(2 ** 31), 2 ** 31)];
    const connection = await this.#open(channel, address, processId).finally(() =>
      clearTimeout(timer),
    );
    if (connection === undefined) return;
    if (this.#connections.size >= SESSIONS_MAX) {
      const message = `The SQL service has ${SESSIONS_MAX} connections already. Close idle ones.`;
      throw new SqlError(sqlStates.tooBusy, message);
    }
    const key = `${processId} ${secret}`;
    channel.out.begin('R').int32(AUTHENTICATION_OK).end();
    channel.out.begin('K').int32(processId).int32(secret).end();
    this.#connections.set(key, connection);
    await connection.serve().finally(() => this.#connections.delete(key));
  }

  /** Returns nothing for a request to cancel, which has no response. */
  async #open(
    channel: Channel,
    address: string,
    processId: number,
  ): Promise<Connection | undefined> {
    const { sessions, tls } = this.#options;
    const opening = await readOpening(channel, tls);
    if (opening.type === 'cancel') {
      this.#connections.get(`${opening.processId} ${opening.secret}`)?.cancel();
      return undefined;
    }
    const login = sessions.needsLogin ? await askForLogin(channel, opening, address) : undefined;
    const session = await sessions.open({ login, address, database: opening.database });
    const settings = new Map(opening.settings).set('session_authorization', session.user);
    return new Connection(channel, { session, settings, processId }, (error) =>
      this.#explain(error),
    );
  }

  #explain(error: unknown): SqlError {
    if (error instanceof SqlError) return error;
    const reason = error instanceof Error ? error.stack : String(error);
    this.#options.report.error('a request of a PostgreSQL client has failed', { reason });
    return new SqlError(
      sqlStates.internalError,
      'An internal error. See the log of the SQL service.',
    );
  }
}

function refuse(channel: Channel, error: SqlError): void {
  writeError(channel.out, 'FATAL', error);
  channel.close();
}
