import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, suite, type TestContext } from 'node:test';
import type { Properties } from '@odradek/connect';
import { testSink } from '@odradek/connect/testing';
import { exampleCertificates } from '@odradek/world/contract';
import { opensearchSink } from '../opensearch/sink.ts';
import { s3Sink } from '../s3/sink.ts';
import { httpSink } from './sink.ts';

const { authority, server: keys, client } = exampleCertificates;
const directory = mkdtempSync(join(tmpdir(), 'odradek-route-'));
after(() => rmSync(directory, { recursive: true }));

function fileWith(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const trust = { 'ssl.ca.location': fileWith('ca.pem', authority) };
const identity = {
  'ssl.certificate.location': fileWith('client.pem', client.certificates),
  'ssl.key.location': fileWith('client.key', client.key),
};

/** Its response satisfies all three sinks. */
async function listen(t: TestContext, server: http.Server) {
  const requests: string[] = [];
  server.on('request', (request, response) => {
    if (request.method === 'POST' || request.method === 'PUT') requests.push(request.url ?? '');
    const body =
      request.method === 'GET' ? '<ListBucketResult/>' : '{"items":[{"index":{"status":201}}]}';
    request.resume().on('end', () => response.end(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const scheme = server instanceof https.Server ? 'https' : 'http';
  return { url: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

const sinks = {
  HTTP: (url: string, more: Properties) => testSink(httpSink, { url, 'max.retries': '0', ...more }),
  OpenSearch: (url: string, more: Properties) =>
    testSink(opensearchSink, { 'connection.url': url, 'max.retries': '0', ...more }),
  S3: (url: string, more: Properties) =>
    testSink(s3Sink, {
      'store.url': url,
      's3.bucket.name': 'bucket',
      'aws.access.key.id': 'id',
      'aws.secret.access.key': 'secret',
      's3.part.retries': '0',
      'flush.size': '1',
      ...more,
    }),
};

for (const [name, open] of Object.entries(sinks)) {
  const writeOne = async (url: string, settings: Properties): Promise<void> => {
    await using sink = await open(url, settings);
    await sink.write([{ key: 'k', value: { a: 1 } }]);
  };

  suite(`the ${name} sink`, () => {
    test('writes to a server with a private authority that asks for a certificate', async (t) => {
      const options = { key: keys.key, cert: keys.certificates, ca: authority, requestCert: true };
      const { url, requests } = await listen(t, https.createServer(options));
      await assert.rejects(writeOne(url, identity), /unable to verify|self-signed/);
      await assert.rejects(writeOne(url, trust), /certificate required|ECONNRESET|hang up|EPIPE/);
      assert.equal(requests.length, 0);
      await writeOne(url, { ...trust, ...identity });
      assert.equal(requests.length, 1);
    });

    test('uses proxy.url', async (t) => {
      const target = await listen(t, http.createServer());
      const proxy = await listen(t, http.createServer());
      await writeOne(target.url, { 'proxy.url': proxy.url });
      assert.deepEqual(target.requests, []);
      assert.ok(proxy.requests[0]?.startsWith(target.url));
    });

    test('refuses a key without a certificate', async (t) => {
      const { url } = await listen(t, https.createServer());
      const key = { 'ssl.key.location': identity['ssl.key.location'] };
      await assert.rejects(writeOne(url, key), /needs ssl.certificate.location/);
    });

    test('refuses an authority that would not be used', async (t) => {
      const { url } = await listen(t, http.createServer());
      await assert.rejects(writeOne(url, trust), /TLS is not used/);
    });
  });
}
