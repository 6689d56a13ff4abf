/** Views as an operator meets them: in `odradek apply`, the doctor, the metrics and a restore. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { standaloneWith } from '@odradek/broker';
import { Client } from '@odradek/client';
import { NodeWithServices } from '@odradek/server';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { isLongRun } from '@odradek/world/testing/run-length';
import { run } from '../testing/stage.ts';

const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-apply-views-'));
const stack = new AsyncDisposableStack();
stack.use(folder);
after(() => stack.disposeAsync());
const patience = { timeoutMs: 60_000, pauseMs: 300 };

async function startCluster() {
  const [metricsPort] = await freePorts(1);
  const settings = new Map([
    ['schema.registry.listener', 'http://127.0.0.1:0'],
    ['sql.listener', 'http://127.0.0.1:0'],
    ['metrics.http.listener', `http://127.0.0.1:${metricsPort}`],
    ['group.initial.rebalance.delay.ms', '0'],
    ['transaction.state.log.num.partitions', '1'],
    ['offsets.topic.num.partitions', '1'],
  ]);
  const node = stack.use(
    await NodeWithServices.start({
      settings: standaloneWith(settings, { port: 0, controllerPort: 0, dataDirectory: '/data' }),
      inMemory: true,
      report: { level: 'error' },
    }),
  );
  const sql = new SqlClient({ url: node.urls.get('sql.listener') });
  const brokers = `--bootstrap-server ${node.bootstrapServers}`;
  const where = `${brokers} --sql ${sql.url} --registry ${node.urls.get('schema.registry.listener')}`;
  return {
    sql,
    brokers,
    where,
    client: stack.use(new Client({ bootstrapServers: node.bootstrapServers })),
    scrape: async () => (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text(),
    apply(yaml: string, ...words: string[]) {
      writeFileSync(join(folder.path, 'r.yaml'), yaml);
      return run(`apply ${join(folder.path, 'r.yaml')} ${where}`, { words });
    },
    untilStates: (states: string) =>
      eventually(
        async () => assert.equal((await sql.views()).map(({ state }) => state).join(), states),
        patience,
      ),
  };
}

const { sql, brokers, where, client, scrape, apply, untilStates } = await startCluster();
const inputs = `
topics: [{name: orders, partitions: 1}]
schemas:
  - subject: orders-value
    type: JSON
    schema: '{"type": "object", "properties": {"k": {"type": "integer"}, "n": {"type": "integer"}}}'
`;
const declared = (aggregate = 'sum') => `${inputs}
views:
  - name: large
    query: SELECT * FROM totals WHERE total > 1
  - name: totals
    options: {bad_records: skip}
    query: |
      SELECT k, ${aggregate}(n) AS total
      FROM orders GROUP BY k
`;
const titlesOf = (out: string) => out.match(/^(create|replace|drop|delete) .*/gm);

test('a cluster without views has no metrics of them, and the doctor asks no SQL service', async () => {
  assert.doesNotMatch(await scrape(), /odradek_sql/);
  const { status, out } = await run(`doctor ${brokers}`);
  assert.equal(status, 0, out);
});

test('views are created after what they read, and a second run changes nothing', async () => {
  const first = await apply(declared());
  assert.equal(first.status, 0, first.error);
  assert.deepEqual(titlesOf(first.out), [
    'create topic orders',
    'create subject orders-value',
    'create materialized view totals',
    'create materialized view large',
  ]);
  await untilStates('running,running');
  assert.equal((await apply(declared())).out, 'Nothing to change.\n');
  const pruned = await apply(inputs, '--prune', 'topics=*', '--prune', 'schemas=*');
  assert.equal(pruned.out, 'Nothing to change.\n', pruned.error);
});

test('the plan tells what becomes of the state, and mistakes change nothing', async () => {
  const kept = await apply(declared().replace('skip', 'fail'), '--dry-run');
  assert.match(
    kept.out,
    /^replace materialized view totals\n {2}- .*'skip'.*\n {2}\+ .*\n {2}The state is kept/,
  );
  const rebuilt = await apply(
    declared().replace('FROM orders', 'FROM orders WHERE n > 0'),
    '--dry-run',
  );
  assert.match(rebuilt.out, /The state is not kept/);
  assert.match(
    (await apply(declared('nonsense'))).error,
    /nothing was changed:\n.*r.yaml:\d+: .*nonsense/,
  );
  const other = await apply(declared().replace('name: large', 'name: large\n    kind: stream'));
  assert.match(other.error, /large is a materialized view, and cannot change its kind/);
  const unread = await apply(
    `${inputs}views: [{name: large, query: SELECT * FROM totals WHERE total > 1}]`,
    '--prune',
    'views=*',
  );
  assert.match(unread.error, /totals cannot be dropped, since large reads it/);
});

test('a bad record shows in the metrics and to the doctor, and a pause is no fault', async () => {
  const well = await run(`doctor ${where}`);
  assert.match(well.out, /: brokers, .*views/);
  assert.equal(well.status, 0, well.out);
  assert.match((await run(`doctor ${brokers}`)).out, /Could not check views: .*--sql/);

  const send = (value: string, timestamp = Date.now()) =>
    client.producer().send({ topic: 'orders', value, timestamp });
  await send('no JSON', Date.now() - 7_200_000);
  const counted = /^odradek_sql_view_bad_records_total\{.*view="totals"\} 1$/m;
  await eventually(async () => assert.match(await scrape(), counted), patience);
  assert.match(await (await fetch(`${sql.url}/metrics`)).text(), counted);
  const lossy = (await run(`doctor ${where}`)).out;
  assert.match(lossy, /totals: 0 late and 1 bad records/);
  const [, advice = ''] = /`odradek sql '(FROM [^']+)'/.exec(lossy) ?? [];
  assert.equal((await sql.query(advice)).length, 1);

  await sql.query('ALTER MATERIALIZED VIEW totals PAUSE');
  for (const n of [1, 2, 3]) await send(JSON.stringify({ k: 1, n }), Date.now() - 600_000);
  assert.match(await scrape(), /^odradek_sql_view_state\{.*view="totals",state="paused"\} 1$/m);
  const { findings, remarks } = JSON.parse((await run(`doctor ${where} --json --watch 0.01`)).out);
  assert.deepEqual(
    findings.map(({ problem }: { problem: string }) => problem),
    ['ViewLeavesOutRecords'],
  );
  assert.deepEqual(remarks, ['These views are paused, and their lag is not checked: totals.']);
});

if (isLongRun)
  test('a restore says that views stop, and its advice brings them back', async () => {
    const store = join(folder.path, 'backups');
    assert.equal((await run(`backup ${store} ${brokers}`)).status, 0);
    const other = await startCluster();
    const restored = await run(`restore ${store} ${other.brokers}`);
    assert.equal(restored.status, 0, restored.error);
    assert.match(restored.error, /SQL views in _sql-catalog will fail/);
    await other.untilStates('failed,paused');
    const { out } = await run(`doctor ${other.where}`);
    assert.match(out, /large \(failed\): .* created again/);
    assert.doesNotMatch(out, /_sql-view-/);
    for (const name of ['large', 'totals']) await other.sql.query(`DROP MATERIALIZED VIEW ${name}`);
    await other.client.admin().deleteTopics(['large', 'totals', 'totals-rejected']);
    const again = await other.apply(declared());
    assert.equal(again.status, 0, again.error);
    await other.untilStates('running,running');
  });

test('pruning drops a view after its readers', async () => {
  const { out, error } = await apply(inputs, '--prune', 'views=totals', '--prune', 'views=large');
  assert.deepEqual(
    titlesOf(out),
    ['drop materialized view large', 'drop materialized view totals'],
    error,
  );
  assert.deepEqual(await sql.views(), []);
});

test('a plain view is created before its readers, reaches them when it changes, and is pruned last', async () => {
  const withPlain = (least: number) => `${inputs}
views:
  - {name: counted, query: SELECT count(*) AS n FROM large}
  - {name: large, kind: plain, query: SELECT k FROM orders WHERE n > ${least}}
`;
  const titlesFor = async (yaml: string, ...words: string[]) => {
    const { status, out, error } = await apply(yaml, ...words);
    assert.equal(status, 0, error);
    return titlesOf(out);
  };
  assert.deepEqual(await titlesFor(withPlain(1)), [
    'create view large',
    'create materialized view counted',
  ]);
  assert.equal(await titlesFor(withPlain(1)), null);
  assert.deepEqual(await titlesFor(withPlain(2), '--dry-run'), [
    'replace view large',
    'replace materialized view counted',
  ]);
  const optioned = await apply(withPlain(1).replace('plain', 'plain, options: {key: k}'));
  assert.match(optioned.error, /large is plain, and takes no options/);
  assert.deepEqual(await titlesFor(inputs, '--prune', 'views=large', '--prune', 'views=counted'), [
    'drop materialized view counted',
    'drop view large',
  ]);
});
