import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import { exportMetrics } from './otlp.ts';

/** The reasons of the warnings, for a collector that gives these responses. */
async function warningsFor(...responses: [status: number, body: string][]): Promise<unknown[]> {
  const stopping = new AbortController();
  const server = createServer((request, response) => {
    const [status, body] = responses.shift() ?? [];
    // The last request is left open: stopping must not wait for it.
    if (status === undefined) stopping.abort();
    else request.resume().on('end', () => response.writeHead(status).end(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const reasons: unknown[] = [];
  await exportMetrics({
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/metrics`,
    headers: '',
    intervalMs: 1,
    resource: {},
    report: {
      error() {},
      info() {},
      debug() {},
      warn: (_, fields) => reasons.push(fields?.['reason']),
    },
    signal: stopping.signal,
    collect: async () => [{ name: 'up', type: 'gauge', help: '', samples: () => [{ value: 1 }] }],
  });
  server.close().closeAllConnections();
  return reasons;
}

test('each outage of the collector is reported once, and the export goes on', async () => {
  const outage = Array.from({ length: 6 }, (): [number, string] => [503, '']);
  assert.deepEqual(await warningsFor(...outage, [200, ''], [401, '']), [
    'it answered 503 Service Unavailable',
    'it answered 401 Unauthorized',
  ]);
});

test('a busy collector is asked again, and a rejected part or a redirect is reported', async () => {
  const partial = '{"partialSuccess":{"rejectedDataPoints":"1","errorMessage":"too old"}}';
  assert.deepEqual(
    await warningsFor([503, ''], [200, '{}'], [200, partial], [200, ''], [307, '']),
    ['it rejected 1 data points: too old', 'it answered 307 Temporary Redirect'],
  );
});
