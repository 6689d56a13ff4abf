/** The suite "migrate-check": what the command says of Apache Kafka's node comes true when ours replaces it. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { scripts, startNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import { run } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite } from '../../harness/suite.ts';

export const migrateCheck: Suite = {
  name: 'migrate-check',
  proves: '`migrate check` reads Apache Kafka, and what it lists happens after the migration',
  inputs: ['packages/broker', 'packages/cli/src/commands'],
  run: runChecks,
};

async function runChecks(score: Score): Promise<void> {
  const found = await java();
  if (!found.ok) return score.skip('migrate check', found.missing);
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const sasl = `127.0.0.1:${await freePort()}`;
  const properties = propertiesOf(ports, sasl);
  await using apache = await startNode({ kind: 'apache', ports, properties });
  await createTopics(apache.bootstrap, ['_schemas']);
  await using admin = new Client({ bootstrapServers: apache.bootstrap, logLevel: 'error' });
  const all = { host: '*', operation: 'all', permission: 'allow', patternType: 'literal' } as const;
  const allow = (user: string, resourceName: string) => {
    const principal = `User:${user}`;
    return admin.admin().createAcls([{ ...all, resourceType: 'topic', resourceName, principal }]);
  };
  await Promise.all([allow('wide', '*'), allow('named', '*'), allow('named', '_schemas')]);
  const writesSchemas = async (username: string): Promise<void> => {
    const login = { mechanism: 'PLAIN', username, password: 'pw' } as const;
    await using client = new Client({ bootstrapServers: sasl, sasl: login, logLevel: 'error' });
    await client.producer().send({ topic: '_schemas', value: 'v' });
  };
  await eventually(() => Promise.all(['wide', 'named'].map(writesSchemas)));
  const file = join(apache.folder, 'server.properties');
  const check = (path: string, ...more: readonly string[]) =>
    run(join(scripts, 'odradek'), ['migrate', 'check', path, ...more]);

  await score.check('it lists what differs, and nothing that stops', async () => {
    const { status, stdout, stderr } = await check(file, '--bootstrap-server', apache.bootstrap);
    assert.equal(status, 0, stdout + stderr);
    assert.match(stdout, /^DIFFERS: User:wide would lose Write on the topic _schemas/m);
    assert.match(stdout, /^DIFFERS: While node 1 is down.* the quorum/m);
  });
  await score.check('a plugin stops the migration, and a reporter does not', async () => {
    const other = join(apache.folder, 'plugins.properties');
    const plugins = 'principal.builder.class=a.Builder\nmetric.reporters=a.Reporter\n';
    writeFileSync(other, readFileSync(file, 'utf8') + plugins);
    const { status, stdout } = await check(other, '--bootstrap-server', apache.bootstrap);
    assert.equal(status, 1);
    assert.match(stdout, /^STOPS: .*a\.Builder[^]*^DIFFERS: .*a\.Reporter/m);
  });
  await score.check('a user who may not look is told what was not checked', async () => {
    const login = `sasl.jaas.config=${PLAIN} username="wide" password="pw";`;
    const settings = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN', login];
    const flags = settings.flatMap((each) => ['--command-property', each]);
    const { status, stdout } = await check(file, '--bootstrap-server', sasl, ...flags, '--json');
    const { checked, canMigrate } = JSON.parse(stdout);
    assert.deepEqual([status, canMigrate, checked], [1, false, ['settings', 'versions']]);
  });
  await score.check('after the migration, only the listed user is locked out', async () => {
    await apache.stop();
    const withReporter = { ...properties, 'metric.reporters': 'a.Reporter' };
    const { folder } = apache;
    await using ours = await startNode({
      kind: 'odradek',
      ports,
      folder,
      properties: withReporter,
    });
    await writesSchemas('named');
    await assert.rejects(writesSchemas('wide'), /TOPIC_AUTHORIZATION_FAILED/);
    assert.equal(ours.logLines(/a\.Reporter is ignored/).length, 1);
  });
}

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

function propertiesOf(ports: { port: number; controllerPort: number }, sasl: string) {
  const listeners = `PLAINTEXT://127.0.0.1:${ports.port},CONTROLLER://127.0.0.1:${ports.controllerPort},SASL://${sasl}`;
  return {
    listeners,
    'advertised.listeners': listeners,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl.plain.sasl.jaas.config': `${PLAIN} user_wide="pw" user_named="pw";`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
}
