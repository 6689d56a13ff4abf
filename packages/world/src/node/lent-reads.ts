/**
 * Reading from sockets without a new buffer for each read: all connections read into the same
 * memory, one after the other, and their handlers copy what they keep. Fresh buffers of 64 KiB, as
 * streams make them, would cost a broker more time in the garbage collector than in its own code.
 */
import { Buffer } from 'node:buffer';
import * as net from 'node:net';

/** Fits the largest read that a socket's receive buffer usually allows. */
const READ_BYTES = 256 * 1024;

const shared: Buffer = Buffer.allocUnsafeSlow(READ_BYTES);

/** Windows fills the buffers of all connections at the same time: there each needs its own. */
const CAN_SHARE = process.platform !== 'win32';

export class LentReads {
  /** Answers whether reading should go on. */
  onBytes: ((chunk: Buffer) => boolean) | undefined;
  /** Where the next bytes are wanted; into the shared memory when that is nowhere. */
  room: (() => Uint8Array | undefined) | undefined;

  readonly #early: Buffer[] = [];
  readonly #buffer: Buffer = CAN_SHARE ? shared : Buffer.allocUnsafeSlow(READ_BYTES);

  readonly onread: net.OnReadOpts = {
    buffer: () => this.room?.() ?? this.#buffer,
    callback: (count, memory) => {
      const chunk = Buffer.from(memory.buffer, memory.byteOffset, count);
      if (this.onBytes !== undefined) return this.onBytes(chunk);
      this.#early.push(Buffer.from(chunk));
      return false;
    },
  };

  /** What came before anybody took it: a secured socket reads for its handshake. */
  takeEarly(): readonly Buffer[] {
    return this.#early.splice(0);
  }

  /**
   * A secured socket decrypts into a fresh buffer for each record of 16 KiB, and the collector of
   * those costs more than the decryption, unless its handle is lent ours. Node offers that for
   * sockets that it connects itself, and not for those that it wraps: where its inner names are
   * others, the socket is read as a stream.
   */
  ofSecured<Secured extends net.Socket>(socket: Secured): Secured {
    socket.pause();
    if (this.#lendTo(socket)) {
      while (socket.readableLength > 0) this.#early.push(Buffer.from(socket.read()));
    } else {
      socket.on('data', (chunk: Buffer) => this.onBytes?.(chunk));
    }
    return socket;
  }

  #lendTo(socket: net.Socket): boolean {
    const handle: unknown = Reflect.get(socket, '_handle');
    const named = (name: string): symbol | undefined =>
      Object.getOwnPropertySymbols(socket).find(({ description }) => description === name);
    const [buffer, callback] = [named('kBuffer'), named('kBufferCb')];
    if (!canLend(handle) || buffer === undefined || callback === undefined) return false;
    Reflect.set(socket, buffer, this.#buffer);
    Reflect.set(socket, callback, this.onread.callback);
    handle.useUserBuffer(this.#buffer);
    // It reads since its handshake, and only now can be told to stop.
    socket.pause();
    return true;
  }

  /**
   * `net.Server` makes its sockets without `onread`, so an accepted socket's handle is given to a
   * new one that has it. Where Node hides the handle, the socket is read as a stream.
   */
  takeOver(accepted: net.Socket): net.Socket {
    const handle: unknown = Reflect.get(accepted, '_handle');
    if (handle === null || typeof handle !== 'object') {
      accepted.on('data', (chunk: Buffer) => this.onBytes?.(chunk));
      return accepted;
    }
    // What `net.Server` itself gives to the sockets that it makes; the types do not know of it.
    const options: object = {
      handle,
      pauseOnCreate: true,
      onread: this.onread,
      highWaterMark: accepted.writableHighWaterMark,
    };
    const socket = new net.Socket(options);
    // The server counts its connections through these.
    for (const name of ['server', '_server']) {
      Reflect.set(socket, name, Reflect.get(accepted, name));
      Reflect.set(accepted, name, null);
    }
    Reflect.set(accepted, '_handle', null);
    return socket;
  }
}

function canLend(handle: unknown): handle is { useUserBuffer(buffer: Buffer): void } {
  if (typeof handle !== 'object' || handle === null) return false;
  return typeof Reflect.get(handle, 'useUserBuffer') === 'function';
}
