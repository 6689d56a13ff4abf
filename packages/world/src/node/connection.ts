/**
 * One TCP connection of this machine, or the stream that one secures. It knows bytes only; frames are the business of its handler.
 * The promises are written in `../network.ts`.
 */
import type { Socket } from 'node:net';
import { assert } from '../assert.ts';
import type { Address, Chunk, Connection, ConnectionHandler } from '../network.ts';
import { NetworkError } from '../network.ts';
import type { TlsSession } from '../tls.ts';
import { sendDirectly } from './direct-send.ts';
import { FileWrites } from './file-writes.ts';
import type { LentReads } from './lent-reads.ts';
import { SocketNumber } from './socket-number.ts';
import { systemCalls } from './system-calls.ts';
import { clearTimeout, queueMicrotask, setImmediate, setTimeout } from './timers.ts';

/**
 * After `end`, how long the other side may go on sending. Closing with unread bytes makes the
 * system send a reset, which can destroy the answer that was just sent.
 */
const LINGER_MS = 1000;

const NO_BYTES = Buffer.alloc(0);
const IPV4_IN_IPV6 = '::ffff:';

export class NodeConnection implements Connection {
  readonly local: Address;
  readonly remote: Address;
  readonly tls: TlsSession | undefined;
  /** For plain connections of servers. A client should not load `node:ffi` into its program for it. */
  sendsDirectly = false;
  readonly #socket: Socket;
  readonly #number: SocketNumber;
  readonly #reading: LentReads;
  #handler: ConnectionHandler | undefined;
  #error: NetworkError | undefined;
  #state: 'open' | 'ending' | 'closed' = 'open';
  #paused = false;
  #ended = false;
  /** The socket has closed, and what came before that is not handed on yet. */
  #isGone = false;
  readonly #held: Buffer[] = [];
  #linger: NodeJS.Timeout | undefined;
  /** Made with the first range of a file. */
  #files: FileWrites | undefined;
  /** `write` has answered false because of files: the handler is to be told when they have left. */
  #needsDrain = false;

  constructor(socket: Socket, reading: LentReads, tls?: TlsSession) {
    this.#socket = socket;
    this.#number = new SocketNumber(socket);
    this.#reading = reading;
    this.tls = tls;
    this.local = plainAddress(socket.localAddress, socket.localPort);
    this.remote = plainAddress(socket.remoteAddress, socket.remotePort);
    socket.on('error', (error) => {
      this.#error ??= networkError(error, 'connection to', this.remote);
    });
    socket.on('close', () => this.#gone());
    socket.on('end', () => {
      this.#ended = true;
      if (this.#handler !== undefined) this.#endOfStream();
    });
  }

  get queuedBytes(): number {
    return this.#socket.writableLength + (this.#files?.queuedBytes ?? 0);
  }

  get takesFiles(): boolean {
    return this.tls === undefined && this.#number.isKnown && systemCalls() !== undefined;
  }

  start(handler: ConnectionHandler): void {
    if (this.#handler !== undefined) throw new Error('a connection has one handler');
    this.#handler = handler;
    if (this.#state === 'closed') {
      queueMicrotask(() => handler.onClose(this.#error));
      return;
    }
    const socket = this.#socket;
    this.#reading.onBytes = (chunk) => this.#onBytes(handler, chunk);
    // What is held is not in its place yet, and what comes next belongs behind it.
    this.#reading.room = () =>
      this.#paused || this.#held.length > 0 || this.#state !== 'open'
        ? undefined
        : handler.room?.();
    socket.on('drain', () => {
      if (this.#files?.isBusy === true) this.#needsDrain = true;
      else if (this.#state === 'open') handler.onDrain();
    });
    this.#held.push(...this.#reading.takeEarly());
    if (this.#paused) return;
    if (this.#held.length === 0 && !this.#ended) socket.resume();
    // No handler is called from within a call of its own.
    else setImmediate(() => this.#handOn());
  }

  /** Node may read once more after a pause that came right behind a resume: that is held here. */
  #onBytes(handler: ConnectionHandler, chunk: Buffer): boolean {
    if (this.#state !== 'open') return true;
    if (this.#paused) this.#held.push(Buffer.from(chunk));
    else handler.onData(chunk);
    return !this.#paused;
  }

  /** The other side sends no more, and all that it sent has been handed on. */
  #endOfStream(): void {
    // After our own `end` the socket closes by itself, once what is queued has left.
    const isHeld = this.#paused || this.#held.length > 0;
    if (!this.#ended || isHeld || this.#state !== 'open') return;
    this.#close();
    this.#socket.destroy();
  }

  write(chunks: readonly Chunk[], sent?: () => void): boolean {
    if (this.#state !== 'open') {
      if (sent !== undefined) queueMicrotask(sent);
      return false;
    }
    if (this.#files?.isBusy === true || !areBytes(chunks)) return this.#writeFiles(chunks, sent);
    const socket = this.#socket;
    // The stream sends a single chunk sooner than a call through `node:ffi` does.
    const isDirect = this.sendsDirectly && chunks.length > 1;
    const calls = isDirect && this.#number.isKnown ? systemCalls() : undefined;
    if (calls === undefined || socket.writableLength > 0) return this.#writeToStream(chunks, sent);
    // After an error the stream tries again, and reports it.
    const rest = sendDirectly(calls, this.#number.current, chunks);
    if (rest.length > 0) return this.#writeToStream(rest, sent);
    if (sent !== undefined) queueMicrotask(sent);
    return true;
  }

  #writeToStream(chunks: readonly Uint8Array[], sent: (() => void) | undefined): boolean {
    const socket = this.#socket;
    const last = chunks.length - 1;
    if (last <= 0) return socket.write(chunks[0] ?? NO_BYTES, sent);
    // Held back until all are queued, so that they leave in one system call.
    socket.cork();
    for (let index = 0; index < last; index += 1) socket.write(chunks[index] ?? NO_BYTES);
    const goOn = socket.write(chunks[last] ?? NO_BYTES, sent);
    socket.uncork();
    return goOn;
  }

  #writeFiles(chunks: readonly Chunk[], sent: (() => void) | undefined): boolean {
    const calls = systemCalls();
    assert(calls !== undefined, 'files are written only where the connection takes them');
    const socket = this.#socket;
    this.#files ??= new FileWrites(socket, calls, () => this.#filesSent());
    this.#files.write(chunks, sent);
    const goOn = this.queuedBytes < socket.writableHighWaterMark;
    if (!goOn) this.#needsDrain = true;
    return goOn;
  }

  #filesSent(): void {
    if (this.#state === 'ending') this.#endNow();
    // If the socket has still much to write, it tells of its own.
    if (!this.#needsDrain || this.#socket.writableNeedDrain) return;
    this.#needsDrain = false;
    if (this.#state === 'open') this.#handler?.onDrain();
  }

  pause(): void {
    if (this.#state !== 'open') return;
    this.#paused = true;
    this.#socket.pause();
  }

  resume(): void {
    if (this.#state !== 'open') return;
    this.#paused = false;
    if (this.#handler === undefined) return;
    if (this.#held.length === 0 && !this.#ended && !this.#isGone) this.#socket.resume();
    // No handler is called from within a call of its own.
    else setImmediate(() => this.#handOn());
  }

  /** What came although the handler had paused. */
  #handOn(): void {
    while (this.#held.length > 0) {
      if (this.#paused || this.#state !== 'open') return;
      const chunk = this.#held.shift();
      if (chunk !== undefined) this.#handler?.onData(chunk);
    }
    if (this.#paused || this.#state !== 'open') return;
    if (this.#isGone) return this.#close();
    this.#socket.resume();
    this.#endOfStream();
  }

  end(): void {
    if (this.#state !== 'open') return;
    this.#state = 'ending';
    if (this.#files?.isBusy !== true) this.#endNow();
    // Whatever still comes is thrown away.
    this.#reading.onBytes ??= () => true;
    this.#socket.resume();
  }

  #endNow(): void {
    const socket = this.#socket;
    socket.once('finish', () => {
      this.#linger = setTimeout(() => socket.destroy(), LINGER_MS);
    });
    socket.end();
  }

  destroy(): void {
    this.#held.length = 0;
    this.#paused = false;
    this.#socket.destroy();
    if (this.#isGone) queueMicrotask(() => this.#close());
  }

  reset(): void {
    // Only the socket below TLS can be reset, and the connections of listeners have that.
    if (this.tls === undefined && !this.#socket.destroyed) this.#socket.resetAndDestroy();
    this.destroy();
  }

  /** An end in order waits for what is before it, as it does where TLS does not read ahead. */
  #gone(): void {
    const isHeld = this.#paused || this.#held.length > 0;
    if (isHeld && this.#state === 'open' && this.#error === undefined) this.#isGone = true;
    else this.#close();
  }

  #close(): void {
    clearTimeout(this.#linger);
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#files?.close();
    this.#handler?.onClose(this.#error);
  }
}

function areBytes(chunks: readonly Chunk[]): chunks is readonly Uint8Array[] {
  for (const chunk of chunks) if (!(chunk instanceof Uint8Array)) return false;
  return true;
}

/** Any failure of `node:net` as the one kind of error that a `Network` has. */
export function networkError(error: Error, doing: string, address: Address): NetworkError {
  const code = 'code' in error ? String(error.code) : 'EIO';
  return new NetworkError(code, `${doing} ${address.host}:${address.port}: ${code}`);
}

/** A socket's address. IPv4 through an IPv6 socket looks like IPv4, as it does in Java. */
export function plainAddress(host: string | undefined, port: number | undefined): Address {
  const known = host ?? '';
  const isMapped = known.startsWith(IPV4_IN_IPV6) && known.includes('.');
  return { host: isMapped ? known.slice(IPV4_IN_IPV6.length) : known, port: port ?? 0 };
}
