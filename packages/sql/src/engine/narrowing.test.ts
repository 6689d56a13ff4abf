/** Whatever a query's conditions let the engine leave out, the answer is that of DuckDB on a table of all records. */

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { DuckDBInstance } from '@duckdb/node-api';
import { isLongRun } from '@odradek/world/testing/run-length';
import * as fc from 'fast-check';
import { jsonRecords, resultOf, rowsOf, testCluster } from '../testing/test-cluster.ts';

const cluster = await testCluster();
const session = await cluster.sessionWith();
after(() => cluster.stop());

const seed = Number(process.env['ODRADEK_SEED'] ?? 1);
const PARTITIONS = 3;
const BASE_MS = Date.UTC(2026, 0, 1);
/** Times are out of order, and keys are in several partitions. */
const records = (
  await fc.sample(
    fc.record({
      key: fc.nat(12),
      jitter: fc.integer({ min: -6, max: 6 }),
      n: fc.option(fc.nat(9), { freq: 6 }),
    }),
    { seed, numRuns: 90 },
  )
).map(({ key, jitter, n }, index) => ({
  key: `k${key}`,
  n,
  partition: index % PARTITIONS,
  offset: Math.floor(index / PARTITIONS),
  timestamp: BASE_MS + 20 + index + jitter,
}));
await cluster.fill(
  't',
  records.map(({ key, n, partition, timestamp }) => ({
    key,
    partition,
    timestamp,
    value: n === null ? null : JSON.stringify({ n }),
  })),
  PARTITIONS,
);

const time = (micros: number) =>
  `(TIMESTAMPTZ '2026-01-01 00:00:00+00' + INTERVAL ${micros} MICROSECOND)`;
const comparisons = (column: string, value: fc.Arbitrary<string | number>) =>
  fc.oneof(
    fc
      .tuple(fc.constantFrom('=', '<', '<=', '>', '>=', '<>'), value)
      .map(([sign, a]) => `${column} ${sign} ${a}`),
    fc.tuple(value, value).map(([a, b]) => `${column} BETWEEN ${a} AND ${b}`),
    fc.array(value, { minLength: 1, maxLength: 7 }).map((list) => `${column} IN (${list.join()})`),
  );
const { condition } = fc.letrec<{ condition: string }>((self) => ({
  condition: fc.oneof(
    { maxDepth: 2 },
    comparisons(
      '_offset',
      fc.oneof(
        fc.integer({ min: -1, max: 31 }),
        fc.constantFrom('4.5', 'NULL', '9223372036854775807'),
      ),
    ),
    comparisons('_partition', fc.nat(PARTITIONS)),
    comparisons(
      '_timestamp',
      fc.nat(260).map((half) => time(500 * half)),
    ),
    comparisons('n', fc.nat(9)),
    self('condition').map((inner) => `NOT (${inner})`),
    {
      weight: 4,
      arbitrary: fc
        .tuple(self('condition'), fc.constantFrom('AND', 'AND', 'OR'), self('condition'))
        .map((parts) => `(${parts.join(' ')})`),
    },
  ),
}));
const shapes: ((a: string, b: string) => string)[] = [
  (a) => `SELECT _partition, _offset, n FROM t WHERE ${a}`,
  (a, b) => `SELECT _offset FROM t WHERE ${a} UNION ALL SELECT n FROM t WHERE ${b}`,
  (a, b) =>
    `SELECT x._offset, y._offset FROM (FROM t WHERE ${a}) x LEFT JOIN (FROM t WHERE ${b}) y USING (_partition, n)`,
  (a, b) =>
    `WITH w AS (FROM t WHERE ${a}) SELECT count(*), (SELECT sum(n) FROM w WHERE ${b}) FROM w`,
  (a) =>
    `SELECT n, r FROM (SELECT *, count(*) OVER (PARTITION BY _partition) AS r FROM t) WHERE ${a}`,
  (a, b) =>
    `SELECT _offset FROM (FROM t WHERE ${b} ORDER BY _timestamp, _partition, _offset LIMIT 9) WHERE ${a}`,
  (a) => `SELECT count(*) FROM t WHERE ${a} AND _offset > (SELECT avg(_offset) FROM t)`,
];

test('conditions never change the answer', async () => {
  const instance = await DuckDBInstance.create();
  const oracle = await instance.connect();
  const values = records.map(
    (each) =>
      `(${each.n}::BIGINT, ${each.partition}, ${each.offset}::BIGINT, ${time(1000 * (each.timestamp - BASE_MS))})`,
  );
  await oracle.run(
    `CREATE TABLE t AS FROM (VALUES ${values.join()}) v(n, _partition, _offset, _timestamp)`,
  );
  const sorted = (rows: readonly unknown[]) => rows.map((row) => JSON.stringify(row)).sort();
  await fc.assert(
    fc.property(fc.constantFrom(...shapes), condition, condition, async (shape, a, b) => {
      const expected = (await oracle.runAndReadAll(shape(a, b))).getRowsJson();
      assert.deepEqual(sorted(await rowsOf(session, shape(a, b))), sorted(expected));
    }),
    { seed, numRuns: Number(process.env['ODRADEK_RUNS'] ?? (isLongRun ? 60 : 20)) },
  );
  instance.closeSync();
});

test('the latest rows are those of a replay up to that time', async () => {
  for (const untilMs of [40, 75, 200]) {
    const lastOfPartitions = new Map(
      records
        .filter(({ timestamp }) => timestamp <= BASE_MS + untilMs)
        .map((each) => [`${each.key} ${each.partition}`, each]),
    );
    const inOrder = [...lastOfPartitions.values()].sort(
      (a, b) => a.timestamp - b.timestamp || a.partition - b.partition,
    );
    const expected = [...new Map(inOrder.map(({ key, n }) => [key, n]))].filter(
      ([, n]) => n !== null,
    );
    const table = untilMs === 200 ? 'latest(t)' : `latest(t, ${time(1000 * untilMs)})`;
    assert.deepEqual(
      new Map((await rowsOf(session, `SELECT _key, n::INT FROM ${table}`)) as []),
      new Map(expected),
    );
  }
});

test('only the needed records are fetched, and EXPLAIN shows which', async () => {
  const nowMs = Date.now();
  const length = 40_000;
  await cluster.fill(
    'big',
    Array.from({ length }, (_, n) => ({
      value: `{"n":${n},"s":"x"}`,
      partition: n % 2,
      timestamp: n < length - 10 ? nowMs - 7_200_000 : nowMs,
    })),
    2,
  );
  const read = async (rest: string, parameters = {}) =>
    (await resultOf(session, `SELECT n FROM big ${rest}`, parameters)).recordCount;
  assert.equal(await read('WHERE _timestamp > now() - INTERVAL 1 HOUR'), 10);
  assert.equal(
    await read('WHERE _partition = $1 AND _offset BETWEEN 5 AND 7', {
      parameters: [{ text: '1' }],
    }),
    3,
  );
  assert.ok((await read('LIMIT 3')) <= 4096);
  const plan = (
    await rowsOf(session, 'EXPLAIN SELECT sum(n) FROM big WHERE _offset < 5 AND _partition = 0')
  ).join('\n');
  assert.match(
    plan,
    /^Topic big: reads up to 5 of 40,000 offsets, in 1 of 2 partitions\n {2}partition 0: offsets 0 to 4\n {2}decodes: _partition, _offset, n\n/,
  );
});

test("an upper bound on the time ends the fetches where the times are the broker's", async () => {
  await cluster.fill('appended', jsonRecords(1, 2), 1, {
    'message.timestamp.type': 'LogAppendTime',
  });
  const plan = (topic: string) =>
    rowsOf(session, `EXPLAIN FROM ${topic} WHERE _timestamp < '2020-01-01'`);
  assert.match(String((await plan('appended'))[0]), /up to 0 of 2/);
  assert.match(String((await plan('t'))[0]), /up to 90 of 90/);
});
