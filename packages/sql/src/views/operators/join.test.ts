import assert from 'node:assert/strict';
import test from 'node:test';
import { booleanType, call, column, type Expression } from '../plan/expression.ts';
import { at, type Join, type JoinKind } from '../plan/relation.ts';
import { valueKey } from '../state/key-format.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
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
import type { Row } from '../values/value.ts';
import { Dataflow } from './dataflow.ts';

/** `ON l.key = r.key AND l.time <= r.time` */
function joinOf(kind: JoinKind, leftOf = changing, rightOf = leftOf): Join {
  return {
    op: 'join',
    kind,
    left: leftOf(text, integer),
    right: rightOf(text, integer),
    keys: [{ left: 0, right: 0, matchesNull: false }],
    conditions: [call('<=', booleanType, column(1, integer), column(3, integer))],
  };
}

function matches(left: Row, right: Row): boolean {
  if (left.includes(null) || right.includes(null)) return false;
  return left[0] === right[0] && Number(left[1]) <= Number(right[1]);
}

function joined(kind: JoinKind, lefts: Row[], rights: Row[]): Row[] {
  const isMatched = (left: Row) => rights.some((right) => matches(left, right));
  const pairs = lefts.flatMap((left) =>
    rights.filter((right) => matches(left, right)).map((right) => [...left, ...right]),
  );
  const leftsAlone = lefts.filter((left) => !isMatched(left));
  const rightsAlone = rights.filter((right) => !lefts.some((left) => matches(left, right)));
  const withLefts = [...pairs, ...leftsAlone.map((left) => [...left, null, null])];
  return {
    inner: pairs,
    left: withLefts,
    full: [...withLefts, ...rightsAlone.map((right) => [null, null, ...right])],
    semi: lefts.filter(isMatched),
    anti: leftsAlone,
    mark: lefts.map((left) => [...left, isMatched(left)]),
  }[kind];
}

for (const kind of ['inner', 'left', 'full', 'semi', 'anti', 'mark'] as const)
  test(`a join of the kind ${kind} has SQL's result, whichever side takes rows back`, () => {
    for (const leftOf of [growing, changing])
      for (const rightOf of [growing, changing])
        assertLikeModel(joinOf(kind, leftOf, rightOf), {
          randomRow: (dice) => [dice.pick(['a', 'a', 'b', null]), dice.pick([null, 0, 1, 2, 3])],
          resultOf: (lefts, rights) => joined(kind, lefts, rights),
          seedCount: 2,
        });
  });

test('null matches null only in a key that says so, and each side has its own columns', () => {
  const operator = new DrivenOperator({
    ...joinOf('full'),
    right: changing(booleanType, integer, text),
    keys: [
      { left: 0, right: 2, matchesNull: true },
      { left: 1, right: 1, matchesNull: false },
    ],
    conditions: [],
  });
  operator.add([null, 1], ['a', null]).addRight([true, 1, null], [true, null, 'a']);
  operator.assertRows([
    [null, 1, true, 1, null],
    ['a', null, null, null, null],
    [null, null, true, null, 'a'],
  ]);
});

test('a row changes only with its first match, and when its last one goes', () => {
  const operator = new DrivenOperator(joinOf('mark'));
  operator.add(['a', 1]).settle();
  assert.deepEqual(operator.addRight(['a', 2]).settle(), [
    [['a', 1, false], -1],
    [['a', 1, true], 1],
  ]);
  assert.deepEqual(operator.addRight(['a', 3]).send(1, ['a', 2], -1).settle(), []);
  assert.deepEqual(operator.send(1, ['a', 3], -1).settle(), [
    [['a', 1, true], -1],
    [['a', 1, false], 1],
  ]);
});

test('nothing is stored again for a row that cannot change the result of a kept one', () => {
  for (const kind of ['inner', 'left'] as const) {
    const operator = new DrivenOperator({ ...joinOf(kind, growing), leftExpiry: expiryBy(1) });
    // The left side has the first three tables.
    const leftEntries = () => [...operator.stored].filter(([key]) => key < '\x03');
    operator.add(['a', 1]).addRight(['a', 2]).settle();
    const before = leftEntries();
    operator.addRight(['a', 3], ['a', 0]).settle();
    assert.equal(before.length, 2);
    assert.deepEqual(leftEntries(), before);
  }
});

test('a row is stored under its key, with its weight, and its matches if they decide its result', () => {
  const operator = new DrivenOperator(joinOf('left'));
  operator.send(0, ['a', 1], 2).send(1, ['a', 2], 3).settle();
  const key = valueKey('a', text);
  assert.deepEqual(
    Array.from(operator.stored, ([place, value]) => [place, decodeRow(value)]).sort(),
    [
      [`\x00${key}${encodeRow(['a', 1])}`, [key.length, 2, 3]],
      [`\x02${key}${encodeRow(['a', 2])}`, [key.length, 3, 0]],
    ],
  );
});

for (const inputOf of [growing, changing]) {
  const expiring = (kind: JoinKind, more: Partial<Join> = {}) =>
    new DrivenOperator({
      ...joinOf(kind, inputOf),
      ...{ leftExpiry: expiryBy(1), rightExpiry: expiryBy(1), ...more },
    });

  test(`rows of a ${inputOf.name} input are forgotten below the bound, and their results stay`, () => {
    const operator = expiring('left').add(['a', 10], ['b', 10]);
    operator.settle(10);
    operator.restart().addRight(['a', 20]).settle(11);
    // The row that it would match is gone.
    assert.deepEqual(operator.addRight(['b', 20]).settle(20), []);
    assert.deepEqual(operator.add(['b', 20]).settle(21), [[['b', 20, 'b', 20], 1]]);
    operator.assertRows([
      ['a', 10, 'a', 20],
      ['b', 10, null, null],
      ['b', 20, 'b', 20],
    ]);
    assert.equal(operator.stored.size, 0);
  });

  test(`a ${inputOf.name} side without an expiry keeps its rows, while the other forgets in turns`, () => {
    const operator = expiring('inner', { leftExpiry: undefined }).add(['a', 1]);
    for (const key of ['x', 'y', 'z']) operator.addRight([key, 1]).settle();
    assert.ok(operator.settleInTurns(100, 2) > 1);
    assert.equal(operator.stored.size, 1);
    assert.deepEqual(operator.addRight(['a', 100]).settle(), [[['a', 1, 'a', 100], 1]]);
  });

  test(`a row of a ${inputOf.name} input without a time is not stored, since it would never expire`, () => {
    const operator = expiring('left').add(['a', null]);
    assert.deepEqual(operator.settle(), [[['a', null, null, null], 1]]);
    assert.equal(operator.stored.size, 0);
  });
}

test('a row is not stored if the other side is past it, but it still meets what that has', () => {
  const join = new DrivenOperator({
    ...joinOf('inner', growing),
    rightExpiry: expiryBy(1),
  });
  join.sideWatermarksMs = [100];
  join.add(['a', 1]).settle(0);
  const before = new Map(join.stored);
  assert.deepEqual(join.addRight(['a', 99]).settle(), [[['a', 1, 'a', 99], 1]]);
  assert.deepEqual(join.stored, before);
  join.addRight(['a', 100]).settle(0);
  assert.deepEqual(join.restart().add(['a', 100]).settle(0), [[['a', 100, 'a', 100], 1]]);
});

test('without a watermark for each side, rows expire by that of the view', () => {
  const stored = new Map<string, string>();
  const dataflow = new Dataflow(contextOn(stored));
  const inputs = dataflow.add({ ...joinOf('inner'), leftExpiry: expiryBy(1) }, 1, () => undefined);
  at(inputs, 0)(['a', 10], 1);
  dataflow.settle(10, { left: Infinity });
  assert.notEqual(stored.size, 0);
  dataflow.settle(11, { left: Infinity });
  assert.equal(stored.size, 0);
});

test('a scanned side finds its rows at any time, in any order and before they are stored', () => {
  const times = [
    -(2 ** 40),
    -65_537,
    -257,
    -1,
    0,
    255,
    65_535,
    65_536,
    2 ** 24,
    2 ** 40,
    2n ** 60n,
  ];
  const [time, start, end] = [1, 3, 4].map((index) => column(index, integer)) as [
    Expression,
    Expression,
    Expression,
  ];
  const plan: Join = {
    ...joinOf('inner', growing),
    right: growing(text, integer, integer),
    conditions: [call('>=', booleanType, time, start), call('<=', booleanType, time, end)],
    leftExpiry: expiryBy(1),
    scanned: { side: 'left', start: column(1, integer), end: column(2, integer) },
  };
  for (const [first, from] of times.entries())
    for (const [last, to] of times.entries()) {
      const join = new DrivenOperator(plan);
      join
        .add(
          ...times.flatMap((each): Row[] => [
            ['a', each],
            ['b', each],
          ]),
        )
        .settle();
      join.restart().add(...times.toReversed().map((each) => ['a', each]));
      const found = join.addRight(['a', from, to]).settle();
      assert.equal(found.length, 2 * Math.max(0, last - first + 1), `${from} to ${to}`);
    }
});
