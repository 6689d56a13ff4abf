/** Logins that must work, between our programs and those of others. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { startCluster } from '../../harness/brokers/cluster.ts';
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import { createTopics, endOffset } from '../../harness/brokers/topics.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { runJava } from '../../harness/programs/java.ts';
import { installed, needed } from '../../harness/programs/servers.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score } from '../../harness/suite.ts';
import { keytabLogin, REALM } from './realm.ts';
import type { Scene } from './scene.ts';

const TICKET_SECONDS = 8;
const SESSION_MS = 3000;

export async function otherClients(score: Score, scene: Scene, kind: NodeKind): Promise<void> {
  needed(await java());
  const kcat = installed('kcat');
  await using started = await scene.startNode(kind, {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS;User:ann;User:ORDERS',
    'sasl.kerberos.principal.to.local.rules': `RULE:[2:$1@$0](orders@${REALM})s/@.*//U,RULE:[1:$1](ann)`,
  });
  const { node, address } = started;
  await createTopics(node.bootstrap, ['java', 'kcat']);
  const line = join(scene.realm.folder, 'line');
  writeFileSync(line, 'hello\n');
  const javaSends = (login?: string) => {
    const args = ['--bootstrap-server', address, '--command-config', scene.clientFile(login)];
    const options = { flags: [scene.javaFlag], stdinFile: line };
    return runJava('org.apache.kafka.tools.ConsoleProducer', [...args, '--topic', 'java'], options);
  };
  await score.check("Java's producer logs in with a keytab", async () => {
    const { stderr } = await javaSends();
    assert.equal(await endOffset(node.bootstrap, 'java'), 1, stderr);
  });
  await score.check('a rule gives a principal the name that the ACLs know', async () => {
    const { stderr } = await javaSends(keytabLogin('orders/a', await scene.realm.add('orders/a')));
    assert.equal(await endOffset(node.bootstrap, 'java'), 2, stderr);
  });
  await score.check('a principal without a rule is refused', async () => {
    const login = keytabLogin('eve', await scene.realm.add('eve'));
    const { stdout, stderr } = await runJava(
      'org.apache.kafka.tools.TopicCommand',
      ['--list', '--bootstrap-server', address, '--command-config', scene.clientFile(login)],
      { flags: [scene.javaFlag] },
    );
    assert.match(stdout + stderr, /SaslAuthenticationException|Authentication failed/);
  });
  await score.check('librdkafka logs in with a ticket cache, writes and reads', async () => {
    const cache = await scene.realm.kinit('ann', scene.keytabs.ann);
    const env = { KRB5_CONFIG: scene.realm.configFile, KRB5CCNAME: cache };
    const settings = [
      'security.protocol=SASL_PLAINTEXT',
      'sasl.kerberos.min.time.before.relogin=0',
    ];
    const args = ['-b', address, '-t', 'kcat', ...settings.flatMap((each) => ['-X', each])];
    await runOrThrow(kcat, ['-P', ...args], { env, stdinFile: line });
    assert.equal((await runOrThrow(kcat, ['-C', '-e', ...args], { env })).stdout, 'hello\n');
  });
}

export async function ourClient(score: Score, scene: Scene, kind: NodeKind): Promise<void> {
  if (kind === 'apache') needed(await java());
  const { realm } = scene;
  await using started = await scene.startNode(kind, { 'connections.max.reauth.ms': SESSION_MS });
  const { node, address } = started;
  await createTopics(node.bootstrap, ['keytab', 'cache']);
  await score.check(`a command logs in at ${kind} with the file of a Java client`, async () => {
    const { stdout, stderr } = await scene.command(address, ['topics', 'list']);
    assert.match(stdout, /keytab/, stderr);
  });
  const principal = `brief-${kind}`;
  const keytab = await realm.add(
    principal,
    '-maxlife',
    `${TICKET_SECONDS}s`,
    '-maxrenewlife',
    '1h',
  );
  const sendsThroughExpiry = async (topic: string, login: Parameters<Scene['sasl']>[0]) => {
    await using client = scene.client(address, login);
    const producer = client.producer();
    const count = 2 * (TICKET_SECONDS + SESSION_MS / 1000 + 1);
    for (let sent = 0; sent < count; sent++) {
      await producer.send({ topic, value: `${sent}` });
      await delay(500);
    }
    assert.equal(await endOffset(node.bootstrap, topic), count);
    await using later = scene.client(address, login);
    await later.admin().describeCluster();
  };
  await Promise.all([
    score.check(`a producer with a keytab outlasts its sessions and ticket at ${kind}`, () =>
      sendsThroughExpiry('keytab', { principal, keytab }),
    ),
    score.check(`the ticket in a cache is renewed while a producer sends to ${kind}`, async () => {
      const ticketCache = await realm.kinit(principal, keytab, '-r', '1h');
      await sendsThroughExpiry('cache', { ticketCache, renewal: { windowFactor: 0.3 } });
    }),
    score.check(`a ticket for ${kind} that cannot be renewed ends with its cause`, async () => {
      const login = {
        ticketCache: await realm.kinit(principal, keytab, '-l', `${TICKET_SECONDS}s`),
      };
      await using first = scene.client(address, login);
      await first.admin().describeCluster();
      await delay((TICKET_SECONDS + 2) * 1000);
      await using second = scene.client(address, login);
      await assert.rejects(second.admin().describeCluster(), /renewal has failed.*expired.*kinit/);
    }),
  ]);
}

export async function betweenNodes(score: Score, { realm }: Scene): Promise<void> {
  const principal = 'kafka/127.0.0.1';
  const login = keytabLogin(principal, await realm.add(principal));
  await score.check('three nodes vote and replicate over GSSAPI', async () => {
    await using cluster = await startCluster({
      kind: 'odradek',
      properties: {
        'listener.security.protocol.map':
          'CLIENTS:PLAINTEXT,PEERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
        'listener.name.peers.gssapi.sasl.jaas.config': login,
        'listener.name.controller.gssapi.sasl.jaas.config': login,
        'sasl.kerberos.service.name': 'kafka',
        'java.security.krb5.conf': realm.configFile,
      },
    });
    await cluster.createTopic('t', { configs: { 'min.insync.replicas': '3' } });
    await using client = new Client({ bootstrapServers: cluster.bootstrap, logLevel: 'error' });
    assert.equal((await client.producer().send({ topic: 't', value: 'v' })).offset, 0);
  });
}
