import assert from 'node:assert/strict';
import test from 'node:test';
import { type Aggregate, at, type Close } from '../plan/relation.ts';
import { changing, contextOn, expiryBy, integer } from '../testing/driven-operator.ts';
import type { Row } from '../values/value.ts';
import { Dataflow } from './dataflow.ts';

const input = changing(integer);
const close: Close = { op: 'close', input, expiry: expiryBy(0) };
const distinct: Aggregate = { op: 'aggregate', input, keyCount: 1, calls: [] };

test('one call takes a change through all operators, in whichever order they were created', () => {
  const dataflow = new Dataflow(contextOn());
  const rows: Row[] = [];
  const combining = dataflow.combine(distinct, (row) => rows.push(row));
  const last = at(dataflow.add(distinct, 3, combining), 0);
  const first = at(
    dataflow.add(distinct, 1, (row, weight) => middle(row, weight)),
    0,
  );
  const middle = at(dataflow.add(close, 2, last), 0);
  first([5], 1);
  assert.equal(dataflow.settle(6, { left: Infinity }), true);
  assert.deepEqual(rows, [[5, [1, []]]]);
});

test('an operator closes no window while an earlier one still holds rows for it', () => {
  const dataflow = new Dataflow(contextOn());
  const times: Row[] = [];
  const windows = { ...distinct, expiry: expiryBy(0), isFinal: true };
  const last = dataflow.add(windows, 2, (row) => times.push(row));
  const add = at(dataflow.add(close, 1, at(last, 0)), 0);
  for (const time of [1, 2]) add([time], 1);
  assert.equal(dataflow.settle(10, { left: 1 }), false);
  assert.deepEqual(times, []);
  assert.equal(dataflow.settle(10, { left: 10 }), true);
  assert.deepEqual(times, [[1], [2]]);
});
