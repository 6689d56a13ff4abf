import assert from 'node:assert/strict';
import test from 'node:test';
import type { Edge, WindowCall } from '../plan/relation.ts';
import { Table } from '../state/tables.ts';
import { assertLikeModel, DrivenOperator, readCountOf } from '../testing/driven-operator.ts';
import {
  CONDITION,
  callOf,
  earlier,
  overOf,
  peers,
  resultOf,
  rowAt,
  rows,
  unbounded,
  unevenEnd,
  unevenStart,
  VALUE,
  X,
  Y,
} from '../testing/window-model.ts';

const byY = [{ index: Y, isDescending: false, hasNullsFirst: false }];

/** All are of `X`, unless they have other arguments. */
const functions: Record<string, [name: string, own: Partial<WindowCall>][]> = {
  'aggregates skip nulls, and the rows that fail their filter': [
    ['sum', { filter: CONDITION }],
    ['min', {}],
    ['min', { filter: CONDITION }],
    ['arg_min', { arguments: [X, Y] }],
  ],
  'aggregates with DISTINCT count each value of a frame once': [
    ['sum', { isDistinct: true }],
    ['min', { isDistinct: true, parameters: [2] }],
    ['list', { isDistinct: true, order: byY }],
  ],
  'lists have the values of a frame in their own order': [
    ['list', { order: byY }],
    ['min', { parameters: [2] }],
    ['arg_min', { arguments: [X, Y], parameters: [3] }],
  ],
  'the value at a position of a frame counts only the rows that pass its filter': [
    ['nth_value', { parameters: [2] }],
    ['nth_value', { parameters: [3] }],
    ['nth_value', { parameters: [1], filter: CONDITION }],
    ['nth_value', { parameters: [-1], filter: CONDITION }],
  ],
};

const frames: readonly (readonly [Edge, Edge])[] = [
  [unbounded, peers],
  [rows(-3), rows(1)],
  [earlier, rows(-1)],
  [unevenStart, unevenEnd],
];

function assertLikeDefinition(calls: readonly WindowCall[]): void {
  const over = overOf(...calls);
  assertLikeModel(over, {
    randomRow: (dice) => rowAt(dice.below(8), dice.below(3)),
    resultOf: (all) => resultOf(over, all),
  });
}

for (const [statement, calls] of Object.entries(functions))
  test(statement, () => {
    for (const [start, end] of frames)
      assertLikeDefinition(
        calls.map(([name, own]) => callOf(name, start, end, { arguments: [X], ...own })),
      );
  });

test('lag and lead give their default only where there is no such row', () => {
  const own = { arguments: [X, VALUE], parameters: [1] };
  assertLikeDefinition([-2, 1].map((to) => callOf('nth_value', rows(to), rows(to), own)));
});

test('a minimum finds the value that follows frames of nothing but nulls', () => {
  const over = overOf(callOf('min', rows(-1), rows(0), { arguments: [X] }));
  const all = [null, null, null, 5].map((x, time) => rowAt(time, 0).with(X, x));
  const operator = new DrivenOperator(over).add(...all);
  operator.settle();
  operator.assertRows(resultOf(over, all));
});

const many = Array.from({ length: 100 }, (_, time) => rowAt(time, 200 - time, { range: 50 }));

test('a minimum does not read its frame when another row leaves it', (t) => {
  const operator = new DrivenOperator(overOf(callOf('min', earlier, peers))).add(...many);
  operator.settle();
  assert.ok(readCountOf(t, () => operator.add(rowAt(100, 500, { range: 50 })).settle()) < 10);
});

test('a sum does not read the rows between two frames that are apart', (t) => {
  const operator = new DrivenOperator(overOf(callOf('sum', earlier, earlier))).add(...many);
  operator.settle();
  assert.ok(readCountOf(t, () => operator.add(rowAt(1000, 1, { range: 50 })).settle()) < 10);
});

test('many rows in one flush do not each go through their whole frame', (t) => {
  for (const call of [
    callOf('sum', earlier, peers),
    callOf('sum', earlier, peers, { isDistinct: true }),
    callOf('sum', unbounded, unbounded),
    callOf('min', earlier, peers),
    callOf('min', earlier, peers, { parameters: [2] }),
    callOf('sum', rows(-50), rows(50)),
  ]) {
    const operator = new DrivenOperator(overOf(call));
    // The minimum leaves each frame.
    operator.add(...many.map((row, time) => row.with(VALUE, time)));
    const steps = (['next', 'last'] as const).map((name) => t.mock.method(Table.prototype, name));
    operator.settle();
    const count = steps.reduce((total, { mock }) => total + mock.callCount(), 0);
    t.mock.restoreAll();
    assert.ok(count < 7 * many.length, `${JSON.stringify(call)} takes ${count} steps`);
  }
});
