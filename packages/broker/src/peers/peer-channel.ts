/**
 * A connection to another node, opened when it is first needed and again after it was closed. The delay
 * between attempts grows while the node cannot be reached. Requests wait for the connection and the
 * response, up to their timeout.
 *
 * It never repeats a request.
 * Spec: KIP-144 (back-off), KIP-511 (versions).
 */
import {
  type BrokerConnection,
  type Call,
  type ConnectionOptions,
  openConnection,
  type ServedVersions,
} from '@odradek/client/connection';
import {
  type Decoded,
  decode,
  type Encodable,
  type MessageDefinition,
  skipResponseHeader,
} from '@odradek/wire';
import { type Address, exponentialMs, type Timer, type World, withJitter } from '@odradek/world';
import { AssertionError } from '@odradek/world/assert';
import { PeerUnavailable, unavailable } from './peer-unavailable.ts';

interface PeerRequestOptions {
  /** For the connection and the response together. */
  readonly timeoutMs: number;
}

interface PeerAnswer<Response extends MessageDefinition> {
  /** The response, its version, and the buffer that contains it. Must not throw. */
  receive(response: Decoded<Response>, version: number, frame: Buffer): void;
  fail(error: PeerUnavailable): void;
}

/** The body, or a function that creates it for the negotiated version. */
export type PeerBody<Request extends MessageDefinition> =
  Encodable<Request> | ((version: number) => Encodable<Request>);

interface PeerChannelOptions {
  /** The name in messages. */
  readonly name: string;
  /** The current address as far as it is known; called before each request. */
  readonly address: () => Address | undefined;
  /** Called for each connection, since keys and passwords may change. May throw. */
  readonly connection: () => ConnectionOptions;
  /** Called when the channel was closed. */
  readonly whenClosed?: () => void;
}

interface Waiting {
  readonly dueMs: number;
  readonly timer: Timer;
  readonly send: (connection: BrokerConnection) => void;
  readonly fail: (error: PeerUnavailable) => void;
}

/** The most requests that may wait for one node, sent or not. */
export const REQUESTS_MAX = 1000;
const PAUSE_MS = 50;
const PAUSE_MS_MAX = 1000;

export class PeerChannel {
  readonly #world: World;
  readonly #options: PeerChannelOptions;
  readonly #waiting = new Set<Waiting>();
  #connection: BrokerConnection | undefined;
  #isOpening = false;
  #pause: Timer | undefined;
  /** The number of consecutive failed connections. */
  #failures = 0;
  #isClosed = false;
  /** Called when the other side has closed the connection: its process may have ended. */
  onClosed: (() => void) | undefined;

  constructor(world: World, options: PeerChannelOptions) {
    this.#world = world;
    this.#options = options;
  }

  get isConnected(): boolean {
    return this.#connection !== undefined;
  }

  /** The number of requests that wait for a response, or to be sent. */
  get inFlight(): number {
    return this.#waiting.size + (this.#connection?.inFlight ?? 0);
  }

  /** The API versions of the node; undefined without a connection. */
  get versions(): ServedVersions | undefined {
    return this.#connection?.versions;
  }

  /** The version for a request sent now; undefined without a connection. */
  versionOf(call: Call): number | undefined {
    const connection = this.#connection;
    return connection?.offers(call) === true ? connection.versionOf(call) : undefined;
  }

  /** Sends a request in the highest common version. Rejects with `PeerUnavailable`. */
  ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    call: Call<Request, Response>,
    body: PeerBody<Request>,
    options: PeerRequestOptions,
  ): Promise<Decoded<Response>> {
    return new Promise((receive, fail) => {
      this.request(call, body, options, { receive, fail });
    });
  }

  /** Like `ask`, without a promise. `then` is never called before this returns. */
  request<Request extends MessageDefinition, Response extends MessageDefinition>(
    call: Call<Request, Response>,
    body: PeerBody<Request>,
    { timeoutMs }: PeerRequestOptions,
    then: PeerAnswer<Response>,
  ): void {
    const fail = (error: PeerUnavailable): void => then.fail(error);
    if (this.#isClosed) return soon(fail, this.#no('closed', 'was given up'));
    if (this.inFlight >= REQUESTS_MAX) {
      return soon(fail, this.#no('busy', `is asked more than ${REQUESTS_MAX} things at once`));
    }
    const connection = this.#current();
    if (connection !== undefined) return this.#send(connection, call, body, timeoutMs, then);
    const nowMs = this.#world.clock.monotonicMs();
    const dueMs = nowMs + timeoutMs;
    const timer = this.#world.clock.after(timeoutMs, () => {
      this.#waiting.delete(waiting);
      fail(this.#no('timed out', `could not be connected to within ${timeoutMs} ms`));
    });
    const waiting: Waiting = {
      dueMs,
      timer,
      fail,
      send: (opened) => {
        const leftMs = Math.max(1, dueMs - this.#world.clock.monotonicMs());
        this.#send(opened, call, body, leftMs, then);
      },
    };
    this.#waiting.add(waiting);
    this.#open(timeoutMs);
  }

  /** Closes the connection and fails waiting requests. The channel cannot be used afterwards. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#pause?.cancel();
    const connection = this.#connection;
    this.#connection = undefined;
    connection?.destroy();
    this.#failWaiting(this.#no('closed', 'was given up'));
    this.#options.whenClosed?.();
  }

  /** The open connection, unless the node has another address since. */
  #current(): BrokerConnection | undefined {
    const connection = this.#connection;
    if (connection === undefined) return undefined;
    const address = this.#options.address();
    const { host, port } = connection.address;
    if (address === undefined || (address.host === host && address.port === port)) {
      return connection;
    }
    this.#connection = undefined;
    connection.destroy();
    return undefined;
  }

  #send<Request extends MessageDefinition, Response extends MessageDefinition>(
    connection: BrokerConnection,
    call: Call<Request, Response>,
    body: PeerBody<Request>,
    timeoutMs: number,
    then: PeerAnswer<Response>,
  ): void {
    const fail = (error: unknown): void => then.fail(unavailable(error, { wasOpen: true }));
    let version: number;
    let encodable: Encodable<Request>;
    try {
      version = connection.versionOf(call);
      encodable = typeof body === 'function' ? body(version) : body;
    } catch (error) {
      soon(fail, error);
      return;
    }
    const { response } = call;
    let isNow = true;
    connection.askFrame(
      call,
      version,
      encodable,
      { timeoutMs },
      {
        receive: (frame) => {
          const at = skipResponseHeader(response, version, frame);
          const answer = decode(response, version, frame, at);
          this.#failures = 0;
          try {
            then.receive(answer, version, frame);
          } catch (error) {
            this.#notHandled(call, error);
          }
        },
        fail: (error) => (isNow ? soon(fail, error) : fail(error)),
      },
    );
    isNow = false;
  }

  /** The connection takes what is thrown for a failed request, which its sender repeats quietly. */
  #notHandled({ request }: Call, error: unknown): never {
    const { clock, report } = this.#world;
    if (error instanceof AssertionError) {
      clock.after(0, () => {
        throw error;
      });
    } else {
      const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
      const fields = { node: this.#options.name, request: request.name, reason };
      report.error('the response of another node could not be handled', fields);
    }
    throw error;
  }

  #open(timeoutMs: number): void {
    if (this.#isOpening || this.#pause !== undefined) return;
    const address = this.#options.address();
    if (address === undefined) {
      // No delay, because the address may become known at any moment.
      const reason = "has no address yet on this node's inter.broker.listener.name";
      soon((error) => this.#failWaiting(error), this.#no('no address', reason));
      return;
    }
    let options: ConnectionOptions;
    this.#isOpening = true;
    try {
      options = this.#options.connection();
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      const refused = this.#no('not trusted', `cannot be connected to: ${message}`, error);
      soon((reason) => this.#notOpened(reason), refused);
      return;
    }
    const connectTimeoutMs = Math.max(1, Math.min(options.connectTimeoutMs, timeoutMs));
    openConnection(this.#world, address, { ...options, connectTimeoutMs }).then(
      (connection) => this.#opened(connection),
      (error: unknown) => this.#notOpened(unavailable(error, { wasOpen: false })),
    );
  }

  #opened(connection: BrokerConnection): void {
    this.#isOpening = false;
    if (this.#isClosed) {
      connection.destroy();
      return;
    }
    this.#connection = connection;
    connection.onClosed(() => this.#ended(connection));
    for (const waiting of [...this.#waiting]) {
      this.#waiting.delete(waiting);
      waiting.timer.cancel();
      waiting.send(connection);
    }
  }

  #notOpened(error: PeerUnavailable): void {
    this.#isOpening = false;
    if (this.#isClosed) return;
    this.#delayConnection();
    this.#failWaiting(error);
  }

  #ended(connection: BrokerConnection): void {
    if (this.#connection !== connection) return;
    this.#connection = undefined;
    // A node that accepts connections but does not answer must not be tried more often.
    this.#delayConnection();
    this.onClosed?.();
  }

  /** Delays the next connection attempt; waiting requests wait for it. */
  #delayConnection(): void {
    const plainMs = exponentialMs(this.#failures, PAUSE_MS, PAUSE_MS_MAX);
    const wasWell = this.#failures === 0;
    this.#failures += 1;
    // The first attempt after a working connection is made at once, since most nodes come back.
    if (wasWell && this.#waiting.size === 0) return;
    const delayMs = withJitter(plainMs, this.#world.random.fraction());
    this.#pause = this.#world.clock.after(delayMs, () => {
      this.#pause = undefined;
      let longestMs = 0;
      const nowMs = this.#world.clock.monotonicMs();
      for (const { dueMs } of this.#waiting) longestMs = Math.max(longestMs, dueMs - nowMs);
      if (this.#waiting.size > 0) this.#open(longestMs);
    });
  }

  #failWaiting(error: PeerUnavailable): void {
    for (const waiting of [...this.#waiting]) {
      this.#waiting.delete(waiting);
      waiting.timer.cancel();
      waiting.fail(error);
    }
  }

  #no(why: PeerUnavailable['why'], what: string, cause?: unknown): PeerUnavailable {
    return new PeerUnavailable(why, `${this.#options.name} ${what}`, cause);
  }
}

/** Callers do not expect a reply during their call: they might call again, recursively. */
function soon<Value>(task: (value: Value) => void, value: Value): void {
  void Promise.resolve().then(() => task(value));
}
