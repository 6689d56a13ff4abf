/** Sends positions as devices would, with plain HTTP requests, and serves the page that shows them live. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { ExampleError, type Run } from '@odradek/example-runner';
import type { Report } from './data.ts';

const BATCH_MAX = 1000;

/** Returns the URL of the gateway. */
export async function openPage(run: Run): Promise<string> {
  const port = await run.freePort();
  const origin = `http://127.0.0.1:${port}`;
  const gateway = await run.startGateway(origin);
  const page = readFileSync(new URL('page.html', import.meta.url), 'utf8').replace(
    'GATEWAY_URL',
    gateway,
  );
  const server = createServer((_, response) =>
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(page),
  );
  await once(server.listen(port, '127.0.0.1'), 'listening');
  run.defer(() => server.close().closeAllConnections());
  run.say(`the live page is at ${origin}`);
  return gateway;
}

/** One request at a time, so that the positions of a vehicle stay in order. */
export function throughHttp(gateway: string) {
  const waiting: Report[] = [];
  let sending = Promise.resolve();
  const sendWaiting = async (): Promise<void> => {
    const records = waiting
      .splice(0, BATCH_MAX)
      .map(({ vehicle: key, ...value }) => ({ key, value }));
    if (records.length === 0) return;
    const response = await fetch(`${gateway}/topics/fleet.positions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ records }),
    });
    const { offsets = [], message } = (await response.json()) as {
      offsets?: { error: string | null }[];
      message?: string;
    };
    const failure = message ?? offsets.find(({ error }) => error !== null)?.error;
    if (failure) throw new ExampleError(`the gateway has not taken all positions: ${failure}`);
  };
  return {
    send(report: Report): Promise<void> {
      waiting.push(report);
      return (sending = sending.then(sendWaiting));
    },
    flush: () => sending,
  };
}
