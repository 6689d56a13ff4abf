/**
 * Byte streams between addresses. Bytes arrive in order or the connection ends; they may arrive
 * cut into chunks anywhere. How streams are secured is described in `tls.ts`.
 */
import type { FileRange } from './disk.ts';
import type { ClientTls, ServerTls, TlsSession } from './tls.ts';

export interface Network {
  /** Listens on an address; port 0 takes a free one. Rejects with a `NetworkError`. */
  listen(address: ListenAddress, accept: (connection: Connection) => void): Promise<Listener>;

  /**
   * Connects. Rejects with a `NetworkError` when that fails or takes longer than `timeoutMs`; with
   * `tls`, the handshake is part of it.
   */
  connect(address: Address, options?: ConnectOptions): Promise<Connection>;
}

export interface ConnectOptions {
  readonly timeoutMs?: number;
  readonly tls?: ClientTls | undefined;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface ListenAddress extends Address {
  /** Connections that the system may hold before they are accepted. */
  readonly backlog?: number;
  /**
   * What connections are secured with. The handshake begins when a connection has been accepted and
   * is not paused; its handler hears of nothing before it is over.
   */
  readonly tls?: ServerTls | undefined;
}

export interface Listener {
  readonly address: Address;
  /** Stops accepting. Connections that were accepted stay as they are. */
  close(): Promise<void>;
  /**
   * From now on new connections are secured so; those that are there stay as they are. Throws a
   * `NetworkError` when nothing can be made of the keys, and leaves all as it was.
   */
  setTls(tls: ServerTls): void;
}

/**
 * What a connection tells its owner. None of these may throw, and none is called from within a call
 * of the connection.
 */
export interface ConnectionHandler {
  /**
   * Bytes have come. The chunk is only lent: the next read goes into the same memory, so that
   * reading allocates nothing. What is kept after the call must be copied.
   */
  onData(chunk: Uint8Array): void;
  /**
   * Memory for the bytes that come next, so that they need not be copied: what `onData` gets is then a
   * part of it. The connection may write there until it asks again, or has closed. Not every
   * connection asks.
   */
  room?(): Uint8Array | undefined;
  /** What was queued has left: `write` may go on after it had answered false. */
  onDrain(): void;
  /** The other side sends no more, or the connection broke (`error`). Called exactly once, last. */
  onClose(error?: NetworkError): void;
}

/** Bytes to be sent, or a range of a file of the same world, which `DiskFile.lend` has returned. */
export type Chunk = Uint8Array | FileRange;

export interface Connection {
  readonly local: Address;
  readonly remote: Address;
  /** Whether `write` takes ranges of files. */
  readonly takesFiles: boolean;
  /** How it is secured; `undefined` where it is not, and before the handshake is over. */
  readonly tls?: TlsSession | undefined;

  /** Names the handler. Until then no bytes are read. */
  start(handler: ConnectionHandler): void;

  /**
   * Queues `chunks` for sending, in order. False asks the caller to stop until `onDrain`. The
   * chunks must not change until `sent` is called (once, also when the connection breaks), which
   * is when a pooled buffer may be used again.
   */
  write(chunks: readonly Chunk[], sent?: () => void): boolean;

  /** Bytes queued here that the system has not taken yet. */
  readonly queuedBytes: number;

  /** Stops `onData` until `resume`: the other side is slowed down by its full window. */
  pause(): void;
  resume(): void;

  /** Sends what is queued, then closes. */
  end(): void;

  /** Closes at once; what is queued is lost. */
  destroy(): void;

  /** As `destroy`, but the other side gets an error instead of the end of the stream. */
  reset?(): void;
}

/** A failed network operation. `code` is the system's own, such as ECONNREFUSED. */
export class NetworkError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.name = 'NetworkError';
    this.code = code;
  }
}
