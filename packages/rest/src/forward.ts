/** Passes a request on to another server of the same service, with the caller's credentials. */
import { type IncomingMessage, request as overHttp } from 'node:http';
import { request as overHttps } from 'node:https';
import { buffer } from 'node:stream/consumers';
import type { TlsOptions } from '@odradek/world';
import { contextOptions } from '@odradek/world/node/tls';
import { Reply } from './reply.ts';
import type { RouteRequest } from './route.ts';

export interface ForwardOptions {
  /** Such as `https://host:8081`. */
  readonly origin: string;
  readonly timeoutMs: number;
  /** This server's certificate, and those that it trusts. */
  readonly tls?: TlsOptions | undefined;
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
  { origin, timeoutMs, tls = {} }: ForwardOptions,
): Promise<Reply> {
  const { authorization } = incoming.headers;
  const options = {
    method: incoming.method,
    path: incoming.url,
    headers: {
      [FORWARDED]: 'true',
      'content-type': 'application/json',
      'content-length': bytes.length,
      ...(authorization === undefined ? {} : { authorization }),
    },
    // With a new connection, a server that is gone refuses it before anything was sent.
    agent: false,
    signal: AbortSignal.timeout(timeoutMs),
    ...contextOptions(tls),
  };
  const request = origin.startsWith('https:') ? overHttps : overHttp;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(origin, options, resolve).on('error', reject).end(bytes);
  });
  return new Reply(response.statusCode ?? 502, await buffer(response));
}
