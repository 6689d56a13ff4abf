import assert from 'node:assert/strict';
import test from 'node:test';
import type { SqlType } from '../../model/types.ts';
import { booleanType, type SortKey } from '../plan/expression.ts';
import type { Aggregate, AggregateCall, Relation } from '../plan/relation.ts';
import { decodeRow } from '../state/row-format.ts';
import {
  assertLikeModel,
  changing,
  contextOn,
  DrivenOperator,
  expiryBy,
  growing,
  integer,
  text,
} from '../testing/driven-operator.ts';
import type { Row, Value } from '../values/value.ts';
import { canCombine } from './combine.ts';
import { Dataflow } from './dataflow.ts';

const [X, Y, FLAG] = [1, 2, 3];
const types = [text, integer, integer, booleanType];
const double: SqlType = { kind: 'double' };

function callOf(name: string, args: number[], more: Partial<AggregateCall> = {}): AggregateCall {
  const plain = { parameters: [], isDistinct: false, filter: undefined, order: [] };
  return { name, type: integer, arguments: args, ...plain, ...more };
}

function grouping(input: Relation, calls: AggregateCall[], keyCount = 1): Aggregate {
  return { op: 'aggregate', input, keyCount, calls };
}

function by(index: number, how?: 'descending' | 'nulls first'): SortKey[] {
  return [{ index, isDescending: how === 'descending', hasNullsFirst: how === 'nulls first' }];
}

const count = callOf('count_star', []);
const present = (rows: Row[], index: number) =>
  rows.map((row) => row[index]).filter((value) => typeof value === 'number');
const flagged = (rows: Row[]) => rows.filter((row) => row[FLAG] === true);
const sumOf = (values: number[]) => (values.length > 0 ? values.reduce((a, b) => a + b) : null);
const place = (value: Value | undefined) => Number(value ?? 99);
const sortedBy = (rows: Row[], index: number) =>
  rows.toSorted((a, b) => place(a[index]) - place(b[index]) || place(a[X]) - place(b[X]));
const complete = (rows: Row[]) => rows.filter((row) => row[X] !== null && row[Y] !== null);
const firstOf = (values: Value[], limit: number) =>
  values.length > 0 ? values.slice(0, limit) : null;

/** Each call, and what SQL makes of the rows of a group. */
const meanings: [AggregateCall, (rows: Row[]) => Value | undefined][] = [
  [count, (rows) => rows.length],
  [callOf('sum', [X]), (rows) => sumOf(present(rows, X))],
  [callOf('sum', [X], { filter: FLAG }), (rows) => sumOf(present(flagged(rows), X))],
  [callOf('min', [X]), (rows) => present(rows, X).sort()[0]],
  [callOf('max', [X]), (rows) => present(rows, X).sort().at(-1)],
  [callOf('max', [X], { filter: FLAG }), (rows) => present(flagged(rows), X).sort().at(-1)],
  [callOf('arg_min', [X, Y]), (rows) => sortedBy(complete(rows), Y)[0]?.[X]],
  [callOf('first', [X], { order: by(Y) }), (rows) => sortedBy(rows, Y)[0]?.[X]],
  [callOf('first', [X], { order: by(X) }), (rows) => sortedBy(rows, X)[0]?.[X]],
  [callOf('first', [X], { order: by(X, 'descending') }), (rows) => present(rows, X).sort().at(-1)],
  [
    callOf('first', [X], { order: by(X, 'nulls first') }),
    (rows) => (rows.some((row) => row[X] === null) ? null : sortedBy(rows, X)[0]?.[X]),
  ],
  [callOf('count', [X], { isDistinct: true }), (rows) => new Set(present(rows, X)).size],
  [callOf('count', [Y], { isDistinct: true }), (rows) => new Set(present(rows, Y)).size],
  [
    callOf('sum', [X], { isDistinct: true, filter: FLAG }),
    (rows) => sumOf([...new Set(present(flagged(rows), X))]),
  ],
  [callOf('min', [X], { parameters: [1] }), (rows) => firstOf(present(rows, X).sort(), 1)],
  [
    callOf('max', [X], { parameters: [3] }),
    (rows) => firstOf(present(rows, X).sort().reverse(), 3),
  ],
  [
    callOf('min', [X], { parameters: [2], isDistinct: true }),
    (rows) => firstOf([...new Set(present(rows, X))].sort(), 2),
  ],
  [
    callOf('arg_min', [X, Y], { parameters: [2] }),
    (rows) => firstOf(present(sortedBy(complete(rows), Y), X), 2),
  ],
  [callOf('list', [X], { order: by(Y) }), (rows) => sortedBy(rows, Y).map((row) => row[X] ?? null)],
];

for (const inputOf of [growing, changing])
  test(`each aggregate has SQL's result for each group of a ${inputOf.name} input`, () => {
    const calls = meanings.map(([call]) => call);
    assertLikeModel(grouping(inputOf(...types), calls), {
      randomRow: (dice) => [
        dice.pick(['a', 'b', null]),
        dice.pick([null, 0, 1, 2, 3]),
        dice.pick([null, 4, 5, 6]),
        dice.pick([true, true, false, null]),
      ],
      resultOf: (rows) =>
        Array.from(
          Map.groupBy(rows, ([key]) => key ?? null),
          ([key, own]) => [key, ...meanings.map(([, resultOf]) => resultOf(own) ?? null)],
        ),
    });
  });

test('a group is emitted once for each flush, and only if its result has changed', () => {
  const operator = new DrivenOperator(grouping(changing(text, integer), [callOf('max', [X])]));
  assert.deepEqual(operator.add(['a', 1], ['a', 2]).settle(), [[['a', 2], 1]]);
  assert.deepEqual(operator.add(['a', 0], ['b', 1]).takeBack(['b', 1]).settle(), []);
  assert.deepEqual(operator.takeBack(['a', 2]).settle(1000), [
    [['a', 2], -1],
    [['a', 1], 1],
  ]);
  assert.deepEqual(operator.add(['b', 1]).settle(), [[['b', 1], 1]]);
});

test('without keys there is always one row, from the task that owns the empty key', () => {
  const plan = grouping(changing(integer), [count, callOf('sum', [0])], 0);
  const operator = new DrivenOperator(plan);
  assert.deepEqual(operator.settle(), [[[0, null], 1]]);
  assert.deepEqual(operator.restart().settle(), []);
  operator.add([5]).settle();
  operator.assertRows([[1, 5]]);
  operator.takeBack([5]).settle();
  operator.assertRows([[0, null]]);
  assert.deepEqual(new DrivenOperator(plan, { ownsEmptyKey: false }).settle(), []);
});

test('the extremes of no rows are null, also after a restart', () => {
  for (const inputOf of [growing, changing]) {
    const plan = grouping(inputOf(integer), [callOf('min', [0]), callOf('max', [0])], 0);
    const operator = new DrivenOperator(plan);
    assert.deepEqual(operator.settle(), [[[null, null], 1]]);
    operator.restart().add([5]).settle();
    operator.assertRows([[5, 5]]);
  }
});

test('NaN is above all numbers, and equal to itself', () => {
  const calls = [callOf('max', [0], { type: double }), callOf('min', [0], { type: double })];
  const operator = new DrivenOperator(grouping(growing(double), calls, 0));
  assert.deepEqual(operator.add([1], [Number.NaN], [2]).settle(), [[[Number.NaN, 1], 1]]);
  assert.deepEqual(operator.add([3]).settle(), []);
});

test('a minimum does not change for a value that compares as equal', () => {
  const calls = [[], [1]].map((parameters) => callOf('min', [0], { type: double, parameters }));
  const operator = new DrivenOperator(grouping(growing(double), calls, 0));
  assert.deepEqual(operator.add([0], [-0]).settle(), [[[0, [0]], 1]]);
});

test('an extreme is stored as its value if that alone gives its order, and else with a key', () => {
  const stateOf = (call: AggregateCall) => {
    const operator = new DrivenOperator(grouping(growing(text, integer, integer), [call]));
    operator.add(['a', 7, 0]).settle();
    const [, , states] = decodeRow([...operator.stored.values()].join()) as Row[];
    return states?.[0];
  };
  assert.equal(stateOf(callOf('min', [X])), 7);
  assert.deepEqual(stateOf(callOf('arg_min', [X, Y])), ['\x80\x81\x07', 7]);
  const order = [...by(X), ...by(Y)];
  assert.deepEqual(stateOf(callOf('first', [X], { order })), ['\x81\x07\x80', 7]);
});

test('DISTINCT takes back the value that it passed on, not one that only compares as equal', () => {
  const call = callOf('list', [X], { isDistinct: true, order: by(X) });
  const operator = new DrivenOperator(grouping(changing(text, { kind: 'interval' }), [call]));
  const [month, thirtyDays] = [
    [1, 0, 0],
    [0, 30, 0],
  ];
  operator.add(['a', month], ['a', thirtyDays]).takeBack(['a', month]).settle();
  operator.assertRows([['a', [month]]]);
  operator.takeBack(['a', thirtyDays]).settle();
  assert.equal(operator.stored.size, 0);
});

test('up to eight DISTINCT aggregates of one column share a table', () => {
  const calls = Array.from({ length: 9 }, () => callOf('count', [0], { isDistinct: true }));
  const operator = new DrivenOperator(grouping(growing(integer), calls, 0));
  assert.deepEqual(operator.add([1], [2], [1]).settle(), [[calls.map(() => 2), 1]]);
  assert.deepEqual(
    [1, 2, 3].map((table) => operator.entryCountOf(table)),
    [2, 2, 0],
  );
});

const tinySum = callOf('sum', [X], { type: { kind: 'tinyint' } });

test('a group whose result fails is reported, and has no row until it can be computed again', () => {
  const operator = new DrivenOperator(grouping(changing(text, integer), [tinySum]));
  operator.add(['a', 100]).settle();
  assert.deepEqual(operator.add(['a', 100]).settle(), [[['a', 100], -1]]);
  assert.equal(operator.rejections.length, 1);
  assert.deepEqual(operator.add(['a', -80]).settle(), [[['a', 120], 1]]);
});

test('a restart does not report a failed result again', () => {
  const operator = new DrivenOperator(grouping(changing(text, integer), [tinySum], 0));
  operator.add(['a', 200]).settle();
  operator.restart().settle();
  assert.equal(operator.rejections.length, 1);
});

/** The window is the second key, so that the order of the keys is not that of the times. */
function windows(isFinal: boolean, calls = [callOf('max', [Y]), callOf('min', [Y])]) {
  const plan = grouping(changing(text, integer, integer), calls, 2);
  return new DrivenOperator({ ...plan, expiry: expiryBy(1), isFinal });
}

test('a window is forgotten once the watermark has passed it, and its row stays', () => {
  const operator = windows(false).add(['b', 10, 1], ['a', 20, 2]);
  assert.equal(operator.settle(10).length, 2);
  assert.equal(operator.stored.size, 6);
  assert.deepEqual(operator.settle(20), []);
  assert.equal(operator.stored.size, 3);
  operator.add(['a', 20, 3]).settle(21);
  operator.assertRows([
    ['b', 10, 1, 1],
    ['a', 20, 3, 2],
  ]);
  assert.equal(operator.stored.size, 0);
  assert.throws(() => operator.add(['a', 20, 4]), /window that has closed/);
});

test('a final window is emitted once, when the watermark has passed it', () => {
  const operator = windows(true).add(['b', 10, 1], ['a', 20, 2], ['c', 10, 3]);
  assert.deepEqual(operator.settle(10), []);
  operator.restart().add(['b', 10, 5]).takeBack(['c', 10, 3]);
  assert.deepEqual(operator.settle(11), [[['b', 10, 5, 1], 1]]);
  assert.deepEqual(operator.settle(21), [[['a', 20, 2, 2], 1]]);
  assert.equal(operator.stored.size, 0);
});

test('windows close in turns, and keep their entries until they are emitted', () => {
  const operator = windows(true).add(['a', 1, 1], ['a', 2, 2], ['a', 3, 3]);
  assert.equal(operator.settleInTurns(10, 1), 9);
  operator.assertRows([1, 2, 3].map((each) => ['a', each, each, each]));
  assert.equal(operator.stored.size, 0);
});

test('a final window whose result fails is reported and forgotten', () => {
  const operator = windows(true, [{ ...tinySum, arguments: [Y] }]).add(['a', 1, 200]);
  assert.deepEqual(operator.settle(10), []);
  assert.deepEqual([operator.rejections.length, operator.stored.size], [1, 0]);
});

test('only aggregates that need no table can be combined before they are sent', () => {
  const can = (inputOf: typeof growing, call: AggregateCall) =>
    canCombine(grouping(inputOf(...types), [count, call]));
  assert.equal(can(changing, callOf('sum', [X])), true);
  assert.equal(can(growing, callOf('max', [X])), true);
  assert.equal(can(changing, callOf('max', [X])), false);
  assert.equal(can(growing, callOf('sum', [X], { isDistinct: true })), false);
  assert.equal(can(growing, callOf('list', [X], { order: by(X) })), false);
  const plan = grouping(changing(...types), [callOf('max', [X])]);
  assert.throws(() => new Dataflow(contextOn()).combine(plan, () => undefined), /has no table/);
});

/** Returns the rows that were sent. */
function sendCombined(plan: Aggregate, to: DrivenOperator, rows: Row[], weight = 1): Row[] {
  const sender = new Dataflow(contextOn());
  const sent: Row[] = [];
  const add = sender.combine(plan, (row) => sent.push(row));
  for (const row of rows) add(row, weight);
  sender.settle(-Infinity, { left: 0 });
  to.add(...sent).settle();
  return sent;
}

test('combined rows give the same result, with one row for each group and flush', () => {
  const calls = [count, callOf('sum', [X]), callOf('min', [X]), callOf('arg_max', [X, Y])];
  const plan = grouping(growing(text, integer, integer), calls);
  const operator = new DrivenOperator(plan, { takes: 'combined rows' });
  const rows = [
    ['a', 3, 9],
    ['b', null, null],
    ['a', 4, 1],
  ];
  assert.equal(sendCombined(plan, operator, rows).length, 2);
  sendCombined(plan, operator, [['a', 2, 5]], 2);
  sendCombined(plan, operator, [['a', null, null]]);
  operator.assertRows([
    ['a', 5, 11, 2, 3],
    ['b', 1, null, null, null],
  ]);
});

test('combined rows give the highest values of all senders, up to the count', () => {
  const plan = grouping(growing(integer), [callOf('max', [0], { parameters: [3] })], 0);
  const operator = new DrivenOperator(plan, { takes: 'combined rows' });
  sendCombined(plan, operator, [[1], [7], [4], [2]]);
  sendCombined(plan, operator, [[3], [7]]);
  operator.assertRows([[[7, 7, 4]]]);
});

test('a group goes when combined rows take back its last row', () => {
  const plan = grouping(changing(text), [count]);
  const operator = new DrivenOperator(plan, { takes: 'combined rows' });
  sendCombined(plan, operator, [['a'], ['a'], ['b']]);
  sendCombined(plan, operator, [['a'], ['b']], -1);
  operator.assertRows([['a', 1]]);
  assert.equal(operator.stored.size, 1);
});
