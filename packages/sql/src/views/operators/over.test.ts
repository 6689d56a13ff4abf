import assert from 'node:assert/strict';
import test from 'node:test';
import type { Edge } from '../plan/relation.ts';
import {
  assertLikeModel,
  contextOn,
  DrivenOperator,
  expiryBy,
  readCountOf,
  watermark,
} from '../testing/driven-operator.ts';
import {
  callOf,
  earlier,
  KEY,
  later,
  overOf,
  peers,
  resultOf,
  rowAt,
  rows,
  TIME,
  unbounded,
  unevenEnd,
  unevenStart,
  VALUE,
  X,
} from '../testing/window-model.ts';
import type { Row } from '../values/value.ts';
import { OverOperator } from './over.ts';

const nth = (position: number, start: Edge, end: Edge) =>
  callOf('nth_value', start, end, { parameters: [position] });

const callsOver = (start: Edge, end: Edge) => [
  callOf('sum', start, end),
  callOf('min', start, end),
  nth(1, start, end),
  nth(-1, start, end),
];

const runningSum = callOf('sum', unbounded, rows(0));
const tinySum = { ...runningSum, type: { kind: 'tinyint' } } as const;

/** Each change as its time, its results and its weight. */
function changesOf(operator: DrivenOperator) {
  const width = rowAt(0, 0).length;
  return operator.settle().map(([row, weight]) => [row[TIME], row.slice(width), weight]);
}

test('each frame has the rows of its definition, while rows come and go', () => {
  for (const start of [unbounded, peers, earlier, unevenStart, rows(-3), rows(0), rows(1)])
    for (const end of [unbounded, peers, earlier, later, unevenEnd, rows(-2), rows(0), rows(2)]) {
      const over = overOf(...callsOver(start, end));
      assertLikeModel(over, {
        randomRow: (dice) => rowAt(dice.below(8), dice.below(3)),
        resultOf: (all) => resultOf(over, all),
        seedCount: 3,
      });
    }
});

test('partitions, and calls with different frames, do not affect each other', () => {
  const calls = [
    nth(1, rows(2), rows(2)),
    ...callsOver(unbounded, peers),
    ...callsOver(rows(-2), rows(0)),
    callOf('sum', unbounded, unbounded),
  ];
  const over = { ...overOf(...calls), partition: [KEY] };
  assertLikeModel(over, {
    randomRow: (dice) => rowAt(dice.below(4), dice.below(2), { key: dice.below(2) }),
    resultOf: (all) => resultOf(over, all),
    seedCount: 10,
  });
});

test('only the rows whose results change are emitted again', () => {
  const operator = new DrivenOperator(overOf(callOf('min', rows(-2), rows(0))));
  operator.add(rowAt(1, 5), rowAt(3, 7), rowAt(4, 2)).settle();
  assert.deepEqual(changesOf(operator.add(rowAt(2, 3))), [
    [2, [3], 1],
    [3, [5], -1],
    [3, [3], 1],
  ]);
});

test('equal rows are taken back one by one, and a row that is not there changes nothing', () => {
  const row = rowAt(1, 5);
  const operator = new DrivenOperator(overOf(runningSum)).add(row, row, row);
  operator.settle();
  assert.deepEqual(changesOf(operator.takeBack(row)), [[1, [15], -1]]);
  assert.deepEqual(changesOf(operator.takeBack(rowAt(0, 5))), []);
});

test('a row for which one function fails is reported, and is missing until it can be computed', () => {
  const operator = new DrivenOperator(overOf(tinySum, callOf('min', unbounded, rows(0))));
  operator.add(rowAt(2, 100)).settle();
  assert.deepEqual(changesOf(operator.add(rowAt(1, 50))), [
    [1, [50, 50], 1],
    [2, [100, 100], -1],
  ]);
  assert.equal(operator.rejections.length, 1);
  const negative = rowAt(3, 0).with(VALUE, -80);
  assert.deepEqual(changesOf(operator.restart().add(negative)), [[3, [70, -80], 1]]);
  assert.deepEqual(changesOf(operator.takeBack(rowAt(1, 50))), [
    [1, [50, 50], -1],
    [2, [100, 100], 1],
    [3, [70, -80], -1],
    [3, [20, -80], 1],
  ]);
  assert.equal(operator.rejections.length, 1);
});

test('a running sum goes on from a row that has failed, although the rows before it are forgotten', () => {
  const operator = new DrivenOperator({ ...overOf(tinySum), bound: watermark });
  operator.add(rowAt(1, 100), rowAt(2, 50)).settle(3);
  assert.deepEqual(changesOf(operator.add(rowAt(3, 0).with(VALUE, -80))), [[3, [70], 1]]);
});

test('a change reads few rows, however many its partition and its frames have', (t) => {
  const running = overOf(
    ...callsOver(unbounded, peers),
    callOf('sum', earlier, peers),
    nth(1, rows(-1), rows(-1)),
    nth(1, rows(1), rows(1)),
  );
  const all = Array.from({ length: 1000 }, (_, time) => rowAt(time, time, { range: 500 }));
  const operator = new DrivenOperator(running).add(...all);
  operator.settle();
  const last = rowAt(1000, 5, { range: 500 });
  assert.ok(readCountOf(t, () => operator.restart().add(last).settle()) < 20);

  const lowest = new DrivenOperator(overOf(callOf('min', unbounded, rows(0)))).add(...all);
  lowest.settle();
  assert.ok(readCountOf(t, () => lowest.add(rowAt(10, 99)).settle()) < 20);
  assert.ok(readCountOf(t, () => lowest.add(rowAt(20, 99), rowAt(900, 99)).settle()) < 40);
});

test('rows that no frame can reach any more are forgotten', () => {
  const frames = [
    [unbounded, peers],
    [unbounded, rows(-2)],
    [unbounded, earlier],
    [earlier, rows(0)],
    [rows(-3), rows(-1)],
    [unevenStart, peers],
    [earlier, unevenEnd],
  ] as const;
  for (const [start, end] of frames) {
    const over = { ...overOf(...callsOver(start, end)), bound: watermark };
    const operator = new DrivenOperator(over);
    // Each second row comes after its successor.
    const all = Array.from({ length: 60 }, (_, index) => rowAt(index ^ 1, (index * 7) % 11));
    for (const [index, row] of all.entries())
      operator
        .restart()
        .add(row)
        .settle(index - 1);
    operator.assertRows(resultOf(over, all));
    // An uneven edge needs a margin.
    const limit = start === unevenStart || end === unevenEnd ? 20 : 10;
    assert.ok(operator.stored.size < limit, `${operator.stored.size} rows are kept`);
  }
});

test('of its final rows, a running sum keeps those from the end of the last frame on', () => {
  const all = Array.from({ length: 10 }, (_, time) => rowAt(time, 1));
  // The last frame ends with the row at 9, with that at 7, and after the time 6.
  for (const [end, keptCount] of [
    [rows(0), 1],
    [rows(-2), 3],
    [earlier, 3],
  ] as const) {
    const over = { ...overOf(callOf('sum', unbounded, end)), bound: watermark };
    const operator = new DrivenOperator(over).add(...all);
    operator.settle(10);
    assert.equal(operator.stored.size, keptCount);
  }
});

test('the rows that a function or an uneven frame still needs are kept under a watermark', () => {
  const all = Array.from({ length: 24 }, (_, index) => rowAt(index >> 1, index % 3 ? 2 : index));
  for (const call of [
    callOf('sum', unbounded, peers),
    callOf('sum', unbounded, unevenEnd),
    callOf('sum', earlier, unevenEnd),
    callOf('sum', rows(-6), unevenEnd),
    callOf('sum', unbounded, peers, { isDistinct: true }),
    callOf('min', unbounded, peers, { parameters: [2] }),
    nth(2, unbounded, peers),
  ]) {
    const over = { ...overOf(call), bound: watermark };
    const operator = new DrivenOperator(over);
    for (const row of all) operator.add(row).settle(Number(row[TIME]));
    operator.assertRows(resultOf(over, all));
  }
});

test('a partition is forgotten once the watermark has passed its time, and its results stay', () => {
  // The time is the second key, so that the order of the keys is not that of the times.
  const over = { ...overOf(runningSum), partition: [KEY, TIME], expiry: expiryBy(TIME) };
  const all = [rowAt(10, 1, { key: 2 }), rowAt(10, 2, { key: 2 }), rowAt(20, 3, { key: 1 })];
  const operator = new DrivenOperator(over).add(...all);
  operator.settle(10);
  assert.equal(operator.stored.size, 3);
  assert.equal(operator.settleInTurns(20, 1), 2);
  assert.equal(operator.stored.size, 1);
  const last = rowAt(20, 4, { key: 1 });
  operator.add(last).settle(21);
  operator.assertRows(resultOf(over, [...all, last]));
  assert.equal(operator.stored.size, 0);
});

test('without a bound, the watermark removes no rows', () => {
  const order = [{ index: X, isDescending: false, hasNullsFirst: true }];
  const all = [null, null, null, 1].map((x, time): Row => rowAt(time, 1).with(X, x));
  const operator = new DrivenOperator({ ...overOf(runningSum), order }).add(...all);
  operator.settle(1000);
  assert.equal(operator.stored.size, all.length);
});

test('the rows are stored in one table, whose name stays the same', (t) => {
  const context = contextOn();
  const { mock } = t.mock.method(context, 'openTable');
  new OverOperator(overOf(runningSum), context, () => undefined).flush();
  assert.deepEqual(
    mock.calls.map((call) => call.arguments),
    [['rows of windows']],
  );
});
