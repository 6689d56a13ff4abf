/**
 * The network of one simulated process. The system handles TCP handshakes, even while the process
 * is paused. When the process dies, its listeners and connections are closed.
 */
import {
  type Address,
  type Connection,
  type ConnectOptions,
  type Descriptors,
  type ListenAddress,
  type Listener,
  type Network,
  NetworkError,
  type ServerTls,
} from '@odradek/world';
import type { SimulatedProcess } from '../engine/process.ts';
import { connectedPair, type SimulatedConnection, type SocketOptions } from './connection.ts';
import type { Fabric } from './fabric.ts';
import { type Agreed, agree } from './handshake.ts';
import { Lane } from './lane.ts';

interface SimulatedNetworkOptions {
  readonly fabric: Fabric;
  readonly host: string;
  readonly process: SimulatedProcess;
  readonly queuedBytesMax?: number;
  readonly descriptors?: Descriptors;
}

const BACKLOG = 511;
const PORT_MIN = 20_000;
const PORT_MAX = 65_535;
const QUEUED_BYTES_MAX = 256 * 1024;
/** How long the system tries to connect. */
const CONNECT_MS_MAX = 127_000;
const LOOKUP_MS_MAX = 5;
const LOOPBACK_NAMES: readonly string[] = ['localhost', '127.0.0.1', '::1'];
const ANY_NAMES: readonly string[] = ['', '0.0.0.0', '::'];

export class SimulatedNetwork implements Network {
  readonly #fabric: Fabric;
  readonly #host: string;
  readonly #process: SimulatedProcess;
  readonly #queuedBytesMax: number;
  readonly #descriptors: Descriptors | undefined;

  constructor(options: SimulatedNetworkOptions) {
    this.#fabric = options.fabric;
    this.#host = options.host;
    this.#process = options.process;
    this.#queuedBytesMax = options.queuedBytesMax ?? QUEUED_BYTES_MAX;
    this.#descriptors = options.descriptors;
    this.#fabric.addHost(options.host);
    options.process.onDeath(() => this.#abandon());
  }

  listen(asked: ListenAddress, accept: (connection: Connection) => void): Promise<Listener> {
    return this.#settled(0, 'listen', () => {
      if (this.lacksDescriptors) throw networkError('EMFILE', 'listen', asked);
      const isMine = [this.#host, ...LOOPBACK_NAMES, ...ANY_NAMES].includes(asked.host);
      if (!isMine) throw networkError('EADDRNOTAVAIL', 'listen', asked);
      if (!isPort(asked.port)) throw networkError('EINVAL', 'listen', asked);
      const port = asked.port === 0 ? this.#freePort() : asked.port;
      if (this.#fabric.listeners.has(keyOf(this.#host, port))) {
        throw networkError('EADDRINUSE', 'listen', asked);
      }
      const address = { host: asked.host, port };
      const backlog = asked.backlog ?? BACKLOG;
      const listener = new SimulatedListener(this, address, accept, { backlog, tls: asked.tls });
      this.#fabric.listeners.set(keyOf(this.#host, port), listener);
      return listener;
    });
  }

  connect(address: Address, options: ConnectOptions = {}): Promise<Connection> {
    const host = LOOPBACK_NAMES.includes(address.host) ? this.#host : address.host;
    if (!isPort(address.port) || this.lacksDescriptors) {
      const code = isPort(address.port) ? 'EMFILE' : 'EINVAL';
      return this.#settled(0, 'connect', () => {
        throw networkError(code, 'connect', address);
      });
    }
    if (!this.#fabric.hasHost(host)) {
      return this.#settled(this.#fabric.random.between(0, LOOKUP_MS_MAX), 'look up', () => {
        throw networkError('ENOTFOUND', 'connect', address);
      });
    }
    return this.#handshake(host, address, options);
  }

  /** What a connection needs to know about its socket. */
  socket(local: Address): SocketOptions {
    return {
      fabric: this.#fabric,
      process: this.#process,
      host: this.#host,
      local,
      queuedBytesMax: this.#queuedBytesMax,
    };
  }

  get process(): SimulatedProcess {
    return this.#process;
  }

  get lacksDescriptors(): boolean {
    return this.#descriptors?.free() === 0;
  }

  /** Connections in a backlog have no descriptor yet. */
  get descriptorCount(): number {
    let count = 0;
    for (const connection of this.#fabric.connections)
      if (connection.belongsTo(this.#process)) count += 1;
    for (const listener of this.#fabric.listeners.values())
      if (listener.network === this) count += 1 - listener.waitingCount;
    return count;
  }

  forget(listener: SimulatedListener): void {
    const key = keyOf(this.#host, listener.address.port);
    if (this.#fabric.listeners.get(key) === listener) this.#fabric.listeners.delete(key);
  }

  // The system closes the connections of a dead process, but not after a power loss.
  #abandon(): void {
    for (const listener of this.#fabric.listeners.values()) {
      if (listener.network === this) this.forget(listener);
    }
    for (const connection of this.#fabric.connections) {
      if (!connection.belongsTo(this.#process)) continue;
      if (this.#fabric.isOn(this.#host)) connection.destroy();
      else connection.vanish();
    }
  }

  #handshake(host: string, address: Address, options: ConnectOptions): Promise<Connection> {
    const timeoutMs = options.timeoutMs ?? CONNECT_MS_MAX;
    const { promise, resolve, reject } = Promise.withResolvers<Connection>();
    if (!this.#process.isAlive) return promise;
    const local = { host: this.#host, port: this.#freePort() };
    let isOver = false;
    const fail = (code: string): void => {
      if (isOver) return;
      isOver = true;
      timeout.cancel();
      reject(networkError(code, 'connect', address));
    };
    const timeout = this.#process.after(timeoutMs, 'connect timeout', () => fail('ETIMEDOUT'));
    const there = new Lane(this.#fabric, this.#host, host, () => undefined, address.port);
    const back = new Lane(this.#fabric, host, this.#host, () => undefined);
    there.send(0, `connect ${address.port}`, () => {
      const listener = this.#fabric.listeners.get(keyOf(host, address.port));
      if (listener === undefined) {
        back.send(0, 'refused', () => {
          this.#process.after(0, 'refused', () => fail('ECONNREFUSED'));
        });
        return;
      }
      // A full backlog does not answer, so the client retries until its timeout.
      if (listener.isFull) return;
      const agreed = agree(options.tls, listener.tls);
      if ('refusal' in agreed) {
        back.send(0, 'no handshake', () => {
          this.#process.after(0, 'no handshake', () => fail(agreed.refusal));
        });
        return;
      }
      const [client, server] = this.#connected(listener, agreed, local, {
        host,
        port: address.port,
      });
      listener.offer(server);
      back.send(0, 'connected', () => {
        if (isOver || !this.#process.isAlive) return client.destroy();
        this.#process.after(0, 'connected', () => {
          if (isOver) return client.destroy();
          isOver = true;
          timeout.cancel();
          resolve(client);
        });
      });
    });
    return promise;
  }

  #connected(
    listener: SimulatedListener,
    agreed: Agreed,
    local: Address,
    remote: Address,
  ): [SimulatedConnection, SimulatedConnection] {
    const [client, server] = connectedPair(this.socket(local), listener.network.socket(remote));
    client.tls = agreed.client;
    server.tls = agreed.server;
    return [client, server];
  }

  #freePort(): number {
    for (;;) {
      const port = PORT_MIN + this.#fabric.random.integer(PORT_MAX - PORT_MIN + 1);
      if (!this.#fabric.listeners.has(keyOf(this.#host, port))) return port;
    }
  }

  #settled<Result>(delayMs: number, what: string, task: () => Result): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#process.after(delayMs, what, () => {
        try {
          resolve(task());
        } catch (error) {
          reject(error);
        }
      });
    });
  }
}

export class SimulatedListener implements Listener {
  readonly address: Address;
  readonly network: SimulatedNetwork;
  readonly #accept: (connection: Connection) => void;
  readonly #backlog: number;
  #tls: ServerTls | undefined;
  #waitingCount = 0;
  #isClosed = false;

  constructor(
    network: SimulatedNetwork,
    address: Address,
    accept: (connection: Connection) => void,
    options: { readonly backlog: number; readonly tls: ServerTls | undefined },
  ) {
    this.network = network;
    this.address = address;
    this.#accept = accept;
    this.#backlog = options.backlog;
    this.#tls = options.tls;
  }

  get tls(): ServerTls | undefined {
    return this.#tls;
  }

  setTls(tls: ServerTls): void {
    if (this.#tls === undefined) throw networkError('EINVAL', 'secure', this.address);
    this.#tls = tls;
  }

  get waitingCount(): number {
    return this.#waitingCount;
  }

  get isFull(): boolean {
    return this.#waitingCount >= this.#backlog;
  }

  /** A new connection for the process to accept. */
  offer(connection: SimulatedConnection): void {
    this.#waitingCount += 1;
    this.network.process.after(0, 'accept', () => {
      // Node closes what it cannot accept, and tells nobody.
      const isRefused = this.#isClosed || this.network.lacksDescriptors;
      this.#waitingCount -= 1;
      if (isRefused) connection.destroy();
      else this.#accept(connection);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.network.forget(this);
  }
}

function networkError(code: string, doing: string, address: Address): NetworkError {
  return new NetworkError(code, `${doing} ${address.host}:${address.port}: ${code}`);
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port >= 0 && port <= PORT_MAX;
}

function keyOf(host: string, port: number): string {
  return `${host}:${port}`;
}
