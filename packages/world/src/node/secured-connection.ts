/**
 * A connection that was accepted and is secured: a TCP connection until its handshake is over, and
 * from then on the stream inside. It may be refused before: no handshake is begun for it.
 *
 * The promises are written in `../network.ts`.
 */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Address, Chunk, Connection, ConnectionHandler } from '../network.ts';
import { NetworkError } from '../network.ts';
import type { TlsSession } from '../tls.ts';
import { NodeConnection, plainAddress } from './connection.ts';
import { LentReads } from './lent-reads.ts';
import { queueMicrotask, setImmediate } from './timers.ts';
import { sessionOf } from './tls.ts';

interface Queued {
  readonly chunks: readonly Chunk[];
  readonly sent: (() => void) | undefined;
}

export class SecuredConnection implements Connection {
  readonly local: Address;
  readonly remote: Address;
  readonly takesFiles = false;
  readonly #socket: Socket;
  readonly #shakeHands: () => void;
  readonly #queuedBytesMax: number;
  #state: 'held' | 'refused' | 'shaking' | 'secured' | 'closed' = 'held';
  #inner: NodeConnection | undefined;
  #handler: ConnectionHandler | undefined;
  #error: NetworkError | undefined;
  #isPaused = false;
  #isEnding = false;
  #queue: Queued[] = [];
  #queuedBytes = 0;
  #needsDrain = false;

  /** `shakeHands` is called at most once; then `secured` is called, or the socket closes. */
  constructor(socket: Socket, shakeHands: () => void, queuedBytesMax: number) {
    this.#socket = socket;
    this.#shakeHands = shakeHands;
    this.#queuedBytesMax = queuedBytesMax;
    this.local = plainAddress(socket.localAddress, socket.localPort);
    this.remote = plainAddress(socket.remoteAddress, socket.remotePort);
    socket.on('error', (error) => this.failed(error));
    socket.on('close', () => {
      if (this.#state !== 'secured') this.#close();
    });
  }

  get tls(): TlsSession | undefined {
    return this.#inner?.tls;
  }

  get queuedBytes(): number {
    return this.#inner?.queuedBytes ?? this.#queuedBytes;
  }

  /** Begins the handshake, unless the connection was refused or is held back. */
  begin(): void {
    if (this.#state !== 'held' || this.#isPaused) return;
    this.#state = 'shaking';
    this.#shakeHands();
  }

  failed(error: Error): void {
    const code = 'code' in error ? String(error.code) : 'EPROTO';
    const { host, port } = this.remote;
    this.#error ??= new NetworkError(
      code,
      `TLS handshake with ${host}:${port}: ${error.message.trim()}`,
    );
  }

  secured(socket: TLSSocket): void {
    if (this.#state !== 'shaking') {
      socket.destroy();
      return;
    }
    this.#state = 'secured';
    const reading = new LentReads();
    const inner = new NodeConnection(reading.ofSecured(socket), reading, sessionOf(socket));
    this.#inner = inner;
    if (this.#isPaused) inner.pause();
    if (this.#handler !== undefined) inner.start(this.#handler);
    let goOn = true;
    for (const { chunks, sent } of this.#queue.splice(0)) goOn = inner.write(chunks, sent);
    if (this.#needsDrain && goOn) setImmediate(() => this.#handler?.onDrain());
    if (this.#isEnding) inner.end();
  }

  start(handler: ConnectionHandler): void {
    if (this.#handler !== undefined) throw new Error('a connection has one handler');
    this.#handler = handler;
    if (this.#inner !== undefined) this.#inner.start(handler);
    else if (this.#state === 'closed') queueMicrotask(() => handler.onClose(this.#error));
    else this.begin();
  }

  write(chunks: readonly Chunk[], sent?: () => void): boolean {
    if (this.#inner !== undefined) return this.#inner.write(chunks, sent);
    if (this.#state === 'closed' || this.#isEnding) {
      if (sent !== undefined) queueMicrotask(sent);
      return false;
    }
    this.#queue.push({ chunks, sent });
    for (const chunk of chunks) this.#queuedBytes += chunk.length;
    const goOn = this.#queuedBytes < this.#queuedBytesMax;
    if (!goOn) this.#needsDrain = true;
    return goOn;
  }

  pause(): void {
    this.#isPaused = true;
    this.#inner?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#inner?.resume();
    this.begin();
  }

  end(): void {
    if (this.#inner !== undefined) return this.#inner.end();
    this.#isEnding = true;
    // Nothing was said, and nothing is worth a handshake.
    if (this.#queue.length === 0) this.destroy();
  }

  destroy(): void {
    if (this.#inner !== undefined) return this.#inner.destroy();
    if (this.#state === 'held' || this.#state === 'shaking') this.#state = 'refused';
    this.#socket.destroy();
  }

  reset(): void {
    if (!this.#socket.destroyed) this.#socket.resetAndDestroy();
    this.destroy();
  }

  #close(): void {
    if (this.#state === 'closed') return;
    // Node says why a handshake fails, but for a certificate that it does not trust: then it only
    // closes, as it does when a client leaves. Who has said nothing at all was none.
    if (this.#state === 'shaking' && this.#socket.bytesRead > 0) {
      this.failed(new Error('it was not trusted, or did not go on'));
    }
    this.#state = 'closed';
    for (const { sent } of this.#queue.splice(0)) sent?.();
    this.#handler?.onClose(this.#error);
  }
}
