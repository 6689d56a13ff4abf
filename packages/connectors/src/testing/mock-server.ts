/** For tests: an HTTP server on loopback that a function answers for. */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';

export type Reply = [status: number, body?: string | Buffer, headers?: Record<string, string>];

/** Returns its URL. */
export async function mockServer(
  t: TestContext,
  handle: (request: IncomingMessage, body: Buffer) => Reply,
): Promise<string> {
  const server = createServer((request, response) => {
    void buffer(request).then((body) => {
      const [status, content, headers] = handle(request, body);
      return response.writeHead(status, headers).end(content);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
