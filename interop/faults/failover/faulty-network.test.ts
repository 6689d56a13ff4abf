import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import test, { suite } from 'node:test';
import { CLIENTS, FaultyNetwork } from './faulty-network.ts';

const node = 7;

/** An echo server behind the proxy. */
async function setUp(network: FaultyNetwork): Promise<{ server: Server; entry: number }> {
  const server = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  assert.ok(address !== null && typeof address === 'object');
  return { server, entry: await network.open(node, address.port) };
}

/** The start of a request, up to the client id. */
function requestOf(clientId: string): Buffer {
  const head = Buffer.alloc(14);
  head.writeInt16BE(clientId.length, 12);
  return Buffer.concat([head, Buffer.from(clientId)]);
}

async function opened(entry: number, clientId: string): Promise<Socket> {
  const socket = connect({ host: '127.0.0.1', port: entry }).on('error', () => undefined);
  const request = requestOf(clientId);
  socket.write(request);
  await answered(socket, request.length);
  return socket;
}

async function answered(socket: Socket, size: number): Promise<void> {
  let got = 0;
  while (got < size) {
    const [chunk] = await once(socket, 'data');
    got += chunk.length;
  }
}

/** Also resolves after an error. */
function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => socket.once('close', () => resolve()));
}

suite('a proxy for network faults', () => {
  test('isolates one party, and lets others through', async () => {
    using network = new FaultyNetwork();
    const { server, entry } = await setUp(network);
    const peer = await opened(entry, 'broker-3-replication-0');
    const client = await opened(entry, 'app');
    const cut = closed(peer);
    network.setFaults(3, node, { isCut: true });
    await cut;
    client.write('still');
    await answered(client, 5);
    const again = connect({ host: '127.0.0.1', port: entry }).on('error', () => undefined);
    const refused = closed(again);
    again.write(requestOf('broker-3-control'));
    await refused;
    network.heal();
    (await opened(entry, 'broker-3-control')).destroy();
    client.destroy();
    server.close();
  });

  test('delays data in one direction until the fault ends', async () => {
    using network = new FaultyNetwork();
    const { server, entry } = await setUp(network);
    const client = await opened(entry, 'app');
    for (const trouble of [{ delaysRequests: true }, { delaysResponses: true }]) {
      network.setFaults(CLIENTS, node, trouble);
      let isHeard = false;
      const heard = answered(client, 5).then(() => {
        isHeard = true;
      });
      client.write('later');
      // By then, connections that are not delayed have an answer.
      (await opened(entry, 'broker-1-control')).destroy();
      assert.equal(isHeard, false);
      network.heal();
      await heard;
    }
    client.destroy();
    server.close();
  });

  test('slows down and resets connections', async () => {
    using network = new FaultyNetwork();
    const { server, entry } = await setUp(network);
    const client = await opened(entry, 'app');
    network.setFaults(CLIENTS, node, { delayMs: 30 });
    const sentMs = performance.now();
    client.write('slow');
    await answered(client, 4);
    assert.ok(performance.now() - sentMs >= 55);
    const dropped = closed(client);
    network.reset(node);
    await dropped;
    server.close();
  });

  test('refuses connections if nothing listens', async () => {
    using network = new FaultyNetwork();
    const { server, entry } = await setUp(network);
    server.close();
    await once(server, 'close');
    const socket = connect({ host: '127.0.0.1', port: entry });
    socket.write(requestOf('app'));
    const [error] = await once(socket, 'error');
    assert.match(String(error), /ECONNRESET/);
  });
});
