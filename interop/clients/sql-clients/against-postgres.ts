/** A real PostgreSQL with the same tables is the reference. It also reads the topics through postgres_fdw. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Client, DatabaseError } from 'pg';
import { type SqlServer, startSqlServer } from '../../connect/connect-databases/sql-servers.ts';
import type { Score } from '../../harness/suite.ts';
import { answeredCalls, patternCalls, refusedCalls } from './edge-calls.ts';
import { type Environment, ORDERS_IN_POSTGRES } from './node.ts';
import {
  compareCalls,
  compareFunctions,
  type Pair,
  sharedFunctions,
  textRowsOf,
} from './same-functions.ts';
import { castCalls, nestedCalls, operatorCalls, syntaxCalls } from './same-operators.ts';
import { toolStatements } from './tool-statements.ts';

const TIME_ZONE = '-c TimeZone=Europe/Prague';
const PATTERN_COUNT = 100;

/** Also the tags and the codes of errors must be the same. */
const session = [
  'DECLARE early CURSOR FOR SELECT 1',
  'BEGIN ISOLATION LEVEL REPEATABLE READ; SHOW transaction_isolation',
  'DECLARE c NO SCROLL CURSOR WITH HOLD FOR SELECT id, country FROM orders ORDER BY id',
  'MOVE 0 IN c; FETCH 2 c; MOVE 0 c; MOVE FORWARD 3000 FROM c; FETCH ABSOLUTE 4000 c; FETCH RELATIVE 2 c',
  'SAVEPOINT s; FETCH missing',
  'FETCH c',
  'ROLLBACK TO s; FETCH NEXT FROM c; COMMIT',
  'MOVE ALL c; FETCH c; CLOSE c; SHOW transaction_isolation',
  'FETCH c',
  'SET search_path = pg_catalog; SELECT count(*) FROM orders',
  "RESET search_path; SET enable_seqscan = false; SHOW enable_seqscan; SHOW work_mem; SELECT current_setting('enable_seqscan')",
  `SELECT to_char(_timestamp, 'FMDay, DD Mon YYYY HH24:MI:SS OF'), to_char(total * 1000, 'FM9,999,990.00'),
    format('%s: %L', id, country), round(total), to_hex(id), concat(id > 10, total - 0.5),
    extract(second FROM _timestamp + INTERVAL '0.25 seconds')::float8, substring(country FROM (id - 11)::int FOR 2),
    pg_typeof(total), pg_typeof(ARRAY[country]), generate_series(1, 2)
  FROM orders WHERE _timestamp >= TO_TIMESTAMP('2026-03-01 01:00:10.000000', 'YYYY-MM-DD HH24:MI:SS.US')
    AND id = ANY('{9,10,11}') ORDER BY id, 11`,
  `SELECT x, rank() OVER (ORDER BY x DESC) AS desc, array_agg(x) OVER (ORDER BY x DESC NULLS LAST)
  FROM (VALUES (1), (NULL), (2)) t(x) ORDER BY t.x desc LIMIT 2`,
  `SELECT percentile_cont(0.25) WITHIN GROUP (ORDER BY round(x) DESC), percentile_cont(0.5) WITHIN GROUP (ORDER BY x)
  FROM (VALUES (1::numeric(5, 0)), (2)) t(x)`,
  `SELECT 'a' <> ALL(tags), NOT 'a' = ANY (t.tags), 'a' = ANY(string_to_array(tags[1], ','))
  FROM (VALUES (1, ARRAY['a']), (2, NULL), (3, ARRAY['b', NULL]), (4, ARRAY[]::text[])) t(id, tags) ORDER BY id`,
];

export async function checkAgainstPostgres(
  score: Score,
  env: Environment,
  { all }: { all: boolean },
): Promise<void> {
  await using server = await startSqlServer('postgresql');
  await server.sql(ORDERS_IN_POSTGRES);
  const address = { host: '127.0.0.1', options: TIME_ZONE };
  const postgres = new Client({
    ...address,
    port: server.port,
    user: 'postgres',
    password: 'secret',
    database: 'shop',
  });
  const ours = new Client({
    ...{ ...address, port: Number(env.PGPORT), user: env.PGUSER, password: env.PGPASSWORD },
    ssl: { ca: readFileSync(env.PGSSLROOTCERT) },
  });
  await Promise.all([postgres.connect(), ours.connect()]);
  await using _ending = {
    [Symbol.asyncDispose]: async () => void (await Promise.all([postgres.end(), ours.end()])),
  };
  const pair = { postgres, ours };
  await score.check('a session has the answers of PostgreSQL', () =>
    compareStatements(pair, session),
  );
  for (const [tool, statements] of Object.entries(toolStatements)) {
    await score.check(`statements like those of ${tool} have the answers of PostgreSQL`, () =>
      compareStatements(pair, statements, { mustSucceed: true }),
    );
  }
  if (all)
    await score.check('each system table has the columns of PostgreSQL', () => compareTables(pair));
  if (all)
    await score.check('a continuous query has the answers of PostgreSQL', () =>
      compareContinuous(pair),
    );
  const names = all ? await sharedFunctions() : ['to_hex', 'to_date', 'substr'];
  await score.check('functions have the answers of PostgreSQL, or fail', async () => {
    const { equalCount, refusedCount, differences } = await compareFunctions(pair, names);
    score.say(`${equalCount} calls have the same answer, and ${refusedCount} are refused`);
    assert.deepEqual(differences.slice(0, 20), []);
    assert.ok(equalCount > refusedCount);
  });
  await score.check("FILTER, nested values and patterns have PostgreSQL's answers, or fail", () =>
    compareEdgeCalls(pair, { all }),
  );
  await score.check('operators and casts have the answers of PostgreSQL, or fail', async () => {
    const lists = all
      ? [
          syntaxCalls,
          ...(await nestedCalls(1, 300)),
          ...castCalls(),
          ...(await operatorCalls(postgres)),
        ]
      : await nestedCalls(1, 20);
    const { equalCount, refusedCount, differences } = await compareCalls(pair, lists);
    score.say(`${equalCount} expressions have the same answer, and ${refusedCount} are refused`);
    assert.deepEqual(differences.slice(0, 20), []);
    assert.ok(equalCount > refusedCount);
  });
  await score.check('postgres_fdw imports the topics, and sends its conditions', () =>
    checkForeignTables(server, env),
  );
}

async function compareEdgeCalls(pair: Pair, { all }: { all: boolean }): Promise<void> {
  assert.deepEqual(await compareCalls(pair, [answeredCalls]), {
    equalCount: answeredCalls.length,
    refusedCount: 0,
    differences: [],
  });
  const refused = (all ? refusedCalls : refusedCalls.slice(0, 2)).map((call) => [call]);
  assert.deepEqual(await compareCalls(pair, refused), {
    equalCount: 0,
    refusedCount: refused.length,
    differences: [],
  });
  if (!all) return;
  const { equalCount, differences } = await compareCalls(pair, await patternCalls(PATTERN_COUNT));
  assert.deepEqual(differences.slice(0, 20), []);
  assert.ok(equalCount > PATTERN_COUNT);
}

async function compareStatements(
  pair: Pair,
  statements: readonly string[],
  { mustSucceed = false } = {},
): Promise<void> {
  for (const text of statements) {
    const [expected, actual] = await Promise.all([
      outcomeOf(pair.postgres, text),
      outcomeOf(pair.ours, text),
    ]);
    const details = `${text}\n${actual.message ?? expected.message ?? ''}`;
    assert.ok(!mustSucceed || expected.message === undefined, details);
    try {
      assert.deepEqual(actual.results, expected.results);
    } catch (error) {
      throw new Error(`${details}\n${String(error)}`, { cause: error });
    }
  }
}

async function outcomeOf(
  client: Client,
  text: string,
): Promise<{ results: unknown; message?: string }> {
  try {
    const results = await client.query({
      text,
      rowMode: 'array',
      types: { getTypeParser: () => String },
    });
    return {
      results: [results].flat().map(({ command, rowCount, rows }) => [command, rowCount, rows]),
    };
  } catch (error) {
    if (error instanceof DatabaseError) return { results: error.code, message: error.message };
    throw error;
  }
}

async function compareContinuous({ postgres, ours }: Pair): Promise<void> {
  const query = `SELECT to_char(_timestamp, 'FMDay IW HH12:MI:SS.MS am OF'), to_date('2026-3-1', 'YYYY-MM-DD'),
    round(total), to_hex(id), concat(id > 10, total - 0.5), format('%s-%3s', country, id),
    date_part('second', _timestamp), substr(country, (id - 11)::int, 3), string_to_array(country, ''),
    json_build_object('id', id, 'at', _timestamp)->>'at', cardinality(ARRAY[id]), to_json(ARRAY[_timestamp]), to_json(ARRAY[total]), regexp_replace(country, 'DE|D', '\\&!')
  FROM orders WHERE id = 10`;
  const expected = await textRowsOf(postgres, query);
  await ours.query(`BEGIN; DECLARE changes CURSOR FOR SUBSCRIBE ${query}`);
  const rows = await textRowsOf(ours, 'FETCH changes');
  await ours.query('ROLLBACK');
  assert.deepEqual(
    rows,
    expected.map((row) => ['1', ...row]),
  );
}

async function compareTables({ postgres, ours }: Pair): Promise<void> {
  const { rows } = await postgres.query<{
    name: string;
  }>(`SELECT table_schema || '.' || table_name AS name
    FROM information_schema.tables WHERE table_schema IN ('pg_catalog', 'information_schema')`);
  assert.ok(rows.length > 200);
  for (const { name } of rows) {
    const columnsIn = async (client: Client) =>
      (await client.query(`SELECT * FROM ${name} LIMIT 0`)).fields.map((field) => field.name);
    assert.deepEqual(await columnsIn(ours), await columnsIn(postgres), name);
  }
}

async function checkForeignTables(server: SqlServer, env: Environment): Promise<void> {
  // Without these two names, libpq would look into a home directory that the server may not read.
  await server.sql(`CREATE EXTENSION postgres_fdw; CREATE SCHEMA topics;
    CREATE SERVER odradek FOREIGN DATA WRAPPER postgres_fdw
      OPTIONS (host '${env.PGHOST}', port '${env.PGPORT}', dbname 'odradek', fetch_size '2000',
        sslmode 'require', sslcert 'none', sslrootcert 'none');
    CREATE USER MAPPING FOR postgres SERVER odradek OPTIONS (user '${env.PGUSER}', password '${env.PGPASSWORD}');
    IMPORT FOREIGN SCHEMA public FROM SERVER odradek INTO topics`);
  for (const query of [
    'SELECT id, country, total, _timestamp FROM topics.orders ORDER BY id',
    `SELECT country, count(*), max(id) FROM topics.orders
      WHERE (id / 2 = 4 OR id IN (20, 21)) AND country || '_' LIKE '%\\_' AND country NOT LIKE 'D\\E' GROUP BY 1`,
  ]) {
    assert.deepEqual(
      await server.sql(query),
      await server.sql(query.replace('topics.', 'public.')),
    );
  }
}
