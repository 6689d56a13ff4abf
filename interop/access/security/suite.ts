/**
 * The suite "security": six clients authenticate with every method that they support, over TLS, and
 * send and read a record; invalid credentials must fail. Apache Kafka must behave in the same way.
 *
 * The clients' programs are `peers/NAME/security.*`. They get the credentials in a file.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTopics } from '../../harness/brokers/topics.ts';
import { inParallel } from '../../harness/parallel.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { type CommandResult, run } from '../../harness/programs/command.ts';
import { runJava } from '../../harness/programs/java.ts';
import {
  type Found,
  goProgram,
  java,
  python,
  thisNode,
} from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import type { Login } from '../../peers/login.ts';
import { type Issuer, client as oauthClient, startIssuer } from './issuer.ts';
import { issuersAllowed, type SecuredNode, startSecuredNode, users } from './node.ts';

type Way = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER' | 'certificate' | 'token';

interface SecuredPeer {
  readonly name: string;
  readonly ways: readonly Way[];
  prepare(): Promise<Found<string>>;
  logIn(program: string, login: Login, file: string): Promise<CommandResult>;
}

const common: readonly Way[] = [
  'PLAIN',
  'SCRAM-SHA-256',
  'SCRAM-SHA-512',
  'OAUTHBEARER',
  'certificate',
];
const TIMEOUT_MS = 60_000;
const WIDTH = 2;
const peersFolder = join(import.meta.dirname, '../../peers');

export const security: Suite = {
  name: 'security',
  proves:
    'six other clients can log in with each of their mechanisms, but not with wrong passwords',
  inputs: ['packages/broker', 'interop/peers'],
  ciParts: ['java,confluent-kafka'],
  run: runSecurity,
};

async function runSecurity(score: Score, options: SuiteOptions): Promise<void> {
  await using issuer = await startIssuer();
  const secured = await startSecuredNode(options.target, issuer);
  await using _node = secured.node;
  const chosen = peers(issuer).filter(({ name }) => options.only.has(name));
  const tasks = chosen.flatMap((peer) => peer.ways.map((way) => ({ peer, way })));
  await createTopics(
    secured.node.bootstrap,
    tasks.map(({ peer, way }) => topicOf(peer, way)),
  );
  await inParallel(tasks, WIDTH, async ({ peer, way }) => {
    const found = await peer.prepare();
    if (!found.ok) return score.skip(`${peer.name} ${way}`, found.missing);
    const topic = topicOf(peer, way);
    const right = await loginOf(secured, issuer, way, topic);
    await score.check(`${peer.name} logs in with ${way}`, async () => {
      const { status, stderr } = await logIn(peer, found.value, right);
      if (status !== 0) throw new Error(`status ${status}: ${stderr.slice(-600)}`);
    });
    await score.check(`${peer.name} is refused with a wrong ${way}`, async () => {
      const { status } = await logIn(peer, found.value, wrongOf(secured, right));
      if (status === 0) throw new Error('it came in');
    });
  });
}

function topicOf({ name }: SecuredPeer, way: Way): string {
  return `${name}-${way}`;
}

function logIn(peer: SecuredPeer, program: string, login: Login): Promise<CommandResult> {
  const file = join(temporaryFolder('login'), 'login.json');
  writeFileSync(file, JSON.stringify(login), { mode: 0o600 });
  return peer.logIn(program, login, file);
}

async function loginOf(
  { sasl, ssl, ca, client, token }: SecuredNode,
  issuer: Issuer,
  way: Way,
  topic: string,
): Promise<Login> {
  const { password } = users;
  const at = { bootstrap: sasl, topic, ca };
  switch (way) {
    case 'certificate':
      return { ...at, bootstrap: ssl, certificate: client.certificates, key: client.key };
    case 'OAUTHBEARER':
      return { ...at, mechanism: way, token: await issuer.token() };
    case 'token': {
      const { tokenId: username, hmac } = token;
      return { ...at, mechanism: 'SCRAM-SHA-256', username, password: hmac, isToken: true };
    }
    case 'PLAIN':
      return { ...at, mechanism: way, username: users.plain, password };
    default:
      return { ...at, mechanism: way, username: users.scram, password };
  }
}

function wrongOf({ stranger }: SecuredNode, right: Login): Login {
  if (right.certificate !== undefined) {
    return { ...right, certificate: stranger.certificates, key: stranger.key };
  }
  if (right.token === undefined) return { ...right, password: 'wrong' };
  const [head, claims, signature = ''] = right.token.split('.');
  const forged = signature.replace(/^./, (letter) => (letter === 'A' ? 'B' : 'A'));
  return { ...right, token: `${head}.${claims}.${forged}`, isForged: true };
}

function peers(issuer: Issuer): readonly SecuredPeer[] {
  return [
    {
      name: 'java',
      ways: [...common, 'token'],
      prepare: java,
      logIn: (_program, login, file) => javaLogsIn(issuer, login, file),
    },
    program('confluent-kafka', python, 'security.py', common),
    {
      name: 'franz-go',
      ways: [...common, 'token'],
      prepare: () => goProgram(join(peersFolder, 'franz-go'), './security'),
      logIn: (path, _login, file) => run(path, [file], { timeoutMs: TIMEOUT_MS }),
    },
    program('kafkajs', thisNode, 'security.ts', common),
    program('platformatic', thisNode, 'security.ts', common),
    program('kafka-python', python, 'security.py', common),
  ];
}

function program(
  name: string,
  prepare: () => Promise<Found<string>>,
  script: string,
  ways: readonly Way[],
): SecuredPeer {
  const env = { NODE_NO_WARNINGS: '1' };
  return {
    name,
    ways,
    prepare,
    logIn: (path, _login, file) =>
      run(path, [join(peersFolder, name, script), file], { env, timeoutMs: TIMEOUT_MS }),
  };
}

/** Apache's console tools, with a config file. */
async function javaLogsIn(issuer: Issuer, login: Login, file: string): Promise<CommandResult> {
  const settings = `${file}.properties`;
  writeFileSync(settings, javaSettings(issuer, login), { mode: 0o600 });
  const at = ['--bootstrap-server', login.bootstrap, '--topic', login.topic];
  const line = `${file}.line`;
  writeFileSync(line, 'hello\n');
  const limits = ['--command-property', 'max.block.ms=8000'];
  const send = [...at, '--command-config', settings, ...limits];
  const java = { flags: [issuersAllowed(issuer)], timeoutMs: TIMEOUT_MS };
  const producer = 'org.apache.kafka.tools.ConsoleProducer';
  const sent = await runJava(producer, send, { ...java, stdinFile: line });
  if (sent.status !== 0 || /error|exception/i.test(sent.stderr)) return { ...sent, status: 1 };
  const read = [...at, '--from-beginning', '--max-messages', '1', '--timeout-ms', '20000'];
  const args = [...read, '--command-config', settings];
  return runJava('org.apache.kafka.tools.consumer.ConsoleConsumer', args, java);
}

function javaSettings({ tokenUrl }: Issuer, login: Login): string {
  const oneLine = (text: string): string => text.trim().replaceAll('\n', '\\n');
  const { mechanism, username, password, certificate, key } = login;
  const lines = [
    'ssl.truststore.type=PEM',
    `ssl.truststore.certificates=${oneLine(login.ca)}`,
    `security.protocol=${mechanism === undefined ? 'SSL' : 'SASL_SSL'}`,
  ];
  if (certificate !== undefined && key !== undefined) {
    lines.push('ssl.keystore.type=PEM', `ssl.keystore.key=${oneLine(key)}`);
    lines.push(`ssl.keystore.certificate.chain=${oneLine(certificate)}`);
  }
  if (mechanism === undefined) return lines.join('\n');
  lines.push(`sasl.mechanism=${mechanism}`);
  const module = 'org.apache.kafka.common.security';
  if (mechanism === 'OAUTHBEARER') {
    // The client requests its own token, so a wrong secret replaces the forged token.
    const secret = login.isForged === true ? 'wrong' : oauthClient.secret;
    lines.push(`sasl.oauthbearer.token.endpoint.url=${tokenUrl}`);
    lines.push(
      `sasl.login.callback.handler.class=${module}.oauthbearer.OAuthBearerLoginCallbackHandler`,
    );
    lines.push(
      `sasl.jaas.config=${module}.oauthbearer.OAuthBearerLoginModule required ` +
        `clientId="${oauthClient.id}" clientSecret="${secret}" scope="produce";`,
    );
  } else {
    const name = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
    const extra = login.isToken === true ? ' tokenauth="true"' : '';
    lines.push(
      `sasl.jaas.config=${module}.${name} required ` +
        `username="${username}" password="${password}"${extra};`,
    );
  }
  return lines.join('\n');
}
