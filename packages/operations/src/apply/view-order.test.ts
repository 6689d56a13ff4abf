import assert from 'node:assert/strict';
import test from 'node:test';
import { inOrder } from './view-order.ts';

const orderOf = (queries: Readonly<Record<string, string>>) =>
  inOrder(Object.entries(queries).map(([name, query]) => ({ name, kind: 'table', query })))
    .map(({ name }) => name)
    .join();

test('a view follows those that it reads, however it names them', () => {
  assert.equal(
    orderOf({ a: 'FROM t, public.B', b: 'FROM "c-d-rejected"', 'c-d': 'FROM t' }),
    'c-d,b,a',
  );
});

test('comments and columns with the name of a view do not change the order', () => {
  assert.equal(orderOf({ a: 'FROM t -- FROM b', b: 'FROM t' }), 'a,b');
  assert.equal(
    orderOf({ total: 'FROM days', days: 'SELECT sum(n) AS total FROM t' }),
    'days,total',
  );
});
