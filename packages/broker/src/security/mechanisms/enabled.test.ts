/** From the settings of Kafka's documentation to who comes in. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { FetchText, World } from '@odradek/world';
import { writtenFiles } from '@odradek/world/contract';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { checkBroker } from '../../config/broker-checks.ts';
import { BrokerValues } from '../../config/broker-values.ts';
import { ConfigError } from '../../config/config-error.ts';
import { standaloneSettings } from '../../config/standalone.ts';
import { Credentials } from '../credentials.ts';
import { ListenerSettings } from '../listener-settings.ts';
import { expectedClaims } from '../tokens/expected-claims.ts';
import { enabledMechanisms } from './enabled.ts';
import type { Mechanism } from './mechanism.ts';

const issuer = 'https://example.com/oauth2/v1/keys';
const nowMs = 1_800_000_000_000;
const loginFile = '/etc/kafka/kafka_server_jaas.conf';
const quiet = (): void => undefined;
const clock = { nowMs: () => nowMs, monotonicMs: () => 0, after: () => ({ cancel: quiet }) };
const report = { error: quiet, warn: quiet, info: quiet, debug: quiet };
const world = { clock, report } as unknown as World;

interface Surroundings {
  readonly fetchText?: FetchText;
  readonly files?: Readonly<Record<string, Uint8Array>>;
}

function settingsOf(
  own: Readonly<Record<string, string>>,
  files: Readonly<Record<string, Uint8Array>> = {},
): ListenerSettings {
  const values = new BrokerValues(
    new Map([
      ...standaloneSettings(),
      ['listeners', 'SASL_SSL://localhost:9092,CONTROLLER://localhost:9093'],
      ['listener.security.protocol.map', 'SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT'],
      ['inter.broker.listener.name', 'SASL_SSL'],
      ...Object.entries(own),
    ]),
  );
  checkBroker(values);
  return new ListenerSettings(values, 'SASL_SSL', (path) => files[path]);
}

function mechanismOf(
  own: Readonly<Record<string, string>>,
  { fetchText = () => Promise.reject(new Error('away')), files }: Surroundings,
): Mechanism {
  const settings = settingsOf(own, files);
  const mechanisms = enabledMechanisms({
    world,
    credentials: new Credentials(world, () => assert.fail(), null),
    settings: () => settings,
    fetchText,
    readFile: (path) => files?.[path],
    keep: quiet,
  });
  const [first] = mechanisms.values();
  assert.ok(first !== undefined);
  return first;
}

async function comesIn(mechanism: Mechanism, message: string): Promise<boolean> {
  const step = await mechanism.begin().respond(Buffer.from(message));
  return step.type === 'done';
}

/** "Configuring Production Kafka Brokers" for SASL/OAUTHBEARER. */
const documented = {
  'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  'listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class':
    'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
  'listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer.jwks.endpoint.url': issuer,
};

suite('OAUTHBEARER, as Kafka documents its settings', () => {
  const prefix = 'listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer';

  test('uses the settings of the listener and its mechanism', async () => {
    const { privateKey, publicKey } = await generateKeyPair('ES256');
    const keys = JSON.stringify({ keys: [await exportJWK(publicKey)] });
    const asked: string[] = [];
    const fetchText: FetchText = async (url) => {
      asked.push(url);
      return keys;
    };
    const files = {
      [loginFile]: Buffer.from(`KafkaServer {
          org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ;
      };`),
    };
    const mechanism = mechanismOf(
      {
        ...documented,
        'java.security.auth.login.config': loginFile,
        [`${prefix}.expected.audience`]: 'kafka',
        'sasl.oauthbearer.expected.audience': 'everybody',
        [`${prefix}.sub.claim.name`]: 'client_id',
      },
      { fetchText, files },
    );
    const shown = async (claims: Record<string, unknown>): Promise<boolean> => {
      const all = { client_id: 'ann', iat: nowMs / 1000, exp: nowMs / 1000 + 60, ...claims };
      const signed = await new SignJWT(all).setProtectedHeader({ alg: 'ES256' }).sign(privateKey);
      return comesIn(mechanism, `n,,\u0001auth=Bearer ${signed}\u0001\u0001`);
    };
    assert.equal(await shown({ aud: 'kafka' }), true);
    assert.deepEqual(asked, [issuer]);
    for (const aud of ['everybody', 'other', undefined]) {
      assert.equal(await shown({ aud }), false, String(aud));
    }
    assert.equal(await shown({ aud: 'kafka', client_id: undefined, sub: 'ann' }), false);
  });

  test('accepts any audience only if that is allowed and none is expected', async () => {
    const { privateKey, publicKey } = await generateKeyPair('ES256');
    const keys = JSON.stringify({ keys: [await exportJWK(publicKey)] });
    const accepted = async (own: Readonly<Record<string, string>>): Promise<unknown[]> => {
      const mechanism = mechanismOf({ ...documented, ...own }, { fetchText: async () => keys });
      const audiences: unknown[] = [];
      for (const aud of ['kafka', 'other', undefined]) {
        const claims = {
          sub: 'ann',
          iat: nowMs / 1000,
          exp: nowMs / 1000 + 60,
          ...(aud && { aud }),
        };
        const token = await new SignJWT(claims)
          .setProtectedHeader({ alg: 'ES256' })
          .sign(privateKey);
        if (await comesIn(mechanism, `n,,\u0001auth=Bearer ${token}\u0001\u0001`))
          audiences.push(aud);
      }
      return audiences;
    };
    const allowed = { [`${prefix}.allow.unverified.audience`]: 'true' };
    assert.deepEqual(await accepted({}), [undefined]);
    assert.deepEqual(await accepted(allowed), ['kafka', 'other', undefined]);
    assert.deepEqual(await accepted({ ...allowed, [`${prefix}.expected.audience`]: 'kafka' }), [
      'kafka',
    ]);
  });

  test('warns of a claim that is not verified, and does not start if that is forbidden', () => {
    const warningsWith = (own: Readonly<Record<string, string>>): string => {
      const lines: string[] = [];
      const settings = settingsOf({ ...documented, ...own }).of('OAUTHBEARER');
      expectedClaims(settings, { ...report, warn: (line) => void lines.push(line) });
      return lines.join('\n');
    };
    for (const claim of ['audience', 'issuer']) {
      const [allow, expected] = [`allow.unverified.${claim}`, `expected.${claim}`];
      const named = new RegExp(`${expected}.*${allow}`);
      assert.match(warningsWith({}), named);
      assert.doesNotMatch(warningsWith({ [`${prefix}.${allow}`]: 'true' }), named);
      const forbidden = { [`sasl.oauthbearer.${allow}`]: 'false' };
      assert.throws(() => warningsWith(forbidden), { name: 'ConfigError', message: named });
      assert.doesNotMatch(warningsWith({ ...forbidden, [`${prefix}.${expected}`]: 'x' }), named);
    }
  });

  test('reads its settings at the start', () => {
    assert.throws(() => settingsOf({ [`${prefix}.clock.skew.seconds`]: 'half' }), ConfigError);
  });
});

suite('PLAIN with a login file', () => {
  const plain = {
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'java.security.auth.login.config': loginFile,
  };
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  const documentedFile = `KafkaServer {
    ${module}
    username="admin"
    password="admin-secret"
    user_admin="admin-secret"
    user_jürgen="schön";
};
`;

  test('reads the users in all formats', async () => {
    for (const { how, bytes } of writtenFiles.writtenForms(documentedFile)) {
      const mechanism = mechanismOf(plain, { files: { [loginFile]: bytes } });
      assert.equal(await comesIn(mechanism, '\0admin\0admin-secret'), true, how);
      assert.equal(await comesIn(mechanism, '\0jürgen\0schön'), true, how);
      assert.equal(await comesIn(mechanism, '\0alice\0alice-secret'), false, how);
    }
  });

  test('prefers the login of the listener, and settings to the file', async () => {
    const files = {
      [loginFile]: Buffer.from(
        `${documentedFile}sasl_ssl.KafkaServer { ${module} user_bob="b"; };`,
      ),
    };
    const ofListener = mechanismOf(plain, { files });
    assert.equal(await comesIn(ofListener, '\0bob\0b'), true);
    assert.equal(await comesIn(ofListener, '\0admin\0admin-secret'), false);
    const own = { 'listener.name.sasl_ssl.plain.sasl.jaas.config': `${module} user_carl="c";` };
    const ofSetting = mechanismOf({ ...plain, ...own }, { files });
    assert.equal(await comesIn(ofSetting, '\0carl\0c'), true);
    assert.equal(await comesIn(ofSetting, '\0bob\0b'), false);
  });

  test('reports errors in the file', () => {
    const rows = [
      [{}, /There is no file \/etc\/kafka\/kafka_server_jaas.conf/],
      [
        { [loginFile]: Buffer.from('KafkaClient { A required; };') },
        /has no users: .* under KafkaServer/,
      ],
      [{ [loginFile]: Buffer.from('KafkaServer { A; };') }, /jaas.conf: Login module control flag/],
    ] as const;
    for (const [files, message] of rows) {
      assert.throws(() => mechanismOf(plain, { files }), { name: 'ConfigError', message });
    }
  });
});
