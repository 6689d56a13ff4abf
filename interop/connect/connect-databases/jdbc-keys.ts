/** A key of any type finds its own row in a copy, and no other. */
import assert from 'node:assert/strict';
import { showsProblem } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, jdbcOf, openSink, openSource } from './examples.ts';
import { create, debeziumSinkOf, type Edge } from './jdbc-copies.ts';
import type { SqlServer } from './sql-servers.ts';

const commonKeys: readonly Edge[] = [
  ['bigint', '9007199254740992', '9007199254740993'],
  ['decimal(30,2)', '100000000000000000000.01', '100000000000000000000.02'],
  ['double precision', '0.1', '0.10000000000000002'],
  ['bit(7)', "B'0011111'", "B'1100000'"],
  ['bit(64)', `B'${'1'.repeat(64)}'`, `B'${'1'.repeat(63)}0'`],
  ['boolean', 'true', 'false'],
  ['char(4)', "'1'", "'01'"],
  ['date', "'2026-01-01'", "'2026-01-02'"],
  ['time(6)', "'00:00:00.000001'", "'00:00:00'"],
  ['timestamp(6)', "'2026-01-01 00:00:00.000001'", "'2026-01-01 00:00:00'"],
];

const postgresKeys: readonly Edge[] = [
  ['numeric', '1.50', '1.500000000000000000001'],
  ['money', '1.01', '1.02'],
  ['interval', "'1 microsecond'", "'1 day'"],
  ['timestamptz', "'2026-01-01 00:00:00.000001+09'", "'infinity'"],
  ['bytea', "'\\x00'", "'\\x0000'"],
  ['inet', "'10.0.0.1'", "'10.0.0.1/8'"],
  ['int[]', "'{1,2}'", "'{1}'"],
];

const mysqlKeys: readonly Edge[] = [
  ['bigint unsigned', '9223372036854775806', '9223372036854775807'],
  ['float', '0.1', '0.2'],
  ['year', '0', '2000'],
  ["enum('2','1')", "'1'", "'2'"],
  ["set('2','1')", "'1'", "'2,1'"],
  ['binary(4)', "x'01'", "x'0001'"],
  ['varbinary(4)', "x'00'", "x'0000'"],
  ['time', "'-25:00:00'", "'25:00:00'"],
  ['datetime(6)', "'2026-01-01 00:00:00.000001'", "'2026-01-01 00:00:00'"],
];

export const keyChecks: Checks<SqlServer> = {
  async 'a delete finds its row, and no other, by a key of any type'(server) {
    const keys = [...commonKeys, ...(server.kind === 'postgresql' ? postgresKeys : mysqlKeys)];
    for (const [index, [type]] of keys.entries())
      for (const table of [`keyed_${index}`, `like_keyed_${index}`])
        await create(server, table, `n int, id ${type} PRIMARY KEY`);
    await create(server, 'keyed_first', 'id int PRIMARY KEY');
    await server.sql('INSERT INTO keyed_first VALUES (1)');
    await using source = await openSource({
      ...captureOf(server, 'keyed'),
      'table.include.list': String.raw`\w+\.keyed_.*`,
      'tombstones.on.delete': 'false',
    });
    await source.take(1);
    const wrong: string[] = [];
    for (const [index, [type, first, second]] of keys.entries()) {
      await server.sql(`INSERT INTO keyed_${index} VALUES (1, ${first}), (2, ${second});
        DELETE FROM keyed_${index} WHERE n = 1`);
      const events = (await source.take(3)).map((record) => ({ ...record, partition: 0 }));
      for (const table of [`like_keyed_${index}`, `new_keyed_${index}`]) {
        await using sink = await openSink(debeziumSinkOf(server, table));
        // In one batch, the sink could leave out the row that is deleted.
        await sink.write(events.slice(0, 2));
        await sink.write(events.slice(2));
        const left = String(await server.sql(`SELECT n FROM ${table}`));
        if (left !== '2') wrong.push(`${type} in ${table}: ${left}`);
      }
    }
    assert.deepEqual(wrong, []);
  },

  async 'a delete that cascades in the copy is in the status'(server) {
    await create(server, 'owners', 'id int PRIMARY KEY, n int');
    await create(
      server,
      'pets',
      'id int PRIMARY KEY, n int, FOREIGN KEY (n) REFERENCES owners (id) ON DELETE CASCADE',
    );
    await using sink = await openSink({ ...jdbcOf(server, 'sink'), topics: 'owners,pets' });
    await assert.rejects(
      sink.write([{ topic: 'pets', key: 1, value: { n: 1 } }]),
      /a copy can have no foreign keys/,
    );
    await sink.write([{ key: 1, value: { n: 1 } }]);
    assert.equal(sink.problems.size, 0);
    await sink.write([{ key: 1, value: null }]);
    assert.match([...sink.problems.values()].join(), /a delete in .*owners.* rows of pets/);
  },

  async 'keys that become equal in their events are in the status'(server) {
    const keys = [['decimal(30,0)', '9007199254740993', 'digits than a double']];
    if (server.kind === 'postgresql')
      keys.push(['varbit(8)', "B'01'", 'leading zeros'], ['timetz[]', "'{12:00+01}'", 'an offset']);
    for (const [index, [type, value, loss]] of keys.entries()) {
      await create(server, `merged_${index}`, `id ${type} PRIMARY KEY`);
      await server.sql(`INSERT INTO merged_${index} VALUES (${value})`);
      await using source = await openSource({
        ...captureOf(server, `merged_${index}`),
        'decimal.handling.mode': 'double',
        'snapshot.mode': 'initial_only',
      });
      await source.take(1);
      await showsProblem(source, new RegExp(`the key column id of .* has .*${loss}`));
    }
  },
};
