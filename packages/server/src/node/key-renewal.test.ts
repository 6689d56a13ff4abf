import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { standaloneWith } from '@odradek/broker';
import { createAuthority, issueCertificate } from '@odradek/broker/security';
import { Client } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import type { TlsIdentity } from '@odradek/world';
import { sendHttp } from '@odradek/world/node/http';
import { eventually } from '@odradek/world/testing';
import { NodeWithServices } from './node-with-services.ts';

const IDLE_MS = 1000;
const login = { username: 'admin', password: 'a' };
const jaas =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="a"';
const wanted = { commonName: 'node', hosts: ['localhost'], notBefore: new Date(0), days: 36_500 };

function startIn(folder: string): Promise<NodeWithServices> {
  const settings = {
    listeners: 'SASL_SSL://localhost:0',
    'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'SASL_SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': join(folder, 'keys.pem'),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': join(folder, 'trust.pem'),
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.sasl_ssl.plain.sasl.jaas.config': `${jaas} user_admin="a";`,
    // So that the registry has to connect again.
    'connections.max.idle.ms': String(IDLE_MS),
    'schema.registry.listener': 'https://localhost:0',
    'connect.listener': 'https://localhost:0',
    'console.listener': 'https://localhost:0',
    'sql.listener': 'https://localhost:0',
  };
  const place = { port: 0, controllerPort: 0, dataDirectory: join(folder, 'data') };
  return NodeWithServices.start({
    settings: standaloneWith(new Map(Object.entries(settings)), place),
    report: { level: 'error' },
  });
}

test("a node's services follow it to a new authority, also one of the same name", {
  timeout: 120_000,
}, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-keys-'));
  const name = { ...wanted, commonName: 'authority' };
  const [former, next] = await Promise.all([createAuthority(name), createAuthority(name)]);
  const store = async (issuer: TlsIdentity, trusted: readonly TlsIdentity[]): Promise<void> => {
    const { key, certificates } = await issueCertificate(issuer, wanted);
    writeFileSync(join(folder.path, 'keys.pem'), key + certificates);
    const authorities = trusted.map((each) => each.certificates).join('');
    writeFileSync(join(folder.path, 'trust.pem'), authorities);
  };
  await store(former, [former]);
  await using node = await startIn(folder.path);
  const tls = { trust: [former.certificates + next.certificates] };
  const sasl = { mechanism: 'PLAIN', ...login } as const;
  const { bootstrapServers } = node;
  await using client = new Client({ bootstrapServers, tls, sasl, logLevel: 'error' });

  const post = async (
    service: 'connect' | 'console' | 'schema.registry',
    path: string,
    body: object,
  ) => {
    const { status, body: answer } = await sendHttp(node.urls.get(`${service}.listener`)!, {
      method: 'POST',
      path,
      headers: { authorization: `Basic ${btoa('admin:a')}`, 'content-type': 'application/json' },
      body: Buffer.from(JSON.stringify(body)),
      tls,
      timeoutMs: 20_000,
    });
    assert.ok(status < 300, `${service}: ${answer}`);
  };
  const file = join(folder.path, 'lines');
  writeFileSync(file, 'line\n');
  const useServices = async (topic: string, more: object): Promise<void> => {
    const config = { 'connector.class': 'FileStreamSource', file, topic, ...more };
    await post('connect', '/connectors', { name: topic, config });
    await eventually(() => client.admin().describeTopics([topic]));
    await post('console', '/api/signIn', login);
    await post('schema.registry', `/subjects/${topic}/versions`, { schema: '"string"' });
    const sql = new SqlClient({ url: node.urls.get('sql.listener'), auth: login, tls });
    await sql.query(`CREATE TABLE "${topic}" (payload VARCHAR)`);
    await sql.query(`SELECT count(*) FROM raw("${topic}")`);
  };
  await useServices('before', {});

  await store(next, [former, next]);
  // A change of any setting makes the node read the files at once.
  const changes = [{ name: 'log.retention.ms', operation: 'set', value: '86400000' }] as const;
  await client.admin().alterConfigs([{ type: 'broker', name: '', changes }]);
  await eventually(async () => {
    const only = { trust: [next.certificates] };
    await using fresh = new Client({ bootstrapServers, tls: only, sasl, logLevel: 'error' });
    await fresh.admin().describeCluster({ timeoutMs: 1000 });
  });
  await delay(3 * IDLE_MS);
  await useServices('after', {});
  await useServices('own-login', {
    'producer.override.security.protocol': 'SASL_SSL',
    'producer.override.sasl.jaas.config': `${jaas};`,
  });
});
