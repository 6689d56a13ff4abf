/** `connect verify`: copies that a real sink has made, and that the checks then damage. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Properties, Struct } from '@odradek/connect';
import { inspect } from '@odradek/connect/inspection';
import { connectors } from '@odradek/connectors';
import { type CopyReport, type VerifyOptions, verifyCopies } from '@odradek/connectors/verify';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run } from '../../harness/programs/command.ts';
import type { Checks } from './checks.ts';
import { captureOf, example, jdbcOf, openSink, openSource } from './examples.ts';
import { oddTable } from './odd-types.ts';
import type { SqlServer } from './sql-servers.ts';
import { startDatabaseWorker } from './workers.ts';

const main = join(import.meta.dirname, '../../../packages/cli/src/main.mjs');
const unwrap = { transforms: 'unwrap', 'transforms.unwrap.type': 'ExtractNewRecordState' };

export const verifyChecks: Checks<SqlServer> = {
  async 'verify follows running connectors by name, and names the keys that differ'(server) {
    await server.sql(`CREATE TABLE v_users (id int PRIMARY KEY, name text, card text, pin int);
      INSERT INTO v_users VALUES (1, 'a', '41', 1), (2, 'b', '42', 2), (3, 'c', NULL, 3), (10, 'd', '', 4)`);
    await using node = await startNode({
      kind: 'odradek',
      properties: { 'group.initial.rebalance.delay.ms': 0 },
    });
    await using worker = await startDatabaseWorker('odradek', node.bootstrap);
    await worker.put('capture', {
      ...captureOf(server, 'v_users'),
      'column.exclude.list': '.*\\.pin',
      'column.mask.with.3.chars': '.*\\.card',
      transforms: 'route',
      'transforms.route.type': 'RegexRouter',
      'transforms.route.regex': '.*\\.v_(.*)',
      'transforms.route.replacement': 'all_$1',
    });
    await worker.put('copy', { ...jdbcOf(server, 'sink'), ...unwrap, topics: 'all_users' });
    await eventually(async () =>
      assert.equal(String(await server.sql('SELECT count(*) FROM all_users')), '4'),
    );
    const verify = (...more: string[]) =>
      odradek('capture', 'copy', '--url', worker.url, '--wait-ms', '0', ...more);
    const equal = await verify();
    assert.match(equal.stdout, /v_users -> all_users: 4 rows, equal\n/, equal.stderr);
    assert.equal(equal.status, 0);
    await server.sql(`DELETE FROM all_users WHERE id IN (1, 10); INSERT INTO all_users (id) VALUES (7);
      UPDATE all_users SET name = 'B', card = '42' WHERE id = 2`);
    const { status, stdout } = await verify('--max-keys', '3');
    assert.match(
      stdout,
      /4 rows, 2 missing, 1 extra, 1 changed\n +missing +id=1\n +changed +id=2: name, card\n +extra +id=7\n +and 1 more\n/,
    );
    assert.equal(status, 1);
  },

  async 'iceberg verify compares every type of a table with the database'(server) {
    const { create, insert } = oddTable(server.kind, 'v_lake');
    await createOddTable(server, create);
    for (const id of [1, 2]) await server.sql(insert(id));
    await using node = await startNode({ kind: 'odradek', properties: {} });
    await using worker = await startDatabaseWorker('odradek', node.bootstrap);
    await worker.put('capture', {
      ...captureOf(server, 'v_lake'),
      // MySQL's times can be longer than a day, and then need a declaration.
      ...(server.kind !== 'postgresql' && { 'column.exclude.list': '.*\\.time_\\d+' }),
      transforms: 'route',
      'transforms.route.type': 'RegexRouter',
      'transforms.route.regex': '.*\\.v_(.*)',
      'transforms.route.replacement': '$1',
    });
    const iceberg = (line: string) =>
      run(process.execPath, [
        ...[main, 'iceberg', ...line.split(' ')],
        ...['--url', worker.url, '--bootstrap-server', node.bootstrap],
      ]);
    await eventually(async () => {
      const added = await iceberg(`add lake --to ${temporaryFolder('lake')} --interval 1s`);
      assert.equal(added.status, 0, added.stderr);
    });
    await server.sql(insert(3));
    const equal = await iceberg('verify lake --source capture --wait-ms 2000');
    assert.match(equal.stdout, /and the database: 3 rows agree\n/, equal.stderr);
    assert.doesNotMatch(equal.stdout, /There are differences/);
    await fetch(`${worker.url}/connectors/capture/stop`, { method: 'PUT' });
    await eventually(async () => {
      const status = await fetch(`${worker.url}/connectors/capture/status`);
      assert.match(await status.text(), /"tasks":\[]/);
    });
    const json = /json_\d+/.exec(create)?.[0];
    await server.sql(`DELETE FROM v_lake WHERE id = 1; ${insert(4)}
      UPDATE v_lake SET ${json} = '{"a": 2}' WHERE id = 3`);
    const { status, stdout } = await iceberg('verify lake --source capture --wait-ms 0');
    assert.match(
      stdout,
      /1 row agrees, 1 missing, 1 surplus.*\n +surplus +id=1\n +differing +id=3: json_\d+\n +missing +id=4\n/,
    );
    assert.equal(status, 1);
  },

  async 'verify takes files, changes nothing, and names what it cannot compare'(server) {
    await server.sql(`CREATE TABLE w_empty (id int PRIMARY KEY); CREATE TABLE w_keyless (n int);
      CREATE TABLE w_other (id int PRIMARY KEY); INSERT INTO w_keyless VALUES (1);
      CREATE TABLE copy_w_empty (id int PRIMARY KEY); GRANT ALL ON copy_w_empty TO shop`);
    const folder = temporaryFolder('verify');
    const files = [
      { ...captureOf(server, 'w_'), 'table.include.list': '\\w+\\.w_.*,shop.w_absent' },
      // Behind a mirror.
      { ...debeziumSinkOf(server), 'topics.regex': 'east\\..*(empty|keyless)' },
    ].map((config, index) => {
      const file = join(folder, `${index}.json`);
      writeFileSync(file, JSON.stringify(config));
      return file;
    });
    const traces = () =>
      server.sql(
        server.kind === 'postgresql'
          ? 'SELECT slot_name FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication'
          : 'SHOW BINARY LOGS',
      );
    const before = await traces();
    const { status, stdout, stderr } = await odradek(...files);
    assert.match(stdout, /w_empty -> copy_w_empty: 0 rows, equal\n/, stderr);
    assert.match(stdout, /w_keyless: not compared: .*has no key.*\n.*w_other: has no copy/);
    assert.match(stdout, /shop.w_absent: not compared: .*no such table is captured\n/);
    assert.match(stdout, /not everything was compared/);
    assert.equal(status, 1);
    assert.deepEqual(await traces(), before);
    await server.sql('INSERT INTO copy_w_empty VALUES (5)');
    const report = JSON.parse((await odradek(...files, '--json', '--wait-ms', '0')).stdout);
    assert.deepEqual(report.copies[0].differences, [{ type: 'extra', key: { id: '5' } }]);
  },

  async 'verify compares every type, and notices the loss of each value'(server) {
    const { create, insert } = oddTable(server.kind, 'v_odd');
    await createOddTable(server, create);
    await server.sql(insert(1));
    const source = captureOf(server, 'v_odd');
    const sinks = {
      copy_v_odd: debeziumSinkOf(server),
      plain_v_odd: { ...plainSinkOf(server, 'plain_v_odd'), 'db.timezone': 'Asia/Tokyo' },
    };
    await using reader = await openSource(source);
    const [event] = await reader.take(1);
    assert.ok(event);
    for (const [table, sink] of Object.entries(sinks)) {
      const record = (await inspected(sink)).transform(event);
      await using writer = await openSink(sink);
      await writer.write([{ ...event, ...record, partition: 0 }]);
      const report = await reportOf(source, sink);
      assert.deepEqual(report.differences, []);
      // Confluent's sink stores an array of dates as JSON.
      const inJson = server.kind === 'postgresql' && table === 'plain_v_odd' ? ['date_45'] : [];
      assert.deepEqual(
        report.notCompared.filter((text) => !/null in events/.test(text)),
        inJson.map((name) => `column ${name}: its values have no certain form as jsonb`),
      );
      assert.notEqual(report.notCompared.length, 0);
      const after: Struct = Object(event.value).after;
      const optional = await server.sql(`SELECT column_name FROM information_schema.columns
        WHERE table_name = '${table}' AND is_nullable = 'YES' ORDER BY ordinal_position`);
      const names: string[] = optional
        .map(String)
        .filter((name) => after[name] !== null && !inJson.includes(name));
      await server.sql(`UPDATE ${table} SET ${names.map((name) => `${name} = NULL`).join()}`);
      assert.deepEqual((await reportOf(source, sink)).differences[0]?.columns, names);
    }
  },

  async 'verify notices values that the columns of the sink have rounded'(server) {
    const time = server.kind === 'postgresql' ? 'timestamp' : 'datetime';
    await server.sql(`CREATE TABLE v_fine (id int PRIMARY KEY, at ${time}(6), x float8, n int);
      CREATE TABLE copy_v_fine (id bigint PRIMARY KEY, at ${time}(0), x float4, n decimal(9,2));
      GRANT ALL ON copy_v_fine TO shop;
      INSERT INTO v_fine VALUES (1, '2024-01-01 00:00:00.25', 0.123456789012, 5),
        (2, '2024-01-01 00:00:01', 0.1, 5)`);
    const [source, sink] = [captureOf(server, 'v_fine'), debeziumSinkOf(server)];
    await using reader = await openSource(source);
    await using writer = await openSink(sink);
    await writer.write((await reader.take(2)).map((record) => ({ ...record, partition: 0 })));
    assert.deepEqual((await reportOf(source, sink)).differences, [
      { type: 'changed', key: { id: '1' }, columns: ['at', 'x'] },
    ]);
  },

  async 'verify reads a copy in SQLite, by a key of several columns'(server) {
    await server.sql(`CREATE TABLE v_lite (day date, name varchar(9), price decimal(6,2), PRIMARY KEY (day, name));
      INSERT INTO v_lite VALUES ('2024-02-29', 'a', 1.5), ('2024-02-29', 'b''', 2)`);
    const source = captureOf(server, 'v_lite');
    const file = join(temporaryFolder('verify'), 'copy.db');
    const sink = { ...debeziumSinkOf(server), 'connection.url': `jdbc:sqlite:${file}` };
    await using reader = await openSource(source);
    await using writer = await openSink(sink);
    await writer.write((await reader.take(2)).map((record) => ({ ...record, partition: 0 })));
    await server.sql('UPDATE v_lite SET price = 3 WHERE price = 2');
    const { differences, notCompared } = await reportOf(source, sink);
    assert.deepEqual(notCompared, []);
    assert.deepEqual(differences, [
      { type: 'changed', key: { day: '2024-02-29', name: "b'" }, columns: ['price'] },
    ]);
  },

  async 'verify does not report rows in flight, nor call a moving row equal'(server) {
    await server.sql(`CREATE TABLE v_busy (id int PRIMARY KEY, n int);
      CREATE TABLE copy_v_busy (id int PRIMARY KEY, n int); GRANT ALL ON copy_v_busy TO shop;
      INSERT INTO v_busy VALUES (1, 1), (2, 1), (3, 1), (4, 1); INSERT INTO copy_v_busy VALUES (2, 0), (3, 0), (4, 0), (5, 0)`);
    // 1 and 5 arrive, 2 is always one change behind, 3 is wrong, and 4 never comes to rest.
    const wait = async () =>
      void (await server.sql(`DELETE FROM copy_v_busy WHERE id IN (1, 2, 5);
        INSERT INTO copy_v_busy SELECT * FROM v_busy WHERE id < 3;
        UPDATE v_busy SET n = n + 1 WHERE id IN (2, 4)`));
    const report = await reportOf(captureOf(server, 'v_busy'), debeziumSinkOf(server), wait);
    assert.deepEqual(report.differences, [{ type: 'changed', key: { id: '3' }, columns: ['n'] }]);
    assert.match(String(report.notCompared), /kept changing: 1$/);
  },

  async 'verify names the columns and routes that depend on the history of a row'(server) {
    await server.sql(`CREATE TABLE v_past (id int PRIMARY KEY, n int); INSERT INTO v_past VALUES (1, 1);
      CREATE TABLE past (id int PRIMARY KEY, n int, __op text, __deleted text); GRANT ALL ON past TO shop;
      INSERT INTO past VALUES (1, 1, 'u', 'false'), (2, 2, 'd', 'true')`);
    const source = captureOf(server, 'v_past');
    const report = await reportOf(source, {
      ...plainSinkOf(server, 'past'),
      'transforms.unwrap.add.fields': 'op',
      'transforms.unwrap.delete.tombstone.handling.mode': 'rewrite',
    });
    assert.deepEqual(report.differences, []);
    assert.match(String(report.notCompared), /^column __op: it depends on when and how[^,]*$/);
    const daily = await verified(source, {
      ...plainSinkOf(server, '${topic}'),
      transforms: 'unwrap,day',
      'transforms.day.type': 'TimestampRouter',
    });
    assert.deepEqual(daily.copies, []);
    assert.match(daily.notCompared[0]?.reason ?? '', /by the time or the kind of a change/);
  },
};

/** Another check may have created PostgreSQL's types. */
async function createOddTable(server: SqlServer, create: string): Promise<void> {
  await server.sql(create).catch(() => server.sql(create.slice(create.indexOf('CREATE TABLE'))));
}

function odradek(...args: string[]) {
  return run(process.execPath, [main, 'connect', 'verify', ...args]);
}

function debeziumSinkOf(server: SqlServer): Properties {
  return {
    ...example('jdbc', 0, server.port),
    'connection.url': jdbcOf(server, 'sink')['connection.url'] ?? '',
    'topics.regex': '.*',
  };
}

function plainSinkOf(server: SqlServer, table: string): Properties {
  const { topics: _, ...sink } = jdbcOf(server, 'sink');
  return { ...sink, ...unwrap, 'topics.regex': '.*', 'table.name.format': table };
}

function inspected(config: Properties) {
  return inspect({ name: 'verified', ...config }, { plugins: connectors });
}

async function verified(source: Properties, sink: Properties, wait?: VerifyOptions['wait']) {
  return verifyCopies(await inspected(source), await inspected(sink), {
    signal: AbortSignal.timeout(60_000),
    differencesMax: 10,
    wait: wait ?? (async () => undefined),
    onRows: () => undefined,
  });
}

async function reportOf(...args: Parameters<typeof verified>): Promise<CopyReport> {
  const { copies, notCompared } = await verified(...args);
  assert.deepEqual(notCompared, []);
  assert.ok(copies[0]);
  return copies[0];
}
