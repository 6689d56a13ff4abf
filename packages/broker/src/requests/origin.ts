/**
 * The sender of a request and the way to answer it: a client's connection, or another node's
 * envelope.
 */
import type { Chunk } from '@odradek/wire';
import type { ConnectionState } from './request-context.ts';

export interface Origin extends ConnectionState {
  readonly listenerName: string;
  readonly clientAddress: string;
  readonly principal: string;
  /** No further request of the client begins for this time. */
  throttle(forMs: number): void;
}

/** Exactly one of `send`, `nothing` and `refuse` is called, once. `refuse` may also follow `send`, to close the connection. */
export interface Reply {
  readonly frame: Buffer;
  frameReusable: boolean;
  abandoned: (() => void) | undefined;
  /** The whole response frame, length included. `sent` is called when its bytes have left. */
  send(chunks: readonly Chunk[], sent?: () => void): void;
  /** The client expects no answer. */
  nothing(): void;
  /** The request cannot be answered. */
  refuse(reason: string): void;
  /** The client should ask elsewhere. */
  sendAway(): void;
}
