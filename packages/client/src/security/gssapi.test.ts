import assert from 'node:assert/strict';
import test from 'node:test';
import type { KerberosContext } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { GssapiExchange } from './gssapi.ts';

const context: KerberosContext = {
  step: async (token) => ({ type: 'initiated', token }),
  wrap: async (message) => message,
  unwrap: async (token) => token,
  dropTicket: async () => false,
  close: () => undefined,
};

async function choiceAfter(layers: number): Promise<Uint8Array | undefined> {
  const kerberos = async () => ({ initiate: async () => context, accept: async () => context });
  const settings = { mechanism: 'GSSAPI', serviceName: 'kafka' } as const;
  const exchange = new GssapiExchange({ ...nodeWorld(), kerberos }, settings, 'host');
  await exchange.first();
  return exchange.next(Buffer.of(layers, 0, 0, 0));
}

test('no security layer is chosen, and a broker that requires one is reported as such', async () => {
  assert.deepEqual(await choiceAfter(0b111), Uint8Array.of(1, 0, 0, 0));
  await assert.rejects(choiceAfter(0b110), /^AuthenticationError: the broker requires a SASL/);
});
