import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import type { RouteRequest } from '@odradek/rest';
import type { GatewayOptions, GatewayParts } from '../base/options.ts';
import { Peers } from './peers.ts';

test('a request that was passed on fails as soon as its gateway no longer counts as answering', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const peers = new Peers(
    {} as GatewayOptions,
    { peers: async () => [] } as unknown as GatewayParts,
  );
  const request = { incoming: { url: '/', headers: {} }, outgoing: new EventEmitter() };
  const forwarding = peers.forward({ url, id: 'other' }, request as unknown as RouteRequest);
  await once(server, 'request');
  t.mock.timers.tick(5000);
  await assert.rejects(forwarding, { code: 50301, message: /it hangs/ });
});
