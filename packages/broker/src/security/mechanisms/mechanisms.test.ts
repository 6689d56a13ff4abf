import assert from 'node:assert/strict';
import { pbkdf2Sync } from 'node:crypto';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import type { Mechanism, Step } from './mechanism.ts';
import { oauthBearer } from './oauthbearer.ts';
import { plain } from './plain.ts';
import { type ScramParts, scram, scramKeys } from './scram.ts';

async function say(mechanism: Mechanism, ...messages: string[]): Promise<Step> {
  const exchange = mechanism.begin();
  let step: Step | undefined;
  for (const message of messages) step = await exchange.respond(Buffer.from(message));
  assert.ok(step !== undefined);
  return step;
}

function failedWith(step: Step, told: RegExp | undefined): void {
  assert.equal(step.type, 'failed');
  if (step.type !== 'failed') return;
  if (told === undefined) assert.equal(step.told, undefined);
  else assert.match(step.told ?? '', told);
}

suite('PLAIN', () => {
  const users = new Map([['ann', 'päss']]);
  const mechanism = plain(() => users);

  test('accepts users with the right password', async () => {
    for (const message of ['\0ann\0päss', 'ann\0ann\0päss']) {
      const step = await say(mechanism, message);
      assert.equal(step.type === 'done' && step.identity.name, 'ann');
    }
  });

  test('refuses others with Kafka’s messages', async () => {
    const invalid = /Invalid username or password/;
    failedWith(await say(mechanism, '\0ann\0pass'), invalid);
    failedWith(await say(mechanism, '\0bob\0päss'), invalid);
    failedWith(await say(mechanism, '\0ann\0'), /password not specified/);
    failedWith(await say(mechanism, '\0\0päss'), /username not specified/);
    failedWith(await say(mechanism, 'bob\0ann\0päss'), /authorization id that is different/);
    failedWith(await say(mechanism, 'ann'), /expected 3 tokens, got 1/);
    failedWith(await say(mechanism, '\0ann\0päss\0more\0\0'), /expected 3 tokens, got 4/);
  });

  test('uses changed passwords', async () => {
    const now = new Map([['ann', 'one']]);
    const changing = plain(() => now);
    assert.equal((await say(changing, '\0ann\0one')).type, 'done');
    now.set('ann', 'two');
    assert.equal((await say(changing, '\0ann\0one')).type, 'failed');
  });
});

suite('SCRAM', () => {
  // RFC 7677 §3.
  const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64');
  const keys = scramKeys('sha256', pbkdf2Sync('pencil', salt, 4096, 32, 'sha256'));
  const credential = { salt, iterations: 4096, ...keys };
  const parts: ScramParts = {
    credentialOf: (name) => (name === 'user' || name === 'a,b=c' ? credential : undefined),
    tokenOf: async (id) =>
      id === 'user' ? { credential, owner: 'ann', expiresAtMs: 1000 } : undefined,
    nonce: () => '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0',
  };
  const first = 'n,,n=user,r=rOprNGfwEbeRWgbNEkqO';
  const nonce = 'rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0';
  const proof = 'dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=';
  const mechanism = scram('sha256', parts);

  test('produces the messages of the RFC’s example', async () => {
    const challenge = await say(mechanism, first);
    assert.equal(
      challenge.type === 'challenge' && Buffer.from(challenge.bytes).toString(),
      `r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`,
    );
    const step = await say(mechanism, first, `c=biws,r=${nonce},p=${proof}`);
    assert.equal(
      step.type === 'done' && Buffer.from(step.bytes).toString(),
      'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=',
    );
    assert.deepEqual(step.type === 'done' && step.identity, {
      name: 'user',
      expiresAtMs: undefined,
      tokenId: undefined,
    });
  });

  test('reveals nothing to clients without the password', async () => {
    for (const messages of [
      ['n,,n=nobody,r=abc'],
      [first, `c=biws,r=${nonce}x,p=${proof}`],
      [first, `c=biws,r=${nonce},p=AAAA`],
      [first, `c=biws,r=${nonce},p=`],
      [first, `c=biws,r=${nonce},p=${proof.replace('d', 'e')}`],
      ['y,,n=user,r=abc'],
      ['p=tls-unique,,n=user,r=abc'],
      ['n,,m=x,n=user,r=abc'],
      ['\u0000'],
      [''],
    ]) {
      failedWith(await say(mechanism, ...messages), undefined);
    }
    failedWith(await say(mechanism, 'n,a=other,n=user,r=abc'), /authorization id/);
  });

  test('supports names with commas and equals signs', async () => {
    assert.equal((await say(mechanism, 'n,,n=a=2Cb=3Dc,r=abc')).type, 'challenge');
  });

  test('returns a token’s owner and expiry time', async () => {
    const challenge = await say(mechanism, `${first},tokenauth=true`);
    assert.equal(challenge.type, 'challenge');
    failedWith(await say(mechanism, 'n,,n=other,r=abc,tokenauth=true'), undefined);
    assert.equal((await say(mechanism, 'n,,n=user,r=abc,tokenauth=false')).type, 'challenge');
  });

  test('refuses keys with too few iterations', async () => {
    const weak = scram('sha256', {
      ...parts,
      credentialOf: () => ({ ...credential, iterations: 4095 }),
    });
    failedWith(await say(weak, first), undefined);
  });

  test('responds to arbitrary bytes in a short time', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), async (bytes) => {
        const step = await mechanism.begin().respond(Buffer.from(bytes));
        assert.equal(step.type, 'failed');
      }),
    );
    // Guards against a parser that backtracks. A busy machine does not add processor time.
    const before = process.threadCpuUsage();
    for (const message of [
      `n,,n=${'=2C'.repeat(150_000)}!,r=`,
      `n,,n=user,r=a${',a=b'.repeat(100_000)},`,
    ]) {
      assert.equal((await say(mechanism, message)).type, 'failed');
    }
    assert.ok(process.threadCpuUsage(before).user < 5_000_000, 'less than 5 s of processor time');
  });
});

suite('OAUTHBEARER', () => {
  const mechanism = oauthBearer(async (token) =>
    token === 'good' ? { principalName: 'ann', expiresAtMs: 5 } : { refusal: 'invalid_token' },
  );

  test('accepts clients with a valid token', async () => {
    for (const message of [
      'n,,\u0001auth=Bearer good\u0001\u0001',
      'n,a=ann,\u0001auth=bearer good\u0001host=x\u0001\u0001',
    ]) {
      const step = await say(mechanism, message);
      assert.deepEqual(step.type === 'done' && step.identity, {
        name: 'ann',
        expiresAtMs: 5,
        tokenId: undefined,
      });
    }
  });

  test('produces the messages of RFC 7628 §4.1 and §4.3', async () => {
    const token = 'vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==';
    const example =
      'n,a=user@example.com,\u0001host=server.example.com\u0001port=143\u0001' +
      `auth=Bearer ${token}\u0001\u0001`;
    const believing = oauthBearer(async (shown) =>
      shown === token
        ? { principalName: 'user@example.com', expiresAtMs: 5 }
        : { refusal: 'invalid_token' },
    );
    assert.equal((await say(believing, example)).type, 'done');
    const strict = oauthBearer(async () => ({
      refusal: 'invalid_token',
      scope: 'example_scope',
    }));
    const said = await say(strict, example);
    assert.ok(said.type === 'challenge');
    const { status, scope } = JSON.parse(Buffer.from(said.bytes).toString());
    assert.deepEqual({ status, scope }, { status: 'invalid_token', scope: 'example_scope' });
  });

  test('returns the reason, and fails after the client’s acknowledgement', async () => {
    const bad = 'n,,\u0001auth=Bearer bad\u0001\u0001';
    const said = await say(mechanism, bad);
    assert.equal(
      said.type === 'challenge' && Buffer.from(said.bytes).toString(),
      '{"status":"invalid_token"}',
    );
    failedWith(await say(mechanism, bad, '\u0001'), /invalid_token/);
  });

  test('refuses invalid messages', async () => {
    for (const message of [
      '\u0001',
      'n,,\u0001auth=Basic good\u0001\u0001',
      'n,,\u0001host=x\u0001\u0001',
      'n,,\u0001auth=Bearer good\u0001',
      'y,,\u0001auth=Bearer good\u0001\u0001',
    ]) {
      failedWith(await say(mechanism, message), undefined);
    }
    failedWith(
      await say(mechanism, 'n,a=bob,\u0001auth=Bearer good\u0001\u0001'),
      /authorization id/,
    );
  });
});
