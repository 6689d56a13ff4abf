/** A view has the rights of its owner, on a node with logins and ACLs. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { AclEntry, AclOperation } from '@odradek/client';
import { startStandaloneSql } from '@odradek/server/standalone/sql';
import { sendHttp } from '@odradek/world/node/http';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { SqlClient } from '../../client/sql-client.ts';
import { sqlStates } from '../../model/sql-error.ts';
import type { ViewStatus } from '../../model/view-status.ts';
import { jsonRecords, testCluster } from '../../testing/test-cluster.ts';
import { queryPause, quickGroups } from '../../testing/views.ts';

const [plain = '', sasl = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
const cluster = await testCluster({
  ...quickGroups,
  listeners: `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl},CONTROLLER://127.0.0.1:0`,
  'advertised.listeners': `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl}`,
  'listener.security.protocol.map':
    'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:root',
});
after(() => cluster.stop());
const admin = cluster.client.admin();
const password = 'secret-word';
await admin.alterScramUsers(
  ['ann', 'bob', 'root', 'service'].map((name) => ({ name, mechanism: 'SCRAM-SHA-512', password })),
);
await cluster.fill('events', jsonRecords({ k: 1 }));

const aclOf = (user: string, operation: AclOperation, resourceName: string): AclEntry => ({
  ...{ resourceType: 'topic', patternType: 'literal', resourceName, operation },
  ...{ principal: `User:${user}`, host: '*', permission: 'allow' },
});
const allow = (...args: Parameters<typeof aclOf>) => admin.createAcls([aclOf(...args)]);
const sqlOf = (username: string) =>
  new SqlClient({ url: cluster.server.sqlUrl, auth: { username, password } });
const [ann, bob, root] = [sqlOf('ann'), sqlOf('bob'), sqlOf('root')];
const run = async (sql: SqlClient, statement: string) =>
  Array.fromAsync((await sql.run(statement)).batches);
const untilShown = (name: string, pattern: RegExp) =>
  eventually(async () => {
    const shown = (await root.query<ViewStatus>('SHOW VIEWS')).find((row) => row.name === name);
    assert.match(`${shown?.owner} ${shown?.state} ${shown?.error}`, pattern);
  }, queryPause);
const CREATE = 'CREATE MATERIALIZED VIEW counts AS SELECT k, count(*) AS n FROM events GROUP BY k';
const denied = { code: sqlStates.notPermitted };

test('creating a view takes the rights of its user', async () => {
  await assert.rejects(run(ann, CREATE), /events does not exist, or you may not/);
  await allow('ann', 'read', 'events');
  await assert.rejects(run(ann, CREATE), /Create and Write on the topic counts/);
  await allow('ann', 'create', 'counts');
  await allow('ann', 'read', 'counts');
  await assert.rejects(run(ann, CREATE), /Write on the topic counts/);
  await allow('ann', 'write', 'counts');
  await run(ann, CREATE);
  await eventually(
    async () => assert.deepEqual(await ann.query('FROM counts'), [{ k: 1n, n: 1n }]),
    queryPause,
  );
  await untilShown('counts', /^ann running null/);
  const stored = await root.query(`SELECT decode(_value) AS text FROM raw("_sql-catalog")`);
  assert.doesNotMatch(JSON.stringify(stored), new RegExp(password));
});

test('a plain view is seen by the ACLs for its name, and reads with the rights of its reader', async () => {
  const create = 'CREATE OR REPLACE VIEW plain AS SELECT k FROM events';
  await assert.rejects(run(ann, create), /Create and Describe on the topic plain/);
  await allow('ann', 'create', 'plain');
  await allow('ann', 'describe', 'plain');
  await run(ann, create);
  assert.deepEqual(await ann.query('FROM plain'), [{ k: 1n }]);
  await assert.rejects(run(bob, 'FROM plain'), /^SqlError: The topic plain does not exist/);
  await assert.rejects(run(bob, 'SHOW CREATE VIEW plain'), /does not exist, or you may not/);
  assert.deepEqual(await bob.query('SHOW VIEWS'), []);
  await allow('bob', 'describe', 'plain');
  await assert.rejects(run(bob, 'FROM plain'), /In the view plain: The topic events does not/);
  await assert.rejects(run(bob, 'DROP VIEW plain'), denied);
  await assert.rejects(run(bob, 'CREATE OR REPLACE VIEW plain AS SELECT 1'), denied);
  await run(ann, 'DROP VIEW plain');
});

test('INSERT takes the rights of its user, on the topic and for a transaction', async () => {
  await cluster.fill('notes', []);
  const insert = () => ann.execute('INSERT INTO notes (n) VALUES ($1), (2)', [1]);
  await allow('ann', 'read', 'notes');
  await assert.rejects(insert(), /allows Write on it/);
  await allow('ann', 'write', 'notes');
  await assert.rejects(insert(), /transactional ids with the prefix sql-insert-ann-/);
  const acl = aclOf('ann', 'write', 'sql-insert-ann-');
  await admin.createAcls([{ ...acl, resourceType: 'transactional_id', patternType: 'prefixed' }]);
  assert.equal(await insert(), 2);
});

test('a worker reads schemas without a login, and a super user needs no ACL', async () => {
  await run(root, 'CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM counts');
  await eventually(
    async () => assert.deepEqual(await root.query('FROM total'), [{ n: 1n }]),
    queryPause,
  );
  await run(root, 'DROP MATERIALIZED VIEW total');
});

test('other users see and change a view by their rights on its topic', async () => {
  const lookUp = (username: string) =>
    sendHttp(`${cluster.server.sqlUrl}/views/lookup`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ view: 'counts', version: '', keys: [] }),
      login: { username, password },
      timeoutMs: 30_000,
    });
  assert.deepEqual(await bob.query('SHOW VIEWS'), []);
  await assert.rejects(run(bob, 'SHOW CREATE MATERIALIZED VIEW counts'), /does not exist, or/);
  await allow('bob', 'describe', 'counts');
  assert.deepEqual(await bob.query('SHOW VIEWS'), []);
  await assert.rejects(run(bob, 'SHOW CREATE MATERIALIZED VIEW counts'), denied);
  assert.deepEqual([(await lookUp('bob')).status, (await lookUp('ann')).status], [403, 200]);
  await allow('bob', 'read', '*');
  assert.equal((await bob.query('SHOW VIEWS')).length, 1);
  for (const statement of [
    'ALTER MATERIALIZED VIEW counts PAUSE',
    'DROP MATERIALIZED VIEW counts',
    CREATE.replace('CREATE', 'CREATE OR REPLACE'),
  ])
    await assert.rejects(run(bob, statement), denied);
  const internal = (await admin.listTopics()).find(({ name }) => name.startsWith('_sql-view-'));
  const query = `FROM raw("${internal?.name}") LIMIT 0`;
  assert.deepEqual(await root.query(query), []);
  await assert.rejects(bob.query(query), /may not read/);
});

test('a view stops while its owner lacks a right', async () => {
  await admin.deleteAcls([aclOf('ann', 'read', 'events')]);
  await untilShown('counts', /retrying Its owner User:ann no longer has Read on the topic events/);
  await using producer = cluster.client.producer();
  await producer.send({ topic: 'events', value: '{"k":1}' });
  assert.deepEqual(
    (await root.query('SHOW VIEWS')).map(({ lag }) => lag),
    [1n],
  );
  await allow('ann', 'read', 'events');
  await untilShown('counts', /running null/);
  assert.deepEqual(await ann.query('FROM counts'), [{ k: 1n, n: 2n }]);
  await allow('ann', 'delete', 'counts');
  await run(ann, 'DROP MATERIALIZED VIEW counts');
  assert.deepEqual(await root.query('SHOW VIEWS'), []);
});

test('a separate service needs the rights that the manual lists', async () => {
  const own = { ...aclOf('service', 'all', '_sql-'), patternType: 'prefixed' } as const;
  await admin.createAcls([
    ...(['topic', 'group', 'transactional_id'] as const).map((resourceType) => ({
      ...own,
      resourceType,
    })),
    { ...aclOf('service', 'describe', 'kafka-cluster'), resourceType: 'cluster' },
    aclOf('service', 'read', 'events'),
    aclOf('service', 'write', 'counts'),
    aclOf('service', 'delete', 'counts'),
  ]);
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const login = { mechanism: 'SCRAM-SHA-512', username: 'service', password } as const;
  await using _service = await startStandaloneSql(
    { listeners: url },
    {
      client: { bootstrapServers: sasl, sasl: login },
      registry: { url: cluster.server.registryUrl },
    },
  );
  const separate = new SqlClient({ url, auth: { username: 'ann', password } });
  await run(separate, CREATE.replace(' AS SELECT', ' WITH (partitions = 2) AS SELECT'));
  await eventually(
    async () => {
      const { body } = await sendHttp(`${url}/views`, {
        login: { username: 'ann', password },
        timeoutMs: 30_000,
      });
      const [{ state, error, workers, counts }] = JSON.parse(body.toString()) as [ViewStatus];
      assert.deepEqual([state, error, workers.length, counts?.lag], ['running', undefined, 2, 0]);
    },
    { pauseMs: 500 },
  );
  await run(separate, 'DROP MATERIALIZED VIEW counts');
  assert.deepEqual(await root.query('SHOW VIEWS'), []);
});
