/**
 * One end of a simulated TCP connection: the process's send queue, the system's bounded window, and
 * received data that was not read yet. Data is split into segments of random size.
 */
import {
  type Address,
  type Chunk,
  type Connection,
  type ConnectionHandler,
  NetworkError,
  type TlsSession,
} from '@odradek/world';
import type { SimulatedProcess } from '../engine/process.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import type { Fabric } from './fabric.ts';
import { Lane } from './lane.ts';
import { SendQueue } from './send-queue.ts';

export interface SocketOptions {
  readonly fabric: Fabric;
  readonly process: SimulatedProcess;
  readonly host: string;
  readonly local: Address;
  readonly queuedBytesMax: number;
}

const SCRIBBLE = 0xdd;
const SEGMENT_BITS_MAX = 16;
const SEGMENT_BYTES_MAX = 2 ** SEGMENT_BITS_MAX;
const WINDOW_BYTES_MIN = 64 * 1024;
const WINDOW_BYTES_MAX = 512 * 1024;
/** As in Node's world: how long the other side may continue to send after `end`. */
const LINGER_MS = 1000;

export class SimulatedConnection implements Connection {
  readonly local: Address;
  readonly remote: Address;
  tls: TlsSession | undefined;
  /** Both ways of sending a file are tried. */
  readonly #sendsFiles: boolean;
  readonly #fabric: Fabric;
  readonly #process: SimulatedProcess;
  readonly #queuedBytesMax: number;
  readonly #lane: Lane;
  readonly #windowBytes: number;
  #peer: SimulatedConnection | undefined;
  #handler: ConnectionHandler | undefined;
  #state: 'open' | 'ending' | 'closed' = 'open';

  readonly #queue = new SendQueue();
  #segmentBytes: number;
  #unreadBytes = 0;
  #needsDrain = false;
  #error: NetworkError | undefined;
  #hasSentEnd = false;

  #arrived: Uint8Array[] = [];
  #hasArrivedEnd = false;
  #isPaused = false;
  #isDeliveryDue = false;

  /** Events that the process has not received yet, oldest first. */
  readonly #pendingEvents: (() => void)[] = [];

  constructor(socket: SocketOptions, remote: SocketOptions) {
    this.local = socket.local;
    this.remote = remote.local;
    this.#fabric = socket.fabric;
    this.#process = socket.process;
    this.#queuedBytesMax = socket.queuedBytesMax;
    const giveUp = (): void => this.fail('ETIMEDOUT');
    this.#lane = new Lane(socket.fabric, socket.host, remote.host, giveUp, remote.local.port);
    const wider = socket.fabric.random.integer(WINDOW_BYTES_MAX - WINDOW_BYTES_MIN);
    this.#windowBytes = WINDOW_BYTES_MIN + wider;
    this.#segmentBytes = drawSegmentBytes(socket.fabric.random);
    this.#sendsFiles = socket.fabric.random.chance(0.5);
    this.#fabric.connections.add(this);
  }

  connectTo(peer: SimulatedConnection): void {
    this.#peer = peer;
  }

  get takesFiles(): boolean {
    return this.#sendsFiles && this.tls === undefined;
  }

  get queuedBytes(): number {
    return this.#queue.byteCount;
  }

  start(handler: ConnectionHandler): void {
    if (this.#handler !== undefined) throw new Error('a connection has one handler');
    this.#handler = handler;
    if (this.#state === 'closed') this.#tellClose();
    else this.#deliverSoon();
  }

  write(chunks: readonly Chunk[], sent?: () => void): boolean {
    if (this.#state !== 'open') {
      this.#tellSent(sent === undefined ? [] : [sent]);
      return false;
    }
    this.#queue.add(chunks, sent);
    this.#send();
    const goOn = this.#queue.byteCount < this.#queuedBytesMax;
    if (!goOn) this.#needsDrain = true;
    return goOn;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#deliverSoon();
  }

  end(): void {
    if (this.#state !== 'open') return;
    this.#state = 'ending';
    this.#dropArrived();
    this.#send();
  }

  destroy(): void {
    // Closing a connection with unread data resets it, so that the other side knows about the loss.
    this.#abort({ isReset: this.#arrived.length > 0 });
  }

  reset(): void {
    this.#abort({ isReset: true });
  }

  #abort({ isReset }: { readonly isReset: boolean }): void {
    if (this.#state === 'closed') return;
    if (isReset || !this.#hasSentEnd) {
      this.#lane.send(0, isReset ? 'reset' : 'end', () => {
        if (isReset) this.#peer?.fail('ECONNRESET');
        else this.#peer?.arriveEnd();
      });
    }
    this.#close(undefined);
  }

  belongsTo(process: SimulatedProcess): boolean {
    return this.#process === process;
  }

  /** Power loss: nothing is sent any more. Later packets to this machine get a reset. */
  vanish(): void {
    this.#lane.clear();
    if (this.#state !== 'closed') this.#close(undefined);
  }

  /** The connection fails, and the other side is not notified. */
  fail(code: string): void {
    if (this.#state === 'closed') return;
    const { host, port } = this.remote;
    this.#close(new NetworkError(code, `connection to ${host}:${port}: ${code}`));
  }

  /** Sends as much of the queue as fits into the window. */
  #send(): void {
    while (this.#queue.byteCount > 0) {
      // Waits for space instead of sending ever smaller segments, as in TCP (RFC 9293 §3.8.6.2).
      const wanted = Math.min(this.#segmentBytes, this.#queue.byteCount);
      if (this.#unreadBytes + wanted > this.#windowBytes) break;
      const segment = this.#queue.take(wanted);
      this.#segmentBytes = drawSegmentBytes(this.#fabric.random);
      this.#unreadBytes += segment.byteLength;
      this.#lane.send(segment.byteLength, `${segment.byteLength} bytes`, () => {
        this.#peer?.arrive(segment);
      });
    }
    this.#tellSent(this.#queue.takeSent());
    if (this.#queue.byteCount > 0) return;
    if (this.#needsDrain) this.#tellDrain();
    if (this.#state === 'ending' && !this.#hasSentEnd) this.#sendEnd();
  }

  #sendEnd(): void {
    this.#hasSentEnd = true;
    this.#lane.send(0, 'end', () => this.#peer?.arriveEnd());
    if (this.#hasArrivedEnd) this.#close(undefined);
    else this.#fabric.scheduler.after(LINGER_MS, this.local.host, 'linger', () => this.destroy());
  }

  /** Called by the other end. */
  arrive(segment: Uint8Array): void {
    if (this.#state === 'closed') {
      this.#lane.send(0, 'reset', () => this.#peer?.fail('ECONNRESET'));
      return;
    }
    if (this.#state === 'ending') return this.#acknowledge(segment.byteLength);
    this.#arrived.push(segment);
    this.#deliverSoon();
  }

  /** The other end has finished sending. */
  arriveEnd(): void {
    if (this.#state === 'closed') return;
    this.#hasArrivedEnd = true;
    if (this.#state === 'open') this.#deliverSoon();
    else if (this.#hasSentEnd) this.#close(undefined);
  }

  #acknowledge(byteCount: number): void {
    this.#lane.send(0, 'acknowledge', () => {
      const peer = this.#peer;
      if (peer === undefined || peer.#state === 'closed') return;
      peer.#unreadBytes -= byteCount;
      peer.#send();
    });
  }

  #deliverSoon(): void {
    const hasSome = this.#arrived.length > 0 || this.#hasArrivedEnd;
    if (this.#isDeliveryDue || this.#isPaused || this.#handler === undefined || !hasSome) return;
    this.#isDeliveryDue = true;
    this.#tell('readable', () => {
      this.#isDeliveryDue = false;
      this.#deliver();
    });
  }

  #deliver(): void {
    if (this.#state !== 'open' || this.#isPaused) return;
    const segment = this.#arrived.shift();
    if (segment === undefined) {
      if (this.#hasArrivedEnd) this.destroy();
      return;
    }
    this.#acknowledge(segment.byteLength);
    this.#handler?.onData(segment);
    // The chunk was only lent. Overwriting it reveals code that keeps it.
    segment.fill(SCRIBBLE);
    this.#deliverSoon();
  }

  #dropArrived(): void {
    for (const segment of this.#arrived) this.#acknowledge(segment.byteLength);
    this.#arrived = [];
  }

  #close(error: NetworkError | undefined): void {
    this.#state = 'closed';
    this.#error = error;
    this.#arrived = [];
    this.#fabric.connections.delete(this);
    this.#tellSent(this.#queue.clear());
    if (this.#handler !== undefined) this.#tellClose();
  }

  #tellClose(): void {
    this.#tell('closed', () => this.#handler?.onClose(this.#error));
  }

  #tellDrain(): void {
    this.#needsDrain = false;
    this.#tell('drained', () => {
      if (this.#state !== 'open') return;
      if (this.#queue.byteCount === 0) this.#handler?.onDrain();
      else this.#needsDrain = true;
    });
  }

  #tellSent(sent: readonly (() => void)[]): void {
    if (sent.length === 0) return;
    this.#tell('sent', () => {
      for (const each of sent) each();
    });
  }

  // The seed orders events at the same time, but the events of a connection must keep their order.
  #tell(what: string, task: () => void): void {
    this.#pendingEvents.push(task);
    this.#process.after(0, what, () => this.#pendingEvents.shift()?.());
  }
}

/** Usually large segments, sometimes of any size, as when a sender has little data. */
function drawSegmentBytes(random: SimulatedRandom): number {
  const max = random.chance(0.1) ? 2 ** random.integer(SEGMENT_BITS_MAX) : SEGMENT_BYTES_MAX;
  return 1 + random.integer(max);
}

/** Both ends of a new connection: the client's and the server's. */
export function connectedPair(
  client: SocketOptions,
  server: SocketOptions,
): [SimulatedConnection, SimulatedConnection] {
  const here = new SimulatedConnection(client, server);
  const there = new SimulatedConnection(server, client);
  here.connectTo(there);
  there.connectTo(here);
  return [here, there];
}
