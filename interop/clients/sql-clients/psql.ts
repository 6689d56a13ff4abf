/** psql, whose commands with a backslash ask the system catalog. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, until } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { killGroup, run, startInBackground } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';
import type { Environment } from './node.ts';

const PLAIN = ['--no-psqlrc', '--no-align', '--tuples-only', '--quiet'];
const WAIT = { timeoutMs: 60_000, pauseMs: 200 };
const TABLES = 'public|orders|table|ann\npublic|shop.page-views|table|ann';

const answers: readonly (readonly [command: string, output: string | RegExp])[] = [
  ['SELECT country, count(*) FROM orders GROUP BY 1 ORDER BY 1', 'CZ|1250\nDE|3750'],
  ['\\dt', TABLES],
  ['\\d', TABLES],
  ['\\d+', /^public\|orders\|table\|ann\|permanent\|/],
  ['\\d orders', /^id\|bigint\|.*\ncountry\|text\|.*_timestamp\|timestamp with time zone\|/s],
  ['\\d+ "shop.page-views"', /^n\|bigint\|.*\n_headers\|json\|/s],
  ['\\dn', 'public|ann'],
  ['\\l', /^odradek\|ann\|UTF8\|/],
  ['\\du', /^ann\|/],
  ['\\df', ''],
  [
    "\\copy (SELECT id, 'a,b' AS x FROM orders WHERE id = 7) TO pstdout CSV HEADER",
    'id,x\n7,"a,b"',
  ],
];

export async function checkPsql(score: Score, env: Environment): Promise<void> {
  if ((await run('psql', ['--version'])).status !== 0) {
    return score.skip('psql', 'psql is not installed');
  }
  const psql = (command: string, changes: Record<string, string> = {}) =>
    run('psql', [...PLAIN, '--command', command], {
      env: { ...env, ...changes, LC_ALL: 'C.UTF-8' },
    });
  for (const [command, output] of answers) {
    await score.check(`psql: ${command}`, async () => {
      const { stdout, stderr } = await psql(command);
      assert.equal(stderr, '');
      if (typeof output === 'string') assert.equal(stdout.trim(), output);
      else assert.match(stdout, output);
    });
  }
  await score.check('psql: settings from the environment take effect', async () => {
    const { stdout } = await psql('SELECT min(_timestamp) FROM orders', { PGTZ: 'Asia/Kolkata' });
    assert.equal(stdout, '2026-03-01 05:30:00+05:30\n');
    const { stderr } = await psql(env.ENDLESS, { PGOPTIONS: '-c statement_timeout=100' });
    assert.match(stderr, /time limit of 0.1 seconds/);
  });
  await score.check('psql: an error points at its place', async () => {
    const { stderr } = await psql("SET jit = off; SELECT 'ž', nope FROM orders");
    const [line = '', mark = ''] = stderr.trimEnd().split('\n').slice(-2);
    assert.equal(mark.indexOf('^'), line.indexOf('nope'), stderr);
  });
  await score.check(
    'psql: a wrong password, and a connection without TLS, are refused',
    async () => {
      assert.match(
        (await psql('SELECT 1', { PGPASSWORD: 'wrong' })).stderr,
        /FATAL: .*(login|password)/i,
      );
      assert.match((await psql('SELECT 1', { PGSSLMODE: 'disable' })).stderr, /requires TLS/);
    },
  );
  await score.check('psql: Ctrl-C cancels a query', () => interrupt(env));
}

async function interrupt(env: Environment): Promise<void> {
  const logFile = join(temporaryFolder('psql'), 'log');
  const log = (): string => readFileSync(logFile, 'utf8');
  const args = [...PLAIN, '--command', '\\warn connected', '--command', env.ENDLESS];
  const child = startInBackground('psql', args, { env, logFile });
  try {
    await until('psql has connected', () => log().includes('connected'), WAIT);
    // A request that arrives before the query does nothing.
    await eventually(() => {
      child.kill('SIGINT');
      assert.match(log(), /ERROR: +The query was canceled/);
    }, WAIT);
  } finally {
    killGroup(child, 'SIGKILL');
  }
}
