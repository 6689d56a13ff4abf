/** Three nodes whose listeners all require authentication. */

import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { Client, type ClientOptions } from '@odradek/client';
import { exampleCertificates } from '@odradek/world/contract';
import { freePorts } from '@odradek/world/testing/free-ports';
import type { StartedNodes } from '../starting/until-stopped.ts';
import { startDevelopmentCluster } from './development-cluster.ts';

const { authority, client: person, server } = exampleCertificates;
const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

const keys: Readonly<Record<string, string>> = {
  // Without this, nodes would connect to each other without authentication.
  'inter.broker.listener.name': 'PLAINTEXT',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': server.key,
  'ssl.keystore.certificate.chain': server.certificates,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': authority,
  'ssl.client.auth': 'required',
  'ssl.principal.mapping.rules': 'RULE:^.*CN=([a-z]+),.*$/$1/,DEFAULT',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
};

async function start(settings: Readonly<Record<string, string>>): Promise<StartedNodes> {
  const [port = 0] = await freePorts(1);
  const cluster = { nodeCount: 3, port, controllerPort: port + 1, dataDirectory: '/data' };
  const overrides = new Map(Object.entries({ ...keys, ...settings }));
  const report = { level: 'error', format: 'text' } as const;
  return startDevelopmentCluster(cluster, overrides, { inMemory: true, report });
}

/** Creates a topic with three replicas, and writes and reads records. */
async function serves(
  nodes: StartedNodes,
  login: Omit<ClientOptions, 'bootstrapServers'>,
): Promise<void> {
  await using client = new Client({ ...login, bootstrapServers: nodes.bootstrapServers });
  await client.admin().createTopics([{ name: 'orders', partitions: 3, replicationFactor: 3 }]);
  await using producer = client.producer({ acks: 'all' });
  await producer.sendAll(
    Array.from({ length: 30 }, (_, index) => ({ topic: 'orders', value: `${index}` })),
  );
  await using consumer = client.consumer({
    groupId: 'readers',
    topics: 'orders',
    autoOffsetReset: 'earliest',
  });
  const seen = new Set<string>();
  for await (const { value } of consumer) {
    seen.add(String(value));
    if (seen.size === 30) break;
  }
  const [orders] = await client.admin().describeTopics(['orders']);
  assert.ok(orders?.partitions.every(({ inSyncReplicas }) => inSyncReplicas.length === 3));
}

suite('a cluster whose nodes authenticate each other', () => {
  test('works with certificates', async () => {
    const nodes = await start({
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL',
      'super.users': 'User:localhost;User:ann',
    });
    try {
      await serves(nodes, { tls: { trust: [authority], identity: person } });
    } finally {
      await nodes.stop();
    }
  });

  test('works with passwords over TLS, and with certificates for controllers', async () => {
    const nodes = await start({
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SSL',
      'listener.name.plaintext.ssl.client.auth': 'none',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.jaas.config': `${plain} username="node" password="thread" user_node="thread" user_ann="spool";`,
      'super.users': 'User:node;User:ann;User:localhost',
    });
    try {
      const sasl = { mechanism: 'PLAIN', username: 'ann', password: 'spool' } as const;
      await serves(nodes, { tls: { trust: [authority] }, sasl });
    } finally {
      await nodes.stop();
    }
  });
});
