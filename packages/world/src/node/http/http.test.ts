import assert from 'node:assert/strict';
import { once } from 'node:events';
import http, { type RequestListener } from 'node:http';
import https from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { exampleCertificates } from '../../../contract/index.ts';
import { type HttpRequest, type HttpResponse, sendHttp, withRetries } from './index.ts';

const { authority, server: keys, client, stranger } = exampleCertificates;
const timeoutMs = 60_000;
const trusting = { timeoutMs, tls: { trust: [authority] } };
const hello: RequestListener = (_, response) => response.end('hello');

async function listen(t: TestContext, server: http.Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const scheme = server instanceof https.Server ? 'https' : 'http';
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const plain = (t: TestContext, handle: RequestListener) => listen(t, http.createServer(handle));
const secured = (t: TestContext, more: https.ServerOptions = {}) =>
  listen(t, https.createServer({ key: keys.key, cert: keys.certificates, ...more }, hello));
const textOf = async (url: string, request: HttpRequest) =>
  String((await sendHttp(url, request)).body);

test('sends method, path, body and login as they are given', async (t) => {
  const url = await plain(t, (request, response) => {
    const { method, url: path, headers } = request;
    void text(request).then((body) =>
      response.end([method, path, headers.authorization, body].join(' ')),
    );
  });
  const login = { username: 'ann', password: 'ü' };
  assert.equal(
    await textOf(url, { timeoutMs, method: 'DELETE', path: '/a/%2E%2E', body: 'ö', login }),
    'DELETE /a/%2E%2E Basic YW5uOsO8 ö',
  );
  assert.equal(await textOf(`${url}/b`, { timeoutMs, login: { token: 't' } }), 'GET /b Bearer t ');
});

test('reads a body of the announced length into the given memory, and no other', async (t) => {
  const url = await plain(t, hello);
  const [fitting, short] = [Buffer.alloc(5), Buffer.alloc(4)];
  for (const into of [fitting, short])
    assert.equal(await textOf(url, { timeoutMs, into }), 'hello');
  assert.deepEqual([String(fitting), short], ['hello', Buffer.alloc(4)]);
});

test('does not follow a redirect', async (t) => {
  const url = await plain(t, (_, response) => response.writeHead(302, { location: '/b' }).end());
  assert.equal((await sendHttp(url, { timeoutMs })).status, 302);
});

test('trusts a private authority only when told to', async (t) => {
  const url = await secured(t);
  assert.equal(await textOf(url, trusting), 'hello');
  await assert.rejects(sendHttp(url, { timeoutMs }), /unable to verify/);
  const serverCheck = { acceptsAnyCertificate: true };
  assert.equal(await textOf(url, { timeoutMs, serverCheck }), 'hello');
  await assert.rejects(sendHttp(url, { timeoutMs }), /unable to verify/);
});

test('a connection without a check of the name is not used for other requests', async (t) => {
  const url = await secured(t);
  const serverName = 'other.invalid';
  const unchecked = { serverName, checkServerName: false };
  assert.equal(await textOf(url, { ...trusting, serverCheck: unchecked }), 'hello');
  await assert.rejects(sendHttp(url, { ...trusting, serverCheck: { serverName } }), {
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
  });
});

test("shows the client's certificate, and never that of an earlier request", async (t) => {
  const url = await secured(t, { ca: authority, requestCert: true });
  const as = (identity?: typeof client) =>
    textOf(url, { timeoutMs, tls: { trust: [authority], identity } });
  assert.equal(await as(client), 'hello');
  await assert.rejects(as(stranger));
  await assert.rejects(as());
  await assert.rejects(as({ ...client, key: stranger.key }), { isRetriable: false });
});

test('the time limit covers the body', async (t) => {
  const url = await plain(t, (_, response) => response.write('never ends'));
  await assert.rejects(sendHttp(url, { timeoutMs: 50 }), {
    code: 'ETIMEDOUT',
    message: 'no response within 50 ms',
  });
});

test('an abort rejects with its reason, and closes the connection', async (t) => {
  const stop = new AbortController();
  const closed = Promise.withResolvers<void>();
  const url = await plain(t, (_, response) => {
    response.on('close', closed.resolve);
    stop.abort(new Error('enough'));
  });
  await assert.rejects(sendHttp(url, { timeoutMs, signal: stop.signal }), /enough/);
  await closed.promise;
});

test('a body that is cut off is a failure', async (t) => {
  const url = await plain(t, (_, response) =>
    response.writeHead(200, { 'content-length': 9 }).write('half', () => response.destroy()),
  );
  await assert.rejects(sendHttp(url, { timeoutMs }), { code: 'ECONNRESET', isRetriable: true });
});

test('the size limit holds before and after decompression', async (t) => {
  const body = 'x'.repeat(1000);
  const url = await plain(t, (request, response) =>
    request.url === '/zipped'
      ? response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(body))
      : response.end(body),
  );
  for (const each of [url, `${url}/zipped`]) {
    assert.equal(await textOf(each, { timeoutMs, bytesMax: 1000 }), body);
    await assert.rejects(sendHttp(each, { timeoutMs, bytesMax: 999 }), {
      code: 'ETOOLARGE',
      isRetriable: false,
    });
  }
});

test('a proxy gets plain requests, and tunnels TLS', async (t) => {
  const target = await secured(t);
  const logins: unknown[] = [];
  const server = http.createServer((request, response) => response.end(`proxy ${request.url}`));
  server.on('connect', (request, socket) => {
    logins.push(request.headers['proxy-authorization']);
    const onward = connect(Number(new URL(target).port), '127.0.0.1');
    t.after(() => [socket, onward].forEach((each) => each.destroy()));
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(onward).pipe(socket);
  });
  const proxy = new URL((await listen(t, server)).replace('//', '//u:p@'));
  const direct = await plain(t, hello);
  assert.equal(await textOf(`${direct}/a`, { timeoutMs, proxy }), `proxy ${direct}/a`);
  assert.equal(await textOf(target, { ...trusting, proxy }), 'hello');
  await assert.rejects(sendHttp(target, { timeoutMs, proxy }), /unable to verify/);
  assert.deepEqual(logins, ['Basic dTpw', 'Basic dTpw']);
});

test('the time limit covers a proxy that never opens the tunnel', async (t) => {
  const server = http.createServer().on('connect', (_, socket) => t.after(() => socket.destroy()));
  const proxy = new URL(await listen(t, server));
  await assert.rejects(sendHttp(await secured(t), { timeoutMs: 50, proxy }), /no response|timed/);
});

test("the environment's proxy is used only when asked for, and not for loopback", async (t) => {
  const proxy = await plain(t, (_, response) => response.end('proxy'));
  const loopback = await plain(t, hello);
  // The same server, by an address that does not count as loopback.
  const other = loopback.replace('127.0.0.1', '[::ffff:127.0.0.1]');
  t.after(http.setGlobalProxyFromEnv({ HTTP_PROXY: proxy }));
  assert.equal(await textOf(other, { timeoutMs, proxy: 'environment' }), 'proxy');
  assert.equal(await textOf(loopback, { timeoutMs, proxy: 'environment' }), 'hello');
  assert.notEqual(await textOf(other, { timeoutMs }).catch(String), 'proxy');
});

test('retries network errors and temporary statuses, as long as Retry-After asks', async (t) => {
  const statuses = [0, 503, 429, 404, 200];
  const url = await plain(t, (_, response) => {
    const status = statuses.shift() ?? 500;
    if (status === 0) response.destroy();
    else response.writeHead(status, status === 429 ? { 'retry-after': '3600' } : {}).end();
  });
  const pauses: number[] = [];
  const retried = (retries: number): Promise<HttpResponse> =>
    withRetries(() => sendHttp(url, { timeoutMs }), {
      ...{ retries, backoffMs: 1, backoffMsMax: 40 },
      onRetry: (_, pauseMs) => pauses.push(pauseMs),
    });
  assert.equal((await retried(9)).status, 404);
  assert.deepEqual(
    pauses.map((each) => each === 40),
    [false, false, true],
  );
  statuses.splice(0, 1, 500, 502, 200);
  assert.equal((await retried(1)).status, 502);
});
