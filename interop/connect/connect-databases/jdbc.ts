import assert from 'node:assert/strict';
import { Decimal, schemas } from '@odradek/connect';
import type { Checks } from './checks.ts';
import { fields, jdbcOf, openSink, openSource } from './examples.ts';
import { copyChecks } from './jdbc-copies.ts';
import { evolutionChecks } from './jdbc-evolution.ts';
import type { SqlServer } from './sql-servers.ts';

const ODD = 'a"`?$1\'\\ü';

export const jdbcChecks: Checks<SqlServer> = {
  ...copyChecks,
  ...evolutionChecks,

  async 'the sink creates, extends, upserts and deletes, and the source reads it back'(server) {
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'a.b-c' });
    const value = {
      text: `${ODD}😀`,
      bytes: Buffer.from([0, 255]),
      at: new Date(-1),
      day: new Date(0),
      time: new Date(1001),
      price: Decimal.parse('-1234567890123456789.01'),
    };
    const columns = {
      text: schemas.string,
      bytes: schemas.bytes,
      at: schemas.timestamp,
      day: schemas.date,
      time: schemas.time,
      price: schemas.decimal(2),
    };
    const valueSchema = schemas.struct(columns);
    const row = (id: bigint) => ({
      key: 2n ** 60n + id,
      keySchema: schemas.int64,
      value,
      valueSchema,
    });
    await sink.write([
      { ...row(1n), value: { ...value, text: 'old' } },
      row(2n),
      row(1n),
      { ...row(2n), value: null },
    ]);
    await sink.write([
      {
        ...row(3n),
        value: { ...value, [ODD]: 'new' },
        valueSchema: schemas.struct({ ...columns, [ODD]: { ...schemas.string, default: ODD } }),
      },
    ]);
    await using source = await openSource({
      ...jdbcOf(server, 'source'),
      'table.whitelist': 'a.b-c',
    });
    const price = server.kind === 'postgresql' ? String(value.price) : value.price;
    assert.deepEqual((await source.take(1))[0]?.value, {
      ...value,
      price,
      id: row(1n).key,
      [ODD]: ODD,
    });
    source.commit();
    await source.restart();
    assert.deepEqual(fields(await source.take(1), ODD), ['new']);
  },

  async 'the sink replaces and deletes the rows of earlier batches'(server) {
    await server.sql('CREATE TABLE stock (id int PRIMARY KEY, n int); GRANT ALL ON stock TO shop');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'stock' });
    await sink.write([1, 2, 3].map((key) => ({ key, value: { n: 10 } })));
    await sink.write([
      { key: 1, value: { n: 11 } },
      { key: 2, value: null },
      { key: 4, value: { n: 14 } },
    ]);
    const rows = await server.sql('SELECT * FROM stock ORDER BY id');
    assert.equal(rows.join(' '), '1,11 3,10 4,14');
  },

  async 'the sink rejects only the rows that do not fit, and updates'(server) {
    await server.sql(
      'CREATE TABLE tight (id int PRIMARY KEY, code varchar(3) NOT NULL); GRANT ALL ON tight TO shop',
    );
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      topics: 'tight',
      'errors.tolerance': 'all',
    });
    await sink.write(['a', 'long', null, 'b'].map((code, key) => ({ key, value: { CODE: code } })));
    assert.deepEqual(
      sink.rejected.map(({ record }) => record.key),
      [1, 2],
    );
    await sink.restart({ 'insert.mode': 'update' });
    await sink.write([3, 4].map((key) => ({ key, value: { code: 'c' } })));
    assert.deepEqual((await server.sql('SELECT * FROM tight ORDER BY id')).join(' '), '0,a 3,c');
  },

  async 'numeric.mapping changes types, and no value'(server) {
    await server.sql(`CREATE TABLE numbers (id int, a numeric(2), b numeric(18), c numeric(19),
        d numeric(18, 2), e numeric(30, 20)); GRANT ALL ON numbers TO shop;
      INSERT INTO numbers VALUES (1, -99, 999999999999999999, 1, 19.99, 0.0000001),
        (2, 0, 0, 0, 9999999999999999.99, 0), (3, NULL, 0, 0, 0, 0)`);
    const expected = {
      precision_only: 'int8 int64 bytes bytes bytes',
      best_fit: 'int8 int64 bytes float64 bytes',
      best_fit_eager_double: 'int8 int64 bytes float64 float64',
    };
    for (const [mapping, types] of Object.entries(expected)) {
      await using source = await openSource({
        ...jdbcOf(server, 'source'),
        'table.whitelist': 'numbers',
        'numeric.mapping': mapping,
        'errors.tolerance': 'all',
      });
      const isMapped = server.kind === 'postgresql';
      const refusesRow = isMapped && mapping !== 'precision_only';
      const records = await source.take(refusesRow ? 2 : 3);
      const found = records[0]?.valueSchema?.fields?.slice(1).map(({ schema }) => schema.type);
      assert.equal(found?.join(' '), isMapped ? types : 'bytes bytes bytes bytes bytes');
      assert.deepEqual(fields(records, 'id'), refusesRow ? [1, 3] : [1, 2, 3]);
      if (!refusesRow) continue;
      const { a, b, d, e } = Object(records[0]?.value);
      assert.deepEqual([a, b, d, Number(e)], [-99, 10n ** 18n - 1n, 19.99, 1e-7]);
      assert.match(String(source.rejected[0]?.error), /column d of numbers: .* more digits/);
    }
  },

  async 'the source polls a query by time and ID'(server) {
    await server.sql(`CREATE TABLE timed (id int, at timestamp(6)); GRANT ALL ON timed TO shop;
      INSERT INTO timed VALUES (1, '2024-01-01 00:00:00.000001'), (2, '2024-01-01 00:00:00.000001')`);
    await using source = await openSource({
      ...jdbcOf(server, 'source'),
      'table.whitelist': '',
      query: 'SELECT * FROM timed WHERE id > 0;',
      mode: 'timestamp+incrementing',
      'timestamp.column.name': 'at',
      'poll.interval.ms': '50',
    });
    assert.deepEqual(fields(await source.take(2), 'id'), [1, 2]);
    await server.sql("UPDATE timed SET id = 9, at = '2024-01-01 00:00:00.000002' WHERE id = 1");
    assert.deepEqual(fields(await source.take(1), 'id'), [9]);
  },
};
