/** Publications, slots and the other things that only PostgreSQL has. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Decimal, type Struct, schemas } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import { next, openTrial, restart, showsProblem } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, fields, jdbcOf, openSink, openSource } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';

/** In a database without the slots of other checks. */
async function ownDatabase(server: SqlServer, name: string) {
  await server.sql(`CREATE DATABASE ${name}`);
  const config = (table: string) => ({
    ...captureOf(server, table),
    'database.dbname': name,
    'publication.name': 'common',
  });
  return { config, sql: (text: string) => server.sql(text, name) };
}

export const publicationChecks: Checks<SqlServer> = {
  async 'a trial and a lone snapshot leave no slot and no publication'(server) {
    const { config, sql } = await ownDatabase(server, 'untouched');
    await sql('CREATE TABLE bare AS SELECT 1 AS id');
    const own = { ...config('bare'), 'publication.autocreate.mode': 'all_tables' };
    await using trial = await openTrial(own);
    await using lone = await openSource({ ...own, 'snapshot.mode': 'initial_only' });
    assert.deepEqual([(await trial.takeUpTo(2)).length, (await lone.takeUpTo(2)).length], [1, 1]);
    const traces = `SELECT pubname FROM pg_publication
      UNION SELECT slot_name FROM pg_replication_slots WHERE database = 'untouched'`;
    assert.deepEqual(await sql(traces), []);
  },

  async 'an upsert does not change a row whose key differs in case'(server) {
    await server.sql(
      'CREATE EXTENSION IF NOT EXISTS citext; CREATE TABLE cased (id citext PRIMARY KEY, n int); GRANT ALL ON cased TO PUBLIC',
    );
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'cased' });
    for (const n of [1, 2]) await sink.write([{ key: 'ab', value: { n } }]);
    await assert.rejects(sink.write([{ key: 'AB', value: { n: 3 } }]), /a row has another key/);
    assert.deepEqual(await server.sql('SELECT id, n FROM cased'), [['ab', '2']]);
  },

  async 'numerics keep their zeros outside the key, and dropped array bounds are in the status'(
    server,
  ) {
    const { config, sql } = await ownDatabase(server, 'exact');
    await sql(`CREATE TABLE bounded (id numeric PRIMARY KEY, n numeric, a int[], b int[]);
      INSERT INTO bounded VALUES (1.0, 1.0, '[0:1]={7,8}', '{7,8}')`);
    await using source = await openSource(config('bounded'));
    assert.deepEqual(fields(await source.take(1), 'after'), [
      {
        id: { scale: 0, value: 'AQ==' },
        n: { scale: 1, value: 'Cg==' },
        a: [7, 8],
        b: [7, 8],
      },
    ]);
    await showsProblem(source, /bounded\.a has arrays whose first index is not 1/);
    assert.doesNotMatch([...source.problems.values()].join(), /bounded\.b/);
    await sql('UPDATE bounded SET b[0] = 6');
    await source.take(1);
    await showsProblem(source, /bounded\.b has arrays/);
  },

  async 'a column may be called __proto__'(server) {
    const { config, sql } = await ownDatabase(server, 'odd_name');
    await sql(
      'CREATE TABLE proto (id int PRIMARY KEY, __proto__ int); INSERT INTO proto VALUES (1, 7)',
    );
    await using source = await openSource(config('proto'));
    const [after] = fields(await source.take(1), 'after');
    assert.equal(JSON.stringify(after), '{"id":1,"__proto__":7}');
  },

  async 'a column is described only when the commit that adds it can be seen'(server) {
    const { config, sql } = await ownDatabase(server, 'awaiting');
    await sql('CREATE TABLE promo (id int PRIMARY KEY); INSERT INTO promo VALUES (0)');
    await using source = await openSource(config('promo'));
    await source.take(1);
    await sql('INSERT INTO promo VALUES (1)');
    await source.take(1);
    const waitFor = async (standby: string): Promise<void> => {
      await sql(`ALTER SYSTEM SET synchronous_standby_names = '${standby}'`);
      await sql('SELECT pg_reload_conf()');
      await sleep(1000);
    };
    await waitFor('absent');
    const taken = source.take(1);
    const committed = sql(
      'CREATE DOMAIN few AS int; ALTER TABLE promo ADD n few; INSERT INTO promo VALUES (2, 5)',
    );
    await sleep(1500);
    await Promise.all([waitFor(''), committed]);
    const [event] = await taken;
    assert.deepEqual((event?.value as Struct | undefined)?.['after'], { id: 2, n: 5 });
  },

  async 'a copy that is restored under a running sink is named in the status'(server) {
    const create =
      'CREATE TABLE restored (id int PRIMARY KEY, n int); GRANT ALL ON restored TO shop';
    await server.sql(create);
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'restored' });
    await sink.write([{ key: 1, value: { n: 1 } }]);
    await server.sql(`DROP TABLE restored; ${create}`);
    await eventually(async () => {
      await sink.write([{ key: 2, value: { n: 2 } }]);
      assert.match([...sink.problems.values()].join(), /"restored" was replaced/);
    });
  },

  async 'a key with a column that the log lacks is refused'(server) {
    const { config, sql } = await ownDatabase(server, 'halved');
    await sql(`CREATE TABLE batch (store int, code text, norm text GENERATED ALWAYS AS (upper(code)) STORED, PRIMARY KEY (store, norm));
      CREATE TABLE stock (store int, sku text, count int, PRIMARY KEY (store, sku));
      INSERT INTO batch VALUES (1, 'a'); INSERT INTO stock VALUES (1, 'a', 1);
      CREATE PUBLICATION common FOR TABLE batch, stock (store, count)`);
    const firstOf = async (table: string, more = {}) => {
      const fixed = { 'publication.autocreate.mode': 'disabled', 'snapshot.mode': 'initial_only' };
      await using source = await openSource({ ...config(table), ...fixed, ...more });
      return (await source.take(1))[0]?.key;
    };
    await assert.rejects(firstOf('batch'), /key column norm of public.batch/);
    await assert.rejects(firstOf('stock'), /key column sku of public.stock/);
    const chosen = { 'message.key.columns': 'public.batch:store,code' };
    assert.deepEqual(await firstOf('batch', chosen), { store: 1, code: 'a' });
  },

  async 'a replication connection that is silent is named in the status'(server) {
    const { config, sql } = await ownDatabase(server, 'silent');
    await sql('CREATE TABLE calm (id int PRIMARY KEY); INSERT INTO calm VALUES (1)');
    await using source = await openSource(config('calm'));
    await source.take(1);
    await sql('INSERT INTO calm VALUES (2)');
    await source.take(1);
    const [[pid] = []] = await sql(
      "SELECT active_pid FROM pg_replication_slots WHERE slot_name = 'calm'",
    );
    process.kill(Number(pid), 'SIGSTOP');
    try {
      await showsProblem(source, /sent nothing on the replication connection/);
    } finally {
      process.kill(Number(pid), 'SIGCONT');
    }
    await eventually(() => assert.deepEqual([...source.problems.values()], []));
  },

  async 'the sink fails where row security would hide its deletes, and writes times before the year 1'(
    server,
  ) {
    await server.sql(`CREATE TABLE policed (id int PRIMARY KEY, at timestamptz);
      CREATE ROLE clerk LOGIN PASSWORD 'clerk'; GRANT ALL ON policed TO clerk; ALTER TABLE policed ENABLE ROW LEVEL SECURITY;
      CREATE POLICY reads ON policed FOR SELECT USING (true); CREATE POLICY adds ON policed FOR INSERT WITH CHECK (true)`);
    const login = { 'connection.user': 'clerk', 'connection.password': 'clerk' };
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), ...login, topics: 'policed' });
    const valueSchema = schemas.struct({
      at: { ...schemas.string, name: 'io.debezium.time.ZonedTimestamp' },
    });
    await sink.write([{ key: 1, value: { at: '-000043-03-15T12:00:00.000000Z' }, valueSchema }]);
    assert.deepEqual(await server.sql("SELECT at = '0044-03-15 12:00+00 BC' FROM policed"), [
      ['t'],
    ]);
    await assert.rejects(sink.write([{ key: 1, value: null }]), /lets this user delete no row/);
    await server.sql('CREATE POLICY removes ON policed FOR DELETE TO clerk USING (true)');
    await sink.restart();
    await sink.write([{ key: 1, value: null }]);
    assert.deepEqual(await server.sql('SELECT id FROM policed'), []);
  },

  async 'the sink keeps a time in an interval, and does not round money'(server) {
    await server.sql(
      'CREATE TABLE hired (id int PRIMARY KEY, span interval, fee money); GRANT ALL ON hired TO shop',
    );
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'hired' });
    const span = { ...schemas.int64, name: 'io.debezium.time.MicroTime' };
    const valueSchema = schemas.struct({ span, fee: schemas.decimal(4) });
    const write = (fee: string) =>
      sink.write([
        { key: 1, value: { span: -5_400_000_000n, fee: Decimal.parse(fee) }, valueSchema },
      ]);
    await write('1.2300');
    assert.deepEqual(await server.sql('SELECT span::text, fee::numeric FROM hired'), [
      ['-01:30:00', '1.23'],
    ]);
    await assert.rejects(write('1.2345'), /would round a decimal/);
  },

  async 'the sink names text in a binary column, and tables that share a copy'(server) {
    await server.sql(
      'CREATE TABLE plan (id int PRIMARY KEY, photo bytea); GRANT ALL ON plan TO shop',
    );
    const { 'connection.url': url = '', 'connection.password': password = '' } = jdbcOf(
      server,
      'sink',
    );
    await using sink = await openSink({
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      'connection.url': url,
      'connection.username': 'shop',
      'connection.password': password,
      topics: 'plan,Plan',
    });
    const valueSchema = schemas.struct({ id: schemas.int32, photo: schemas.string });
    await sink.write(
      ['plan', 'Plan'].map((topic, id) => ({ topic, value: { id, photo: 'AP8=' }, valueSchema })),
    );
    assert.match(
      [...sink.problems.values()].join(),
      /Base64.*plan and Plan are both written to plan/,
    );
  },

  async 'two connectors share a publication, and only a lone one removes tables'(server) {
    const { config, sql } = await ownDatabase(server, 'sharing');
    await sql(`CREATE TABLE one (id int PRIMARY KEY); CREATE TABLE two (id int PRIMARY KEY);
      INSERT INTO one VALUES (1); INSERT INTO two VALUES (1)`);
    await using one = await openSource(config('one'));
    await one.take(1);
    await using two = await openSource(config('two'));
    await two.take(1);
    await sql('INSERT INTO two VALUES (2)');
    await two.take(1);
    await sql('INSERT INTO one VALUES (3)');
    assert.deepEqual(await next(one, 1), ['c 3']);
    await two.stop();
    await eventually(() => sql("SELECT pg_drop_replication_slot('two')"));
    await restart(server, one);
    await eventually(async () =>
      assert.deepEqual(await sql('SELECT tablename FROM pg_publication_tables'), [['one']]),
    );
  },

  async 'a partitioned table is named in the status, and captured once the setting is on'(server) {
    const { config, sql } = await ownDatabase(server, 'parted');
    await sql(`CREATE TABLE sales (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE sales_all PARTITION OF sales DEFAULT; INSERT INTO sales VALUES (1)`);
    await using source = await openSource(config('sales'));
    await showsProblem(source, /public.sales is partitioned: set publish.via.partition.root=true/);
    await restart(server, source, { 'publish.via.partition.root': 'true' });
    assert.deepEqual(await next(source, 1), ['r 1']);
    await sql('INSERT INTO sales VALUES (2)');
    const [record] = await source.take(1);
    assert.deepEqual([record?.topic, [...source.problems]], ['shop.public.sales', []]);
  },

  async 'a partitioned table is named if a pattern matches it and not its partitions'(server) {
    const { config, sql } = await ownDatabase(server, 'hidden');
    await sql(`CREATE TABLE clients (id int PRIMARY KEY); CREATE SCHEMA parts;
      CREATE TABLE sales (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE parts.sales_all PARTITION OF sales DEFAULT`);
    await using source = await openSource({
      ...config('clients'),
      'table.include.list': 'public[.](clients|sales)',
    });
    const problem = /public.sales matches the lists, but is not captured: .* is partitioned/;
    await showsProblem(source, problem);
    await restart(server, source, { 'table.include.list': '', 'schema.include.list': 'public' });
    await showsProblem(source, problem);
  },

  async 'a new table is published while the task runs, with or without a key'(server) {
    await server.sql(`CREATE TABLE new_a (id int PRIMARY KEY); INSERT INTO new_a VALUES (1);
      CREATE TABLE nudges (id text, type text, data text)`);
    await using source = await openSource({
      ...captureOf(server, 'new_a'),
      'table.include.list': 'public.new_.',
      // A signal brings the next look at the tables forward.
      'signal.data.collection': 'public.nudges',
    });
    await source.take(1);
    await server.sql('INSERT INTO new_a VALUES (2)');
    await source.take(1);
    await server.sql(`CREATE TABLE new_b (id int PRIMARY KEY); INSERT INTO new_b VALUES (3);
      CREATE TABLE new_c AS SELECT 4 AS id; INSERT INTO nudges VALUES ('1', 'log', NULL)`);
    assert.deepEqual(await next(source, 2), ['r 3', 'r 4']);
    await server.sql('UPDATE new_c SET id = 5; DELETE FROM new_b');
    assert.deepEqual(await next(source, 2), ['u 5', 'd 3']);
  },

  async 'a table that leaves the publication is in the status, and so is its return'(server) {
    await server.sql(`CREATE TABLE roam_a (id int PRIMARY KEY); INSERT INTO roam_a VALUES (1);
      CREATE TABLE roam_b (id int PRIMARY KEY); CREATE PUBLICATION roam FOR TABLE roam_a, roam_b`);
    await using source = await openSource({
      ...captureOf(server, 'roam_a'),
      'table.include.list': 'public.roam_.',
      'publication.name': 'roam',
      'publication.autocreate.mode': 'disabled',
    });
    await source.take(1);
    await server.sql('INSERT INTO roam_b VALUES (2)');
    await source.take(1);
    assert.deepEqual([...source.problems], []);
    await server.sql('ALTER PUBLICATION roam DROP TABLE roam_b');
    await restart(server, source);
    await server.sql('INSERT INTO roam_a VALUES (3)');
    await source.take(1);
    await showsProblem(source, /^public.roam_b matches the lists, but is not captured: run ALTER/);
    await server.sql('ALTER PUBLICATION roam ADD TABLE roam_b');
    await restart(server, source);
    await showsProblem(
      source,
      /^public.roam_b was not captured for a time, so copies may have rows/,
    );
  },

  async 'a type that is dropped before its changes are read gives a snapshot'(server) {
    await server.sql(`CREATE DOMAIN picture AS bytea;
      CREATE TABLE framed (id int PRIMARY KEY, image picture); INSERT INTO framed VALUES (1, 'a')`);
    await using source = await openSource(captureOf(server, 'framed'));
    await source.take(1);
    source.commit();
    await source.stop();
    await server.sql("INSERT INTO framed VALUES (2, 'b')");
    await server.sql('ALTER TABLE framed ALTER image TYPE bytea; DROP DOMAIN picture');
    await restart(server, source);
    assert.deepEqual(await next(source, 3), ['c 2 \\x62', 'r 1 a', 'r 2 b']);
    assert.deepEqual([...source.problems], []);
  },

  async 'row security stops a snapshot instead of hiding rows'(server) {
    await server.sql(`CREATE TABLE guarded AS SELECT generate_series(1, 2) AS id;
      ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON guarded USING (id = 1);
      CREATE USER reader REPLICATION PASSWORD 'secret'; GRANT SELECT ON guarded TO reader;
      CREATE PUBLICATION guarded FOR TABLE guarded WITH (publish = 'insert')`);
    await using source = await openSource({
      ...captureOf(server, 'guarded'),
      'database.user': 'reader',
    });
    await assert.rejects(source.take(1), /row security would hide rows of guarded.*BYPASSRLS/);
    await server.sql('ALTER ROLE reader BYPASSRLS');
    await restart(server, source);
    assert.deepEqual(await next(source, 2), ['r 1', 'r 2']);
    await showsProblem(source, /the publication guarded leaves out update, delete/);
  },

  async 'an unchanged long value is fetched where a placeholder would do harm'(server) {
    await server.sql(`CREATE TABLE toasted (id int PRIMARY KEY, body text, series float8[]);
      ALTER TABLE toasted ALTER body SET STORAGE EXTERNAL, ALTER series SET STORAGE EXTERNAL;
      INSERT INTO toasted VALUES (1, repeat('x', 9000), array_fill(0.5, ARRAY[2000]))`);
    await using source = await openSource(captureOf(server, 'toasted'));
    const [row] = fields(await source.take(1), 'after') as Struct[];
    await server.sql('UPDATE toasted SET id = 1');
    assert.deepEqual(fields(await source.take(1), 'after'), [
      { ...row, body: '__debezium_unavailable_value' },
    ]);
    await server.sql('UPDATE toasted SET id = 2');
    assert.deepEqual(fields(await source.take(3), 'after')[2], { ...row, id: 2 });
  },

  async 'the status names a table whose events have a placeholder'(server) {
    await server.sql(`CREATE TABLE prosy (id int PRIMARY KEY, body text);
      ALTER TABLE prosy ALTER body SET STORAGE EXTERNAL; INSERT INTO prosy VALUES (1, repeat('x', 9000))`);
    const cases = [
      [{}, /^events of public.prosy have __debezium_unavailable_value .*IDENTITY FULL/],
      [{ 'unavailable.value.warning': 'false' }, /^$/],
      [{ 'column.exclude.list': 'public.prosy.body' }, /^$/],
    ] as const;
    for (const [settings, expected] of cases) {
      await using source = await openSource({ ...captureOf(server, 'prosy'), ...settings });
      await source.take(1);
      await server.sql('UPDATE prosy SET id = 1');
      await source.take(1);
      assert.match([...source.problems.values()].join(), expected);
      await source.stop();
      await eventually(() => server.sql("SELECT pg_drop_replication_slot('prosy')"));
    }
  },

  async 'an update is in the status if the replica identity lacks the key'(server) {
    await server.sql(`CREATE TABLE coded_a (id int PRIMARY KEY, code text NOT NULL UNIQUE);
      ALTER TABLE coded_a REPLICA IDENTITY USING INDEX coded_a_code_key;
      CREATE TABLE coded_b (LIKE coded_a INCLUDING INDEXES);
      CREATE TABLE coded_c (LIKE coded_a INCLUDING INDEXES); ALTER TABLE coded_c REPLICA IDENTITY FULL;
      CREATE TABLE coded_d (LIKE coded_a INCLUDING INDEXES)`);
    const each = (statement: string) =>
      server.sql([...'abcd'].map((end) => statement.replace('?', `coded_${end}`)).join(';'));
    await each("INSERT INTO ? VALUES (1, 'x')");
    await using source = await openSource({
      ...captureOf(server, 'coded_a'),
      'table.include.list': 'public.coded_.',
      'message.key.columns': 'public.coded_[bc]:code',
    });
    await source.take(4);
    await each('UPDATE ? SET code = code');
    await source.take(4);
    assert.deepEqual(
      [...source.problems.values()].map((text) => /of (\S+) lacks the old key/.exec(text)?.[1]),
      ['public.coded_a', 'public.coded_b'],
    );
  },

  async 'the replica identity of a partition counts, not that of its table'(server) {
    await server.sql(`CREATE TABLE halves (id int PRIMARY KEY, code text, body text) PARTITION BY RANGE (id);
      ALTER TABLE halves ALTER body SET STORAGE EXTERNAL;
      CREATE TABLE halves_low PARTITION OF halves FOR VALUES FROM (0) TO (10);
      CREATE TABLE halves_high PARTITION OF halves DEFAULT;
      ALTER TABLE halves REPLICA IDENTITY FULL; ALTER TABLE halves_low REPLICA IDENTITY FULL;
      INSERT INTO halves VALUES (1, 'a', ''), (11, 'b', repeat('x', 9000))`);
    await using source = await openSource({
      ...captureOf(server, 'halves'),
      'publish.via.partition.root': 'true',
    });
    await source.take(2);
    await server.sql('UPDATE halves SET id = 12 WHERE id = 11');
    const [, , moved] = fields(await source.take(3), 'after');
    assert.deepEqual(moved, { id: 12, code: 'b', body: 'x'.repeat(9000) });
    await restart(server, source, { 'message.key.columns': 'public.halves:code' });
    await server.sql("UPDATE halves SET code = 'c' WHERE id = 1");
    assert.deepEqual(await next(source, 3), ['d a', 'tombstone a', 'c 1 c ']);
    await showsProblem(source, /the keys of public.halves have other names or types/);
    assert.deepEqual([...source.problems.keys()], ['capture.surplus-rows public.halves']);
    await server.sql("UPDATE halves SET id = 13, code = 'd', body = '' WHERE id = 12");
    assert.deepEqual(await next(source, 1), ['u 13 d ']);
    await showsProblem(source, /public.halves lacks the old key.*each of its partitions/);
  },

  async 'an unlogged partition is in the status, and is read when it is logged again'(server) {
    await server.sql(`CREATE TABLE staged (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE staged_low PARTITION OF staged FOR VALUES FROM (0) TO (10);
      CREATE UNLOGGED TABLE staged_high PARTITION OF staged DEFAULT; INSERT INTO staged VALUES (1)`);
    await using source = await openSource({
      ...captureOf(server, 'staged'),
      'publish.via.partition.root': 'true',
    });
    await source.take(1);
    await showsProblem(source, /SET LOGGED for public.staged_high/);
    source.commit();
    await source.stop();
    await server.sql('INSERT INTO staged VALUES (11); ALTER TABLE staged_high SET LOGGED');
    await restart(server, source);
    assert.deepEqual(await next(source, 1), ['r 11']);
    assert.match([...source.problems.values()].join(), /^the partition staged_high was unlogged/);
  },

  async 'a table that was unlogged for a time may have lost deletes'(server) {
    const { config, sql } = await ownDatabase(server, 'bulk');
    await sql(`CREATE TABLE loaded (id int PRIMARY KEY); CREATE TABLE loud (LIKE loaded);
      INSERT INTO loaded VALUES (1); CREATE PUBLICATION common FOR ALL TABLES`);
    await using source = await openSource({
      ...config('loaded'),
      'table.include.list': 'public.lo.*',
      'publication.autocreate.mode': 'all_tables',
    });
    await source.take(1);
    await sql('ALTER TABLE loaded SET UNLOGGED; INSERT INTO loud VALUES (5)');
    await restart(server, source);
    await source.take(1);
    await sql('UPDATE loaded SET id = 2; ALTER TABLE loaded SET LOGGED');
    await restart(server, source);
    assert.deepEqual(await next(source, 1), ['r 2']);
    await showsProblem(source, /public.loaded was not captured for a time/);
  },

  async 'an update of a deferrable key is in the status'(server) {
    await server.sql(`CREATE TABLE shifted (id int PRIMARY KEY DEFERRABLE);
      ALTER TABLE shifted REPLICA IDENTITY FULL; INSERT INTO shifted VALUES (1), (2)`);
    await using source = await openSource(captureOf(server, 'shifted'));
    await source.take(2);
    await server.sql('UPDATE shifted SET id = id + 1');
    await source.take(6);
    await showsProblem(source, /a deferrable key of public.shifted was updated/);
  },
};
