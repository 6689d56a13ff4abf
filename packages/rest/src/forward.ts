/** Passes a request on to another server of the same service, with the caller's credentials. */
import type { TlsOptions } from '@odradek/world';
import { sendHttp } from '@odradek/world/node/http';
import { Reply } from './reply.ts';
import type { RouteRequest } from './route.ts';

export interface ForwardOptions {
  /** Such as `https://host:8081`. */
  readonly origin: string;
  readonly timeoutMs: number;
  /** This server's certificate, and those that it trusts. */
  readonly tls?: TlsOptions | undefined;
  readonly signal?: AbortSignal | undefined;
  /** A new one by default, so that a refusal proves that the request has not arrived. */
  readonly connection?: 'new' | 'pooled';
}

/** Confluent's registry marks the requests that it forwards with the same header. */
const FORWARDED = 'x-forward';

/** Such a request is not forwarded again: two servers might send it back and forth. */
export function isForwarded({ incoming }: Pick<RouteRequest, 'incoming'>): boolean {
  return incoming.headers[FORWARDED] === 'true';
}

/** Rejects if the other server cannot be reached, or does not answer in time. */
export async function forward(
  { incoming, bytes }: Pick<RouteRequest, 'incoming' | 'bytes'>,
  { origin, timeoutMs, tls, signal, connection = 'new' }: ForwardOptions,
): Promise<Reply> {
  const { authorization, accept } = incoming.headers;
  const { status, body } = await sendHttp(origin, {
    method: incoming.method,
    path: incoming.url,
    headers: {
      [FORWARDED]: 'true',
      'content-type': 'application/json',
      ...(authorization === undefined ? {} : { authorization }),
      ...(accept === undefined ? {} : { accept }),
    },
    body: bytes,
    tls,
    timeoutMs,
    signal,
    connection,
  });
  return new Reply(status, body);
}
