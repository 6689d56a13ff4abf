/**
 * A request that another node has forwarded in an envelope. It is handled as if its sender were connected
 * to this node, and its answer goes back in the envelope.
 *
 * Spec: KIP-590.
 */

import {
  apiOf,
  decodeRequestHead,
  joinChunks,
  MalformedMessage,
  type RequestHead,
} from '@odradek/wire';
import { errorCode } from '@odradek/wire/errors';
import type { Chunk } from '@odradek/world';
import type { Origin, Reply } from '../../requests/origin.ts';
import type { RequestContext } from '../../requests/request-context.ts';
import { decodeAddress, decodePrincipal, type Sender } from './sender.ts';

interface Enveloped {
  readonly requestData: Uint8Array;
  readonly requestPrincipal: Uint8Array | null;
  readonly clientHostAddress: Uint8Array;
}

/** The sender, and the node that forwards for it. */
class ForwardedOrigin implements Origin {
  readonly id: string;
  readonly listenerName: string;
  readonly clientAddress: string;
  readonly clientPort = 0;
  readonly principal: string;
  readonly isTokenAuthenticated: boolean;
  readonly isForwarded = true;
  readonly closed = false;
  clientSoftwareName = '';
  clientSoftwareVersion = '';

  constructor(envelope: RequestContext, sender: Sender, clientAddress: string) {
    this.id = envelope.connection.id;
    this.listenerName = envelope.listenerName;
    this.clientAddress = clientAddress;
    this.principal = sender.principal;
    this.isTokenAuthenticated = sender.isTokenAuthenticated;
  }

  /** The throttle time is in the answer; the forwarding broker delays the client. */
  throttle(): void {}
}

/** Collects the answer's chunks. */
export class ForwardedReply implements Reply {
  readonly frame: Buffer;
  readonly #done: (answer: Buffer | undefined) => void;
  frameReusable = false;
  abandoned: (() => void) | undefined;

  /** `undefined`: there is no answer. */
  constructor(frame: Buffer, done: (answer: Buffer | undefined) => void) {
    this.frame = frame;
    this.#done = done;
  }

  send(chunks: readonly Chunk[], sent?: () => void): void {
    this.#done(joinChunks(chunks).subarray(4));
    sent?.();
  }

  nothing(): void {
    this.#done(undefined);
  }

  refuse(): void {
    this.#done(undefined);
  }

  sendAway(): void {
    this.#done(undefined);
  }
}

export interface ForwardedRequest {
  readonly frame: Buffer;
  readonly head: RequestHead;
  readonly origin: ForwardedOrigin;
}

/**
 * Returns the request in the envelope, or an error code if the envelope is refused. `mayForward` tells
 * which APIs may be forwarded.
 */
export function openEnvelope(
  { requestData, requestPrincipal, clientHostAddress }: Enveloped,
  envelope: RequestContext,
  mayForward: (apiKey: number) => boolean,
): ForwardedRequest | number {
  const sender = requestPrincipal === null ? undefined : decodePrincipal(requestPrincipal);
  if (sender === undefined) return errorCode.PRINCIPAL_DESERIALIZATION_FAILURE;
  const address = decodeAddress(clientHostAddress);
  if (address === undefined) return errorCode.INVALID_REQUEST;
  const frame = Buffer.from(requestData.buffer, requestData.byteOffset, requestData.length);
  const head = headOf(frame);
  if (head === undefined) return errorCode.UNSUPPORTED_VERSION;
  if (!mayForward(head.apiKey)) return errorCode.INVALID_REQUEST;
  return { frame, head, origin: new ForwardedOrigin(envelope, sender, address) };
}

function headOf(frame: Buffer): RequestHead | undefined {
  try {
    const head = decodeRequestHead(frame);
    const versions = apiOf(head.apiKey)?.versions;
    const isKnown =
      versions !== undefined &&
      head.apiVersion >= versions.lowest &&
      head.apiVersion <= versions.highest;
    return isKnown ? head : undefined;
  } catch (error) {
    if (error instanceof MalformedMessage) return undefined;
    throw error;
  }
}
