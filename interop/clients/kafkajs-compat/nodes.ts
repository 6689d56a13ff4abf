/**
 * The brokers for KafkaJS's tests: three without TLS, and one with TLS and the users of the tests.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@odradek/broker/security';
import { Client } from '@odradek/client';
import { startCluster } from '../../harness/brokers/cluster.ts';
import { type BrokerNode, type NodeKind, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';

interface TestedNodes {
  /** The real ports for those in the tests, for three brokers each. */
  readonly ports: readonly (readonly [string, string])[];
  stop(): Promise<void>;
}

const SECURITY = 'org.apache.kafka.common.security';
const HOST = '127.0.0.1';
/** Without TLS, with TLS, and with TLS and a password. */
const named = [
  ['9092', '9095', '9098'],
  ['9093', '9096', '9099'],
  ['9094', '9097', '9100'],
] as const;

const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:test;User:testscram',
};

export async function startTestedNodes(kind: NodeKind): Promise<TestedNodes> {
  const properties = {
    ...authorizer,
    'default.replication.factor': 1,
    'min.insync.replicas': 1,
    'group.min.session.timeout.ms': 1,
  };
  const cluster = await startCluster({ kind, properties });
  const { node, tls, sasl } = await startSecured(kind);
  const own = [cluster.nodes.map(({ port }) => port), [tls, tls, tls], [sasl, sasl, sasl]];
  const ports = named.flatMap((each, way) =>
    each.map((port, place) => [port, String(own[way]?.[place])] as const),
  );
  return {
    ports,
    stop: async () => {
      await Promise.all([cluster.stop(), node.stop()]);
    },
  };
}

async function startSecured(
  kind: NodeKind,
): Promise<{ node: BrokerNode; tls: number; sasl: number }> {
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const [tls, sasl] = [await freePort(), await freePort()];
  const clients = `PLAINTEXT://${HOST}:${ports.port},TLS://${HOST}:${tls},SASL://${HOST}:${sasl}`;
  const properties = {
    ...authorizer,
    listeners: `${clients},CONTROLLER://${HOST}:${ports.controllerPort}`,
    'advertised.listeners': clients,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,TLS:SSL,SASL:SASL_SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': await writeKeys(),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
    'listener.name.sasl.plain.sasl.jaas.config': `${SECURITY}.plain.PlainLoginModule required user_test="testtest";`,
    'listener.name.sasl.scram-sha-256.sasl.jaas.config': `${SECURITY}.scram.ScramLoginModule required;`,
    'listener.name.sasl.scram-sha-512.sasl.jaas.config': `${SECURITY}.scram.ScramLoginModule required;`,
  };
  const node = await startNode({ kind, ports, properties });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  for (const size of ['256', '512'] as const) {
    const credential = {
      mechanism: `SCRAM-SHA-${size}`,
      password: `testtestscram=${size}`,
    } as const;
    await client.admin().alterScramUsers([{ name: 'testscram', ...credential }]);
  }
  return { node, tls, sasl };
}

async function writeKeys(): Promise<string> {
  const time = { notBefore: new Date(Date.now() - 3_600_000), days: 2 };
  const authority = await createAuthority({ ...time, commonName: 'interop' });
  const hosts = ['localhost', HOST];
  const own = await issueCertificate(authority, { ...time, commonName: 'node', hosts });
  const file = join(temporaryFolder('kafkajs'), 'node.pem');
  writeFileSync(file, own.key + own.certificates, { mode: 0o600 });
  return file;
}
