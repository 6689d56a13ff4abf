/** Nothing that the PostgreSQL source publishes makes the application's writes fail, and no gap is silent. */
import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { crash, next, restart } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, openSource } from './examples.ts';
import { type SqlServer, startStandby } from './sql-servers.ts';

const NO_IDENTITY = 'REPLICA IDENTITY NOTHING';
/** Each has the columns `id` and `n`. */
const shapes: Readonly<Record<string, string>> = {
  keyed: 'CREATE TABLE ? (id int PRIMARY KEY, n int)',
  keyless: 'CREATE TABLE ? (id int, n int)',
  unique: 'CREATE TABLE ? (id int NOT NULL UNIQUE, n int)',
  deferrable: 'CREATE TABLE ? (id int PRIMARY KEY DEFERRABLE, n int)',
  nothing: 'CREATE TABLE ? (id int PRIMARY KEY, n int); ALTER TABLE ? REPLICA IDENTITY NOTHING',
  whole: 'CREATE TABLE ? (id int, n int); ALTER TABLE ? REPLICA IDENTITY FULL',
  generated: `CREATE TABLE ? (id int PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) STORED);
    ALTER TABLE ? REPLICA IDENTITY FULL`,
  lost_index: `CREATE TABLE ? (id int NOT NULL, n int); CREATE UNIQUE INDEX ?_i ON ? (id);
    ALTER TABLE ? REPLICA IDENTITY USING INDEX ?_i; DROP INDEX ?_i`,
  parted: `CREATE TABLE ? (id int, n int) PARTITION BY RANGE (id); ALTER TABLE ? REPLICA IDENTITY FULL;
    CREATE TABLE ?_all PARTITION OF ? DEFAULT`,
};
const shapesOf18: Readonly<Record<string, string>> = {
  virtual_keyless: 'CREATE TABLE ? (id int, n int, twice int GENERATED ALWAYS AS (n * 2) VIRTUAL)',
  virtual: `CREATE TABLE ? (id int PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) VIRTUAL);
    ALTER TABLE ? REPLICA IDENTITY FULL`,
};

export async function ownDatabase(server: SqlServer, name: string) {
  await server.sql(`CREATE DATABASE ${name}`);
  const {
    'table.include.list': _,
    'publication.autocreate.mode': __,
    ...rest
  } = captureOf(server, name);
  const sql = (text: string) => server.sql(text, name);
  await sql('CREATE TABLE marks (id int PRIMARY KEY); INSERT INTO marks VALUES (0)');
  return { config: { ...rest, 'database.dbname': name }, sql };
}

async function versionOf({ sql }: SqlServer): Promise<number> {
  return Number.parseInt((await sql('SHOW server_version'))[0]?.[0] ?? '', 10);
}

export const harmlessChecks: Checks<SqlServer> = {
  async 'the application can write to tables of any shape, whenever they are created'(server) {
    const all = Object.entries({ ...shapes, ...((await versionOf(server)) >= 18 && shapesOf18) });
    for (const [seed, mode] of ['all_tables', 'filtered'].entries()) {
      const { config, sql } = await ownDatabase(server, `shapes_${seed}`);
      const [order = []] = await fc.sample(fc.shuffledSubarray(all, { minLength: all.length }), {
        seed,
        numRuns: 1,
      });
      const tables: string[] = [];
      const create = async (prefix: string): Promise<void> => {
        for (const [shape, statements] of order) {
          tables.push(`${prefix}_${shape}`);
          await sql(statements.replaceAll('?', `${prefix}_${shape}`));
        }
      };
      let mark = 0;
      const writeAll = async (): Promise<void> => {
        for (const table of tables)
          await sql(
            `INSERT INTO ${table} (id, n) VALUES (1, 1); UPDATE ${table} SET n = 2; DELETE FROM ${table}`,
          );
        await sql(`INSERT INTO marks VALUES (${--mark})`);
        while ((await next(source, 1))[0] !== `c ${mark}`);
      };
      await create('early');
      await using source = await openSource({
        ...config,
        'publication.autocreate.mode': mode,
        'publish.via.partition.root': String(seed === 1),
      });
      await source.take(1);
      await writeAll();
      await create('late');
      await writeAll();
      await restart(server, source);
      await writeAll();
      const published = await sql('SELECT DISTINCT tablename FROM pg_publication_tables');
      assert.equal(published.length, tables.length + 1);
      await writeAll();
    }
  },

  async 'a table without a key has all its changes captured, and a busy one is not held up'(
    server,
  ) {
    const { config, sql } = await ownDatabase(server, 'identified');
    await sql('CREATE TABLE tags (id int); CREATE TABLE busy (id int)');
    const report = sql('BEGIN; SELECT FROM busy; SELECT pg_sleep(600)').catch(() => []);
    const reporter =
      "FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND datname = 'identified'";
    await eventually(async () => assert.equal((await sql(`SELECT ${reporter}`)).length, 1));
    await using source = await openSource(config);
    await source.take(1);
    await sql(
      'INSERT INTO busy VALUES (7); INSERT INTO tags VALUES (1); UPDATE tags SET id = 2; DELETE FROM tags',
    );
    assert.deepEqual(await next(source, 4), ['c 1', 'u 2', 'd', 'tombstone']);
    assert.deepEqual(
      [...source.problems.keys()],
      ['postgresql.table-without-identity public.busy'],
    );
    assert.match([...source.problems.values()].join(), /FULL has failed: .*lock timeout/);
    await sql(`SELECT pg_cancel_backend(pid) ${reporter}`);
    await report;
    await restart(server, source);
    assert.deepEqual(await next(source, 1), ['r 7']);
    await sql('DELETE FROM busy');
    assert.deepEqual([await next(source, 1), [...source.problems]], [['d'], []]);
  },

  async 'a table without an identity has its inserts captured, and all changes once it has one'(
    server,
  ) {
    const { config, sql } = await ownDatabase(server, 'joining');
    await sql(`CREATE TABLE tags (id int); ALTER TABLE tags ${NO_IDENTITY}`);
    await using source = await openSource(config);
    await source.take(1);
    await sql('INSERT INTO tags VALUES (1)');
    assert.deepEqual(await next(source, 1), ['c 1']);
    assert.deepEqual([...source.problems.keys()], ['postgresql.inserts-only public.tags']);
    await sql('UPDATE tags SET id = 2');
    await eventually(async () => {
      await restart(server, source);
      await sql('INSERT INTO tags VALUES (3)');
      await source.take(1);
      assert.ok(source.problems.has('postgresql.updates-missed public.tags'));
    });
    await sql(
      'DELETE FROM tags WHERE id = 3; ALTER TABLE tags ADD PRIMARY KEY (id), REPLICA IDENTITY DEFAULT',
    );
    await restart(server, source);
    assert.deepEqual(await next(source, 1), ['r 2']);
    await sql('DELETE FROM tags');
    assert.deepEqual(await next(source, 1), ['d 2']);
    assert.doesNotMatch([...source.problems.keys()].join(), /postgresql\./);
  },

  async 'with an older slot, a table without an identity is neither added nor removed'(server) {
    const { config, sql } = await ownDatabase(server, 'elder');
    await sql(`CREATE TABLE journal (id int); ALTER TABLE journal ${NO_IDENTITY}`);
    await sql('CREATE PUBLICATION elder FOR TABLE marks, journal');
    await sql("SELECT pg_create_logical_replication_slot('elder', 'pgoutput')");
    await sql(`CREATE TABLE tags (id int); ALTER TABLE tags ${NO_IDENTITY}`);
    await using source = await openSource({ ...config, 'publication.autocreate.mode': 'filtered' });
    await source.take(1);
    await sql('DELETE FROM tags; INSERT INTO journal VALUES (1)');
    assert.deepEqual(await next(source, 1), ['c 1']);
    assert.deepEqual([...source.problems.keys()].sort(), [
      'postgresql.table-without-identity public.tags',
      'postgresql.writes-refused public.journal',
    ]);
  },

  async "a table of another owner is named, and does not stop the others' capture"(server) {
    const { config, sql } = await ownDatabase(server, 'owned');
    await sql(`CREATE USER keeper REPLICATION PASSWORD 'secret'; GRANT CREATE ON DATABASE owned TO keeper;
      ALTER TABLE marks OWNER TO keeper; CREATE TABLE scratch (id int PRIMARY KEY); INSERT INTO scratch VALUES (7)`);
    await using source = await openSource({ ...config, 'database.user': 'keeper' });
    assert.deepEqual(await next(source, 1), ['r 0']);
    await restart(server, source);
    await sql('INSERT INTO marks VALUES (1)');
    assert.deepEqual(await next(source, 1), ['c 1']);
    assert.deepEqual([...source.problems.keys()], ['postgresql.cannot-publish public.scratch']);
    await sql('ALTER TABLE scratch OWNER TO keeper');
    assert.deepEqual([await next(source, 1), [...source.problems]], [['r 7'], []]);
  },

  async 'a new table that a migration has locked is named as locked, and captured afterwards'(
    server,
  ) {
    const { config, sql } = await ownDatabase(server, 'migrating');
    await using source = await openSource(config);
    await source.take(1);
    const migration =
      sql(`BEGIN; CREATE TABLE fresh (id int PRIMARY KEY); INSERT INTO fresh VALUES (7); COMMIT;
      BEGIN; LOCK fresh IN SHARE MODE; SELECT pg_sleep(600)`).catch(() => []);
    const first = next(source, 1);
    await eventually(() =>
      assert.deepEqual([...source.problems.keys()], ['postgresql.table-locked public.fresh']),
    );
    await sql(
      "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND datname = 'migrating'",
    );
    await migration;
    await sql('INSERT INTO marks VALUES (1)');
    assert.deepEqual(await first, ['c 1']);
    await restart(server, source);
    assert.deepEqual([await next(source, 1), [...source.problems]], [['r 7'], []]);
  },

  async 'a slot that was created before the publication works'(server) {
    const { config, sql } = await ownDatabase(server, 'prepared');
    await sql("SELECT pg_create_logical_replication_slot('prepared', 'pgoutput')");
    await sql('INSERT INTO marks VALUES (1)');
    const open = sql('BEGIN; INSERT INTO marks VALUES (2); SELECT pg_sleep(1); COMMIT');
    await eventually(async () =>
      assert.equal(
        (await sql("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'")).length,
        1,
      ),
    );
    await using source = await openSource(config);
    assert.deepEqual(await next(source, 3), ['r 0', 'r 1', 'r 2']);
    await open;
    await sql('INSERT INTO marks VALUES (3)');
    assert.deepEqual(await next(source, 1), ['c 3']);
  },

  async 'changes from a time without the publication are not passed over'(server) {
    const { config, sql } = await ownDatabase(server, 'republished');
    await using source = await openSource(config);
    await source.take(1);
    await sql('INSERT INTO marks VALUES (1)');
    await source.take(1);
    await sql(`BEGIN; DROP PUBLICATION republished; COMMIT; BEGIN; DELETE FROM marks; COMMIT;
      CREATE PUBLICATION republished FOR ALL TABLES; INSERT INTO marks VALUES (2)`);
    await assert.rejects(source.take(1), /republished does not exist/);
  },

  async 'a slot with an offset is not moved past a missing publication'(server) {
    const { config, sql } = await ownDatabase(server, 'unmoved');
    await using source = await openSource({ ...config, 'snapshot.mode': 'always' });
    await source.take(1);
    source.commit();
    await source.stop();
    await sql('DROP PUBLICATION unmoved');
    await sql('DELETE FROM marks');
    await restart(server, source);
    await assert.rejects(source.take(1), /unmoved does not exist at the slot's position/);
  },

  async 'a generated column is left out of snapshots and of changes'(server) {
    const { config, sql } = await ownDatabase(server, 'doubling');
    await sql(
      `${shapes['generated']?.replaceAll('?', 'doubled')}; INSERT INTO doubled VALUES (1, 1)`,
    );
    await using source = await openSource({ ...config, 'table.include.list': 'public.doubled' });
    assert.deepEqual(await next(source, 1), ['r 1 1']);
    await sql('UPDATE doubled SET n = 2; INSERT INTO doubled VALUES (2, 2)');
    assert.deepEqual(await next(source, 2), ['u 1 2', 'c 2 2']);
    await restart(server, source);
    await sql('DELETE FROM doubled WHERE id = 1');
    assert.deepEqual([await next(source, 1), [...source.problems]], [['d 1'], []]);
  },

  async 'a failover slot goes on at the promoted standby, or is refused by an old server'(server) {
    const { config, sql } = await ownDatabase(server, 'promoted');
    const settings = { ...config, 'slot.failover': 'true' };
    if ((await versionOf(server)) < 17)
      return assert.rejects(openSource(settings), /slot.failover needs PostgreSQL 17/);
    await using standby = await startStandby(server);
    await using source = await openSource(settings);
    await source.take(1);
    let count = 0;
    const isCopied =
      "SELECT FROM pg_replication_slots WHERE slot_name = 'promoted' AND synced AND NOT temporary";
    // The standby keeps a slot only once that has moved past what the standby has cleaned up.
    await eventually(
      async () => {
        await sql(`INSERT INTO marks VALUES (${++count}); SELECT pg_log_standby_snapshot()`);
        await source.take(1);
        source.commit();
        assert.equal((await standby.sql(isCopied, 'promoted')).length, 1);
      },
      { pauseMs: 300 },
    );
    await source.stop();
    await sql('INSERT INTO marks VALUES (-1)');
    await eventually(async () =>
      assert.equal((await standby.sql('SELECT FROM marks WHERE id = -1', 'promoted')).length, 1),
    );
    await standby.sql('SELECT pg_promote()', 'promoted');
    await standby.sql('INSERT INTO marks VALUES (-2)', 'promoted');
    await crash(standby, source, { 'database.port': String(standby.port) });
    assert.deepEqual([await next(source, 2), [...source.problems]], [['c -1', 'c -2'], []]);
  },
};
