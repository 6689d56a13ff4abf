/** What happens to an error that a handler throws. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { encodeRequestFrame } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { AssertionError } from '@odradek/world/assert';
import { RequestMetrics } from '../report/request-metrics.ts';
import type { Origin, Reply } from '../requests/origin.ts';
import type { BrokerParts } from './broker-parts.ts';
import { Dispatcher } from './dispatch.ts';
import { handler } from './handler.ts';
import { ServedApis } from './served-apis.ts';

/** Sends a request whose handler throws the error; answers why it was refused. */
function refusalOf(error: Error): string {
  const failing = handler(wire.heartbeat, {
    permissions: [],
    handle: () => {
      throw error;
    },
  });
  const broker = {
    world: { clock: { monotonicMs: () => 0 }, report: { error: () => undefined } },
    health: { standing: 'member' },
    site: { sendsClientsAway: false },
    forwarding: { takes: () => false },
    quotas: { request: { isOn: false } },
  } as unknown as BrokerParts;
  const apis = new ServedApis([failing], { unstable: false });
  const head = { correlationId: 1, clientId: 'a' };
  const body = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null };
  const frame = Buffer.concat(encodeRequestFrame(wire.heartbeat.request, 4, head, body)).subarray(
    4,
  );
  let refusal = '';
  const reply = { frame, refuse: (reason: string) => (refusal = reason) } as unknown as Reply;
  new Dispatcher(apis, broker, new RequestMetrics()).process(frame, {} as Origin, reply);
  return refusal;
}

test('an error in a handler closes one connection, but a failed assertion ends the process', () => {
  assert.match(refusalOf(new TypeError('a is undefined')), /^internal error/);
  assert.throws(() => refusalOf(new AssertionError('1 = 2')), AssertionError);
});
