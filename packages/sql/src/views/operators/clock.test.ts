import assert from 'node:assert/strict';
import test from 'node:test';
import { call, column, constant } from '../plan/expression.ts';
import type { Clock } from '../plan/relation.ts';
import { valueKey } from '../state/key-format.ts';
import { encodeRow } from '../state/row-format.ts';
import { Table } from '../state/tables.ts';
import { Dice } from '../testing/dice.ts';
import {
  changing,
  DrivenOperator,
  integer,
  readCountOf,
  text,
  watermark,
} from '../testing/driven-operator.ts';

const moving = call('-', integer, watermark, constant(10, integer));
const recent: Clock = {
  op: 'clock',
  input: changing(integer),
  value: 0,
  comparison: '>',
  moving,
  floor: moving,
};

const withoutFloor: Clock = { ...recent, floor: undefined };

function at(nowMs: number, operator: DrivenOperator): DrivenOperator {
  operator.nowMs = nowMs;
  return operator;
}

function assertPosition(
  operator: DrivenOperator,
  timeMs: number,
  value: number,
  floor?: number,
): void {
  const floorKey = floor === undefined ? '' : valueKey(floor, integer);
  assert.equal(
    operator.stored.get('\x01position'),
    encodeRow([[timeMs, valueKey(value, integer), floorKey], null, '']),
  );
}

test('a result changes as time passes, and its row is then forgotten', () => {
  const operator = at(100, new DrivenOperator(recent)).add([50], [95], [105], [null]);
  assert.equal(operator.entryCountOf(0), 2);
  operator.settle();
  operator.assertRows([
    [50, false],
    [95, true],
    [105, true],
    [null, null],
  ]);
  assert.equal(operator.entryCountOf(0), 2);
  assert.deepEqual(at(106, operator.restart()).settle(), [
    [[95, true], -1],
    [[95, false], 1],
  ]);
  assert.equal(operator.entryCountOf(0), 1);
  assert.deepEqual(operator.takeBack([95]).settle(), [[[95, false], -1]]);
});

test('nothing is read or stored while no row is due', (t) => {
  const operator = at(100, new DrivenOperator(recent)).add([500]);
  operator.settle();
  const stored = new Map(operator.stored);
  assert.equal(
    readCountOf(t, () => at(400, operator).settle()),
    0,
  );
  at(450, operator.restart()).settle();
  assert.deepEqual(operator.stored, stored);
});

test('nothing is emitted or stored before the first row', () => {
  const operator = at(100, new DrivenOperator(recent));
  assert.deepEqual([operator.settle(), operator.stored.size], [[], 0]);
});

test('a move reads only the rows that it passes, and emits only those whose result changes', (t) => {
  const readCountWith = (...others: number[]) => {
    const operator = at(100, new DrivenOperator(withoutFloor));
    operator.add([90], [95], ...others.map((value) => [value])).settle();
    return readCountOf(t, () =>
      assert.deepEqual(at(110, operator).settle(), [
        [[95, true], -1],
        [[95, false], 1],
      ]),
    );
  };
  assert.equal(readCountWith(89, 101), readCountWith());
});

test('no row is read while the other side stays the same, as current_date does', (t) => {
  const hundreds = call('//', integer, watermark, constant(100, integer));
  const operator = at(100, new DrivenOperator({ ...withoutFloor, moving: hundreds })).add([1]);
  operator.settle();
  const { mock } = t.mock.method(Table.prototype, 'first');
  assert.equal(
    readCountOf(t, () => at(199, operator).settle()),
    0,
  );
  for (const {
    arguments: [start, end],
  } of mock.calls)
    assert.ok(start >= end, 'the range is empty');
});

test('a row that is equal to the other side meets only the comparisons that allow it', () => {
  const results = [
    ['<', false],
    ['<=', true],
    ['=', true],
    ['>=', true],
    ['>', false],
  ] as const;
  for (const [comparison, result] of results)
    at(100, new DrivenOperator({ ...recent, comparison }))
      .add([90])
      .assertRows([[90, result]]);
});

test('a move visits no more rows in a turn than the budget allows', () => {
  const operator = at(100, new DrivenOperator(withoutFloor)).add([91], [92], [93], [94]);
  operator.settle();
  const movedWith = (budget: number) =>
    at(110, operator.restart())
      .settle(-Infinity, budget)
      .filter(([, weight]) => weight > 0)
      .map(([[value]]) => value);
  assert.deepEqual([0, 2, 1].map(movedWith), [[], [91, 92], [93]]);
  operator.takeBack([94]);
  assert.deepEqual(movedWith(0), []);
  assertPosition(operator, 110, 100);
});

test('the time is stored with the other side and the highest floor so far', () => {
  const floor = call('%', integer, watermark, constant(50, integer));
  const operator = at(120, new DrivenOperator({ ...recent, floor })).add([125]);
  operator.settle();
  assertPosition(operator, 120, 110, 20);
  at(140, operator).settle();
  assertPosition(operator, 140, 130, 40);
  at(160, operator).add([500]).settle();
  assertPosition(operator, 160, 150, 40);
});

test('the time is stored when a row is forgotten, even if no result changes', () => {
  const floor = call('-', integer, watermark, constant(60, integer));
  const operator = at(100, new DrivenOperator({ ...recent, floor })).add([50]);
  operator.settle();
  assert.deepEqual(at(120, operator).settle(), []);
  assert.equal(operator.entryCountOf(0), 0);
  assertPosition(operator, 120, 110, 60);
});

test('while the other side fails, all results are null, and that is reported once', () => {
  const tiny = call(
    'cast',
    { kind: 'tinyint' },
    call('%', integer, watermark, constant(200, integer)),
  );
  const operator = at(150, new DrivenOperator({ ...withoutFloor, moving: tiny })).add([10], [90]);
  const steps = [
    [160, null, null, 1],
    [250, false, true, 1],
    [330, null, null, 2],
    [340, null, null, 2],
  ] as const;
  for (const [nowMs, low, high, rejectionCount] of steps) {
    at(nowMs, operator).settle();
    operator.assertRows(
      [
        [10, low],
        [90, high],
      ],
      `the result at ${nowMs}`,
    );
    assert.equal(operator.restart().rejections.length, rejectionCount);
  }
  assert.match(operator.rejections.join(), /TINYINT/);
});

test('a forgotten row is taken back as it was emitted, even if the other side has no value any more', () => {
  const floor = call('-', integer, watermark, constant(40, integer));
  for (const name of ['cast', 'try_cast']) {
    const tiny = call(name, { kind: 'tinyint' }, watermark);
    const operator = at(100, new DrivenOperator({ ...recent, moving: tiny, floor }));
    operator.add([50], [60], [120]).settle();
    at(130, operator).settle();
    at(200, operator).settle();
    operator.assertRows([
      [50, false],
      [60, null],
      [120, null],
    ]);
    operator.restart().takeBack([50], [60], [120]).assertRows([]);
  }
});

test('a fault of the program is not taken for a failure of the other side', () => {
  const operator = new DrivenOperator({
    ...withoutFloor,
    moving: call('upper', text, column(0, text)),
  });
  assert.throws(() => operator.add([1]), TypeError);
  assert.deepEqual(operator.rejections, []);
});

test('a clock that goes back holds the time, also after a restart', () => {
  for (const plan of [recent, withoutFloor]) {
    const operator = at(100, new DrivenOperator(plan)).add([95]);
    at(200, operator).settle();
    assert.deepEqual(at(100, operator.restart()).add([96]).settle(), [[[96, false], 1]]);
    assert.deepEqual(at(101, operator).takeBack([95]).settle(), [[[95, false], -1]]);
  }
});

test('a time that is more than a minute ahead of the clock is a problem', () => {
  const operator = at(100, new DrivenOperator(recent)).add([95]);
  at(1_000_000, operator).settle();
  assert.throws(() => at(939_999, operator.restart()).settle(), {
    message: /^Its now\(\) has reached 1970-01-01T00:16:40.000Z, which is ahead of the clock/,
    problem: { code: 'view.clock-ahead', details: { reachedMs: 1_000_000 } },
  });
  assert.deepEqual(at(940_000, operator.restart()).settle(), []);
});

test('rows come and go while a move takes many turns, in either direction', () => {
  const cycle = call('%', integer, watermark, constant(20, integer));
  const results = {
    '<': (a: number, b: number) => a < b,
    '<=': (a: number, b: number) => a <= b,
    '=': (a: number, b: number) => a === b,
    '>=': (a: number, b: number) => a >= b,
    '>': (a: number, b: number) => a > b,
  };
  for (let seed = 1; seed <= 30; seed++) {
    const dice = new Dice(seed);
    const comparison = dice.pick(['<', '<=', '=', '>=', '>'] as const);
    const isCyclic = dice.oneIn(2);
    const own = isCyclic ? { moving: cycle, floor: undefined } : {};
    const operator = new DrivenOperator({ ...recent, comparison, ...own });
    const values: number[] = [];
    for (let step = 0; step < 60; step++) {
      const added = dice.below(40);
      values.push(added);
      operator.add([added]);
      if (dice.oneIn(3)) operator.takeBack(values.splice(dice.below(values.length), 1));
      operator.nowMs += dice.oneIn(8) ? dice.below(12) : 0;
      operator.settle(-Infinity, dice.below(3));
      if (dice.oneIn(5)) operator.restart();
    }
    operator.settle();
    const present = isCyclic ? operator.nowMs % 20 : operator.nowMs - 10;
    operator.assertRows(
      values.map((value) => [value, results[comparison](value, present)]),
      `seed ${seed}`,
    );
  }
});
