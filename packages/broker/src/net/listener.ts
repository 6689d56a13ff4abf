/**
 * One address that clients connect to: accepts connections, bounds their number, and closes those
 * that have been idle for too long.
 */
import type {
  Address,
  Connection,
  ServerTls,
  Listener as Socket,
  Timer,
  World,
} from '@odradek/world';
import { type AcceptDelay, AcceptQueue } from './accept-queue.ts';
import { AuthenticationTurns } from './authentication-turns.ts';
import type { BufferPool } from './buffer-pool.ts';
import { ClientConnection, type RequestProcessor } from './connection.ts';
import type { DescriptorReserve } from './descriptor-reserve.ts';
import type { Gate } from './gate.ts';
import type { RequestMemory } from './request-memory.ts';
import type { Turn } from './turn.ts';

interface ListenerOptions {
  readonly name: string;
  readonly address: Address;
  readonly backlog: number;
  /** Read anew for each connection: some of these change while the node runs. */
  readonly limits: () => ListenerLimits;
  /** Counts a connection from an address, and says how long it must wait. */
  readonly delay: (address: string) => AcceptDelay;
  /** What connections are secured with, if they are. */
  readonly tls?: ServerTls | undefined;
  readonly gate?: ((connection: ClientConnection) => Gate) | undefined;
}

export interface ListenerLimits {
  readonly frameBytesMax: number;
  readonly connectionsMax: number;
  readonly connectionsPerAddressMax: (address: string) => number;
  readonly idleMsMax: number;
}

interface ListenerParts {
  readonly processor: RequestProcessor;
  readonly turn: Turn;
  readonly pool: BufferPool;
  readonly memory: RequestMemory;
  /** Absent where only nodes connect. */
  readonly reserve: DescriptorReserve | undefined;
}

const IDLE_CHECK_MS_MAX = 30_000;

export class ClientListener {
  readonly #world: World;
  readonly #options: ListenerOptions;
  readonly #parts: ListenerParts;
  readonly #connections: Set<ClientConnection> = new Set();
  readonly #perAddress: Map<string, number> = new Map();
  readonly #queue: AcceptQueue;
  readonly #authenticationTurns: AuthenticationTurns;
  #socket: Socket | undefined;
  #idleTimer: Timer | undefined;
  #accepted = 0;
  #open = false;

  constructor(world: World, options: ListenerOptions, parts: ListenerParts) {
    this.#world = world;
    this.#options = options;
    this.#parts = parts;
    this.#authenticationTurns = new AuthenticationTurns(world.clock);
    this.#queue = new AcceptQueue(world, {
      delay: options.delay,
      letIn: (socket) => this.#accept(socket),
    });
  }

  get name(): string {
    return this.#options.name;
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** All connections accepted so far. */
  get acceptedCount(): number {
    return this.#accepted;
  }

  /** The address as the system gave it: a port of 0 has become a real one. */
  get address(): Address {
    return this.#socket?.address ?? this.#options.address;
  }

  async start(): Promise<void> {
    const { address, backlog, tls } = this.#options;
    this.#socket = await this.#world.network.listen({ ...address, backlog, tls }, (connection) => {
      // In the queue it would hold a descriptor of the reserve, out of its sight.
      if (this.#parts.reserve?.isReached === true) this.#accept(connection);
      else this.#queue.add(connection);
    });
    this.#scheduleIdleCheck();
  }

  /** New connections get these keys. Throws a `NetworkError` when they are none. */
  setTls(tls: ServerTls): void {
    this.#socket?.setTls(tls);
  }

  /** Begins to read from connections. Before, they are accepted and wait. */
  letIn(): void {
    if (this.#open) return;
    this.#open = true;
    for (const connection of this.#connections) connection.start();
  }

  /** Stops accepting; what is connected stays. */
  async stopAccepting(): Promise<void> {
    this.#idleTimer?.cancel();
    this.#queue.stop();
    this.#parts.reserve?.stop();
    await this.#socket?.close();
  }

  /** Closes every connection. */
  closeConnections(): void {
    for (const connection of this.#connections) connection.refuse();
  }

  /** Closes those with a request that is not answered yet. */
  closeWaitingConnections(): void {
    for (const connection of this.#connections) if (!connection.idle) connection.refuse();
  }

  #accept(socket: Connection): void {
    const limits = this.#options.limits();
    const host = socket.remote.host;
    const fromHost = this.#perAddress.get(host) ?? 0;
    if (this.#connections.size >= limits.connectionsMax) {
      this.#turnAway(socket, `max.connections (${limits.connectionsMax}) reached`);
      return;
    }
    const perAddressMax = limits.connectionsPerAddressMax(host);
    if (fromHost >= perAddressMax) {
      this.#turnAway(socket, `max.connections.per.ip (${perAddressMax}) reached`);
      return;
    }
    this.#perAddress.set(host, fromHost + 1);
    const { local, remote } = socket;
    const connection = new ClientConnection(
      socket,
      {
        id: `${local.host}:${local.port}-${remote.host}:${remote.port}-${this.#accepted++}`,
        listenerName: this.#options.name,
        frameBytesMax: limits.frameBytesMax,
        ...(this.#options.gate === undefined ? {} : { gate: this.#options.gate }),
      },
      {
        ...this.#parts,
        authenticationTurns: this.#authenticationTurns,
        clock: this.#world.clock,
        onFirstFrame: (sender, frame) => this.#parts.reserve?.identify(sender, frame),
        onClosed: (closed, reason) => this.#closed(closed, reason),
      },
    );
    this.#connections.add(connection);
    this.#parts.reserve?.add(connection);
    if (this.#open) connection.start();
  }

  #turnAway(socket: Connection, reason: string): void {
    this.#world.report.warn('connection refused', { client: socket.remote.host, reason });
    socket.start({ onData: () => {}, onDrain: () => {}, onClose: () => {} });
    socket.destroy();
  }

  #closed(connection: ClientConnection, reason: string | undefined): void {
    this.#connections.delete(connection);
    this.#parts.reserve?.forget(connection);
    const host = connection.clientAddress;
    const left = (this.#perAddress.get(host) ?? 1) - 1;
    if (left > 0) this.#perAddress.set(host, left);
    else this.#perAddress.delete(host);
    if (reason !== undefined) {
      this.#world.report.info('connection closed', {
        client: host,
        connection: connection.id,
        reason,
      });
    }
  }

  #scheduleIdleCheck(): void {
    const { idleMsMax } = this.#options.limits();
    if (idleMsMax < 0) return;
    const delayMs = Math.max(100, Math.min(IDLE_CHECK_MS_MAX, idleMsMax / 2));
    this.#idleTimer = this.#world.clock.after(delayMs, () => {
      const before = this.#world.clock.monotonicMs() - this.#options.limits().idleMsMax;
      for (const connection of this.#connections) {
        if (connection.idle && connection.lastActiveMs < before) connection.refuse();
      }
      this.#parts.reserve?.watch();
      this.#scheduleIdleCheck();
    });
  }
}
