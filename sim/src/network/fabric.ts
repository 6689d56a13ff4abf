/**
 * The network between simulated machines: latency, bandwidth, cuts and listeners. Tests inject
 * faults here; processes use `network.ts`.
 */
import type { SimulatedRandom } from '../engine/random.ts';
import type { Scheduled, Scheduler } from '../engine/scheduler.ts';
import type { SimulatedConnection } from './connection.ts';
import type { Lane } from './lane.ts';
import type { SimulatedListener } from './network.ts';

/** The speed of a link in one direction. */
export interface LinkSpeed {
  readonly latencyMsMin: number;
  readonly latencyMsMax: number;
  readonly bytesPerMs: number;
  /** The share of packets that are lost, and that TCP sends again. */
  readonly lossShare?: number;
  /** Larger packets are dropped, as with a wrong MTU. */
  readonly packetBytesMax?: number;
}

interface FabricOptions {
  readonly scheduler: Scheduler;
  readonly random: SimulatedRandom;
  readonly speed?: LinkSpeed;
}

/** Machines in the same data center. */
export const USUAL: LinkSpeed = { latencyMsMin: 0.05, latencyMsMax: 0.5, bytesPerMs: 125_000 };
const LOOPBACK: LinkSpeed = { latencyMsMin: 0.01, latencyMsMax: 0.05, bytesPerMs: 1_000_000 };

/** Linux gives up after 15 retransmissions, which take about this long. */
const GIVE_UP_MS = 924_600;

/** Linux's shortest time until a retransmission. It doubles with each one. */
const RETRANSMIT_MS = 200;

interface Hold {
  readonly lane: Lane;
  readonly timeout: Scheduled;
}

export class Fabric {
  readonly scheduler: Scheduler;
  readonly random: SimulatedRandom;
  readonly listeners = new Map<string, SimulatedListener>();
  readonly connections = new Set<SimulatedConnection>();
  readonly #speed: LinkSpeed;
  readonly #speeds = new Map<string, LinkSpeed>();
  readonly #hosts = new Set<string>();
  readonly #down = new Set<string>();
  readonly #cuts = new Set<string>();
  #held: Hold[] = [];

  constructor(options: FabricOptions) {
    this.scheduler = options.scheduler;
    this.random = options.random;
    this.#speed = options.speed ?? USUAL;
  }

  addHost(host: string): void {
    this.#hosts.add(host);
  }

  hasHost(host: string): boolean {
    return this.#hosts.has(host);
  }

  get hosts(): readonly string[] {
    return [...this.#hosts];
  }

  /** A machine without power neither receives nor answers packets. */
  setPower(host: string, isOn: boolean): void {
    if (isOn) this.#down.delete(host);
    else this.#down.add(host);
    this.#retryHeld();
  }

  isOn(host: string): boolean {
    return !this.#down.has(host);
  }

  /** Stops all packets from one host to the other. The other direction still works. */
  cut(from: string, to: string): void {
    this.#cuts.add(linkOf(from, to));
  }

  /** Like `cut`, but only for packets to this port, as a firewall's rule is. */
  cutPort(from: string, to: string, port: number): void {
    this.#cuts.add(linkOf(from, `${to}:${port}`));
  }

  /** Cuts a host off from all others, in both directions. */
  isolate(host: string): void {
    for (const other of this.#hosts) {
      if (other === host) continue;
      this.cut(host, other);
      this.cut(other, host);
    }
  }

  heal(from: string, to: string): void {
    this.#cuts.delete(linkOf(from, to));
    this.#retryHeld();
  }

  /** Removes all cuts and slow links. */
  healAll(): void {
    this.#cuts.clear();
    this.#speeds.clear();
    this.#retryHeld();
  }

  slow(from: string, to: string, speed: LinkSpeed): void {
    this.#speeds.set(linkOf(from, to), speed);
  }

  /** Breaks all connections between two hosts, like a firewall that lost its state. */
  reset(one: string, other: string): void {
    for (const connection of this.connections) {
      const ends = [connection.local.host, connection.remote.host];
      if (ends.includes(one) && ends.includes(other)) connection.fail('ECONNRESET');
    }
  }

  isUp(from: string, to: string, port?: number): boolean {
    if (!this.isOn(from) || !this.isOn(to)) return false;
    if (this.#cuts.size === 0) return true;
    return !this.#cuts.has(linkOf(from, to)) && !this.#cuts.has(linkOf(from, `${to}:${port}`));
  }

  fits(from: string, to: string, byteCount: number): boolean {
    if (this.#speeds.size === 0) return true;
    return byteCount <= (this.#speeds.get(linkOf(from, to))?.packetBytesMax ?? Infinity);
  }

  latencyMs(from: string, to: string, byteCount: number): number {
    const usual = from === to ? LOOPBACK : this.#speed;
    const speed = this.#speeds.get(linkOf(from, to)) ?? usual;
    let latencyMs = this.random.between(speed.latencyMsMin, speed.latencyMsMax);
    if (speed.lossShare !== undefined)
      for (let ms = RETRANSMIT_MS; this.random.chance(speed.lossShare); ms *= 2) latencyMs += ms;
    return latencyMs + byteCount / speed.bytesPerMs;
  }

  /** Holds a lane's packets until its link works again, or until TCP gives up. */
  hold(lane: Lane, giveUp: () => void): void {
    const timeout = this.scheduler.after(GIVE_UP_MS, `${lane.from}→${lane.to}`, 'give up', () => {
      this.#held = this.#held.filter((hold) => hold.lane !== lane);
      giveUp();
    });
    this.#held.push({ lane, timeout });
  }

  #retryHeld(): void {
    const held = this.#held;
    this.#held = [];
    for (const hold of held) {
      if (!this.isUp(hold.lane.from, hold.lane.to, hold.lane.port)) {
        this.#held.push(hold);
        continue;
      }
      hold.timeout.cancel();
      hold.lane.retry();
    }
  }
}

function linkOf(from: string, to: string): string {
  return `${from}→${to}`;
}
