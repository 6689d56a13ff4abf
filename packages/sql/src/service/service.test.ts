/** A query has the rights of its user and no others, and harms no other query. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { isLongRun } from '@odradek/world/testing/run-length';
import { HIDDEN } from '../catalog/masks.ts';
import { sqlStates } from '../model/sql-error.ts';
import { jsonRecords, rowsOf, testCluster, testLimits } from '../testing/test-cluster.ts';

const [plain = '', sasl = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
const cluster = await testCluster({
  listeners: `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl},CONTROLLER://127.0.0.1:0`,
  'advertised.listeners': `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl}`,
  'listener.security.protocol.map':
    'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
});
const folder = mkdtempSync(join(tmpdir(), 'odradek-sql-test-'));
after(() => cluster.stop().finally(() => rmSync(folder, { recursive: true })));
const ENDLESS = 'SELECT count(*) FROM range(1e15::BIGINT) r(i) WHERE hash(i) = 1';

await cluster.fill('open', jsonRecords({ n: 1 }));
await cluster.fill('closed', jsonRecords({ n: 2 }));

test("a query has its user's ACLs, and is audited", async () => {
  const admin = cluster.client.admin();
  await admin.alterScramUsers([
    { name: 'analyst', mechanism: 'SCRAM-SHA-512', password: 'secret' },
  ]);
  const rule = {
    resourceType: 'topic',
    patternType: 'literal',
    principal: 'User:analyst',
    host: '*',
    permission: 'allow',
  } as const;
  await admin.createAcls([
    { ...rule, resourceName: 'open', operation: 'read' },
    { ...rule, resourceName: 'closed', operation: 'describe' },
  ]);
  const service = cluster.serviceWith({
    userClient: { bootstrapServers: sasl },
    loginMechanisms: ['SCRAM-SHA-512'],
  });
  const open = (password: string) =>
    service.open({
      login: { type: 'password', username: 'analyst', password },
      address: '127.0.0.1',
    });
  await assert.rejects(service.open({ login: undefined, address: '' }), {
    code: sqlStates.invalidLogin,
  });
  await assert.rejects(open('wrong'), { code: sqlStates.invalidLogin });
  const session = await open('secret');
  assert.deepEqual(await session.tables(), ['open']);
  assert.deepEqual(await rowsOf(session, 'SELECT n FROM open'), [['1']]);
  for (const statement of [
    'FROM closed',
    'DESCRIBE closed',
    'FROM raw(closed)',
    'CREATE TABLE open (n INT)',
  ])
    await assert.rejects(rowsOf(session, statement), { code: sqlStates.notPermitted });
  assert.deepEqual(
    cluster.audited
      .slice(0, 3)
      .map(({ user, statement, topics, outcome, rowCount }) => [
        user,
        statement,
        topics,
        outcome,
        rowCount,
      ]),
    [
      ['analyst', undefined, [], 'denied', 0],
      ['analyst', 'SELECT n FROM open', ['open'], 'done', 1],
      ['analyst', 'FROM closed', ['closed'], 'denied', 0],
    ],
  );
});

test('no statement reaches a file, a setting or a scan', async () => {
  const file = join(folder, 'private.csv');
  writeFileSync(file, 'a\nprivate-content\n');
  const session = await cluster.sessionWith({ spillDirectory: folder });
  for (const statement of [
    `FROM '${file}'`,
    `FROM read_text('${file}')`,
    `SELECT (SELECT 1 FROM glob('${folder}/*'))`,
    `COPY (SELECT 1) TO '${folder}/written.csv'`,
    `ATTACH '${folder}/written.db'`,
    'LOAD httpfs',
    `SET memory_limit = '1TB'`,
    'PRAGMA database_list',
    'SHOW ALL TABLES',
    'SHOW temp_directory',
    'FROM duckdb_settings()',
    'FROM system.pg_catalog.pg_settings',
    'WITH duckdb_databases AS (FROM duckdb_databases) FROM duckdb_databases',
    'WITH "duc\u212Adb_databases" AS (SELECT 1) FROM duckdb_databases',
    'SELECT (WITH duckdb_databases AS (SELECT 1) FROM duckdb_databases) FROM duckdb_databases',
    `SELECT system.main.current_setting('temp_directory')`,
    `SELECT 'temp_directory'.current_setting()`,
    `FROM query('FROM duckdb_settings()')`,
    `SELECT json_serialize_plan('FROM duckdb_settings()')`,
    'FROM open, "odradek sql".topic_1',
    'FROM open, "topic_1: open"()',
    'WITH gone AS (DELETE FROM open RETURNING *) FROM gone',
    'EXPLAIN ANALYZE FROM duckdb_settings()',
    `CREATE TABLE open (n INT), (FROM read_text('${file}'))`,
  ]) {
    const outcome = await rowsOf(session, statement).then(JSON.stringify, () => 'refused');
    assert.match(outcome, /^refused$|^\[\[null\]\]$/, statement);
  }
  await eventually(() => assert.deepEqual(readdirSync(folder), ['private.csv']));
  rmSync(file);
});

test("a topic's name does not open DuckDB's table or function of that name", async () => {
  const session = await cluster.sessionWith();
  for (const name of ['query', 'duckdb_settings'])
    await cluster.fill(name, jsonRecords({ own: 1 }));
  for (const statement of [
    "FROM query, query('SELECT 1') q",
    'FROM duckdb_settings, duckdb_settings() s',
  ])
    await assert.rejects(rowsOf(session, statement), /table function \w+ is not available/);
  const prefixes = [
    '',
    'main.',
    'memory.',
    'memory.main.',
    'system.',
    'system.main.',
    'temp.',
    'temp.main.',
  ];
  for (const name of prefixes.flatMap((prefix) => [
    `${prefix}duckdb_databases`,
    // Without a prefix, that is a table of our own catalog.
    ...(prefix === '' ? [] : [`${prefix}information_schema.check_constraints`]),
  ])) {
    await cluster.fill(name, jsonRecords({ own: 1 }));
    // A name in one of DuckDB's own catalogs may fail instead.
    const described = await session.describe(`FROM ${name}`).catch(() => undefined);
    assert.equal(described?.columns[0]?.name ?? 'own', 'own', name);
  }
});

test('a masked field cannot be read, searched for, or seen in an error', async () => {
  const secret = '078-05-1120';
  const person = {
    name: 'carelessness',
    SSN: secret,
    nested: [{ ssn: secret, ok: 1 }],
    text: `{"s\\u0073n":"${secret}"}`,
    map: { ssn: secret, b: 'c' },
    free: { ssn: secret },
  };
  await cluster.fill('people', [
    {
      key: `{"ssn":"${secret}"}`,
      value: JSON.stringify(person),
      headers: { ssn: secret, trace: 'x' },
    },
  ]);
  await cluster.fill('people.cdc', [
    { key: '1', value: JSON.stringify({ before: null, op: 'c', after: person }) },
  ]);
  await cluster.fill('workers', [
    { key: 'connector-db', value: `{"properties":{"password":"${secret}"}}` },
  ]);
  const session = await cluster.sessionWith({ maskedFields: ['people*:ssn'] });
  const shown = async (statement: string) => JSON.stringify(await rowsOf(session, statement));
  const check = async () => {
    for (const table of [
      'people',
      'latest(people)',
      'people.cdc',
      'latest(people.cdc)',
      'workers',
    ]) {
      assert.doesNotMatch(await shown(`SELECT t::VARCHAR FROM ${table} t`), /078/, table);
      assert.equal(
        await shown(`SELECT count(*) FROM ${table} t WHERE t::VARCHAR LIKE '%078-05%'`),
        '[["0"]]',
      );
    }
  };
  await check();
  assert.deepEqual(
    await rowsOf(session, 'SELECT name, ssn, nested, decode(_headers[2].value) FROM people'),
    [['carelessness', HIDDEN, [[HIDDEN, '1']], 'x']],
  );
  await assert.rejects(shown('FROM latest(people, error(ssn))'), { code: sqlStates.unknownColumn });
  await cluster.fill('people.binary', [{ value: `\n\v${secret}` }]);
  for (const type of ['BLOB', 'VARCHAR']) {
    await shown(`CREATE OR REPLACE TABLE people.binary (_value ${type})`);
    assert.doesNotMatch(await shown('SELECT _value::VARCHAR FROM people.binary'), /078/);
  }
  await assert.rejects(shown('FROM raw(people)'), { code: sqlStates.notPermitted });
  for (const columns of ['map MAP(VARCHAR, VARCHAR), free JSON', '_value BLOB', '_value VARCHAR']) {
    await shown(`CREATE OR REPLACE TABLE people (${columns})`);
    await check();
  }
  await shown('CREATE OR REPLACE TABLE people (free STRUCT(ssn INT), text INT)');
  await assert.rejects(
    shown('FROM people'),
    (error: Error) => /does not fit/.test(error.message) && !/078/.test(error.message),
  );
});

test('a query that is too slow, too large or crashes harms no other', async () => {
  const [fittingCount, spillMib] = isLongRun ? [8_000_000, 400] : [4_000_000, 200];
  const limits = { ...testLimits, memoryBytesMax: 64 * 2 ** 20, spillBytesMax: spillMib * 2 ** 20 };
  const session = await cluster.sessionWith({ limits, spillDirectory: folder });
  const waiting = await session.run('FROM range(100000)');
  await assert.rejects(rowsOf(session, ENDLESS, { timeoutMs: 300 }), /time limit of 0.3 seconds/);

  // The time limit has ended its engine, so this query starts a new one.
  const before = engines();
  const crashing = rowsOf(session, ENDLESS);
  await eventually(() =>
    process.kill(
      engines().find((pid) => !before.includes(pid)) ?? assert.fail('no new engine'),
      'SIGKILL',
    ),
  );
  await assert.rejects(crashing, /ended with SIGKILL/);

  const sorted = (count: number) =>
    `SELECT max(r) FROM (SELECT row_number() OVER (ORDER BY hash(i)) r FROM range(${count}) t(i))`;
  assert.deepEqual(await rowsOf(session, sorted(fittingCount)), [[`${fittingCount}`]]);
  await assert.rejects(rowsOf(session, sorted(10 * fittingCount)), {
    code: sqlStates.outOfMemory,
    message: /sql.query.spill.bytes/,
  });
  await assert.rejects(
    rowsOf(session, `SELECT sum(length(repeat(i::VARCHAR, 1_000_000_000))) FROM range(9) t(i)`),
    { code: sqlStates.outOfMemory },
  );
  assert.equal((await Array.fromAsync(waiting.batches)).flat().length, 100_000);
  await eventually(() => assert.deepEqual(readdirSync(folder), []));
});

test('a query waits for its turn, which comes however the one before it ends', async () => {
  const session = await cluster.sessionWith({ limits: { ...testLimits, queriesMax: 1 } });
  const long = 'FROM range(1e12::BIGINT)';
  const endings: (() => Promise<() => unknown>)[] = [
    async () => {
      const { batches } = await session.run(long);
      return () => batches[Symbol.asyncDispose]();
    },
    async () => {
      const stop = new AbortController();
      await session.run(long, { signal: stop.signal });
      return () => stop.abort();
    },
  ];
  for (const start of endings) {
    const end = await start();
    await assert.rejects(rowsOf(session, 'SELECT 1', { timeoutMs: 50 }), {
      code: sqlStates.canceled,
    });
    const next = rowsOf(session, 'SELECT 1');
    await end();
    assert.deepEqual(await next, [[1]]);
  }
  const connection = { processId: 1, settings: new Map() };
  await using _cursor = (await session.run(long, { connection })).batches;
  await assert.rejects(rowsOf(session, 'SELECT 1', { connection }), /Close a cursor/);
});

function engines(): number[] {
  const lines = execFileSync('ps', ['-A', '-o', 'pid=,ppid=,args='], { encoding: 'utf8' }).split(
    '\n',
  );
  const own = lines
    .map((line) => line.trim().split(/\s+/))
    .filter(([, parent]) => Number(parent) === process.pid);
  return own.filter((words) => words.join().includes('engine-process')).map(([pid]) => Number(pid));
}

test('subscriptions have a limit of their own, and leave the queries their slots', async () => {
  const limits = { ...testLimits, queriesMax: 1, subscriptionsMax: 1 };
  const session = await cluster.sessionWith({ limits });
  const { batches } = await session.run('SUBSCRIBE open', { isReadOnly: true });
  await assert.rejects(session.run('SUBSCRIBE TO open'), /raise sql.subscriptions.max/);
  assert.deepEqual(await rowsOf(session, 'SELECT n FROM open'), [['1']]);
  await batches[Symbol.asyncDispose]();
  await eventually(async () =>
    (await session.run('SUBSCRIBE open')).batches[Symbol.asyncDispose](),
  );
});
