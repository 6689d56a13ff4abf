/** Settings of change capture that hide data, add topics, or do not mean what they seem to. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { type Properties, parseConfig, type Struct } from '@odradek/connect';
import { testSource } from '@odradek/connect/testing';
import {
  next,
  openTrial,
  qualified,
  restart,
  showsProblem,
  sourcePluginOf,
} from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, fields, jdbcOf, openSink, openSource } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';

export const settingChecks: Checks<SqlServer> = {
  async 'older filter names and masks are obeyed, in the snapshot and in the log'(server) {
    const insert = (id: number) =>
      `INSERT INTO people VALUES (${id}, '1234', 'Anna', 'Brno', 'a@b.c');`;
    await server.sql(`CREATE TABLE people (id int PRIMARY KEY, pin text, name text, city text,
      mail varchar(12)); CREATE TABLE a_people (id int PRIMARY KEY); INSERT INTO a_people VALUES (1);
      ${insert(1)}`);
    const table = qualified(server, 'people');
    const { 'table.include.list': _, ...base } = captureOf(server, 'people');
    await using source = await openSource({
      ...base,
      'table.whitelist': table,
      'column.blacklist': `${table}.pin`,
      'column.mask.with.3.chars': `${table}.name`,
      'column.truncate.to.2.chars': `${table}.city`,
      'column.mask.hash.v2.SHA-256.with.salt.pepper': `${table}.mail`,
    });
    const hash = createHash('sha256').update('peppera@b.c').digest('hex').slice(0, 12);
    assert.deepEqual(await next(source, 1), [`r 1 *** Br ${hash}`]);
    await server.sql(insert(2));
    assert.deepEqual(await next(source, 1), [`c 2 *** Br ${hash}`]);
    assert.deepEqual([...source.problems], []);

    await restart(server, source, { 'column.mask.with.1.chars': `${table}.id` });
    await server.sql(insert(3));
    await assert.rejects(source.take(1), /matches \w+.people.id, which is in the key/);
  },

  async 'lists that match nothing and tables that share a topic are in the status'(server) {
    await server.sql(
      'CREATE TABLE 注文 (id int PRIMARY KEY); CREATE TABLE 顧客 (id int PRIMARY KEY)',
    );
    await using source = await openSource({
      ...captureOf(server, 'gaps'),
      'table.include.list': `${qualified(server, '(注文|顧客)')},users`,
      'column.exclude.list': '顧客.id',
    });
    await showsProblem(source, /users in table.include.list matches no captured table.*the form/);
    await showsProblem(source, /顧客.id in column.exclude.list matches no column/);
    await showsProblem(source, /share the topic shop.\w+.__,/);
    await restart(server, source, { 'table.include.list': '' });
    await showsProblem(source, /table.include.list is empty, so all tables are captured/);
  },

  async "validation takes Debezium's defaults, and refuses what another connector has"(server) {
    await server.sql('CREATE TABLE shared (id int PRIMARY KEY)');
    const own = {
      ...captureOf(server, 'shared'),
      'heartbeat.interval.ms': '0',
      'provide.transaction.metadata': 'false',
      'slot.drop.on.stop': 'false',
      'topic.delimiter': '.',
      'field.name.adjustment.mode': 'none',
      'flush.lsn.source': 'true',
      'include.schema.changes': 'true',
      'schema.history.internal.producer.security.protocol': 'SSL',
    };
    await (await openSource(own)).stop();
    await assert.rejects(openSource({ ...own, 'colum.exclude.list': 'a' }), /Did you mean column/);
    await assert.rejects(openSource({ ...own, 'table.whitelist': 'a' }), /has another value/);
    await assert.rejects(openSource({ ...own, 'column.mask.with.x': 'a' }), /a mask is/);

    const plugin = sourcePluginOf(own);
    const faultsBeside = async (other: Properties) => {
      const others = [{ ...own, name: 'other', ...other }];
      const context = { properties: own, others, signal: new AbortController().signal };
      return Object.keys(
        (await plugin.validate?.(parseConfig(plugin.settings, own), context)) ?? {},
      );
    };
    const apart = { 'slot.name': 'other', 'database.server.id': '9' };
    assert.deepEqual(await faultsBeside({}), [
      server.kind === 'postgresql' ? 'slot.name' : 'database.server.id',
    ]);
    assert.deepEqual(await faultsBeside(apart), ['topic.prefix']);
    assert.deepEqual(await faultsBeside({ ...apart, 'table.include.list': 'a.b' }), []);
  },

  async 'a trial beside a running connector takes nothing from it'(server) {
    await server.sql(`CREATE TABLE live (id int PRIMARY KEY); INSERT INTO live VALUES (1);
      CREATE TABLE tried (id int PRIMARY KEY); INSERT INTO tried VALUES (7)`);
    const own = captureOf(server, 'live');
    await using source = await openSource(own);
    await source.take(1);
    const list = qualified(server, 'tried');
    await using edited = await openTrial({ ...own, 'table.include.list': list });
    assert.deepEqual(await next(edited, 1), ['r 7']);
    await using same = await openTrial({ ...own, 'heartbeat.interval.ms': '60000' });
    // Its heartbeat shows that it reads the log.
    await same.take(2);
    await server.sql('INSERT INTO live VALUES (2)');
    assert.deepEqual([await next(same, 1), await next(source, 1)], [['c 2'], ['c 2']]);
  },

  async 'the offset of another server is refused'(server) {
    await server.sql('CREATE TABLE moved (id int PRIMARY KEY); INSERT INTO moved VALUES (1)');
    const own = captureOf(server, 'moved');
    await using source = await openSource(own);
    await source.take(1);
    source.commit();
    await source.stop();
    const offsets = source.offsets.map(({ partition, offset }) => ({
      partition,
      offset: { ...offset, origin: 'elsewhere', executed: null },
    }));
    await using other = await testSource(sourcePluginOf(own), own, { offsets });
    await assert.rejects(other.take(1), /the stored offset is of another server/);
  },

  async 'late events have a schema that may follow that of a snapshot'(server) {
    await server.sql(`CREATE TABLE late (id int PRIMARY KEY, n int NOT NULL, gone int NOT NULL);
      INSERT INTO late VALUES (1, 1, 1)`);
    await using source = await openSource(captureOf(server, 'late'));
    await source.take(1);
    source.commit();
    await source.stop();
    const widen =
      server.kind === 'postgresql'
        ? 'ALTER n TYPE bigint, ALTER n DROP NOT NULL'
        : 'MODIFY n bigint';
    await server.sql('INSERT INTO late VALUES (2, 2, 2)');
    await server.sql(`ALTER TABLE late ${widen}, DROP gone`);
    await restart(server, source);
    const [record] = await source.take(1);
    const row = record?.valueSchema?.fields?.find(({ name }) => name === 'after')?.schema;
    assert.deepEqual(
      row?.fields?.map(({ schema }) => `${schema.type}${schema.optional ? '?' : ''}`),
      ['int32', 'int64?', 'int32?'],
    );
  },

  async 'a NOT NULL column has its default in the schema, and keys have none'(server) {
    await server.sql(`CREATE TABLE plans (id int DEFAULT 3 PRIMARY KEY, note varchar(9) DEFAULT 'x');
      INSERT INTO plans VALUES (1, NULL)`);
    await using source = await openSource(captureOf(server, 'plans'));
    const first = await source.take(1);
    await server.sql(`ALTER TABLE plans ADD n int NOT NULL DEFAULT -5,
      ADD word varchar(9) NOT NULL DEFAULT 'it''s', ADD day date NOT NULL DEFAULT '1970-01-03',
      ADD price decimal(4, 2) NOT NULL DEFAULT 1.5, ADD flag bit(1) NOT NULL DEFAULT b'1'`);
    await server.sql('ALTER TABLE plans ADD seen timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP');
    await server.sql('INSERT INTO plans (id, note) VALUES (2, NULL)');
    // The snapshot for the new columns may come first.
    let records = await source.take(1);
    while (fields(records, 'op')[0] !== 'c') records = await source.take(1);
    const row = records[0]?.valueSchema?.fields?.find(({ name }) => name === 'after')?.schema;
    const defaults = row?.fields?.map(({ schema }) => String(schema.default));
    assert.deepEqual(defaults?.slice(0, -1), [
      'undefined',
      'undefined',
      '-5',
      "it's",
      '2',
      '1.50',
      'true',
    ]);
    assert.match(String(defaults?.at(-1)), /^\d+/);
    assert.equal(records[0]?.keySchema?.fields?.[0]?.schema.default, undefined);
    assert.equal((fields(records, 'after')[0] as Struct)['note'], null);

    const { 'connection.url': url = '', ...login } = jdbcOf(server, 'sink');
    await using sink = await openSink({
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      'connection.url': url,
      'connection.username': login['connection.user'] ?? '',
      'connection.password': login['connection.password'] ?? '',
      'collection.name.format': 'copied_plans',
      'primary.key.mode': 'record_key',
      'schema.evolution': 'basic',
    });
    await sink.write(first);
    await sink.write(records);
    const copied = await server.sql('SELECT n, word, price, note FROM copied_plans WHERE id = 1');
    assert.deepEqual(copied, [['-5', "it's", '1.50', null]]);
  },

  async 'a transaction is counted across a restart, and heartbeats run their statement'(server) {
    await server.sql(`CREATE TABLE counted (id int PRIMARY KEY); INSERT INTO counted VALUES (0);
      CREATE TABLE beats (n int)`);
    await using source = await openSource({
      ...captureOf(server, 'counted'),
      'provide.transaction.metadata': 'true',
      'max.batch.size': '1',
    });
    await source.take(1);
    await server.sql(
      'BEGIN; INSERT INTO counted VALUES (1); INSERT INTO counted VALUES (2); COMMIT',
    );
    const records = await source.take(2);
    await restart(server, source);
    records.push(...(await source.take(2)));
    const [id] = fields(records, 'id');
    assert.deepEqual(fields(records, 'status'), ['BEGIN', undefined, undefined, 'END']);
    assert.deepEqual(
      fields(records, 'transaction').slice(1, 3),
      [1, 2].map((order) => ({ id, total_order: order, data_collection_order: order })),
    );
    assert.equal(records[3]?.topic, 'shop.transaction');
    assert.deepEqual(fields(records, 'data_collections')[3], [
      { data_collection: qualified(server, 'counted'), event_count: 2 },
    ]);

    await restart(server, source, {
      'heartbeat.interval.ms': '20',
      'heartbeat.action.query': `INSERT INTO ${qualified(server, 'beats')} VALUES (1)`,
    });
    const topics = (await source.take(2)).map(({ topic }) => topic);
    assert.deepEqual(topics, ['__debezium-heartbeat.shop', '__debezium-heartbeat.shop']);
    assert.ok((await server.sql('SELECT n FROM beats')).length >= 2);
  },

  async 'a truncation is an event if asked for, and a warning otherwise'(server) {
    await server.sql('CREATE TABLE emptied (id int PRIMARY KEY); INSERT INTO emptied VALUES (1)');
    await using source = await openSource(captureOf(server, 'emptied'));
    await source.take(1);
    await server.sql('TRUNCATE emptied; INSERT INTO emptied VALUES (2)');
    assert.deepEqual(await next(source, 1), ['c 2']);
    assert.match(source.logged.join(), /WARN .*emptied was truncated/);
    await restart(server, source, { 'skipped.operations': 'none' });
    await server.sql('/* nightly */ TRUNCATE TABLE emptied; INSERT INTO emptied VALUES (3)');
    assert.deepEqual(await next(source, 2), ['t', 'c 3']);
  },
};
