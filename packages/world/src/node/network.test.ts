import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import dns from 'node:dns';
import { once } from 'node:events';
import type { LookupFunction } from 'node:net';
import * as net from 'node:net';
import test from 'node:test';
import type { Connection } from '@odradek/world';
import { exampleCertificates } from '@odradek/world/contract';
import { NodeNetwork } from './network.ts';

/** Listens, tells the port, and never comes back to accept. */
const DEAF = `
  require('node:net').createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 }, function () {
    require('node:fs').writeSync(1, String(this.address().port));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });
`;

test('a connect that nobody answers ends in time', async () => {
  const child = spawn(process.execPath, ['-e', DEAF], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [port] = await once(child.stdout, 'data');
  const network = new NodeNetwork();
  const address = { host: '127.0.0.1', port: Number(String(port)) };
  // The system itself answers the first ones, until the backlog is full.
  const attempts = await Promise.allSettled(
    Array.from({ length: 6 }, () => network.connect(address, { timeoutMs: 100 })),
  );
  child.kill('SIGKILL');
  const failures = attempts.filter((attempt) => attempt.status === 'rejected');
  assert.ok(failures.length > 0);
  for (const failure of failures) assert.equal(failure.reason.code, 'ETIMEDOUT');
  for (const attempt of attempts) {
    if (attempt.status === 'fulfilled') attempt.value.destroy();
  }
});

test('a timeout beyond 24.8 days does not end a connection attempt at once', async (context) => {
  const network = new NodeNetwork();
  const accepted = Promise.withResolvers<net.Socket>();
  await using server = net.createServer(accepted.resolve);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as net.AddressInfo).port };
  const warnings = context.mock.method(process, 'emitWarning');
  (await network.connect(address, { timeoutMs: 2 ** 31 })).destroy();
  (await accepted.promise).destroy();
  // Node warns when it takes a delay as 1 ms, which a connection on loopback may still beat.
  assert.equal(warnings.mock.callCount(), 0);
});

test('a host that does not exist is a network error', async () => {
  const network = new NodeNetwork();
  await assert.rejects(network.connect({ host: 'absent.invalid', port: 1 }), {
    name: 'NetworkError',
  });
});

test('a port that cannot be is a network error', async () => {
  const network = new NodeNetwork();
  for (const port of [-1, 65_536, Number.NaN]) {
    const address = { host: '127.0.0.1', port };
    await assert.rejects(network.connect(address), { name: 'NetworkError' });
    await assert.rejects(
      network.listen(address, () => undefined),
      { name: 'NetworkError' },
    );
  }
});

test('a reset by the other side is reported with its code', async () => {
  const network = new NodeNetwork();
  const accepted = Promise.withResolvers<Connection>();
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, accepted.resolve);
  const socket = net.connect(listener.address.port, '127.0.0.1');
  const connection = await accepted.promise;
  const closed = Promise.withResolvers<unknown>();
  connection.start({
    onData: () => socket.resetAndDestroy(),
    onDrain: () => undefined,
    onClose: closed.resolve,
  });
  socket.write('x');
  const error = await closed.promise;
  assert.ok(error instanceof Error && 'code' in error && error.code === 'ECONNRESET');
  await listener.close();
});

test('an end does not destroy the answer, although the other side still sends', async () => {
  const network = new NodeNetwork();
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.start({
      onData: () => {
        connection.pause();
        connection.write([Buffer.from('no')]);
        connection.end();
      },
      onDrain: () => undefined,
      onClose: () => undefined,
    });
  });
  const socket = net.connect(listener.address.port, '127.0.0.1');
  socket.write(Buffer.alloc(3_000_000));
  const [answer] = await once(socket, 'data');
  assert.equal(String(answer), 'no');
  socket.destroy();
  await listener.close();
});

test('every interface is listened on when the host is empty', async () => {
  const network = new NodeNetwork();
  const accepted = Promise.withResolvers<Connection>();
  const listener = await network.listen({ host: '', port: 0 }, accepted.resolve);
  const address = { host: '127.0.0.1', port: listener.address.port };
  const connection = await network.connect(address);
  // IPv4 that came through an IPv6 socket looks like IPv4.
  assert.equal((await accepted.promise).remote.host, '127.0.0.1');
  connection.destroy();
  await listener.close();
});

test('bytes are read to where the handler wants them, also after a pause', async () => {
  const network = new NodeNetwork();
  const sent = Buffer.from(Array.from({ length: 900_000 }, (_, index) => index % 251));
  const target = Buffer.alloc(sent.length);
  const arrived = Promise.withResolvers<void>();
  let filled = 0;
  let chunks = 0;
  let inPlace = 0;
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.start({
      onData: (chunk) => {
        if (chunk.buffer === target.buffer) inPlace += chunk.length;
        else target.set(chunk, filled);
        filled += chunk.length;
        if (filled === sent.length) arrived.resolve();
        chunks += 1;
        if (chunks % 3 > 0) return;
        // Whatever is read meanwhile has its place behind this.
        connection.pause();
        connection.resume();
        connection.pause();
        setImmediate(() => connection.resume());
      },
      room: () => target.subarray(filled, filled + 50_000),
      onDrain: () => undefined,
      onClose: () => undefined,
    });
  });
  const socket = net.connect(listener.address.port, '127.0.0.1');
  socket.write(sent);
  await arrived.promise;
  assert.ok(target.equals(sent));
  assert.ok(inPlace > 0);
  socket.destroy();
  await listener.close();
});

test('all connections read into one memory, the accepted ones too', async () => {
  const network = new NodeNetwork();
  const memories = new Set<ArrayBufferLike>();
  const allRead = Promise.withResolvers<void>();
  let readCount = 0;
  const watch = (connection: Connection): void => {
    connection.start({
      onData: (chunk) => {
        memories.add(chunk.buffer);
        readCount += 1;
        if (readCount === 4) allRead.resolve();
      },
      onDrain: () => undefined,
      onClose: () => undefined,
    });
    connection.write([Buffer.from('x')]);
  };
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, watch);
  const clients = await Promise.all([1, 2].map(() => network.connect(listener.address)));
  for (const client of clients) watch(client);
  await allRead.promise;
  assert.equal(memories.size, 1);
  for (const client of clients) client.destroy();
  await listener.close();
});

test('keys that do not fit open no listener, and replace none', async () => {
  const network = new NodeNetwork();
  const { authority, client, server } = exampleCertificates;
  const identity = { key: server.key, certificates: client.certificates };
  const tls = { identity, trust: [authority], clientCertificate: 'none' } as const;
  const address = { host: '127.0.0.1', port: 0 };
  await assert.rejects(
    network.listen({ ...address, tls }, () => undefined),
    { name: 'NetworkError', code: 'EKEYS' },
  );
  const listener = await network.listen(
    { ...address, tls: { ...tls, identity: server } },
    () => undefined,
  );
  assert.throws(() => listener.setTls(tls), { code: 'EKEYS' });
  const connection = await network.connect(listener.address, { tls: { trust: [authority] } });
  connection.destroy();
  await listener.close();
});

test('a reset reaches the other side as an error, also under TLS', async () => {
  const { authority, server: identity } = exampleCertificates;
  const ignore = (): void => undefined;
  for (const isSecured of [false, true]) {
    const network = new NodeNetwork();
    const tls = isSecured ? ({ identity, clientCertificate: 'none' } as const) : undefined;
    const listener = await network.listen(
      { host: '127.0.0.1', port: 0, ...(tls && { tls }) },
      (each) => each.start({ onData: () => each.reset?.(), onDrain: ignore, onClose: ignore }),
    );
    const connection = await network.connect(listener.address, {
      tls: tls && { trust: [authority] },
    });
    const closed = Promise.withResolvers<unknown>();
    connection.start({ onData: ignore, onDrain: ignore, onClose: closed.resolve });
    connection.write([Buffer.from('hello')]);
    const error = await closed.promise;
    await listener.close();
    assert.match(String(error), /ECONNRESET/);
  }
});

/** One that says nothing (RFC 5737 keeps it for documents), one that refuses, one that is there. */
const addresses = ['192.0.2.1', '127.0.0.2', '127.0.0.1'];

test('a name with several addresses is tried address by address', async (t) => {
  let askedCount = 0;
  const { lookup } = dns;
  t.mock.method(dns, 'lookup', ((host, options, found) => {
    if (host !== 'several.invalid') return lookup(host, options, found);
    askedCount += 1;
    const all = addresses.map((address) => ({ address, family: 4 }));
    found(null, all);
  }) satisfies LookupFunction);
  const { authority, server } = exampleCertificates;
  for (const security of ['none', 'tls']) {
    const network = new NodeNetwork();
    const received = Promise.withResolvers<string>();
    const where = { host: '127.0.0.1', port: 0 };
    const listener = await network.listen(
      security === 'tls'
        ? { ...where, tls: { identity: server, clientCertificate: 'none' } }
        : where,
      (connection) => {
        connection.start({
          onData: (bytes) => received.resolve(Buffer.from(bytes).toString()),
          onDrain: () => undefined,
          onClose: () => connection.end(),
        });
      },
    );
    const address = { host: 'several.invalid', port: listener.address.port };
    const connection = await network.connect(address, {
      timeoutMs: 5000,
      tls: security === 'tls' ? { trust: [authority] } : undefined,
    });
    const answered = Promise.withResolvers<void>();
    connection.start({
      onData: () => undefined,
      onDrain: () => undefined,
      onClose: () => answered.resolve(),
    });
    connection.write([Buffer.from('hello')]);
    assert.equal(await received.promise, 'hello');
    connection.destroy();
    await listener.close();
  }
  assert.equal(askedCount, 2);
});
