/** Tables that are copied by change capture and a JDBC sink, and compared by the database itself. */
import assert from 'node:assert/strict';
import { Decimal, type Properties, schemas } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import type { Checks } from './checks.ts';
import { captureOf, example, fields, jdbcOf, openSink, openSource } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';

/** A column's type, and its value in two rows. */
export type Edge = readonly [type: string, first: string, second: string];

const postgresEdges: readonly Edge[] = [
  ['interval', "'30 minutes'", "'-1 microsecond'"],
  ['bit(16)', "B'0000000000000101'", "B'1000000000000000'"],
  ['bit varying', "B'101'", "B'1'"],
  ['point', "'(1.5,-2)'", "'(0,1e300)'"],
  ['timestamptz', "'12000-01-01 00:00:00+00'", 'NULL'],
  ['timestamptz', "'2024-02-29 12:00:00.000001+09'", "'infinity'"],
  ['timetz', "'12:00:00.5+00'", "'00:00:00+00'"],
  ['uuid', "'123e4567-e89b-12d3-a456-426614174000'", 'NULL'],
  ['json', `'{"b": 1.10, "a": []}'`, "'null'"],
  ['float8', "'-0'", "'NaN'"],
  ['numeric(20,4)', "'-0.0001'", '0'],
  ['numeric', '1.500', '0.00'],
  ['numeric[]', "'{1.50,100}'", 'NULL'],
  ['int[]', "'{1,NULL,3}'", "'{}'"],
  ['text[]', `'{"a\\"b",NULL,"NULL"}'`, "'{}'"],
  ['date', "'0044-03-15 BC'", "'9999-12-31'"],
  ['bytea', "'\\x00ff'", "''"],
];

const mysqlEdges: readonly Edge[] = [
  ['bit(16)', '5', '32768'],
  ['bit(64)', '18446744073709551615', '0'],
  ['year', '0', '2155'],
  ['point', 'POINT(1.5, -2)', 'NULL'],
  ['geometry', "ST_GeomFromText('LINESTRING(0 0,1 1)')", 'NULL'],
  ['time(6)', "'-838:59:59'", "'00:00:00.000001'"],
  ['datetime(6)', "'1000-01-01 00:00:00.000001'", "'9999-12-31 23:59:59'"],
  ['decimal(20,4)', "'-0.0001'", '0'],
  ['int unsigned', '4294967295', '0'],
  ['varbinary(4)', "x'00ff'", "''"],
];

export function debeziumSinkOf(server: SqlServer, table: string): Properties {
  return {
    ...example('jdbc', 0, server.port),
    'connection.url': jdbcOf(server, 'sink')['connection.url'] ?? '',
    'collection.name.format': table,
  };
}

export async function create(server: SqlServer, table: string, columns: string): Promise<void> {
  await server.sql(`CREATE TABLE ${table} (${columns}); GRANT ALL ON ${table} TO shop`);
}

/** MySQL's bits and shapes are bytes, which as text could look alike. */
async function rowsOf(server: SqlServer, table: string, names = ['*']): Promise<string[]> {
  const isHex = server.kind !== 'postgresql' && names.length > 1;
  const list = names.map((name) => (isHex ? `HEX(CONCAT(${name}))` : name));
  return (await server.sql(`SELECT ${list.join()} FROM ${table} ORDER BY id`)).map(String);
}

export const copyChecks: Checks<SqlServer> = {
  async 'edge values arrive unchanged, in a table like the source and in a created one'(server) {
    const isPostgres = server.kind === 'postgresql';
    const edges = isPostgres ? postgresEdges : mysqlEdges;
    const names = edges.map((_, index) => `c${index}`);
    const columns = [
      `id int ${isPostgres ? 'GENERATED ALWAYS AS IDENTITY' : 'AUTO_INCREMENT'} PRIMARY KEY`,
      ...edges.map(([type], index) => `${names[index]} ${type}`),
    ].join();
    await create(server, 'edges', columns);
    await create(server, 'edges_like', columns);
    const rows = ([1, 2] as const).map(
      (at) => `(${at - 1}, ${edges.map((edge) => edge[at]).join()})`,
    );
    await server.sql(
      isPostgres
        ? `INSERT INTO edges OVERRIDING SYSTEM VALUE VALUES ${rows.join()}`
        : `SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; INSERT INTO edges VALUES ${rows.join()}`,
    );
    await using source = await openSource(captureOf(server, 'edges'));
    const events = (await source.take(2)).map((record) => ({ ...record, partition: 0 }));
    const expected = await rowsOf(server, 'edges', ['id', ...names]);
    for (const table of ['edges_like', 'edges_created']) {
      await using sink = await openSink(debeziumSinkOf(server, table));
      // The second time, they are updates.
      for (const _ of [1, 2]) await sink.write(events);
      assert.deepEqual(await rowsOf(server, table, ['id', ...names]), expected, table);
    }
  },

  async 'the sink leaves computed columns and unchanged long values alone'(server) {
    await create(
      server,
      'posts',
      'id int PRIMARY KEY, n int, body text NOT NULL, twice int GENERATED ALWAYS AS (n * 2) STORED',
    );
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      topics: 'posts',
      'errors.tolerance': 'all',
    });
    const post = (key: number, n: number, body = '__debezium_unavailable_value') => ({
      key,
      value: { n, body, twice: 2 * n },
    });
    await sink.write([post(1, 1, 'long'), post(1, 2), post(1, 2), post(2, 3)]);
    assert.deepEqual(await rowsOf(server, 'posts'), ['1,2,long,4']);
    assert.match(
      String(sink.rejected.map(({ error }) => error)),
      /^[^,]*no row with this key.* body\. /,
    );
  },

  async 'an update that comes again after the delete of its row waits for that delete'(server) {
    await create(server, 'replayed', 'id int PRIMARY KEY, n int, body text');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'replayed' });
    const post = (key: number, body = '__debezium_unavailable_value') => ({
      key,
      value: { n: 1, body },
    });
    const waiting = async () => (await sink.flush()).map(({ offset }) => offset);
    await sink.write([post(1, 'a'), post(2), post(3), post(2), post(1)]);
    assert.deepEqual(await waiting(), [1, 2]);
    assert.match([...sink.problems.values()].join(), /replayed: rows are missing/);
    await sink.write([{ key: 2, value: null }]);
    assert.deepEqual(await waiting(), [2]);
    await sink.write([post(3, 'c')]);
    assert.deepEqual([await waiting(), sink.problems.size], [[], 0]);
    assert.deepEqual(await rowsOf(server, 'replayed'), ['1,1,a', '3,1,c']);
  },

  async 'a column that is narrowed under a running sink does not round decimals'(server) {
    await create(server, 'narrowed', 'id int PRIMARY KEY, sum decimal(10, 4)');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'narrowed' });
    const record = { key: 1, value: { sum: Decimal.parse('1.2399') } };
    await sink.write([record]);
    const change = server.kind === 'postgresql' ? 'ALTER sum TYPE' : 'MODIFY sum';
    await server.sql(`ALTER TABLE narrowed ${change} decimal(10, 2)`);
    await eventually(() =>
      assert.rejects(sink.write([record]), /column sum .* would round a decimal/),
    );
  },

  async 'a column that cuts off spaces is in the status'(server) {
    await create(server, 'trimmed', 'id int PRIMARY KEY, code varchar(3)');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'trimmed' });
    await sink.write([{ key: 1, value: { code: 'ab ' } }]);
    assert.equal(sink.problems.size, 0);
    await sink.write([{ key: 2, value: { code: 'ab  ' } }]);
    assert.match([...sink.problems.values()].join(), /trimmed.code .* cuts off the spaces/);
  },

  async 'a null does not become the current time in silence'(server) {
    await create(server, 'stamped', 'id int PRIMARY KEY, at timestamp NOT NULL');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'stamped' });
    const valueSchema = schemas.struct({ at: schemas.optional(schemas.timestamp) });
    const writing = sink.write([{ key: 1, value: { at: null }, valueSchema }]);
    if (server.kind !== 'mariadb') return await assert.rejects(writing, /null/);
    await writing;
    assert.match([...sink.problems.values()].join(), /stamped.at .* current time for nulls/);
  },

  async 'an interval keeps its length in a time column'(server) {
    await create(server, 'delays', 'id int PRIMARY KEY, late time(6)');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'delays' });
    const late = { ...schemas.int64, name: 'io.debezium.time.MicroDuration' };
    await sink.write([{ key: 1, value: { late: 500_000 }, valueSchema: schemas.struct({ late }) }]);
    assert.match(String(await rowsOf(server, 'delays')), /^1,00:00:00\.50*$/);
    if (server.kind === 'postgresql') return;
    await sink.write([{ key: 2, value: { late: 500_000 } }]);
    assert.match([...sink.problems.values()].join(), /reads numbers as the digits/);
  },

  async 'a time that is negative or beyond a day arrives, in PostgreSQL in an interval'(server) {
    const isPostgres = server.kind === 'postgresql';
    const valueSchema = schemas.struct({
      span: { ...schemas.int64, name: 'io.debezium.time.MicroTime' },
    });
    const records = [86_400e6, -500_000, -3_020_399e6, 90_000e6].map((span, key) => ({
      key,
      keySchema: schemas.int32,
      value: { span },
      valueSchema,
    }));
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'spans' });
    await sink.write(records.slice(0, 1));
    if (isPostgres) {
      for (const record of records.slice(1))
        await assert.rejects(sink.write([record]), /column span .* needs the type interval/);
      await server.sql('ALTER TABLE spans ALTER span TYPE interval');
      await sink.restart();
    }
    await sink.write(records.slice(1));
    const seconds = isPostgres
      ? 'extract(epoch FROM span)'
      : 'TIME_TO_SEC(span) DIV 1 + SIGN(span) * MICROSECOND(span) / 1e6';
    assert.deepEqual(
      (await rowsOf(server, 'spans', [seconds])).map(Number),
      [86_400, -0.5, -3_020_399, 90_000],
    );
  },

  async 'a unique value may pass between rows, but no row replaces one with another key'(server) {
    await create(server, 'seats', 'id int PRIMARY KEY, seat int UNIQUE');
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      topics: 'seats',
      'errors.tolerance': 'all',
    });
    const write = (...pairs: (readonly [number, number])[]) =>
      sink.write(pairs.map(([key, seat]) => ({ key, value: { seat } })));
    await write([1, 10]);
    await write([2, 20], [1, 11], [2, 10]);
    await write([3, 10]);
    assert.deepEqual(await rowsOf(server, 'seats'), ['1,11', '2,10']);
    assert.deepEqual(
      sink.rejected.map(({ record }) => record.key),
      [3],
    );
  },

  async 'keys that differ in case or in spaces are not merged'(server) {
    const records = ['x', 'x ', 'X'].map((key, n) => ({
      key,
      keySchema: schemas.string,
      value: { n },
      valueSchema: schemas.struct({ n: schemas.int32 }),
    }));
    const settings = { ...jdbcOf(server, 'sink'), 'errors.tolerance': 'all' };
    await using sink = await openSink({ ...settings, topics: 'spaced' });
    await sink.write(records);
    assert.deepEqual((await rowsOf(server, 'spaced')).toSorted(), ['X,2', 'x ,1', 'x,0']);
    if (server.kind === 'postgresql') return;
    await create(server, 'padded', 'id varchar(9) COLLATE utf8mb4_general_ci PRIMARY KEY, n int');
    await using merging = await openSink({ ...settings, topics: 'padded' });
    await merging.write(records);
    assert.deepEqual([await rowsOf(server, 'padded'), merging.rejected.length], [['x,0'], 2]);
  },

  async 'a value that would change in kind is refused, and lost digits are in the status'(server) {
    const [single, stamp] =
      server.kind === 'postgresql' ? ['real', 'timestamp'] : ['float', 'datetime'];
    await create(
      server,
      'narrow',
      `id int PRIMARY KEY, n int, day date, f ${single}, d decimal(9,1), at ${stamp}(0), doc json`,
    );
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      topics: 'narrow',
      'errors.tolerance': 'all',
    });
    const write = (...values: object[]) => sink.write(values.map((value, key) => ({ key, value })));
    const fitting = {
      n: 2,
      day: new Date(0),
      f: 0.1,
      d: 0.5,
      at: new Date(1000),
      doc: '[18446744073709551615, "0.12345678901234567891"]',
    };
    await write(fitting, { n: 2.5 }, { day: new Date(1000) });
    assert.match(String(sink.rejected.map(({ error }) => error)), /the fraction.*the time of day/);
    assert.deepEqual([await rowsOf(server, 'narrow', ['id']), [...sink.problems]], [['0'], []]);
    await write({ f: 0.123456789012, d: 0.25, at: new Date(1), doc: '[0.12345678901234567891]' });
    assert.deepEqual(
      [...sink.problems.values()].map((message) => /narrow\.(\w+) .* rounds/.exec(message)?.[1]),
      ['f', 'd', 'at', ...(server.kind === 'mysql' ? ['doc'] : [])],
    );
  },

  async 'padded text and dates do not become numbers in silence'(server) {
    await create(server, 'retyped', 'id int PRIMARY KEY, n int, day int, label varchar(20)');
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      topics: 'retyped',
      'errors.tolerance': 'all',
    });
    const day = { ...schemas.int32, name: 'io.debezium.time.Date' };
    await sink.write([
      { key: '7', value: { n: '01' } },
      { key: '007', value: { n: '2' } },
      { key: '6', value: { n: '01.5' } },
      { key: 8, value: { day: 1 }, valueSchema: schemas.struct({ day }) },
      { key: 9, value: { label: 1 }, valueSchema: schemas.struct({ label: day }) },
    ]);
    assert.deepEqual(
      sink.rejected.map(({ record }) => record.key),
      ['007', '6', 9],
    );
    assert.match(
      [...sink.problems.values()].join(),
      /retyped\.n .* leading zeros.*retyped\.day .* as numbers/,
    );
  },

  async 'arrays of dates and numbers are readable as JSON, and a dropped table is in the status'(
    server,
  ) {
    const day = { ...schemas.int32, name: 'io.debezium.time.Date' };
    const number = schemas.struct(
      { scale: schemas.int32, value: schemas.bytes },
      'io.debezium.data.VariableScaleDecimal',
    );
    const record = {
      key: 1,
      keySchema: schemas.int32,
      value: { days: [1], numbers: [{ scale: 1, value: Buffer.of(25) }] },
      valueSchema: schemas.struct({ days: schemas.array(day), numbers: schemas.array(number) }),
    };
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      topics: 'listed',
      'retry.backoff.ms': '1',
    });
    await sink.write([record]);
    await server.sql('DROP TABLE listed');
    await sink.write([record]);
    assert.deepEqual(await rowsOf(server, 'listed'), ['1,["1970-01-02"],[2.5]']);
    assert.match([...sink.problems.values()].join(), /listed. was dropped/);
    await assert.rejects(
      openSink(debeziumSinkOf(server, '${source.tabel}')),
      /tabel\} is not known/,
    );
  },

  async 'a table that is dropped before the task has written to it is in the status'(server) {
    await create(server, 'seldom', 'id int PRIMARY KEY, a int');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'seldom' });
    await server.sql('DROP TABLE seldom');
    const valueSchema = schemas.struct({ a: schemas.int32 });
    await sink.write([{ key: 1, keySchema: schemas.int32, value: { a: 1 }, valueSchema }]);
    assert.match([...sink.problems.values()].join(), /seldom. was dropped/);
  },

  async 'an upsert into a table without its key says so'(server) {
    await create(server, 'unkeyed', 'id int, a int');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'unkeyed' });
    const written = sink.write([{ key: 1, value: { a: 1 } }]);
    if (server.kind === 'postgresql')
      return await assert.rejects(
        written,
        /key \(id\), which is not the primary key or a unique index/,
      );
    await written;
    assert.match([...sink.problems.values()].join(), /\(id\) has no primary key or unique index/);
  },

  async 'a record from before a key was widened gets advice that keeps the new key'(server) {
    await create(server, 'rekeyed', 'id int, part int, a int, PRIMARY KEY (id, part)');
    const former = { key: { id: 1 }, value: { part: 1, a: 1 } };
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      topics: 'rekeyed',
      'pk.fields': 'id,part',
    });
    await assert.rejects(sink.write([former]), /lacks part.* keep the new key/);
    await sink.restart({ 'pk.fields': '' });
    const said = await sink.write([former]).then(() => [...sink.problems.values()].join(), String);
    assert.match(said, /keep the new key/);
  },

  async "a dropped required column of a user's table and a missing permission set it aside"(
    server,
  ) {
    await create(server, 'strict', 'id int PRIMARY KEY, a int, gone int NOT NULL');
    const settings = {
      ...jdbcOf(server, 'sink'),
      'errors.tolerance': 'all',
      'max.retries': '0',
    };
    const record = { key: 1, value: { a: 1 }, valueSchema: schemas.struct({ a: schemas.int32 }) };
    await using sink = await openSink({ ...settings, topics: 'strict' });
    await assert.rejects(sink.write([record]), /strict is set aside.* requires the column gone/);
    await sink.restart({ 'table.name.format': 'nowhere.a' });
    await assert.rejects(
      sink.write([{ ...record, keySchema: schemas.int32 }]),
      /(denied[^(]*|does not exist)\. Once the cause/,
    );
    await assert.rejects(
      sink.restart({ 'connection.password': 'wrong' }),
      /connection\.url: cannot connect/,
    );
  },

  async 'the offset of a time in a text is not dropped, and an unclear date is named'(server) {
    const local = server.kind === 'postgresql' ? 'timestamp' : 'datetime';
    await create(server, 'samples', `id int PRIMARY KEY, taken ${local}`);
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      'db.timezone': 'Asia/Tokyo',
      topics: 'samples',
    });
    const texts = ['02:30:00+02:00', '02:30-0030', '02:30:00Z', '02:30:00'];
    await sink.write(texts.map((time, key) => ({ key, value: { taken: `2026-10-25T${time}` } })));
    assert.deepEqual(
      (await server.sql('SELECT taken FROM samples ORDER BY id')).map(String),
      ['09:30', '12:00', '11:30', '02:30'].map((time) => `2026-10-25 ${time}:00`),
    );
    assert.doesNotMatch(sink.logged.join(), /may swap/);
    await sink.write([{ key: 9, value: { taken: '01.12.26' } }]);
    assert.match(sink.logged.join(), /samples.taken .* may swap day and month/);
  },

  async 'a delete finds its row by a key of single precision'(server) {
    await create(
      server,
      'lengths',
      `id ${server.kind === 'postgresql' ? 'real' : 'float'} PRIMARY KEY, n int`,
    );
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'lengths' });
    const keySchema = schemas.float32;
    await sink.write([12.3, 4.35].map((key, n) => ({ key, keySchema, value: { n } })));
    await sink.write([{ key: 12.3, keySchema, value: null }]);
    assert.equal(String(await server.sql('SELECT n FROM lengths')), '1');
  },

  async 'polling goes on after its time column has got a zone'(server) {
    const isPostgres = server.kind === 'postgresql';
    await create(
      server,
      'sailings',
      `id int PRIMARY KEY, at ${isPostgres ? 'timestamp' : 'datetime'}`,
    );
    await server.sql("INSERT INTO sailings VALUES (1, '2020-01-01 09:00:00')");
    await using source = await openSource({
      ...jdbcOf(server, 'source'),
      'table.whitelist': 'sailings',
      mode: 'timestamp',
      'timestamp.column.name': 'at',
      'db.timezone': 'Asia/Tokyo',
    });
    await source.take(1);
    await server.sql(`DELETE FROM sailings;
      ALTER TABLE sailings ${isPostgres ? 'ALTER at TYPE timestamptz' : 'MODIFY at timestamp NULL'};
      SET ${isPostgres ? 'TIME ZONE' : 'time_zone ='} '+00:00';
      INSERT INTO sailings VALUES (2, '2020-01-01 00:00:01')`);
    assert.deepEqual(fields(await source.take(1), 'id'), [2]);
  },

  async 'polling notices a table that was truncated and filled again'(server) {
    await create(server, 'refilled', 'id int PRIMARY KEY, n int');
    await server.sql('INSERT INTO refilled VALUES (1, 1)');
    await using source = await openSource({
      ...jdbcOf(server, 'source'),
      'table.whitelist': 'refilled',
      mode: 'incrementing',
      'incrementing.column.name': 'id',
    });
    await source.take(1);
    // This row comes with a later poll, so the first rows have been noted by then.
    await server.sql('INSERT INTO refilled VALUES (2, 2)');
    await source.take(1);
    source.commit();
    await source.stop();
    await server.sql('TRUNCATE refilled; INSERT INTO refilled VALUES (1, 11), (2, 12), (3, 13)');
    await source.restart();
    await source.take(1);
    await eventually(() =>
      assert.match(
        [...source.problems.values()].join(),
        /rows up to the offset are not read again/,
      ),
    );
  },

  async 'polling by a date is in the status, until days are read when they are over'(server) {
    await create(server, 'fares', 'id int PRIMARY KEY, changed date');
    await server.sql("INSERT INTO fares VALUES (1, '2020-01-01')");
    await using source = await openSource({
      ...jdbcOf(server, 'source'),
      'table.whitelist': 'fares',
      mode: 'timestamp',
      'timestamp.column.name': 'changed',
    });
    await source.take(1);
    await eventually(() =>
      assert.match([...source.problems.values()].join(), /only dates.*=86400000/),
    );
    await server.sql("INSERT INTO fares VALUES (2, '2020-01-02')");
    await source.restart({ 'timestamp.delay.interval.ms': '86400000' });
    await source.take(2);
    await source.takeUpTo(1, { timeoutMs: 200 });
    assert.equal(source.problems.size, 0);
  },

  async 'db.timezone applies to columns without a zone, and a view can be polled'(server) {
    const isPostgres = server.kind === 'postgresql';
    const [local, zoned] = isPostgres
      ? ['timestamp', 'timestamptz']
      : ['datetime', 'timestamp NULL'];
    await create(server, 'visits', `id int PRIMARY KEY, here ${local}, instant ${zoned}`);
    await server.sql('CREATE VIEW seen AS SELECT * FROM visits; GRANT SELECT ON seen TO shop');
    const at = new Date(Math.floor(Date.now() / 1000 - 60) * 1000);
    const tokyo = { 'db.timezone': 'Asia/Tokyo' };
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), ...tokyo, topics: 'visits' });
    await sink.write([{ key: 1, value: { here: at, instant: at } }]);
    const there = new Date(at.getTime() + 9 * 3_600_000).toISOString();
    assert.equal(
      String(await server.sql('SELECT here FROM visits')),
      there.slice(0, 19).replace('T', ' '),
    );
    const polled = { ...jdbcOf(server, 'source'), 'table.whitelist': 'seen', mode: 'timestamp' };
    await using source = await openSource({ ...polled, 'timestamp.column.name': 'here' });
    await eventually(() => assert.match([...source.problems.values()].join(), /set db\.timezone/));
    for (const column of ['here', 'instant']) {
      await source.restart({ ...tokyo, 'timestamp.column.name': column });
      const records = await source.take(1);
      assert.deepEqual(
        [...fields(records, 'here'), ...fields(records, 'instant')],
        [at.getTime(), at.getTime()],
      );
    }
  },
};
