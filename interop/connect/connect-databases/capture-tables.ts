/** What happens to whole tables and servers, and gives no events for their rows. */
import assert from 'node:assert/strict';
import type { Properties } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import { runOrThrow } from '../../harness/programs/command.ts';
import { briefly, crash, next, qualified, restart, showsProblem } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, openSource } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';

/** Captures the tables whose names begin with this one, which has the row 1. Its log has been reached. */
async function openStreaming(server: SqlServer, table: string, more: Properties = {}) {
  await server.sql(
    `CREATE TABLE ${table} (id int PRIMARY KEY, n int); INSERT INTO ${table} VALUES (1, 0)`,
  );
  const source = await openSource({
    ...captureOf(server, table),
    'table.include.list': qualified(server, `${table}.*`),
    ...more,
  });
  await source.take(1);
  await server.sql(`UPDATE ${table} SET n = 1`);
  await source.take(1);
  return source;
}

export const tableChecks: Checks<SqlServer> = {
  async 'a crash of the server is no loss, but the restore of an older copy is'({ kind }) {
    await using server = await startSqlServer(kind);
    const query = kind === 'postgresql' ? 'SHOW data_directory' : 'SELECT @@datadir';
    const data = String(await server.sql(query)).replace(/\/$/, '');
    await using source = await openStreaming(server, 'kept');
    const withServerDown = async (action?: () => Promise<unknown>): Promise<void> => {
      source.commit();
      await source.stop();
      await server.crash(action);
    };
    await withServerDown(() => runOrThrow('cp', ['-a', data, `${data}.copy`]));
    for (const id of [2, 3]) {
      await source.restart();
      await server.sql(`INSERT INTO kept VALUES (${id}, 0)`);
      assert.deepEqual(await next(source, 1), [`c ${id} 0`]);
      await withServerDown();
    }
    await withServerDown(async () => {
      await runOrThrow('mv', [data, `${data}.newer`]);
      await runOrThrow('mv', [`${data}.copy`, data]);
    });
    await server.sql(`INSERT INTO kept VALUES (4, 0); CREATE TABLE filler (body text);
      ${"INSERT INTO filler VALUES (repeat('x', 1900));".repeat(300)}`);
    await source.restart();
    await assert.rejects(
      source.take(1),
      /changes are missing.*(other transactions|ends before|not the file)/,
    );
    await source.restart({ 'snapshot.mode': 'when_needed' });
    assert.deepEqual(await next(source, 2), ['r 1 1', 'r 4 0']);
  },

  async 'an outage of the server is retriable'(server) {
    await using source = await openStreaming(server, 'absent');
    source.commit();
    await server.crash();
    await assert.rejects(source.take(1), /^RetriableError/);
    await server.sql('INSERT INTO absent VALUES (2, 0)');
    await source.restart();
    assert.deepEqual(await next(source, 1), ['c 2 0']);
  },

  async 'a table that was changed under another name gets a snapshot'(server) {
    await using source = await openStreaming(server, 'roaming');
    await server.sql(`ALTER TABLE roaming RENAME TO away; UPDATE away SET n = 2;
      INSERT INTO away VALUES (2, 0); DELETE FROM away WHERE id = 2; ALTER TABLE away RENAME TO roaming`);
    assert.deepEqual(await next(source, 1), ['r 1 2']);
    await showsProblem(source, /copies may have rows that \w+.roaming has not/);
    await server.sql(`ALTER TABLE roaming RENAME TO roaming_too; UPDATE roaming_too SET n = 3;
      ALTER TABLE roaming_too RENAME TO roaming`);
    let records = await source.take(1);
    while (!records[0]?.topic.endsWith('.roaming')) records = await source.take(1);
    assert.deepEqual(briefly(records), ['r 1 3']);
  },

  async 'a renamed table, a renamed column and one that is added again give snapshots'(server) {
    await using source = await openStreaming(server, 'named');
    for (const [change, row] of [
      ['named RENAME TO named_anew', { id: 1, n: 1 }],
      ['named_anew RENAME COLUMN n TO m', { id: 1, m: 1 }],
      ['named_anew DROP COLUMN m; ALTER TABLE named_anew ADD m int', { id: 1, m: null }],
    ] as const) {
      await server.sql(`ALTER TABLE ${change}`);
      // A start brings the next look at the tables forward.
      await restart(server, source);
      const [record] = await source.take(1);
      assert.equal(record?.topic, `shop.${qualified(server, 'named_anew')}`);
      assert.partialDeepStrictEqual(record.value, { op: 'r', after: row });
    }
  },

  async 'a column that was changed under another name gets a snapshot'(server) {
    await using source = await openStreaming(server, 'reverted');
    await server.sql(`ALTER TABLE reverted RENAME COLUMN n TO m; UPDATE reverted SET m = 2;
      ALTER TABLE reverted RENAME COLUMN m TO n`);
    const [, record] = await source.take(2);
    assert.partialDeepStrictEqual(record?.value, { op: 'r', after: { id: 1, n: 2 } });
  },

  async 'a key column that is replaced warns of the rows under the former keys'(server) {
    await using source = await openStreaming(server, 'new_keys');
    await server.sql('ALTER TABLE new_keys DROP COLUMN id');
    await server.sql('ALTER TABLE new_keys ADD id serial PRIMARY KEY');
    await restart(server, source);
    await source.take(1);
    await showsProblem(source, /a key column of .*new_keys was renamed or replaced, so copies may/);
  },

  async 'changes from before a migration do not follow its snapshot'(server) {
    await using source = await openStreaming(server, 'migrated');
    source.commit();
    await source.stop();
    const rows = Array.from({ length: 20_000 }, (_, index) => `(${index + 2}, 0)`);
    await server.sql(`INSERT INTO migrated VALUES ${rows}`);
    await server.sql('UPDATE migrated SET n = 100 WHERE id = 1');
    await server.sql('ALTER TABLE migrated RENAME COLUMN n TO m');
    if (server.kind !== 'postgresql') await server.sql('FLUSH BINARY LOGS');
    await crash(server, source);
    const operations = briefly(await source.take(rows.length + 2)).map((event) => event[0]);
    assert.deepEqual(
      [operations.indexOf('u'), operations.indexOf('r')],
      [rows.length, rows.length + 1],
    );
  },

  async 'a masked column that is renamed stops the task until the mask has it'(server) {
    await server.sql(
      "CREATE TABLE veiled (id int PRIMARY KEY, pin text); INSERT INTO veiled VALUES (1, 'a')",
    );
    const mask = (names: string) => ({
      'column.mask.with.2.chars': qualified(server, `veiled.${names}`),
    });
    await using source = await openSource({ ...captureOf(server, 'veiled'), ...mask('pin') });
    await source.take(1);
    await server.sql("UPDATE veiled SET pin = 'b'");
    await source.take(1);
    source.commit();
    await server.sql("ALTER TABLE veiled RENAME COLUMN pin TO code; UPDATE veiled SET code = 'c'");
    await assert.rejects(source.take(1), /masked or excluded column/);
    await crash(server, source);
    await assert.rejects(source.take(1), /masked or excluded column/);
    await crash(server, source, { 'column.exclude.list': qualified(server, 'unrelated.pin') });
    await assert.rejects(source.take(1), /masked or excluded column/);
    await crash(server, source, mask('(pin|code)'));
    assert.deepEqual((await next(source, 2)).toSorted(), ['r 1 **', 'u 1 **']);
  },

  async 'a mask is not lost when a column or a table passes its name on'(server) {
    const cases = {
      reused: 'ALTER TABLE reused RENAME COLUMN pin TO old; ALTER TABLE reused ADD pin text',
      swapped: ['pin TO x', 'note TO pin', 'x TO note']
        .map((names) => `ALTER TABLE swapped RENAME COLUMN ${names}`)
        .join(';'),
      relayed:
        'ALTER TABLE relayed RENAME TO relayed_away; CREATE TABLE relayed (id int PRIMARY KEY, pin text, note text)',
    };
    for (const [table, change] of Object.entries(cases)) {
      await server.sql(
        `CREATE TABLE ${table} (id int PRIMARY KEY, pin text, note text); INSERT INTO ${table} VALUES (1, 'a', 'b')`,
      );
      await using source = await openSource({
        ...captureOf(server, table),
        'table.include.list': `${qualified(server, table)}.*`,
        'column.mask.with.2.chars': qualified(server, `${table}.pin`),
      });
      await source.take(1);
      await server.sql(`UPDATE ${table} SET note = 'c'`);
      await source.take(1);
      source.commit();
      await source.stop();
      await server.sql(change);
      await restart(server, source);
      if (server.kind !== 'postgresql' && table !== 'relayed')
        await assert.rejects(source.take(1), /was renamed to/);
      else await showsProblem(source, /passed its name on|but not its masks/);
    }
  },

  async 'nor when other columns change at the same time'(server) {
    const cases = {
      slimmed: ['RENAME TO slimmed_2', 'DROP note'],
      reworded: ['RENAME TO reworded_2', 'RENAME COLUMN note TO remark'],
      recoded: ['RENAME TO recoded_2', 'RENAME COLUMN pin TO code'],
      traded: ['RENAME COLUMN pin TO code', 'DROP note'],
    };
    for (const [table, [first = '', second]] of Object.entries(cases)) {
      await server.sql(
        `CREATE TABLE ${table} (id int PRIMARY KEY, pin text, note text); INSERT INTO ${table} VALUES (1, 'a', 'b')`,
      );
      await using source = await openSource({
        ...captureOf(server, table),
        'table.include.list': `${qualified(server, table)}.*`,
        'column.mask.with.2.chars': qualified(server, `${table}.pin`),
      });
      await source.take(1);
      await server.sql(`UPDATE ${table} SET note = 'c'`);
      await source.take(1);
      source.commit();
      await source.stop();
      const name = first.startsWith('RENAME TO') ? `${table}_2` : table;
      await server.sql(`ALTER TABLE ${table} ${first}; ALTER TABLE ${name} ${second}`);
      await restart(server, source);
      // The snapshot is refused before any change comes.
      if (server.kind === 'postgresql') await showsProblem(source, /masks|masked/);
      await server.sql(`UPDATE ${name} SET id = 2`);
      await assert.rejects(source.take(1), /masks|masked/, table);
    }
  },

  async 'the changes of a table that has left its exclusions behind are not published'(server) {
    await server.sql(
      "CREATE TABLE cards (id int PRIMARY KEY, pin text); INSERT INTO cards VALUES (1, 'a')",
    );
    const hiding = (columns: string) => ({ 'column.exclude.list': qualified(server, columns) });
    await using source = await openSource({
      ...captureOf(server, 'cards'),
      'table.include.list': `${qualified(server, 'cards')}.*`,
      ...hiding('cards.pin'),
    });
    await source.take(1);
    await server.sql("UPDATE cards SET pin = 'b'");
    await source.take(1);
    source.commit();
    await source.stop();
    await server.sql(`ALTER TABLE cards RENAME TO cards_old; UPDATE cards_old SET pin = 'c';
      ALTER TABLE cards_old RENAME TO cards`);
    await restart(server, source);
    await assert.rejects(source.take(1), /cards_old was renamed .* but not its masks/);
    await source.stop();
    await restart(server, source, hiding('cards.*.pin'));
    const [changed] = await source.take(1);
    assert.deepEqual(Object(changed?.value).after, { id: 1 });
  },

  async 'a table that is created again is truncated, or else named in the status'(server) {
    await using source = await openStreaming(server, 'reborn', { 'skipped.operations': 'none' });
    const replace = (id: number) =>
      server.sql(`INSERT INTO reborn VALUES (9, 9); DROP TABLE reborn;
        CREATE TABLE reborn (id int PRIMARY KEY); INSERT INTO reborn VALUES (${id})`);
    await replace(2);
    await restart(server, source);
    const op = server.kind === 'postgresql' ? 'r' : 'c';
    assert.deepEqual(await next(source, 3), ['c 9 9', 't', `${op} 2`]);
    source.commit();
    await server.sql('ALTER TABLE reborn ADD n int');
    await replace(3);
    await crash(server, source, { 'skipped.operations': 't' });
    await source.take(2);
    await showsProblem(source, /copies may have rows that \w+.reborn has not/);
  },
};

export const partitionChecks: Checks<SqlServer> = {
  async 'a column that a publication withholds gets a snapshot only when it is published'(server) {
    await server.sql(`CREATE TABLE coy (id int PRIMARY KEY); INSERT INTO coy VALUES (1);
      ALTER TABLE coy ADD n int DEFAULT 7; CREATE PUBLICATION coy FOR TABLE coy (id)`);
    await using source = await openSource({
      ...captureOf(server, 'coy'),
      'publication.autocreate.mode': 'disabled',
    });
    await source.take(1);
    for (const id of [2, 3]) {
      await server.sql(`INSERT INTO coy VALUES (${id})`);
      assert.deepEqual(await next(source, 1), [`c ${id}`]);
    }
    assert.doesNotMatch(source.logged.join(), /taking a snapshot/);
    await server.sql('ALTER PUBLICATION coy SET TABLE coy (id, n)');
    await restart(server, source);
    assert.deepEqual(await next(source, 1), ['r 1 7']);
  },

  async 'a snapshot does not read a column by a name that has passed to another'(server) {
    await server.sql(`CREATE TABLE trade_a (id int PRIMARY KEY); INSERT INTO trade_a VALUES (1), (2), (3);
      CREATE TABLE trade_b (id int PRIMARY KEY, pin text, note text); INSERT INTO trade_b VALUES (4, 'a', 'b')`);
    await using source = await openSource({
      ...captureOf(server, 'trade'),
      'table.include.list': 'public.trade_.',
      'column.exclude.list': 'public.trade_b.pin',
      'max.batch.size': '1',
    });
    await source.take(1);
    for (const names of ['pin TO x', 'note TO pin', 'x TO note'])
      await server.sql(`ALTER TABLE trade_b RENAME ${names}`);
    await source.take(2);
    await assert.rejects(source.take(1), /trade_b" was changed before the snapshot reached it/);
    await restart(server, source);
    await assert.rejects(source.take(1), /masks|masked/);
  },

  async 'a table that is replaced by a partitioned one is in the status'(server) {
    await using source = await openStreaming(server, 'divided');
    await server.sql(`ALTER TABLE divided RENAME TO divided_1;
      CREATE TABLE divided (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
      ALTER TABLE divided ATTACH PARTITION divided_1 DEFAULT`);
    await restart(server, source);
    await source.take(1);
    await showsProblem(source, /the topic of public.divided gets no more changes/);
  },

  async 'a column that comes back as a generated one is in the status'(server) {
    await using source = await openStreaming(server, 'derived');
    await server.sql(`ALTER TABLE derived DROP n, ADD n int GENERATED ALWAYS AS (id * 2) STORED;
      INSERT INTO derived VALUES (2)`);
    await restart(server, source);
    assert.deepEqual(await next(source, 1), ['c 2']);
    await showsProblem(source, /the column n of public.derived is now generated/);
  },

  async 'an attached partition is read, and a truncated or detached one is in the status'(server) {
    await server.sql(`CREATE TABLE split (id int PRIMARY KEY) PARTITION BY LIST (id);
      CREATE TABLE split_1 PARTITION OF split FOR VALUES IN (1); INSERT INTO split VALUES (1);
      CREATE TABLE split_2 (id int PRIMARY KEY); INSERT INTO split_2 VALUES (2)`);
    await using source = await openSource({
      ...captureOf(server, 'split'),
      'publish.via.partition.root': 'true',
    });
    await source.take(1);
    const after = async (change: string): Promise<string[]> => {
      await server.sql(change);
      await restart(server, source);
      return next(source, 1);
    };
    assert.deepEqual(await after('ALTER TABLE split ATTACH PARTITION split_2 FOR VALUES IN (2)'), [
      'r 2',
    ]);
    await after('TRUNCATE split_1; UPDATE split SET id = 2');
    await showsProblem(source, /the partition split_1 was truncated/);
    await after('ALTER TABLE split DETACH PARTITION split_2; INSERT INTO split VALUES (1)');
    await showsProblem(source, /a partition was detached .* public.split/);
  },
};

export const toastChecks: Checks<SqlServer> = {
  async 'no update has a placeholder before the snapshot of its table'(server) {
    await server.sql(`CREATE TABLE wordy (id int PRIMARY KEY, n int, body text);
      ALTER TABLE wordy ALTER body SET STORAGE EXTERNAL; CREATE PUBLICATION terse FOR ALL TABLES;
      INSERT INTO wordy SELECT id, 0, repeat('x', 9000) FROM generate_series(1, 2) id`);
    await using source = await openStreaming(server, 'terse', {
      'publication.autocreate.mode': 'disabled',
    });
    source.commit();
    await source.stop();
    await server.sql('UPDATE wordy SET n = 1; DELETE FROM wordy WHERE id = 2');
    await crash(server, source, { 'table.include.list': 'public.wordy' });
    const events = (await next(source, 4)).map((event) => event.replace(/x{9000}/, 'whole'));
    assert.deepEqual(events.toSorted(), ['d 2', 'r 1 1 whole', 'tombstone 2', 'u 1 1 whole']);
    await server.sql('DROP PUBLICATION terse');
  },

  async 'an update of a row that is gone is left out if no placeholder fits its long value'(
    server,
  ) {
    await using source = await openStreaming(server, 'flagged');
    await server.sql(`ALTER TABLE flagged ADD flags bool[]; ALTER TABLE flagged ALTER flags SET STORAGE EXTERNAL;
      INSERT INTO flagged (id, flags) VALUES (7, array_fill(true, '{9000}'))`);
    await source.take(1);
    await server.sql('UPDATE flagged SET id = id WHERE id = 7; DELETE FROM flagged WHERE id = 7');
    assert.deepEqual(await next(source, 2), ['d 7', 'tombstone 7']);
    await showsProblem(source, /an update of public.flagged was left out.* flags/);
  },

  async 'a connector that takes over a slot without offsets warns of repeats'(server) {
    {
      await using first = await openStreaming(server, 'handed');
      assert.doesNotMatch(first.logged.join(), /has no offsets/);
    }
    await using second = await openSource(captureOf(server, 'handed'));
    await eventually(() => assert.match(second.logged.join(), /has no offsets.* sent again/));
  },
};
