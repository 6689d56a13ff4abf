/** The messages of one connection, with back-pressure in both directions and the change to TLS. */
import { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import type { ServerTls } from '@odradek/world';
import { serverOptions } from '@odradek/world/node/tls';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { violation, Writer } from './bytes.ts';

/** Reading goes on during a statement, up to here, to notice a client that has gone. */
const READ_AHEAD_BYTES = 64 * 1024;
const FLUSH_BYTES = 64 * 1024;
/** How long a client has to read the last message. */
const LINGER_MS = 1000;

export class Channel {
  readonly out: Writer = new Writer();
  readonly #closing = new AbortController();
  #socket: Socket;
  #chunks: Buffer[] = [];
  #bufferedBytes = 0;
  #neededBytes = 0;
  /** Resumes the one task that waits for this channel. */
  #wake: () => void = () => {};

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true).setKeepAlive(true, 60_000);
    this.#listen();
  }

  /** Once it is aborted, reading and flushing reject with its reason. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  get isFull(): boolean {
    return this.out.length >= FLUSH_BYTES;
  }

  /** A message without a type, as the first ones are. */
  async readBody(bytesMax: number): Promise<Buffer> {
    const length = (await this.#read(4)).readInt32BE() - 4;
    if (length < 0) throw violation('A message has an invalid length.');
    if (length <= bytesMax) return await this.#read(length);
    throw new SqlError(
      sqlStates.limitExceeded,
      `A message has ${length} bytes, and the limit is ${bytesMax}.`,
    );
  }

  async readMessage(bytesMax: number): Promise<{ type: string; body: Buffer }> {
    const type = (await this.#read(1)).toString('latin1');
    return { type, body: await this.readBody(bytesMax) };
  }

  /** Resolves when the socket takes more. */
  async flush(): Promise<void> {
    this.closed.throwIfAborted();
    this.send();
    while (this.#socket.writableNeedDrain) await this.#change();
  }

  /** Without back-pressure, so only for what is small and rare. */
  send(): void {
    if (this.out.length > 0 && !this.closed.aborted) this.#socket.write(this.out.take());
  }

  declineEncryption(): void {
    this.#socket.write('N');
  }

  async secure(tls: ServerTls): Promise<void> {
    // They would count as protected, although anybody on the way could have added them.
    if (this.#bufferedBytes > 0) throw violation('Unencrypted data follows the request for TLS.');
    // Only a server checks the certificates of clients. It does not listen, and has the present keys.
    const server = createServer(serverOptions(tls));
    const plain = this.#socket;
    server.on('tlsClientError', () => plain.destroy());
    server.on('secureConnection', (socket: TLSSocket) => {
      this.#socket = socket;
      this.#listen();
      if (!socket.authorized && socket.getPeerX509Certificate() !== undefined) this.#abort();
      this.#wake();
    });
    plain.pause().removeAllListeners('data').write('S');
    server.emit('connection', plain);
    while (this.#socket === plain) await this.#change();
  }

  /** Sends what was written. Input is still read, since a reset would discard that at the client. */
  close(): void {
    if (this.closed.aborted) return;
    const socket = this.#socket;
    socket.end(this.out.take()).resume();
    const timer = setTimeout(() => socket.destroy(), LINGER_MS).unref();
    socket.once('close', () => clearTimeout(timer));
    this.#markClosed();
  }

  #listen(): void {
    const socket = this.#socket;
    socket.on('data', (chunk: Buffer) => {
      if (this.closed.aborted) return;
      this.#chunks.push(chunk);
      this.#bufferedBytes += chunk.length;
      if (this.#bufferedBytes >= this.#neededBytes + READ_AHEAD_BYTES) socket.pause();
      this.#wake();
    });
    socket.on('drain', () => this.#wake());
    for (const event of ['end', 'error', 'close']) socket.on(event, () => this.#abort());
    if (socket.destroyed) this.#abort();
    else socket.resume();
  }

  #abort(): void {
    this.#socket.destroy();
    this.#markClosed();
  }

  #markClosed(): void {
    this.#closing.abort(new SqlError(sqlStates.connectionFailure, 'The connection is closed.'));
    this.#wake();
  }

  async #read(length: number): Promise<Buffer> {
    this.closed.throwIfAborted();
    this.#neededBytes = length;
    while (this.#bufferedBytes < length) {
      this.#socket.resume();
      await this.#change();
    }
    this.#neededBytes = 0;
    let [first = Buffer.alloc(0)] = this.#chunks;
    if (first.length < length) {
      first = Buffer.concat(this.#chunks);
      this.#chunks = [first];
    }
    if (first.length === length) this.#chunks.shift();
    else this.#chunks[0] = first.subarray(length);
    this.#bufferedBytes -= length;
    return first.subarray(0, length);
  }

  async #change(): Promise<void> {
    this.closed.throwIfAborted();
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    this.closed.throwIfAborted();
  }
}
