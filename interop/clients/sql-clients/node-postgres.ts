/** node-postgres, which declares no types of parameters. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import pg from 'pg';
import type { Score } from '../../harness/suite.ts';
import type { Environment } from './node.ts';

export async function checkNodePostgres(score: Score, env: Environment): Promise<void> {
  const client = new pg.Client({
    ...{ host: env.PGHOST, port: Number(env.PGPORT), database: env.PGDATABASE },
    ...{ user: env.PGUSER, password: env.PGPASSWORD },
    ssl: { ca: readFileSync(env.PGSSLROOTCERT, 'utf8'), servername: 'localhost' },
  });
  await client.connect();
  await using _ = { [Symbol.asyncDispose]: () => client.end() };

  await score.check('node-postgres: values of every type', async () => {
    const { interval, ...others } = (await client.query(env.EVERY_TYPE)).rows[0];
    assert.deepEqual({ ...interval }, { days: 3, seconds: 4, milliseconds: 500 });
    assert.deepEqual(others, {
      ...{ boolean: true, tinyint: -128, integer: 2147483647, bigint: '9223372036854775807' },
      ...{ ubigint: '18446744073709551615', decimal: '-12345678901234567890.0123456789' },
      ...{ float: 0.1, double: 1e300, varchar: 'Žofie "😀"', json: { a: 1 } },
      ...{ blob: Buffer.from([0, 255]), uuid: 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11' },
      ...{ date: new Date(1969, 11, 31), time: '23:59:59.000001' },
      timestamp: new Date(2026, 2, 1, 9, 30, 0, 250),
      timestamptz: new Date('2026-03-01T08:30:00.250Z'),
      list: ['a,"b', null, 'NULL'],
      // The driver uses `JSON.parse`, which rounds.
      ...{ struct: { id: 2 ** 53, tags: [[1]] }, map: { k: 1.5 }, nothing: null },
    });
  });
  await score.check('node-postgres: a named statement with parameters', async () => {
    const text = `SELECT id, $1::BLOB AS bytes FROM orders
      WHERE country = ANY($2) AND _timestamp >= $3 AND total < $4 ORDER BY id LIMIT $5`;
    const bytes = Buffer.from([0, 92, 255]);
    for (const [country, id] of [
      ['CZ', '60'],
      ['DE', '61'],
    ]) {
      const values = [bytes, [country, "o'ther"], new Date('2026-03-01T00:01Z'), 99.5, 1];
      assert.deepEqual((await client.query({ name: 'first', text, values })).rows, [{ id, bytes }]);
    }
  });
  await score.check('node-postgres: the ACLs hide a topic', async () => {
    await assert.rejects(client.query('FROM salaries'), { code: '42P01' });
  });
}
