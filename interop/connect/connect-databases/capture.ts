/** Change capture in the harness, where a check decides what is committed before a restart. */
import assert from 'node:assert/strict';
import { chownSync, statSync, writeFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { toJsonText } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import { runOrThrow } from '../../harness/programs/command.ts';
import { harmlessChecks } from './capture-harmless.ts';
import { migrationChecks, onlineChangeChecks } from './capture-migrations.ts';
import { binlogChecks, encryptionChecks, mysqlTlsChecks } from './capture-mysql.ts';
import { publicationChecks } from './capture-postgresql.ts';
import { settingChecks } from './capture-settings.ts';
import { lockChecks, snapshotChecks } from './capture-snapshots.ts';
import { partitionChecks, tableChecks, toastChecks } from './capture-tables.ts';
import { traceChecks } from './capture-traces.ts';
import type { Checks } from './checks.ts';
import { captureOf, fields, openSource } from './examples.ts';
import { oddTable } from './odd-types.ts';
import type { SqlKind, SqlServer } from './sql-servers.ts';

export const captureChecks: Checks<SqlServer> = {
  async 'odd types are the same in the snapshot and in the log'(server) {
    const { create, insert } = oddTable(server.kind, 'odd');
    await server.sql(create + insert(1));
    await using source = await openSource(captureOf(server, 'odd'));
    const read = await source.take(1);
    await server.sql(`DELETE FROM odd; ${insert(1)}`);
    const changes = await source.take(3);
    assert.deepEqual(fields(changes, 'op'), ['d', undefined, 'c']);
    assert.deepEqual(changes[2]?.valueSchema, read[0]?.valueSchema);
    // MySQL puts spaces into the JSON of a query.
    const [first, , , last] = fields([...read, ...changes], 'after').map((row) =>
      toJsonText(row)
        .replaceAll(/(?<=[,:]) /g, '')
        .split(',"'),
    );
    assert.deepEqual(last, first);
  },

  async 'an update is an event of its own kind, with the new row'(server) {
    await server.sql(
      'CREATE TABLE shelf (id int PRIMARY KEY, n int); INSERT INTO shelf VALUES (1, 5)',
    );
    await using source = await openSource(captureOf(server, 'shelf'));
    await source.take(1);
    await server.sql('UPDATE shelf SET n = 4');
    const changes = await source.take(1);
    assert.deepEqual([fields(changes, 'op'), fields(changes, 'after')], [['u'], [{ id: 1, n: 4 }]]);
  },

  async 'resumes within a transaction, with the columns of that time'(server) {
    await server.sql('CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (0)');
    await using source = await openSource({
      ...captureOf(server, 'orders'),
      'max.batch.size': '1',
    });
    await source.take(1);
    await server.sql(
      `BEGIN; ${[1, 2, 3].map((id) => `INSERT INTO orders VALUES (${id});`).join('')} COMMIT`,
    );
    if (server.kind !== 'postgresql') await server.sql('FLUSH BINARY LOGS');
    await server.sql('ALTER TABLE orders ADD n int; INSERT INTO orders VALUES (4, NULL)');
    await server.sql('DELETE FROM orders WHERE id = 4');
    for (const row of [{ id: 1 }, { id: 2 }, { id: 3 }, { id: 4, n: null }, null]) {
      assert.deepEqual(fields(await source.take(1), 'after'), [row]);
      source.commit();
      await source.restart();
    }
  },

  async 'each row of a busy table is either in the snapshot or in the log'(server) {
    await server.sql('CREATE TABLE racing (id int PRIMARY KEY)');
    let count = 0;
    const insert = () =>
      server.sql(
        Array.from(
          { length: 200 },
          () => `BEGIN; INSERT INTO racing VALUES (${count++}); COMMIT;`,
        ).join(''),
      );
    await insert();
    await using source = await openSource(captureOf(server, 'racing'));
    while (count < 2000) await insert();
    assert.deepEqual(
      fields(await source.take(count), 'after'),
      Array.from({ length: count }, (_, id) => ({ id })),
    );
  },

  async 'a row that is deleted during an interrupted snapshot gets its event'(server) {
    await server.sql(
      'CREATE TABLE halted (id int PRIMARY KEY); INSERT INTO halted VALUES (1), (2), (3)',
    );
    await using source = await openSource({
      ...captureOf(server, 'halted'),
      'max.batch.size': '1',
    });
    await source.take(1);
    source.commit();
    await server.sql('DELETE FROM halted WHERE id = 1');
    await source.restart();
    assert.deepEqual(fields(await source.take(3), 'op'), ['r', 'r', 'd']);
  },

  async 'a lost log is reported, and a new snapshot is taken when asked for'(server) {
    await server.sql('CREATE TABLE lost (id int PRIMARY KEY); INSERT INTO lost VALUES (1)');
    await using source = await openSource(captureOf(server, 'lost'));
    await source.take(1);
    source.commit();
    await source.stop();
    await server.sql('INSERT INTO lost VALUES (2)');
    await (server.kind === 'postgresql'
      ? eventually(() => server.sql("SELECT pg_drop_replication_slot('lost')"))
      : purge(server));
    await source.restart();
    await assert.rejects(source.take(1), /(no longer exists|purged).*snapshot.mode=when_needed/);
    await source.restart({ 'snapshot.mode': 'when_needed' });
    assert.deepEqual(fields(await source.take(2), 'op'), ['r', 'r']);
    assert.match([...source.problems.values()].join(), /deleted in the gap .* copies may keep/);
  },

  async 'a wrong password and an untrusted server are reported'(server) {
    const own = captureOf(server, 'none');
    await assert.rejects(
      openSource({ ...own, 'database.password': 'wrong' }),
      /database.password: cannot connect to 127.0.0.1.*password/,
    );
    const verified =
      server.kind === 'postgresql'
        ? { 'database.sslmode': 'verify-full' }
        : { 'database.ssl.mode': 'verify_identity' };
    await assert.rejects(openSource({ ...own, ...verified }), /SSL|secure|certificate/);
  },
};

const postgresChecks: Checks<SqlServer> = {
  async 'TOAST values, truncation, and arrays of two dimensions'(server) {
    await server.sql(`CREATE TABLE big (id int PRIMARY KEY, body text, grid int[]);
      ALTER TABLE big ALTER body SET STORAGE EXTERNAL; INSERT INTO big VALUES (1, repeat('x', 9000))`);
    await using source = await openSource({
      ...captureOf(server, 'big'),
      'skipped.operations': 'none',
    });
    await source.take(1);
    await server.sql(
      'UPDATE big SET id = 1; ALTER TABLE big REPLICA IDENTITY FULL; UPDATE big SET id = 1; TRUNCATE big',
    );
    const rows = ['__debezium_unavailable_value', 'x'.repeat(9000)].map((body) => ({
      id: 1,
      body,
      grid: null,
    }));
    assert.deepEqual(fields(await source.take(3), 'after'), [...rows, null]);
    await server.sql("INSERT INTO big VALUES (1, '', '{{1},{2}}')");
    await assert.rejects(source.take(1), /column grid of public.big: an array of several/);
  },

  async 'TLS with a certificate that is verified'(server) {
    const cwd = String(await server.sql('SHOW data_directory'));
    const request =
      'req -x509 -newkey rsa:2048 -nodes -keyout server.key -out server.crt -subj /CN=db -addext subjectAltName=IP:127.0.0.1';
    await runOrThrow('openssl', request.split(' '), { cwd });
    chownSync(`${cwd}/server.key`, statSync(cwd).uid, -1);
    await server.sql('ALTER SYSTEM SET ssl = on');
    await server.sql('CREATE TABLE secret AS SELECT 1 AS id');
    await server.crash();
    const own = { ...captureOf(server, 'secret'), 'database.sslmode': 'verify-full' };
    await assert.rejects(openSource(own), /self-signed/);
    writeFileSync(`${cwd}/other.crt`, rootCertificates[0] ?? '');
    await assert.rejects(
      openSource({
        ...own,
        'database.sslmode': 'require',
        'database.sslrootcert': `${cwd}/other.crt`,
      }),
      /self-signed/,
    );
    await using source = await openSource({ ...own, 'database.sslrootcert': `${cwd}/server.crt` });
    await source.take(1);
    await server.sql('INSERT INTO secret VALUES (2)');
    assert.deepEqual(fields(await source.take(1), 'after'), [{ id: 2 }]);
  },

  async 'the slot advances while only other tables change'(server) {
    await server.sql('CREATE TABLE idle AS SELECT 1');
    await using source = await openSource(captureOf(server, 'idle'));
    await source.take(1);
    await server.sql('CREATE TABLE busy AS SELECT generate_series(1, 1000)');
    const lsn = await server.sql('SELECT pg_current_wal_lsn()');
    await eventually(async () => {
      source.commit();
      assert.deepEqual(
        await server.sql(
          `SELECT confirmed_flush_lsn >= '${lsn}' FROM pg_replication_slots WHERE slot_name = 'idle'`,
        ),
        [['t']],
      );
    });
  },
};

async function purge({ sql }: SqlServer): Promise<void> {
  await sql('FLUSH BINARY LOGS');
  const newest = (await sql('SHOW BINARY LOGS')).at(-1)?.[0];
  await eventually(async () => {
    await sql(`PURGE BINARY LOGS TO '${newest}'`);
    assert.equal((await sql('SHOW BINARY LOGS')).length, 1);
  });
}

export function captureChecksOf(kind: SqlKind): Checks<SqlServer> {
  const common = {
    ...captureChecks,
    ...migrationChecks,
    ...settingChecks,
    ...snapshotChecks,
    ...tableChecks,
  };
  if (kind === 'postgresql')
    return {
      ...common,
      ...postgresChecks,
      ...publicationChecks,
      ...harmlessChecks,
      ...traceChecks,
      ...partitionChecks,
      ...toastChecks,
    };
  return {
    ...common,
    ...binlogChecks,
    ...onlineChangeChecks,
    ...(kind === 'mysql' && { ...lockChecks, ...mysqlTlsChecks, ...encryptionChecks }),
  };
}
