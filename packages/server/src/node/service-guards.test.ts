import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { standaloneWith } from '@odradek/broker';
import { type AclEntry, Client } from '@odradek/client';
import { askWorker } from '@odradek/connect/remote';
import { SqlClient, sqlStates } from '@odradek/sql';
import { eventually, until } from '@odradek/world/testing';
import { NodeWithServices } from './node-with-services.ts';

const users = ['admin', 'app', 'worker', 'operator'];
const secured = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin" ${users.map((name) => `user_${name}="${name}"`).join(' ')};`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
};

function start(folder: string, settings: Record<string, string> = {}): Promise<NodeWithServices> {
  const place = { port: 0, controllerPort: 0, dataDirectory: join(folder, 'data') };
  return NodeWithServices.start({
    settings: standaloneWith(new Map(Object.entries({ ...secured, ...settings })), place),
    report: { level: 'error' },
  });
}

function clientOf({ bootstrapServers }: NodeWithServices, name: string): Client {
  const sasl = { mechanism: 'PLAIN', username: name, password: name } as const;
  return new Client({ bootstrapServers, sasl, logLevel: 'error' });
}

function allow(
  name: string,
  operation: AclEntry['operation'],
  resourceType: AclEntry['resourceType'],
  resourceName: string,
): AclEntry {
  const entry = { host: '*', permission: 'allow', patternType: 'literal' } as const;
  return { ...entry, principal: `User:${name}`, operation, resourceType, resourceName };
}

test('an ACL for * does not cover the topics and groups of services', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-guards-'));
  await using node = await start(folder.path);
  await using admin = clientOf(node, 'admin');
  const topics = ['_connect-configs', '_connect-offsets', '_schemas', '_sql-catalog', 'orders'];
  await admin.admin().createTopics(topics.map((name) => ({ name })));
  await admin
    .admin()
    .createAcls([
      ...users.flatMap((name) => [
        allow(name, 'all', 'topic', '*'),
        allow(name, 'all', 'group', '*'),
      ]),
      allow('worker', 'write', 'topic', '_connect-configs'),
      allow('operator', 'alter', 'cluster', 'kafka-cluster'),
    ]);
  const writable = async (name: string): Promise<string[]> => {
    await using client = clientOf(node, name);
    const sent = await Promise.allSettled(
      topics.map((topic) => client.producer().send({ topic, key: 'k', value: 'v' })),
    );
    return topics.filter((_, index) => sent[index]?.status === 'fulfilled');
  };
  assert.deepEqual(await writable('app'), ['orders']);
  assert.deepEqual(await writable('worker'), ['_connect-configs', 'orders']);
  assert.deepEqual(await writable('operator'), ['_connect-configs', '_connect-offsets', 'orders']);

  await using app = clientOf(node, 'app');
  const visible = (await app.admin().describeTopics()).map(({ name }) => name);
  assert.deepEqual(visible.filter((name) => topics.includes(name)).sort(), [
    '_schemas',
    '_sql-catalog',
    'orders',
  ]);
  await assert.rejects(app.admin().deleteTopics(['_schemas']), /not authorized|AUTHORIZATION/i);
  const offset = [{ topic: 'orders', partition: 0, offset: 0 }];
  await app.admin().alterGroupOffsets('billing', offset);
  for (const group of ['_connect', 'schema-registry'])
    await assert.rejects(
      app.admin().alterGroupOffsets(group, offset),
      /not authorized|AUTHORIZATION/i,
    );
});

test("connectors cannot use the node's files, and only administrators see why a task failed", {
  timeout: 60_000,
}, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-guards-'));
  const at = (name: string): string => join(folder.path, name);
  writeFileSync(at('secrets'), 'password=hush\n');
  writeFileSync(
    at('worker'),
    'config.providers=file\nconfig.providers.file.class=FileConfigProvider\n',
  );
  symlinkSync(at('data'), at('link'));
  await using node = await start(folder.path, {
    'connect.listener': 'http://127.0.0.1:0',
    'connect.worker.config': at('worker'),
    'connect.protected.paths': at('secrets'),
  });
  await using admin = clientOf(node, 'admin');
  await admin.admin().createAcls([allow('app', 'describe', 'cluster', 'kafka-cluster')]);
  const ask = (name: string, line: string, body?: object) =>
    askWorker(node.urls.get('connect.listener') ?? '', line, {
      body,
      headers: { authorization: `Basic ${btoa(`${name}:${name}`)}` },
    });
  const source = { 'connector.class': 'FileStreamSource', topic: 'out' };
  await assert.rejects(
    ask('admin', 'PUT /connectors/a/config', {
      ...source,
      file: `\${file:${at('secrets')}:password}`,
    }),
    /secrets is protected/,
  );
  const configs = [
    { ...source, file: at('link/meta.properties') },
    { ...source, file: at('secr*') },
    { 'connector.class': 'FileStreamSink', topics: 'out', file: at('link/new') },
  ];
  for (const [index, config] of configs.entries()) {
    await ask('admin', `PUT /connectors/c${index}/config`, config);
    const status = async (name: string): Promise<string> =>
      JSON.stringify(await ask(name, `GET /connectors/c${index}/status`).catch(String));
    await until('the task fails', async () => /FAILED.*is protected/.test(await status('admin')));
    assert.match(await status('app'), /FAILED.*shown to users with the permission Alter/);
    assert.doesNotMatch(await status('app'), /is protected/);
  }
});

test("a query has its user's permissions and the console's masks, and is audited", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-guards-'));
  const auditFile = join(folder.path, 'audit.log');
  await using node = await start(folder.path, {
    'sql.listener': 'http://127.0.0.1:0',
    'console.masked.fields': 'card',
    'audit.log.file': auditFile,
  });
  await using admin = clientOf(node, 'admin');
  await admin.admin().createTopics([{ name: 'orders' }, { name: 'wages' }]);
  await admin
    .admin()
    .createAcls([
      allow('app', 'read', 'topic', 'orders'),
      allow('app', 'describe', 'topic', 'wages'),
    ]);
  for (const topic of ['orders', 'wages'])
    await admin.producer().send({ topic, value: '{"id":1,"card":"4111"}' });
  const url = node.urls.get('sql.listener');
  const as = (password: string) => new SqlClient({ url, auth: { username: 'app', password } });
  await assert.rejects(new SqlClient({ url }).tables(), { code: sqlStates.invalidLogin });
  await assert.rejects(as('wrong').tables(), { code: sqlStates.invalidLogin });
  const [row] = await as('app').query('SELECT id, card FROM orders');
  assert.equal(row?.['id'], 1n);
  assert.notEqual(row['card'], '4111');
  await assert.rejects(as('app').query('FROM wages'), { code: sqlStates.notPermitted });
  await eventually(() => {
    const lines = readFileSync(auditFile, 'utf8').split('\n');
    const text = lines.filter((line) => line.includes('"listener":"SQL"')).join('\n');
    assert.match(text, /"authentication".*"allowed":false.*"claimed":"app"/);
    assert.match(text, /"access","principal":"User:app".*FROM orders","topics":\["orders"\]/);
    assert.match(text, /"refusal","principal":"User:app".*FROM wages/);
  });
});

test('a node keeps the idempotency keys of a user who may only write one topic', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-guards-'));
  await using node = await start(folder.path, { 'gateway.listener': 'http://127.0.0.1:0' });
  await using client = clientOf(node, 'admin');
  await client.admin().createTopics([{ name: 'orders', partitions: 1 }]);
  await client.admin().createAcls([allow('app', 'write', 'topic', 'orders')]);
  const url = `${node.urls.get('gateway.listener')}/topics/orders/record`;
  const headers = { authorization: `Basic ${btoa('app:app')}`, 'idempotency-key': 'k' };
  for (const _ of [1, 2]) {
    const response = await fetch(url, { method: 'POST', headers, body: 'x' });
    assert.match(await response.text(), /"offset":0,/);
  }
});

test('delaying a record takes the permission to write its topic, and no other', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-guards-'));
  await using node = await start(folder.path, {});
  await using client = clientOf(node, 'admin');
  await client.admin().createTopics([{ name: 'orders' }, { name: 'wages' }]);
  await client
    .admin()
    .createAcls([
      allow('app', 'write', 'topic', 'orders'),
      allow('app', 'write', 'topic', '__delayed.wages'),
    ]);
  await using app = clientOf(node, 'app');
  const delay = (topic: string) =>
    app
      .producer()
      .send({ topic: `__delayed.${topic}`, value: 'x', headers: { 'deliver-after': '1' } });
  await assert.rejects(delay('wages'), /TOPIC_AUTHORIZATION_FAILED/);
  await delay('orders');
  const consumer = client.consumer({ topics: 'orders', autoOffsetReset: 'earliest' });
  const { value: record } = await consumer.records().next();
  assert.equal(String(record?.value), 'x');
});
