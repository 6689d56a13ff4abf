import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { after, test } from 'node:test';
import { rowsOf, testCluster } from '../testing/test-cluster.ts';

const cluster = await testCluster();
const session = await cluster.sessionWith();
after(() => cluster.stop());

const COUNT = 100_000;
await cluster.fill(
  'numbers',
  Array.from({ length: COUNT }, (_, n) => ({ value: `{"n":${n}}` })),
);

test('a large join or grouping has several threads, unless the order of its rows matters', async () => {
  const hasThreads = async (query: string) =>
    (await rowsOf(session, `EXPLAIN ${query}`)).some((line) => /\d threads$/.test(String(line)));
  const joined = 'SELECT count(*), sum(a.n) FROM numbers a JOIN numbers b USING (n)';
  const last = 'SELECT last(n) FROM numbers GROUP BY n % 2 ORDER BY 1';
  assert.equal(await hasThreads(joined), availableParallelism() > 1);
  assert.equal(await hasThreads(last), false);
  assert.equal(
    await hasThreads('SELECT count(*) FROM numbers WHERE _offset < 9 GROUP BY n'),
    false,
  );
  assert.deepEqual(await rowsOf(session, joined), [[`${COUNT}`, `${(COUNT * (COUNT - 1)) / 2}`]]);
  assert.deepEqual(await rowsOf(session, last), [[`${COUNT - 2}`], [`${COUNT - 1}`]]);
});
