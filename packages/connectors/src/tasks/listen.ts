import { once } from 'node:events';
import type { AddressInfo, Server, Socket } from 'node:net';
import type { Report } from '@odradek/world';

const CONNECTIONS_MAX = 1024;

/** Disposing closes the server and all its connections. */
export async function listen(
  server: Server,
  address: { readonly host: string; readonly port: number },
  log: Report,
): Promise<Disposable> {
  const sockets = new Set<Socket>();
  server.maxConnections = CONNECTIONS_MAX;
  server.on('connection', (socket) => {
    sockets.add(socket.setKeepAlive(true, 60_000).on('close', () => sockets.delete(socket)));
  });
  await once(server.listen(address), 'listening');
  server.on('error', (error) => log.warn('cannot accept a connection', { reason: error.message }));
  log.info('listening', { host: address.host, port: (server.address() as AddressInfo).port });
  return {
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
