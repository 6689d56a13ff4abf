/**
 * Channels to the other nodes, by node and purpose, over the inter-broker listener or the controller
 * listener.
 *
 * Their users create the requests and handle failures.
 * Spec: KIP-103 (the inter-broker listener), KIP-631 (the controller listener).
 */
import {
  type ConnectionOptions,
  type FrameMemory,
  openConnection,
} from '@odradek/client/connection';
import type { Immutable } from '@odradek/machines';
import type { ClusterState } from '@odradek/machines/cluster';
import type { Address, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { parseMovedAddresses } from '../config/quorum-addresses.ts';
import type { OutgoingSecurity, PeerListener } from '../security/outgoing.ts';
import { PeerChannel } from './peer-channel.ts';
import { isRefusal, unavailable } from './peer-unavailable.ts';

/** Connections to other brokers, for users that need no promises. */
export interface BrokerPeers {
  broker(id: number, purpose: string): Pick<PeerChannel, 'request'>;
}

export interface Peers extends BrokerPeers {
  /**
   * Uses the inter-broker listener, with the address in the metadata at the time. Each `purpose` has its
   * own connection. Responses are stored in `memory`.
   */
  broker(id: number, purpose: string, memory?: FrameMemory): PeerChannel;
  /** Uses the controller listener. */
  controller(at: Address, purpose: string): PeerChannel;
  /**
   * Whether the broker is alive: it `answers`, the connection is `refused`, so the process has ended, or
   * there is no response in time (`silent`).
   */
  probe(brokerId: number, timeoutMs: number): Promise<ProbeOutcome>;
  /** Closes all channels. */
  stop(): void;
}

export type ProbeOutcome = 'answers' | 'refused' | 'silent';

interface PeersParts {
  readonly config: NodeConfig;
  /** The cluster's state, with the addresses of brokers. */
  readonly state: () => Immutable<ClusterState>;
  /** Called for each connection. May throw. */
  readonly security: (listener: PeerListener) => OutgoingSecurity;
}

/** The definition of a channel. */
interface Way {
  readonly name: string;
  readonly purpose: string;
  readonly listener: PeerListener;
  readonly address: () => Address | undefined;
  readonly memory?: FrameMemory | undefined;
}

/** A response may contain a batch that is larger than the requested size. */
const ANSWER_BYTES_SPARE = 64 * 1024 * 1024;

export class OpenedPeers implements Peers {
  readonly #world: World;
  readonly #parts: PeersParts;
  readonly #channels = new Map<string, PeerChannel>();
  readonly #connectTimeoutMs: number;
  readonly #responseBytesMax: number;
  readonly #brokerListener: string;
  readonly #moved: ReadonlyMap<string, Address>;

  constructor(world: World, parts: PeersParts) {
    this.#world = world;
    this.#parts = parts;
    const values = parts.config.static;
    this.#connectTimeoutMs = values.get('socket.connection.setup.timeout.ms');
    const fetchBytesMax = values.get('replica.fetch.response.max.bytes');
    this.#responseBytesMax = Math.min(fetchBytesMax + ANSWER_BYTES_SPARE, 0x7fff_ffff);
    this.#moved = parseMovedAddresses(values.get('controller.quorum.moved.addresses'));
    this.#brokerListener = values.interBroker.name;
  }

  broker(id: number, purpose: string, memory?: FrameMemory): PeerChannel {
    const address = (): Address | undefined => this.#addressOf(id);
    return this.#channel({ name: `broker ${id}`, purpose, listener: 'broker', address, memory });
  }

  controller(named: Address, purpose: string): PeerChannel {
    const at = this.#moved.get(`${named.host}:${named.port}`) ?? named;
    const name = `controller ${at.host}:${at.port}`;
    return this.#channel({ name, purpose, listener: 'controller', address: () => at });
  }

  async probe(brokerId: number, timeoutMs: number): Promise<ProbeOutcome> {
    // A process that is ending may close its listener last, and the first connection with it.
    let outcome = await this.#probeOnce(brokerId, timeoutMs);
    if (outcome === 'failed') outcome = await this.#probeOnce(brokerId, timeoutMs);
    return outcome === 'failed' ? 'silent' : outcome;
  }

  async #probeOnce(brokerId: number, timeoutMs: number): Promise<ProbeOutcome | 'failed'> {
    const { clock } = this.#world;
    const dueMs = clock.monotonicMs() + timeoutMs / 2;
    const address = this.#addressOf(brokerId);
    if (address === undefined) return 'silent';
    try {
      const options = { ...this.#connection('broker', 'probe'), connectTimeoutMs: timeoutMs };
      const connection = await openConnection(this.#world, address, options);
      connection.destroy();
      return 'answers';
    } catch (error) {
      if (isRefusal(error)) return 'refused';
      // A node that refuses our authentication is alive.
      if (unavailable(error, { wasOpen: false }).why === 'not trusted') return 'answers';
      return clock.monotonicMs() < dueMs ? 'failed' : 'silent';
    }
  }

  stop(): void {
    for (const channel of [...this.#channels.values()]) channel.close();
  }

  #channel({ name, purpose, listener, address, memory }: Way): PeerChannel {
    const key = `${name}/${purpose}`;
    let channel = this.#channels.get(key);
    if (channel === undefined) {
      const connection = (): ConnectionOptions => ({
        ...this.#connection(listener, purpose),
        frameMemory: memory,
      });
      const whenClosed = () => this.#channels.delete(key);
      channel = new PeerChannel(this.#world, { name, address, connection, whenClosed });
      this.#channels.set(key, channel);
    }
    return channel;
  }

  #connection(listener: PeerListener, purpose: string): ConnectionOptions {
    return {
      clientId: `broker-${this.#parts.config.nodeId}-${purpose}`,
      connectTimeoutMs: this.#connectTimeoutMs,
      responseBytesMax: this.#responseBytesMax,
      ...this.#parts.security(listener),
    };
  }

  #addressOf(id: number): Address | undefined {
    const endPoints = this.#parts.state().brokers.get(id)?.endPoints;
    return endPoints?.find(({ name }) => name === this.#brokerListener);
  }
}
