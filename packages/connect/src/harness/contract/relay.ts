/** Passes TCP connections on to a server on loopback, so that a test can cut them. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

const HOST = '127.0.0.1';

export interface Relay extends Disposable {
  /** For the connector, instead of the server's. */
  readonly port: number;
  /** Closes all connections, and each new one until the result is called. */
  readonly interrupt: () => () => void;
}

export async function startRelay(serverPort: number): Promise<Relay> {
  const clients = new Set<Socket>();
  let isInterrupted = false;
  // The port stays open during an outage, since another program could take it.
  const server = createServer({ noDelay: true }, (client) => {
    client.on('error', () => undefined);
    if (isInterrupted) return void client.resetAndDestroy();
    const upstream = connect({ port: serverPort, host: HOST, noDelay: true });
    clients.add(client);
    upstream.on('error', () => client.destroy());
    client.on('close', () => {
      clients.delete(client);
      upstream.end().resume();
    });
    client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, HOST), 'listening');
  const interrupt = () => {
    isInterrupted = true;
    for (const client of clients) client.destroy();
    return (): void => {
      isInterrupted = false;
    };
  };
  return {
    port: (server.address() as AddressInfo).port,
    interrupt,
    [Symbol.dispose]() {
      interrupt();
      server.close();
    },
  };
}
