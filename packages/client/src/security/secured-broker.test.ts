import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { type RunningBroker, startBroker } from '@odradek/broker';
import { exampleCertificates } from '@odradek/world/contract';
import { nodeWorld } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import {
  AuthenticationError,
  Client,
  type ClientOptions,
  type ConfigChange,
  type SaslSettings,
  TimeoutError,
} from '../index.ts';

const { authority, client: ann, server, stranger } = exampleCertificates;
const plainModule = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const users = `${plainModule} required user_ann="secret" user_bob="b=o,b";`;

/** PLAINTEXT, SASL_PLAINTEXT, SSL and SASL_SSL, in this order. */
function start(settings: Record<string, string> = {}): Promise<RunningBroker> {
  const names = ['PLAINTEXT', 'SASL', 'SSL', 'BOTH'];
  return startBroker({
    settings: {
      listeners: [...names, 'CONTROLLER'].map((name) => `${name}://127.0.0.1:0`).join(','),
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,SSL:SSL,BOTH:SASL_SSL,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      'sasl.jaas.config': users,
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': server.key,
      'ssl.keystore.certificate.chain': server.certificates,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': authority,
      'listener.name.ssl.ssl.client.auth': 'required',
      'connection.failed.authentication.delay.ms': '1',
      ...settings,
    },
  });
}

function at(
  broker: RunningBroker,
  place: number,
  options: Omit<ClientOptions, 'bootstrapServers'>,
) {
  const server = broker.bootstrapServers.split(',')[place] ?? '';
  const quick = { callTimeoutMs: 5000, connectTimeoutMs: 5000 };
  return new Client(nodeWorld(), { bootstrapServers: server, ...quick, ...options });
}

async function serves(client: Client): Promise<void> {
  await using open = client;
  const { brokers } = await open.admin().describeCluster();
  assert.equal(brokers.length, 1);
}

const plain: SaslSettings = { mechanism: 'PLAIN', username: 'ann', password: 'secret' };
const trusting = { trust: [authority] };

suite('a client with a secured broker', () => {
  test('authenticates with a password, with and without TLS', async () => {
    await using broker = await start();
    await serves(at(broker, 1, { sasl: plain }));
    await serves(at(broker, 3, { sasl: plain, tls: trusting }));
    const bob = { ...plain, username: 'bob', password: 'b=o,b' };
    await serves(at(broker, 3, { sasl: bob, tls: trusting }));
  });

  test('cannot store a login that would lock out all users', async () => {
    await using broker = await start();
    await using client = at(broker, 0, {});
    const set = (value: string) => {
      const changes = [
        { name: 'listener.name.sasl.plain.sasl.jaas.config', operation: 'set', value },
      ] as const;
      return client.admin().alterConfigs([{ type: 'broker', name: '1', changes }]);
    };
    await assert.rejects(set(`${plainModule} required;`), /has no users/);
    await assert.rejects(set(`${plainModule};`), /control flag/);
    await serves(at(broker, 1, { sasl: plain }));
    await set(`${plainModule} required user_ann="new";`);
    await serves(at(broker, 1, { sasl: { ...plain, password: 'new' } }));
  });

  test('accepts another server name, or any certificate, if configured', async () => {
    await using broker = await start();
    const elsewhere = { ...trusting, serverName: 'elsewhere.example' };
    await assert.rejects(serves(at(broker, 3, { sasl: plain, tls: elsewhere })), /ALTNAME_INVALID/);
    await serves(at(broker, 3, { sasl: plain, tls: { ...trusting, serverName: 'localhost' } }));
    await serves(at(broker, 3, { sasl: plain, tls: { acceptsAnyCertificate: true } }));
  });

  test('authenticates with a certificate', async () => {
    await using broker = await start();
    await serves(at(broker, 2, { tls: { ...trusting, identity: ann } }));
  });

  test('authenticates with an OAuth token', async () => {
    await using broker = await start();
    const token = unsigned({ sub: 'ann', exp: Date.now() / 1000 + 60 });
    await serves(at(broker, 1, { sasl: { mechanism: 'OAUTHBEARER', token: () => token } }));
  });

  test('fails immediately if refused, without retries', async () => {
    await using broker = await start();
    const late = unsigned({ sub: 'ann', exp: Date.now() / 1000 - 60 });
    const refused: [number, Omit<ClientOptions, 'bootstrapServers'>][] = [
      [1, { sasl: { ...plain, password: 'secret2' } }],
      [1, { sasl: { ...plain, username: 'carl' } }],
      [1, { sasl: { mechanism: 'SCRAM-SHA-256', username: 'ann', password: 'secret' } }],
      [1, { sasl: { mechanism: 'OAUTHBEARER', token: () => late } }],
      [2, { tls: trusting }],
      [3, { sasl: plain, tls: { trust: [stranger.certificates] } }],
    ];
    for (const [place, options] of refused) {
      await assert.rejects(serves(at(broker, place, options)), AuthenticationError);
    }
  });

  test('is rejected with an untrusted certificate', async () => {
    await using broker = await start();
    const tls = { ...trusting, identity: stranger };
    // In Node, the handshake succeeds, and the connection is closed right after it.
    await assert.rejects(serves(at(broker, 2, { tls, callTimeoutMs: 300 })), TimeoutError);
  });

  test('authenticates again before its session expires, while requests wait', async () => {
    await using broker = await start({ 'connections.max.reauth.ms': '1300' });
    await using client = at(broker, 1, { sasl: plain });
    const admin = client.admin();
    const began = performance.now();
    for (let asked = 0; asked < 10 || performance.now() - began < 2500; asked++) {
      assert.equal((await admin.describeCluster()).brokers.length, 1);
    }
  });
});

suite('a secured broker', () => {
  const key = 'listener.name.both.ssl.keystore.key';
  const chain = 'listener.name.both.ssl.keystore.certificate.chain';
  const type = 'listener.name.both.ssl.keystore.type';
  const set = (name: string, value: string) => ({ name, operation: 'set', value }) as const;

  test('loads new keys without a restart, and rejects invalid ones', async () => {
    await using broker = await start();
    await using admin = at(broker, 0, {});
    const alter = (changes: ConfigChange[]): Promise<void> =>
      admin.admin().alterConfigs([{ type: 'broker', name: '1', changes }]);
    await serves(at(broker, 3, { sasl: plain, tls: trusting }));
    const own = [set(type, 'PEM'), set(key, stranger.key), set(chain, stranger.certificates)];
    await assert.rejects(alter(own), /DistinguishedName does not match/);
    const mixed = [set(type, 'PEM'), set(key, stranger.key), set(chain, server.certificates)];
    await assert.rejects(alter(mixed), /No certificate belongs to the private key/);
    await serves(at(broker, 3, { sasl: plain, tls: trusting }));
    const renewed = [set(type, 'PEM'), set(key, server.key)];
    await alter([...renewed, set(chain, server.certificates + authority)]);
    await serves(at(broker, 3, { sasl: plain, tls: trusting }));
  });

  test('keeps its keys while their files are wrong, and says so', async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'keys-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const write = ({ key, certificates }: typeof server): void => {
      writeFileSync(join(folder, 'tls.key'), key);
      writeFileSync(join(folder, 'tls.crt'), certificates);
    };
    write(server);
    const errors: string[] = [];
    await using broker = await startBroker({
      settings: {
        listeners: 'SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
        'inter.broker.listener.name': 'SSL',
        'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:PLAINTEXT',
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.location': join(folder, 'tls.crt'),
      },
      report: { level: 'error', write: (line) => void errors.push(line) },
    });
    write(stranger);
    await eventually(() => assert.match(errors.join(), /cannot reload TLS keys.*does not match/));
    await using client = at(broker, 0, { tls: trusting });
    const changes = [set('log.cleaner.threads', '2')];
    await client.admin().alterConfigs([{ type: 'broker', name: '1', changes }]);
  });

  test('reveals no secret in any form', async () => {
    await using broker = await start({
      'listener.name.sasl.plain.sasl.jaas.config': users,
      'delegation.token.secret.key': 'the-token-key',
    });
    await using admin = at(broker, 0, {});
    const changes = [set(type, 'PEM'), set(key, server.key), set(chain, server.certificates)];
    await admin.admin().alterConfigs([{ type: 'broker', name: '1', changes }]);
    const shown = JSON.stringify(
      await admin.admin().describeConfigs([{ type: 'broker', name: '1' }]),
    );
    assert.match(shown, /sasl.jaas.config/);
    for (const secret of ['user_ann', 'PRIVATE KEY', 'the-token-key']) {
      assert.ok(!shown.includes(secret), secret);
    }
  });
});

function unsigned(claims: object): string {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  return `${part({ alg: 'none' })}.${part(claims)}.`;
}
