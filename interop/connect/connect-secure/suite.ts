/** The suite "connect-secure": workers and mirroring, started as users do, on a secured cluster. */
import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import { type Issuer, client as oauthClient, startIssuer } from '../../access/security/issuer.ts';
import { type SecuredNode, startSecuredNode, users } from '../../access/security/node.ts';
import { copyFile, fileOf, mirrorBothWays, startScript, WAIT } from '../../access/services.ts';
import { readTopic } from '../../harness/brokers/read-topic.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Properties } from '../../harness/programs/properties.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';

const SECURITY = 'org.apache.kafka.common.security';

export const connectSecure: Suite = {
  name: 'connect-secure',
  proves: 'workers and mirroring work with TLS, SCRAM, OAuth and client certificates',
  inputs: ['packages/server'],
  ciParts: [],
  run: examine,
};

async function examine(score: Score, { target }: SuiteOptions): Promise<void> {
  await using issuer = await startIssuer();
  const secured = await startSecuredNode(target, issuer);
  await using _node = secured.node;
  const logins = loginsOf(secured, issuer);
  for (const [name, login] of Object.entries(logins)) {
    await score.check(`a standalone worker copies a file, with ${name}`, () =>
      copyFile(name, { login }),
    );
  }
  await score.check(
    'two workers with HTTPS ask for logins, and pass requests to their leader',
    () => checkHttps(secured, logins.scram, ['--user', `${users.scram}:${users.password}`]),
  );
  await score.check('the same with OAuth', async () =>
    checkHttps(secured, logins.oauth, ['--oauth2-bearer', await issuer.token()]),
  );
  for (const [name, login] of Object.entries(logins)) {
    await score.check(`mirroring goes both ways, with ${name}`, () =>
      mirrorBothWays(secured.node.bootstrap, name, { login }),
    );
  }
}

function loginsOf({ sasl, ssl, files, client }: SecuredNode, { tokenUrl }: Issuer) {
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': files.trust };
  const overSasl = { ...trust, 'bootstrap.servers': sasl, 'security.protocol': 'SASL_SSL' };
  return {
    scram: {
      ...overSasl,
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.jaas.config': `${SECURITY}.scram.ScramLoginModule required username="${users.scram}" password="${users.password}";`,
    },
    oauth: {
      ...overSasl,
      'sasl.mechanism': 'OAUTHBEARER',
      'sasl.oauthbearer.token.endpoint.url': tokenUrl,
      'sasl.login.callback.handler.class': `${SECURITY}.oauthbearer.OAuthBearerLoginCallbackHandler`,
      'sasl.jaas.config': `${SECURITY}.oauthbearer.OAuthBearerLoginModule required clientId="${oauthClient.id}" clientSecret="${oauthClient.secret}" scope="produce";`,
    },
    certificate: {
      ...trust,
      'bootstrap.servers': ssl,
      'security.protocol': 'SSL',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': fileOf(client.key + client.certificates),
    },
  };
}

async function checkHttps(
  { files, node }: SecuredNode,
  login: Properties,
  user: readonly string[],
): Promise<void> {
  using workers = new DisposableStack();
  const statusOf = async (...args: readonly string[]): Promise<string> => {
    const options = ['--silent', '--cacert', files.trust, '--write-out', '\n%{http_code}'];
    return (await runOrThrow('curl', [...options, '--noproxy', '*', ...args])).stdout;
  };
  for (const port of [await freePort(), await freePort()]) {
    const url = `https://127.0.0.1:${port}`;
    const settings = fileOf({
      ...login,
      'group.id': String(login['sasl.mechanism']),
      'exactly.once.source.support': 'enabled',
      'value.converter': 'StringConverter',
      listeners: url,
      'listeners.https.ssl.keystore.type': 'PEM',
      'listeners.https.ssl.keystore.location': files.store,
      'listeners.https.ssl.truststore.type': 'PEM',
      'listeners.https.ssl.truststore.location': files.trust,
    });
    const { log } = workers.use(startScript('connect-distributed.sh', [settings]));
    await eventually(
      async () => assert.match(await statusOf(`${url}/health`).catch(log), /200$/),
      WAIT,
    );
    assert.match(await statusOf(`${url}/connectors`), /401$/);
    assert.match(await statusOf('--user', `${users.scram}:wrong`, `${url}/connectors`), /401$/);
    const topic = `lines-${port}`;
    const config = { 'connector.class': 'FileStreamSource', file: fileOf('line\n'), topic };
    const request = [
      '-X',
      'PUT',
      '--json',
      JSON.stringify(config),
      `${url}/connectors/${topic}/config`,
    ];
    await eventually(async () => assert.match(await statusOf(...user, ...request), /201$/), WAIT);
    assert.equal(String((await readTopic(node.bootstrap, topic, 1))[0]?.value), 'line');
  }
}
