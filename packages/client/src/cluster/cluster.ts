/**
 * Sends a request to the right node: any broker, a specific one, the controller, a coordinator or a
 * partition's leader. Each method makes one attempt; `retry` repeats it.
 */

import type { Decoded, Encodable, MessageDefinition } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { AbortSignalLike, Address, World } from '@odradek/world';
import { ClosedError, ConnectionError, isRetriableError } from '../errors/errors.ts';
import type { Call } from '../net/call.ts';
import type { BrokerConnection } from '../net/connection.ts';
import { type BrokerCheck, Pool } from '../net/pool.ts';
import { throwIfAborted } from '../waiting/abort.ts';
import { describeControllers } from './controllers.ts';
import { firstConnection } from './first-connection.ts';
import { Metadata } from './metadata.ts';
import type { ClientSettings } from './options.ts';
import { retrying } from './retry.ts';
import { MAIN_LANE, OVERDUE_MS, SilentBrokers } from './silent-brokers.ts';

export interface AskOptions {
  readonly signal?: AbortSignalLike | undefined;
  readonly timeoutMs?: number | undefined;
  /**
   * Connections are per lane, so that slow requests do not delay others. By default, the client's
   * own lane.
   */
  readonly lane?: string | undefined;
}

/** The request's body, or a function that creates it for an API version. */
export type BodyOf<Request extends MessageDefinition> =
  Encodable<Request> | ((version: number) => Encodable<Request>);

/** A producer or consumer, which `close` closes. */
interface ClusterUser {
  close(options?: { readonly signal?: AbortSignalLike | undefined }): Promise<void>;
}

const ASKED_MAX = 3;

export class Cluster {
  readonly world: World;
  readonly settings: ClientSettings;
  readonly pool: Pool;
  readonly metadata: Metadata;
  readonly silentBrokers: SilentBrokers;
  /** All that are not closed yet. Closed ones are removed, so that their memory is released. */
  readonly users: Set<ClusterUser> = new Set();
  /** Those whose response to `quickest` is late. */
  readonly #overdue = new WeakSet<BrokerConnection>();
  #laneCount = 0;
  #isClosed = false;

  constructor(world: World, settings: ClientSettings) {
    this.world = world;
    this.settings = settings;
    const check: BrokerCheck = {
      expectedAt: (address) => this.metadata.topology.onlyBrokerAt(address),
      misrouted: (why) => this.metadata.rebootstrap(why),
    };
    const checks =
      settings.clusterCheck &&
      settings.metadataRecoveryStrategy === 'rebootstrap' &&
      settings.endpoints !== 'controllers';
    this.pool = new Pool(world, settings, checks ? check : undefined);
    this.metadata = new Metadata(
      world,
      settings,
      settings.endpoints === 'controllers'
        ? () => describeControllers(this)
        : (request) => this.quickest(wire.metadata, request),
      (why, to) => (to === undefined ? this.pool.destroyAll(why) : this.pool.destroyTo(to, why)),
    );
    this.silentBrokers = new SilentBrokers(world, {
      pool: this.pool,
      topology: this.metadata.topology,
      bootstrap: settings.metadataRecoveryStrategy === 'none' ? [] : settings.bootstrap,
      refreshFrom: (address) =>
        this.metadata.refreshThrough((request) => this.at(address, wire.metadata, request)),
    });
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Returns a unique name. */
  newLane(name: string): string {
    this.#laneCount += 1;
    return `${name}-${this.#laneCount}`;
  }

  /** Sends to the broker with this id. */
  async node<Request extends MessageDefinition, Response extends MessageDefinition>(
    nodeId: number,
    call: Call<Request, Response>,
    body: BodyOf<Request>,
    options: AskOptions = {},
  ): Promise<Decoded<Response>> {
    const connection = await this.connectionTo(nodeId, options);
    return this.#askOn(connection, call, body, options);
  }

  /** For a broker that the metadata does not name, such as a fenced one. */
  async at<Request extends MessageDefinition, Response extends MessageDefinition>(
    address: Address,
    call: Call<Request, Response>,
    body: BodyOf<Request>,
    options: AskOptions = {},
  ): Promise<Decoded<Response>> {
    return this.#askOn(await this.#connection(address, options), call, body, options);
  }

  async connectionTo(nodeId: number, options: AskOptions = {}): Promise<BrokerConnection> {
    const { topology } = this.metadata;
    if (!topology.brokers.has(nodeId)) await this.metadata.refresh();
    const broker = topology.brokers.get(nodeId);
    if (broker === undefined) throw new ConnectionError(`broker ${nodeId} is not known`);
    try {
      return await this.#connection(broker, options);
    } catch (error) {
      // The leader may have moved.
      if (isRetriableError(error)) this.metadata.refreshSoon();
      throw error;
    }
  }

  /** Sends to any reachable broker. */
  async any<Request extends MessageDefinition, Response extends MessageDefinition>(
    call: Call<Request, Response>,
    body: BodyOf<Request>,
    options: AskOptions = {},
  ): Promise<Decoded<Response>> {
    const connection = await this.#anyConnection(options);
    return this.#askOn(connection, call, body, options);
  }

  /** Like `any`, for a request that may be sent twice. While a broker is silent, another one is asked too. */
  quickest<Request extends MessageDefinition, Response extends MessageDefinition>(
    call: Call<Request, Response>,
    body: BodyOf<Request>,
    options: AskOptions = {},
  ): Promise<Decoded<Response>> {
    const { promise, resolve, reject } = Promise.withResolvers<Decoded<Response>>();
    const asked = new Set<BrokerConnection>();
    let isOver = false;
    const ask = async (): Promise<void> => {
      const connection = await this.#anyConnection(options);
      if (isOver || asked.has(connection)) return;
      asked.add(connection);
      const timer = this.world.clock.after(OVERDUE_MS, () => {
        this.#overdue.add(connection);
        if (!isOver && asked.size < ASKED_MAX) ask().catch(() => undefined);
      });
      try {
        resolve(await this.#askOn(connection, call, body, options));
        isOver = true;
        this.#overdue.delete(connection);
      } finally {
        timer.cancel();
      }
    };
    ask().catch((error: unknown) => {
      isOver = true;
      reject(error);
    });
    return promise;
  }

  /** Whether any reachable broker supports this API. */
  async offers(call: Call, options: AskOptions = {}): Promise<boolean> {
    return (await this.#anyConnection(options)).offers(call);
  }

  /** Sends to the controller, or to any broker if there is none. */
  async controller<Request extends MessageDefinition, Response extends MessageDefinition>(
    call: Call<Request, Response>,
    body: BodyOf<Request>,
    options: AskOptions = {},
  ): Promise<Decoded<Response>> {
    const { topology } = this.metadata;
    if (topology.clusterId === null) await this.metadata.refresh();
    const { controllerId, brokers } = topology;
    return brokers.has(controllerId)
      ? this.node(controllerId, call, body, options)
      : this.any(call, body, options);
  }

  /**
   * Retries retriable errors within the call timeout. Each attempt may take `requestTimeoutMs`, or
   * all the time left with `isLong`.
   */
  retry<T>(
    what: string,
    { isLong = false, ...options }: AskOptions & { readonly isLong?: boolean },
    attempt: (options: AskOptions) => Promise<T>,
  ): Promise<T> {
    const timeoutMs = options.timeoutMs ?? this.settings.callTimeoutMs;
    const { requestTimeoutMs } = this.settings;
    const { signal } = options;
    return retrying(this.world, this.settings, { timeoutMs, signal }, what, (leftMs) =>
      attempt({ ...options, timeoutMs: isLong ? leftMs : Math.min(leftMs, requestTimeoutMs) }),
    );
  }

  close(): void {
    this.#isClosed = true;
    this.silentBrokers.close();
    this.pool.close();
  }

  #askOn<Request extends MessageDefinition, Response extends MessageDefinition>(
    connection: BrokerConnection,
    call: Call<Request, Response>,
    body: BodyOf<Request>,
    options: AskOptions,
  ): Promise<Decoded<Response>> {
    const version = connection.versionOf(call);
    const made = typeof body === 'function' ? body(version) : body;
    const timeoutMs = options.timeoutMs ?? this.settings.requestTimeoutMs;
    return connection.ask(call, version, made, { timeoutMs, signal: options.signal });
  }

  #connection(address: Address, { lane, signal }: AskOptions): Promise<BrokerConnection> {
    if (this.#isClosed) throw new ClosedError('the client');
    throwIfAborted(signal);
    return this.pool.connection(address, lane ?? MAIN_LANE, signal);
  }

  /**
   * Prefers an open connection, then known brokers, then the bootstrap servers (KIP-899), unless
   * rebootstrapping is disabled.
   */
  async #anyConnection(options: AskOptions): Promise<BrokerConnection> {
    if (this.#isClosed) throw new ClosedError('the client');
    const lane = options.lane ?? MAIN_LANE;
    const known = this.#shuffled([...this.metadata.topology.brokers.values()]);
    const mayBootstrap = known.length === 0 || this.settings.metadataRecoveryStrategy !== 'none';
    const bootstrap = mayBootstrap ? this.#shuffled(this.settings.bootstrap) : [];
    const isOneSteady = known.some((address) => !this.pool.hasDropped(address));
    const isDoubtful = (address: Address): boolean => {
      if (isOneSteady && this.pool.hasDropped(address)) return true;
      const open = this.pool.find(address, lane);
      return open !== undefined && this.#overdue.has(open);
    };
    const all: Address[] = [...known, ...bootstrap];
    const prompt = all.filter((address) => !isDoubtful(address));
    for (const address of prompt) {
      const open = this.pool.find(address, lane);
      if (open !== undefined) return open;
    }
    const candidates = [...prompt, ...all.filter(isDoubtful)];
    try {
      return await firstConnection(this.world.clock, candidates, (address) =>
        this.#connection(address, options),
      );
    } catch (error) {
      if (!isRetriableError(error)) throw error;
      const names = candidates.map(({ host, port }) => `${host}:${port}`).join(', ');
      const why = error instanceof Error ? error.message : String(error);
      throw new ConnectionError(`no broker could be reached (${names}): ${why}`, error);
    }
  }

  #shuffled<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let last = shuffled.length - 1; last > 0; last--) {
      const other = this.world.random.integer(last + 1);
      const [a, b] = [shuffled[last], shuffled[other]];
      if (a === undefined || b === undefined) continue;
      shuffled[last] = b;
      shuffled[other] = a;
    }
    return shuffled;
  }
}
