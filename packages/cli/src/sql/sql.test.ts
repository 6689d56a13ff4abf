import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { Client } from '@odradek/client';
import { startServer } from '@odradek/server';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { captured, run } from '../testing/stage.ts';
import { Completer } from './completer.ts';
import { runShell } from './shell.ts';

const main = join(import.meta.dirname, '../main.mjs');
const ENDLESS = 'SELECT sum(i) FROM range(1000000000000000) t(i)';
const server = await startServer();
after(() => server.stop());
{
  await using client = new Client({ bootstrapServers: server.bootstrapServers });
  const values = {
    orders: ['{"item":"čaj","amount":2}', '{"item":"spool","amount":15}'],
    'my-notes': ['{"id":1}', '{"id":"two"}'],
  };
  await client.admin().createTopics(Object.keys(values).map((name) => ({ name, partitions: 1 })));
  for (const [topic, own] of Object.entries(values))
    for (const value of own) await client.producer().send({ topic, value });
}

const sql = (...words: string[]) => run(`sql --url ${server.sqlUrl}`, { words });
const newFolder = () => mkdtempDisposableSync(join(tmpdir(), 'odradek-sql-test-'));

test('prints a query with parameters, in the given time zone', async () => {
  const query = 'SELECT item, amount FROM orders WHERE amount >= $1 ORDER BY amount';
  assert.deepEqual(await sql(query, '--param', '2'), {
    status: 0,
    out: 'item   amount\n-----  ------\nčaj         2\nspool      15\n',
    error: '',
  });
  const time = "SELECT TIMESTAMPTZ '2026-01-01 00:00:00Z' AS t";
  const { out } = await sql(time, '--format', 'json', '--time-zone', 'Asia/Tokyo');
  assert.equal(out, '{"t":"2026-01-01T09:00:00+09:00"}\n');
  assert.equal((await sql(query)).status, 2);
});

test('a script stops at its first error, and shows the line', async () => {
  using folder = newFolder();
  const file = join(folder.path, 'report.sql');
  const script =
    "\ufeff-- é;\r\nSELECT 'é;' AS a;\r\nSELECT 'é', amuont\r\nFROM orders;\r\nSELECT 3";
  writeFileSync(file, script, 'utf16le');
  const { status, out, error } = await sql('--file', file, '--format', 'json');
  assert.deepEqual([status, out], [1, '{"a":"é;"}\n']);
  assert.match(error, /\nline 3: SELECT 'é', amuont\n {20}\^\n$/);
  assert.deepEqual(await run(`sql --url ${server.sqlUrl} --format json`, { input: script }), {
    status,
    out,
    error,
  });
});

test('a file is written whole or not at all, and skipped records are reported', async () => {
  using folder = newFolder();
  const [csv, parquet] = [join(folder.path, 'a.csv'), join(folder.path, 'a.parquet')];
  writeFileSync(csv, 'before');
  const query = 'SELECT id FROM "my-notes"';
  const failed = await sql(`CREATE TABLE "my-notes" (id BIGINT); ${query}`, '-o', csv);
  assert.match(failed.error, /--skip-bad-records/);
  assert.deepEqual([readdirSync(folder.path), readFileSync(csv, 'utf8')], [['a.csv'], 'before']);
  for (const file of [csv, parquet])
    assert.match((await sql(query, '-o', file, '--skip-bad-records')).error, /1 bad record\n/);
  assert.equal(readFileSync(csv, 'utf8'), 'id\n1\n');
  assert.match(readFileSync(parquet, 'latin1'), /^PAR1.*PAR1$/s);
});

test('Ctrl-C leaves no file, and a reader that has had enough is no failure', async () => {
  using folder = newFolder();
  const start = (...words: string[]) =>
    spawn(process.execPath, [main, 'sql', '--url', server.sqlUrl, ...words]);
  const writing = start(ENDLESS, '-o', join(folder.path, 'a.csv'));
  await eventually(() => assert.equal(readdirSync(folder.path).length, 1));
  writing.kill('SIGINT');
  assert.deepEqual(await once(writing, 'close'), [130, null]);
  assert.deepEqual(readdirSync(folder.path), []);

  const printing = start('FROM range(1000000000000)');
  printing.stdout.once('data', () => printing.stdout.destroy());
  assert.deepEqual(await Promise.all([text(printing.stderr), once(printing, 'close')]), [
    '',
    [0, null],
  ]);
});

test('the shell completes, cancels only the query, and remembers whole statements', async (t) => {
  using folder = newFolder();
  process.env['ODRADEK_PROFILES'] = join(folder.path, 'profiles');
  t.after(() => delete process.env['ODRADEK_PROFILES']);
  const { context, outcome } = captured();
  const terminal = { input: new PassThrough(), output: new PassThrough() };
  let screen = '';
  terminal.output.on('data', (chunk) => (screen += chunk));
  const { write, signal } = context;
  const client = new SqlClient({ url: server.sqlUrl });
  const options = { client, format: 'json', parameters: [], terminalWidth: undefined } as const;
  const ended = runShell(
    { ...options, write, signal },
    context,
    terminal,
    new Completer(client, 90_000),
  );
  const type = async (keys: string, shown: RegExp): Promise<void> => {
    screen = '';
    terminal.input.write(keys);
    await eventually(() => assert.match(screen, shown));
  };
  await type('FROM ord\t', /ers/);
  await type(' -- all\rSELECT max(amo\t', /unt/);
  await type(') AS most;\r', /sql> /);
  await type('forgotten\r\x03', /\^C/);
  await type(`${ENDLESS};\r`, /\n/);
  await type('\x03', /sql> /);
  await type('\x1b[A\x1b[A\r', /most;.*\n.*sql> /s);
  await type('SUBSCRIBE SELECT max(amount) AS live FROM orders;\r', /\n/);
  await eventually(() => assert.match(outcome(0).out, /"live"/));
  await type('\x03', /sql> /);
  await type('\\d my\t', /"my-notes"/);
  terminal.input.write('\r\\q\r');
  await ended;
  const { out, error } = outcome(0);
  assert.match(out, /^{"most":15}\n{"most":15}\n{"_diff":1,"live":15}\n{"column_name":"id"/);
  assert.match(error, /^Connected .*\nCancelled.\nCancelled.\n$/);
  const [first] = readFileSync(join(folder.path, 'sql-history'), 'utf8').split('\n');
  assert.equal(first, 'FROM orders SELECT max(amount) AS most;');
});

test('the service runs by itself, and refuses a misspelled setting', async () => {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const cluster = `sql-server --listener ${url} --bootstrap-server ${server.bootstrapServers}`;
  const misspelled = await run(`${cluster} --override console.masked.field=item`);
  assert.match(misspelled.error, /is no setting; use console.masked.fields/);
  assert.match((await run(`sql --url ${url} FROM`)).error, /No SQL service.*\nStart one/);

  const service = spawn(process.execPath, [main, ...cluster.split(' ')]);
  const ended = Promise.all([text(service.stdout), text(service.stderr), once(service, 'close')]);
  try {
    const client = new SqlClient({ url });
    await eventually(() => client.tables());
    assert.deepEqual(await client.query('SELECT count(*) AS n FROM orders'), [{ n: 2n }]);
  } finally {
    service.kill();
  }
  const [out, error, ending] = await ended;
  assert.match(out + error, /audit .*FROM orders/);
  assert.deepEqual(ending, [0, null]);
});

test('a subscription is printed as it changes, until Ctrl-C', async (t) => {
  await using client = new Client({ bootstrapServers: server.bootstrapServers });
  await client.admin().createTopics([{ name: 'clicks', partitions: 1 }]);
  const click = () => client.producer().send({ topic: 'clicks', value: '{"page":"a"}' });
  await click();
  const statement = 'SUBSCRIBE SELECT count(*) AS n FROM clicks';
  const expected = {
    table: ['_diff  n\n-----  -\n    1  1\n', '   -1  1\n    1  2\n'],
    csv: ['_diff,n\n1,2\n', '-1,2\n1,3\n'],
    json: ['{"_diff":1,"n":3}\n', '{"_diff":-1,"n":3}\n{"_diff":1,"n":4}\n'],
  };
  for (const [format, [present, update]] of Object.entries(expected)) {
    const child = spawn(process.execPath, [
      main,
      'sql',
      '--url',
      server.sqlUrl,
      '--format',
      format,
      statement,
    ]);
    t.after(() => child.kill());
    let out = '';
    child.stdout.on('data', (chunk) => (out += chunk));
    await eventually(() => assert.equal(out, present));
    await click();
    await eventually(() => assert.equal(out, `${present}${update}`));
    child.kill('SIGINT');
    assert.deepEqual(await once(child, 'close'), [130, null]);
  }
  assert.match((await sql(statement, '-o', join(tmpdir(), 'a.csv'))).error, /has no end/);
  assert.match((await sql(`${statement}; SELECT 1`)).error, /must be the last/);
});
