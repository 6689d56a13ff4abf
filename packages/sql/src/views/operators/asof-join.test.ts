import assert from 'node:assert/strict';
import test from 'node:test';
import type { AsofJoin, Inequality } from '../plan/relation.ts';
import {
  assertLikeModel,
  changing,
  DrivenOperator,
  integer,
  readCountOf,
  text,
  watermark,
} from '../testing/driven-operator.ts';
import type { Row } from '../values/value.ts';

function asofOf(kind: AsofJoin['kind'], comparison: Inequality): AsofJoin {
  return {
    op: 'asof',
    kind,
    left: changing(text, integer),
    right: changing(text, integer),
    keys: [{ left: 0, right: 0, matchesNull: false }],
    order: { left: 1, right: 1, comparison },
  };
}

/** Of right rows with the same time, SQL allows any. A view has the last by the other columns here. */
function nearest(left: Row, rights: Row[], comparison: Inequality): Row | undefined {
  const distance = (right: Row) => Number(left[1]) - Number(right[1]);
  const holds = (by: number) => ({ '<': by < 0, '<=': by <= 0, '>': by > 0, '>=': by >= 0 });
  return rights
    .filter((right) => !left.includes(null) && !right.includes(null) && left[0] === right[0])
    .filter((right) => holds(distance(right))[comparison])
    .sort(
      (a, b) => Math.abs(distance(a)) - Math.abs(distance(b)) || Number(b[2]) - Number(a[2]),
    )[0];
}

for (const comparison of ['>=', '>', '<=', '<'] as const)
  test(`each left row meets the nearest right row with ${comparison}, in whichever order they come`, () => {
    const input = changing(text, integer, integer);
    for (const kind of ['inner', 'left'] as const)
      assertLikeModel(
        { ...asofOf(kind, comparison), left: input, right: input },
        {
          randomRow: (dice) => [
            dice.pick(['a', 'a', 'a', 'a', 'b', null]),
            dice.pick([null, 0, 1, 2, 3, 4]),
            dice.below(3),
          ],
          resultOf: (lefts, rights) =>
            lefts.flatMap((left) => {
              const right = nearest(left, rights, comparison);
              return right || kind === 'left' ? [[...left, ...(right ?? [null, null, null])]] : [];
            }),
        },
      );
  });

test('a right row corrects only the left rows that it is the nearest for', () => {
  const operator = new DrivenOperator(asofOf('inner', '>='));
  operator.addRight(['a', 0], ['a', 20]).add(['a', 5], ['a', 15], ['a', 20], ['a', 25]).settle();
  assert.deepEqual(operator.addRight(['a', 10]).settle(1000), [
    [['a', 15, 'a', 0], -1],
    [['a', 15, 'a', 10], 1],
  ]);
});

test('with >, that includes a left row at the very time of the next right row', () => {
  const operator = new DrivenOperator({
    ...asofOf('inner', '>'),
    left: changing(text, integer, text),
  });
  operator.addRight(['a', 20]).add(['a', 20, 'left']);
  assert.deepEqual(operator.addRight(['a', 10]).settle(), [[['a', 20, 'left', 'a', 10], 1]]);
});

test('a right row does not read the left rows before it, or those after the next right row', (t) => {
  const readCountWith = (...times: number[]) => {
    const operator = new DrivenOperator(asofOf('inner', '>='));
    operator.addRight(['a', 20]).add(...times.map((time) => ['a', time]));
    return readCountOf(t, () => operator.addRight(['a', 10]));
  };
  assert.equal(readCountWith(1, 2, 15, 21, 22), readCountWith(15));
});

test('a row with a null in its key or its time is not stored', () => {
  const rows = [
    [null, 1],
    ['a', null],
  ];
  const operator = new DrivenOperator(asofOf('inner', '>='));
  operator
    .add(...rows)
    .addRight(...rows)
    .settle();
  assert.equal(operator.stored.size, 0);
});

const expiring = () => new DrivenOperator({ ...asofOf('left', '>='), bound: watermark });

test('of the rows below the bound, only the last right row of each key is kept', () => {
  const operator = expiring().add(['a', 12]).addRight(['a', 5], ['a', 10], ['b', 1]);
  operator.settle();
  operator.add(['a', 20]).addRight(['a', 30]).settle(20);
  assert.deepEqual([operator.entryCountOf(0), operator.entryCountOf(2)], [1, 3]);
  operator.restart().add(['a', 25], ['b', 25]).settle(100);
  operator.assertRows([
    ['a', 12, 'a', 10],
    ['a', 20, 'a', 10],
    ['a', 25, 'a', 10],
    ['b', 25, 'b', 1],
  ]);
  assert.equal(operator.stored.size, 2);
});

test('each side forgets in turns', () => {
  for (const [side, keptCount] of [0, 1].entries()) {
    const operator = expiring();
    for (const time of [1, 2, 3, 4]) operator.send(side, ['a', time], 1);
    assert.ok(operator.settleInTurns(100, 2) > 1);
    assert.equal(operator.stored.size, keptCount);
  }
});

test('a key whose only old right row was taken back keeps its later ones', () => {
  const operator = expiring().addRight(['a', 1]).send(1, ['a', 1], -1);
  operator.settle();
  operator.addRight(['a', 50]).settle(10);
  assert.deepEqual(operator.add(['a', 60]).settle(), [[['a', 60, 'a', 50], 1]]);
});
