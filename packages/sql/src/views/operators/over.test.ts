import assert from 'node:assert/strict';
import test from 'node:test';
import { at, type Edge, type Over, type WindowCall } from '../plan/relation.ts';
import {
  assertLikeModel,
  changing,
  DrivenOperator,
  integer,
  readCountOf,
  watermark,
} from '../testing/driven-operator.ts';
import type { Row } from '../values/value.ts';

const unbounded: Edge = { type: 'unbounded' };
const peers: Edge = { type: 'peers' };
const rows = (offset: number): Edge => ({ type: 'rows', offset });
const earlier: Edge = { type: 'range', value: 2, reach: 2, isFollowing: false };

/** A time, a value, and where a range before that time begins. */
const rowAt = (time: number, value: number, range = 3): Row => [time, value, time - range];

function callOf(name: string, start: Edge, end: Edge, parameters: Row = []): WindowCall {
  const own = { isDistinct: false, filter: undefined, order: [] };
  return { name, type: integer, arguments: [1], parameters, start, end, ...own };
}

function overOf(...calls: WindowCall[]): Over {
  const order = [0, 1].map((index) => ({ index, isDescending: false, hasNullsFirst: false }));
  return { op: 'over', input: changing(integer, integer, integer), partition: [], order, calls };
}

const results: Record<string, (values: number[]) => number> = {
  sum: (values) => values.reduce((a, b) => a + b),
  min: (values) => Math.min(...values),
  first: (values) => at(values, 0),
  last: (values) => at(values, values.length - 1),
};

/** By the definition, from all rows. */
function resultOf({ calls }: Over, all: readonly Row[]): Row[] {
  const sorted = (all as number[][]).toSorted((a, b) => a[0]! - b[0]! || a[1]! - b[1]!);
  return sorted.map((row, index) => {
    const distanceTo = (edge: Edge, other: number): number => {
      const [time, value] = sorted[other]!;
      if (edge.type === 'rows') return other - index - edge.offset;
      if (edge.type === 'range') return time! - row[edge.value]!;
      return edge.type === 'peers' ? time! - row[0]! || value! - row[1]! : 0;
    };
    const computed = calls.map(({ name, start, end, parameters }) => {
      const frame = sorted.filter(
        (_, other) => distanceTo(start, other) >= 0 && distanceTo(end, other) <= 0,
      );
      const own = name === 'nth_value' ? (parameters[0] === 1 ? 'first' : 'last') : name;
      return frame.length === 0 ? null : results[own]!(frame.map((each) => each[1]!));
    });
    return [...row, ...computed];
  });
}

const callsOver = (start: Edge, end: Edge) => [
  callOf('sum', start, end),
  callOf('min', start, end),
  callOf('nth_value', start, end, [1]),
  callOf('nth_value', start, end, [-1]),
];

test('each frame has the rows of its definition, while rows come and go', () => {
  for (const start of [unbounded, peers, earlier, rows(-3), rows(0), rows(1)])
    for (const end of [unbounded, peers, earlier, rows(-2), rows(0), rows(2)]) {
      const over = overOf(...callsOver(start, end));
      assertLikeModel(over, {
        randomRow: (dice) => rowAt(dice.below(8), dice.below(3)),
        resultOf: (all) => resultOf(over, all),
        seedCount: 3,
      });
    }
});

test('a change reads few rows, however many its partition and its frames have', (t) => {
  const running = overOf(
    ...callsOver(unbounded, peers),
    callOf('sum', earlier, peers),
    callOf('nth_value', rows(-1), rows(-1), [1]),
    callOf('nth_value', rows(1), rows(1), [1]),
  );
  const all = Array.from({ length: 1000 }, (_, time) => rowAt(time, time, 500));
  const operator = new DrivenOperator(running).add(...all);
  operator.settle();
  assert.ok(
    readCountOf(t, () =>
      operator
        .restart()
        .add(rowAt(1000, 5, 500))
        .settle(),
    ) < 20,
  );

  const lowest = new DrivenOperator(overOf(callOf('min', unbounded, rows(0)))).add(...all);
  lowest.settle();
  assert.ok(readCountOf(t, () => lowest.add(rowAt(10, 99)).settle()) < 20);
});

test('rows that no frame can reach any more are forgotten', () => {
  const frames = [
    [unbounded, peers],
    [unbounded, rows(-2)],
    [unbounded, earlier],
    [earlier, rows(0)],
    [rows(-3), rows(-1)],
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
    assert.ok(operator.stored.size < 10, `${operator.stored.size} rows are kept`);
  }
});
