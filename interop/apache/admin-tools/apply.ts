/** Runs `odradek apply` against Apache Kafka, and reads the result with Apache's tools. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '../../harness/brokers/cluster.ts';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Score } from '../../harness/suite.ts';
import type { ToolCommand } from '../../harness/tool-command.ts';
import { runTools } from '../../harness/tool-runner.ts';

const odradek = join(import.meta.dirname, '../../../bin/odradek');
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required';

const caller = `
users: [{name: ci, password: "\${env:CI_PASSWORD}"}]
acls:
  - {principal: User:ci, cluster: true, topic: "*", operations: All}
`;
const shop = `
topics:
  - name: shop-orders
    partitions: 3
    configs: {retention.ms: 9223372036854775807, min.cleanable.dirty.ratio: 0.50, cleanup.policy: "compact, delete", preallocate: FALSE}
users: [{name: shop, password: "\${env:SHOP_PASSWORD}"}]
acls: [{principal: User:shop, topic: shop-, group: shop-, patternType: prefixed, roles: consumer}]
quotas:
  - {user: shop, configs: {producer_byte_rate: 1048576}}
  - {user: <default>, clientId: web, configs: {request_percentage: 12.5}}
  - {ip: <default>, configs: {connection_creation_rate: 500}}
`;
const old = `
topics: [{name: shop-old}]
users: [{name: old, password: "\${env:SHOP_PASSWORD}"}]
acls: [{principal: User:old, topic: shop-old, operations: Write}]
quotas: [{user: old, configs: {consumer_byte_rate: 7}}]
`;

export async function checkApply(score: Score): Promise<void> {
  await checkSecuredNode(score);
  await score.check('apply changes the replication factor of Apache Kafka', checkReplicas);
}

async function checkSecuredNode(score: Score): Promise<void> {
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const secured = `127.0.0.1:${await freePort()}`;
  const clients = `PLAINTEXT://127.0.0.1:${ports.port},SASL://${secured}`;
  const properties = {
    listeners: `${clients},CONTROLLER://127.0.0.1:${ports.controllerPort}`,
    'advertised.listeners': clients,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'listener.name.sasl.scram-sha-512.sasl.jaas.config': `${SCRAM};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  await using node = await startNode({ kind: 'apache', ports, properties });
  const login = [
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=SCRAM-SHA-512',
    `sasl.jaas.config=${SCRAM} username="ci" password="s3cret-ci";`,
  ];
  const asCi = [
    '--bootstrap-server',
    secured,
    ...login.flatMap((each) => ['--command-property', each]),
  ];
  const state = () =>
    read(node, [
      { tool: 'topics', args: '--describe' },
      { tool: 'configs', args: '--describe --entity-type users' },
      { tool: 'acls', args: '--list' },
    ]);
  await score.check('apply creates topics, users, ACLs and quotas in Apache Kafka', async () => {
    assert.match(await apply(caller, ['--bootstrap-server', node.bootstrap]), /Applied 3 changes/);
    assert.match(await apply(`${shop}---${old}`, asCi), /Applied 12 changes/);
    const text = await state();
    assert.match(text, /shop-orders.*PartitionCount: 3.*retention.ms=9223372036854775807/);
    assert.match(text, /'shop' are SCRAM-SHA-512=iterations=8192/);
    assert.match(text, /'shop' are producer_byte_rate=1048576/);
    assert.match(text, /GROUP, name=shop-, patternType=PREFIXED.*\n.*User:shop.*operation=READ/);
  });
  await score.check(
    'a second apply changes nothing in Apache Kafka, but a new password',
    async () => {
      assert.equal(await apply(shop, asCi), 'Nothing to change.\n');
      assert.match(await apply(shop, asCi, 's3cret-2'), /password=\[hidden\].*Applied 1 change/s);
      assert.equal(await apply(shop, asCi, 's3cret-2'), 'Nothing to change.\n');
    },
  );
  await score.check('apply names what Apache Kafka would refuse', async () => {
    const yaml =
      'topics:\n- {name: shop-orders, partitions: 1}\n- {name: t, configs: {retension.ms: 1}}';
    const text = await apply(yaml, asCi);
    assert.match(text, /:2: .*from 3 to 1 partitions.*\n.*:3: .*Did you mean retention.ms\?/);
  });
  await score.check('apply --prune deletes from Apache Kafka, and keeps the caller', async () => {
    const kinds = ['topics', 'users', 'acls', 'quotas'];
    const prune = kinds.flatMap((kind) => ['--prune', `${kind}=*`]);
    assert.match(await apply(shop, [...asCi, ...prune], 's3cret-2'), /Applied 4 changes/);
    const text = await state();
    assert.doesNotMatch(text, /[-':]old\b/);
    assert.match(text, /shop-orders.*'ci' are SCRAM.*User:ci/s);
  });
}

async function checkReplicas(): Promise<void> {
  await using cluster = await startCluster({ kind: 'apache', count: 2 });
  const where = ['--bootstrap-server', cluster.bootstrap, '--wait', '60'];
  for (const [count, factor] of [
    [2, 1],
    [3, 2],
    [3, 1],
  ]) {
    const configs = `configs: {min.insync.replicas: ${factor}}`;
    const yaml = `topics: [{name: t, partitions: ${count}, replicationFactor: ${factor}, ${configs}}]`;
    assert.match(await apply(yaml, where), /\nApplied \d change/);
    assert.match(
      await read(cluster.node(1), [{ tool: 'topics', args: '--describe --topic t' }]),
      new RegExp(`PartitionCount: ${count}\\s+ReplicationFactor: ${factor}`),
    );
  }
}

/** Its output, with errors. */
async function apply(
  yaml: string,
  args: readonly string[],
  password = 's3cret-1',
): Promise<string> {
  const file = join(temporaryFolder('apply'), 'resources.yaml');
  writeFileSync(file, yaml);
  const env = { CI_PASSWORD: 's3cret-ci', SHOP_PASSWORD: password };
  const { stdout, stderr } = await run(odradek, ['apply', file, ...args], { env });
  assert.doesNotMatch(stdout + stderr, /s3cret/);
  return stdout + stderr;
}

async function read(node: BrokerNode, commands: readonly ToolCommand[]): Promise<string> {
  return (await runTools({ node, commands })).join('\n');
}
