/**
 * Connections by address and lane, opened on demand. A broker answers the requests of one
 * connection in order, so slow requests such as fetches use their own lane.
 *
 * After a failure, the next attempt waits, with increasing delays. Spec: KIP-144.
 */
import { errorCode } from '@odradek/wire';
import { apiVersions } from '@odradek/wire/definitions';
import {
  type AbortSignalLike,
  type Address,
  exponentialMs,
  type Timer,
  type World,
  withJitter,
} from '@odradek/world';
import { BrokerError, ClosedError, ConnectionError } from '../errors/errors.ts';
import type { Traffic } from '../metrics/traffic.ts';
import { orAborted } from '../waiting/abort.ts';
import type { BrokerConnection, ConnectionOptions } from './connection.ts';
import { CHECKING_VERSION, type ExpectedBroker, openConnection } from './open.ts';

interface Failures {
  count: number;
  /** The time of the first failure. */
  sinceMs: number;
  untilMs: number;
  /** The time of the last log line about it. */
  reportedMs: number;
}

/** Detects that an address leads to another broker than the metadata says (KIP-1242). */
export interface BrokerCheck {
  expectedAt(address: Address): ExpectedBroker | undefined;
  misrouted(why: string): void;
}

const RECONNECT_MS = 50;
const RECONNECT_MS_MAX = 1000;
const DROPPED_MS = 3000;
/** With less, a connection could be closed before its first use. */
const IDLE_MS_MIN = 1000;
/** Short failures are normal, for example when a broker restarts. */
const REPORT_AFTER_MS = 1000;
const REPORT_AGAIN_MS = 30_000;

export class Pool {
  readonly #world: World;
  readonly #options: ConnectionOptions;
  readonly #open = new Map<string, BrokerConnection>();
  readonly #opening = new Map<string, Promise<BrokerConnection>>();
  /** Those of `#opening` that wait for the broker. A frozen one would keep the process alive. */
  readonly #waiting = new Map<string, BrokerConnection>();
  readonly #failures = new Map<string, Failures>();
  /** When each broker last ended a connection. */
  readonly #droppedMs = new Map<string, number>();
  /** Measures the traffic of each lane. */
  readonly #traffic = new Map<string, Traffic>();
  readonly #check: BrokerCheck | undefined;
  /** Whether the broker of the latest connection could do the check. */
  #canCheck = false;
  #isClosed = false;

  constructor(world: World, options: ConnectionOptions, check?: BrokerCheck) {
    this.#check = check;
    this.#world = world;
    this.#options = options;
  }

  /** Returns an open connection, if there is one. */
  find(address: Address, lane: string): BrokerConnection | undefined {
    const connection = this.#open.get(keyOf(address, lane));
    return connection?.isOpen === true ? connection : undefined;
  }

  /** Whether the broker has just ended a connection, as one does that is cut off from its cluster. */
  hasDropped({ host, port }: Address): boolean {
    const atMs = this.#droppedMs.get(`${host}:${port}`);
    return atMs !== undefined && this.#world.clock.monotonicMs() - atMs < DROPPED_MS;
  }

  /** Starts measuring the traffic of this lane. */
  count(lane: string, traffic: Traffic): void {
    this.#traffic.set(lane, traffic);
  }

  /** Returns any open connection of the lane. */
  findAny(lane: string): BrokerConnection | undefined {
    for (const [key, connection] of this.#open) {
      if (key.endsWith(`/${lane}`) && connection.isOpen) return connection;
    }
    return undefined;
  }

  /** Returns the lane's connection, and opens it if necessary. */
  connection(address: Address, lane: string, signal?: AbortSignalLike): Promise<BrokerConnection> {
    const known = this.find(address, lane);
    if (known !== undefined) return Promise.resolve(known);
    const key = keyOf(address, lane);
    const opening = this.#opening.get(key) ?? this.#start(key, address, lane);
    return orAborted(opening, signal);
  }

  /** Closes the connections of one lane after sending queued data. */
  closeLane(lane: string): void {
    this.#traffic.delete(lane);
    for (const [key, connection] of this.#open) if (key.endsWith(`/${lane}`)) connection.end();
  }

  /** Closes all connections, and rejects their requests with this error. New ones can be opened. */
  destroyAll(error: Error): void {
    for (const connection of [...this.#open.values()]) connection.destroy(error);
  }

  /** Like `destroyAll`, for the connections of one lane. */
  destroyLane(lane: string, error: Error): void {
    for (const [key, connection] of [...this.#open]) {
      if (key.endsWith(`/${lane}`)) connection.destroy(error);
    }
  }

  /** Like `destroyAll`, for the connections to one broker. */
  destroyTo(address: Address, error: Error): void {
    for (const [key, connection] of [...this.#open]) {
      if (key.startsWith(keyOf(address, ''))) connection.destroy(error);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#open.values()) connection.end();
    for (const connection of this.#waiting.values()) connection.destroy();
  }

  #start(key: string, address: Address, lane: string): Promise<BrokerConnection> {
    const opening = this.#connect(key, address, lane).finally(() => this.#opening.delete(key));
    this.#opening.set(key, opening);
    return opening;
  }

  async #connect(key: string, address: Address, lane: string): Promise<BrokerConnection> {
    const where = `${address.host}:${address.port}`;
    const { clock } = this.#world;
    const waitMs = (this.#failures.get(where)?.untilMs ?? 0) - clock.monotonicMs();
    if (waitMs > 0) await clock.sleep(waitMs);
    if (this.#isClosed) throw new ClosedError('the client');
    const startMs = clock.monotonicMs();
    const expected = this.#canCheck ? this.#check?.expectedAt(address) : undefined;
    try {
      const traffic = this.#traffic.get(lane);
      const options = { ...this.#options, ...(traffic === undefined ? {} : { traffic }), expected };
      const connection = await openConnection(this.#world, address, options, (waiting) => {
        if (this.#isClosed) throw new ClosedError('the client');
        this.#waiting.set(key, waiting);
      });
      return this.#keep(key, where, connection);
    } catch (error) {
      if (this.#isClosed) throw new ClosedError('the client');
      const isMisrouted =
        error instanceof BrokerError && error.code === errorCode.REBOOTSTRAP_REQUIRED;
      const failure =
        isMisrouted && expected !== undefined ? this.#misrouted(where, expected) : error;
      this.#noteFailure(where, startMs, failure);
      throw failure;
    } finally {
      this.#waiting.delete(key);
    }
  }

  #misrouted(where: string, { nodeId, clusterId }: ExpectedBroker): ConnectionError {
    const why =
      `${where} does not lead to broker ${nodeId} of cluster ${clusterId}, as the metadata says. ` +
      'If this lasts, check advertised.listeners and the proxies on the way';
    this.#check?.misrouted(why);
    return new ConnectionError(why);
  }

  #keep(key: string, where: string, connection: BrokerConnection): BrokerConnection {
    if (this.#isClosed) {
      connection.destroy();
      throw new ClosedError('the client');
    }
    this.#failures.delete(where);
    this.#canCheck =
      (connection.versions.get(apiVersions.key)?.maxVersion ?? 0) >= CHECKING_VERSION;
    this.#open.set(key, connection);
    connection.onClosed(() => {
      if (this.#open.get(key) === connection) this.#open.delete(key);
      if (connection.wasDropped) this.#droppedMs.set(where, this.#world.clock.monotonicMs());
    });
    this.#closeWhenIdle(connection, where);
    return connection;
  }

  #closeWhenIdle(connection: BrokerConnection, where: string): void {
    const { connectionIdleMsMax = Number.POSITIVE_INFINITY } = this.#options;
    if (connectionIdleMsMax === Number.POSITIVE_INFINITY) return;
    const idleMsMax = Math.max(connectionIdleMsMax, IDLE_MS_MIN);
    const { clock } = this.#world;
    const look = (): void => {
      const leftMs = idleMsMax - connection.idleMs;
      if (leftMs >= 1) timer = clock.after(leftMs, look);
      else connection.destroy(new ConnectionError(`the connection to ${where} was idle`));
    };
    let timer: Timer = clock.after(idleMsMax, look);
    connection.onClosed(() => timer.cancel());
  }

  #noteFailure(broker: string, startMs: number, failure: unknown): void {
    const { report } = this.#world;
    const nowMs = this.#world.clock.monotonicMs();
    const before = this.#failures.get(broker);
    const count = (before?.count ?? 0) + 1;
    let reportedMs = before?.reportedMs ?? Number.NEGATIVE_INFINITY;
    const sinceMs = before?.sinceMs ?? startMs;
    if (nowMs - sinceMs >= REPORT_AFTER_MS && nowMs - reportedMs >= REPORT_AGAIN_MS) {
      const error = failure instanceof Error ? failure.message : String(failure);
      report.warn('cannot reach a broker, retrying', { broker, count, error });
      reportedMs = nowMs;
    }
    const plainMs = exponentialMs(count - 1, RECONNECT_MS, RECONNECT_MS_MAX);
    const delayMs = withJitter(plainMs, this.#world.random.fraction());
    this.#failures.set(broker, { count, sinceMs, untilMs: nowMs + delayMs, reportedMs });
  }
}

function keyOf({ host, port }: Address, lane: string): string {
  return `${host}:${port}/${lane}`;
}
