import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { freePorts } from '@odradek/world/testing/free-ports';
import { claimedUser } from './claimed-user.ts';
import { Client } from './client.ts';
import { ClusterLogins, TooManyLoginsError } from './cluster-logins.ts';

const ann = { username: 'ann', password: 'secret' };
const mechanism = 'SCRAM-SHA-512';

async function start(t: TestContext) {
  const [plain = '', sasl = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const broker = await startBroker({
    settings: {
      listeners: `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl},CONTROLLER://127.0.0.1:0`,
      'advertised.listeners': `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl}`,
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': mechanism,
    },
  });
  const admin = new Client({ bootstrapServers: plain });
  t.after(() => admin.close().then(() => broker.stop()));
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const client = { bootstrapServers: sasl, logLevel: 'error' } as const;
  return {
    logins: new ClusterLogins({ client, mechanisms: [mechanism] }),
    setPassword: (password: string) =>
      admin.admin().alterScramUsers([{ name: 'ann', mechanism, password }]),
  };
}

test('an acceptance is reused for ten seconds unless a fresh one is asked for, and a refusal never', async (t) => {
  const { logins, setPassword } = await start(t);
  assert.equal(await logins.check(ann), undefined);
  await setPassword('secret');
  assert.equal((await logins.check(ann))?.principal, 'User:ann');
  await setPassword('other');
  assert.ok(await logins.check(ann));
  t.mock.timers.tick(10_000);
  assert.equal(await logins.check(ann), undefined);

  const renewed = { ...ann, password: 'other' };
  assert.ok(await logins.check(renewed));
  await setPassword('third');
  assert.equal(await logins.check(renewed, { isFresh: true }), undefined);
});

test('a flood of logins is refused beyond 64, and does not delay a revocation', async (t) => {
  const { logins } = await start(t);
  const guess = (index: number) => logins.check({ username: 'eve', password: `guess ${index}` });
  const flood = Promise.all(Array.from({ length: 64 }, (_, index) => guess(index)));
  const holds = logins.holds(ann, { mechanism, ...ann });
  await assert.rejects(guess(64), TooManyLoginsError);
  assert.equal(await holds, false);
  await flood;
  assert.equal(await guess(64), undefined);
});

test('a token without a usable subject names nobody', () => {
  const payloads = ['null', '{', '{"sub":7}', '{"sub":" "}'];
  const tokens = payloads.map((text) => `head.${Buffer.from(text).toString('base64url')}.`);
  for (const token of ['opaque', ...tokens]) assert.equal(claimedUser({ token }).name, undefined);
});
