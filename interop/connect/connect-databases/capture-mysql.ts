/** What only the binary log of MySQL and MariaDB has. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { next, qualified, restart, showsProblem } from './capture-scenes.ts';
import type { Checks, Score } from './checks.ts';
import { captureOf, fields, jdbcOf, openSource } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';

async function captured(server: SqlServer, table: string, columns = '', more = {}) {
  await server.sql(
    `CREATE TABLE ${table} (id int PRIMARY KEY ${columns}); INSERT INTO ${table} (id) VALUES (0)`,
  );
  const source = await openSource({ ...captureOf(server, table), ...more });
  await source.take(1);
  return source;
}

export const binlogChecks: Checks<SqlServer> = {
  async 'validation refuses a server that logs too little, as it does by default'(server) {
    await server.sql('SET GLOBAL binlog_row_metadata = MINIMAL');
    try {
      await assert.rejects(openSource(captureOf(server, 'any')), /binlog_row_metadata=FULL/);
    } finally {
      await server.sql('SET GLOBAL binlog_row_metadata = FULL');
    }
  },

  async 'a dropped table is in the status when its name comes back, but only if there was one'(
    server,
  ) {
    const lists = { 'table.include.list': qualified(server, 'doomed.*') };
    await using source = await captured(server, 'doomed', '', lists);
    await source.stop();
    await server.sql(`DROP TABLE IF EXISTS doomed_never; DROP TABLE IF EXISTS doomed;
      CREATE TABLE doomed_never (id int PRIMARY KEY); INSERT INTO doomed_never VALUES (1)`);
    await restart(server, source);
    assert.deepEqual(await next(source, 1), ['c 1']);
    assert.match(source.logged.join(), /WARN a table was dropped.*shop.doomed"/);
    assert.deepEqual([...source.problems], []);
    await server.sql('CREATE TABLE doomed (id int PRIMARY KEY)');
    await showsProblem(source, /doomed was dropped and created again/);
  },

  async 'truncating a temporary table is not taken for the table that it hides'(server) {
    // MySQL does not log temporary tables in a session with MIXED.
    const format = server.kind === 'mysql' ? 'STATEMENT' : 'MIXED';
    await using source = await captured(server, 'hidden', '', { 'skipped.operations': 'none' });
    await server.sql(`SET binlog_format = ${format}; CREATE TEMPORARY TABLE hidden (id int);
      TRUNCATE hidden; DROP TEMPORARY TABLE hidden; SET binlog_format = ROW; INSERT INTO hidden VALUES (1)`);
    assert.deepEqual(await next(source, 1), ['c 1']);
    await server.sql(`SET binlog_format = ${format}; CREATE TEMPORARY TABLE beside (id int);
      INSERT INTO beside VALUES (1); TRUNCATE hidden; DROP TEMPORARY TABLE beside; SET binlog_format = ROW`);
    assert.deepEqual(fields(await source.take(1), 'op'), ['t']);
  },

  async 'a snapshot of a table without transactions says that it may overlap the log'(server) {
    await server.sql(
      'CREATE TABLE loose (id int PRIMARY KEY) ENGINE = MyISAM; INSERT INTO loose VALUES (1), (2), (3), (4)',
    );
    await using source = await openSource({ ...captureOf(server, 'loose'), 'max.batch.size': '1' });
    await source.take(1);
    await server.sql('CREATE TABLE meanwhile (id int)');
    await source.take(3);
    await showsProblem(source, /loose has the engine MyISAM/);
  },

  async "a server's defaults neither cut a snapshot short nor keep polls in an old one"(server) {
    await server.sql(
      'CREATE TABLE limited (id int PRIMARY KEY); INSERT INTO limited VALUES (1), (2), (3)',
    );
    await server.sql('SET GLOBAL sql_select_limit = 2, GLOBAL autocommit = 0');
    try {
      await using source = await openSource(captureOf(server, 'limited'));
      assert.deepEqual(await next(source, 3), ['r 1', 'r 2', 'r 3']);
      const polling = { 'table.whitelist': 'limited', 'poll.interval.ms': '20' };
      await using polled = await openSource({ ...jdbcOf(server, 'source'), ...polling });
      await polled.take(3);
      await server.sql('INSERT INTO limited VALUES (4); COMMIT');
      assert.deepEqual(fields(await polled.take(1), 'id'), [4]);
    } finally {
      await server.sql('SET GLOBAL sql_select_limit = DEFAULT, GLOBAL autocommit = 1');
    }
  },

  async 'a key that loses what tells its rows apart is in the status'(server) {
    await server.sql('CREATE TABLE born (id date PRIMARY KEY); INSERT INTO born VALUES (19700101)');
    await using source = await openSource(captureOf(server, 'born'));
    await source.take(1);
    assert.deepEqual([...source.problems], []);
    await server.sql("SET sql_mode = ''; INSERT INTO born VALUES ('1980-00-00')");
    await source.take(1);
    await showsProblem(source, /the key column id of shop.born has a date with zeros/);
  },

  async 'a statement is read in the character set of its session'(server) {
    // The UTF-8 of ü, as Latin-1.
    await server.sql('CREATE TABLE `tÃ¼r` (id int PRIMARY KEY); INSERT INTO `tÃ¼r` VALUES (1)');
    const config = { 'table.include.list': 'shop.tÃ¼r', 'skipped.operations': 'none' };
    await using source = await openSource({ ...captureOf(server, 'latin'), ...config });
    await source.take(1);
    await server.sql('SET NAMES latin1; TRUNCATE `tür`');
    assert.partialDeepStrictEqual(fields(await source.take(1), 'source'), [{ table: 'tÃ¼r' }]);
  },

  async 'a second snapshot of a table without a key is in the status'(server) {
    await server.sql('CREATE TABLE keyless (memo int); INSERT INTO keyless VALUES (1)');
    await using source = await openSource(captureOf(server, 'keyless'));
    await source.take(1);
    await server.sql('ALTER TABLE keyless RENAME COLUMN memo TO note');
    await source.take(1);
    await showsProblem(source, /keyless has no key, so copies get the rows/);
  },

  async 'an XA transaction is sent when it commits, also after a restart'(server) {
    await using source = await captured(server, 'twophase', '', { 'max.batch.size': '1' });
    const work = (name: string, ...ids: number[]) =>
      `XA START '${name}'; ${ids.map((id) => `INSERT INTO twophase VALUES (${id});`).join('')} XA END '${name}';`;
    await server.sql(`${work('kept', 1, 2)} XA PREPARE 'kept'`);
    await server.sql(`${work('undone', 3)} XA PREPARE 'undone'`);
    await server.sql(`FLUSH BINARY LOGS; ${work('short', 4)} XA COMMIT 'short' ONE PHASE`);
    assert.deepEqual(await next(source, 1), ['c 4']);
    await restart(server, source);
    await eventually(() => server.sql("XA ROLLBACK 'undone'"));
    await eventually(() => server.sql("XA COMMIT 'kept'"));
    await server.sql('INSERT INTO twophase VALUES (5)');
    for (const id of [1, 2, 5]) {
      assert.deepEqual(await next(source, 1), [`c ${id}`]);
      await restart(server, source);
    }
    assert.doesNotMatch(JSON.stringify(source.offsets), /xaFile/);
  },

  async 'changes that are logged but rolled back are not sent'(server) {
    await using source = await captured(server, 'undone', '', { 'max.batch.size': '1' });
    const insert = (id: number) => `INSERT INTO undone VALUES (${id});`;
    const temporary = (name: string) => `CREATE TEMPORARY TABLE ${name} (n int);`;
    await server.sql('CREATE TABLE plain_notes (n int) ENGINE = MyISAM');
    // With GTIDs, MySQL refuses it within a transaction.
    const note = server.kind === 'mysql' ? '' : 'INSERT INTO plain_notes VALUES (1);';
    await server.sql(`BEGIN; ${insert(-1)} ${temporary('t1')} ROLLBACK`);
    await server.sql(`BEGIN; ${insert(-2)} ${note} ROLLBACK`);
    await server.sql(
      `BEGIN; ${insert(1)} SAVEPOINT a; ${insert(-3)} ${temporary('t2')} ROLLBACK TO A; ${insert(2)} COMMIT`,
    );
    await server.sql(
      `BEGIN; ${insert(3)} SAVEPOINT a; ${insert(4)} SAVEPOINT b; ${insert(-4)} ${note} ROLLBACK TO b; ${insert(5)} COMMIT`,
    );
    await server.sql(
      `BEGIN; SAVEPOINT a; ${insert(-5)} ${temporary('t3')} ROLLBACK TO a; ${insert(6)} COMMIT`,
    );
    await server.sql(insert(7));
    for (const id of [1, 2, 3, 4, 5, 6, 7]) {
      assert.deepEqual(await next(source, 1), [`c ${id}`]);
      await restart(server, source);
    }
  },

  async 'a rollback of more than can be held back is named in the status'(server) {
    await using source = await captured(server, 'bulky', ', body longtext');
    const rows = [1, 2, 3, 4, 5, 6].map(
      (id) => `INSERT INTO bulky VALUES (${id}, REPEAT('x', 3e6));`,
    );
    await server.sql(
      `BEGIN; SAVEPOINT a; ${rows.join('')} CREATE TEMPORARY TABLE t4 (n int); ROLLBACK TO a; COMMIT`,
    );
    if (server.kind === 'mysql') {
      // It does not log temporary tables, and so leaves all of this out.
      await server.sql("INSERT INTO bulky VALUES (7, 'x')");
      return assert.deepEqual(await next(source, 1), ['c 7 x']);
    }
    await source.take(6);
    await showsProblem(source, /was rolled back.* after changes of it had been sent/);
  },

  async 'a cascade that the log lacks is named in the status'(server) {
    await server.sql('CREATE TABLE owner (id int PRIMARY KEY); INSERT INTO owner VALUES (0)');
    const key = ', FOREIGN KEY (id) REFERENCES owner (id) ON DELETE CASCADE';
    await using source = await captured(server, 'owned', key);
    await server.sql('DELETE FROM owner');
    const [[, native] = []] = await server.sql("SHOW VARIABLES LIKE 'innodb_native_foreign_keys'");
    if (native === 'OFF') assert.deepEqual(await next(source, 1), ['d 0']);
    else await showsProblem(source, /rows of \w+.owner were deleted.* does to \w+.owned/);
  },

  async 'each table that a cascade reaches is named, also behind one that is not captured'(server) {
    const child = (name: string, parent: string, action: string) =>
      `CREATE TABLE ${name} (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES ${parent} (id) ON DELETE ${action});
       INSERT INTO ${name} VALUES (0, 0);`;
    await server.sql(`CREATE TABLE job (id int PRIMARY KEY); INSERT INTO job VALUES (0);
      ${child('job_a', 'job', 'CASCADE')} ${child('job_b', 'job', 'SET NULL')}
      ${child('stage', 'job', 'CASCADE')} ${child('job_c', 'stage', 'CASCADE')}`);
    await using source = await openSource({
      ...captureOf(server, 'job'),
      'table.include.list': 'shop.job_[abc]',
    });
    await source.take(3);
    await server.sql('DELETE FROM job');
    const [[, native] = []] = await server.sql("SHOW VARIABLES LIKE 'innodb_native_foreign_keys'");
    if (native === 'OFF') assert.ok((await next(source, 5)).includes('u 0 '));
    else for (const name of 'abc') await showsProblem(source, RegExp(`does to shop.job_${name}`));
  },

  async 'a cascade is named if its foreign key was added just before'(server) {
    await server.sql('CREATE TABLE lender (id int PRIMARY KEY); INSERT INTO lender VALUES (0)');
    await using source = await captured(server, 'lent');
    await server.sql(`ALTER TABLE lent ADD FOREIGN KEY (id) REFERENCES lender (id) ON DELETE CASCADE;
      DELETE FROM lender`);
    const [[, native] = []] = await server.sql("SHOW VARIABLES LIKE 'innodb_native_foreign_keys'");
    if (native === 'OFF') assert.deepEqual(await next(source, 1), ['d 0']);
    else await showsProblem(source, /does to \w+.lent/);
  },

  async 'the hash of a long unique column is not published'(server) {
    const unique = server.kind === 'mysql' ? 'UNIQUE (ssn(9))' : 'UNIQUE (ssn)';
    await using source = await captured(server, 'hashed', `, ssn text, ${unique}`);
    await server.sql("INSERT INTO hashed VALUES (1, 'a')");
    const [event] = await source.take(1);
    assert.deepEqual((event?.value as { after: unknown } | undefined)?.after, { id: 1, ssn: 'a' });
  },

  async 'a sql_mode of the server does not pad the keys of a snapshot'(server) {
    await server.sql(
      "CREATE TABLE fixed_width (code char(5) PRIMARY KEY); INSERT INTO fixed_width VALUES ('a')",
    );
    const [[before] = []] = await server.sql('SELECT @@global.sql_mode');
    const empty = server.kind === 'mariadb' ? ',EMPTY_STRING_IS_NULL' : '';
    await server.sql(`SET GLOBAL sql_mode = 'STRICT_TRANS_TABLES,PAD_CHAR_TO_FULL_LENGTH${empty}'`);
    try {
      await using source = await openSource(captureOf(server, 'fixed_width'));
      assert.deepEqual((await source.take(1))[0]?.key, { code: 'a' });
    } finally {
      await server.sql(`SET GLOBAL sql_mode = '${before}'`);
    }
  },

  async 'compressed transactions are read, and resume in their middle'(server) {
    await using source = await captured(server, 'packed', ', body text', { 'max.batch.size': '1' });
    const rows = [1, 2]
      .map((id) => `INSERT INTO packed VALUES (${id}, REPEAT('x', 900));`)
      .join('');
    await server.sql(
      server.kind === 'mysql'
        ? `SET binlog_transaction_compression = ON; BEGIN; ${rows} COMMIT`
        : `SET GLOBAL log_bin_compress = ON; BEGIN; ${rows} COMMIT; SET GLOBAL log_bin_compress = OFF`,
    );
    const [[file] = []] = (await server.sql('SHOW BINARY LOGS')).slice(-1);
    assert.match(
      String(await server.sql(`SHOW BINLOG EVENTS IN '${file}'`)),
      /_payload|_compressed/,
    );
    await server.sql("INSERT INTO packed VALUES (3, REPEAT('x', 900))");
    for (const id of [1, 2, 3]) {
      assert.deepEqual(await next(source, 1), [`c ${id} ${'x'.repeat(900)}`]);
      await restart(server, source);
    }
  },

  async 'text is the same in the log as in a query, in any character set'(server) {
    const texts = {
      euckr: '똠a한',
      latin1: '€“é',
      sjis: '〜ｱ表',
      ujis: '丂ｱ〜',
      cp850: 'é░',
      swe7: 'Åa',
      utf32: '😀a',
      ...(server.kind === 'mysql' && { gb18030: '😀中é\u0080' }),
    };
    const columns = Object.keys(texts).map((name) => `, in_${name} text CHARACTER SET ${name}`);
    await using source = await captured(server, 'worded', columns.join(''));
    await server.sql(`INSERT INTO worded VALUES (1, '${Object.values(texts).join("', '")}')`);
    assert.deepEqual(await next(source, 1), [`c 1 ${Object.values(texts).join(' ')}`]);
  },

  async 'a change that is logged as a statement stops the task'(server) {
    await using source = await captured(server, 'stated');
    await server.sql(`CREATE TABLE copied_ids (id int); SET binlog_format = STATEMENT;
      INSERT INTO copied_ids SELECT id FROM stated; SET binlog_format = ROW; INSERT INTO stated VALUES (1)`);
    assert.deepEqual(await next(source, 1), ['c 1']);
    await server.sql(
      'SET binlog_format = STATEMENT; /* app */ UPDATE LOW_PRIORITY stated SET id = id + 5',
    );
    await assert.rejects(source.take(1), /a change of shop.stated without binlog_format=ROW/);

    await using loading = await captured(server, 'loaded');
    const file = join(String(await server.sql('SELECT @@datadir')), `ids-${Date.now()}`);
    await server.sql(`SELECT 7 INTO OUTFILE '${file}'; SET binlog_format = STATEMENT;
      LOAD DATA INFILE '${file}' INTO TABLE loaded`);
    await assert.rejects(loading.take(1), /a change of shop.loaded without binlog_format=ROW/);
  },

  async 'DDL goes to the schema change topic, and a dropped partition to the status'(server) {
    await server.sql(`CREATE TABLE shaped (id int PRIMARY KEY) PARTITION BY RANGE (id)
      (PARTITION low VALUES LESS THAN (5), PARTITION high VALUES LESS THAN MAXVALUE)`);
    await using source = await openSource({
      ...captureOf(server, 'shaped'),
      'include.schema.changes': 'true',
    });
    assert.match(String(fields(await source.take(1), 'ddl')), /^CREATE TABLE `shaped`/);
    await server.sql('CREATE TABLE unshaped (id int); ALTER TABLE shaped ADD n int');
    const records = await source.take(1);
    assert.deepEqual(
      [records[0]?.topic, fields(records, 'ddl'), fields(records, 'tableChanges')],
      ['shop', ['ALTER TABLE shaped ADD n int'], [[{ type: 'ALTER', id: '"shop"."shaped"' }]]],
    );
    await restart(server, source);
    await server.sql('ALTER TABLE shaped DROP PARTITION low');
    assert.match(String(fields(await source.take(1), 'ddl')), /DROP PARTITION/);
    await showsProblem(source, /removed or added rows of shop.shaped without events/);
  },

  async 'tables and columns that the user may not read are in the status, and are read after a grant'(
    server,
  ) {
    await server.sql(`CREATE TABLE granted_none (id int PRIMARY KEY); INSERT INTO granted_none VALUES (1);
      CREATE TABLE granted_part (id int PRIMARY KEY, n int); INSERT INTO granted_part VALUES (2, 7);
      CREATE USER narrow IDENTIFIED BY 'secret'; GRANT SELECT (id) ON granted_part TO narrow;
      GRANT REPLICATION SLAVE, REPLICATION CLIENT, RELOAD ON *.* TO narrow`);
    await using source = await openSource({
      ...captureOf(server, 'granted_.*'),
      'database.user': 'narrow',
    });
    assert.deepEqual(await next(source, 1), ['r 2']);
    await showsProblem(source, /may not read all of shop.granted_part/);
    await server.sql('INSERT INTO granted_none VALUES (3)');
    assert.deepEqual(await next(source, 1), ['c 3']);
    await showsProblem(source, /may not read all of shop.granted_none/);
    await server.sql('INSERT INTO granted_none VALUES (4)');
    assert.deepEqual(await next(source, 1), ['c 4']);
    await server.sql('GRANT SELECT ON shop.* TO narrow');
    await restart(server, source);
    assert.deepEqual((await next(source, 4)).toSorted(), ['r 1', 'r 2 7', 'r 3', 'r 4']);
    assert.deepEqual([...source.problems.values()], []);
  },

  async 'a date that does not exist is refused'(server) {
    await server.sql(`SET sql_mode = 'ALLOW_INVALID_DATES';
      CREATE TABLE no_such_day (id int PRIMARY KEY, day date); INSERT INTO no_such_day VALUES (1, '2027-02-30')`);
    await using source = await openSource(captureOf(server, 'no_such_day'));
    await assert.rejects(source.take(1), /2027-02-30.* its month has fewer days/);
  },

  async 'a table that is replaced, also with its database, gives a truncate event'(server) {
    const create = 'CREATE TABLE annex.kept (id int PRIMARY KEY)';
    await server.sql(
      `CREATE DATABASE annex; GRANT ALL ON annex.* TO shop; ${create}; INSERT INTO annex.kept VALUES (0)`,
    );
    await using source = await openSource({
      ...captureOf(server, 'kept'),
      'database.include.list': 'annex',
      'table.include.list': 'annex.kept',
      'skipped.operations': 'none',
    });
    await source.take(1);
    const replacements = [`DROP DATABASE annex; CREATE DATABASE annex; ${create}`];
    if (server.kind === 'mariadb') replacements.push(create.replace('CREATE', 'CREATE OR REPLACE'));
    for (const statements of replacements) {
      await server.sql(`${statements}; INSERT INTO annex.kept VALUES (1)`);
      assert.deepEqual(fields(await source.take(2), 'op'), ['t', 'c']);
    }
    if (server.kind !== 'mariadb') return;
    await server.sql('ALTER TABLE annex.kept ADD SYSTEM VERSIONING');
    await source.restart();
    await showsProblem(source, /annex.kept is system-versioned/);
  },

  async 'labels in the character set binary are text, in a snapshot and in the log'(server) {
    const insert = (id: number) => `INSERT INTO diets VALUES (${id}, 'grün', 'nuts,milk')`;
    await server.sql(`CREATE TABLE diets (id int PRIMARY KEY, kind enum('meat', 'grün'),
      avoids set('nuts', 'milk')) DEFAULT CHARSET = binary; ${insert(1)}`);
    await using source = await openSource(captureOf(server, 'diets'));
    const events = [...(await source.take(1))];
    await server.sql(insert(2));
    events.push(...(await source.take(1)));
    assert.deepEqual(
      fields(events, 'after'),
      [1, 2].map((id) => ({ id, kind: 'grün', avoids: 'nuts,milk' })),
    );
  },

  async 'a sequence is not taken for a table'(server) {
    await using source = await captured(server, 'billed', '', {
      'table.include.list': 'shop.billed.*',
    });
    const next =
      server.kind === 'mariadb' ? 'CREATE SEQUENCE billed_no; DO NEXTVAL(billed_no);' : '';
    await server.sql(`${next} INSERT INTO billed VALUES (1)`);
    assert.equal((await source.take(1))[0]?.topic.endsWith('.billed'), true);
  },

  async 'a log that was reset is not taken for the old one'(server) {
    const reset = server.kind === 'mysql' ? 'RESET BINARY LOGS AND GTIDS' : 'RESET MASTER';
    const resetLog = () => eventually(() => server.sql(reset));
    // MariaDB refuses it while it has readers, and notices their end when it writes to them.
    await server.sql('FLUSH BINARY LOGS');
    await resetLog();
    await using source = await captured(server, 'anew', ', body text');
    await server.sql('INSERT INTO anew VALUES (1, NULL)');
    await source.take(1);
    source.commit();
    await source.stop();
    const { created } = source.offsets.find(({ offset }) => 'created' in offset)?.offset ?? {};
    await eventually(async () => assert.ok(Date.now() / 1000 > Number(created) + 1.1));
    await server.sql('FLUSH BINARY LOGS');
    await resetLog();
    await server.sql("INSERT INTO anew VALUES (2, REPEAT('x', 9000))");
    await source.restart();
    await assert.rejects(source.take(1), /is not the file of the stored offset/);
  },
};

/** MariaDB's server here has no TLS. */
export const mysqlTlsChecks: Checks<SqlServer> = {
  async 'a certificate is compared with an IP address'(server) {
    await server.sql('CREATE TABLE secret (id int PRIMARY KEY); INSERT INTO secret VALUES (1)');
    const cwd = temporaryFolder('certificates');
    const openWith = async (name: string) => {
      const request = `req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=db -addext subjectAltName=${name}`;
      await runOrThrow('openssl', request.split(' '), { cwd });
      const data = String(await server.sql('SELECT @@datadir'));
      copyFileSync(join(cwd, 'key.pem'), join(data, 'server-key.pem'));
      for (const file of ['server-cert.pem', 'ca.pem'])
        copyFileSync(join(cwd, 'cert.pem'), join(data, file));
      await server.sql('ALTER INSTANCE RELOAD TLS');
      return openSource({
        ...captureOf(server, 'secret'),
        'database.ssl.mode': 'verify_identity',
        'database.ssl.ca': join(cwd, 'cert.pem'),
      });
    };
    await assert.rejects(openWith('DNS:localhost'), /127.0.0.1 is not in the cert/);
    await using source = await openWith('IP:127.0.0.1');
    assert.deepEqual(await next(source, 1), ['r 1']);
  },
};

export const encryptionChecks: Checks<SqlServer> = {
  async 'an encrypted log is read from its true end, and after a restart'(server) {
    await server.sql('SET GLOBAL binlog_encryption = ON');
    try {
      assert.equal((await server.sql('SHOW BINARY LOGS')).at(-1)?.[2], 'Yes');
      await using source = await captured(server, 'sealed');
      await server.sql('INSERT INTO sealed VALUES (1)');
      assert.deepEqual(await next(source, 1), ['c 1']);
      await restart(server, source);
      await server.sql('FLUSH BINARY LOGS; INSERT INTO sealed VALUES (2)');
      assert.deepEqual(await next(source, 1), ['c 2']);
    } finally {
      await server.sql('SET GLOBAL binlog_encryption = OFF');
    }
  },
};

export async function checkFailover(score: Score): Promise<void> {
  const gtids = ['--gtid-mode=ON', '--enforce-gtid-consistency=ON'];
  await using primary = await startSqlServer('mysql', gtids);
  await using replica = await startSqlServer('mysql', [...gtids, '--server-id=2']);
  await score.check(
    'mysql: after a failover, no change is lost and no whole transaction repeats',
    async () => {
      // Both have made the same database and user for themselves.
      const executed = async () => String(await primary.sql('SELECT @@global.gtid_executed'));
      await replica.sql(`RESET BINARY LOGS AND GTIDS; SET GLOBAL gtid_purged = '${await executed()}';
      CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${primary.port},
      SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1, SOURCE_SSL = 1`);
      await using source = await captured(primary, 'ledger');
      await primary.sql('INSERT INTO ledger VALUES (1); INSERT INTO ledger VALUES (2)');
      await source.take(2);
      await primary.sql('INSERT INTO ledger VALUES (3)');
      await source.take(1);
      await restart(primary, source, { 'database.port': String(replica.port) });
      await assert.rejects(source.take(1), /another server, and this one lacks its transactions/);

      await primary.sql('INSERT INTO ledger VALUES (4)');
      await replica.sql(`START REPLICA; SELECT WAIT_FOR_EXECUTED_GTID_SET('${await executed()}');
      STOP REPLICA; FLUSH BINARY LOGS; INSERT INTO ledger VALUES (5)`);
      await source.restart();
      const events = await next(source, 2);
      // The offset may have been stored between the last row and the end of its transaction.
      if (events[0] === 'c 3') events.splice(0, 2, events[1] ?? '', ...(await next(source, 1)));
      assert.deepEqual(events, ['c 4', 'c 5']);
      await restart(replica, source);
      await replica.sql('INSERT INTO ledger VALUES (6)');
      assert.deepEqual(await next(source, 1), ['c 6']);
    },
  );
}
