import assert from 'node:assert/strict';
import test from 'node:test';
import { call, column, constant, type Expression } from '../plan/expression.ts';
import { changing, DrivenOperator, integer, text, watermark } from '../testing/driven-operator.ts';

function closing(time: Expression = column(1, integer), bound = watermark): DrivenOperator {
  return new DrivenOperator({
    op: 'close',
    input: changing(text, integer),
    expiry: { time, bound },
  });
}

test('a row is released once, when its time is below the bound, unless it was taken back', () => {
  const operator = closing().add(['a', 20], ['b', 10], ['b', 10], ['c', 10]).takeBack(['c', 10]);
  assert.deepEqual(operator.settle(10), []);
  assert.deepEqual(operator.restart().settle(11), [[['b', 10], 2]]);
  assert.deepEqual(operator.settle(21), [[['a', 20], 1]]);
  assert.equal(operator.stored.size, 0);
});

test('rows that do not fit the budget are released in later turns', () => {
  const rows = [1, 2, 3, 4, 5].map((time) => ['a', time]);
  const operator = closing().add(...rows);
  assert.equal(operator.settleInTurns(10, 2), 3);
  operator.assertRows(rows);
});

test('a row whose time is null, or cannot be computed, never expires', () => {
  const operator = closing(call('cast', integer, column(0, text)));
  assert.deepEqual(operator.add([null, 0], ['x', 0], ['1', 0]).settle(1e12), [[['1', 0], 1]]);
  assert.equal(operator.stored.size, 2);
});

test('nothing expires while the bound is null, or cannot be computed', () => {
  const overflowing = call('*', integer, watermark, constant(2n ** 62n, integer));
  for (const bound of [constant(null, integer), overflowing])
    assert.deepEqual(
      closing(undefined, bound)
        .add(['a', -(2n ** 63n)])
        .settle(1000),
      [],
    );
});

test('a fault of the program is not taken for a missing time', () => {
  const operator = closing(call('length', integer, call('upper', text, column(0, text))));
  assert.throws(() => operator.add([1, 0]), TypeError);
});
