/** The sink alters the tables that it has created, and no others. */
import assert from 'node:assert/strict';
import { Decimal, type Schema, schemas } from '@odradek/connect';
import type { Checks } from './checks.ts';
import { jdbcOf, openSink } from './examples.ts';
import { create } from './jdbc-copies.ts';
import type { SqlServer } from './sql-servers.ts';

type Fields = Readonly<Record<string, readonly [Schema, unknown]>>;

const { int32, int64, string, optional, decimal } = schemas;

function recordOf(
  topic: string,
  [keySchema, key]: readonly [Schema, unknown],
  fields: Fields,
  timestamp = 0,
) {
  const entries = Object.entries(fields);
  return {
    ...{ topic, timestamp, key, keySchema },
    value: Object.fromEntries(entries.map(([name, [, value]]) => [name, value])),
    valueSchema: schemas.struct(
      Object.fromEntries(entries.map(([name, [schema]]) => [name, schema])),
    ),
  };
}

export const evolutionChecks: Checks<SqlServer> = {
  async 'the sink relaxes and widens its own table, and records that come again do not narrow it'(
    server,
  ) {
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'followed' });
    const before = recordOf('followed', [int32, 1], {
      n: [{ ...int32, default: 3 }, 1],
      price: [decimal(1), Decimal.parse('1.5')],
      code: [int32, 7],
      note: [string, 'größe 😀'],
      gone: [string, 'x'],
      level: [{ ...int32, default: 5 }, 6],
    });
    const after = recordOf(
      'followed',
      [int64, 2 ** 40],
      {
        n: [{ ...int64, default: 3 }, 2 ** 41],
        price: [decimal(3), Decimal.parse('1.125')],
        code: [string, '007'],
        note: [optional(string), null],
      },
      1,
    );
    for (const record of [before, after, before, after]) await sink.write([record]);
    await server.sql('INSERT INTO followed (id, price, code) VALUES (0, 0, 0)');
    const rows = await server.sql(
      'SELECT id, n, price * 1000, code, note, gone, level FROM followed ORDER BY id',
    );
    assert.deepEqual(
      rows.map((row) => row.join().replace(/\.0+/, '')),
      ['0,3,0,0,,,', '1,1,1500,7,größe 😀,x,6', `${2 ** 40},${2 ** 41},1125,007,,,`],
    );
    assert.deepEqual([...sink.problems], []);
  },

  async 'times that are integers get columns for times, and an existing integer column gets the integer'(
    server,
  ) {
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'in_ticks,integers' });
    const micros = { ...int64, logicalType: 'timestamp-micros' };
    const nanos = { ...int64, name: 'io.debezium.time.NanoTimestamp' };
    const count = 1_772_357_400_123_456n;
    const timed = (topic: string, schema: Schema, rest = 0n) =>
      recordOf(topic, [int32, 1], { a: [schema, count], b: [nanos, count * 1000n + rest] });
    await sink.write([
      recordOf('integers', [int32, 1], { a: [{ ...int64, default: 5 }, 0], b: [int64, 0] }),
      timed('integers', optional({ ...micros, default: 5 }), 1n),
      timed('in_ticks', micros),
    ]);
    assert.deepEqual(await server.sql('SELECT a, b FROM integers'), [[`${count}`, `${count}001`]]);
    const time = '2026-03-01 09:30:00.123456';
    assert.deepEqual(await server.sql('SELECT a, b FROM in_ticks'), [[time, `${count}000`]]);
    assert.deepEqual([...sink.problems], []);
  },

  async 'with order.table, the newest record of a key wins across partitions'(server) {
    await using sink = await openSink({
      ...jdbcOf(server, 'sink'),
      topics: 'repartitioned',
      'order.table': 'repartitioned_order',
    });
    const newer = { ...recordOf('repartitioned', [int64, 1], { n: [int32, 2] }, 2), partition: 1 };
    await sink.write([newer]);
    await sink.restart();
    await sink.write(
      [1, 2].map((id) => recordOf('repartitioned', [int32, id], { n: [int32, 1] }, 1)),
    );
    assert.deepEqual(await server.sql('SELECT n FROM repartitioned ORDER BY id'), [['2'], ['1']]);
  },

  async 'older records do not make the nulls of a dropped column a problem'(server) {
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'retired' });
    // In one batch, because the first search for nulls follows that at once.
    await sink.write([
      recordOf('retired', [int32, 1], { n: [int32, 1], gone: [int32, 1] }, 1),
      recordOf('retired', [int32, 2], { n: [int32, 2] }, 3),
      recordOf('retired', [int32, 3], { n: [int32, 3], gone: [int32, 3] }, 2),
    ]);
    assert.deepEqual(await server.sql('SELECT id FROM retired WHERE gone IS NULL'), [['2']]);
    assert.deepEqual([...sink.problems], []);
  },

  async "a table without the sink's comment, as earlier releases created it, waits until it gets that"(
    server,
  ) {
    await create(server, 'adopted', 'id int PRIMARY KEY, n int NOT NULL, gone int NOT NULL');
    const isPostgres = server.kind === 'postgresql';
    if (isPostgres) await server.sql('ALTER TABLE adopted OWNER TO shop');
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'adopted,beside' });
    const [waiting, other] = ['adopted', 'beside'].map((topic) =>
      recordOf(topic, [int32, 1], { n: [int32, 1] }),
    );
    const refusal = await sink
      .write([waiting ?? {}, other ?? {}])
      .then(() => 'it was written', String);
    assert.deepEqual(
      sink.setAside.map(({ problem }) => problem.subject),
      ['adopted'],
    );
    assert.deepEqual(await server.sql('SELECT id FROM beside'), [['1']]);
    const [comment] = /'Managed[^']*'/.exec(refusal) ?? assert.fail(refusal);
    await server.sql(
      isPostgres
        ? `COMMENT ON TABLE adopted IS ${comment}`
        : `ALTER TABLE adopted COMMENT ${comment}`,
    );
    await sink.restart();
    await sink.write([waiting ?? {}]);
    assert.deepEqual(await server.sql('SELECT * FROM adopted'), [['1', '1', null]]);
  },
};
