/**
 * Keeps clients from taking the descriptors that a node needs for its logs, its peers and its metrics.
 *
 * Other nodes may share the clients' listener, and only a request tells them apart. So while the
 * reserve is all that is left, a few connections are let in on trial, until their first request.
 */
import {
  DESCRIPTORS_ADVICE,
  descriptorReserve,
  RepeatedWarnings,
  type Timer,
  type World,
} from '@odradek/world';
import type { ClientConnection } from './connection.ts';

type Caller = 'node' | 'operator' | 'client';

/** The share of the reserve that must stay free for each kind of caller to be let in. */
const SHARES_LEFT: Readonly<Record<Caller, number>> = { node: 1 / 8, operator: 1 / 2, client: 1 };
const TRIALS_SHARE = 1 / 4;
/** With less of the reserve free, clients are disconnected until it is whole. */
const DISCONNECT_SHARE = 1 / 2;
const TRIAL_MS = 5000;
const WATCH_MS = 1000;

/** Ours begin like those of Kafka's fetchers and transaction markers. */
export const NODE_CLIENT_ID = /^(broker-\d+-|(AddPartitionsManager|Persister)-client-\d+$)/;
export const OPERATOR_CLIENT_ID = 'odradek-cli';
/** In a request's header, behind the API's key and version and the correlation id. */
const CLIENT_ID_AT = 8;
const CLIENT_ID_BYTES_READ = 48;

export class DescriptorReserve {
  readonly #world: World;
  readonly #warnings: RepeatedWarnings;
  /** With the time at which each trial ends, oldest first. */
  readonly #trials = new Map<ClientConnection, number>();
  /** All connections that are neither on trial, nor known to be of a node or an operator. */
  readonly #clients = new Set<ClientConnection>();
  #timer: Timer | undefined;
  #isStopped = false;
  #turnedAwayCount = 0;

  constructor(world: World) {
    this.#world = world;
    this.#warnings = new RepeatedWarnings(world.clock, world.report);
  }

  get size(): number {
    return descriptorReserve(this.#max);
  }

  /** Whether a new client would be turned away. */
  get isReached(): boolean {
    return this.#free <= this.size;
  }

  get turnedAwayCount(): number {
    return this.#turnedAwayCount;
  }

  /** Takes note of a connection that was just accepted. */
  add(connection: ClientConnection): void {
    if (this.#free >= this.size) this.#clients.add(connection);
    else this.#beginTrial(connection);
    this.watch();
  }

  /** Closes the connection if its first request shows that there is no room for it. */
  identify(connection: ClientConnection, frame: Buffer): void {
    const caller = callerOf(frame);
    if (this.#trials.delete(connection) && this.#free < this.size * SHARES_LEFT[caller])
      this.#turnAway(connection);
    else if (caller === 'client') this.#clients.add(connection);
    else this.#clients.delete(connection);
  }

  forget(connection: ClientConnection): void {
    this.#trials.delete(connection);
    this.#clients.delete(connection);
  }

  /** Logs open files without asking, so the reserve is watched once half of all are in use. */
  watch(): void {
    if (this.#timer !== undefined || this.#isStopped) return;
    if (this.#trials.size === 0 && this.#free >= this.#max / 2) return;
    this.#timer = this.#world.clock.after(WATCH_MS, () => {
      this.#timer = undefined;
      this.#endTrials();
      this.#refill();
      this.watch();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  get #max(): number {
    return this.#world.descriptors?.max() ?? Infinity;
  }

  /** Connections on trial are no reason to turn others away. */
  get #free(): number {
    return (this.#world.descriptors?.free() ?? Infinity) + this.#trials.size;
  }

  #beginTrial(connection: ClientConnection): void {
    // The oldest makes room, so that connections that never send anything do not keep a node out.
    const [oldest] = this.#trials.keys();
    if (oldest !== undefined && this.#trials.size >= this.size * TRIALS_SHARE)
      this.#turnAway(oldest);
    this.#trials.set(connection, this.#world.clock.monotonicMs() + TRIAL_MS);
  }

  #endTrials(): void {
    const nowMs = this.#world.clock.monotonicMs();
    for (const [connection, endMs] of this.#trials) {
      if (endMs > nowMs) return;
      this.#turnAway(connection);
    }
  }

  #refill(): void {
    const { size } = this;
    const free = this.#free;
    if (free >= size * DISCONNECT_SHARE) return;
    const longestIdleFirst = [...this.#clients].sort((a, b) => a.lastActiveMs - b.lastActiveMs);
    for (const connection of longestIdleFirst.slice(0, size - free)) this.#turnAway(connection);
  }

  #turnAway(connection: ClientConnection): void {
    this.#turnedAwayCount++;
    this.#warnings.warn('too many open files: clients are turned away', {
      limit: this.#max,
      reserved: this.size,
      client: connection.clientAddress,
      advice: `${DESCRIPTORS_ADVICE}; max.connections.per.ip limits each address`,
    });
    connection.refuse();
  }
}

/** Any bytes may come: the frame has not been checked yet. */
function callerOf(frame: Buffer): Caller {
  const start = CLIENT_ID_AT + 2;
  if (frame.length < start) return 'client';
  const length = Math.min(frame.readInt16BE(CLIENT_ID_AT), CLIENT_ID_BYTES_READ);
  const clientId = frame.toString('latin1', start, start + Math.max(0, length));
  if (clientId === OPERATOR_CLIENT_ID) return 'operator';
  return NODE_CLIENT_ID.test(clientId) ? 'node' : 'client';
}
