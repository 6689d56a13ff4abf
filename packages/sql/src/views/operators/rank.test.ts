import assert from 'node:assert/strict';
import test from 'node:test';
import type { Rank } from '../plan/relation.ts';
import {
  assertLikeModel,
  changing,
  DrivenOperator,
  expiryBy,
  growing,
  integer,
  readCountOf,
  text,
} from '../testing/driven-operator.ts';
import type { Row } from '../values/value.ts';

/** `PARTITION BY` the first column, and `ORDER BY` the second. The third tells ties apart. */
function rankOf(inputOf: typeof growing, more: Partial<Rank> = {}): Rank {
  return {
    op: 'rank',
    input: inputOf(text, integer, integer),
    function: 'row_number',
    partition: [0],
    order: [{ index: 1, isDescending: false, hasNullsFirst: false }],
    limit: 2,
    isNumbered: true,
    ...more,
  };
}

/** SQL leaves the order of ties open. A view has them in the order of their other columns here. */
function ranked({ function: name, limit, isNumbered }: Rank, rows: Row[]): Row[] {
  const sorted = rows.toSorted(
    (a, b) => Number(a[1]) - Number(b[1]) || Number(a[2]) - Number(b[2]),
  );
  return [...Map.groupBy(sorted, ([key]) => key).values()].flatMap((own) => {
    const scores = own.map(([, score]) => score);
    return own.flatMap((row, index) => {
      const rank = {
        row_number: 1 + index,
        rank: 1 + scores.indexOf(row[1]),
        dense_rank: 1 + [...new Set(scores)].indexOf(row[1]),
      }[name];
      return rank <= limit ? [[...row, isNumbered ? rank : null]] : [];
    });
  });
}

for (const inputOf of [growing, changing]) {
  for (const name of ['row_number', 'rank', 'dense_rank'] as const)
    test(`${name}() has SQL's result for a ${inputOf.name} input`, () => {
      for (const limit of [1, 4])
        for (const isNumbered of [true, false]) {
          const plan = rankOf(inputOf, { function: name, limit, isNumbered });
          assertLikeModel(plan, {
            randomRow: (dice) => [dice.pick(['a', 'a', 'b']), dice.below(6), dice.below(3)],
            resultOf: (rows) => ranked(plan, rows),
            seedCount: 2,
          });
        }
    });

  test(`a row of a ${inputOf.name} input changes when it is overtaken only if it is numbered`, () => {
    const overtaken = (isNumbered: boolean) => {
      const operator = new DrivenOperator(rankOf(inputOf, { limit: 3, isNumbered }));
      operator.add(['a', 1, 0], ['a', 3, 0]).settle();
      return operator.add(['a', 2, 0]).settle(1000);
    };
    assert.deepEqual(overtaken(false), [[['a', 2, 0, null], 1]]);
    assert.deepEqual(overtaken(true), [
      [['a', 3, 0, 2], -1],
      [['a', 2, 0, 2], 1],
      [['a', 3, 0, 3], 1],
    ]);
  });

  test(`a window of a ${inputOf.name} input is forgotten below the bound, and its rows stay`, () => {
    const operator = new DrivenOperator(
      rankOf(inputOf, { partition: [0, 2], expiry: expiryBy(2) }),
    );
    operator.add(['b', 1, 10], ['c', 1, 10], ['a', 1, 20]).settle(10);
    assert.equal(operator.stored.size, 3);
    assert.equal(operator.settleInTurns(20, 1), 2);
    assert.deepEqual([operator.settle(), operator.stored.size], [[], 1]);
    assert.deepEqual(operator.add(['a', 2, 20]).settle(21), [[['a', 2, 20, 2], 1]]);
    assert.equal(operator.stored.size, 0);
  });
}

test('a growing input keeps only its top: in one entry up to a limit of 100, and else one for each row', () => {
  const rows = Array.from({ length: 110 }, (_, index) => ['a', 110 - index, 0]);
  for (const [limit, entryCount] of [
    [100, 1],
    [101, 101],
  ] as const) {
    const plan = rankOf(growing, { limit });
    const operator = new DrivenOperator(plan);
    operator.add(...rows.slice(0, 105)).settle();
    operator.add(...rows.slice(105)).settle();
    operator.assertRows(ranked(plan, rows));
    assert.equal(operator.stored.size, entryCount);
  }
});

test('a limit of zero has no rows', () => {
  for (const inputOf of [growing, changing]) {
    const operator = new DrivenOperator(rankOf(inputOf, { limit: 0 }));
    assert.deepEqual(operator.add(['a', 1, 0]).settle(), []);
  }
});

test('copies of a row take one place of dense_rank(), so that a later row still fits', () => {
  const operator = new DrivenOperator(rankOf(growing, { function: 'dense_rank' }));
  assert.deepEqual(operator.send(0, ['a', 1, 0], 2).add(['a', 2, 0]).settle(), [
    [['a', 1, 0, 1], 2],
    [['a', 2, 0, 2], 1],
  ]);
});

test('a duplicate of the first row changes nothing', () => {
  const operator = new DrivenOperator(rankOf(growing, { limit: 1 }));
  operator.add(['a', 1, 0]).settle();
  assert.deepEqual(operator.add(['a', 1, 0]).settle(), []);
});

test('row_number() reads no row beyond its limit', (t) => {
  const readCountWith = (...scores: number[]) => {
    const operator = new DrivenOperator(rankOf(changing));
    operator.add(...scores.map((score) => ['a', score, 0])).settle();
    return readCountOf(t, () => operator.add(['a', 9, 0]));
  };
  assert.equal(readCountWith(1, 2, 3), readCountWith(1, 2));
});
