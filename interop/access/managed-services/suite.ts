/**
 * The suite "managed-services": the client files of the manual log in at a mock of each service, first with
 * Java's tools, which shows that the mock and the file are right, and then with ours.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@odradek/broker/security';
import { until } from '@odradek/world/testing';
import { parseProperties } from '@odradek/world/text';
import { scripts, startNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run } from '../../harness/programs/command.ts';
import { runJava } from '../../harness/programs/java.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Properties } from '../../harness/programs/properties.ts';
import { jarsOf } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { type Issuer, client as oauthClient, startIssuer } from '../security/issuer.ts';
import { issuersAllowed } from '../security/node.ts';
import { fileOf, servicesLogIn, startScript } from '../services.ts';
import { keys, mskIam, mskOAuth, REGION, startSts } from './amazon.ts';
import { Gateway, type Service } from './gateway.ts';

export const managedServices: Suite = {
  name: 'managed-services',
  proves:
    "the manual's files for Amazon MSK, Confluent Cloud and Event Hubs log in at mocks, with Java's tools and with Odradek's",
  inputs: ['packages/client', 'packages/cli/src/profiles', 'docs/client/managed-services.md'],
  ciParts: [],
  run: runServices,
};

const SESSION_MS = 2000;
const PAGE = join(import.meta.dirname, '../../../docs/client/managed-services.md');

/** In the order of the files on the page. */
const services: Readonly<Record<string, Service>> = {
  'Amazon MSK with AWS_MSK_IAM': mskIam,
  'Amazon MSK with OAUTHBEARER': mskOAuth,
  'Confluent Cloud with an API key': expecting('PLAIN', '\0API_KEY\0API_SECRET'),
  'Confluent Cloud with OAuth': expecting(
    'OAUTHBEARER',
    'auth=Bearer ey',
    '\x01logicalCluster=lkc-123\x01',
    '\x01identityPoolId=pool-456\x01',
  ),
  'Event Hubs': expecting('PLAIN', '\0$ConnectionString\0Endpoint=sb://', ';SharedAccessKey=KEY'),
};

const ofAws = {
  AWS_ACCESS_KEY_ID: keys.accessKeyId,
  AWS_SECRET_ACCESS_KEY: keys.secretAccessKey,
  AWS_SESSION_TOKEN: keys.sessionToken,
  AWS_REGION: REGION,
  AWS_PROFILE: '',
  AWS_EC2_METADATA_DISABLED: 'true',
};
const javaFlags = [
  `-Daws.accessKeyId=${keys.accessKeyId}`,
  `-Daws.secretAccessKey=${keys.secretAccessKey}`,
  `-Daws.sessionToken=${keys.sessionToken}`,
  `-Daws.region=${REGION}`,
  '-Daws.disableEc2Metadata=true',
];

async function runServices(score: Score, { only }: SuiteOptions): Promise<void> {
  const jars = await jarsOf(join(import.meta.dirname, 'pom.xml'), 'msk');
  if (!jars.ok) return score.skip('managed services', jars.missing);
  const folder = temporaryFolder('managed');
  const time = { notBefore: new Date(Date.now() - 3_600_000), days: 2 };
  const authority = await createAuthority({ ...time, commonName: 'services' });
  const identity = await issueCertificate(authority, {
    ...time,
    commonName: 'other',
    hosts: ['other'],
  });
  writeFileSync(join(folder, 'ca.pem'), authority.certificates);
  const [port, inner] = [await freePort(), await freePort()];
  await using node = await nodeBehind(port, inner);
  await using gateway = new Gateway(identity, port, inner);
  await using issuer = await startIssuer();
  await createTopics(node.bootstrap, ['orders']);
  const texts = Array.from(
    readFileSync(PAGE, 'utf8').matchAll(/```properties\n([^`]*)```/g),
    ([, text = '']) => text,
  );
  for (const [index, [name, service]] of Object.entries(services).entries()) {
    if (!only.has(name)) continue;
    gateway.service = service;
    const file = join(folder, 'client.properties');
    writeFileSync(file, withLocalParts(texts[index] ?? '', folder, issuer));
    const args = ['--bootstrap-server', `localhost:${port}`, '--command-config', file];
    await score.check(`${name}: Java`, async () => {
      const options = { classes: [jars.value], flags: [...javaFlags, issuersAllowed(issuer)] };
      const listed = await runJava(
        'org.apache.kafka.tools.TopicCommand',
        ['--list', ...args],
        options,
      );
      assert.match(listed.stdout, /^orders$/m, listed.stdout + listed.stderr);
    });
    await score.check(`${name}: Odradek, with SNI although it checks no host name`, async () => {
      gateway.names.length = 0;
      const listed = await run(join(scripts, 'odradek'), ['topics', 'list', ...args], {
        env: ofAws,
      });
      assert.match(listed.stdout, /orders/, listed.stderr);
      assert.deepEqual(new Set(gateway.names), new Set(['localhost']));
    });
    if (service !== mskIam && service !== mskOAuth) continue;
    await score.check(`${name}: another secret is refused`, async () => {
      const env = { ...ofAws, AWS_SECRET_ACCESS_KEY: 'other' };
      const { stderr } = await run(join(scripts, 'odradek'), ['topics', 'list', ...args], { env });
      assert.match(stderr, /X-Amz-Signature is wrong/);
    });
    const login = {
      ...Object.fromEntries(parseProperties(readFileSync(file, 'utf8'))),
      'bootstrap.servers': `localhost:${port}`,
    };
    await score.check(`${name}: a producer outlasts its sessions and its role's keys`, () =>
      outlastSessions(gateway, login),
    );
    if (service === mskIam) await servicesLogIn(score, node.bootstrap, { login, env: ofAws });
  }
}

async function outlastSessions(gateway: Gateway, login: Properties): Promise<void> {
  using sts = await startSts(SESSION_MS / 2);
  using atEnd = new DisposableStack();
  gateway.sessionMs = SESSION_MS;
  atEnd.defer(() => void (gateway.sessionMs = 0));
  gateway.reauthenticationCount = 0;
  const role = ' awsRoleArn="arn:aws:iam::123456789012:role/orders";';
  const file = fileOf({
    ...login,
    'sasl.jaas.config': String(login['sasl.jaas.config']).replace(/;$/, role),
  });
  const args = [
    ...['--bootstrap-server', String(login['bootstrap.servers']), '--command-config', file],
    ...['--topic', 'orders', '--throughput', '10'],
  ];
  const env = { ...ofAws, AWS_ENDPOINT_URL_STS: sts.url };
  const { log } = atEnd.use(startScript('kafka-verifiable-producer.sh', args, env));
  await until(
    'it has logged in again twice, with new keys',
    () => gateway.reauthenticationCount >= 2 && sts.sessionNames.length >= 3,
  );
  const sentCount = (): number => log().split('producer_send_success').length;
  const before = sentCount();
  await until('it goes on', () => sentCount() > before + 2);
  assert.doesNotMatch(log(), /producer_send_error/);
  // MSK refuses a second login under another name.
  assert.equal(new Set(sts.sessionNames).size, 1);
}

function expecting(mechanism: string, ...parts: readonly string[]): Service {
  return {
    mechanism,
    async accept(message) {
      for (const part of parts) assert.ok(message.includes(part), `${part} is missing`);
      return '';
    },
  };
}

/** Later lines of a file replace earlier ones. */
function withLocalParts(text: string, folder: string, issuer: Issuer): string {
  const own = text
    .replace(/(token\.endpoint\.url=).*/, `$1${issuer.tokenUrl}`)
    .replace('CLIENT_ID', oauthClient.id)
    .replace('CLIENT_SECRET', oauthClient.secret);
  const trust = `ssl.truststore.type=PEM\nssl.truststore.location=${join(folder, 'ca.pem')}`;
  return `${own}${trust}\nssl.endpoint.identification.algorithm=\n`;
}

async function nodeBehind(gatewayPort: number, inner: number) {
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const open = `PLAINTEXT://127.0.0.1:${ports.port},CONTROLLER://127.0.0.1:${ports.controllerPort}`;
  const properties = {
    listeners: `${open},GATEWAY://127.0.0.1:${inner}`,
    'advertised.listeners': `${open},GATEWAY://localhost:${gatewayPort}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,GATEWAY:PLAINTEXT',
  };
  return startNode({ kind: 'odradek', ports, properties });
}
