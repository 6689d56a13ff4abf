import assert from 'node:assert/strict';
import test from 'node:test';
import { column } from '../plan/expression.ts';
import {
  type Aggregate,
  type AggregateCall,
  at,
  type Close,
  type Join,
  type Rank,
  type Relation,
  type Session,
} from '../plan/relation.ts';
import { AFTER } from '../state/key-format.ts';
import {
  changing,
  contextOn,
  expiryBy,
  growing,
  integer,
  watermark,
} from '../testing/driven-operator.ts';
import type { Row } from '../values/value.ts';
import { Dataflow } from './dataflow.ts';

type Operated = Parameters<Dataflow['add']>[0];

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

const order = [{ index: 1, isDescending: false, hasNullsFirst: false }];
const grows = growing(integer, integer, integer);
const changes = changing(integer, integer, integer);
const top: Rank = {
  op: 'rank',
  input: grows,
  function: 'row_number',
  partition: [0],
  order,
  limit: 2,
  isNumbered: true,
};
const session: Session = { op: 'session', input: grows, partition: [0], start: 1, end: 2 };

function callOf(name: string, more: Partial<AggregateCall> = {}): AggregateCall {
  const plain = { parameters: [], isDistinct: false, filter: undefined, order: [] };
  return { name, type: integer, arguments: [1], ...plain, ...more };
}

function grouping(rows: Relation, ...calls: AggregateCall[]): Aggregate {
  return { op: 'aggregate', input: rows, keyCount: 1, calls };
}

test('the rows of a session are combined by their spans', () => {
  const dataflow = new Dataflow(contextOn());
  const sent: [Row, number][] = [];
  const add = dataflow.combine(session, (row, weight) => sent.push([row, weight]));
  for (const start of [10, 15]) add([1, start, start + 10], 1);
  dataflow.settle(-Infinity, { left: 0 });
  assert.deepEqual(sent, [[[1, 10, 25], 2]]);
});

test('a grouping and a short top have the rows that they have emitted, by key and in their table', () => {
  const cases: [Operated, ofFirstKey: Row[], ofSecondKey: Row[]][] = [
    [grouping(grows, callOf('sum')), [[1, 18]], [[2, 4]]],
    [
      top,
      [
        [1, 5, 0, 1],
        [1, 6, 0, 2],
      ],
      [[2, 4, 0, 1]],
    ],
  ];
  for (const [relation, ...expected] of cases) {
    const dataflow = new Dataflow(contextOn());
    const add = at(
      dataflow.add(relation, 1, () => undefined),
      0,
    );
    for (const value of [7, 5, 6]) add([1, value, 0], 1);
    add([2, 4, 0], 1);
    dataflow.settle(-Infinity, { left: 0 });
    add([3, 1, 0], 1);
    const emitted = dataflow.emittedBy(relation);
    assert.ok(emitted !== undefined);
    const keys = [1, 2, 3].map((key) => emitted.keyOf([key]));
    assert.deepEqual(
      keys.map((key) => emitted.rowsAt(key)),
      [...expected, []],
    );
    assert.deepEqual(
      ['', ...keys.slice(0, 2)].map((key) => emitted.table.next(key, AFTER)),
      [keys[0], keys[1], undefined],
    );
    assert.equal(dataflow.emittedBy(close), undefined);
  }
});

test('each operator opens its tables in the order in which running views have stored them', () => {
  const sides = { left: grows, right: changes, keys: [{ left: 0, right: 0, matchesNull: false }] };
  const join: Join = { op: 'join', kind: 'inner', ...sides, conditions: [] };
  const time = column(1, integer);
  const calls = [
    callOf('count', { isDistinct: true }),
    callOf('max'),
    callOf('max', { parameters: [3] }),
    callOf('list', { order }),
  ];
  const panes = { times: [0], slideMicros: 1, count: 2 };
  const cases: [Operated, names: string][] = [
    [grouping(grows, ...calls), 'groups, seen values, collected values'],
    [
      grouping(changes, ...calls),
      'groups, distinct values, ordered values, ordered values, collected values',
    ],
    [
      { ...grouping(grows), expiry: expiryBy(0), isFinal: true, panes },
      'groups, last closed window',
    ],
    [join, 'left rows, left timers, left bundles, right rows, right timers'],
    [
      { ...join, leftExpiry: expiryBy(1), scanned: { side: 'left', start: time, end: time } },
      'left rows by time, right rows, right timers',
    ],
    [
      { op: 'asof', kind: 'inner', ...sides, order: { left: 1, right: 1, comparison: '>=' } },
      'left rows, left timers, right rows, right timers',
    ],
    [{ op: 'latest', input: grows }, 'latest rows'],
    [top, 'ranked rows'],
    [session, 'rows of sessions, sessions, timers of sessions'],
    [close, 'waiting rows'],
    [{ op: 'clock', input, value: 0, comparison: '>', moving: watermark }, 'rows by time, clock'],
  ];
  for (const [relation, expected] of cases) {
    const context = contextOn();
    const names: string[] = [];
    const openTable = (name: string) => {
      names.push(name);
      return context.openTable(name);
    };
    new Dataflow({ ...context, openTable }).add(relation, 1, () => undefined);
    assert.equal(names.join(', '), expected);
  }
});
