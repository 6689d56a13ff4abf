/** Migrations that change rows without events get a snapshot, the others none, and none leaves a problem. */
import assert from 'node:assert/strict';
import type { SourceRecord } from '@odradek/connect';
import { briefly, next, qualified, restart, showsProblem } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, openSource } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';

type Source = Awaited<ReturnType<typeof openSource>>;

/** Clauses for PostgreSQL and for MySQL, and the row that a snapshot then gives, if one is due. */
type Migration = readonly [postgresql: string, mysql: string, row?: string];

const both = (clauses: string, row?: string): Migration =>
  row === undefined ? [clauses, clauses] : [clauses, clauses, row];

const migrations: readonly Migration[] = [
  both('ADD a int'),
  both('ALTER a SET DEFAULT 5'),
  both('DROP a'),
  ['ALTER word TYPE text', 'MODIFY word text'],
  ['ALTER price TYPE numeric(9, 1)', 'MODIFY price decimal(9, 1)'],
  ['ALTER n DROP NOT NULL', 'MODIFY n bigint'],
  both('ADD UNIQUE (n)'),
  both("ADD b varchar(9) DEFAULT 'store'", '1 2 x 1.5 store'),
  both('DROP b; ADD c int DEFAULT 3; ALTER c DROP DEFAULT', '1 2 x 1.5 3'),
  both('RENAME COLUMN c TO d', '1 2 x 1.5 3'),
  both('DROP d; ADD c int', '1 2 x 1.5 '),
  ['ALTER price TYPE numeric(9, 0)', 'MODIFY price decimal(9, 0)', '1 2 x 2 '],
  ['ALTER n TYPE int USING n * 0', 'DROP n; ADD n int NOT NULL AFTER id', '1 0 x 2 '],
  ['DROP c; ADD e serial', 'DROP c; ADD e int AS (id * 1)', '1 0 x 2 1'],
];

/** The rows that snapshots have given of the first table, up to a row that is now inserted into `NAME_mark`. */
async function readsUntilMark(server: SqlServer, source: Source, name: string): Promise<string[]> {
  const reads: SourceRecord[] = [];
  for (let isIdle = false; !isIdle;) {
    await server.sql(`UPDATE ${name}_mark SET n = n + 1`);
    for (
      let [record] = await source.take(1);
      !record?.topic.endsWith('_mark');
      [record] = await source.take(1)
    )
      reads.push(record ?? assert.fail());
    source.commit();
    isIdle = !JSON.stringify(source.offsets).includes('"pending"');
  }
  return [...new Set(briefly(reads))];
}

async function openMarked(server: SqlServer, name: string, columns: string, row: string) {
  await server.sql(`CREATE TABLE ${name} (${columns}); INSERT INTO ${name} VALUES (${row});
    CREATE TABLE ${name}_mark (id int PRIMARY KEY, n int); INSERT INTO ${name}_mark VALUES (1, 0)`);
  const source = await openSource({
    ...captureOf(server, name),
    'table.include.list': qualified(server, `_*${name}.*`),
  });
  await source.take(2);
  return source;
}

export const migrationChecks: Checks<SqlServer> = {
  async 'a migration gets a snapshot only if it changes rows, and leaves no problem'(server) {
    const columns = 'id int PRIMARY KEY, n int NOT NULL, word varchar(9), price decimal(4, 1)';
    await using source = await openMarked(server, 'grown', columns, "1, 2, 'x', 1.5");
    for (const [postgresql, mysql, row] of migrations) {
      const clauses = server.kind === 'postgresql' ? postgresql : mysql;
      await server.sql(clauses.replaceAll(/^|(?<=; )/g, 'ALTER TABLE grown '));
      // A start brings the next look at the tables forward.
      await restart(server, source);
      const expected = row === undefined ? [] : [`r ${row}`];
      assert.deepEqual(
        [clauses, await readsUntilMark(server, source, 'grown')],
        [clauses, expected],
      );
      assert.deepEqual([...source.problems], [], clauses);
    }
  },

  async 'a new value of an enum is harmless, and a renamed one gives a snapshot'(server) {
    const isPostgres = server.kind === 'postgresql';
    if (isPostgres) await server.sql("CREATE TYPE temper AS ENUM ('low')");
    const columns = `id int PRIMARY KEY, mood ${isPostgres ? 'temper' : "enum('low')"}`;
    await using source = await openMarked(server, 'moody', columns, "1, 'low'");
    const after = async (postgresql: string, labels: string): Promise<number> => {
      await server.sql(isPostgres ? postgresql : `ALTER TABLE moody MODIFY mood enum(${labels})`);
      await restart(server, source);
      return (await readsUntilMark(server, source, 'moody')).length;
    };
    assert.equal(await after("ALTER TYPE temper ADD VALUE 'high'", "'low', 'high'"), 0);
    assert.equal(
      await after("ALTER TYPE temper RENAME VALUE 'low' TO 'calm'", "'calm', 'high'"),
      1,
    );
  },

  async 'a table without a key gets no snapshot for a new default, and the status says so'(server) {
    await server.sql('CREATE TABLE bare_rows (n int); INSERT INTO bare_rows VALUES (1)');
    if (server.kind === 'postgresql')
      await server.sql('ALTER TABLE bare_rows REPLICA IDENTITY FULL');
    await using source = await openSource(captureOf(server, 'bare_rows'));
    await source.take(1);
    await server.sql(
      'ALTER TABLE bare_rows ADD m int DEFAULT 2; INSERT INTO bare_rows VALUES (3, 4)',
    );
    assert.deepEqual(await next(source, 1), ['c 3 4']);
    await showsProblem(source, /the column m of \w+.bare_rows was added with values/);
    await server.sql('ALTER TABLE bare_rows ADD PRIMARY KEY (n)');
    await restart(server, source);
    assert.deepEqual(await next(source, 2), ['r 1 2', 'r 3 4']);
    assert.deepEqual([...source.problems], []);
  },
};

export const onlineChangeChecks: Checks<SqlServer> = {
  async 'a new character set of a key gives a snapshot, and no problem'(server) {
    const columns = 'code varchar(9) CHARACTER SET latin1 PRIMARY KEY';
    await using source = await openMarked(server, 'tongue', columns, "'é'");
    await server.sql('ALTER TABLE tongue CONVERT TO CHARACTER SET utf8mb4');
    assert.deepEqual(await readsUntilMark(server, source, 'tongue'), ['r é']);
    assert.deepEqual([...source.problems], []);
  },

  async 'an online schema change gives a snapshot, and its helper tables no events'(server) {
    await using source = await openMarked(server, 'genre', 'id int PRIMARY KEY', '1');
    const fill = (copy: string, column: string): string =>
      `CREATE TABLE ${copy} LIKE genre; ALTER TABLE ${copy} ADD ${column} int DEFAULT 7;
       INSERT INTO ${copy} (id) SELECT id FROM genre;`;
    await server.sql(`CREATE TABLE _genre_ghc (id int PRIMARY KEY); INSERT INTO _genre_ghc VALUES (9);
      ${fill('_genre_gho', 'a')} RENAME TABLE genre TO _genre_del, _genre_gho TO genre;
      DROP TABLE _genre_ghc`);
    assert.deepEqual(await readsUntilMark(server, source, 'genre'), ['r 1 7']);
    await server.sql(`${fill('_genre_new', 'b')} RENAME TABLE genre TO _genre_old, _genre_new TO genre;
      DROP TABLE _genre_old`);
    assert.deepEqual(await readsUntilMark(server, source, 'genre'), ['r 1 7 7']);
    assert.deepEqual([...source.problems], []);
    // The table of before the change has missed the writes since.
    await server.sql('RENAME TABLE genre TO _genre_gho, _genre_del TO genre');
    assert.deepEqual(await readsUntilMark(server, source, 'genre'), ['r 1']);
    await showsProblem(source, /another table has taken the name shop.genre/);
  },

  async 'a table that is only named like a helper is in the status, and is captured by its name'(
    server,
  ) {
    await using source = await openMarked(server, 'price', 'id int PRIMARY KEY', '1');
    await server.sql(
      'CREATE TABLE _prices_old (id int PRIMARY KEY); INSERT INTO _prices_old VALUES (5)',
    );
    await server.sql('INSERT INTO price VALUES (2)');
    await source.take(1);
    await restart(server, source);
    await showsProblem(source, /_prices_old matches the lists, .* named like a helper table/);
    await restart(server, source, { 'table.include.list': 'shop._prices_old' });
    assert.deepEqual(await next(source, 1), ['r 5']);
  },
};
