/** The statements about views, against a node and a worker. */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { RegistryClient } from '@odradek/client/schema-registry';
import { NodeReport } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { HIDDEN } from '../../catalog/masks.ts';
import { StoredCatalog } from '../../catalog/stored-catalog.ts';
import type { StoredView } from '../../catalog/stored-view.ts';
import { nodePlatform } from '../../model/platform.ts';
import { sqlStates } from '../../model/sql-error.ts';
import { typeText } from '../../model/types.ts';
import { jsonRecords, resultOf, rowsOf, testCluster } from '../../testing/test-cluster.ts';
import { linesOf, quickGroups, untilRows, untilState } from '../../testing/views.ts';

const cluster = await testCluster(quickGroups);
const stateDirectory = mkdtempSync(join(tmpdir(), 'odradek-views-test-'));
const session = await cluster.sessionWith({ views: { stateDirectory } });
const other = await cluster.sessionWith({ views: { hasWorker: false } });
const admin = cluster.client.admin();
const producer = cluster.client.producer();
const registry = new RegistryClient({ url: cluster.server.registryUrl });
const catalog = new StoredCatalog(
  nodePlatform(),
  { bootstrapServers: cluster.server.bootstrapServers },
  new NodeReport({ level: 'error' }),
);
after(async () => {
  await catalog.stop();
  await cluster.stop();
  rmSync(stateDirectory, { recursive: true });
});

const run = (statement: string) => resultOf(session, statement);
const send = (topic: string, value: unknown) =>
  producer.send({ topic, value: JSON.stringify(value) });
const topicsWith = async (part: string) =>
  (await admin.listTopics()).map(({ name }) => name).filter((name) => name.includes(part));
const edit = (name: string, change: (view: StoredView) => StoredView) =>
  catalog.changeView(name, (view) => view && change(view));

await cluster.fill(
  'orders',
  jsonRecords({ shop: 'a', total: 1 }, { shop: 'b', total: 2 }, { shop: 'a', total: 4 }),
  2,
);

test('a materialized view is created, read, looked up, paused and dropped', async () => {
  await cluster.fill('sales', jsonRecords({ shop: 'é', n: 1 }, { shop: 'b', n: 2 }), 2);
  const create =
    'CREATE MATERIALIZED VIEW totals AS SELECT shop, sum(n) AS n FROM sales GROUP BY shop';
  assert.match(await linesOf(session, `EXPLAIN ${create}`), /sales/);
  assert.deepEqual(await topicsWith('totals'), []);
  assert.equal(
    (
      await session
        .run(create)
        .then(async (result) => (await Array.fromAsync(result.batches), result))
    ).command,
    'CREATE MATERIALIZED VIEW',
  );
  await send('sales', { shop: 'é', n: 4 });
  await untilRows(other, 'FROM totals ORDER BY n', [
    ['b', '2'],
    ['é', '5'],
  ]);
  const { columns } = await run('FROM totals');
  assert.deepEqual(
    columns.map(({ name, type }) => `${name} ${typeText(type)}`),
    ['shop VARCHAR', 'n HUGEINT'],
  );
  const status = await untilState(other, 'totals', 'running');
  assert.deepEqual(
    [status.inputs, status.owner, status.error],
    [['sales'], 'ANONYMOUS', undefined],
  );
  assert.deepEqual(await rowsOf(other, 'SHOW CREATE MATERIALIZED VIEW Totals'), [
    [create.replace('totals', '"totals"')],
  ]);
  assert.match(await linesOf(other, 'EXPLAIN MATERIALIZED VIEW totals'), /sales/);

  const byKey = "SELECT n FROM totals WHERE shop IN ('é', 'none')";
  const both = await run("FROM totals WHERE shop IN ('b', 'é') ORDER BY n");
  assert.deepEqual(
    [both.rows, both.recordCount],
    [
      [
        ['b', '2'],
        ['é', '5'],
      ],
      0,
    ],
  );
  assert.match(await linesOf(session, `EXPLAIN ${byKey}`), /^View totals: looks up 2 keys/);
  const found = await run(byKey);
  assert.deepEqual([found.rows, found.recordCount], [[['5']], 0]);
  assert.match(await linesOf(session, 'EXPLAIN FROM totals WHERE n = 5'), /reads its topic/);
  const twice = "SELECT count(*) FROM totals a, totals b WHERE a.shop = 'b'";
  assert.deepEqual(await rowsOf(session, twice), [['2']]);
  const withRaw =
    'SELECT count(*) FROM totals WHERE NOT EXISTS (FROM raw(totals) WHERE _offset = 1000)';
  assert.deepEqual(await rowsOf(session, withRaw), [['2']]);
  assert.deepEqual(await rowsOf(session, byKey, { maskedFields: ['n'] }), [[HIDDEN]]);

  await run('ALTER MATERIALIZED VIEW totals PAUSE');
  await send('sales', { shop: 'b', n: 1 });
  const [shown] = await rowsOf(other, 'SHOW VIEWS');
  assert.deepEqual(shown?.slice(0, 5), ['totals', 'materialized view', 'ANONYMOUS', 'paused', '1']);
  assert.match(await linesOf(session, `EXPLAIN ${byKey}`), /no worker has answered/);
  assert.deepEqual(await rowsOf(session, byKey), [['5']]);
  await run('ALTER MATERIALIZED VIEW totals RESUME');
  await untilRows(session, "SELECT n FROM totals WHERE shop = 'b'", [['3']]);

  await run(
    'CREATE MATERIALIZED VIEW overall AS SELECT sum(n) AS n, count(*) AS shops FROM totals',
  );
  await untilRows(other, 'FROM overall', [['8', '2']]);
  await untilRows(session, 'FROM overall', [['8', '2']]);
  await assert.rejects(run('DROP MATERIALIZED VIEW totals'), /Other views read totals: overall/);
  const replace = 'CREATE OR REPLACE MATERIALIZED VIEW totals AS';
  await assert.rejects(run(`${replace} SELECT n FROM overall`), /its own records/);
  await assert.rejects(run(`${replace} SELECT DISTINCT shop FROM sales`), /reads the column "n"/);
  await run('DROP MATERIALIZED VIEW overall');
  assert.notDeepEqual(
    readdirSync(stateDirectory, { recursive: true }).filter((name) => name.includes('totals')),
    [],
  );
  await resultOf(other, 'DROP MATERIALIZED VIEW totals');
  assert.deepEqual(await session.views(), []);
  assert.deepEqual(await registry.subjects({ deleted: true }), []);
  await eventually(async () => {
    assert.deepEqual(await topicsWith('totals'), []);
    assert.deepEqual(
      (await admin.listGroups()).filter(({ id }) => id.startsWith('_sql')),
      [],
    );
    assert.equal(readdirSync(stateDirectory, { recursive: true }).length, 1);
  });
});

test('a stream is a table with its exact types, and goes on from its offsets', async () => {
  await cluster.fill('clicks', jsonRecords({ n: 1 }, { n: 2 }));
  const query = 'SELECT n::SMALLINT AS n FROM clicks';
  await run(
    `CREATE STREAM "big-clicks" WITH (bad_records = 'skip') AS ${query} WHERE n > 1 EMIT CHANGES`,
  );
  await untilRows(session, 'SELECT n, typeof(n), _partition FROM "big-clicks"', [
    [2, 'SMALLINT', 0],
  ]);
  assert.equal(
    (await untilState(session, 'big-clicks', 'running')).rejectedTopic,
    'big-clicks-rejected',
  );
  const { warnings } = await run(`CREATE OR REPLACE STREAM "big-clicks" AS ${query}`);
  assert.match(warnings[0] ?? '', /state is kept/);
  await send('clicks', { n: 0 });
  await untilRows(session, 'SELECT n FROM "big-clicks"', [[2], [0]]);
  await assert.rejects(
    run(`CREATE OR REPLACE STREAM "big-clicks" AS ${query} JOIN orders ON total = n`),
    /cannot take back/,
  );
  await assert.rejects(run('DROP MATERIALIZED VIEW "big-clicks"'), /is a STREAM/);
  await assert.rejects(run('CREATE TABLE "big-clicks" (n INT)'), /is a view/);
  await run('DROP STREAM "big-clicks"');
  assert.deepEqual(await topicsWith('big-clicks'), []);
});

test('a statement that cannot work is refused, and leaves nothing', async () => {
  const view = 'CREATE MATERIALIZED VIEW refused';
  for (const [statement, message] of [
    ['CREATE STREAM orders AS SELECT shop FROM orders', /its own records/],
    ['CREATE STREAM _refused AS SELECT shop FROM orders', /letter or digit first/],
    [`${view} AS`, /expected a query/],
    [`${view} AS EMIT CHANGES`, /expected a query/],
    [`${view} AS SELECT shop FROM orders WHERE total = $1`, /cannot have parameters/],
    [`${view} AS SELECT count(*) FROM orders`, /another name with AS/],
    [`${view} AS FROM nothing`, /nothing does not exist/],
    [`${view} WITH (grace = '1 month') AS FROM orders`, /grace must be a duration/],
    [`${view} WITH (partitions = 0) AS FROM orders`, /from 1 to 1000/],
    [`${view} WITH (key = 'a', key = 'b') AS FROM orders`, /only once/],
    [`${view} WITH (size = 1) AS FROM orders`, /expected one of the options grace/],
    ['DROP STREAM refused', /refused does not exist/],
    ['ALTER STREAM refused PAUSE', /refused does not exist/],
  ] as const)
    await assert.rejects(run(statement), message, statement);
  const valid = `${view} AS SELECT shop FROM orders`;
  await assert.rejects(resultOf(session, valid, { isReadOnly: true }), /read-only/);
  await assert.rejects(
    resultOf(await cluster.sessionWith({ registry: undefined }), valid),
    /no schema registry/,
  );
  assert.deepEqual(await session.describe(valid), { columns: [], parameters: [] });
  await run('DROP STREAM IF EXISTS refused');
  assert.deepEqual([await topicsWith('refused'), await registry.subjects()], [[], []]);
  await admin.createTopics([
    { name: 'refused', partitions: 2, configs: { 'cleanup.policy': 'compact' } },
  ]);
  await assert.rejects(run(valid), /The topic refused exists already/);
});

test('of two statements at a time one wins, and an interrupted one is finished', async () => {
  const create = 'CREATE MATERIALIZED VIEW once AS SELECT count(*) AS n FROM orders';
  const results = await Promise.allSettled([run(create), resultOf(other, create)]);
  assert.deepEqual(
    results.flatMap((each) => (each.status === 'rejected' ? each.reason.code : [])),
    [sqlStates.duplicateTable],
  );
  assert.match(
    (await run(create.replace('VIEW', 'VIEW IF NOT EXISTS'))).warnings.join(),
    /exists already/,
  );
  await untilRows(session, 'FROM once', [['3']]);
  await edit('once', (view) => ({ ...view, phase: { type: 'dropping', sinceMs: 0 } }));
  await eventually(async () =>
    assert.deepEqual([await session.views(), await topicsWith('once')], [[], []]),
  );

  // No row is written, so without its entry the view is as an interrupted statement leaves it.
  const empty = 'CREATE STREAM again AS SELECT shop FROM orders WHERE total > 100';
  await run(empty);
  await catalog.changeView('again', () => undefined);
  await run(empty);
  await untilState(session, 'again', 'running');
  await run('DROP STREAM again');
});

test('changes of the catalog from several services are not lost', async () => {
  await run('CREATE STREAM counted AS SELECT shop FROM orders');
  await run('ALTER STREAM counted PAUSE');
  const options = { bootstrapServers: cluster.server.bootstrapServers };
  const writers = [1, 2, 3].map(
    () => new StoredCatalog(nodePlatform(), options, new NodeReport({ level: 'error' })),
  );
  const raise = (view: StoredView | undefined) =>
    view && { ...view, partitionCount: view.partitionCount + 1 };
  await Promise.all(
    writers.flatMap((each) => [1, 2, 3].map(() => each.changeView('counted', raise))),
  ).finally(() => Promise.all(writers.map((each) => each.stop())));
  assert.equal((await catalog.contents()).views.get('counted')?.partitionCount, 2 + 9);
  await run('DROP STREAM counted');
});

test('a view is replaced under load, with and without its state', async () => {
  await cluster.fill('loaded', jsonRecords({ k: 0, n: 0 }), 2);
  const replace = (query: string) => `CREATE OR REPLACE MATERIALIZED VIEW load AS ${query}`;
  const first = 'SELECT k, count(*) AS c FROM loaded GROUP BY k';
  await run(replace(first));
  const { group } = await untilState(session, 'load', 'running');
  let n = 0;
  const load = setInterval(() => void send('loaded', { k: ++n % 7, n }), 10);
  const second = 'SELECT k, count(*) AS c, count(*) * 2 AS twice FROM loaded GROUP BY k';
  const third = 'SELECT k % 3 AS k, count(*) AS c, max(n) AS last FROM loaded GROUP BY ALL';
  try {
    assert.match((await run(replace(first))).warnings.join(), /^Nothing changes/);
    await assert.rejects(run(replace(first.replace('count(*)', 'count(*)::INT'))), /is BIGINT/);
    assert.match((await run(replace(second))).warnings.join(), /^The state is kept/);
    assert.equal((await untilState(session, 'load', 'running')).group, group);
    assert.deepEqual(
      await rowsOf(other, 'SELECT bool_and(twice IS NOT DISTINCT FROM c * 2) FROM load'),
      [[true]],
    );
    assert.match(await linesOf(session, `EXPLAIN ${replace(third)}`), /^The state is not kept/);
    await run(replace(third));
    assert.notEqual((await untilState(session, 'load', 'running')).group, group);
  } finally {
    clearInterval(load);
  }
  await producer.flush();
  await untilRows(other, 'FROM load ORDER BY k', await rowsOf(other, `${third} ORDER BY 1`));
  await eventually(async () => assert.deepEqual(await topicsWith(group), []));
  await run('DROP MATERIALIZED VIEW load');
});

test('a view fails by itself on a bad record, a lost record or a new topic', async () => {
  const names = ['bad', 'lost', 'renewed'];
  for (const name of names) {
    await cluster.fill(`${name}-in`, jsonRecords({ n: 1 }));
    await run(`CREATE MATERIALIZED VIEW ${name} AS SELECT sum(n) AS n FROM "${name}-in"`);
  }
  for (const name of names) await untilRows(other, `FROM ${name}`, [['1']]);

  await send('bad-in', { n: 'one' });
  await run('ALTER MATERIALIZED VIEW lost PAUSE');
  for (const n of [2, 4]) await send('lost-in', { n });
  await admin.deleteRecords([{ topic: 'lost-in', partition: 0, beforeOffset: 2 }]);
  await run('ALTER MATERIALIZED VIEW lost RESUME');
  assert.match((await untilState(other, 'bad', 'failed')).error ?? '', /offset 1/);
  assert.match(
    (await untilState(other, 'lost', 'failed')).error ?? '',
    /offsets 1 to 1 of partition 0/,
  );
  await untilState(other, 'renewed', 'running');

  await admin.deleteTopics(['renewed-in']);
  await eventually(() => cluster.fill('renewed-in', jsonRecords({ n: 7 })));
  assert.match((await untilState(other, 'renewed', 'failed')).error ?? '', /created again/);
  assert.deepEqual(await rowsOf(other, 'FROM renewed'), [['1']]);
  await run('CREATE OR REPLACE MATERIALIZED VIEW renewed AS SELECT sum(n) AS n FROM "renewed-in"');
  assert.match(
    (await run('ALTER MATERIALIZED VIEW lost RESUME')).warnings.join(),
    /goes on without/,
  );
  await run(
    `CREATE OR REPLACE MATERIALIZED VIEW bad WITH (bad_records = skip) AS SELECT sum(n::BIGINT) AS n FROM "bad-in"`,
  );
  await untilRows(other, 'FROM renewed', [['7']]);
  await untilRows(other, 'FROM lost', [['5']]);
  await untilState(other, 'bad', 'running');
  assert.match(
    await linesOf(session, 'EXPLAIN CREATE STREAM s AS SELECT n FROM "lost-in"'),
    /Retention has deleted the first 2 offsets/,
  );

  // The worker is at offset 3, and never sees the record there, since its transaction is open.
  await using open = cluster.client.producer({ transactionalId: 'open' });
  await open.transaction(async () => {
    await open.send({ topic: 'lost-in', value: '{"n":8}' });
    await admin.deleteRecords([{ topic: 'lost-in', partition: 0, beforeOffset: 4 }]);
  });
  assert.match((await untilState(other, 'lost', 'failed')).error ?? '', /offsets 3 to 3/);
  for (const name of names) await run(`DROP MATERIALIZED VIEW ${name}`);
});

test('a view that cannot work is not shown as running', async () => {
  await cluster.fill('stuck-in', jsonRecords({ n: 1 }));
  await run('CREATE MATERIALIZED VIEW stuck AS SELECT n, count(*) AS c FROM "stuck-in" GROUP BY n');
  await untilRows(other, 'FROM stuck', [['1', '1']]);
  const { group } = await untilState(other, 'stuck', 'running');
  await admin.deleteTopics((await topicsWith(group)).filter((name) => !name.includes('version')));
  await send('stuck-in', { n: 1 });
  assert.match((await untilState(other, 'stuck', 'stalled')).error ?? '', /^A worker is stalled/);
  await run('DROP MATERIALIZED VIEW stuck');
});

test('a plan or a view of a later release has failed', async () => {
  const create = 'CREATE OR REPLACE MATERIALIZED VIEW later AS SELECT count(*) AS n FROM orders';
  await run(create);
  await untilRows(other, 'FROM later', [['3']]);
  await edit('later', (view) => ({
    ...view,
    current: { ...view.current, plan: '{"version":99}' },
  }));
  assert.match((await untilState(other, 'later', 'failed')).error ?? '', /another release/);
  await run(create);
  await untilState(other, 'later', 'running');
  const key = JSON.stringify({ type: 'view', name: 'later' });
  await producer.send({ topic: '_sql-catalog', key, value: '{"version":99}' });
  assert.match((await untilState(other, 'later', 'failed')).error ?? '', /later release/);
  await assert.rejects(run('DROP MATERIALIZED VIEW later'), /later release/);
});

test('a view whose offsets have expired fails, and counts nothing twice', async () => {
  await cluster.fill('expiring-in', jsonRecords({ n: 1 }, { n: 2 }));
  const create =
    'CREATE OR REPLACE MATERIALIZED VIEW expiring AS SELECT sum(n) AS n FROM "expiring-in"';
  await run(create);
  const { group } = await untilState(other, 'expiring', 'running');
  await eventually(async () =>
    assert.ok((await catalog.contents()).views.get('expiring')?.current.groupOffsets),
  );
  await run('ALTER MATERIALIZED VIEW expiring PAUSE');
  await admin.deleteGroups([group]);
  await run('ALTER MATERIALIZED VIEW expiring RESUME');
  assert.match(
    (await untilState(other, 'expiring', 'failed')).error ?? '',
    /offsets of its group are gone/,
  );
  assert.match((await run(create)).warnings.join(), /state is not kept/);
  await send('expiring-in', { n: 4 });
  await untilRows(other, 'FROM expiring', [['7']]);
});

test('a view follows the fields that it uses through the versions of a schema', async () => {
  const register = (fields: Record<string, string>) => {
    const row = {
      ...{ type: 'record', name: 'Row' },
      fields: Object.entries(fields).map(([name, type]) => ({
        name,
        type: ['null', type],
        default: null,
      })),
    };
    const schema = { type: 'record', name: 'Event', fields: [{ name: 'after', type: row }] };
    return registry.register('evolving-value', { schema: JSON.stringify(schema) });
  };
  const create = async (name: string, columns: string) =>
    (
      await run(`CREATE OR REPLACE MATERIALIZED VIEW ${name} AS SELECT ${columns} FROM evolving`)
    ).warnings.join();
  const warningOf = async (name: string) =>
    (await other.views()).find((each) => each.name === name)?.warning;
  await admin.createTopics([{ name: 'evolving' }]);
  await register({ price: 'int', note: 'string' });
  await create('prices', 'sum(after.price) AS total');
  await create('highest', 'max(after.price) AS price');

  await register({ price: 'int', size: 'int' });
  assert.equal(await warningOf('prices'), undefined);
  assert.match(await create('prices', 'sum(after.price) AS total'), /has this query/);

  await register({ price: 'long' });
  assert.match(await create('prices', 'sum(after.price) AS total'), /state is kept/);
  assert.match(await create('highest', 'max(after.price) AS price'), /state is kept/);
  await assert.rejects(
    create('highest', 'max(after.price)::VARCHAR AS price'),
    /would become VARCHAR/,
  );

  // A plan of 0.4.0 knows no schemas, so only a warning can tell of a lost field.
  await edit('highest', (view) => {
    const plan = JSON.stringify(JSON.parse(view.current.plan), (key, value) =>
      key === 'schemas' ? undefined : value,
    );
    return {
      ...view,
      current: { ...view.current, plan, absentFields: [{ topic: 'evolving', fields: [] }] },
    };
  });
  await register({ cost: 'long' });
  await eventually(async () =>
    assert.match((await warningOf('highest')) ?? '', /after.price of evolving/),
  );
  await create('highest', 'max(coalesce(after.cost, after.price)) AS price');
  await eventually(async () => assert.equal(await warningOf('highest'), undefined), {
    timeoutMs: 60_000,
  });
  for (const name of ['prices', 'highest']) await run(`DROP MATERIALIZED VIEW ${name}`);
});

test('a query warns if a view that its view reads has stopped', async () => {
  await run('CREATE MATERIALIZED VIEW shops AS SELECT DISTINCT shop FROM orders');
  await run('CREATE MATERIALIZED VIEW shop_count AS SELECT count(*) AS n FROM shops');
  await run('ALTER MATERIALIZED VIEW shops PAUSE');
  assert.match(
    (await run('FROM shop_count')).warnings.join(),
    /depends on one that has the state paused/,
  );
  for (const name of ['shop_count', 'shops']) await run(`DROP MATERIALIZED VIEW ${name}`);
});
