/** A load balancer without sticky sessions: each request goes to the next gateway that answers. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

export interface Balancer extends AsyncDisposable {
  readonly url: string;
  /** The index of the gateway that has the latest stream of events. */
  readonly streaming: number;
}

export async function startBalancer(urls: readonly string[]): Promise<Balancer> {
  let turn = 0;
  let streaming = -1;
  const pass = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const { method, headers, url: path = '' } = incoming;
    const body = await buffer(incoming);
    for (let tries = 0; tries < urls.length; tries++) {
      const index = turn++ % urls.length;
      const asked = request(`${urls[index]}${path}`, { method, headers, agent: false }).end(body);
      outgoing.on('close', () => asked.destroy());
      try {
        const [response]: IncomingMessage[] = await once(asked, 'response');
        if (response === undefined) break;
        if (path.startsWith('/events')) streaming = index;
        asked.on('error', () => outgoing.destroy());
        outgoing.writeHead(response.statusCode ?? 502, response.headers).flushHeaders();
        return void response.on('error', () => outgoing.destroy()).pipe(outgoing);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ECONNREFUSED') break;
      }
    }
    outgoing.destroy();
  };
  const server = createServer((incoming, outgoing) => {
    pass(incoming, outgoing).catch(() => outgoing.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    get streaming() {
      return streaming;
    },
    [Symbol.asyncDispose]: async () => server.close().closeAllConnections(),
  };
}
