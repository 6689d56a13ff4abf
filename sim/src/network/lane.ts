/**
 * One direction of a connection: data arrives in order, after the link's latency. If the link is
 * cut, nothing is lost, because TCP retransmits: it arrives some time after the link works again.
 */
import type { Fabric } from './fabric.ts';

interface Packet {
  readonly what: string;
  readonly byteCount: number;
  readonly arrive: () => void;
}

/** The longest time until the sender's next retransmission. */
const RETRY_MS_MAX = 2000;

export class Lane {
  readonly from: string;
  readonly to: string;
  /** The port that its packets go to. */
  readonly port: number | undefined;
  readonly #fabric: Fabric;
  readonly #packets: Packet[] = [];
  /** Packets that are due, but whose link is cut. */
  #heldCount = 0;
  #lastArrivalMs = 0;
  /** Called when data could not be delivered for as long as TCP retries. */
  readonly #onTimeout: () => void;

  constructor(fabric: Fabric, from: string, to: string, onTimeout: () => void, port?: number) {
    this.port = port;
    this.#fabric = fabric;
    this.from = from;
    this.to = to;
    this.#onTimeout = onTimeout;
  }

  send(byteCount: number, what: string, arrive: () => void): void {
    const { nowMs } = this.#fabric.scheduler;
    this.#packets.push({ what, byteCount, arrive });
    const arrivalMs = nowMs + this.#fabric.latencyMs(this.from, this.to, byteCount);
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, arrivalMs);
    this.#arriveAfter(this.#lastArrivalMs - nowMs);
  }

  /** The link may work again. */
  retry(): void {
    const count = this.#heldCount;
    this.#heldCount = 0;
    const delayMs = this.#fabric.random.between(0, RETRY_MS_MAX);
    for (let packet = 0; packet < count; packet += 1) this.#arriveAfter(delayMs);
    const { nowMs } = this.#fabric.scheduler;
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, nowMs + delayMs);
  }

  /** Drops the packets in flight, because the sender has vanished or given up. */
  clear(): void {
    this.#packets.length = 0;
  }

  // Whichever event fires first, the first packet arrives first.
  #arriveAfter(delayMs: number): void {
    const { scheduler } = this.#fabric;
    const name = `${this.from}→${this.to}`;
    scheduler.after(delayMs, name, '', () => {
      if (this.#heldCount > 0 || !this.#passes()) return this.#hold();
      const packet = this.#packets.shift();
      if (packet === undefined) return;
      scheduler.trace.add(scheduler.nowMs, name, packet.what);
      packet.arrive();
    });
  }

  #passes(): boolean {
    const { from, to, port } = this;
    const fabric = this.#fabric;
    return fabric.isUp(from, to, port) && fabric.fits(from, to, this.#packets[0]?.byteCount ?? 0);
  }

  #hold(): void {
    this.#heldCount += 1;
    if (this.#heldCount > 1) return;
    this.#fabric.hold(this, () => {
      this.#heldCount = 0;
      this.clear();
      this.#onTimeout();
    });
  }
}
