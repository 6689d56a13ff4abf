/** The latency of a producer beside another load. */
import { connect, type Socket } from 'node:net';
import { exchange, produceRequest } from './probe.ts';

/** Sends one record at a time over one connection. */
export class Probe {
  readonly #socket: Socket;
  readonly #request = produceRequest('probe');
  #startMs = 0;

  constructor(port: number) {
    this.#socket = connect({ host: '127.0.0.1', port, noDelay: true });
  }

  get elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  /** The 99th percentile of the latencies while `isRunning` returns true. */
  async run(isRunning: () => boolean): Promise<number> {
    this.#startMs = performance.now();
    const delays: number[] = [];
    while (isRunning()) {
      const sentMs = performance.now();
      await exchange(this.#socket, this.#request);
      delays.push(performance.now() - sentMs);
    }
    delays.sort((a, b) => a - b);
    return delays[Math.floor(delays.length * 0.99)] ?? 0;
  }

  close(): void {
    this.#socket.destroy();
  }
}
