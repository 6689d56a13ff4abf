/** The reader threads of an engine, and the scans that they run. */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { extname } from 'node:path';
import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  Worker,
} from 'node:worker_threads';
import { offsetCount, type Range } from '@odradek/records';
import { errorOf } from '../model/failure.ts';
import {
  type Chunk,
  Counter,
  type ScanMessage,
  type ScanRequest,
  type ScanTask,
} from './messages.ts';

const THREADS_MAX = Math.min(availableParallelism(), 4);
/** Fewer are read in the time that a thread takes to connect. */
const OFFSETS_PER_THREAD = 100_000;
const WAIT_MS = 100;
const threadUrl = new URL(`./reader-thread${extname(import.meta.url)}`, import.meta.url);

export class Readers {
  readonly #threads: Worker[] = [];

  /** Starts the threads that a scan of these ranges needs, since `scan` cannot wait for them. */
  async prepare(ranges: readonly Range[]): Promise<void> {
    const length = Math.max(0, threadCount(ranges) - this.#threads.length);
    const started = Array.from({ length }, () => new Worker(threadUrl));
    this.#threads.push(...started);
    await Promise.all(started.map((thread) => once(thread, 'message')));
  }

  scan(request: ScanRequest): Scan {
    const counters = new Int32Array(new SharedArrayBuffer(8));
    const ports = shares(request.ranges).map((ranges, index) => {
      const { port1, port2: port } = new MessageChannel();
      const task: ScanTask = { ...request, ranges, port, counters };
      this.#threads[index]?.postMessage(task, [port]);
      return port1;
    });
    return new Scan(ports, counters);
  }
}

export class Scan {
  /** Of the threads that have not finished. */
  readonly #ports: MessagePort[];
  readonly #counters: Int32Array;

  constructor(ports: MessagePort[], counters: Int32Array) {
    this.#ports = ports;
    this.#counters = counters;
  }

  /**
   * The next chunk, or `undefined` at the end. It blocks this thread, because DuckDB cannot wait
   * for a promise, and calls `whileWaiting` in place of the timers that cannot run.
   */
  next(whileWaiting: () => void): Chunk | undefined {
    while (this.#ports.length > 0) {
      const sent = Atomics.load(this.#counters, Counter.sent);
      const message = this.#receive();
      if (message?.type === 'chunk') return message;
      if (message?.type === 'failed') throw errorOf(message.failure);
      if (message !== undefined) continue;
      if (Atomics.wait(this.#counters, Counter.sent, sent, WAIT_MS) === 'timed-out') whileWaiting();
    }
    return undefined;
  }

  close(): void {
    for (const port of this.#ports.splice(0)) port.close();
  }

  /** Takes from the threads in turn. */
  #receive(): ScanMessage | undefined {
    for (const [index, port] of this.#ports.entries()) {
      const message = receiveMessageOnPort(port)?.message as ScanMessage | undefined;
      if (message === undefined) continue;
      Atomics.add(this.#counters, Counter.taken, 1);
      Atomics.notify(this.#counters, Counter.taken);
      this.#ports.splice(index, 1);
      if (message.type === 'end') port.close();
      else this.#ports.push(port);
      return message;
    }
    return undefined;
  }
}

function threadCount(ranges: readonly Range[]): number {
  return Math.min(THREADS_MAX, ranges.length, Math.ceil(offsetCount(ranges) / OFFSETS_PER_THREAD));
}

/** A partition stays with one thread, so that its rows stay in order. */
function shares(ranges: readonly Range[]): Range[][] {
  const result = Array.from({ length: threadCount(ranges) }, () => ({
    count: 0,
    ranges: [] as Range[],
  }));
  for (const range of ranges.toSorted((a, b) => offsetCount([b]) - offsetCount([a]))) {
    const least = result.reduce((a, b) => (b.count < a.count ? b : a));
    least.count += offsetCount([range]);
    least.ranges.push(range);
  }
  return result.map((share) => share.ranges);
}
