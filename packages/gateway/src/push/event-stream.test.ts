import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, get, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import { limits } from '../base/limits.ts';
import { EventStreams } from './event-stream.ts';

test('a viewer that takes no data is disconnected, and a quiet one gets heartbeats', async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const streams = new EventStreams();
  const told: string[] = [];
  const open = async (name: string, bytes: number): Promise<ServerResponse> => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    get(url, (response) => response.on('error', () => undefined)).on('error', () => undefined);
    const [incoming, response] = await once(server, 'request');
    const { body } = streams.reply({ incoming, outgoing: response }, Infinity, (stream) => {
      stream.attach({
        heartbeat: () => `:${told.push(`${name} beats`)}\n\n`,
        drained: () => undefined,
        ended: () => told.push(`${name} ends`),
      });
      stream.write(Buffer.alloc(bytes, ':'));
    });
    assert.ok(typeof body === 'function');
    response.flushHeaders();
    body(response);
    return response;
  };
  const responses = [await open('slow', 30_000_000), await open('quiet', 1)];
  for (let ms = 1000; ms < limits.stalledMs; ms += 1000) streams.sweep();
  assert.deepEqual(told, ['quiet beats']);
  streams.sweep();
  assert.deepEqual([told.slice(1), streams.slowCount], [['slow ends', 'quiet beats'], 1]);
  for (const response of responses) response.destroy();
});
