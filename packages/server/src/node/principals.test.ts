/** The services name the user of a token as the broker does, whichever claim it goes by. */
import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { SqlClient } from '@odradek/sql';
import { NodeReport } from '@odradek/world/node';
import { parseConfig } from '@odradek/world/settings';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { accessOf, accessSettings } from '../standalone/security.ts';
import { startServer } from './start-server.ts';

const PREFIX = 'listener.name.sasl_plaintext.oauthbearer.';
const MODULE = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required';

/** The spaces show whether a name is trimmed. */
function unsignedPart(alg: string): string {
  const iat = Math.floor(Date.now() / 1000);
  return [{ alg }, { sub: 'id-7', email: ' ann ', iat, exp: iat + 600 }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
}

async function assertNamed(principal: string, token: string, settings: Record<string, string>) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-principals-'));
  const auditFile = join(folder.path, 'audit.log');
  const [plain = '', sasl = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  await using server = await startServer({
    dataDirectory: join(folder.path, 'data'),
    settings: {
      listeners: `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl},CONTROLLER://127.0.0.1:0`,
      'advertised.listeners': `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl}`,
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'audit.log.file': auditFile,
      ...settings,
    },
  });
  const headers = { authorization: `Bearer ${token}` };
  assert.equal((await fetch(`${server.gatewayUrl}/topics`, { headers })).status, 200);
  await new SqlClient({ url: server.sqlUrl, auth: { token } }).query('SHOW VIEWS');
  const audited = (listener: string): unknown[] => {
    const lines = readFileSync(auditFile, 'utf8').trim().split('\n');
    const events = lines.map((line) => JSON.parse(line));
    return [
      ...new Set(events.flatMap((each) => (each.listener === listener ? each.principal : []))),
    ];
  };
  const listeners = ['SASL_PLAINTEXT', 'GATEWAY', 'SQL'];
  await eventually(() => assert.ok(listeners.every((each) => audited(each).length > 0)));
  assert.deepEqual(listeners.map(audited), [[principal], [principal], [principal]]);

  await using alone = await accessOf(
    parseConfig(accessSettings, { 'sasl.oauthbearer.sub.claim.name': 'email' }),
    { bootstrapServers: sasl, sasl: { mechanism: 'OAUTHBEARER', token: () => token } },
    new NodeReport({ level: 'error' }),
  );
  const login = { type: 'token', token } as const;
  const identity = await alone?.authenticate({ login, clientAddress: '', certificate: undefined });
  assert.equal(identity?.principal, principal);
}

test("a signed token is named by the mechanism's subject claim", async () => {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] });
  const [port] = await freePorts(1);
  await using issuer = createServer((_request, response) => response.end(keys));
  await once(issuer.listen(port, '127.0.0.1'), 'listening');
  const part = unsignedPart('EdDSA');
  const token = `${part}.${sign(null, Buffer.from(part), privateKey).toString('base64url')}`;
  await assertNamed('User:ann', token, {
    [`${PREFIX}sasl.oauthbearer.jwks.endpoint.url`]: `http://127.0.0.1:${port}/keys`,
    [`${PREFIX}sasl.oauthbearer.sub.claim.name`]: 'email',
  });
});

test("an unsecured token is named by the claim in the listener's login", async () => {
  await assertNamed('User: ann ', `${unsignedPart('none')}.`, {
    [`${PREFIX}sasl.jaas.config`]: `${MODULE} unsecuredValidatorPrincipalClaimName="email";`,
    'sasl.oauthbearer.sub.claim.name': 'only-for-signed-tokens',
  });
});
