/** A response with its own status, headers or body. Other results of a route are sent as JSON. */
import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';

type Piece = string | Uint8Array;

export class Reply {
  readonly status: number;
  /**
   * An iterable is read only as fast as the client receives it. A function gets the response after its head, and
   * must see to its end.
   */
  readonly body: Piece | AsyncIterable<Piece> | ((response: ServerResponse) => void);
  /** With names in lower case. */
  readonly headers: OutgoingHttpHeaders;

  constructor(status: number, body: Reply['body'] = '', headers: OutgoingHttpHeaders = {}) {
    this.status = status;
    this.body = body;
    this.headers = headers;
  }

  static json(status: number, value: unknown, headers?: OutgoingHttpHeaders): Reply {
    return new Reply(status, JSON.stringify(value), headers);
  }
}

export async function send(
  response: ServerResponse,
  { status, body, headers }: Reply,
  contentType: string,
): Promise<void> {
  const all: OutgoingHttpHeaders = { 'x-content-type-options': 'nosniff', ...headers };
  if (body !== '') all['content-type'] ??= contentType;
  if (typeof body === 'string' || body instanceof Uint8Array) {
    if (status !== 204 && status !== 304) all['content-length'] = Buffer.byteLength(body);
    response.writeHead(status, all).end(body);
    return;
  }
  response.writeHead(status, all).flushHeaders();
  if (typeof body === 'function') body(response);
  else await pipeline(body, response);
}
