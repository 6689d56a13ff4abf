/** Snapshots while tables change, and snapshots of single tables. */
import assert from 'node:assert/strict';
import type { Struct } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import {
  applyTo,
  briefly,
  copyUntil,
  next,
  qualified,
  restart,
  showsProblem,
} from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, fields, openSource } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';

const valuesOf = (count: number, row: (id: number) => string): string =>
  Array.from({ length: count }, (_, index) => `(${row(index + 1)})`).join();

export const snapshotChecks: Checks<SqlServer> = {
  async 'a table that is rewritten before the snapshot reaches it keeps its rows'(server) {
    await server.sql(`CREATE TABLE turn_a (id int PRIMARY KEY); INSERT INTO turn_a VALUES (1), (2), (3);
      CREATE TABLE turn_z (id int PRIMARY KEY, n int); INSERT INTO turn_z VALUES (4, 0), (5, 0)`);
    await using source = await openSource({
      ...captureOf(server, 'turn'),
      'table.include.list': qualified(server, 'turn_.'),
      'max.batch.size': '1',
    });
    await source.take(1);
    await server.sql(
      `ALTER TABLE turn_z ${server.kind === 'postgresql' ? 'ALTER n TYPE' : 'MODIFY n'} bigint`,
    );
    assert.deepEqual(await next(source, 2), ['r 2', 'r 3']);
    await assert.rejects(source.take(1), /^RetriableError.*was changed/);
    await restart(server, source);
    assert.deepEqual(await next(source, 2), ['r 4 0', 'r 5 0']);
  },

  async 'a snapshot gives way to a migration of the table that it is reading'(server) {
    await server.sql(
      `CREATE TABLE yields (id int PRIMARY KEY); INSERT INTO yields VALUES (1), (2), (3)`,
    );
    await using source = await openSource({
      ...captureOf(server, 'yields'),
      'max.batch.size': '1',
    });
    await source.take(1);
    const limit = server.kind === 'postgresql' ? "lock_timeout = '20s'" : 'lock_wait_timeout = 20';
    await server.sql(`SET ${limit}; ALTER TABLE yields ADD n int`);
    await assert.rejects(source.take(3), /^RetriableError: the snapshot has given way/);
    await restart(server, source);
    assert.deepEqual(await next(source, 3), ['r 1 ', 'r 2 ', 'r 3 ']);
  },

  async 'an interrupted snapshot goes on with the table that it was reading'(server) {
    for (const table of ['part_a', 'part_b', 'part_c'])
      await server.sql(`CREATE TABLE ${table} (id int PRIMARY KEY, n int);
        INSERT INTO ${table} VALUES ${valuesOf(3, (id) => `${id}, ${table.charCodeAt(5) - 96}`)}`);
    await using source = await openSource({
      ...captureOf(server, 'part'),
      'table.include.list': qualified(server, 'part_.'),
      'max.batch.size': '1',
    });
    assert.deepEqual(await next(source, 4), ['r 1 1', 'r 2 1', 'r 3 1', 'r 1 2']);
    source.commit();
    await source.stop();
    await server.sql(`DELETE FROM part_a WHERE id = 2; DELETE FROM part_b WHERE id = 1;
      ALTER TABLE part_a ADD m int DEFAULT 7`);
    await restart(server, source);
    assert.deepEqual(await next(source, 11), [
      ...['r 2 2', 'r 3 2', 'r 1 3', 'r 2 3', 'r 3 3'],
      ...['d 2', 'tombstone 2', 'd 1', 'tombstone 1'],
      ...['r 1 1 7', 'r 3 1 7'],
    ]);
    assert.deepEqual([...source.problems], []);
  },

  async 'a table that is added to the list gets a snapshot, which resumes after restarts'(server) {
    await server.sql(`CREATE TABLE first (id int PRIMARY KEY); INSERT INTO first VALUES (1);
      CREATE TABLE later (a varchar(9), b int, PRIMARY KEY (a, b));
      INSERT INTO later VALUES ('a', 9), ('a', 10), ('b''', 1), ('b''', 2), ('c', 0);
      CREATE TABLE later_keyless (n int); INSERT INTO later_keyless VALUES (7), (7), (7)`);
    await using source = await openSource({
      ...captureOf(server, 'first'),
      'incremental.snapshot.chunk.size': '1',
    });
    await source.take(1);
    await restart(server, source, { 'table.include.list': qualified(server, '(first|later.*)') });
    for (const row of ['a 9', 'a 10', "b' 1", "b' 2", 'c 0']) {
      const records = await source.take(1);
      assert.deepEqual(briefly(records), [`r ${row}`]);
      assert.equal((fields(records, 'source')[0] as Struct)['snapshot'], 'incremental');
      await restart(server, source);
    }
    assert.deepEqual(await next(source, 3), ['r 7', 'r 7', 'r 7']);
    await restart(server, source);
    await server.sql("INSERT INTO later VALUES ('d', 0)");
    assert.deepEqual(await next(source, 1), ['c d 0']);
    assert.doesNotMatch([...source.problems.values()].join(), /not captured/);
    await restart(server, source, { 'table.include.list': qualified(server, 'later') });
    await server.sql("DELETE FROM first; INSERT INTO later VALUES ('e', 0)");
    assert.deepEqual(await next(source, 1), ['c e 0']);
    await restart(server, source, { 'table.include.list': qualified(server, '(first|later)') });
    await showsProblem(source, /first was not captured for a time, so copies may have/);
  },

  async 'a snapshot starts again if the order of its key changes'(server) {
    await server.sql(`CREATE TABLE begun (id int PRIMARY KEY); INSERT INTO begun VALUES (1);
      CREATE TABLE turned (a int, b int, PRIMARY KEY (a, b)); INSERT INTO turned VALUES (1, 9), (2, 5), (3, 1)`);
    await using source = await openSource({
      ...captureOf(server, 'begun'),
      'incremental.snapshot.chunk.size': '1',
    });
    await source.take(1);
    await restart(server, source, { 'table.include.list': qualified(server, '(begun|turned)') });
    assert.deepEqual(await next(source, 1), ['r 1 9']);
    source.commit();
    await source.stop();
    const key = server.kind === 'postgresql' ? 'CONSTRAINT turned_pkey' : 'PRIMARY KEY';
    await server.sql(`ALTER TABLE turned DROP ${key}, ADD PRIMARY KEY (b, a)`);
    await restart(server, source);
    assert.deepEqual(await next(source, 3), ['r 3 1', 'r 2 5', 'r 1 9']);
  },

  async 'signals start, limit and stop snapshots, and a wrong one is in the status'(server) {
    await server.sql(`CREATE TABLE asked (id int PRIMARY KEY); INSERT INTO asked VALUES (1), (2), (3);
      CREATE TABLE signals (id varchar(42) PRIMARY KEY, type varchar(32), data text)`);
    const table = qualified(server, 'asked');
    let count = 0;
    const signal = (type: string, data: object = {}) =>
      `INSERT INTO signals VALUES ('s${++count}', '${type}-snapshot', '${JSON.stringify(data)}');`;
    const where = (filter: string) => ({
      'data-collections': [table],
      'additional-conditions': [{ 'data-collection': table, filter }],
    });
    await using source = await openSource({
      ...captureOf(server, 'asked'),
      'signal.data.collection': qualified(server, 'signals'),
    });
    await source.take(3);
    await server.sql(signal('execute', where('id > 1')));
    assert.deepEqual(await next(source, 2), ['r 2', 'r 3']);
    await server.sql(signal('execute', { 'data-collections': ['nowhere'] }));
    await showsProblem(source, /signal s2 was not obeyed: no captured table matches nowhere/);
    await server.sql(signal('execute', where('nonsense > 1')));
    await showsProblem(source, /the snapshot of \w+.asked is retried.*nonsense/);
    await server.sql(`${signal('stop')} INSERT INTO asked VALUES (4)`);
    assert.deepEqual(await next(source, 1), ['c 4']);
    await eventually(async () => assert.deepEqual([...source.problems], []));
    await server.sql(signal('execute', where('id = 1')) + signal('pause'));
    await server.sql(signal('resume'));
    assert.deepEqual(await next(source, 1), ['r 1']);
  },

  async 'a copy is right after a snapshot between updates, deletes and restarts'(server) {
    await server.sql(`CREATE TABLE seed (id int PRIMARY KEY); INSERT INTO seed VALUES (0);
      CREATE TABLE churn (id int PRIMARY KEY, n int);
      INSERT INTO churn VALUES ${valuesOf(200, (id) => `${id}, 0`)}`);
    await using source = await openSource({
      ...captureOf(server, 'seed'),
      'incremental.snapshot.chunk.size': '7',
      'max.batch.size': '5',
    });
    await source.take(1);
    await restart(server, source, { 'table.include.list': qualified(server, 'churn') });
    const copy = new Map<unknown, Struct>();
    applyTo(copy, await source.take(1));
    for (let round = 1; round <= 12; round++) {
      const id = (round * 67) % 199;
      const writing = server.sql(`UPDATE churn SET n = ${round} WHERE id % 29 = ${round};
        DELETE FROM churn WHERE id = ${id}; UPDATE churn SET id = -id WHERE id = ${id + 1}`);
      applyTo(copy, await source.take(9));
      await writing;
      if (round % 5 === 0) await restart(server, source);
    }
    while (!source.logged.join().includes('the snapshot of a table is complete'))
      applyTo(copy, await source.takeUpTo(50, { timeoutMs: 100 }));
    await server.sql('INSERT INTO churn VALUES (1000, 0)');
    await copyUntil(source, copy, 1000);
    assert.deepEqual(
      [...copy.values()]
        .sort((a, b) => Number(a['id']) - Number(b['id']))
        .map(({ id, n }) => [`${id}`, `${n}`]),
      await server.sql('SELECT id, n FROM churn ORDER BY id'),
    );
  },
};

/** MariaDB needs no lock. */
export const lockChecks: Checks<SqlServer> = {
  async 'without a lock and without GTIDs, as on RDS, a copy gets each row of a busy table'() {
    await using server = await startSqlServer('mysql', ['--gtid-mode=OFF']);
    await server.sql(`CREATE TABLE hosted (id int PRIMARY KEY); INSERT INTO hosted VALUES (0);
      CREATE USER hosted IDENTIFIED BY 'secret'; GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO hosted`);
    const own = captureOf(server, 'hosted');
    {
      await using source = await openSource({ ...own, 'database.user': 'hosted' });
      assert.deepEqual(await next(source, 1), ['r 0']);
      assert.match(source.logged.join(), /begins without a lock.*Access denied/);
    }
    const insert = (first: number) =>
      server.sql(
        Array.from({ length: 300 }, (_, at) => `INSERT INTO hosted VALUES (${first + at});`).join(
          '',
        ),
      );
    const writing = Promise.all([1, 301, 601].map(insert));
    await using source = await openSource({ ...own, 'snapshot.locking.mode': 'none' });
    await writing;
    await server.sql('INSERT INTO hosted VALUES (1000)');
    const copy = new Map<unknown, Struct>();
    await copyUntil(source, copy, 1000);
    assert.deepEqual([copy.size, [...source.problems]], [902, []]);
  },

  async 'a snapshot lets writes pass a long query, and migrations a table that it has read'(
    server,
  ) {
    await server.sql(`CREATE TABLE slow_a (id int PRIMARY KEY); INSERT INTO slow_a VALUES (1);
      CREATE TABLE slow_b (id int PRIMARY KEY); INSERT INTO slow_b VALUES (2), (3), (4)`);
    const query = server.sql('SELECT SLEEP(600) FROM slow_a').catch(() => undefined);
    const [id] = await eventually(async () => {
      const [row] = await server.sql(
        "SELECT id FROM information_schema.processlist WHERE state = 'User sleep'",
      );
      return row ?? assert.fail('the query has not begun');
    });
    await using source = await openSource({
      ...captureOf(server, 'slow_.'),
      'max.batch.size': '1',
    });
    assert.deepEqual(await next(source, 2), ['r 1', 'r 2']);
    await server.sql(`SET lock_wait_timeout = 5; INSERT INTO slow_a VALUES (5); KILL QUERY ${id};
      ALTER TABLE slow_a ADD n int`);
    await query;
    assert.deepEqual(await next(source, 3), ['r 3', 'r 4', 'c 5']);
  },
};
