/**
 * One HTTP request, with limits on time and size. Redirects are not followed, since they would carry
 * secret headers to another host. Node's `fetch` is not used: it takes no TLS options, and hides why
 * it failed.
 */
import * as http from 'node:http';
import * as https from 'node:https';
import { promisify } from 'node:util';
import { brotliDecompress, unzip } from 'node:zlib';
import { authorizationOf, type HttpLogin } from '../../text/index.ts';
import { NodeClock } from '../clock.ts';
import { type HttpRoute, routeOptions } from './route.ts';

export interface HttpRequest extends HttpRoute {
  readonly method?: string | undefined;
  /** Replaces the path and query of the URL, and is sent exactly as it is. */
  readonly path?: string | undefined;
  /** They override those that follow from the other options. */
  readonly headers?: http.OutgoingHttpHeaders | undefined;
  readonly body?: string | Uint8Array | undefined;
  readonly login?: HttpLogin | undefined;
  /** For everything from connecting to the last byte of the response. */
  readonly timeoutMs: number;
  /** For the body of the response, also after decompression; 64 MiB by default. */
  readonly bytesMax?: number | undefined;
  /** Memory for a body that announces exactly this length. */
  readonly into?: Uint8Array | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly statusText: string;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: Buffer;
}

/** No complete response came. The message is only the reason: callers add whom they asked. */
export class NoResponseError extends Error {
  /** The system's or OpenSSL's, such as `ECONNREFUSED`; or `ETIMEDOUT`, or `ETOOLARGE`. */
  readonly code: string | undefined;
  /** False if the request itself is wrong, or the response too large. */
  readonly isRetriable: boolean;

  constructor(message: string, code: string | undefined, { isRetriable = true } = {}) {
    super(message);
    this.code = code;
    this.isRetriable = isRetriable;
  }
}

const BYTES_MAX_DEFAULT = 64 * 1024 * 1024;

/** Resolves for any status. Rejects with `NoResponseError`, or with the reason of the signal. */
export function sendHttp(url: string | URL, request: HttpRequest): Promise<HttpResponse> {
  return exchange(url, request, (incoming) => responseOf(incoming, request));
}

/**
 * Like `sendHttp`, for a body without a limit. It resolves with the headers, where `timeoutMs` and
 * `signal` cease to apply. The caller reads the body to its end, or destroys it.
 */
export function streamHttp(
  url: string | URL,
  request: Omit<HttpRequest, 'bytesMax' | 'into'>,
): Promise<http.IncomingMessage> {
  const headers = { 'accept-encoding': 'identity', ...request.headers };
  return exchange(url, { ...request, headers }, async (incoming) => incoming);
}

async function exchange<Response>(
  url: string | URL,
  request: HttpRequest,
  read: (incoming: http.IncomingMessage) => Promise<Response>,
): Promise<Response> {
  const { signal, timeoutMs } = request;
  signal?.throwIfAborted();
  const outgoing = open(url, request);
  // Settled here, since a destroyed request stays silent while it waits for a proxy's tunnel.
  const { promise, resolve, reject } = Promise.withResolvers<Response>();
  const fail = (error: unknown): void => {
    reject(error);
    outgoing.destroy();
  };
  const onError = (error: Error): void =>
    fail(error instanceof NoResponseError ? error : explained(error, { isRetriable: true }));
  const onAbort = (): void => fail(signal?.reason);
  const timer = new NodeClock().after(timeoutMs, () =>
    fail(new NoResponseError(`no response within ${timeoutMs} ms`, 'ETIMEDOUT')),
  );
  signal?.addEventListener('abort', onAbort);
  outgoing
    .on('error', onError)
    .on('response', (incoming) => void read(incoming).then(resolve, onError))
    .end(request.body);
  return promise.finally(() => {
    timer.cancel();
    signal?.removeEventListener('abort', onAbort);
  });
}

/** Undefined if it is larger than the limit. */
export async function readBody(
  stream: AsyncIterable<Uint8Array>,
  bytesMax: number,
): Promise<Buffer | undefined> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > bytesMax) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function open(address: string | URL, request: HttpRequest): http.ClientRequest {
  const { method = 'GET', path, body, login, timeoutMs } = request;
  const headers = {
    // Some APIs refuse requests without it.
    'user-agent': 'odradek',
    'accept-encoding': 'gzip',
    ...(body !== undefined && { 'content-length': Buffer.byteLength(body) }),
    ...(login && { authorization: authorizationOf(login) }),
    ...request.headers,
  };
  try {
    const url = new URL(address);
    // `timeout` closes the connection to a proxy that never opens the tunnel.
    const timeout = Math.min(Math.max(1, Math.ceil(timeoutMs)), 2 ** 31 - 1);
    const options = { ...routeOptions(url, request), method, headers, timeout };
    const { request: start } = url.protocol === 'https:' ? https : http;
    return start(url, path === undefined ? options : { ...options, path });
  } catch (error) {
    throw error instanceof Error ? explained(error, { isRetriable: false }) : error;
  }
}

async function responseOf(
  incoming: http.IncomingMessage,
  { into, bytesMax = BYTES_MAX_DEFAULT }: HttpRequest,
): Promise<HttpResponse> {
  const { statusCode: status = 0, statusMessage: statusText = '', headers } = incoming;
  const fits = into?.length === Number(headers['content-length']) && into.length <= bytesMax;
  const sent = await (fits ? readInto(incoming, into) : readBody(incoming, bytesMax));
  const body = sent && (await decoded(sent, headers['content-encoding'] ?? '', bytesMax));
  if (body !== undefined) return { status, statusText, headers, body };
  const message = `the response is larger than the limit of ${bytesMax} bytes`;
  throw new NoResponseError(message, 'ETOOLARGE', { isRetriable: false });
}

/** Chunks that are kept until the end of a large body cause full garbage collections. */
async function readInto(stream: AsyncIterable<Uint8Array>, into: Uint8Array): Promise<Buffer> {
  let size = 0;
  for await (const chunk of stream) {
    into.set(chunk, size);
    size += chunk.length;
  }
  return Buffer.from(into.buffer, into.byteOffset, size);
}

/** Undefined if the result is larger than the limit. */
async function decoded(body: Buffer, encoding: string, maxOutputLength: number) {
  if (body.length === 0 || !/^((x-)?gzip|deflate|br)$/i.test(encoding)) return body;
  const decompress = /br/i.test(encoding) ? promisify(brotliDecompress) : promisify(unzip);
  return decompress(body, { maxOutputLength }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ERR_BUFFER_TOO_LARGE') throw error;
    return undefined;
  });
}

/** The error for a host with several addresses has no message of its own. */
function explained(error: NodeJS.ErrnoException, how: { isRetriable: boolean }): NoResponseError {
  const causes: readonly Error[] = error instanceof AggregateError ? error.errors : [error];
  return new NoResponseError(causes.map(({ message }) => message).join(', '), error.code, how);
}
