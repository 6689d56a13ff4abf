import assert from 'node:assert/strict';
import test from 'node:test';
import type { Aggregate } from '../plan/relation.ts';
import { Dice } from '../testing/dice.ts';
import { DrivenOperator, expiryBy, growing, integer, text } from '../testing/driven-operator.ts';

/** `count(*)` by a text, and by the start and the end of windows of 30 that hop by 10. */
const counts: Aggregate = {
  op: 'aggregate',
  input: growing(text, integer, integer),
  keyCount: 3,
  calls: [
    {
      ...{ name: 'count_star', type: integer, arguments: [], parameters: [] },
      ...{ isDistinct: false, filter: undefined, order: [] },
    },
  ],
  expiry: expiryBy(2),
  isFinal: true,
};

const panes = { times: [1, 2], slideMicros: 10, count: 3 };

test('panes give the groups of their windows, with gaps, small budgets and restarts', () => {
  for (let seed = 0; seed < 30; seed++) {
    const dice = new Dice(seed);
    const [byPane, byWindow] = [
      new DrivenOperator({ ...counts, panes }),
      new DrivenOperator(counts),
    ];
    for (let start = -100; start < 400; start += dice.pick([0, 10, 10, 20, 70])) {
      const [key, pane] = [dice.pick(['a', 'b', '', null]), start + 10 * dice.below(5)];
      byPane.add([key, pane, pane + 30]);
      for (const back of [0, 10, 20]) byWindow.add([key, pane - back, pane - back + 30]);
      if (!dice.oneIn(3)) continue;
      byPane.settleInTurns(start + 10, dice.pick([1, 2, 100]));
      assert.deepEqual(byPane.settle(), byWindow.settle(start + 10));
    }
    assert.deepEqual(byPane.settle(1000), byWindow.settle(1000));
    assert.equal(byPane.stored.size, 0);
  }
});

test('a window with more groups than the budget allows is closed over several turns', () => {
  const operator = new DrivenOperator({ ...counts, panes });
  operator.add(...['a', 'b', 'c', 'd', 'e', 'f'].map((key) => [key, 20, 50]));
  assert.equal(operator.settleInTurns(31, 2), 3);
  assert.equal(operator.settle().length, 6);
});

test('the empty windows before the first pane need no turn', () => {
  const operator = new DrivenOperator({ ...counts, panes }).add(['a', 20, 50]);
  assert.equal(operator.settleInTurns(30, 0), 1);
  assert.deepEqual(operator.settle(31), [[['a', 0, 30, 1], 1]]);
});

test('windows whose time is their only key are closed too', () => {
  const plan = { ...counts, input: growing(integer), keyCount: 1, expiry: expiryBy(0) };
  const operator = new DrivenOperator({ ...plan, panes: { ...panes, times: [0] } });
  operator.add([20], [30]).settleInTurns(1000, 1);
  operator.assertRows([
    [0, 1],
    [10, 2],
    [20, 2],
    [30, 1],
  ]);
});
